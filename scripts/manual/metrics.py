"""The tables of the metrics, from their catalogue.

The catalogue is read, and no server is scraped, because many metrics appear only after some event. A doc
comment above a metric adds labels and details to its help. Alertmanager's metrics without one are only named.
"""

import re
import textwrap
from dataclasses import dataclass

from declarations import ROOT
from markup import codes, table, with_folders

DECLARATION = re.compile(
    r"((?:^ *///.*\n)*) *static let \w+ = (counter|gauge|histogram|summary)\("
    r'\s*"(\w+)",((?:\s*\+?\s*"[^"]*")+)',
    re.MULTILINE,
)


@dataclass
class Metric:
    name: str
    type: str
    help: str
    comment: str


def catalogue() -> list[Metric]:
    metrics = []
    for path in (ROOT / "Sources/AMWeb").rglob("*.swift"):
        for comment, kind, name, strings in DECLARATION.findall(path.read_text()):
            help_text = "".join(re.findall(r'"([^"]*)"', strings))
            metrics.append(Metric(name, kind, help_text, " ".join(comment.replace("///", "").split())))
    return sorted(metrics, key=lambda metric: metric.name)


def described(metrics: list[Metric]) -> str:
    rows = [[f"`{one.name}`", one.type, with_folders(f"{one.help} {one.comment}".strip())] for one in metrics]
    return table(["metric", "type", "meaning"], rows)


def own() -> str:
    return described([metric for metric in catalogue() if metric.name.startswith("amserver_")])


def inherited() -> str:
    metrics = [metric for metric in catalogue() if not metric.name.startswith("amserver_")]
    named = codes(metric.name for metric in metrics if not metric.comment)
    others = textwrap.fill(f"The other Alertmanager metrics are {named}.", 120, break_long_words=False)
    return described([metric for metric in metrics if metric.comment]) + "\n\n" + others
