# ntfy
#
# Publishes each notification to a topic of ntfy, which pushes it to telephones.
# Only AMServer has it; see [chats](chats.md).
route:
  receiver: ntfy
receivers:
  - name: ntfy
    ntfy_configs:
      - server_url: https://ntfy.example.org
        topic_file: /etc/amserver/ntfy-topic
        tags: '{{ if eq .Status "firing" }}rotating_light{{ else }}white_check_mark{{ end }}'
