"""The rules and the dashboard in monitoring/, checked by promtool."""

import json
import re
from functools import partial

import yaml
from support import API, CACHE, ROOT, Case, artifact, eventually, run

PROMTOOL = CACHE / "prometheus/usr/bin/promtool"
RULES = ROOT / "monitoring/rules.yml"
ALERTS = {
    rule["alert"]: rule["expr"]
    for group in yaml.safe_load(RULES.read_text())["groups"]
    for rule in group["rules"]
}
FAILED = 'alertmanager_notifications_failed_total{integration="slack",reason="serverError"}'
REQUESTS = 'alertmanager_notification_requests_total{integration="slack"}'
FAILED_REQUESTS = REQUESTS.replace("_total", "_failed_total")
FAST_COMMITS = 'amserver_journal_commit_duration_seconds_bucket{le="0.1"}'
OLDEST = 'amserver_history_oldest_record_timestamp_seconds{share="others"}'
OLDEST_FAILURE = OLDEST.replace("others", "failures")
EVICTED = 'amserver_history_evicted_bytes_total{share="others"}'
DROPPED_EVENTS = 'alertmanager_events_dropped_total{event_type="notification"}'
REFUSED_EVENTS = 'alertmanager_events_recorded_total{event_type="notification",output="o",result="error"}'
OUTPUT_DROPS = 'alertmanager_event_output_drops_total{output="o"}'
KAFKA_ERRORS = 'alertmanager_event_kafka_produce_errors_total{output="o",error_type="timeout"}'
INBOUND = 'amserver_inbound_refused_total{webhook="uptime",reason="body"}'

# Half an hour of a healthy member, in promtool's notation.
HEALTHY = {
    "up": "1x30",
    "process_start_time_seconds": "1x30",
    "process_open_fds": "50x30",
    "process_max_fds": "100x30",
    "alertmanager_config_last_reload_successful": "1x30",
    "alertmanager_config_hash": "7x30",
    "alertmanager_cluster_members": "3x30",
    # The address of a replaced node.
    "alertmanager_cluster_failed_peers": "1x30",
    "amserver_cluster_lost_peers": "0x30",
    "alertmanager_alerts_invalid_total": "5x30",
    "alertmanager_alerts_limited_total": "5x30",
    'amserver_alert_posts_refused_total{code="401"}': "5x30",
    INBOUND: "5x30",
    "amserver_config_problems": "0x30",
    'alertmanager_notifications_total{integration="slack"}': "0+10x30",
    FAILED: "5x30",
    REQUESTS: "50+10x30",
    FAILED_REQUESTS: "5x30",
    FAST_COMMITS: "0+10x30",
    FAST_COMMITS.replace("0.1", "2.5"): "0+10x30",
    FAST_COMMITS.replace("0.1", "+Inf"): "0+10x30",
    "amserver_journal_healthy": "1x30",
    "amserver_journal_failures_total": "5x30",
    "amserver_journal_damaged_files": "0x30",
    "amserver_snapshot_files_unreadable": "0x30",
    "amserver_alerts_limit": "100x30",
    "amserver_alerts_limit_used": "50x30",
    "amserver_alerts_refused_total": "5x30",
    "amserver_safe_start": "0x30",
    "amserver_history_healthy": "1x30",
    "amserver_history_damaged_total": "0x30",
    "amserver_history_dropped_total": "5x30",
    # A full history that reaches back far enough, and a young one of alerts.
    "amserver_history_retention_seconds": "4000x30",
    OLDEST: "-2000+60x30",
    EVICTED: "0+1x30",
    OLDEST_FAILURE: "-2000+60x30",
    EVICTED.replace("others", "failures"): "0+1x30",
    OLDEST.replace("others", "alerts"): "0+60x30",
    EVICTED.replace("others", "alerts"): "0x30",
    DROPPED_EVENTS: "5x30",
    REFUSED_EVENTS: "5x30",
    OUTPUT_DROPS: "5x30",
    KAFKA_ERRORS: "5x30",
    "amserver_mailbox_depth": "10x30",
    "amserver_cluster_warnings": "0x30",
    "amserver_log_lines_dropped_total": "5x30",
}

