proxy: {networks: [127.0.0.1/32], user_header: X-User}
grants:
  - {to: [anyone], can: [read, send]}
  - {to: [user:oncall-db], can: [silence], matchers: ['team=~"db|cache"']}
  - {to: [user:admin], can: [silence, bypass-policy, reload]}
