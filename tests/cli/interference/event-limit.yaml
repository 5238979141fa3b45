squall: 2
name: event-limit
# Only the seeds with few arrivals reach their end.
time: {warmup: 0s, limit: 4s, eventLimit: 25}
system: {model: server, nodes: 1}
load: {ops: {rate: 1/s, arrivals: poisson}}
thresholds: {success: ["rate > 90%"]}
seeds: 1..20
