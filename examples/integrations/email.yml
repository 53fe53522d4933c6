# Email
#
# Sends each notification as an e-mail. Everything but a wrong address or template is retried. If the server
# refuses one of several recipients, the others [still get the mail](#partial-deliveries).
global:
  smtp_smarthost: mail.example.org:587
  smtp_from: alertmanager@example.org
  smtp_auth_username: alertmanager@example.org
  smtp_auth_password_file: /etc/amserver/smtp-password
route:
  receiver: email
receivers:
  - name: email
    email_configs:
      - to: on-call@example.org, database-team@example.org
        send_resolved: true
        headers:
          Subject: '{{ .Status | toUpper }}: {{ .CommonLabels.alertname }}'
