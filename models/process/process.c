/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model `process`: each node is a program of this machine, unmodified, in virtual time.
 *
 * Whatever happens to the node (data, a timer, an answer of the disk) is put where the program will
 * find it, then the program runs until it is quiet, and what it did is read (program.c). In the
 * simulation this takes what the host's processor takes for a message or a timer.
 *
 * WHAT IT PROMISES. The same run for the same seed, program and libraries. The program reaches
 * nothing but the nodes of the scenario and its own folder, and ends when squall ends. What it has
 * not synced is lost in a power loss.
 *
 * WHAT IT DOES NOT. To see what a program does without system calls: the time that it computes, and
 * memory that it shares with others. */
#include "process.h"

#include <stdio.h>
#include <string.h>

static const struct sq_option options[OPTION_COUNT] = {
    [OPTION_COMMAND] = {"command", SQ_OPTION_LIST, NULL, NULL,
                        "the program and its arguments; without a path it is looked for where the "
                        "system has its programs. A word that begins with './' is a file beside "
                        "the scenario"},
    [OPTION_ARGUMENTS] = {"arguments", SQ_OPTION_MAP, "{}", NULL,
                          "further arguments of single nodes, by their names"},
    [OPTION_ENVIRONMENT] = {"environment", SQ_OPTION_MAP, "{}", NULL,
                            "variables of its environment, which is empty but for PATH, HOME, LANG "
                            "and TZ"},
    [OPTION_FILES] = {"files", SQ_OPTION_MAP, "{}", NULL,
                      "names and contents of files that are on each disk from the beginning"},
    [OPTION_PROTOCOL] = {"protocol", SQ_OPTION_CHOICE, "redis", "redis|maelstrom|none",
                         "what clients speak with it; maelstrom: lines of JSON on its standard "
                         "input and output"},
    [OPTION_WORKLOAD] = {"workload", SQ_OPTION_CHOICE, "lin-kv",
                         "lin-kv|txn|broadcast|g-set|g-counter|unique-ids|kafka|echo",
                         "maelstrom: which of its workloads the node knows"},
    [OPTION_SERVICES] = {"services", SQ_OPTION_GROUP, "", NULL,
                         "maelstrom: the group that keeps what nodes put into lin-kv, seq-kv and "
                         "lww-kv, and that counts for lin-tso: any store that does operations of "
                         "several steps"},
    [OPTION_PORT] = {"port", SQ_OPTION_COUNT, "6379", "1..65535", "on which clients find it"},
    [OPTION_CONNECTIONS] = {"connections", SQ_OPTION_COUNT, "50", "1..500",
                            "that clients have to a node; requests beyond that share them"},
    [OPTION_WAIT] = {"wait", SQ_OPTION_COUNT, "0", "0..nodes",
                     "replicas that must have a write before it counts as done (WAIT)"},
    [OPTION_WAIT_TIMEOUT] = {"waitTimeout", SQ_OPTION_DURATION, "1s", "1ms..",
                             "after which too few of them have it, and nobody knows"},
    [OPTION_READS] = {"reads", SQ_OPTION_CHOICE, "primary", "primary|any",
                      "who answers reads: a replica refuses them when they are asked for by GETEX, "
                      "or also answers, with what it has"},
    [OPTION_TELL] = {"tell", SQ_OPTION_LIST, "[]", NULL,
                     "commands for the signal 'tell', as 'REPLICAOF NO ONE'"},
};

static const struct sq_signal signals[] = {
    {"tell", "sends it one of the commands of the option 'tell': the value says which, from 1",
     NULL, NULL},
};

static const struct sq_name names[] = {
    {SQ_NAME_INVARIANT, "process.runs", "no program ends by itself, or stops to answer squall"},
    {SQ_NAME_INVARIANT, "process.echoes", "maelstrom: an echo is what was sent"},
    {SQ_NAME_INVARIANT, "process.replies", "maelstrom: each reply matches its request"},
    {SQ_NAME_COUNTER, "process.calls", "calls of the system that squall has answered"},
    {SQ_NAME_COUNTER, "process.refused",
     "calls that would have left the simulation, and were refused"},
};

static enum sq_status boot(struct sq_env *env)
{
    struct process *process = env->mem->alloc(env, sizeof(*process));
    memset(process, 0, sizeof(*process));
    process->env = env;
    env->state = process;
    if (!disk_restore(process) || !launch_start(process)) {
        return SQ_E_IO;
    }
    if (speaks(process, PROTOCOL_MAELSTROM)) {
        maelstrom_begin(process);
    }
    /* The program has started. program.c reports any later failure under the same name. */
    env->trace->always(env, true, "process.runs", NULL);
    run_until_idle(process);
    return SQ_OK;
}

static void end(struct sq_env *env)
{
    launch_stop(process_of(env));
}

static void deliver(struct sq_env *env, sq_node from, const void *data, size_t size)
{
    if (speaks(process_of(env), PROTOCOL_MAELSTROM)) {
        maelstrom_deliver(process_of(env), data, size);
    } else {
        stream_deliver(process_of(env), from, data, size);
    }
    run_until_idle(process_of(env));
}

static void broken(struct sq_env *env, sq_node peer, enum sq_status how)
{
    stream_broken(process_of(env), peer, how);
    run_until_idle(process_of(env));
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    if (speaks(process_of(env), PROTOCOL_MAELSTROM)) {
        maelstrom_request(process_of(env), request);
    } else if (speaks(process_of(env), PROTOCOL_REDIS)) {
        redis_request(process_of(env), request);
    } else {
        env->call->reply(env, request->reply_to, SQ_E_NOT_SUPPORTED, SQ_NODE_NONE, NULL, 0);
    }
    run_until_idle(process_of(env));
}

static void timer(struct sq_env *env, uint64_t tag)
{
    if (tag == TIMER_SERVICES) {
        maelstrom_services_await(env);
        return;
    }
    process_of(env)->timer = 0;
    run_until_idle(process_of(env));
}

static void on_signal(struct sq_env *env, const char *name, int64_t value)
{
    (void)name;
    redis_tell(process_of(env), value);
    run_until_idle(process_of(env));
}

static const char *refuse(const struct sq_value *values)
{
    static struct executable program;
    return values[OPTION_COMMAND].number == 0
               ? "command: there is none: write 'command: [redis-server]'"
               : executable_find(values[OPTION_COMMAND].text, &program);
}

static uint64_t code(const struct sq_value *values)
{
    return executable_hash(&values[OPTION_COMMAND]);
}

const struct sq_model model_process = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "process",
    .version = "any program",
    .description = "a program of this machine, unmodified, in virtual time",
    .options = options,
    .option_count = OPTION_COUNT,
    .prepare = disk_clean,
    .boot = boot,
    .deliver = deliver,
    .request = request,
    .timer = timer,
    .signal = on_signal,
    .signals = signals,
    .signal_count = sizeof(signals) / sizeof(signals[0]),
    .roles = 1 << SQ_ROLE_NONE | 1 << SQ_ROLE_FOLLOWER | 1 << SQ_ROLE_LEADER,
    .names = names,
    .name_count = sizeof(names) / sizeof(names[0]),
    .steps = 1 << SQ_STEP_READ | 1 << SQ_STEP_WRITE | 1 << SQ_STEP_COMPARE | 1 << SQ_STEP_ADD |
             1 << SQ_STEP_APPEND | 1 << SQ_STEP_LIST | 1 << SQ_STEP_TAKE | 1 << SQ_STEP_INCLUDE |
             1 << SQ_STEP_ID,
    .describe = stream_describe,
    .end = end,
    .broken = broken,
    .refuse = refuse,
    .code = code,
};
