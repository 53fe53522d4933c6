"""Every kind of post that the services of examples/inbound make, and what it does to a running server.

The kinds are those of Sentry's SentryAppEventType and ActivityAlertType, of the calls of Notification.send in
Uptime Kuma, of Healthchecks' webhook transport, and of the manuals of CloudWatch and Mailgun. The bodies are
our own.
"""

import json
from collections.abc import Iterator
from typing import Any
from urllib.parse import urlencode

# A body, and the severity and summary of each alert that fires after it.
Posts = Iterator[tuple[Any, list[str]]]


def sentry() -> Posts:
    def post(action: str, **data: object) -> object:
        return {"action": action, "data": data}

    def activity(kind: str) -> object:
        return post("triggered", issue=issue, activity={"type": kind})

    issue = {"id": "41", "title": "TypeError", "project": {"slug": "shop"}}
    event = {"issue_id": "41", "title": "TypeError", "url": "https://localhost/projects/a/shop/events/1/"}
    stages = ("root_cause", "solution", "coding", "iteration")
    seer = ["pr_created", *(f"{stage}_{end}" for stage in stages for end in ("started", "completed"))]
    without_effect = [
        *(post(action, issue=issue) for action in ("created", "assigned", "unresolved")),
        *(post(action, comment="Seen", issue_id=41) for action in ("created", "updated", "deleted")),
        *(post(action, installation={"status": "installed"}) for action in ("created", "deleted")),
        *(post(f"{work}_completed", buildId="7") for work in ("size_analysis", "build_distribution")),
        *(post(action, run_id=3, group_id=41) for action in seer),
        *(activity("seer_" + kind.replace("iteration", "pr_iteration")) for kind in seer),
        activity("appeared_in_pull_request"),
        post("created", error=event),
    ]
    ends = [
        *(post(action, issue=issue) for action in ("resolved", "archived", "ignored")),
        *(activity("status_resolved" + way) for way in ("", "_in_release", "_in_commit", "_by_age")),
        activity("status_ignored"),
    ]
    yield from ((body, []) for body in without_effect + ends)
    yield {"id": "41", "project": "shop", "event": {"title": "TypeError"}}, ["page TypeError"]
    yield from ((body, ["page TypeError"]) for body in without_effect)
    for end in ends:
        yield post("triggered", event=event), ["page TypeError"]
        yield end, []
    for kind in ("status_regression", "status_escalating", "status_unresolved", "one_of_a_later_version"):
        yield activity(kind), ["page TypeError"]
        yield post("triggered", event=event), ["page TypeError"]
        yield activity(kind), ["page TypeError"]
        yield post("unresolved", issue=issue), ["page TypeError"]
        yield ends[0], []
    visitors = {"request": {"query_string": [["sample_event", "yes"]]}}
    yield post("triggered", event=event | visitors), ["page TypeError"]
    yield ends[0], []
    metric = {"projects": ["shop"], "alert_rule": {"id": "6", "name": "Errors"}}
    for action in ("open", "warning", "critical", "warning"):
        yield post(action, metric_alert=metric, description_title=action), ["page " + action]
    yield post("resolved", metric_alert=metric), []
    yield post("triggered", event=event | {"tags": [["sample_event", "yes"]]}), ["info TypeError"]


def cloudwatch() -> Posts:
    def alarms() -> Posts:
        def alarm(state: str, queue: str = "", **more: object) -> object:
            if queue:
                more |= {"AlarmContributorId": queue * 16, "AlarmContributorAttributes": {"Queue": queue}}
            arn = "arn:aws:cloudwatch:eu-west-1:111122223333:alarm:Age"
            return {"AlarmName": "Age", "AlarmArn": arn, "NewStateValue": state} | more

        for kind in ({"Trigger": {"MetricName": "Age"}}, {"AlarmRule": "ALARM(a)", "TriggeringChildren": []}):
            yield alarm("OK", **kind), []
            yield alarm("ALARM", **kind), ["page Age"]
            yield alarm("INSUFFICIENT_DATA", **kind), ["page Age (no data)"]
            yield alarm("OK", **kind), []
        yield alarm("ALARM", "a"), ["page Age, Queue=a"]
        yield alarm("ALARM", "b"), ["page Age, Queue=a", "page Age, Queue=b"]
        yield alarm("OK", "a"), ["page Age, Queue=b"]
        yield alarm("OK", "b"), []

    yield from alarms()
    yield from (({"Type": "Notification", "Message": json.dumps(body)}, firing) for body, firing in alarms())
    topic = {"TopicArn": "arn:aws:sns:eu-west-1:111122223333:alarms", "SubscribeURL": "https://localhost/"}
    yield topic | {"Type": "SubscriptionConfirmation", "Message": "Confirm"}, ["info Confirm"]
    yield topic | {"Type": "UnsubscribeConfirmation", "Message": "Gone"}, ["info Confirm", "info Gone"]


