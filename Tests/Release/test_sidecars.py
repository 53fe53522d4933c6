"""The rules of monitoring/ when their job also scrapes a sidecar in each of three pods."""

import itertools
import json

from support import Case, run
from test_monitoring import PROMTOOL, RULES

# In promtool's notation, for half an hour. A target that is down has no other series.
HEALTHY = {"up": "1x30", "process_start_time_seconds": "1x30"}
STATES = {
    "healthy": HEALTHY,
    "dead": {"up": "1x4 0x25", "process_start_time_seconds": "1x4"},
    "never started": {"up": "0x30"},
    "restarting": HEALTHY | {"process_start_time_seconds": "0+60x30"},
    "out of files": HEALTHY | {"process_open_fds": "95x30", "process_max_fds": "100x30"},
}
# The state of the servers and of the sidecars in the faulty pods, the number of those, and the alert.
CASES = [
    ("dead", "healthy", 2, "AlertmanagerClusterDown AMServerNodeDown"),
    ("dead", "dead", 2, "AlertmanagerClusterDown AMServerNodeDown"),
    ("never started", "healthy", 2, "AlertmanagerClusterDown AMServerNodeDown"),
    ("restarting", "healthy", 2, "AlertmanagerClusterCrashlooping"),
    ("out of files", "healthy", 1, "AMServerOpenFilesExhausted"),
    ("dead", "dead", 1, "AMServerNodeDown"),
    ("restarting", "restarting", 1, ""),
    ("healthy", "dead", 3, ""),
    ("healthy", "restarting", 3, ""),
    ("healthy", "out of files", 3, ""),
]
# The container labels of a server and a sidecar, and whether Prometheus keeps alertmanager_build_info.
SCRAPES = [
    ("alertmanager", "config-reloader", True),
    ("alertmanager", "proxy", False),
    ("server", "proxy", True),
    ("", "", True),
]


def rule_test(case: tuple[str, str, int, str], scrape: tuple[str, str, bool]) -> dict[str, object]:
    *faults, faulty_pods, alert = case
    *containers, has_build_info = scrape
    inputs = []
    for pod, (role, port) in itertools.product(range(3), enumerate((9093, 8080))):
        series = dict(STATES[faults[role] if pod < faulty_pods else "healthy"])
        if port == 9093 and "process_start_time_seconds" in series:
            series["amserver_journal_healthy"] = answers = series["up"].split()[0]
            if has_build_info:
                series["alertmanager_build_info"] = answers
        labels = f'job="alertmanager",instance="pod-{pod}:{port}",container="{containers[role]}"'
        labels = labels.removesuffix(',container=""')
        inputs += [{"series": f"{name}{{{labels}}}", "values": values} for name, values in series.items()]
    firing = {
        "expr": 'group by (alertname) (ALERTS{alertstate="firing"})',
        "eval_time": "30m",
        "exp_samples": [{"labels": f'{{alertname="{name}"}}', "value": 1} for name in alert.split()],
    }
    return {
        "name": f"{case} {scrape}",
        "interval": "1m",
        "input_series": inputs,
        "promql_expr_test": [firing],
    }


class Sidecars(Case):
    def test_only_servers_count_as_nodes(self) -> None:
        tests = [rule_test(case, scrape) for case in CASES for scrape in SCRAPES]
        file = self.folder() / "tests.yml"
        file.write_text(json.dumps({"rule_files": [str(RULES)], "tests": tests}))
        run(PROMTOOL, "test", "rules", file)
