#!/bin/bash
# Written CPU costs and slowdowns that have no effect, in plugins, built-in models and programs.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

idle()
{
    echo "[claims(\"interference\") | select(.topic == \"no-cpu-cost\" and (.name | contains(\":\"))) | [.name, .status]] == [$1]"
}
# doubted|warned SUBJECT [OPTION...]
doubted()
{
    expect_outcome 3 "$(idle "[\"no-cpu-cost: $1\", 3]")" -- run "${@:2}"
}
warned()
{
    expect_outcome 0 "$(idle "[\"no-cpu-cost: $1\", 0]")" -- run "${@:2}"
}
trusted()
{
    expect_outcome 0 "$(idle '')" -- run "$@"
}
latency='--set=thresholds={latency: ["p(50) < 5s"]}'
slow='--set=faults=[{name: slow, kind: StressChaos, action: cpu, slowdown: 3, mode: all, at: 1s, duration: 1s}]'

# ---------------------------------------------------------------------------------------------- a plugin, and each question
cat >store.c <<'END'
#include "squall.h"
static uint64_t values[10];
static void request(struct sq_env *env, const struct sq_request *request)
{
    struct sq_kv_request operation;
    if (!sq_kv_decode(request->data, request->size, &operation)) return;
    if (operation.kind == SQ_KV_UPDATE) values[operation.key] = operation.value;
    const struct sq_kv_reply reply = {values[operation.key]};
    if (CHARGES) env->cpu->charge(env, 1, 0);
    env->call->reply(env, request->reply_to, SQ_OK, SQ_NODE_NONE, &reply, sizeof(reply));
}
static enum sq_status boot(struct sq_env *env) { return SQ_OK; }
static const struct sq_model model = {
    .abi_version = SQ_ABI_VERSION, .size = sizeof(model), .name = "store", .version = "1", .boot = boot, .request = request};
const struct sq_model *squall_plugin_v1(void) { return &model; }
END
plugin -DCHARGES=0 -o free.so store.c
plugin -DCHARGES=1 -o paying.so store.c
scenario s.yaml <<'END'
time: {warmup: 0s, limit: 20s}
system: {model: ./free.so, nodes: 1, host: {cpu: {perOperation: 2ms}}}
load: {users: {rate: 50/s, workload: {recordCount: 10}}}
faults: [{name: spike, kind: LoadChaos, factor: 200%, at: 4s, duration: 2s}]
seeds: 1..2
END
for question in 'metastability={within: 5s, for: 2s}' 'checks=[{eventually: {predicate: goodput >= 0.9 * baseline, within: 5s}}]' \
    "${latency#--set=}" 'thresholds={goodput: ["rate > 10/s"]}' checks=null 'checks=[always: no-lost-acked-write]'; do
    doubted main.perOperation --set "$question"
    trusted --set "$question" --set system.model=./paying.so
done
doubted main.perOperation --set faults=null \
    --set 'load.users={stages: [{duration: 2s, target: 99/s}, {duration: 2s, target: 50/s}, {duration: 9s, target: 50/s}], workload: {recordCount: 10}}'
warned main.perOperation --set faults=null
warned main.perOperation --set 'checks=[always: no-lost-acked-write]' --set 'faults=[{name: stall, kind: NodeChaos, action: pause, at: 4s, duration: 1s}]'
warned main.perOperation --set 'accept=["no-cpu-cost: main.perOperation"]'
expect_outcome 99 -- run --set 'thresholds={latency: ["p(50) < 1us"]}'
trusted --set system.host.cpu.perOperation=0s --set system.host.cpu.perMessage=2ms
doubted main.perTimer --set system.model=./paying.so --set system.host.cpu.perTimer=1ms

doubted faults.slow "$slow" "$latency" --set system.host=null
warned faults.slow "$slow" "$latency" --set system.host=null --set 'regression={loads: [users]}'
doubted faults.slow "$slow" "$latency" --set system.host=null --set 'regression={faults: [slow]}'
trusted "$slow" "$latency" --set system.host=null --set system.model=./paying.so
trusted "$slow" "$latency" --set system.host.cpu.perOperation=0s --set system.host.cpu.perMessage=50us

