#!/bin/bash
# `protocol: postgres`, and the option `credentials`, against real servers. The scenarios postgres-* in scenarios/servers test
# power losses, and write skew with list-append.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

run()
{
    squall run "$1.yaml" --allow-processes --restart -j1 --recheck 0 "${@:2}"
}
# rejected TEXT: the verdict is UNKNOWN, and the answer is a rejected login with this cause.
rejected()
{
    echo ".claims[.answer.claim] | is({topic: \"rejected-login\", status: 3}) and (.observed | contains(\"$1\"))"
}
blameless='none(.claims[] | select(.status == 1 or .status == 99))'

# ---------------------------------------------------------------------------------------------- Redis
cat >redis.yaml <<'END'
squall: 2
name: redis
time: {warmup: 0s, limit: 300ms}
system:
  model: process
  nodes: 1
  options:
    command: [redis-server, ./redis.conf]
    ready: {port: 6379}
load:
  app: {rate: 100/s, workload: {recordCount: 5}}
checks: [always: {consistency: linearizable}]
thresholds: {success: [rate > 99%]}
seeds: 1
END
test_redis()
{
    printf '%s\n' 'requirepass "two words"' 'user ann on >secret ~* +@all' >redis.conf
    expect_outcome 0 -- run redis --set 'system.options.credentials={password: two words}'
    expect_outcome 0 -- run redis --set 'system.options.credentials={user: ann, password: secret, database: 3}' \
        --set 'checks=[always: {name: used, command: redis-cli -a "two words" info keyspace | grep ^db3}]'
    expect_outcome 3 "$(rejected NOAUTH)" "$blameless" -- run redis
    advice_works rejected-login run redis --set 'system.options.credentials={password: two words}'
    expect_outcome 3 "$(rejected 'DB index')" "$blameless" -- run redis --set 'system.options.credentials={password: two words, database: 99}'
    expect 2 @invalid-option -- run redis --set system.options.credentials.database=shop
    # The default user needs no password here, and must not take the place of a rejected one.
    printf '%s\n' 'protected-mode no' 'user ann on >secret ~* +@all' >redis.conf
    expect_outcome 3 "$(rejected WRONGPASS)" "$blameless" -- run redis --set 'system.options.credentials={user: ann, password: wrong}'
}

# ---------------------------------------------------------------------------------------------- PostgreSQL
cat >postgres.yaml <<'END'
squall: 2
name: postgres
time: {warmup: 0s, limit: 300ms}
system:
  model: process
  nodes: 1
  options:
    protocol: postgres
    port: 5433
    requires: {postgres: postgresql}
    environment: {PGDATA: data, PGHOST: /tmp, PGPORT: "5433", PGUSER: postgres}
    setup:
      - sh
      - -ec
      - |
        initdb --username=postgres --no-locale --encoding=UTF8 --wal-segsize=1 --no-sync
        printf 'host all %s all %s\n' postgres trust guest trust plain password md5 md5 scram scram-sha-256 >data/pg_hba.conf
        printf '%s\n' 'hostssl all secure all trust' 'local all all trust' >>data/pg_hba.conf
        postgres --single postgres <<'SQL'
        CREATE ROLE guest LOGIN
        CREATE ROLE plain LOGIN SUPERUSER PASSWORD 'one'
        CREATE ROLE scram LOGIN SUPERUSER PASSWORD 'it''s $ü'
        SET password_encryption = md5
        CREATE ROLE md5 LOGIN SUPERUSER PASSWORD 'two'
        SQL
    command:  # a second node is a standby that receives nothing
      - sh
      - -ec
      - |
        [ ${{index}} = 1 ] || : >data/standby.signal
        exec postgres -h 0.0.0.0 -k /tmp --shared_buffers=16MB --deadlock_timeout=5ms
    ready: {log: ready to accept}
    commands:
      drop-table: psql -c 'DROP TABLE squall.kv'
      drop-database: psql template1 -c 'DROP DATABASE postgres WITH (FORCE)'
      lock-out: psql -c 'ALTER ROLE plain NOLOGIN' -c "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'plain'"
      cancel: |
        psql -c "ALTER SYSTEM SET synchronous_standby_names = absent" -c 'SELECT pg_reload_conf()' -c 'SELECT pg_sleep(0.1)' \
          -c "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'" -c 'SELECT pg_sleep(0.05)' \
          -c "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'" \
          -c 'ALTER SYSTEM RESET synchronous_standby_names' -c 'SELECT pg_reload_conf()'
