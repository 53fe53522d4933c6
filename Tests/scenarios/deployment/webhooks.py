"""The endpoint for the webhooks of the examples."""

from typing import Any

from scenarios.support import Receiver, Request, Response


class Webhooks(Receiver):
    def respond(self, request: Request) -> Response:
        # An incoming webhook of Slack confirms with a body.
        return Response(body=b"ok" if request.path == "/slack" else b"")

    @property
    def received(self) -> list[tuple[str, Any]]:
        """The path and the message of each notification."""
        return [(request.target, request.json) for request in self.matching("POST")]

    def paths_of(self, alertname: str) -> set[str]:
        return {path for path, message in self.received if message["groupLabels"]["alertname"] == alertname}
