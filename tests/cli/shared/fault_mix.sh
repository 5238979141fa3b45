# shellcheck shell=bash disable=SC2154 # lib.sh sets the variables
# Setup of the topics that test `faultMix`.
# mixed FILE SYSTEM [CHECK...]: a short scenario with the mix.
mixed()
{
    file=$1
    printf 'squall: 2\nname: mixed\ntime: {warmup: 200ms, limit: 4s}\nfaultMix: true\nsystem: %s\n' "$2" >"$file"
    printf 'load: {steady: {rate: 20/s, workload: {recordCount: 20}}}\nseeds: 1..4\n' >>"$file"
    shift 2
    [ $# -eq 0 ] || { echo checks: && printf '  - always: %s\n' "$@"; } >>"$file"
}

# The faults that the first $seeds seeds draw, one per line.
seeds=12
drawn()
{
    for seed in $(seq "$seeds"); do
        squall replay "$@" --seed "$seed" --until 1ms
    done
}
