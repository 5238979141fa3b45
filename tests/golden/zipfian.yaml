squall: 2
name: zipfian
# The keys follow Zipf's law, with permuted ranks.
time: {warmup: 0s, limit: 1s}
system: {model: server, nodes: 1}
load: {users: {rate: 200/s, workload: {recordCount: 100, requestDistribution: zipfian}}}
seeds: 1
