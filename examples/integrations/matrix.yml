# Matrix
#
# Posts to a room, without encryption. Create a user for AMServer, join the room as that user, and get its token
# from `POST /_matrix/client/v3/login`.
route:
  receiver: matrix
receivers:
  - name: matrix
    matrix_configs:
      - homeserver_url: https://matrix.example.org
        room_id: '!OGEhHVWSdvArJzumhm:example.org'
        access_token_file: /etc/amserver/matrix-token
