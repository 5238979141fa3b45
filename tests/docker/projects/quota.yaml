# CPU limits, as the control group shows them. The recording machine needs at least 2 CPUs, and may have cgroup v1 or v2.
services:
  cpus:
    image: box
    cpus: 0.25
    command: &limit
      - cd /sys/fs/cgroup; fact limit echo $$(cat cpu.max 2>/dev/null || cat cpu/cpu.cfs_quota_us cpu/cpu.cfs_period_us)
  deploy: {image: box, deploy: {resources: {limits: {cpus: '1.5'}}}, command: *limit}
  quota: {image: box, cpu_quota: 30000, command: *limit}
  period: {image: box, cpu_quota: 120000, cpu_period: 100000, command: *limit}
  count: {image: box, cpu_count: 1, cpus: 2, command: ['is one-cpu test $$(nproc) = 1']}
