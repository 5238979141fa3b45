#!/bin/bash
# The check with which an imported test compares a Redis replica with its primary.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

has_programs || finish
"$root/scenarios/compose/make-image.sh" -c '"WorkingDir": "/data"' images redis busybox redis-server redis-cli
cat >compose.yaml <<'END'
services:
  main: {image: redis, command: redis-server --protected-mode no --appendonly yes --appendfsync always}
  copy: {image: redis, command: redis-server --protected-mode no --replicaof main 6379 --replica-read-only no}
END
squall import compose.yaml --image-path images >s.yaml
resets() { run --seed 1 --smoke --set outages.case=reset --set system.settle=10s "$@"; }
expect_outcome 0 'claim("copy-agrees").status == 0' -- resets
expect_outcome 1 '[.findings[].check] == ["copy-agrees"]' -- resets \
    --set "system.groups.copy.options.healthcheck={test: [CMD, redis-cli, set, stray, x], interval: 20s}"

# The command cannot run without KEYS. With a password, the reads of squall take its place.
sed -i 's/--protected-mode no/& --rename-command KEYS OTHER/' compose.yaml
expect_outcome 3 '.findings == []' -- resets
sed -i 's/--rename-command KEYS OTHER/--requirepass word --masterauth wrong/' compose.yaml
squall import compose.yaml --image-path images >s.yaml
expect_outcome 1 '[.findings[].signature] == ["replicas-agree empty"]' -- resets

finish
