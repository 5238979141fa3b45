#!/bin/bash
# `squall shrink`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

expect 1 'no-lost-acked-write' -- squall run -q lossy.yaml --out lossy
expect 0 ' 1, [a-z]+ 1, [a-z]+ 1, [a-z]+ [0-9]+ms$' '^squall replay small.yaml --seed [0-9]+$' -- \
    squall shrink lossy -j2 -o small.yaml
line=$(sed -n 's/^\(squall replay .*\)/\1/p' "$log")
expect 1 'FAIL +no-lost-acked-write' -- typed "$line"
expect_outcome 1 '[.faults[] | [.name, .action, .strikes]] == [["blackout", "power-loss", 1]]' '[.checks[].name] == ["no-lost-acked-write"]' -- \
    squall run small.yaml --out small
shows '!warning'
expect 1 'seed 0x0' -- squall replay small.yaml
expect 0 -- squall shrink -q lossy -j1 -o smaller.yaml
expect 0 -- cmp small.yaml smaller.yaml
expect 0 no-lost-acked-write -- squall shrink -q lossy --check no-lost-acked-write --max-runs 8
snapshot shrink-cut-short about '^# .*; '
expect 2 @no-failure ' 0x1 ' -- squall shrink tiny.yaml --seed 1
expect 2 @no-failure sqlite.integrity -- squall shrink lossy --check sqlite.integrity
expect 2 @missing-argument "'lossy.yaml'.*--seed" -- squall shrink lossy.yaml
expect 0 @default-seed ' 0x[0-9a-f]+$' no-lost-acked-write -- \
    squall shrink -q lossy.yaml --out lossy --max-runs 1
expect 2 @no-match -- squall shrink lossy --seed 999

finish
