#!/bin/bash
# The built-in clients compare every byte, and delete keys, on real servers.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >base.yaml <<'END'
squall: 2
name: s
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 1}
load: {app: {rate: 100/s, duration: 400ms, workload: {recordCount: 2}}}
checks: [always: linearizable]
seeds: 1
END
# test_server: reads the options, whose command `damage` shortens a value.
test_server()
{
    { printf 'extends: base.yaml\nsystem:\n  options:\n' && sed 's/^/    /'; } >s.yaml
    local load='rate: 100/s, duration: 400ms, workload: {recordCount: 2'
    expect 0 -- run --set 'checks=[always: linearizable, always: process.values]' --set "load={short: {$load, deletes: 30%}},
        long: {$load, valueSize: 3KiB}}, cas: {$load, type: compare-and-set, deletes: 50%}}}"
    expect 0 -- run --set "load={app: {$load}}, sums: {$load, type: counter}}}" --set 'checks=[always: process.values]'
    expect_outcome 1 '[.findings[].signature] == ["process.values"]' -- \
        run --set 'faults=[{name: damage, kind: AppChaos, signal: damage, at: 500ms}]'
}

test_server <<'END'
requires: {redis-server: redis-server}
command: [redis-server, --protected-mode, "no"]
ready: {port: 6379}
commands:
  damage: redis-cli set k0 "$(redis-cli getrange k0 0 50)"
END

test_server <<'END'
protocol: etcd
requires: {etcd: etcd-server, curl: curl}
command: [etcd, --listen-client-urls, "http://0.0.0.0:2379", --advertise-client-urls, "http://127.0.0.1:2379"]
ready: {log: ready to serve client requests}
commands:
  damage: |
    key=\"key\":\"$(printf k/%016x 0 | base64)\"
    value=$(curl -s 127.0.0.1:2379/v3/kv/range -d "{$key}" | grep -oE '"value":".{40}')
    curl -sf 127.0.0.1:2379/v3/kv/put -d "{$key,$value\"}"
END

test_server <<'END'
protocol: postgres
requires: {postgres: postgresql}
setup: [sh, -ec, 'initdb -U postgres --no-locale --wal-segsize=1 --no-sync data; echo host all all all trust >>data/pg_hba.conf']
command: [postgres, -D, data, -h, 0.0.0.0, -k, /tmp, --shared_buffers=16MB]
ready: {log: ready to accept}
commands:
  damage: psql -h /tmp -U postgres -c 'UPDATE squall.kv SET padding = NULL'
END

finish