# A series, its values, on how many of three members, and all alerts that must fire then.
FAULTS = [
    ("up", "1x20 0x9", 1, ""),
    ("up", "0x30", 1, "AMServerNodeDown"),
    ("up", "0x30", 2, "AlertmanagerClusterDown AMServerNodeDown"),
    ("process_start_time_seconds", "0+60x30", 1, ""),
    ("process_start_time_seconds", "0+60x30", 2, "AlertmanagerClusterCrashlooping"),
    ("process_open_fds", "95x30", 1, "AMServerOpenFilesExhausted"),
    ("alertmanager_config_last_reload_successful", "0x30", 1, "AlertmanagerFailedReload"),
    ("alertmanager_config_hash", "8x30", 1, "AlertmanagerConfigInconsistent"),
    ("alertmanager_cluster_members", "1x30", 1, "AlertmanagerMembersInconsistent"),
    # An Alertmanager does not have the metric.
    ("amserver_cluster_lost_peers", "_x30", 1, "AlertmanagerClusterFailedPeers"),
    ("amserver_cluster_lost_peers", "1x30", 1, "AlertmanagerClusterFailedPeers"),
    ("alertmanager_alerts_invalid_total", "0+1x30", 1, "AMServerInvalidAlerts"),
    ('amserver_alert_posts_refused_total{code="401"}', "0+1x30", 1, "AMServerSenderRefused"),
    (INBOUND, "0x25 1x4", 1, "AMServerInboundBodyRefused"),
    (INBOUND.replace("body", "signature"), "0x25 1x4", 1, "AMServerInboundSignatureWrong"),
    ("amserver_config_problems", "1x30", 1, "AMServerConfigProblem"),
    ("alertmanager_alerts_limited_total", "0+1x30", 1, "AMServerAlertsDropped"),
    (FAILED, "0+1x30", 2, "AlertmanagerFailedToSendAlerts"),
    (FAILED, "0+1x30", 3, "AlertmanagerFailedToSendAlerts AlertmanagerClusterFailedToSendAlerts"),
    (FAILED_REQUESTS, "20+10x30", 1, "AMServerNodeCannotSend"),
    (FAILED_REQUESTS, "20+10x30", 2, "AMServerNodeCannotSend"),
    (FAILED_REQUESTS, "20+10x30", 3, ""),
    (FAILED_REQUESTS, "20+9x30", 1, ""),
    (FAST_COMMITS, "0+5x30", 1, "AMServerJournalSlow"),
    ("amserver_journal_healthy", "0x30", 1, "AMServerJournalUnwritable"),
    ("amserver_journal_failures_total", "0+1x30", 1, "AMServerJournalWritesFail"),
    ("amserver_journal_damaged_files", "1x30", 1, "AMServerStateDamaged"),
    ("amserver_snapshot_files_unreadable", "1x30", 1, "AMServerStateUnreadable"),
    ("amserver_alerts_limit", "0x30", 1, ""),
    ("amserver_alerts_limit_used", "90x30", 1, "AMServerAlertLimitNear"),
    ("amserver_alerts_refused_total", "0+1x30", 1, "AMServerAlertsRefused"),
    ("amserver_safe_start", "1x30", 1, "AMServerSafeStart"),
    ("amserver_history_healthy", "0x30", 1, "AMServerHistoryUnwritable"),
    ("amserver_history_damaged_total", "1x30", 1, "AMServerHistoryDamaged"),
    ("amserver_history_dropped_total", "0x25 7x4", 1, "AMServerHistoryDropping"),
    (OLDEST, "-500+60x30", 1, "AMServerHistoryFull"),
    (OLDEST_FAILURE, "-500+60x30", 1, ""),
    (DROPPED_EVENTS, "0+1x30", 1, "AMServerEventsDropped"),
    (DROPPED_EVENTS, "_x25 7x5", 1, "AMServerEventsDropped"),
    (REFUSED_EVENTS, "0+1x30", 1, "AMServerEventOutputFailing"),
    (OUTPUT_DROPS, "0+1x30", 1, "AMServerEventOutputFailing"),
    (KAFKA_ERRORS, "0+1x30", 1, "AMServerEventOutputFailing"),
    ("amserver_mailbox_depth", "2000x30", 1, "AMServerOverloaded"),
    ("amserver_cluster_warnings", "1x30", 1, "AMServerClusterWarnings"),
    ("amserver_ack_channel_up", "0x30", 1, "AMServerButtonsBroken"),
    ("amserver_log_lines_dropped_total", "0+1x30", 1, "AMServerLogLinesDropped"),
]


