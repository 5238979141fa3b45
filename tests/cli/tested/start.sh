#!/bin/sh
# The main program of a container with test commands.
echo '{"antithesis_setup": {"status": "complete"}}' >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
exec sleep 1000