def uptime_kuma() -> Posts:
    def form(body: object) -> str:
        return urlencode({"data": json.dumps(body)})

    # The response of a monitored service may look like a notice.
    said = '{"heartbeat":null}'
    for encoded in (json.dumps, form):
        for status, name in ((0, "Shop"), (0, "Shop"), (0, "Renamed"), (1, "Renamed")):
            beat = {"status": status, "msg": said}
            body = {"heartbeat": beat, "monitor": {"id": 1, "name": name}, "msg": "-"}
            yield encoded(body), [] if status else [f"page {name}: {said}"]
    notices = ["A certificate expires", "A domain expires", "A test"]
    for count, text in enumerate(notices, 1):
        notice = {"heartbeat": None, "monitor": None, "msg": text}
        for encoded in (json.dumps, form):
            yield encoded(notice), ["info " + one for one in notices[:count]]


def healthchecks() -> Posts:
    time = "2026-01-05T09:00:00+00:00"
    for name, shown in (
        ("Backup", "page Backup"),
        ("", "page A check without a name"),
        ("TEST", "info TEST"),
    ):
        check = {"code": "3f1c2a9e-0000", "name": name, "time": time}
        yield check | {"status": "down"}, [f"{shown} went down at {time}"]
        yield check | {"status": "up"}, []


def mail() -> Posts:
    def fields(subject: str, sender: str = "nas@localhost") -> dict[str, str]:
        return {"from": sender, "recipient": "ops+k3y@localhost", "subject": subject, "body-plain": "97%"}

    def with_attachment(form: dict[str, str]) -> str:
        parts = {f'name="{name}"': value for name, value in form.items()}
        parts['name="attachment-1"; filename="log.gz"'] = "\x1f\x8b\0\r\n--"
        start = "--x\r\nContent-Disposition: form-data; "
        return "".join(f"{start}{name}\r\n\r\n{value}\r\n" for name, value in parts.items()) + "--x--\r\n"

    for encoded in (urlencode, with_attachment):
        for failure, end in (("Okta", "OK: Okta"), ("[CRITICAL] Größe & co", "[Resolved] Größe & co")):
            yield encoded(fields(failure)), ["page " + failure]
            yield encoded(fields(end, sender="other@localhost")), ["page " + failure]
            yield encoded(fields(end)), []
    yield urlencode(fields("")), ["page A mail without a subject"]


def worsening() -> Iterator[tuple[str, str, list[str]]]:
    """Each service that has levels, a problem, and the posts as it begins, gets worse and ends.

    Uptime Kuma and Healthchecks only report down and up.
    """
    mails = ({"from": "nas", "subject": f"[{level}] Disk"} for level in ("WARNING", "CRITICAL", "OK"))
    yield "mail", "subject", [urlencode(one) for one in mails]
    metric = {"metric_alert": {"projects": ["shop"], "alert_rule": {"id": "6", "name": "Errors"}}}
    actions = ("warning", "critical", "resolved")
    yield "sentry", "metric", [json.dumps({"action": one, "data": metric}) for one in actions]
    kinds = ("status_regression", "status_escalating", "status_resolved")
    issues = ({"issue": {"id": "41"}, "activity": {"type": kind}} for kind in kinds)
    yield "sentry", "issue", [json.dumps({"action": "triggered", "data": one}) for one in issues]
    states = ("INSUFFICIENT_DATA", "ALARM", "OK")
    yield "cloudwatch", "alarm", [json.dumps({"AlarmName": "Age", "NewStateValue": one}) for one in states]
