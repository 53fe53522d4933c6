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
