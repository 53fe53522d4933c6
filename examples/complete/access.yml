# /etc/amserver/access.yml
tokens:
  prometheus: ['sha256:HASH_OF_PROMETHEUS']
  jobs: ['sha256:HASH_OF_JOBS']
proxy:
  networks: [127.0.0.1/32]
  user_header: X-Forwarded-Email
  groups_header: X-Forwarded-Groups
grants:
  - {to: [token:prometheus], can: [send, read]}   # read: for /metrics
  - {to: [token:jobs], can: [send]}
  - {to: [group:db, group:platform], can: [read, page]}
  - {to: [group:db], can: [silence], matchers: ['team=~"db|cache"']}
  - {to: [group:db], can: [silence], matchers: ['amserver_on_call="on-call"']}   # its shifts and manual pages
  - {to: [group:platform], can: [silence, bypass-policy, reload]}
  # - {to: [anyone], can: [read]}
