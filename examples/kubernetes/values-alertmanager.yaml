# The switch, for the chart prometheus-community/alertmanager.
image:
  repository: registry.example.org/amserver
  tag: VERSION
extraArgs:
  # See docs/reference/security.md.
  web.cors.origin: none
