"""A client that checks each exchange against the OpenAPI file."""

import http.client
import json
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from typing import Any

from scenarios.api.openapi.contract import Contract, Exchange
from scenarios.support import Server, eventually

V2 = "/api/v2/"
OWN = "/api/amserver/v1/"
ESCALATE = OWN + "alerts/escalate?filter="
UNKNOWN_ID = "0fe17737-81ec-487d-92c0-77a077b71815"


class Client:
    """Each of its requests must get the expected status, and is checked against the contract."""

    def __init__(self, server: Server, contract: Contract, headers: dict[str, str]) -> None:
        self.server, self.contract, self.headers = server, contract, headers

    def send(self, method: str, target: str, status: int = 200, body: Any = None, **headers: str) -> Exchange:
        """A body that is not text is sent as JSON."""
        sent = None if isinstance(body, str) else body
        fields = {"Content-Type": "application/json"} if body is not None else {}
        fields |= self.headers | {name.replace("_", "-"): value for name, value in headers.items()}
        response = self.server.request(method, target, body if sent is None else json.dumps(sent), fields)
        return self._checked(Exchange(method, target, sent, *response), status)

    def get(self, target: str) -> Any:
        return self.send("GET", target).values()[0]

    def post(self, target: str, body: Any) -> Any:
        return self.send("POST", target, body=body).values()[0]

    def wait(self, target: str, holds: Callable[[Any], object]) -> None:
        def probe() -> object:
            return holds(json.loads(self.server.request("GET", target, None, self.headers)[2]))

        eventually(f"the expected state of {target}", probe, timeout=30)

    @contextmanager
    def stream(self) -> Iterator[None]:
        """Checks the four first events, and keeps the stream open."""
        with closing(
            http.client.HTTPConnection(self.server.host, self.server.port, timeout=30)
        ) as connection:
            connection.request("GET", OWN + "stream", headers=self.headers)
            response = connection.getresponse()
            text = "".join(response.readline().decode() for _ in range(4 * 3))
            headers = {name.lower(): value for name, value in response.getheaders()}
            self._checked(Exchange("GET", OWN + "stream", None, response.status, headers, text), 200)
            yield

    def _checked(self, exchange: Exchange, status: int) -> Exchange:
        request = f"{exchange.method} {exchange.target}"
        assert exchange.status == status, f"{request}: {exchange.status}, not {status}: {exchange.text[:300]}"
        self.contract.check(exchange)
        return exchange
