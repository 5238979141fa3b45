#!/bin/bash
# Runs the first seed of an example in the guest of arm64_programs.sh. It must give its known answer. FILE gets the digests of the runs.
#   arm64_example.sh SQUALL MINE_SO redis|etcd|postgres|compose FILE
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../cli/lib.sh"

case $3 in
redis) example=$root/scenarios/servers/redis-fork-fails.yaml ;;
etcd) example=$root/scenarios/servers/etcd-serializable-reads.yaml ;;
postgres) example=$root/scenarios/servers/postgres-async-commit.yaml ;;
compose)
    cp -R "$root/scenarios/compose" .
    compose/shop/build.sh || exit 2
    example=compose/shop/shop.yml
    ;;
*) exit 2 ;;
esac

# Emulated programs use far more CPU time than on real hardware.
expect_outcome 0 '.skipped != true' 'any(.claims[]; (.kind == "expectation" or .kind == "threshold") and .result == "PASS")' -- \
    squall run "$example" --allow-processes --seed 1 --recheck 0% --set time.cpuLimit=1h --set 'accept=[ignored-cpu]' --out out
sqlite3 out/results.sqlite 'SELECT cell_id, seed, trace_hash FROM run ORDER BY 1, 2' | tee "$4"

finish
