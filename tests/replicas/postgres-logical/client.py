# SPDX-License-Identifier: GPL-3.0-or-later
"""A squall client for PostgreSQL's logical replication. It uses the publisher, unless a read names a node."""
import json
import sys
from typing import Any

import psycopg2

UPSERT = "INSERT INTO kv (key, value) VALUES (%(key)s, %(value)s) ON CONFLICT (key) DO UPDATE SET value = %(value)s"

connections: dict[str, Any] = {}
for line in sys.stdin:
    op = json.loads(line)
    node = op.pop("node", "db-1")
    try:
        if node not in connections:
            connections[node] = psycopg2.connect(host=node, user="postgres", connect_timeout=2)
            connections[node].autocommit = True
        with connections[node].cursor() as cursor:
            if op["f"] == "read":
                cursor.execute("SELECT value FROM kv WHERE key = %(key)s", op)
                row = cursor.fetchone()
                op["value"] = row[0] if row else None
            else:
                cursor.execute(UPSERT, op)
        op["type"] = "ok"
    except psycopg2.Error as error:
        op.update(type="info" if connections.pop(node, None) else "fail", error=str(error).strip())
    print(json.dumps(op), flush=True)
