"""The examples for Kubernetes against the schemas of prometheus-operator and of the Helm charts."""

import os
import shutil
import unittest
from pathlib import Path
from typing import Any

import jsonschema
import yaml
from cloudcoil.models.prometheus_operator import v1
from support import ROOT, Case, artifact, run

EXAMPLES = ROOT / "examples/kubernetes"
CHARTS = os.environ.get("HELM_CHARTS", "")
HELM = shutil.which("helm") or "helm"
IMAGE = "registry.example.org/amserver:VERSION"


def operator_objects() -> list[Any]:
    texts = [(EXAMPLES / name).read_text() for name in ("operator.yaml", "tenant.yaml")]
    texts.append(run(EXAMPLES / "prometheus-rule.sh", "release=example"))
    objects = [one for text in texts for one in yaml.safe_load_all(text)]
    return [one for one in objects if one["apiVersion"] == "monitoring.coreos.com/v1"]


class Operator(Case):
    def test_the_objects_fit_the_models_generated_from_its_definitions(self) -> None:
        for resource in operator_objects():
            model = getattr(v1, resource["kind"])
            # The newest models have this field only for Prometheus. An Alertmanager's has the same type.
            flags = {"additionalArgs": resource["spec"].pop("additionalArgs", [])}
            v1.Prometheus.model_validate({"spec": flags}, extra="forbid")
            model.model_validate(resource, extra="forbid")
            resource["spec"]["misspelt"] = True
            self.assertRaises(ValueError, model.model_validate, resource, extra="forbid")

    def test_the_printed_rules_leave_out_those_of_the_chart_unless_all_are_asked_for(self) -> None:
        standard, own = yaml.safe_load((ROOT / "monitoring/rules.yml").read_text())["groups"]
        for options, groups in (([], [own]), (["--all"], [standard, own])):
            printed = yaml.safe_load(run(EXAMPLES / "prometheus-rule.sh", *options, "release=example"))
            self.assertEqual(printed["spec"], {"groups": groups})

    def test_the_examples_name_the_compatible_version(self) -> None:
        compatible = "v" + run(artifact("*/amserver"), "--version").split()[2]
        values = yaml.safe_load((EXAMPLES / "values-kube-prometheus-stack.yaml").read_text())
        self.assertEqual(values["alertmanager"]["alertmanagerSpec"]["version"], compatible)
        servers = [one for one in operator_objects() if one["kind"] == "Alertmanager"]
        self.assertEqual({one["spec"]["version"] for one in servers}, {compatible})


@unittest.skipUnless(CHARTS, "needs helm and the charts, which make conform ARGS=kubernetes supplies")
class Charts(Case):
    def rendered(self, chart: str, template: str, *more: str) -> Any:
        """Helm checks the values against the chart's schema, if it has one."""
        options = [f"--values={EXAMPLES}/values-{chart}.yaml", f"--show-only=templates/{template}.yaml"]
        return yaml.safe_load(run(HELM, "template", Path(CHARTS, chart), *options, *more))

    def test_the_chart_alertmanager_takes_the_values(self) -> None:
        pod = self.rendered("alertmanager", "statefulset")["spec"]["template"]["spec"]
        self.assertEqual(pod["containers"][0]["image"], IMAGE)

    def test_the_values_for_on_call_mount_the_folder_that_they_name(self) -> None:
        chart, more = "kube-prometheus-stack", f"--values={EXAMPLES}/values-on-call.yaml"
        spec = self.rendered(chart, "alertmanager/alertmanager", more)["spec"]
        secret = self.rendered(chart, "alertmanager/extrasecret", more)
        name = secret["metadata"]["name"]
        self.assertIn(name, spec["secrets"])
        folder = f"/etc/alertmanager/secrets/{name}"
        flags = {flag["name"]: flag.get("value") for flag in spec["additionalArgs"]}
        self.assertEqual(flags, {"config.dir": folder})
        self.assertEqual(list(secret["data"]), ["on-call.yml"])

    def test_the_objects_fit_the_definitions_in_kube_prometheus_stack(self) -> None:
        rendered = self.rendered("kube-prometheus-stack", "alertmanager/alertmanager")
        self.assertEqual(rendered["spec"]["image"], IMAGE)
        on_call = self.rendered(
            "kube-prometheus-stack", "alertmanager/alertmanager", f"--values={EXAMPLES}/values-on-call.yaml"
        )
        # The definition of rules has a pattern that Python cannot read. A real API server checks them.
        objects = [one for one in operator_objects() if one["kind"] != "PrometheusRule"]
        for resource in [rendered, on_call, *objects]:
            [path] = Path(CHARTS).rglob(f"crd-{resource['kind'].lower()}s.yaml")
            [version] = yaml.safe_load(path.read_text().replace("- =\n", "- '='\n"))["spec"]["versions"]
            jsonschema.validate(resource, version["schema"]["openAPIV3Schema"])
