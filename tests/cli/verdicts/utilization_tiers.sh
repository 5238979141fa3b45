#!/bin/bash
# Attempts by tier and the measured capacity, in the template api-tier.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

expect 0 '' -- squall new api-tier
expect 1 '✗ .*metastable \.+ [^0-9]+ 3 ' '^    users +(99\.[0-9]|10[01])/s +70\.0% ' 'api -> store +[0-9]+ +[0-9]+ +3\.[0-9]+$' \
    'users -> api +[0-9]+ +[0-9]+ +1\.00$' '!warning' -- squall run api-tier.yaml
expect 0 '' -- squall report api-tier
holds 'the page has both charts' sh -c 'ls out/api-tier/report/data/tiers-1-2.csv out/api-tier/report/data/utilization-1-1.csv'
expect_outcome 0 '.cells[0] | .arms.stable == .runs' -- \
    squall run api-tier.yaml --set system.groups.api.client.retry.preset=aws-standard --out aws
# Every attempt fails at once, so each request takes all 4.
expect 0 'api -> store +[0-9]+ +[0-9]+ +4\.00$' -- squall run api-tier.yaml --out errors --set load.users.rate=5/s \
    --set system.groups.store.options.errors=100% --set metastability=null --set faults=null --set 'accept=[untested-load]'
expect 0 '^capacity (99\.[0-9]|10[01])/s' ' 1s, 3 ' '^  - .* (99\.[0-9]|10[01])/s ' -- \
    squall predict api-tier.yaml --set load.users.rate=70/s
expect 0 '^capacity 50/s' '!^  - .* (50|99\.[0-9]|10[01])/s ' -- squall predict api-tier.yaml --set load.users.rate=7/s --capacity 50/s # not squall's wording

# A short queue rejects most requests of the measurement, but does not change the capacity.
expect 0 '^    users +(9[789]|10[0-3])[.0-9]*/s +70.0%' -- \
    squall run api-tier.yaml --seed 1 --set system.groups.store.options.queueLimit=10 --out short-queue

finish
