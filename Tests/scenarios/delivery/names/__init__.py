"""How HTTP, email and WebSockets get from a name to a connection."""
