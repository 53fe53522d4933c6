# Microsoft Teams (connector)
#
# Posts a card to an Office 365 connector. Connectors were retired in May 2026, so use `msteamsv2_configs`.
route:
  receiver: teams
receivers:
  - name: teams
    msteams_configs:
      - webhook_url_file: /etc/amserver/teams-connector
