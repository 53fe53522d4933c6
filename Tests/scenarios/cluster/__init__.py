"""Clusters of AMServer, also mixed with Alertmanager."""
