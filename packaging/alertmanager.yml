# This configuration notifies nobody. Add your receivers, check the file with `amtool check-config FILE`,
# and reload the server.
route:
  receiver: default
  group_by: [alertname]

receivers:
  - name: default
    # webhook_configs:
    #   - url: http://localhost:5001/
