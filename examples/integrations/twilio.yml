# Twilio
#
# Sends an SMS of up to 1,600 characters, or [calls a phone](on-call-rules.md#phone-calls-and-sms).
global:
  twilio_account_sid: AC00000000000000000000000000000000
  twilio_auth_token_file: /etc/amserver/twilio-token
  twilio_from: '+12125550100'
route:
  receiver: phone
receivers:
  - name: phone
    twilio_configs:
      - to: '+12125550101'
      - to: '+12125550101'
        call: true
