# A week of examples/on-call.yml: `amtool config test examples/on-call_test.yml`.

config: on-call.yml
time_zone: Europe/Berlin
start: 2026-01-05 10:00       # a Monday: eu-1 and us-1 have this week

definitions:
  page: &page {alertname: CheckoutDown, service: shop, severity: page}

tests:
  - name: Monday, eu-1 acknowledges a page, and the chat learns of it
    alerts:
      - {labels: *page, fires: 0s to 40m}
    acks:
      - {matchers: [alertname=CheckoutDown], active: 3m for 1h, created_by: eu-1}
    expect:
      - {at: 30s, receiver: eu-1, firing: 1, contains: 'firing: CheckoutDown'}
      - {at: 30s, receiver: chat, firing: 1}
      - {at: 3m, receiver: chat, reason: acknowledged, contains: Acknowledged by eu-1.}
      - {at: 40m30s, receiver: eu-1, resolved: 1}
      - {at: 43m, receiver: chat, resolved: 1}

  - name: Tuesday, a missed page goes to the backup and then to everyone, and all hear of its end
    start: 2026-01-06 14:00
    ignore: [chat]
    alerts:
      - {labels: *page, fires: 0s to 50m}
    acks:
      - {matchers: [alertname=CheckoutDown], active: 32m for 1h, created_by: eu-3}
    expect:
      - {at: [30s, 11m30s, 22m30s], receiver: eu-1, firing: 1}
      - {at: 15m30s, receiver: eu-2, reason: not acknowledged}
      - {at: 26m30s, receiver: eu-2, reason: repeat interval elapsed}
      - {at: 30m30s, receiver: everyone, reason: not acknowledged}
      - {at: 50m30s, receiver: eu-1, resolved: 1}
      - {at: 50m30s, receiver: eu-2, resolved: 1}
      - {at: 50m30s, receiver: everyone, resolved: 1}

  - name: Wednesday, an acknowledgement runs out after the evening handover, so New York is paged
    start: 2026-01-07 18:30
    ignore: [chat]
    alerts:
      - {labels: *page, fires: 0s to 1h10m}
    acks:
      - {matchers: [alertname=CheckoutDown], active: 2m for 1h, created_by: eu-1}
    expect:
      - {at: 30s, receiver: eu-1, firing: 1}
      - {at: 1h2m, receiver: us-1, reason: no longer muted}
      - {at: 1h10m, receiver: us-1, resolved: 1}
      - {at: 1h10m, receiver: eu-1, resolved: 1}

  - name: Thursday, text messages fail, so everyone gets a push message after two minutes
    start: 2026-01-08 11:00
    ignore: [chat]
    alerts:
      - {labels: *page, fires: 0s to 10m}
    outages:
      - {receivers: [eu-1, eu-2, eu-3, us-1, us-2, everyone], active: 0s to 1h}
    expect:
      - {at: 2m30s, receiver: everyone-by-push, reason: 'notification failed: eu-1/sns[0]'}
      - {at: 10m30s, receiver: everyone-by-push, resolved: 1}

  - name: Friday, the night is quiet, and the warning that lasts is sent at seven
    start: 2026-01-09 02:00
    until: 6h
    alerts:
      - {labels: {alertname: DiskFilling, service: db, severity: warning}, fires: from 2m}
      - {labels: {alertname: BackupSlow, service: db, severity: warning}, fires: 1h to 2h}
    expect:
      - {at: 5h, receiver: chat, firing: [DiskFilling], reason: no longer muted}

  - name: the next Monday at nine, eu-2 takes over what fires, and eu-1 still gets the end
    start: 2026-01-12 08:55
    ignore: [chat]
    alerts:
      - {labels: *page, fires: 0s to 12m}
    expect:
      - {at: 30s, receiver: eu-1, firing: 1}
      - {at: 5m30s, receiver: eu-2, firing: 1}
      - {at: 12m30s, receiver: eu-1, resolved: 1}
      - {at: 12m30s, receiver: eu-2, resolved: 1}
