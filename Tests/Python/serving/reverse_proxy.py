"""A reverse proxy on loopback that forwards everything below one path."""
import contextlib
import http.client
import http.server
import socketserver
import threading
from collections.abc import Iterator

from fixtures.patience import PATIENCE


class Server(socketserver.ThreadingMixIn, http.server.HTTPServer):
    daemon_threads = True


@contextlib.contextmanager
def reverse_proxy(target: int, path: str, strips: bool) -> Iterator[int]:
    """Starts a proxy that serves a server below `path`, and yields its port.

    With `strips`, it removes the path from requests.
    """

    class Handler(http.server.BaseHTTPRequestHandler):
        def log_message(self, format: str, *_: object) -> None:
            pass

        def forward(self) -> None:
            if not self.path.startswith(path + "/"):
                self.send_error(404)
                return
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            with contextlib.closing(http.client.HTTPConnection("127.0.0.1", target, timeout=PATIENCE)) as connection:
                headers = {name: value for name, value in self.headers.items() if name.lower() != "connection"}
                connection.request(self.command, self.path.removeprefix(path) if strips else self.path, body, headers)
                answer = connection.getresponse()
                self.send_response_only(answer.status)
                for name, value in answer.getheaders():
                    if name.lower() not in ("transfer-encoding", "connection"):
                        self.send_header(name, value)
                self.end_headers()
                # Events are forwarded at once, not when a buffer is full. The stream ends when the page or the server
                # is gone.
                with contextlib.suppress(OSError, ValueError, http.client.HTTPException):
                    while part := answer.read1(65536):
                        self.wfile.write(part)

        do_GET = do_POST = forward

    server = Server(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    try:
        yield server.server_port
    finally:
        server.shutdown()
        server.server_close()
