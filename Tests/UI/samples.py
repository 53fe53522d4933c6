"""Alerts and silences in the form of the API: those of a small shop, and generated ones in any number."""

import csv
import tomllib
import uuid
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

Json = dict[str, Any]
SHOP = Path(__file__).parent / "shop"


def in_minutes(minutes: float) -> str:
    return (datetime.now(UTC) + timedelta(minutes=minutes)).isoformat(timespec="milliseconds")


def alert(labels: dict[str, str], start: float = -1, end: float = 120, **annotations: str) -> Json:
    """`start` and `end` are minutes from now."""
    return {
        "labels": labels,
        "annotations": annotations,
        "startsAt": in_minutes(start),
        "endsAt": in_minutes(end),
    }


def silence(
    matchers: str, start: float = 0, end: float = 60, author: str = "oncall", comment: str = "Known"
) -> Json:
    """`matchers` is like "a=b c=~d"."""
    parsed = [
        {"name": name, "value": value.removeprefix("~"), "isRegex": value.startswith("~")}
        for name, value in label_pairs(matchers).items()
    ]
    return {
        "matchers": parsed,
        "startsAt": in_minutes(start),
        "endsAt": in_minutes(end),
        "createdBy": author,
        "comment": comment,
    }


def acknowledgement(matchers: str, author: str = "colleague") -> Json:
    return silence(matchers, author=author) | {"annotations": {"amserver_ack": "true"}}


def shop_alerts() -> list[Json]:
    """48 alerts. With the shop's silences 31 fire, 8 are silenced, 5 inhibited and 4 muted."""
    shop = tomllib.loads((SHOP / "alerts.toml").read_text())
    alerts = []
    for name, rule in shop["rules"].items():
        shared = f"{shop['sources']['all']} {shop['sources'].get(rule.get('source'), '')} {rule['labels']}"
        for entry in rule["alerts"]:
            minutes, _, own = entry.partition(" ")
            labels = label_pairs(f"alertname={name} {shared} {own}")
            if name.startswith("KubePod"):
                labels["uid"] = str(uuid.uuid5(uuid.NAMESPACE_DNS, labels["pod"]))
            texts = {key: rule[key].format(**labels) for key in ("summary", "description") if key in rule}
            texts["runbook_url"] = f"https://runbooks.example.com/{name}"
            alerts.append(alert(labels, -int(minutes), 120, **texts))
    return alerts


def shop_silences() -> list[Json]:
    """Six active silences and three pending ones."""
    return [
        silence(row["matchers"], int(row["start"]), int(row["end"]), row["author"], row["comment"])
        for row in _table("silences.tsv")
    ]


def many_alerts(count: int, value: int = 90) -> list[Json]:
    """Alerts of the usual size in 80 groups."""
    return [
        alert(
            {
                "alertname": f"Check{n % 20}",
                "cluster": f"zone-{n // 20 % 4}",
                "severity": ("critical", "warning", "warning", "info")[n % 4],
                "instance": f"host-{n}",
                "namespace": f"space-{n % 20}",
                "job": "node",
            },
            start=-1 - n % 600,
            summary=f"host-{n} uses {value} % of its disk",
            description=f"The file system /var/lib/data on host-{n} will be full within a few hours.",
            runbook_url="https://runbooks.example.com/disk",
        )
        for n in range(count)
    ]


def storm_alerts(pods: int = 1500) -> list[Json]:
    """etcd has failed in prod-eu, and everything else follows. Two other clusters have a few alerts too."""
    rules = [
        ("etcdNoLeader", "critical", 1, "instance", "etcd cluster has no leader."),
        ("KubeAPIErrorBudgetBurn", "critical", 2, "instance", "The API server burns its error budget."),
        ("KubeletDown", "critical", 6, "instance", "Kubelet has disappeared from discovery."),
        ("HighErrorRate", "critical", pods // 25, "service", "More than 5 % of requests fail."),
        ("KubeJobFailed", "warning", pods // 40, "job_name", "Job failed to complete."),
        ("TargetDown", "warning", pods // 16, "service", "Targets are unreachable."),
        ("KubeDeploymentReplicasMismatch", "warning", pods // 5, "deployment", "Replicas are missing."),
        ("KubePodNotReady", "warning", pods, "pod", "Pod has not been ready for 15 minutes."),
    ]
    spaces = ["checkout", "search", "payments", "catalogue", "accounts", "shipping", "media"]
    alerts = []
    for age, (name, severity, count, subject, summary) in enumerate(rules):
        for n in range(count):
            space = "kube-system" if subject == "instance" else spaces[n % len(spaces)]
            labels = {
                "alertname": name,
                "severity": severity,
                "cluster": {10: "prod-us", 21: "stage"}.get(n % 23, "prod-eu"),
                "namespace": space,
                subject: f"{'node' if subject == 'instance' else space}-{n + 1}",
                "prometheus": "monitoring/k8s",
                "team": "platform" if n % 3 else "web",
            }
            alerts.append(alert(labels, 2 * age - 20, summary=summary))
    return alerts


def many_silences(count: int) -> list[Json]:
    """With more matchers than a row shows, as a silence of one alert has."""
    return [
        silence(
            f"alertname=Check{n % 3} cluster=zone-{n % 4} job=node instance=old-{n}",
            end=60 + n,
            comment=f"Retired in change-{n}",
        )
        for n in range(count)
    ]


def label_pairs(text: str) -> dict[str, str]:
    return dict(pair.split("=", 1) for pair in text.split())


def _table(name: str) -> list[dict[str, str]]:
    return list(csv.DictReader((SHOP / name).read_text().splitlines(), delimiter="\t"))
