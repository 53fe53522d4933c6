watchdog: Watchdog
hidden_labels: [team]
columns: [namespace]
comment_templates: [Planned maintenance, Known problem]
ticket_links: [{pattern: 'OPS-\d+', url: 'https://tickets.example.com/$0'}]
views: [{name: Databases, filter: team="db", layout: table}]
