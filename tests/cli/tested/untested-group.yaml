squall: 2
name: untested-group
# control: load={users: {rate: 20/s, target: other}, more: {rate: 20/s, target: api}}
time: {warmup: 0s, limit: 1s}
system:
  groups:
    - {name: api, model: proxy, nodes: 1, options: {target: store}, client: {target: store}}
    - {name: store, model: server, nodes: 1}
    - {name: other, model: server, nodes: 1}
load: {users: {rate: 20/s, target: other}}
seeds: 1