# A worker that keeps the only core makes requests wait where the plugin cannot reject them.
cat >queue.c <<'END'
#include "squall.h"
static unsigned queued;
static struct sq_reply_to callers[8];
static sq_fiber worker;
static void work(struct sq_env *env, void *argument)
{
    for (;;) {
        while (queued == 0) env->fiber->park(env);
        env->cpu->work(env, 10000000);
        env->call->reply(env, callers[0], SQ_OK, SQ_NODE_NONE, &(struct sq_kv_reply){0}, sizeof(struct sq_kv_reply));
        memmove(callers, callers + 1, --queued * sizeof(*callers));
    }
}
static void request(struct sq_env *env, const struct sq_request *request)
{
    if (queued == 8) return env->call->reply(env, request->reply_to, SQ_E_OVERLOADED, SQ_NODE_NONE, NULL, 0);
    callers[queued++] = request->reply_to;
    env->fiber->unpark(env, worker);
}
static enum sq_status boot(struct sq_env *env) { worker = env->fiber->spawn(env, work, NULL); return SQ_OK; }
static const struct sq_model model = {
    .abi_version = SQ_ABI_VERSION, .size = sizeof(model), .name = "queue", .version = "1", .boot = boot, .request = request};
const struct sq_model *squall_plugin_v1(void) { return &model; }
END
plugin -o queue.so queue.c
queue=(--set system.model=./queue.so --set system.host=null --set faults.spike.factor=300%)
starved='.answer.text | contains("host.cores")'
expect_outcome 99 "$starved" -- run "${queue[@]}" --set 'thresholds={latency: ["max < 200ms"]}'
expect_outcome 0 -- run "${queue[@]}" --set system.host.cores=2 --set 'thresholds={latency: ["max < 200ms"]}'
expect_outcome 99 "$starved | not" -- run "${queue[@]}" --set system.host.cores=2 --set 'thresholds={latency: ["max < 20ms"]}'

# ---------------------------------------------------------------------------------------------- built-in models, groups and sweeps
doubted main.perOperation --set system.model=server
trusted --set system.model=primary-backup --set system.nodes=3
# A sweep's other configuration excuses only a model that has a service time of its own.
echo 'sweep: {system.model: [server, ./paying.so]}' >>s.yaml
trusted
sed -i '/^sweep/s/server/.\/free.so/' s.yaml
doubted main.perOperation
scenario s.yaml <<'END'
time: {warmup: 0s, limit: 3s}
system:
  host: {cpu: {perOperation: 2ms}}
  groups: [{name: a, model: ./paying.so, nodes: 1}, {name: b, model: ./free.so, nodes: 1}]
load: {a: {rate: 20/s, target: a, workload: {recordCount: 10}}, b: {rate: 20/s, target: b, workload: {recordCount: 10}}}
seeds: 1
END
trusted "$latency" "$slow"
doubted b.perOperation "$latency" --set system.groups.b.host.cpu.perOperation=3ms
doubted faults.slow "$latency" "${slow/mode: all/selector: {group: b\}}"

# ---------------------------------------------------------------------------------------------- programs
if ! has_programs; then
    finish
    exit
fi
compile -o helper "$root/tests/cli/interference/helper.c"
scenario s.yaml <<'END'
time: {warmup: 0s, limit: 3s}
system: {model: process, nodes: 1, options: {protocol: http, port: 8080, command: [./helper, http, 0, 0], ready: {port: 8080}}}
load: {users: {rate: 20/s}}
seeds: 1
END
doubted faults.slow "$slow" "$latency"
doubted faults.slow "${slow/action: cpu, slowdown: 3/action: capacity, factor: 20%}"
trusted "$slow" "$latency" --set system.options.cpuPerRequest=1ms
trusted "$slow" "$latency" --set system.cpuTime=measured
trusted "$latency" --set 'faultMix={add: [slow-cpu]}' --set time.limit=30s --set 'accept=[untested-fault]'
doubted main.perOperation "$latency" --set system.host.cpu.perOperation=2ms
doubted main.cpuPerProcess "$latency" --set system.options.cpuPerProcess=2ms --set system.options.cpuPerRequest=1ms

finish
