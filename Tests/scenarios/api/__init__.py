"""The HTTP API: its OpenAPI description, inbound webhooks, calendars and traces."""
