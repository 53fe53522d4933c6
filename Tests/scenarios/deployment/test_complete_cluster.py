"""Runs the section "Three nodes" of the complete setup as it is printed, and takes node 1 away."""

import re
import textwrap

import pytest

from scenarios.deployment.complete_site import Site
from scenarios.deployment.reader import block
from scenarios.support import ROOT, eventually, free_port, localized

pytestmark = [pytest.mark.ci, pytest.mark.part("recipes")]

NODES = ("am-1", "am-2", "am-3")


def shown(language: str) -> str:
    return block("complete-setup", "Three nodes", language)


class ThreeNodes(Site):
    """Each node has ports of its own. The public names lead to node 1."""

    # It fires only once a node that has been scraped is down.
    rule = """
      - {alert: ReplicaLags, expr: 'up == 0 and max_over_time(up[1h]) == 1',
         labels: {severity: critical, team: db},
         annotations: {summary: The replica is 12 minutes behind.}}
"""

    def start_nodes(self) -> None:
        machine = self.machine
        machine.write("amserver/cluster-tls.yml", block("clustering", "Protect the cluster port", "yaml"))
        machine.run("bash", "-ec", "cd amserver\n" + block("clustering", "Protect the cluster port"))
        self.web, self.gossip, self.https = ({name: free_port() for name in NODES} for _ in range(3))
        self.https["am-1"] = self.ports["https"]
        for name in NODES:
            self.replacements |= {
                f"{name}.example.org:9093": f"127.0.0.1:{self.web[name]}",
                f"{name}.example.org:9094": f"127.0.0.1:{self.gossip[name]}",
                # Like a node's name, this address is in no `server_name` and not in the certificate.
                f"{name}.example.org:443": f"127.0.0.2:{self.https[name]}",
            }
        for name in NODES:
            self.start_node(name)

    def start_node(self, name: str) -> None:
        web, gossip, https = self.web[name], self.gossip[name], self.https[name]
        own = self.replacements | {
            "peer-name=am-1": f"peer-name={name}",
            "listen-address=:9093": f"listen-address=:{web}",
            "127.0.0.1:9093": f"127.0.0.1:{web}",
            "listen 443": f"listen 127.0.0.2:{https} ssl; listen 127.0.0.1:{https}",
        }
        self.start_server(
            *(name, web, localized(shown("sh"), own), "--cluster.gossip-interval=50ms"),
            *(
                f"--cluster.listen-address=0.0.0.0:{gossip}",
                f"--cluster.advertise-address=127.0.0.1:{gossip}",
            ),
        )
        single = (ROOT / "examples/complete/nginx.conf").read_text()
        site = re.sub(r"^upstream .*?^}\n", shown("nginx"), single, flags=re.MULTILINE | re.DOTALL)
        self.machine.start_nginx(https, localized(site, own), name=f"nginx-{name}")

    def prometheus_file(self) -> str:
        single = (ROOT / "examples/complete/prometheus.yml").read_text()
        text = re.sub(r"( *)static_configs.*\n", lambda line: textwrap.indent(shown("yaml"), line[1]), single)
        return localized(text, self.replacements | {"name: alerts.example.org": "name: localhost"})


def test_without_node_1_the_page_arrives_and_its_link_works(machine, recipe_programs, amserver, amtool):
    site = ThreeNodes(machine, amserver, amtool)
    reader, phone = machine.client(site.tokens["prometheus"]), machine.client()

    def url(name, path):
        return f"https://localhost:{site.https[name]}{path}"

    def has_settled(name):
        cluster = reader.get(url(name, "/api/v2/status")).json()["cluster"]
        return (cluster["status"], len(cluster["peers"])) == ("ready", 3)

    def scrapes():
        response = phone.get(site.prometheus + "/api/v1/query?query=up==1")
        return response.ok and len(response.json()["data"]["result"])

    eventually("the cluster", lambda: all(map(has_settled, NODES)))
    eventually("Prometheus scrapes each node", lambda: scrapes() == 3)
    assert "Anybody who reaches" not in machine.log("am-1")

    machine.kill("am-1")
    page = eventually("the page", lambda: site.pushed("The replica is 12 minutes behind."))[0]
    assert [phone.get(url(name, "/-/ready")).status_code for name in NODES] == [502, 200, 200]
    # Until the load balancer notices, the link leads to the nginx of node 1.
    [button] = page["actions"]
    assert button["url"].startswith(site.link_url + "/ack/"), button
    headers = button.get("headers", {})
    pressed = phone.request(button["method"], button["url"], data=button.get("body"), headers=headers)
    assert pressed.status_code == 200, pressed.text

    machine.kill("nginx-am-1")
    for name in NODES[1:]:
        link = button["url"].replace(site.link_url, f"https://127.0.0.1:{site.https[name]}")
        assert phone.get(link).status_code == 200
        alerts = url(name, "/api/v2/alerts?filter=alertname=ReplicaLags&active=false")
        eventually(f"{name} has the acknowledgement", lambda alerts=alerts: reader.get(alerts).json())
