#!/bin/bash
# The built-in clients and replay on clusters of separate groups with real servers.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

if ! command -v etcd >/dev/null || ! command -v redis-server >/dev/null || ! command -v redis-cli >/dev/null; then
    skip 'clusters of real servers' 'etcd or redis-server is not installed'
    finish
    exit
fi
run() { squall run "$@" --allow-processes --restart -j1 --recheck 0%; }

# etcd NUMBER: the members know each other only by their aliases.
etcd()
{
    echo "  - {name: etcd$1, cluster: etcd, model: process, nodes: 1, options: {protocol: etcd, aliases: [etcd$1],
      networks: {back: [172.20.0.1$1]}, ready: {log: ready to serve client requests},
      command: [etcd, --name=etcd$1, --heartbeat-interval=40, --election-timeout=400,
        '--listen-client-urls=http://172.20.0.1$1:2379', '--advertise-client-urls=http://etcd$1:2379',
        '--listen-peer-urls=http://172.20.0.1$1:2380', '--initial-advertise-peer-urls=http://etcd$1:2380',
        '--initial-cluster=etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380']}}"
}
cat >etcd.yaml <<END
squall: 2
name: etcd
time: {warmup: 0s, limit: 7s}
system:
  groups:
  - {name: web, model: process, nodes: 1, options: {protocol: none, command: [sleep, 99]}}
$(etcd 1; etcd 2; etcd 3)
load:
  clients: {target: etcd, rate: 20/s, workload: {type: compare-and-set, recordCount: 2}}
client: {route: random, timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {group: etcd, role: leader}, at: 1s, duration: 1s}
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {group: etcd, role: leader}, at: 3s, duration: 2500ms}
checks: [always: linearizable, sometimes: {probe: leader.changed}]
thresholds: {success: ["rate > 50%"]}
seeds: 1
END
expect_outcome 0 'claim("linearizable").result == "PASS"' 'fault("isolate").changed > 0' -- run etcd.yaml
# The isolated member serves stale reads.
expect_outcome 1 'claim("linearizable").result == "FAIL"' -- run etcd.yaml --set system.groups.etcd.options.reads=any

# redis NAME PORT ARGUMENTS [OPTIONS]
redis()
{
    echo "  - {name: $1, cluster: redis, model: process, nodes: ${nodes:-1}, options: {protocol: redis, port: $2, hostname: '$1\${{index}}',
      command: [sh, -c, 'exec redis-server --port $2 --protected-mode no --repl-diskless-sync-delay 0 $3'], ready: {port: $2},
      requires: {redis-server: redis-server}, ${4:-}}}"
}
cat >sentinel.yaml <<END
squall: 2
name: sentinel
time: {warmup: 0s, limit: 4s}
system:
  groups:
$(redis primary 7001 ''; redis standby 7002 '--replicaof primary1 7001')
  - name: sentinel
    model: process
    nodes: 1
    options:
      protocol: none
      requires: {redis-server: redis-server}
      files:
        conf: |
          sentinel resolve-hostnames yes
          sentinel monitor main primary1 7001 1
          sentinel down-after-milliseconds main 300
      command: [sh, -c, sleep 0.5; exec redis-server conf --sentinel]
      ready: {log: '\\+slave '}
load: {writes: {rate: 50/s, workload: {recordCount: 5}}}
faults: [{name: crash, kind: NodeChaos, action: kill, selector: {group: redis, role: leader}, at: 1s, duration: forever}]
checks: [always: process.replies, sometimes: {probe: leader.changed}]
thresholds: {success: ["rate > 70%"]}
seeds: 1
END
expect_outcome 0 'probe("leader.changed") == 1' -- run sentinel.yaml

# The client follows MOVED to other groups, which have other ports and assigned addresses.
shard='--cluster-enabled yes' net='networks: {n: [172.20.0.0/24]}'
create='sleep 0.1 && redis-cli --cluster create 172.20.0.2:7001 172.20.0.3:7002 172.20.0.4:7003 --cluster-yes && sleep 3'
cat >shards.yaml <<END
squall: 2
name: shards
time: {warmup: 0s, limit: 1s}
system:
  groups:
$(redis a 7001 "$shard" "$net"; redis b 7002 "$shard" "$net"; redis c 7003 "$shard" "$net")
  - {name: create, model: process, nodes: 1, options: {protocol: none, $net, requires: {redis-cli: redis-tools},
      command: [sh, -c, '$create && echo done; sleep 99'], ready: {log: ^done}}}
load: {writes: {rate: 100/s, workload: {recordCount: 50, requestDistribution: uniform}}}
checks: [always: linearizable, sometimes: {probe: client.redis-moved}]
thresholds: {success: ["rate > 99%"]}
seeds: 1
END
expect_outcome 0 'claim("linearizable").result == "PASS"' -- run shards.yaml

# Servers that do not replicate are a broken store.
cat >broken.yaml <<END
squall: 2
name: broken
time: {warmup: 0s, limit: 500ms}
system:
  groups:
$(redis a 7001 ''; nodes=3 redis b 7002 '')
load: {writes: {rate: 50/s, workload: {recordCount: 1}}}
client: {route: random}
checks: [always: linearizable]
seeds: 1
END
expect_outcome 1 'claim("linearizable").result == "FAIL"' -- run broken.yaml
expect 1 linearizable -- squall replay broken.yaml --allow-processes --seed 1

# Proxies accept writes like leaders, but only separate servers can disagree.
cat >proxies.yaml <<'END'
squall: 2
name: proxies
time: {warmup: 500ms, limit: 2s}
system:
  groups:
    - {name: store, model: process, nodes: 1, options: {protocol: none, command: [redis-server, --protected-mode, 'no'], ready: {port: 6379}}}
    - name: front
      model: process
      nodes: 2
      options: {protocol: redis, command: [busybox, nc, -ll, -p, 6379, -e, busybox, nc, store-1, 6379], ready: {port: 6379}}
load: {ops: {target: front, rate: 20/s}}
client: {route: round-robin}
checks: [always: process.runs]
seeds: 1
END
expect_outcome 0 '.coverage.weakness == null' 'probe("leader.several-at-end") == 1' -- run proxies.yaml
expect_outcome 0 '.coverage.weakness == "several-leaders"' -- run proxies.yaml \
    --set 'system.groups.front.options.command=[redis-server, --protected-mode, "no"]'

finish
