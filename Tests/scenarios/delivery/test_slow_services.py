"""Services that take longer than a tutorial's `group_interval` get each message once."""

import json
import re
import ssl
import threading
import time
from collections import Counter

import pytest

from scenarios.delivery.tls.certificates import issue
from scenarios.support import Receiver, Response, Server, eventually, free_port
from scenarios.support.mocks.mail_relay import MailRelay, failed_attempts

pytestmark = pytest.mark.part("slow")

# In seconds.
DELAY = 12
STEPS = ("TLS", "greeting", "EHLO", "STARTTLS", "AUTH", "MAIL", "RCPT", "DATA", "confirmation", "QUIT")
ACCEPTED = {"ok": True, "result": {"message_id": 1, "chat": {"id": 1}}, "sid": "CA" + "0" * 32}


@pytest.fixture
def closing():
    """The mocks wait on it, so that none outlasts the test."""
    event = threading.Event()
    yield event
    event.set()


@pytest.fixture
def launch(exit_stack):
    """Starts a program with a route for each receiver, and posts `groups` alerts to each."""

    def start(program, receivers, groups=1):
        route = {"group_by": ["..."], "group_wait": "1s", "group_interval": "10s", "receiver": "nobody"}
        route["routes"] = [{"receiver": name, "matchers": [f"team={name}"]} for name in receivers]
        named = [{"name": name, **entries} for name, entries in receivers.items()]
        text = json.dumps({"route": route, "receivers": [{"name": "nobody"}, *named]})
        server = Server(program, text, ["--cluster.listen-address=", "--log.level=debug"], port=free_port())
        exit_stack.callback(server.stop)
        server.start()
        alerts = [
            {"labels": {"alertname": f"{name}-{i}", "team": name}, "endsAt": "2100-01-01T00:00:00Z"}
            for i in range(groups)
            for name in receivers
        ]
        assert server.json("POST", "/api/v2/alerts", json.dumps(alerts))[0] == 200
        return server

    return start


def email(relay, **settings):
    entry = {"smarthost": relay.address, "from": "alerts@example.org", "html": "down"}
    entry |= {"to": "{{ .GroupLabels.alertname }}@example.org", "require_tls": False}
    return {"email_configs": [entry | settings]}


def await_flush_after_successes(server, groups, timeout=120):
    """Waits until all groups have succeeded, and each has had another chance to repeat its message."""

    def is_settled():
        *successes, rest = server.log_text().split('msg="Notify success"')
        return len(successes) >= groups and rest.count("msg=flushing") >= groups

    eventually("all successes, and a flush after them", is_settled, timeout, interval=0.5)


def slow_service(closing):
    def respond(request):
        closing.wait(DELAY if request.method == "POST" else 0)
        return Response.of_json(ACCEPTED | {"status": "completed"})

    return Receiver(respond)


@pytest.mark.ci
def test_each_slow_step_gives_one_message(amserver, alertmanager, launch, exit_stack, closing, tmp_path):
    files = issue(tmp_path, "P-256", "root")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(files.certificate, files.key)
    login = {"auth_username": "user", "auth_password": "secret", "tls_config": {"ca_file": files.authority}}
    runs = {}
    for program in (amserver, alertmanager):
        receivers, arrivals = {}, {}
        for step in STEPS:
            implicit = step == "TLS"
            relay = MailRelay(lambda now, slow=step: closing.wait(DELAY * (now == slow)), tls, implicit)
            arrivals[step] = exit_stack.enter_context(relay).emails
            receivers[step] = email(relay, require_tls=not implicit, force_implicit_tls=implicit, **login)
        bot = exit_stack.enter_context(slow_service(closing))
        receivers["Telegram"] = {"telegram_configs": [{"api_url": bot.url, "bot_token": "1:t", "chat_id": 1}]}
        runs[program] = launch(program, receivers), arrivals | {"Telegram": bot.requests}
    for program, (server, arrivals) in runs.items():
        await_flush_after_successes(server, len(arrivals))
        assert {step: len(messages) for step, messages in arrivals.items()} == dict.fromkeys(arrivals, 1), (
            program
        )
    assert not re.findall("level=(?:WARN|ERROR).*(?:Notify|SMTP).*", runs[amserver][0].log_text())


@pytest.mark.ci
def test_a_slow_call_rings_once(amserver, launch, exit_stack, closing):
    twilio = exit_stack.enter_context(slow_service(closing))
    entry = {"api_url": twilio.url, "account_sid": "AC" + "0" * 32, "auth_token": "secret"}
    entry |= {"from": "+15005550006", "to": "+15005550009", "call": True}
    await_flush_after_successes(launch(amserver, {"phone": {"twilio_configs": [entry]}}), 1)
    assert len(twilio.matching("POST")) == 1


@pytest.mark.ci
def test_an_email_needs_no_reply_to_quit(amserver, launch, exit_stack, closing):
    relay = exit_stack.enter_context(MailRelay(lambda step: step == "QUIT" and closing.wait()))
    server = launch(amserver, {"team": email(relay)})
    eventually("the success", lambda: "Notify success" in server.log_text())
    assert len(relay.emails) == 1


@pytest.mark.ci
def test_a_timeout_ends_an_email_sooner_and_keeps_the_hint(amserver, launch, exit_stack, closing):
    relay = exit_stack.enter_context(MailRelay(lambda _: closing.wait()))
    server = launch(amserver, {"team": email(relay, timeout="1s")})
    pattern = r"configured email timeout reached \(1s\).*force_implicit_tls"
    eventually("the failure", lambda: re.search(pattern, server.log_text()))


@pytest.mark.weekly
@pytest.mark.prints_results
@pytest.mark.parametrize("step", ["greeting", "confirmation"])
@pytest.mark.parametrize("program", ["amserver", "alertmanager"])
def test_a_storm_at_a_busy_relay(program, step, request, launch, exit_stack, closing):
    """The relay needs two seconds for this step, and serves ten connections at a time."""
    workers = threading.Semaphore(10)

    def before(now):
        if now == step:
            with workers:
                closing.wait(2)

    relay = exit_stack.enter_context(MailRelay(before))
    server = launch(
        request.getfixturevalue(program), {f"team{i}": email(relay) for i in range(10)}, groups=50
    )
    began = time.monotonic()
    eventually("all successes", lambda: server.log_text().count("Notify success") >= 500, 300, interval=1)
    print(f"{program}, slow {step}: {len(relay.emails)} emails in {time.monotonic() - began:.0f} s")
    await_flush_after_successes(server, 500)
    assert Counter(Counter(relay.emails).values()) == {1: 500}
    assert failed_attempts(server) == 0