def rule_test(faulty: str, values: str, members: int, alerts: str) -> dict[str, object]:
    inputs = []
    for member in range(3):
        for series, samples in (HEALTHY | {faulty: values} if member < members else HEALTHY).items():
            name, _, labels = series.removesuffix("}").partition("{")
            labelled = f'{name}{{job="alertmanager",instance="{member}",{labels}}}'
            inputs.append({"series": labelled, "values": samples})
    firing = {
        "expr": 'group by (alertname) (ALERTS{alertstate="firing"})',
        "eval_time": "30m",
        "exp_samples": [{"labels": f'{{alertname="{name}"}}', "value": 1} for name in alerts.split()],
    }
    return {"name": faulty, "interval": "1m", "input_series": inputs, "promql_expr_test": [firing]}


# The requests and the failed requests of an hour.
FAILING, WORKING, IDLE = ("0+4x60", "0+4x60"), ("0+1x60", "0x60"), ("7x60", "0x60")
NODE, PEER = 'instance="node",job="a",integration="slack"', 'instance="peer",job="a",integration="slack"'
FIRST, SECOND = ',receiver_name="first"', ',receiver_name="second"'
# Whether AMServerNodeCannotSend ever fires for the node, and the requests by their labels.
SENDING = {
    "cut off later": (True, {NODE: ("0+1x9 13+4x50", "0x9 4+4x50"), PEER: ("0x9 1+1x50", "0x60")}),
    "all receivers fail": (True, {NODE + FIRST: FAILING, NODE + SECOND: FAILING, PEER + FIRST: WORKING}),
    "one receiver fails": (False, {NODE + FIRST: FAILING, NODE + SECOND: WORKING, PEER + FIRST: WORKING}),
    "it fails everywhere": (False, {NODE + FIRST: FAILING, PEER + FIRST: FAILING, PEER + SECOND: WORKING}),
    "one short outage": (False, {NODE: ("0x9 3 6x49", "0x9 3 6x49"), PEER: ("0x10 1x49", "0x60")}),
    "a single node": (False, {NODE: FAILING}),
    "an idle node": (False, {NODE: IDLE, PEER: WORKING}),
    "an idle peer": (False, {NODE: FAILING, PEER: IDLE}),
    "a removed peer": (False, {NODE: FAILING, PEER: ("0+1x12 stale", "0x12 stale")}),
    "another cluster": (False, {NODE: FAILING, PEER + ',namespace="other"': WORKING}),
    "another integration": (False, {NODE: FAILING, PEER.replace("slack", "email"): WORKING}),
}


def sending_test(name: str, fires: bool, requests: dict[str, tuple[str, str]]) -> dict[str, object]:
    inputs = [
        {"series": series.replace('integration="slack"', labels), "values": values}
        for labels, both in requests.items()
        for series, values in zip((REQUESTS, FAILED_REQUESTS), both, strict=True)
    ]
    fired = {
        "expr": 'group by (instance) (last_over_time(ALERTS{alertstate="firing"}[1h]))',
        "eval_time": "1h",
        "exp_samples": [{"labels": '{instance="node"}', "value": 1}] * fires,
    }
    return {"name": name, "interval": "1m", "input_series": inputs, "promql_expr_test": [fired]}


def dashboard_queries() -> list[str]:
    text = (ROOT / "monitoring/dashboard.json").read_text()
    for variable, value in {"$job": "alertmanager", "$instance": ".+", "$__rate_interval": "5m"}.items():
        text = text.replace(variable, value)
    dashboard = json.loads(text)
    variables = "\n".join(variable["query"] for variable in dashboard["templating"]["list"])
    panels = [target["expr"] for panel in dashboard["panels"] for target in panel.get("targets", [])]
    return panels + re.findall(r"label_values\((.+), \w+\)", variables)


def query(expression: str) -> str:
    return run(PROMTOOL, "query", "instant", API(9090).url, expression).strip()


