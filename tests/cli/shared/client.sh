# shellcheck shell=bash disable=SC2154 # lib.sh sets the variables
# Setup of the topics that test `protocol: client`.
cp "$root/tests/process/memory_client.py" "$root/tests/cli/shared/memory.yaml" .
registers='{recordCount: 4, readProportion: 40%, updateProportion: 60%}'

# client CODE [OPTION...]: runs memory.yaml. CODE runs after each operation.
client()
{
    printf '%s\n' "import os, time" "$1" >hook.py
    shift
    rm -rf out
    squall run memory.yaml --allow-processes --recheck 0% --set "load.ops.workload=${mix:-$registers}" \
        --set "system.options.command=[python3, -S, ./memory_client.py, \"exec(open('$work/hook.py').read())\"]" "$@"
}

# workload TYPE CHECK CODE [OPTION...]
workload()
{
    type=$1
    check=$2
    code=$3
    shift 3
    (mix="{type: $type}" client "$code" --set "checks=[always: $check]" "$@")
}
