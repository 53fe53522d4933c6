"""Polls for a condition."""

import time
from collections.abc import Callable
from typing import TypeVar

import requests

# In seconds. Only a failing test waits that long.
TIMEOUT = 120
Value = TypeVar("Value")


def eventually(
    what: str, probe: Callable[[], Value | None], timeout: float = TIMEOUT, interval: float = 0.05
) -> Value:
    """Returns the first true result of the probe. A refused connection counts as a false result."""
    __tracebackhide__ = True
    deadline = time.monotonic() + timeout
    last_error = None
    while True:
        try:
            if result := probe():
                return result
        except (ConnectionRefusedError, requests.ConnectionError) as error:
            last_error = error
        if time.monotonic() >= deadline:
            raise AssertionError(f"not seen within {timeout} s: {what}") from last_error
        time.sleep(interval)
