"""The examples and guides of the manual, run with real programs."""

import pytest

pytest.register_assert_rewrite(
    *(f"{__name__}.{module}" for module in ("complete_site", "procedure_site", "procedures", "reader"))
)
