# The switch, for the chart prometheus-community/alertmanager.
image:
  repository: registry.example.org/amserver
  tag: VERSION
