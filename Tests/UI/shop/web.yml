# The password is "board".
basic_auth_users: {wall: '$2b$04$KpUKpiXKzOWQMieeJ0GnYu3YSXXIU.YiC/IIlEzbLbm.MIQyKkQWC'}
http_server_config:
  headers: {Content-Security-Policy: "default-src 'self'"}
