"""Exports traces to collectors made of gRPC's and OpenTelemetry's own libraries, and checks what arrives.

    tracing.py SERVER [ALERTMANAGER]      with Alertmanager: also compares the names of spans and attributes
"""

import gzip
import json
import sys
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Callable

import grpc
from opentelemetry.proto.collector.trace.v1 import trace_service_pb2 as messages
from opentelemetry.proto.collector.trace.v1 import trace_service_pb2_grpc as service
from opentelemetry.proto.trace.v1.trace_pb2 import Span

from fake_receiver import make_certificate
from server_process import Server

TRACE_ID = "0af7651916cd43dd8448eb211c80319c"
# Spans of Alertmanager that AMServer does not have; docs/reference/tracing.md says why.
LEFT_OUT = ("http.", "alertFilter", "silence.Silences.CountState")


class Collector(service.TraceServiceServicer):
    """Takes spans over gRPC, gRPC with TLS and HTTP, and notifications at /secret-path."""

    def __init__(self, keys: Path, plain_address: str = "127.0.0.1:0") -> None:
        self.spans: list[Span] = []
        self.tenants: set[str] = set()
        self.traceparents: list[str | None] = []
        self.refusals_left = 0
        self.changed = threading.Condition()
        self.grpc = grpc.server(ThreadPoolExecutor(2))
        service.add_TraceServiceServicer_to_server(self, self.grpc)
        pair = ((keys / "key.pem").read_bytes(), (keys / "ca.pem").read_bytes())
        self.plain_port = self.grpc.add_insecure_port(plain_address)
        self.tls_port = self.grpc.add_secure_port("127.0.0.1:0", grpc.ssl_server_credentials([pair]))
        self.grpc.start()
        self.http = ThreadingHTTPServer(("127.0.0.1", 0), HTTPHandler)
        self.http.collector = self
        threading.Thread(target=self.http.serve_forever, daemon=True).start()

    def take(self, request: messages.ExportTraceServiceRequest, tenant: str) -> bool:
        with self.changed:
            self.refusals_left -= 1
            if self.refusals_left >= 0:
                return False
            self.tenants.add(tenant)
            self.spans += [s for r in request.resource_spans for scope in r.scope_spans for s in scope.spans]
            self.changed.notify_all()
            return True

    def Export(
        self, request: messages.ExportTraceServiceRequest, context: grpc.ServicerContext
    ) -> messages.ExportTraceServiceResponse:
        if not self.take(request, dict(context.invocation_metadata()).get("x-tenant", "")):
            context.abort(grpc.StatusCode.UNAVAILABLE, "not yet")
        return messages.ExportTraceServiceResponse()

    def wait(self, holds: Callable[[], object]) -> None:
        with self.changed:
            assert self.changed.wait_for(holds, 60), "the collector waited in vain"

    def named(self, name: str) -> list[Span]:
        return [span for span in self.spans if span.name == name]

    def ancestors(self, span: Span) -> list[str]:
        parent = next((other for other in self.spans if other.span_id == span.parent_span_id), None)
        return [parent.name, *self.ancestors(parent)] if parent else []


class HTTPHandler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        collector: Collector = self.server.collector
        body = self.rfile.read(int(self.headers["Content-Length"]))
        is_taken = True
        if self.path == "/v1/traces":
            body = gzip.decompress(body) if self.headers["Content-Encoding"] == "gzip" else body
            is_taken = collector.take(messages.ExportTraceServiceRequest.FromString(body), self.headers["X-Tenant"])
        else:
            with collector.changed:
                collector.traceparents.append(self.headers["Traceparent"])
                collector.changed.notify_all()
        self.send_response(200 if is_taken else 503)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_: object) -> None:
        pass


def configuration(collector: Collector, tracing: dict[str, object] | None) -> str:
    url = f"http://127.0.0.1:{collector.http.server_port}/secret-path"
    return json.dumps({
        "route": {"receiver": "team", "group_by": ["alertname"], "group_wait": "100ms"},
        "receivers": [{"name": "team", "webhook_configs": [{"url": url}]}],
        "inhibit_rules": [{"name": "node", "source_matchers": ["n=1"], "target_matchers": ["n=2"]}],
        "tracing": tracing and {"headers": {"X-Tenant": {"secrets": ["tenant-1"]}}, **tracing},
    })


def post_alerts(server: Server, name: str) -> None:
    alerts = json.dumps([{"labels": {"alertname": name, "n": n}} for n in "123"])
    headers = {"Content-Type": "application/json", "traceparent": f"00-{TRACE_ID}-b7ad6b7169203331-01"}
    assert server.request("POST", "/api/v2/alerts", alerts, headers)[0] == 200


def use_everything(program: str, collector: Collector, tracing: dict[str, object]) -> None:
    """Calls each operation of the API. The last spans arrive only because the server stops."""
    text = configuration(collector, {"sampling_fraction": 1, **tracing})
    server = Server(program, text, ["--cluster.listen-address="]).start()
    try:
        silence = {
            "matchers": [{"name": "n", "value": "3", "isRegex": False}], "createdBy": "operator", "comment": "test",
            "startsAt": "2020-01-01T00:00:00Z", "endsAt": "2200-01-01T00:00:00Z",
        }
        silence_id = json.loads(server.json("POST", "/api/v2/silences", json.dumps(silence))[1])["silenceID"]
        post_alerts(server, "Down")
        collector.wait(lambda: collector.named("dispatch.AggregationGroup.flush"))
        for path in ["status", "receivers", "alerts", "alerts/groups", "silences", f"silence/{silence_id}"]:
            server.request("GET", f"/api/v2/{path}")
        server.request("DELETE", f"/api/v2/silence/{silence_id}")
        assert "level=ERROR" not in server.log_text(), server.log_text()
    finally:
        server.stop()


