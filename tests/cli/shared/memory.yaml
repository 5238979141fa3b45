# A store in the memory of tests/process/memory_client.py.
squall: 2
name: memory
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {command: [python3, -S, ./memory_client.py], protocol: client, copies: 1}}
load: {ops: {rate: 50/s}}
checks: [always: linearizable]
seeds: 1
