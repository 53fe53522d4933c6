# Rocket.Chat
#
# Posts to a channel.
global:
  rocketchat_api_url: https://chat.example.org/
route:
  receiver: rocketchat
receivers:
  - name: rocketchat
    rocketchat_configs:
      - token_id: 6YbCeKqNqr8gX2LmT
        token: 9fW1sJc0-uE5hT7vKxRb
        channel: '#alerts'
        send_resolved: true
