"""An OpenID Connect provider that signs in whoever `claims` describes, without a form."""

import base64
import time
from urllib.parse import urlencode

import jwt
from cryptography.hazmat.primitives.asymmetric import rsa

from scenarios.support import Receiver, Request, Response

CLIENT, SECRET = "amserver", "client-secret"


class IdentityProvider(Receiver):
    def __init__(self) -> None:
        self.key = rsa.generate_private_key(65537, 2048)
        self.claims: dict[str, object] = {}
        super().__init__()

    def respond(self, request: Request) -> Response:
        if request.method == "POST":
            return self.issue_token(request)
        if request.path == "/authorize":
            query = urlencode({"code": "code", "state": request.fields["state"]})
            return Response(302, headers={"Location": f"{request.fields['redirect_uri']}?{query}"})
        if request.path == "/keys":
            key = jwt.algorithms.RSAAlgorithm.to_jwk(self.key.public_key(), as_dict=True)
            return Response.of_json({"keys": [key]})
        paths = {"authorization_endpoint": "/authorize", "token_endpoint": "/token", "jwks_uri": "/keys"}
        urls = {name: self.url + path for name, path in paths.items()}
        return Response.of_json({"issuer": self.url} | urls)

    def issue_token(self, request: Request) -> Response:
        credentials = base64.b64encode(f"{CLIENT}:{SECRET}".encode()).decode()
        if request.headers["Authorization"] != f"Basic {credentials}":
            return Response.of_json({"error": "invalid_client"}, 401)
        claims = {"iss": self.url, "aud": CLIENT, "sub": "1", "exp": int(time.time()) + 3600}
        token = jwt.encode(claims | self.claims, self.key, "RS256")
        return Response.of_json({"access_token": "access", "token_type": "Bearer", "id_token": token})
