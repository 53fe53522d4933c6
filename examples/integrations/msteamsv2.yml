# Microsoft Teams (workflow)
#
# Posts an adaptive card of up to 24,000 bytes to a workflow.
route:
  receiver: teams
receivers:
  - name: teams
    msteamsv2_configs:
      - webhook_url_file: /etc/amserver/teams-workflow
        title: '{{ template "__subject_brief" . }}'
        # A workflow posts at most 25 cards in five minutes for each Teams connection. It still confirms
        # further cards, which can then be late or lost. For a channel that gets alert storms, set:
        # pause: 12s
