#!/bin/sh
# Starts a node of the failover trials. The real and the simulated cluster both run this script.
# The settings are those of the recipes etcd.yaml and redis-sentinel.yaml.
#   node.sh NAME
set -eu
case $1 in
etcd-*)
    exec etcd --name "$1" --data-dir data \
        --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls "http://$1:2379" \
        --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls "http://$1:2380" \
        --initial-cluster etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380
    ;;
redis-*)
    printf '%s\n' 'protected-mode no' 'save ""' 'repl-diskless-sync-delay 0' >redis.conf
    [ "$1" = redis-1 ] || echo 'replicaof redis-1 6379' >>redis.conf
    exec redis-server redis.conf
    ;;
sentinel-*)
    printf '%s\n' 'protected-mode no' 'sentinel resolve-hostnames yes' 'sentinel monitor main redis-1 6379 2' \
        'sentinel down-after-milliseconds main 1000' 'sentinel failover-timeout main 5000' >sentinel.conf
    sleep 0.5 # a Sentinel that starts before the replicas learns of them only 10 s later
    exec redis-server sentinel.conf --sentinel
    ;;
esac
exit 2
