#!/bin/bash
# Runs shards on real job schedulers: GNU parallel, and Slurm and Kubernetes with their own daemons
# on the loopback interface. Two shards must give the same results as one machine, and a killed task
# must be retried without losing or repeating a run. All daemons are children of this script, use
# its own directory, and end with it. Slurm and Kubernetes are skipped if they are missing or cannot run.
#   machines.sh SQUALL
set -u
squall=$(realpath "$1")
tests=$(realpath "$(dirname "$0")/..")
# shellcheck source=tests/lib.sh
. "$tests/lib.sh"
work=$(mktemp -d)
log=$work/log
daemons=''
tidy_up()
{
    # slurmd would leave the processes of its jobs alone.
    [ ! -S munge/socket ] || { timeout 5 scancel --partition=all && soon 5 quiet; } 2>/dev/null
    for daemon in $daemons; do
        kill "$daemon" 2>/dev/null
    done
    wait
    rm -rf "$work"
}
trap tidy_up EXIT
trap 'exit 1' HUP INT TERM
cd "$work" || exit 2

# holds TEXT COMMAND...: appends to the log, so that a failure shows what led to it.
holds()
{
    text=$1
    shift
    if "$@" >>log 2>&1; then good; else bad "$text"; fi
}

# soon SECONDS COMMAND...: it succeeds before so long.
soon()
{
    tries=$(($1 * 10))
    shift
    until "$@" >>log 2>&1; do
        tries=$((tries - 1))
        [ $tries -gt 0 ] || return 1
        sleep 0.1
    done
}

quiet()
{
    ! squeue -h | grep -q .
}

digest()
{
    sed -n 's/.*results\.sqlite  digest \([0-9a-f]*\) .*/\1/p' "$1"
}

ask()
{
    sqlite3 -readonly "$1" "$2" 2>/dev/null || echo 0
}

cat >machines.yaml <<'EOF'
squall: 2
name: machines
time: {warmup: 1s, limit: 5s}
system: {model: sqlite-single, nodes: 1}
load: {steady: {rate: 100/s}}
faults: [{name: blackout, kind: NodeChaos, action: power-loss, at: 3s, duration: 500ms}]
checks: [{always: {invariant: no-lost-acked-write}}]
sweep: {system.options.synchronous: [full, normal]}
seeds: 1..600
EOF
"$squall" run machines.yaml --out whole >whole.log
whole=$(digest whole.log)

# Stands in for squall: its first call as the second shard is killed once it has stored something, which takes a second of the
# three that it needs.
mkdir bin
cat >bin/squall <<EOF
#!/bin/sh
case "\$* \${JOB_COMPLETION_INDEX:-}" in *--shard\ 2/2*|*--shard\ auto/2*\ 1) ;; *) exec "$squall" "\$@" ;; esac
mkdir "\$MARK" 2>/dev/null || exec "$squall" "\$@"
"$squall" "\$@" &
while [ "\$(sqlite3 -readonly "\$RESULTS/shard-2-of-2/results.sqlite" 'SELECT count(*) FROM run' 2>/dev/null || echo 0)" = 0 ]; do
    sleep 0.02
done
kill -KILL \$!
wait \$!
EOF
chmod +x bin/squall
PATH=$work/bin:$PATH
export PATH

# resumed RESULTS: a second call of the shard has gone on with what the first had left.
resumed()
{
    all=$(ask "$1" 'SELECT count(*) FROM run_cost JOIN shard USING(shard_id) WHERE idx=2')
    calls=$(ask "$1" 'SELECT count(*) FROM shard WHERE idx=2')
    first=$(ask "$1" 'SELECT count(*) FROM run_cost WHERE shard_id=(SELECT min(shard_id) FROM shard WHERE idx=2)')
    echo "shard 2: $calls calls, $first of $all runs by the first"
    [ "$calls" -eq 2 ] && [ "$first" -gt 0 ] && [ "$first" -lt "$all" ]
}

