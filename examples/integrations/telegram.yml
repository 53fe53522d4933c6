# Telegram
#
# Sends up to 4,096 characters as a bot.
route:
  receiver: telegram
receivers:
  - name: telegram
    telegram_configs:
      - bot_token_file: /etc/amserver/telegram-token
        chat_id: -1001234567890
