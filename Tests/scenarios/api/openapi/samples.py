"""The configuration, alerts and silences with which the server shows every part of its API."""

import hashlib
from datetime import UTC, datetime, timedelta
from typing import Any

CONFIGURATION = """
route:
  receiver: chat
  group_by: [alertname, namespace]
  group_wait: 1ms
  group_interval: 1h
  routes:
  - matchers: [team=db]
    receiver: duty
    escalate: [{after: 15m, receiver: backup}, {after: 30m, if: failed, receiver: chat}]
  - {matchers: ['team=~"web|edge"'], receiver: tickets, labels: {queue: web}}
  - {matchers: [team=batch], group_by: ['...'], mute_time_intervals: [these-days]}
  - {matchers: [team=shop], receiver: robot}
  - {matchers: [team=help], receiver: desk}
  - {matchers: [team=office], active_time_intervals: [office-hours]}
  - {matchers: [team=cache], group_interval: 1s}
receivers:
- name: duty
  on_call: [{receivers: [phone-1, phone-2], start: YESTERDAY 09:00, location: Europe/Berlin}]
- {name: backup, on_call: [{receivers: [phone-2]}]}
- {name: spare, on_call: [{receivers: [phone-2]}]}
- {name: desk, on_call: [{receivers: [tickets]}]}
- name: phone-1
  webhook_configs: [{url: 'HOOK/page'}]
  twilio_configs:
  - &call {api_url: 'HOOK', account_sid: AC1, auth_token: secret, from: '+15005550006', to: '+15005550001',
     call: true, after: 10m, ack_button: true}
- name: phone-2
  webhook_configs: [{url: 'HOOK/page'}, {url: 'HOOK/page', after: 5m}]
  twilio_configs: [*call]
- {name: chat, labels: {kind: chat}, webhook_configs: [{url: 'HOOK/chat'}]}
- name: tickets
  webhook_configs: [{url: 'HOOK/reject'}]
  twilio_configs:
  - {api_url: 'HOOK/reject', account_sid: AC1, auth_token: secret, from: '+15005550006', to: '+15005550002'}
- {name: robot, webhook_configs: [{url: 'HOOK/chat', pause: 1h}]}
heartbeats: [{name: backup, timeout: 25h}, {name: prometheus, matchers: [alertname=Watchdog], timeout: 1h}]
inbound_webhooks: [{name: uptime, for_each: checks, labels: {alertname: '{{ .name }}'}, lasts: 1h}]
inhibit_rules:
- {name: node, source_matchers: [alertname=NodeDown], target_matchers: [severity!=critical], equal: [node]}
time_intervals:
- {name: these-days, time_intervals: [{weekdays: [DAYS]}]}
- name: office-hours
  time_intervals:
  - times: [{start_time: '09:00', end_time: '17:00'}]
    weekdays: ['monday:friday']
    days_of_month: ['1:-1']
    months: ['january:december']
    years: ['2026:2100']
    location: Europe/Berlin
"""
# The password is U*U.
USERS = "basic_auth_users: {reader: '$2b$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW'}"
ACCESS = """
tokens: {prometheus: ['sha256:HASH']}
proxy: {networks: [127.0.0.1], user_header: X-User, groups_header: X-Groups}
grants:
- {to: [token:prometheus], can: [send]}
- {to: [group:db], can: [read]}
- {to: [group:db], can: [silence], matchers: ['alertname=~"DiskFull|Slow"']}
- {to: [group:db], can: [override], matchers: [alertname=DiskFull]}
- {to: [group:db], can: [silence], matchers: [amserver_on_call=desk]}
""".replace("HASH", hashlib.sha256(b"token").hexdigest())
BROKEN_TEMPLATE = """
route: {receiver: chat, group_wait: 1ms, group_interval: 100ms, repeat_interval: 1ms}
receivers: [{name: chat, webhook_configs: [{url: 'http://127.0.0.1:9/{{ template "missing" . }}'}]}]
"""
POLICY = """
silence_policy: {max_duration: 1h, comment_pattern: main, require_one_of: [alertname], max_alerts: 9}
"""


def moment(**offset: float) -> str:
    """A time relative to now, in whole seconds."""
    return (datetime.now(UTC) + timedelta(**offset)).strftime("%Y-%m-%dT%H:%M:%SZ")


def alert(name: str, team: str, pod: int = 0, severity: str = "warning", **members: str) -> dict[str, Any]:
    labels = {
        **{"alertname": name, "team": team, "severity": severity, "cluster": "eu-1", "env": "production"},
        **{"namespace": team, "pod": f"{team}-{pod}", "container": "main", "node": f"node-{team}"},
        **{"job": "kubelet", "instance": f"10.0.0.{pod}:10250", "prometheus": "monitoring/k8s"},
    }
    annotations = {"summary": f"{name} in <{team}>", "description": f'Pod "{team}-{pod}" is at 97 %.'}
    return {"labels": labels, "annotations": annotations, **members}


def silence(*names: str, **members: Any) -> dict[str, Any]:
    matchers = [{"name": "alertname", "value": name, "isRegex": False, "isEqual": True} for name in names]
    times = {"startsAt": moment(), "endsAt": moment(hours=2)}
    return {"matchers": matchers, **times, "createdBy": "on-call", "comment": "maintenance", **members}
