"""Black-box tests of the built programs, by subject. See docs/internals/testing.md."""
