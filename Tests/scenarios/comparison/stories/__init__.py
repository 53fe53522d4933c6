"""Generates, plays and scores random stories."""
