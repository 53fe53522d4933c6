# Defaults for everybody who opens the web interface: amserver --web.ui-defaults=ui-defaults.yml
# Every setting is optional. What people choose on the settings page takes precedence.

theme: system               # system, light, dark or contrast
density: normal             # normal or dense
times: relative             # relative or absolute
time_zone: UTC              # local, UTC or a name such as Europe/Berlin
clock: 24h                  # 12h or 24h
first_day_of_week: monday   # monday, saturday or sunday
refresh: live               # live, 10s, 30s, 1m or off
keyboard_shortcuts: true

# Alerts
filter: env="production"
severity_label: severity
severities: [critical, error, warning, info]   # the most severe first
severity_colors: {info: '#3377bb'}
first_labels: [cluster, namespace]
hidden_labels: [job, prometheus]
columns: [team]             # labels with a column of their own in the table
watchdog: Watchdog          # the wall board warns if no alert has this name
board_label: team           # the wall board has a card for each value

# Silences
narrow_labels: [uid]        # switched off in a silence made from an alert, which then holds for any value
silence_duration: 2h
silence_warning_count: 50   # warn about a silence that matches more alerts
ack_duration: 30m
comment_templates: [Planned maintenance, Known problem]
ticket_links:
  - pattern: OPS-\d+
    url: https://tickets.example.org/browse/$0   # $0 is the match, $1 its first group

# Saved views
start_view: Databases
views:
  - name: Databases
    filter: team="db"
    layout: table           # groups or table
    group_by: [cluster]
    sort: age               # severity, age, name, update or count
