"""Serves storage_client.py's `SET`, `GET` and `DEL` from DuckDB, with one thread for each request."""
import ctypes
import os
import re
import shutil
import socket
import sys
import threading
import time

SETTINGS = {"checkpoint_threshold": os.environ["CHECKPOINT_THRESHOLD"], "default_block_size": os.environ["BLOCK_SIZE"],
            "autoinstall_known_extensions": "false"}
SCHEMA = f"""CREATE TABLE IF NOT EXISTS kv (key INT {os.environ['CONSTRAINT']}, value BIGINT);
    CREATE TABLE IF NOT EXISTS twin AS FROM kv; CREATE TABLE IF NOT EXISTS bulk (value UBIGINT)"""
WRITE = """BEGIN; DELETE FROM kv WHERE key = {0}; INSERT INTO kv VALUES ({0}, {1});
    DELETE FROM twin WHERE key = {0}; INSERT INTO twin VALUES ({0}, {1}); COMMIT"""
DELETE = "BEGIN; DELETE FROM kv WHERE key = {0}; DELETE FROM twin WHERE key = {0}; COMMIT"
# The index must agree with its table, which `key + 0` scans, and the tables with each other.
READ = """SELECT CASE WHEN a IS NOT DISTINCT FROM b AND a IS NOT DISTINCT FROM c THEN coalesce(a, 'nil')
    ELSE concat('ERR inconsistent: index ', a, ', table ', b, ', twin ', c) END
    FROM (SELECT string_agg(value) a FROM kv WHERE key = {0}), (SELECT string_agg(value) b FROM kv WHERE key + 0 = {0}),
    (SELECT string_agg(value) c FROM twin WHERE key = {0})"""

duckdb = ctypes.CDLL(f"{os.path.dirname(os.path.realpath(shutil.which('duckdb') or ''))}/../lib/libduckdb.so")
duckdb.duckdb_result_error.restype = duckdb.duckdb_value_varchar.restype = ctypes.c_char_p
database, config, error = ctypes.c_void_p(), ctypes.c_void_p(), ctypes.c_char_p()


def query(sql: str) -> str:
    """Returns the first value or the error. A fatal error ends the server, because DuckDB then demands a restart."""
    connection, result, zero = ctypes.c_void_p(), (ctypes.c_uint64 * 6)(), ctypes.c_uint64()
    duckdb.duckdb_connect(database, ctypes.byref(connection))
    if duckdb.duckdb_query(connection, sql.encode(), result):
        response = "ERR " + " ".join(duckdb.duckdb_result_error(result).decode(errors="replace").split())
    else:
        response = (duckdb.duckdb_value_varchar(result, zero, zero) or b"OK").decode()
    if response.startswith("ERR"):
        print(response, file=sys.stderr)
    if "FATAL" in response:
        os._exit(1)
    duckdb.duckdb_destroy_result(result)
    duckdb.duckdb_disconnect(ctypes.byref(connection))
    return response


def serve(client: socket.socket) -> None:
    with client:
        try:
            words = client.makefile().readline().split()
            if words:
                sql = {"SET": WRITE, "DEL": DELETE}.get(words[0], READ)
                client.sendall(query(sql.format(*words[1:])).encode() + b"\n")
        except OSError:
            pass


def checkpoint(pause: float) -> None:
    while pause:
        time.sleep(pause)
        query("CHECKPOINT")


duckdb.duckdb_create_config(ctypes.byref(config))
for name, value in SETTINGS.items():
    if duckdb.duckdb_set_config(config, name.encode(), value.encode()):
        sys.exit(f"bad setting {name}")
if duckdb.duckdb_open_ext(b"store.db", ctypes.byref(database), config, ctypes.byref(error)):
    message = (error.value or b"").decode().splitlines()[0]
    # By design, DuckDB leaves a log with a torn entry to the operator.
    torn = re.search(r'"(.*)": Corrupt WAL file: entry at byte position (\d+)', message)
    if not torn:
        sys.exit(f"cannot open: {message}")
    os.truncate(torn[1], int(torn[2]) - 16)  # the position follows the length and the checksum
    os.execv(sys.executable, sys.orig_argv)
if query(SCHEMA).startswith("ERR"):
    sys.exit(1)
threading.Thread(target=checkpoint, args=[float(os.environ["CHECKPOINT_PAUSE"])]).start()
if "BACKGROUND" in os.environ:
    threading.Thread(target=query, args=[os.path.expandvars(os.environ["BACKGROUND"])]).start()
server = socket.create_server(("", 7000))
while True:
    threading.Thread(target=serve, args=[server.accept()[0]]).start()
