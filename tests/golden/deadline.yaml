# The programs of programs.yaml in an outage test, whose deadline follows the run.
squall: 2
extends: programs.yaml
name: deadline
time: {limit: 3m}
outages: {case: kill-threads, within: auto}
