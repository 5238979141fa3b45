# The programs of programs.yaml in an outage test, whose full seed has the longest outage.
squall: 2
extends: programs.yaml
name: full-seed
time: {limit: 3m}
outages: {case: kill-threads, fullSeed: 1, minDuration: 1s, maxDuration: 2s}
