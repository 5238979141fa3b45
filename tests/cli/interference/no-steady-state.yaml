# The load grows all day, and the server rejects ever more of it.
squall: 2
name: no-steady-state
time: {warmup: 1s, limit: 3h}
system: {model: server, nodes: 1, options: {serviceTime: 500ms, queueLimit: 1, uses: time}}
load: {growing: {executor: ramping-arrival-rate, startRate: 2/s, stages: [{duration: 3h, target: 10/s}]}}
client: {timeout: 2s, retry: {maxAttempts: 1}}
availability: {mttf: 30d, mttr: 1h, estimator: decompose, episodes: {pilot: 0, count: 4}}
seeds: 1
