# Email
#
# Sends an email over SMTP, optionally [with OAuth 2.0](delivery.md#email-with-oauth-20).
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
          Subject: '{{ template "__subject_brief" . }}'