class Monitoring(Case):
    def check_with_promtool(self, tests: list[dict[str, object]]) -> None:
        file = self.folder() / "tests.yml"
        file.write_text(json.dumps({"rule_files": [str(RULES)], "tests": tests}))
        run(PROMTOOL, "test", "rules", file)

    def test_each_rule_fires_for_its_fault_and_for_no_other(self) -> None:
        run(PROMTOOL, "check", "rules", "--lint-fatal", RULES)
        self.assertEqual({name for *_, alerts in FAULTS for name in alerts.split()}, set(ALERTS))
        self.check_with_promtool([rule_test(*row) for row in FAULTS])

    def test_only_a_node_that_fails_alone_is_reported_as_unable_to_send(self) -> None:
        self.check_with_promtool([sending_test(name, *row) for name, row in SENDING.items()])

    def test_the_panels_of_the_process_draw_no_sidecar(self) -> None:
        panels = [one for one in dashboard_queries() if "process_" in one]
        self.assertEqual(len(panels), 3)
        names = re.findall(r"process_\w+", " ".join(panels))
        inputs = [
            {"series": f'{name}{{job="alertmanager",instance="{instance}"}}', "values": "1+1x5"}
            for instance, own in (("node", ["alertmanager_build_info"]), ("reloader", []))
            for name in names + own
        ]
        node = {"eval_time": "5m", "exp_samples": [{"labels": '{instance="node"}', "value": 1}]}
        drawn = [node | {"expr": f"group by (instance) ({panel})"} for panel in panels]
        self.check_with_promtool([{"interval": "1m", "input_series": inputs, "promql_expr_test": drawn}])

    def test_a_running_server_has_the_series_of_every_rule_and_panel(self) -> None:
        self.check_series_of_a_running_server()

    def test_it_also_has_them_with_native_histograms(self) -> None:
        self.check_series_of_a_running_server("--enable-feature=native-histograms")
        self.assertEqual(query("alertmanager_http_request_duration_seconds_bucket"), "")

    def check_series_of_a_running_server(self, *prometheus_flags: str) -> None:
        work, webhook = self.folder(), self.webhook()
        (work / "ca.pem").write_text(webhook.authority)
        (work / "alertmanager.yml").write_text(webhook.configuration)
        (work / "prometheus.yml").write_text(
            "global: {scrape_interval: 1s}\n"
            "scrape_configs: [{job_name: alertmanager, static_configs: [{targets: ['127.0.0.1:9093']}]}]"
        )
        limit = "--alerts.per-alertname-limit=1"
        self.start("env", "--chdir", work, "SSL_CERT_FILE=ca.pem", artifact("*/amserver"), limit)
        webhook.expect_notification_from(API().wait_until_ready())
        # The counter of dropped alerts appears with the first one.
        API().text("/api/v2/alerts", [{"labels": {"alertname": "DiskFull", "disk": "second"}}])
        flags = [f"--config.file={work}/prometheus.yml", f"--storage.tsdb.path={work}/series"]
        self.start(PROMTOOL.with_name("prometheus"), *flags, *prometheus_flags).wait_for("ready to receive")

        # The names that come from Alertmanager have to stay as they are, whatever promtool thinks of them.
        own = [
            line for line in API().text("/metrics").splitlines(True) if re.match(r"(# \w+ )?amserver_", line)
        ]
        (work / "metrics").write_text("".join(own))
        run("sh", "-c", '"$0" check metrics <"$1"', PROMTOOL, work / "metrics")

        series = set(re.findall(r"\b(?:alertmanager|amserver|process)_\w+", " ".join(ALERTS.values())))
        # These appear only when an output of the event recorder loses events.
        losses = {
            name.partition("{")[0] for name in (DROPPED_EVENTS, REFUSED_EVENTS, OUTPUT_DROPS, KAFKA_ERRORS)
        }
        # This one needs a button. Tests/scenarios/delivery/buttons reads it from a running server.
        absent = losses | {"amserver_ack_channel_up"}
        for name in sorted(absent):
            self.assertIn(f"`{name}`", (ROOT / "docs/reference/metrics.md").read_text())
        for expression in [*dashboard_queries(), *sorted(series - absent)]:
            eventually(f"{expression} has a result", partial(query, expression))
        # The speed of the disk depends on what else the machine does.
        firing = {name for name, expression in ALERTS.items() if query(expression)}
        self.assertEqual(firing - {"AMServerJournalSlow"}, set())
