route:
  receiver: on-call

receivers:
- name: on-call
  on_call:
  - {receivers: [engineer-1, engineer-2], start: 2026-01-05 09:00, every: 1w, location: Europe/Berlin}
  announce: [slack-group]
- name: slack-group
  webhook_configs:
  - url: https://slack.com/api/usergroups.users.update
    notify_handover: true
    http_config:
      authorization: {credentials_file: /etc/amserver/slack-token}
    form:
      usergroup: S0000000001
      # The member ID of each participant, and of everybody who may stand in.
      users: '{{ index (dict "engineer-1" "U0000000001" "engineer-2" "U0000000002") .CommonLabels.member }}'
    success_pattern: '"ok":\s*true'   # Slack reports errors with status 200
- name: engineer-1
  webhook_configs: [{url: 'http://127.0.0.1:5001/'}]
- name: engineer-2
  webhook_configs: [{url: 'http://127.0.0.1:5001/'}]
