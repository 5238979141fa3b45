#!/bin/sh
# Starts a node of the failover trials. The real and the simulated cluster both run this script.
# The settings are those of the recipes etcd.yaml, redis-sentinel.yaml and zookeeper-availability.yaml.
#   node.sh NAME
set -eu

# configure_zookeeper ID SERVER...
configure_zookeeper()
{
    mkdir -p data
    echo "$1" >data/myid
    shift
    printf '%s\n' dataDir=data clientPort=2181 tickTime=2000 initLimit=10 syncLimit=5 preAllocSize=256 \
        standaloneEnabled=false "$@" >zoo.cfg
    printf '%s\n' '-cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar' \
        '-Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData' \
        '-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote' \
        '-Dzookeeper.admin.enableServer=false -Dzookeeper.jmx.log4j.disable=true' \
        org.apache.zookeeper.server.quorum.QuorumPeerMain zoo.cfg >jvm.options
}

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
zookeeper-*)
    configure_zookeeper "${1#*-}" server.1=zookeeper-1:2888:3888 server.2=zookeeper-2:2888:3888 server.3=zookeeper-3:2888:3888
    exec java -XX:SharedArchiveFile=classes.jsa @jvm.options
    ;;
class-archive) # makes ZooKeeper start faster
    configure_zookeeper 1 server.1=localhost:2888:3888
    timeout 3 java -XX:ArchiveClassesAtExit=classes.jsa @jvm.options || rm -r data
    exec test -s classes.jsa
    ;;
esac
exit 2
