# Discord
#
# Posts an embed to a webhook. Discord accepts 256 characters of `title`, 4,096 of `message` and 2,000 of
# `content`. Long non-Latin messages can fail even within these limits, so requests are limited to 10,000 bytes.
route:
  receiver: discord
receivers:
  - name: discord
    discord_configs:
      - webhook_url_file: /etc/amserver/discord-webhook
        title: '{{ template "__subject_brief" . }}'
