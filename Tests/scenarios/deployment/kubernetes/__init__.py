"""The Kubernetes examples and guide."""
