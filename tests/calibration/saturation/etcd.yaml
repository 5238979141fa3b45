# One etcd on one CPU, saturated by 50 clients over loopback. ../saturation.py adds the CPU costs.
squall: 2
name: etcd-saturation
time: {warmup: 200ms, limit: 1200ms, window: 200ms}
system:
  model: process
  nodes: 1
  options:
    protocol: etcd
    requires: {etcd: etcd-server}
    command: [etcd, --data-dir, data, --listen-client-urls, "http://127.0.0.1:2379",
              --advertise-client-urls, "http://127.0.0.1:2379", --listen-peer-urls, "http://127.0.0.1:2380"]
    ready: {log: ready to serve client requests}
    connections: 50
network:
  default: {latency: 10us, jitter: 5us, bandwidth: unlimited}
disk:  # The real server's files are in memory (tmpfs), which costs only CPU time.
  default: {read: 0s, write: 0s, fsync: 0s, readBandwidth: unlimited, writeBandwidth: unlimited}
load:
  clients: {vus: 50, workload: {updateProportion: 100%, requestDistribution: uniform, recordCount: 1000, valueSize: 100B}}
client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}
seeds: 1
