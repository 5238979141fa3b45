#!/bin/bash
# An interactive psql in `squall replay --shell`, just before and just after a failover of PostgreSQL.
# shellcheck source=tests/cli/lib.sh disable=SC2016 # psql gets the dollar signs
. "$(dirname "$0")/../lib.sh"

replay=(squall replay "$root/scenarios/servers/postgres-failover.yaml" --allow-processes --out none --seed 1 --cell 'standbys=ANY 1 (*)')
SQUALL_DIAGNOSTICS=$diagnostics "${replay[@]}" --until 1450ms >before 2>"$log"
if has_diagnostic @missing-program; then
    skip "$topic" 'postgres is not installed'
    finish
    exit
fi

# query TIME PATTERN...: asks db-2, after Ctrl-C has cancelled a query.
query()
{
    expect 0 "${@:2}" -- python3 "$root/tests/cli/shared/terminal.py" '<db-2\$ ' '>psql -At\n' '<postgres=# ' \
        ">SET default_transaction_isolation = 'repeatable read';\n" '<postgres=# ' \
        '>DO $$ BEGIN RAISE NOTICE $n$%$n$, 6 * 7; PERFORM pg_sleep(1e6); END $$;\n' '<NOTICE: +42' '>\x03' '<canceling statement' \
        '<postgres=# ' ">SELECT 'standby=' || pg_is_in_recovery(), count(*) > 0 FROM kv;\n" '<postgres=# ' '>\x04' '<db-2\$ ' '>\x04' -- \
        "${replay[@]}" --until "$1" --node db-2 --shell
}
query 1450ms 'standby=true\|t$' "$(run_digest before)"
query 2s 'standby=false\|t$'
# The primary is still up, although the command runs past the time of its power loss.
expect 0 '^f$' -- "${replay[@]}" --until 1450ms --node db-3 --exec 'sleep 1; psql -At -h db-1 -c "SELECT pg_is_in_recovery()"' </dev/null
finish
