"""Generates, plays and scores an operator's day."""
