# SPDX-License-Identifier: Apache-2.0
"""metrics.md, from a running server and from the source of the route /metrics.

The source adds the metrics that need shared storage, a retention policy or an event.
"""

import re
from typing import NamedTuple

from reference.markdown import Page, SourceError, code, codes, escape, table
from reference.product import ROOT, Product

_SOURCE = "src/server/pipeline/service_routes.cc"
_CALL = re.compile(r'\b(?:add|gauge)\(\s*"(\w+)",((?:\s*"[^"]*")+),(.*?)\);', re.DOTALL)


class Metric(NamedTuple):
    type: str
    labels: list[str]
    description: str


def declared(source: str) -> dict[str, Metric]:
    """The variable `label` holds the label `graph`. Other labels are in a format string."""
    calls = _CALL.findall(source)
    if not calls or len(calls) != len(re.findall(r'\b(?:add|gauge)\(\s*"', source)):
        raise SourceError(f"cannot read the metrics of {_SOURCE}")
    return {f"braid_{name}": Metric(
        "counter" if name.endswith("_total") else "gauge",
        ["graph"] if re.search(r"\blabel$", rest) else re.findall(r"[{,](\w+)=", rest),
        "".join(re.findall(r'"([^"]*)"', text))) for name, text, rest in calls}


def scraped(text: str) -> dict[str, Metric]:
    metrics = {}
    for name, description, kind, labels in re.findall(
            r"^# HELP (\w+) (.*)\.\n# TYPE \w+ (\w+)\n\w+(\{.*\})?", text, re.MULTILINE):
        names = [each for each in re.findall(r"[{,](\w+)=", labels) if each != "le"]
        metrics[name] = Metric(kind, names, description)
    if len(metrics) != text.count("# HELP"):
        raise SourceError(f"cannot read the response of /metrics:\n{text}")
    return metrics


def write(product: Product) -> str:
    metrics = scraped(product.scrape_metrics()) | declared((ROOT / _SOURCE).read_text("utf-8"))
    page = Page(
        "Metrics", f"`/metrics` and `{_SOURCE}`",
        "A server offers these metrics at `/metrics`, in the text format of Prometheus. "
        "[Running a server](../user/administration/server.md#monitoring) explains how to monitor "
        "it. A metric about shared storage, the retention policy or scheduled backups appears only "
        "if the server uses that feature.")
    page.add(table(["Metric", "Type", "Labels", "Description"], (
        [code(name), metric.type, codes(metric.labels), escape(metric.description)]
        for name, metric in sorted(metrics.items()))))
    return page.text()
