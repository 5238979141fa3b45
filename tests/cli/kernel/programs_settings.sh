#!/bin/bash
# The options `sysctls` and `ulimits` (tests/process/kernel_settings.py). differential.sh compares local ports with Linux.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/process/kernel_settings.py" .

# scenario COMMAND OPTIONS [FAULT]
scenario()
{
    cat >s.yaml <<END
squall: 2
name: settings
time: {warmup: 0s, limit: 200s, window: 10s}
system:
  model: process
  nodes: 2
  options: {command: [$1], protocol: none, $2}
faults: [${3:+"{name: fault, selector: {node: n2}, at: 1s, $3}"}]
seeds: 1
END
}

# gives CASE RESULT SYSCTLS [FAULT]
gives()
{
    scenario "python3, -S, ./kernel_settings.py, $1" "sysctls: {$3}" "${4:-}"
    expect 0 " n2 +result=$2;" -- replay
}

ip=net.ipv4
range="$ip.ip_local_port_range: 5000 5009"
partition='kind: NetworkChaos, action: partition, duration: forever'
gives keepalive ETIMEDOUT,16s "$ip.tcp_keepalive_time: 10, $ip.tcp_keepalive_intvl: 3, net/ipv4/tcp_keepalive_probes: 2" "$partition"
gives retransmission 'ETIMEDOUT,1[34]s' "$ip.tcp_retries2: 5" "$partition"
gives connection ETIMEDOUT,7s "$ip.tcp_syn_retries: 2, $ip.tcp_syn_linear_timeouts: 0" "$partition"
gives ports 10,0,10 "$range"
expect_outcome 0 '[.hops[].failed_connections] | add > 0' -- run
gives ports '1[0-9],1[0-9],1[0-9]' "$range, $ip.tcp_tw_reuse: 1"
gives fin_wait 9,9 "$range, $ip.tcp_fin_timeout: 5"
gives fin_wait 9,0 "$range, $ip.tcp_tw_reuse: 1"
gives restart 7 '' 'kind: NodeChaos, action: kill, duration: 1s'
gives restart 30 '' 'kind: NodeChaos, action: power-loss, duration: 1s'
gives buffers '[4-7],20000' 'net.core.rmem_default: 4096, net.core.rmem_max: 10000'
gives binding EACCES,1 "$ip.ip_unprivileged_port_start: 81, net.ipv6.bindv6only: 1"

scenario 'python3, -S, ./kernel_settings.py, limits' "ulimits: {nofile: '64:5000', stack: unlimited}"
expect 0 ' n2 +result=63,4999,-1;' -- replay

# In a container, SYS_RESOURCE raises a hard limit.
"$root/scenarios/compose/make-image.sh" oci box busybox >/dev/null || exit 2
for pair in SYS_RESOURCE:0 SYS_NICE:1; do
    scenario "sh, -c, 'ulimit -n 200 && ulimit -c 9; echo status \$?; sleep 999'" \
        "image: ./oci, ulimits: {nofile: 100, core: 0}, extraCapabilities: [${pair%:*}]"
    expect 0 " n2 +status ${pair#*:}" -- replay --set 'accept=[nothing-checked]'
done

# sysctl(8) expects "." and ".." in each directory.
scenario "sh, -c, 'ls -f /proc/sys/net | xargs; sleep 999'" ''
expect 0 ' n2 +\. \.\. core ipv4 ipv6' -- replay

# A write that squall cannot simulate is reported.
for setting in ipv4/tcp_sack ipv4/tcp_ecn ipv6/conf/lo/disable_ipv6; do
    scenario "sh, -c, 'echo 0 >/proc/sys/net/$setting; sleep 999'" ''
    expect 0 "refused-call: .*/proc/sys/net/$setting" -- run
done

for options in 'sysctls: {net.ipv4.tcp_keepalive_tim: 5}' 'sysctls: {vm.swappiness: 1}' 'sysctls: {net.ipv4.tcp_sack: 0}' \
    'sysctls: {net.core.somaxconn: 1k}' 'sysctls: {net.core.somaxconn: 1, net/core/somaxconn: 2}' \
    "sysctls: {$range, $ip.ip_unprivileged_port_start: 6000}" 'ulimits: {files: 99}' "ulimits: {nofile: '99:98'}" 'ulimits: {nice: 5}'; do
    scenario 'sleep, "9"' "$options"
    expect 2 @invalid-option -- squall check s.yaml
done

finish
