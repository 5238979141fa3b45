# Run it in CI:
#   squall run FILE --allow-processes --format text --format junit=squall.xml
squall: 2
extends: replicated-store-find-bugs.yaml
name: replicated-store-gate
summary: A short search of a small Raft store, with a limit on its errors
description: >
  Is a change safe to merge? The exit status is 0 if everything passes, 1 if a check fails, and 99 if a
  threshold is crossed.
thresholds:  # REPLACE
  success: ["rate > 30%"]
seeds: 1..10
