# Jira
#
# Creates an issue for each group, and updates, resolves and reopens it. Its description has at most 32,767
# characters.
global:
  jira_api_url: https://example.atlassian.net/rest/api/3
route:
  receiver: jira
receivers:
  - name: jira
    jira_configs:
      - project: OPS
        issue_type: Bug
        labels: [alertmanager]
        resolve_transition: Done
        reopen_transition: To Do
        reopen_duration: 7d
        http_config:
          basic_auth:
            username: alertmanager@example.org
            password_file: /etc/amserver/jira-token
