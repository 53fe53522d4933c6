"""The examples and guides of the manual, run with real programs."""
