"""Mocks of third-party services."""
