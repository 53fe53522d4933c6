"""Notifications and connections over TLS."""
