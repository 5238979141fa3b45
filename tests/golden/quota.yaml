# The programs of programs.yaml, throttled by a CPU quota.
squall: 2
extends: programs.yaml
name: quota
system:
  groups:
    threads: {options: {cpus: 2, cpuQuota: 1ms, cpuPerSystemCall: 100us}}
