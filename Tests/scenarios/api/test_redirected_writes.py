"""amtool, and so AMClient, behind a proxy that redirects each request."""

import pytest

from scenarios.support import Receiver, Response

pytestmark = pytest.mark.ci

CONFIGURATION = {
    "route": {"receiver": "none"},
    "receivers": [{"name": "none"}],
    "heartbeats": [{"name": "backup", "timeout": "1h"}],
}


def test_a_write_behind_a_redirect_happens_or_fails(start_server, machine, amtool):
    url = f"http://127.0.0.1:{start_server(CONFIGURATION).port}"

    def run(address, *words):
        return machine.attempt(amtool, f"--alertmanager.url={address}", "--no-version-check", *words)

    for status in (301, 302, 303, 307, 308):
        name, keeps_method = f"Moved{status}", status >= 307
        silence = run(url, "silence", "add", "a=b", "--author=ci", "--comment=deployment").stdout.strip()
        with Receiver(
            lambda one, status=status: Response(status, b"", {"Location": url + one.target})
        ) as old:
            for result in (run(old.url, "alert", "add", name), run(old.url, "silence", "expire", silence)):
                assert (result.returncode == 0) == keeps_method
                assert keeps_method or f"a redirect to {url}/api/v2/" in result.stderr
            assert run(old.url, "heartbeat", "backup").returncode == 0
            assert (name in run(old.url, "alert", "query").stdout) == keeps_method
        assert (silence in run(url, "silence", "query", "--expired", "--quiet").stdout) == keeps_method


def test_a_sign_in_page_is_no_success(machine, amtool):
    def respond(request):
        if request.path == "/login":
            return Response(200, b"Sign in")
        return Response(302, b"", {"Location": "/login?state=hush"})

    with Receiver(respond) as proxy:
        for words in (("alert", "add", "Down"), ("heartbeat", "backup")):
            result = machine.attempt(amtool, f"--alertmanager.url={proxy.url}", *words)
            assert result.returncode == 1 and f"{proxy.url}/login " in result.stderr
            assert "hush" not in result.stderr
