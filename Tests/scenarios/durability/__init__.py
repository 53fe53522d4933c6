"""Crashes, full disks and long uptimes."""