# joined ENGINE RESULTS: what it has made of the two shards, of which the second was killed once.
joined()
{
    squall merge "$2" >merged.log
    holds "$1: two shards give what one machine gives" [ "$(digest merged.log)" = "$whole" ]
    holds "$1: the killed one was tried again, and has gone on" resumed "$2/results.sqlite"
}

# ---------------------------------------------------------------------------------------------- GNU parallel
MARK=$work/killed-parallel RESULTS=$work/by-parallel
export MARK RESULTS
squall plan machines.yaml --out by-parallel --shards 2 --export parallel >jobs.sh
sh jobs.sh >parallel.log 2>&1
joined parallel by-parallel

# ---------------------------------------------------------------------------------------------- Slurm
port()
{
    python3 -c 'import socket
with socket.socket() as one:
    one.bind(("127.0.0.1", 0))
    print(one.getsockname()[1])'
}

start_slurm()
{
    host=$(hostname -s)
    mkdir -m 755 munge state spool
    dd if=/dev/urandom of=munge/key bs=1024 count=1 2>/dev/null
    chmod 400 munge/key
    cat >slurm.conf <<EOF
ClusterName=squall
SlurmctldHost=$host(127.0.0.1)
SlurmctldPort=$(port)
SlurmdPort=$(port)
SlurmUser=$(id -un)
SlurmdUser=$(id -un)
AuthType=auth/munge
AuthInfo=socket=$work/munge/socket
CryptoType=crypto/munge
CommunicationParameters=NoCtldInAddrAny,NoInAddrAny
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
MpiDefault=none
ReturnToService=2
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SchedulerParameters=batch_sched_delay=0,sched_interval=1,sched_min_interval=0
SlurmctldPidFile=$work/slurmctld.pid
SlurmdPidFile=$work/slurmd.pid
StateSaveLocation=$work/state
SlurmdSpoolDir=$work/spool
MailProg=/bin/true
NodeName=$host NodeAddr=127.0.0.1 CPUs=$(nproc) State=UNKNOWN
PartitionName=all Nodes=$host Default=YES MaxTime=INFINITE State=UP OverSubscribe=FORCE:4
EOF
    SLURM_CONF=$work/slurm.conf
    export SLURM_CONF
    munged --foreground --force --key-file "$work/munge/key" --socket "$work/munge/socket" --pid-file "$work/munge/pid" \
        --log-file "$work/munge/log" --seed-file "$work/munge/seed" >munged.log 2>&1 &
    daemons=$!
    soon 10 test -S munge/socket || return 1
    slurmctld -D >slurmctld.log 2>&1 &
    daemons="$! $daemons"
    soon 10 scontrol ping || return 1
    slurmd -D >slurmd.log 2>&1 &
    daemons="$! $daemons"
    soon 20 sh -c 'sinfo -h -o %T | grep -q idle'
}

# Have all tasks ended well? One that is queued again would wait for two minutes; what slurmd has ended it does not start
# again in the same second.
ended()
{
    waiting=$(squeue -h -t PENDING -o '%F_%K %r' | sed -n 's/ BeginTime$//p')
    [ -z "$waiting" ] || [ -e hurried ] || { scontrol update JobId="$waiting" StartTime=now+2 && : >hurried; }
    [ "$(scontrol show job 1 | grep -c JobState=COMPLETED)" -eq 2 ]
}

PATH=$PATH:/usr/sbin
if ! command -v slurmctld >/dev/null || ! command -v slurmd >/dev/null || ! command -v munged >/dev/null; then
    skip Slurm 'Slurm is not installed'
elif ! start_slurm; then
    skip Slurm 'the host cannot start it'
    tail -n 3 munged.log slurmctld.log slurmd.log | sed 's/^/     /'
