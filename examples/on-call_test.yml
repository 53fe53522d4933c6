# A week of examples/on-call.yml: `amtool config test examples/on-call_test.yml`.

config: on-call.yml
time_zone: Europe/Berlin
start: 2026-01-05 12:00       # a Monday: engineer-1 is on call this week, and engineer-2 is the backup

definitions:
  page: &page
    labels: {alertname: CheckoutDown, service: shop, severity: page}
    annotations: {summary: Nobody can pay.}
  no heartbeat is missing: &alive [{name: prometheus}, {name: database-backup}]

tests:
  - name: Monday, engineer-1 presses the button of the push message, so no telephone rings
    beats: *alive
    alerts: [{<<: *page, fires: 0s to 10m}]
    presses: [{at: 3m, receiver: engineer-1}]
    until: 15m
    expect:
      - {at: 30s, receiver: engineer-1, integration: pushover, firing: 1, contains: Nobody can pay.}
      - {at: 30s, receiver: chat, firing: 1, contains: Nobody can pay.}
      - {at: 3m, receiver: chat, reason: acknowledged, contains: ACKNOWLEDGED by engineer-1}
      - {at: 10m30s, receiver: engineer-1, integration: pushover, resolved: 1}
      - {at: 13m, receiver: chat, resolved: 1}

  - name: Tuesday night, the push message is missed and the call is answered, so the backup sleeps on
    start: 2026-01-06 03:00
    beats: *alive
    alerts: [*page]
    calls: [{receivers: engineer-1, active: 0s to 10m, answer: key}]
    until: 35m
    ignore: [chat]
    expect:
      - {at: 30s, receiver: engineer-1, integration: pushover}
      - {at: 5m30s, receiver: engineer-1, integration: twilio, contains: [Nobody can pay., Press 1]}

  - name: Wednesday, engineer-3 takes the night in a swap, and both learn of their shifts
    start: 2026-01-07 17:00
    beats: *alive
    overrides:
      - {member: engineer-3, for: engineer-1, active: Wed 18:00 to Thu 09:00}
      - {member: engineer-1, for: engineer-3, active: 2026-01-21 18:00 to 2026-01-22 09:00}
    alerts: [{<<: *page, fires: Thu 02:00 for 3m}]
    until: Thu 10:00
    ignore: [chat]
    expect:
      - {at: Wed 18:00, receiver: engineer-3, reason: handover, contains: until Thu 8 Jan 09:00 CET}
      # A test enters an override at its start.
      - {at: Wed 18:00, receiver: engineer-1, firing: [OnCallChange], contains: engineer-3 takes on-call from engineer-1}
      - {at: Wed 18:00, receiver: engineer-3, firing: [OnCallChange]}
      - {at: 'Thu 02:00:30', receiver: engineer-3, firing: [CheckoutDown]}
      - {at: 'Thu 02:03:30', receiver: engineer-3, resolved: [CheckoutDown]}
      - {at: Thu 09:00, receiver: engineer-1, reason: handover}

  - name: Thursday, Pushover is down, so the call comes at once, and the backup answers the next one
    start: 2026-01-08 14:00
    beats: *alive
    alerts: [*page]
    outages: [{receivers: [engineer-1, engineer-2], integration: pushover, active: 0s to 20m}]
    calls:
      - {receivers: engineer-1, active: 0s to 20m, answer: no-answer}
      - {receivers: engineer-2, active: 0s to 20m, answer: key}
    until: 19m
    ignore: [chat]
    expect:
      - {at: 30s, receiver: engineer-1, integration: twilio}
      - {at: 7m30s, receiver: engineer-2, integration: twilio}

  - name: Friday, nobody presses 1, so everyone is paged, and somebody acknowledges in the chat
    start: 2026-01-09 21:00
    beats: *alive
    alerts: [*page]
    presses: [{at: 32m, receiver: chat, created_by: engineer-4}]
    until: 45m
    expect:
      - {at: 30s, receiver: chat}
      - {at: [30s, 21m30s], receiver: engineer-1, integration: pushover}
      - {at: [5m30s, 26m30s], receiver: engineer-1, integration: twilio}
      - {at: 15m30s, receiver: engineer-2, integration: pushover, reason: not acknowledged}
      - {at: 20m30s, receiver: engineer-2, integration: twilio}
      - {at: 30m30s, receiver: everyone, integration: pushover, reason: not acknowledged}
      - {at: 32m, receiver: chat, contains: ACKNOWLEDGED by engineer-4}

  - name: Saturday, Prometheus dies, which pages, and the service outside misses the Watchdog too
    start: 2026-01-10 04:00
    beats: [{name: database-backup}]
    alerts: [{labels: {alertname: Watchdog}, posted: [0s, 1m, 2m, 20m]}]
    presses: [{at: 10m, receiver: engineer-1}]
    until: 20m45s
    ignore: [chat]
    expect:
      - {at: [0s, 3m, 6m, 20m], receiver: outside}
      - {at: 7m30s, receiver: engineer-1, firing: [HeartbeatMissing], contains: Prometheus has stopped}
      - {at: 20m30s, receiver: engineer-1, resolved: [HeartbeatMissing]}

  - name: Sunday, the backup job has not run at two, and the chat learns of it at seven
    start: 2026-01-10 01:00
    beats: [{name: prometheus}, {name: database-backup, at: Sat 02:00}]
    until: Sun 08:00
    expect:
      - {at: Sun 07:00, receiver: chat, firing: [{heartbeat: database-backup}]}

  - name: the next Monday at nine, engineer-2 takes over what fires, and engineer-1 gets the resolved notification
    start: 2026-01-12 08:57
    beats: *alive
    alerts: [{<<: *page, fires: 0s to 6m}]
    until: 15m
    expect:
      - {at: 30s, receiver: engineer-1, firing: [CheckoutDown]}
      - {at: 30s, receiver: chat, firing: [CheckoutDown]}
      - {at: 3m, receiver: engineer-2, firing: [CheckoutDown]}
      - {at: 3m, receiver: engineer-2, reason: handover, contains: 1 alert fires and is not acknowledged}
      - {at: 3m, receiver: engineer-3, reason: handover, contains: takes over backup}
      - {at: 3m, receiver: chat, reason: handover, contains: engineer-2 takes over on-call from engineer-1}
      - {at: 6m, receiver: engineer-1, resolved: 1}
      - {at: 6m, receiver: engineer-2, resolved: 1}
      - {at: 10m30s, receiver: chat, resolved: 1}
