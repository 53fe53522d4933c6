proxy: {networks: [127.0.0.1/32], user_header: X-User, groups_header: X-Groups}
grants:
  - {to: [anyone], can: [read]}
  - {to: [user:prometheus], can: [send]}
  - {to: [group:db, group:web], can: [page]}
  - {to: [group:db], can: [silence], matchers: [team=db]}
  - {to: [group:web], can: [silence], matchers: [team=web]}
