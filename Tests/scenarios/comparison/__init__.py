"""AMServer and Alertmanager get the same input, and their output is compared."""
