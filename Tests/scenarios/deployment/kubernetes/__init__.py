"""The Kubernetes examples and guide."""

import pytest

pytest.register_assert_rewrite(
    *(f"{__name__}.{module}" for module in ("chart_steps", "cluster", "site", "stack_steps"))
)
