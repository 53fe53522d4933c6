"""Notifications as their receivers get them."""
