"""Checks api/openapi.yaml against a running server."""