else
    MARK=$work/killed-slurm RESULTS=$work/by-slurm
    squall plan machines.yaml --out by-slurm --shards 2 --export sbatch >jobs.sbatch
    holds 'Slurm takes the jobs' sbatch jobs.sbatch
    holds 'Slurm: they end' soon 60 ended
    joined Slurm by-slurm
    holds 'Slurm: each process of a job takes its own shard' srun -n 2 --overcommit "$squall" run machines.yaml --seed 1..10 \
        --shard auto --record-only --out by-srun
    holds 'their results are merged' squall merge by-srun
    holds 'and both are there' [ "$(ask by-srun/results.sqlite 'SELECT count(*), count(DISTINCT idx) FROM run_cost JOIN shard USING(shard_id)')" = '20|2' ]
fi
# ---------------------------------------------------------------------------------------------- Kubernetes
# Debian has none; conda-forge has.
find_kubernetes()
{
    command -v kube-apiserver >/dev/null && return
    command -v micromamba >/dev/null &&
        micromamba create -y -q -p "$work/conda" -c conda-forge kubernetes-server kubernetes-client etcd >conda.log 2>&1 &&
        PATH=$PATH:$work/conda/bin
}

start_kubernetes()
{
    store=http://127.0.0.1:$(port)
    peers=http://127.0.0.1:$(port)
    door=$(port)
    openssl genrsa -out accounts.key 2048 2>openssl.log
    openssl rsa -in accounts.key -pubout -out accounts.pub 2>>openssl.log
    echo 'own,own,own,system:masters' >tokens.csv
    cat >kube.yaml <<EOF
apiVersion: v1
kind: Config
clusters: [{name: own, cluster: {server: "https://127.0.0.1:$door", insecure-skip-tls-verify: true}}]
users: [{name: own, user: {token: own}}]
contexts: [{name: own, context: {cluster: own, user: own}}]
current-context: own
EOF
    KUBECONFIG=$work/kube.yaml
    export KUBECONFIG
    etcd --data-dir etcd --listen-client-urls "$store" --advertise-client-urls "$store" --listen-peer-urls "$peers" \
        --initial-advertise-peer-urls "$peers" --initial-cluster "default=$peers" >etcd.log 2>&1 &
    daemons="$! $daemons"
    kube-apiserver --etcd-servers="$store" --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --secure-port="$door" \
        --cert-dir=certificates --service-account-key-file=accounts.pub --service-account-signing-key-file=accounts.key \
        --service-account-issuer=https://127.0.0.1 --disable-admission-plugins=ServiceAccount --token-auth-file=tokens.csv \
        --authorization-mode=AlwaysAllow --service-cluster-ip-range=10.96.0.0/24 >kube-apiserver.log 2>&1 &
    daemons="$! $daemons"
    soon 60 kubectl get --raw /readyz || return 1
    kube-controller-manager --kubeconfig="$KUBECONFIG" --secure-port=0 --leader-elect=false --controllers=job-controller \
        >kube-controller-manager.log 2>&1 &
    daemons="$! $daemons"
}

# The job fails, with one pod for each shard.
refused()
{
    ! timeout 60 python3 "$tests/platform/kubelet.py" && [ "$(kubectl get jobs -o 'jsonpath={.items[*].status.failed}')" = 2 ]
}

if ! find_kubernetes; then
    skip Kubernetes 'Kubernetes is not installed'
elif ! start_kubernetes; then
    skip Kubernetes 'the host cannot start it'
    tail -n 3 etcd.log kube-apiserver.log | sed 's/^/     /'
else
    MARK=$work/killed-kubernetes RESULTS=$work/by-kubernetes
    squall plan machines.yaml --out by-kubernetes --shards 2 --export k8s >job.yaml
    holds 'Kubernetes takes the job' kubectl create --validate=strict -f job.yaml
    holds 'Kubernetes: it ends' timeout 120 python3 "$tests/platform/kubelet.py"
    joined Kubernetes by-kubernetes
    kubectl delete job --all >>log 2>&1
    sed 's/machines.yaml/missing.yaml/' job.yaml >refused.yaml
    kubectl create -f refused.yaml >>log 2>&1
    holds 'Kubernetes: what squall refuses is not tried again' refused
fi
cat squall-*.log log 2>/dev/null >"${MACHINES_LOG:-/dev/null}"
finish
