"""Who vouches for the users of a test's brokers: a certificate authority, and an issuer of tokens."""
import base64
import http.server
import json
import pathlib
import subprocess
import threading
import time

PASSWORD = "correct-horse-battery"


def openssl(*words: object, data: bytes = b"") -> bytes:
    return subprocess.run(["openssl", *map(str, words)], input=data, check=True, capture_output=True).stdout


class Authority:
    def __init__(self, folder: pathlib.Path) -> None:
        self.certificate, self.key, self.settings = folder / "ca.pem", folder / "ca.key", folder / "ca.conf"
        openssl("req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=ca", "-keyout", self.key, "-out", self.certificate)
        (folder / "index").touch()
        self.settings.write_text(f"[ca]\ndefault_ca=own\n[own]\ndatabase={folder}/index\nnew_certs_dir={folder}\nrand_serial=yes\n"
                                 "default_md=sha256\nunique_subject=no\ncopy_extensions=copy\npolicy=names\n[names]\ncommonName=supplied\n")

    def issue(self, name: str, file: pathlib.Path, seconds: int = 86400) -> pathlib.Path:
        """Writes a new key and its certificate."""
        request = openssl("req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={name}",
                          "-addext", "subjectAltName=IP:127.0.0.1,DNS:broker1,DNS:broker2", "-keyout", file)
        end = time.strftime("%y%m%d%H%M%SZ", time.gmtime(time.time() + seconds))
        with file.open("ab") as output:
            output.write(openssl("ca", "-batch", "-notext", "-config", self.settings, "-cert", self.certificate, "-keyfile", self.key,
                                 "-enddate", end, "-in", "/dev/stdin", data=request))
        return file


def encoded(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class Issuer(http.server.ThreadingHTTPServer):
    """The grant `client_credentials` of RFC 6749, with signed tokens. Every client has the secret PASSWORD."""

    def __init__(self, key: pathlib.Path) -> None:
        super().__init__(("127.0.0.1", 0), TokenRequest)
        self.key, self.url = key, f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def keys(self) -> dict:
        modulus = bytes.fromhex(openssl("rsa", "-in", self.key, "-noout", "-modulus").decode().split("=")[1])
        return {"keys": [{"kty": "RSA", "kid": "1", "alg": "RS256", "use": "sig", "n": encoded(modulus), "e": "AQAB"}]}

    def token(self, user: str) -> str:
        now = int(time.time())
        parts = {"alg": "RS256", "kid": "1"}, {"sub": user, "iss": self.url, "aud": "kafka", "iat": now, "exp": now + 600}
        text = ".".join(encoded(json.dumps(part).encode()) for part in parts)
        return f"{text}.{encoded(openssl('dgst', '-sha256', '-sign', self.key, data=text.encode()))}"


class TokenRequest(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.answer(200, self.server.keys())

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        user, secret = base64.b64decode(self.headers["Authorization"].split()[1]).decode().split(":")
        if secret == PASSWORD:
            self.answer(200, {"access_token": self.server.token(user), "token_type": "bearer", "expires_in": 600})
        else:
            self.answer(401, {"error": "invalid_client"})

    def answer(self, status: int, value: dict) -> None:
        text = json.dumps(value).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)
