# Which bugs does my system have?
# Each seed draws its own mix of dense faults, operator actions and options.
# With libraft 0.15 and 0.22 this scenario fails, because that library has several real bugs.
# Search every night, each time with new seeds:
#   squall run FILE --seed "1000000@$(date +%s)000000" --time-budget 3h --min-runs 30 --details
squall: 2
name: find-bugs
summary: Does the store stay correct under dense random faults?
time: {warmup: 500ms, limit: 15s}

system: {model: raft, nodes: 3}  # to test your own store, use `model: ./store.so`

disk: {varyFilesystem: [ext4, xfs, btrfs]}  # the seeds take turns with these

# To leave something out, write for example `faultMix: {skip: [malloc, membership]}`.
# `squall explain system.faultModel` shows how to declare what your own system tolerates.
faultMix: true

# Few keys make operations conflict.
load:
  steady: {rate: 20/s, arrivals: poisson, workload: {recordCount: 4, readProportion: 40%, updateProportion: 60%}}

# Retries send a write again after a timeout. If your store does not deduplicate writes, use `maxAttempts: 1`.
client: {count: 4, timeout: 300ms, deadline: 1s, retry: {maxAttempts: 3, backoff: exponential, initialBackoff: 20ms}}

checks:
  - always: {consistency: linearizable}
  - always: {invariant: no-lost-acked-write}
  # The next checks need a model that reports its log and its elections.
  - always: {invariant: raft.*}
  - always: {invariant: state-machine-agreement}
  - always: {invariant: members-caught-up}
  - always: {invariant: leader-stays}


seeds: 1..1000