def check_traces(collector: Collector) -> None:
    assert collector.tenants == {"tenant-1"}, collector.tenants
    assert len({span.span_id for span in collector.spans}) == len(collector.spans), "a span arrived twice"
    routed = collector.named("dispatch.Dispatcher.routeAlert")
    assert [span.trace_id.hex() for span in routed] == [TRACE_ID] * 3
    assert collector.ancestors(routed[0]) == [
        "provider.mem.Put", "api.postAlertsHandler", "POST", "POST /api/v2/alerts",
    ]
    [request] = collector.named("HTTP POST")
    assert collector.traceparents == [f"00-{request.trace_id.hex()}-{request.span_id.hex()}-01"]
    assert collector.ancestors(request) == [
        "notify.Integration.Notify", "notify.RetryStage.Exec", "notify.RoutingStage.Exec",
        "dispatch.AggregationGroup.flush",
    ]
    events = [event.name for span in collector.spans for event in span.events]
    assert events.count("alert inhibited") == events.count("Silencer mutes alert") == 1, events
    assert collector.named("silences.Expire"), "the stop lost spans"
    assert "secret-path" not in str(collector.spans)


def check_reloads(program: str, collector: Collector) -> None:
    """Off, on with the default fraction of 0, and off again."""
    server = Server(program, configuration(collector, None), ["--cluster.listen-address="]).start()
    try:
        steps = [None, {"endpoint": f"127.0.0.1:{collector.plain_port}", "insecure": True}, None]
        for number, tracing in enumerate(steps):
            server.write("alertmanager.yml", configuration(collector, tracing))
            assert server.request("POST", "/-/reload")[0] == 200
            post_alerts(server, f"Step{number}")
            collector.wait(lambda: len(collector.traceparents) > number)
            collector.wait(lambda: not tracing or collector.named("POST /api/v2/alerts"))
        broken = {"endpoint": f"127.0.0.1:{collector.tls_port}", "tls_config": {"ca_file": "missing.pem"}}
        server.write("alertmanager.yml", configuration(collector, broken))
        status, _, text = server.request("POST", "/-/reload")
        assert status == 500 and "tracing" in text and "missing.pem" in text, text
    finally:
        server.stop()
    assert [header and header[-3:] for header in collector.traceparents] == [None, "-00", None]
    assert {span.trace_id.hex() for span in collector.spans} == {TRACE_ID}
    assert len(collector.named("POST /api/v2/alerts")) == 1


def check_signed_urls(program: str, collector: Collector) -> None:
    tracing = {"endpoint": f"127.0.0.1:{collector.plain_port}", "insecure": True, "sampling_fraction": 1}
    server = Server(program, configuration(collector, tracing), ["--cluster.listen-address="]).start()
    try:
        for stem in ("ack", "calendar", "inbound"):
            server.request("POST", f"/{stem}/secret-token")
    finally:
        server.stop()
    assert collector.named("POST /inbound/{token}") and "secret-token" not in str(collector.spans)


def names(collector: Collector) -> set[str]:
    """The names of the spans, and of their attributes about alerting."""
    found: set[str] = set()
    for span in collector.spans:
        name = span.name.split("/silence/")[0]
        if not name.startswith(LEFT_OUT):
            found |= {name, *(f"{name} {a.key}" for a in span.attributes if a.key.startswith("alerting."))}
    return found


def main(keys: Path, program: str, alertmanager: str | None = None) -> None:
    make_certificate(keys)
    for client, is_secure, compression in [("grpc", False, ""), ("grpc", True, "gzip"), ("http", False, "gzip")]:
        collector = Collector(keys)
        collector.refusals_left = 1
        grpc_port = collector.tls_port if is_secure else collector.plain_port
        use_everything(program, collector, {
            "endpoint": f"127.0.0.1:{grpc_port if client == 'grpc' else collector.http.server_port}",
            "client_type": client, "compression": compression, "insecure": not is_secure,
            "tls_config": {"ca_file": str(keys / "ca.pem")},
        })
        check_traces(collector)
        print(f"ok: {client}, TLS {is_secure}, {compression or 'not compressed'}: {len(collector.spans)} spans")
    local = Collector(keys, f"unix://{keys}/collector.sock")
    use_everything(program, local, {"endpoint": f"unix://{keys}/collector.sock", "insecure": True})
    check_traces(local)
    print("ok: a Unix socket")
    check_reloads(program, Collector(keys))
    print("ok: reloads and sampling")
    check_signed_urls(program, Collector(keys))
    print("ok: spans hide the tokens of signed URLs")
    if alertmanager:
        theirs = Collector(keys)
        use_everything(alertmanager, theirs, {"endpoint": f"127.0.0.1:{theirs.plain_port}", "insecure": True})
        missing = sorted(names(theirs) - names(collector))
        assert not missing, f"only Alertmanager has: {missing}"
        print(f"ok: all {len(names(theirs))} names of Alertmanager's spans and attributes")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        main(Path(folder), *sys.argv[1:])
