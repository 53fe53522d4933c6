# Pushover
#
# Pushes to the devices of a user or group.
route:
  receiver: pushover
receivers:
  - name: pushover
    pushover_configs:
      - user_key_file: /etc/amserver/pushover-user
        token_file: /etc/amserver/pushover-token
        priority: '{{ if eq .NotificationReason "acknowledged" "silenced" "handover" }}0{{ else if eq .Status "firing" }}1{{ else }}0{{ end }}'
