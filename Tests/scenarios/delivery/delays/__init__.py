"""How late a bad receiver or a slow disk makes a page, compared with Alertmanager."""
