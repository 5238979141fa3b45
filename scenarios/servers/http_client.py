"""A squall client (`protocol: client`) for an HTTP key-value API."""
import http.client
import json
import os
import ssl
import sys
import urllib.request

context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
context.check_hostname, context.verify_mode = False, ssl.CERT_NONE  # the test certificate is self-signed

for line in sys.stdin:
    op = json.loads(line)
    method = {"read": "GET", "write": "PUT", "delete": "DELETE"}[op["f"]]
    body = str(op["value"]).encode() if method == "PUT" else None
    request = urllib.request.Request(f"{os.environ['URL']}/{op['key']}", body, method=method)
    try:
        with urllib.request.urlopen(request, timeout=0.4, context=context) as response:
            op.update(type="ok", value=response.read().decode(errors="replace") if method == "GET" else None)
    except (OSError, http.client.HTTPException) as error:
        if method != "PUT" and getattr(error, "code", None) == 404:
            op.update(type="ok", value=None)
        else:  # only a refused connection proves that the request had no effect
            is_refused = isinstance(getattr(error, "reason", None), ConnectionRefusedError)
            op.update(type="fail" if is_refused else "info", error=str(error))
    print(json.dumps(op), flush=True)
