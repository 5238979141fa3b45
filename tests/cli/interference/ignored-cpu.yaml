squall: 2
name: ignored-cpu
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 1, options: {protocol: http, port: 8080, command: [./helper, http, 0, 60], ready: {port: 8080},
                                            cpuPerRequest: 10us}}
load: {ops: {rate: 2/s, arrivals: uniform}}
client: {timeout: 500ms}
thresholds: {latency: ["max < 4ms"]}
seeds: 1
