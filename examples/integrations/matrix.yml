# Matrix
#
# Posts each notification to a room of Matrix, without encryption.
# Only AMServer has it; see [chats](chats.md).
route:
  receiver: matrix
receivers:
  - name: matrix
    matrix_configs:
      - homeserver_url: https://matrix.example.org
        room_id: '!OGEhHVWSdvArJzumhm:example.org'
        access_token_file: /etc/amserver/matrix-token