load:
  app: {rate: 100/s, workload: {recordCount: 20}}
checks: [always: {consistency: linearizable}, always: no-lost-acked-write]
thresholds: {success: [rate > 99%]}
seeds: 1
END
as_user()
{
    run postgres --set "system.options.credentials={database: postgres, $1}" "${@:2}"
}
# after SIGNAL [OPTION...]: runs an operator command during the load.
after()
{
    run postgres --set "faults=[{name: operator, kind: AppChaos, signal: $1, at: 150ms}]" --set time.limit=500ms "${@:2}"
}
# workload TYPE CHECK [OPTION...]: the first transactions race to create the table.
workload()
{
    run postgres --set "load.app={rate: 400/s, arrivals: poisson, workload: {type: $1, recordCount: 4}}" --set time.limit=150ms \
        --set "checks=[always: $2]" "${@:3}"
}
test_postgres()
{
    expect_outcome 0 -- as_user 'user: md5, password: two' --set load.app.workload.valueSize=300KiB --set load.app.rate=10/s
    expect_outcome 0 -- as_user "user: scram, password: it's \$ü" --recheck 100%
    expect_outcome 3 "$(rejected 'password authentication failed')" "$blameless" -- as_user 'user: scram, password: wrong' \
        --set load.app.rate=8/s --set time.limit=1300ms --set 'checks=[always: stays-writable]' \
        --set 'faults=[{name: pause, kind: NodeChaos, action: pause, at: 100ms, duration: 10ms}]'
    expect_outcome 3 "$(rejected tls)" "$blameless" -- as_user 'user: secure' --set load.app.rate=10/s
    expect_outcome 3 "$(rejected 'permission denied')" "$blameless" -- as_user 'user: guest' --set load.app.rate=10/s
    expect_outcome 3 "$(rejected 'database \"guest\"')" "$blameless" -- \
        run postgres --set system.options.credentials.user=guest --set load.app.rate=10/s
    # Credentials that have worked are right, so a later rejection is the server's failure.
    expect_outcome 99 'none(claims("interference") | select(.topic == "rejected-login"))' -- after lock-out --set load.app.rate=40/s \
        --set 'system.options.credentials={user: plain, password: one, database: postgres}' --set 'checks=[always: process.runs]'

    for signal in drop-table drop-database; do
        expect_outcome 1 'check("no-lost-acked-write").fail == 1' -- after "$signal" --set 'checks=[always: no-lost-acked-write]' \
            --set 'load.app={rate: 40/s, workload: {recordCount: 1000, requestDistribution: uniform}}'
    done
    # These commits are visible, although their clients got a warning or a fatal error.
    expect_outcome 99 'check("linearizable").fail == 0' -- after cancel

    # The primary is found by its role, and only it may answer that a key has no value.
    set -- --set system.nodes=2 --set client.route=random --set 'thresholds={}' \
        --set 'faults=[{name: pause, kind: NodeChaos, action: pause, selector: {role: leader}, at: 100ms, duration: 20ms}]'
    expect_outcome 1 '[.findings[].signature] == ["replicas-agree empty"]' -- run postgres "$@"
    expect_outcome 0 -- run postgres "$@" --set system.options.replicas.except=n2
    expect_outcome 1 'check("linearizable").fail == 1' -- run postgres "$@" --set system.options.reads=any

    expect_outcome 0 -- workload mixed sound-by-type --set 'thresholds={}'
    for type in log unique-ids; do
        expect_outcome 0 -- workload "$type" "$type"
    done
    expect_outcome 0 -- workload rw-register '{consistency: serializable}' --set 'thresholds={}' --set system.options.isolation=serializable
    expect_outcome 0 -- workload bank bank --set 'thresholds={}' --set system.options.isolation=repeatable-read
    expect_outcome 1 'check("bank").fail == 1' -- workload bank bank --set 'thresholds={}' --set system.options.isolation=read-committed
    expect 2 @invalid-option -- run postgres --set system.options.isolation=serializable --set system.options.reads=any
}

if command -v redis-server >/dev/null; then test_redis; else skip Redis 'redis-server is not installed'; fi
if command -v postgres >/dev/null || compgen -G '/usr/lib/postgresql/*/bin/postgres' >/dev/null; then
    test_postgres
else
    skip PostgreSQL 'postgres is not installed'
fi
finish
