"""A squall client (`protocol: client`) for a server that reads `SET KEY VALUE`, `GET KEY` and `DEL KEY` lines."""
import json
import socket
import sys


def call(request: str) -> str:
    """Sends one request to the server, and returns its response. Adapt this to your protocol."""
    with socket.create_connection(("db-1", 7000), timeout=0.2) as connection:
        connection.sendall(f"{request}\n".encode())
        response = connection.makefile(errors="replace").readline()
    if not response.endswith("\n"):
        raise OSError("the server closed the connection")
    if response.startswith("ERR"):
        raise OSError(response.strip())
    return response.strip()


for line in sys.stdin:
    op = json.loads(line)
    try:
        if op["f"] == "write":
            call(f"SET {op['key']} {op['value']}")
        elif op["f"] == "delete":
            call(f"DEL {op['key']}")
        else:
            value = call(f"GET {op['key']}")
            op["value"] = None if value == "nil" else value  # squall compares every byte
        op["type"] = "ok"
    except ConnectionRefusedError:
        op.update(type="fail", error="refused")  # the request certainly had no effect
    except OSError as error:
        op.update(type="info", error=str(error))  # it may have had an effect
    print(json.dumps(op), flush=True)
