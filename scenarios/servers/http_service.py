"""An example service: GET, PUT and DELETE of /KEY, stored in SQLite. It serves HTTP on 8080 and HTTPS on 8443."""
import http.server
import os
import sqlite3
import ssl
import threading

lock = threading.Lock()
database = sqlite3.connect("kv.db", isolation_level=None, check_same_thread=False)
database.execute("PRAGMA journal_mode=wal")
database.execute(f"PRAGMA synchronous={os.environ['SYNCHRONOUS']}")
database.execute("CREATE TABLE IF NOT EXISTS kv (key TEXT PRIMARY KEY, value BLOB)")


class Handler(http.server.BaseHTTPRequestHandler):
    def respond(self, status: int, body: bytes = b"") -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self) -> None:
        with lock:
            row = database.execute("SELECT value FROM kv WHERE key = ?", [self.path]).fetchone()
        self.respond(200 if row else 404, row[0] if row else b"")

    def do_PUT(self) -> None:
        value = self.rfile.read(int(self.headers["Content-Length"]))
        with lock:
            database.execute("REPLACE INTO kv VALUES (?, ?)", [self.path, value])
        self.respond(200)

    def do_DELETE(self) -> None:
        with lock:
            database.execute("DELETE FROM kv WHERE key = ?", [self.path])
        self.respond(200)


threading.Thread(target=http.server.ThreadingHTTPServer(("", 8080), Handler).serve_forever).start()
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("cert.pem", "key.pem")
server = http.server.ThreadingHTTPServer(("", 8443), Handler)
server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
server.serve_forever()
