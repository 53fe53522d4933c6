"""A server with 300 Kubernetes and node alerts under routes like kube-prometheus's. Their names are long."""

import hashlib
import tomllib
from pathlib import Path
from typing import Self

from deployment import Deployment
from samples import Json, alert, label_pairs, silence
from screens import Subjects

KUBE = Path(__file__).parent / "kube"
SCHEDULE = "payments-production/payments-alert-routing/primary-on-call"


class KubeDeployment(Deployment):
    """Starts without alerts. `with_alerts` posts them."""

    def __init__(self, *flags: str) -> None:
        super().__init__(*flags, file=KUBE / "alertmanager.yml")

    def with_alerts(self) -> Self:
        self.post_silences(kube_silences())
        self.post_alerts(kube_alerts())
        return self

    def with_resolved(self) -> Self:
        """Adds an alert that has come and gone. `resolved` is its fingerprint."""
        first = next(one for one in kube_alerts() if "persistentvolumeclaim" in one["labels"])
        labels = first["labels"] | {"namespace": "payments-disaster-recovery"}
        self.post_alerts([alert(labels, -25, 120, **first["annotations"])])
        self.resolved = self.fingerprint(**labels)
        self.await_record(f"kind=notification&fingerprint={self.resolved}")
        self.post_alerts([alert(labels, -25, 0, **first["annotations"])])
        return self

    def subjects(self) -> Subjects:
        """For `visit_screens`, after `with_resolved` and `with_alerts`."""
        volume = self.fingerprint(alertname="KubePersistentVolumeFillingUp", severity="critical")
        return Subjects(
            receiver=SCHEDULE,
            firing=volume,
            resolved=self.resolved,
            inhibited=self.fingerprint(alertname="CPUThrottlingHigh", namespace="logging"),
            silence_id=self.silences("Rolling back")[0]["id"],
            silence_form_query=(
                f"filter=alertname=KubePersistentVolumeFillingUp,namespace=payments-production&alert={volume}"
            ),
            route_labels="severity=critical,namespace=payments-production",
        )


def kube_alerts() -> list[Json]:
    """The same 300 alerts in every run, between two minutes and ten hours old."""
    cluster = tomllib.loads((KUBE / "alerts.toml").read_text())
    sources = cluster["sources"]
    alerts: list[Json] = []
    for rule in cluster["rules"]:
        for number in range(rule["count"]):
            values = _subject(cluster["workloads"], number)
            labels = label_pairs(
                f"{sources['all']} {sources[rule['source']]} {rule['labels']}".format(**values)
            )
            texts = {key: rule[key].format(**values) for key in ("summary", "description")}
            texts["runbook_url"] = f"https://runbooks.example.com/kubernetes/{labels['alertname'].lower()}"
            alerts.append(alert(labels, -2 - len(alerts) * 37 % 600, 120, **texts))
    return alerts


def kube_silences() -> list[Json]:
    """Two active silences and a pending one."""
    author = "platform-engineer-europe@example.org"
    return [
        silence(
            "alertname=NodeClockNotSynchronising cluster=production-eu-central-1 job=node-exporter",
            end=2880,
            author=author,
            comment="The time servers move to the new network: https://tickets.example.com/browse/PLATFORM-20417",
        ),
        silence(
            "alertname=~KubePodCrashLooping|KubePodNotReady|KubeContainerWaiting "
            "namespace=notifications-production pod=~transactional-email-dispatcher-.*",
            author=author,
            comment="Rolling back the release that cannot read its configuration",
        ),
        silence(
            "cluster=production-eu-central-1 namespace=recommendations-production",
            start=1440,
            end=1680,
            author="system:serviceaccount:argocd:argocd-application-controller",
            comment="Upgrade of the node group",
        ),
    ]


def _subject(workloads: list[str], number: int) -> dict[str, str]:
    """What the alert with this number among those of its rule is about."""
    namespace, workload = workloads[number % len(workloads)].split("/")
    suffix = hashlib.sha256(str(number).encode()).hexdigest()
    address = f"10.142.{100 + number % 18}.{211 - number % 18 * 7}"
    return {
        "namespace": namespace,
        "workload": workload,
        "pod": f"{workload}-{suffix[:10]}-{suffix[10:15]}",
        "address": address,
        "node": f"ip-{address.replace('.', '-')}.eu-central-1.compute.internal",
    }
