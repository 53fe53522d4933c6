# incident.io
#
# Posts up to 512 KiB to an HTTP alert source.
route:
  receiver: incidentio
receivers:
  - name: incidentio
    incidentio_configs:
      - url: https://api.incident.io/v2/alert_events/alertmanager/01HXAMPLE
        alert_source_token: 4bd2f0c19e
