squall: 2
name: sentinel-old-addresses
summary: Sentinels keep the old addresses of pods after all machines restart
description: >
  Do clients find the primary after the whole cluster was shut down? No. All pods are ready, but they have new addresses. The Sentinels
  load the old ones from their volumes, and can reach neither the primary, nor a replica, nor each other. The workaround is a Service
  for each pod. The report is https://github.com/helm/charts/issues/19393.
  Run build.sh first, which builds the image without a registry.
time: {warmup: 0s, limit: 25s}
system:
  kubernetes: {files: [./manifests.yml, ./reported.yml], imagePath: ./images}
  settle: 11s  # Sentinel looks for new replicas every 10 s
faults:
  - {name: shutdown, kind: NodeChaos, action: node-loss, selector: {group: redis}, mode: all, at: 1s, duration: 5s}
checks:
  # This is how a client of Sentinel writes.
  - always:
      name: finds-primary
      selector: {group: redis}
      command: >-
        address=$(redis-cli -p 26379 sentinel get-master-addr-by-name main | head -n 1);
        echo "Sentinel names $address";
        timeout 2 redis-cli -h "$address" set key value | grep OK
sweep:
  system.kubernetes.files: [[./manifests.yml, ./reported.yml], [./manifests.yml, ./fixed.yml]]
expect: {violated: [finds-primary], cells: [reported]}
seeds: 1..3
