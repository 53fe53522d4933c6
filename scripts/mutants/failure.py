class Failure(Exception):
    """Ends the run with this message and exit status 2."""
