# ntfy
#
# Publishes to a topic. `server_url` has no default, because the public server shows a topic to whoever guesses
# its name. If you use `ack_button`, a reverse proxy in front of AMServer must allow `/ack/` without a login. Otherwise
# the ntfy app shows success, but nothing is acknowledged.
route:
  receiver: ntfy
receivers:
  - name: ntfy
    ntfy_configs:
      - server_url: https://ntfy.example.org
        topic_file: /etc/amserver/ntfy-topic
        tags: '{{ if eq .NotificationReason "acknowledged" "silenced" "handover" }}information_source{{ else if eq .Status "firing" }}rotating_light{{ else }}white_check_mark{{ end }}'
