# Measured without faults by `failover.py calibrate`.
squall: 2
name: failover
time: {warmup: 0s, limit: 20s}
network: {default: {latency: {median: 242us, p99: 737us, roundTrip: true}}}
disk: {default: {fsync: {median: 732us, p99: 11647us}}}
