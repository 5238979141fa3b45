/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model `process`: each node is an unmodified program of the host, run in virtual time.
 *
 * Each event of the node (data, a timer, a disk response) is written to the shared memory. The
 * program then runs until it is idle, and squall reads its output (run.c). In virtual time, this
 * costs the simulated host's CPU time for one message or timer, unless the program has its own CPU
 * costs (shm_compute.h).
 *
 * Guarantees: the same seed, program and libraries give the same run. The program reaches only
 * the nodes of the scenario and its own directory, and ends when squall ends. A power loss
 * discards the data that it has not synced.
 *
 * Limits: squall does not see what a program does without system calls, that is, its computation
 * time and its accesses to shared memory. */
#include "sim/process/host/process.h"
#include "sim/process/host/compute.h"
#include "sim/process/host/container.h"
#include "sim/process/host/net/dns.h"
#include "sim/process/host/images.h"
#include "sim/process/host/stack/inspect.h"
#include "sim/process/host/root.h"
#include "sim/process/host/sdk_library.h"
#include "sim/process/deploy/health.h"
#include "sim/process/deploy/log.h"
#include "sim/process/deploy/operate.h"
#include "sim/process/host/watcher.h"
#include "sim/process/protocol/protocol.h"
#include "sim/process/deploy/ready.h"
#include "sim/process/deploy/setup.h"
#include "sim/process/deploy/roles.h"
#include "sim/process/deploy/shell.h"
#include "sim/process/deploy/test_commands.h"
#include "sim/process/deploy/trial.h"
#include "sim/process/arch/timestamp.h"
#include "models/models.h"
#include "sim/host/program/first_boot.h"
#include "sim/host/program/program.h"
#include "sim/host/traffic/traffic.h"
#include "sim/host/program/program_options.h"
#include "sim/host/program/startup.h"
#include "sim/spec/templates.h"

#include <stdio.h>
#include <string.h>

/* "|first|second|...": the choices begin after the first bar. */
static const char protocol_names[] =
#define PROTOCOL(name) "|" #name
#include "sim/process/protocol/protocols.def"
    ;
#define PROTOCOL_CHOICES (&protocol_names[1])

static const struct sq_option options[OPTION_COUNT] = {
    [OPTION_COMMAND] =
        {"command", SQ_OPTION_LIST, "[]", NULL,
         "the program and its arguments. A program name without a path is looked up "
         "in 'programPath', in the system directories, and then in PATH. A command "
         "or argument that begins with './' is relative to the scenario file. With an 'image', the "
         "option is not required, and all paths are those of the container"},
    [OPTION_ARGUMENTS] = {"arguments", SQ_OPTION_MAP, "{}", NULL,
                          "additional arguments for individual nodes, by node name"},
    [OPTION_ENVIRONMENT] =
        {"environment", SQ_OPTION_MAP, "{}", NULL,
         "environment variables. By default, only PATH, HOME, LANG and TZ are "
         "set. With an 'image', the defaults are its ENV, PATH, HOME and HOSTNAME"},
    [OPTION_CPUS] =
        {"cpus", SQ_OPTION_COUNT, "1", "1..64",
         "the number of CPUs that the program sees. Runtimes such as Go and the JVM size their "
         "thread pools by the number of CPUs. If a CPU cost such as 'cpuPerRequest' is set, this "
         "number also limits how many threads can compute at once. The simulated host then gets at "
         "least this many cores"},
    [OPTION_FILES] = {"files", SQ_OPTION_MAP, "{}", NULL,
                      "names and contents of the initial files on each node's disk. With an "
                      "'image', the names are absolute paths, and the files have the mode 0444"},
    [OPTION_REQUIRES] = {"requires", SQ_OPTION_MAP, "{}", NULL,
                         "programs and absolute paths that must be installed, each with the "
                         "package that provides it, such as {postgres: postgresql}. The "
                         "directory of each required program is added to the node's PATH"},
    [OPTION_PROGRAM_PATH] = {"programPath", SQ_OPTION_LIST, "[]", NULL,
                             "directories that are searched for programs first, by squall and in "
                             "the node's PATH. The default is 'system.programPath'"},
#define CONTAINER_OPTION(id, ...) [OPTION_##id] = {__VA_ARGS__},
#include "sim/process/host/container.def"
#define PROTOCOL_OPTION(id, ...) [OPTION_##id] = {__VA_ARGS__},
#include "sim/process/protocol/protocols.def"
#define OPERATE_OPTION(id, ...) [OPTION_##id] = {__VA_ARGS__},
#include "sim/process/deploy/operate.def"
#define COST(id, name, text) [OPTION_COST_##id] = {name, SQ_OPTION_DURATION, "0s", "0s..1s", text},
#include "sim/spec/program_cost.def"
};

static const struct sq_signal signals[] = {
#define PROTOCOL_SIGNAL(...) {__VA_ARGS__},
#include "sim/process/protocol/protocols.def"
};

static const struct sq_name names[] = {
    {SQ_NAME_INVARIANT, "process.runs", "no program exits or crashes unexpectedly"},
    {SQ_NAME_INVARIANT, "process.agrees",
     "at the end of the run, the command in the option 'compare' prints the same output on all "
     "nodes of its group"},
    {SQ_NAME_INVARIANT, SPEC_TEMPLATES_CHECK,
     "every command of an Antithesis test template exits with status 0"},
    {SQ_NAME_PROBE, "process.expected-exit",
     "a program exited as the option 'expectedExit' allows, or for lack of memory"},
    {SQ_NAME_PROBE, "process.allocation-failed", "a memory fault made an allocation fail"},
    {SQ_NAME_PROBE, "process.oom-kill", "a memory fault killed a process"},
    {SQ_NAME_PROBE, "process.joined", "a spare node joined its cluster and became ready"},
    {SQ_NAME_PROBE, "process.left", "a node left its cluster and stopped"},
#define PROTOCOL_NAME(...) {__VA_ARGS__},
#include "sim/process/protocol/protocols.def"
    {SQ_NAME_COUNTER, "process.calls", "system calls that squall simulated"},
    {SQ_NAME_COUNTER, "process.refused",
     "system calls that were refused because they would reach outside the simulation"},
};

static const struct process_hooks hooks = {
    .on_output = log_write,
    .on_process_end = log_flush,
    .on_exit = operate_exit,
    .on_console = protocol_console_received,
    .on_client_data = connection_received,
    .on_client_close = connection_closed,
};

static enum sq_status boot(struct sq_env *env)
{
    static const struct protocol_ops no_clients = {.name = "setup"};
    struct process *process = env->mem->alloc(env, sizeof(*process));
    memset(process, 0, sizeof(*process));
    program_options_expand(env);
    process->env = env;
    process->pauses = program_pauses(env);
    process->protocol = startup_is_setup(env) ? &no_clients : protocol_of(env);
    process->hooks = &hooks;
    process->has_console = process->protocol->transport == TRANSPORT_STDIO;
    process->is_client = process->protocol->spawns_command;
    process->read_roles = process->protocol->read_log;
    process->prepare = process->protocol->prepare;
    env->state = process;
    operate_begin(process);
    if (first_boot_is_trial(env)) {
        trial_begin(process);
    }
    if (!setup_disk(process)) {
        return SQ_E_IO;
    }
    test_commands_find(process);
    launch_begin(process);
    dns_configure(process);
    timestamp_disable();
    if (startup_is_setup(env)) {
        setup_start(process);
    } else {
        compute_begin(process);
        if (!process->is_client) {
            launch_main(process);
        }
        health_begin(process);
        ready_begin(process);
        roles_begin(process);
    }
    tcp_begin(process);
    if (process->protocol->start != NULL) {
        process->protocol->start(process);
    }
    /* The program has started. run.c reports any later failure under the same name. */
    env->trace->always(env, true, "process.runs", NULL);
    run_until_idle(process);
    return SQ_OK;
}

static void end(struct sq_env *env)
{
    if (run_watcher != NULL) {
        run_watcher->on_kill(process_of(env));
    }
    operate_end(env);
    if (process_of(env)->shm != NULL) {
        timestamp_restore();
    }
    inspect_release(process_of(env));
    launch_stop(process_of(env));
}

static void deliver(struct sq_env *env, sq_node from, const void *data, size_t size)
{
    struct process *process = process_of(env);
    (void)from;
    if (process->protocol->deliver != NULL) {
        process->protocol->deliver(process, data, size);
    }
    run_until_idle(process);
}

/* With this callback, a protocol's next message to the peer opens a new connection. */
static void broken(struct sq_env *env, sq_node peer, enum sq_status how)
{
    (void)env, (void)peer, (void)how;
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    struct process *process = process_of(env);
    if (process->protocol->request != NULL) {
        traffic_set_request(env, request);
        process->protocol->request(process, request);
        traffic_set_request(env, NULL);
    } else {
        env->call->reply(env, request->reply_to, SQ_E_NOT_SUPPORTED, SQ_NODE_NONE, NULL, 0);
    }
    run_after_handler(process);
}

static void timer(struct sq_env *env, uint64_t tag)
{
    struct process *process = process_of(env);
    if (tag == TIMER_PROGRAM) {
        /* This may be an older timer, which was already queued when it was cancelled. */
        if (process->timer != 0) {
            env->clock->cancel(env, process->timer);
        }
        process->timer = 0;
        run_at_timer(process);
    } else if (tag == TIMER_SHELL) {
        shell_expire(process);
        run_until_idle(process);
    } else if (tag == TIMER_SHARED) {
        run_until_idle(process);
    } else if (tag == TIMER_DNS) {
        dns_expire(process);
        run_until_idle(process);
    } else if (tag == TIMER_HEALTH) {
        health_probe(process);
        run_until_idle(process);
    } else if (tag == TIMER_ROLE) {
        roles_probe(process);
        run_until_idle(process);
    } else if (process->protocol->timer != NULL) {
        process->protocol->timer(process, tag);
    }
}

static void on_signal(struct sq_env *env, const char *name, int64_t value)
{
    (void)name;
    protocol_signal(process_of(env), value);
    run_until_idle(process_of(env));
}

const char *models_check_program_options(const struct sq_value *values)
{
    const char *wrong = container_check_options(values);
    wrong = wrong != NULL ? wrong : root_check_options(values);
    wrong = wrong != NULL ? wrong : operate_check_options(values);
    return wrong != NULL ? wrong : protocol_refuse(values);
}

static const char *refuse(const struct sq_value *values)
{
    const char *missing = root_refuse(values);
    missing = missing != NULL ? missing : operate_refuse(values);
    missing = missing != NULL ? missing : health_refuse_image(values);
    missing = missing != NULL ? missing : setup_refuse(values);
    missing = missing != NULL ? missing : protocol_refuse(values);
    missing = missing != NULL ? missing : container_refuse(values);
    if (missing == NULL && values[OPTION_IMAGE].text[0] != '\0') {
        (void)sdk_library_pack();
    }
    return missing != NULL ? missing
                           : executable_refuse(values, "command", &values[OPTION_COMMAND]);
}

static uint64_t code(const struct sq_value *values)
{
    /* The factor keeps two equal commands from cancelling each other. */
    const uint64_t programs = executable_hash(values, &values[OPTION_COMMAND]) ^
                              3 * executable_hash(values, &values[OPTION_UPGRADE]);
    const uint64_t hash = images_hash(values, setup_hash(values, programs));
    return values[OPTION_IMAGE].text[0] != '\0' ? sdk_library_hash(hash) : hash;
}

const struct sq_model model_process = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "process",
    .version = "any program",
    .description = "an unmodified Linux program, run in virtual time",
    .options = options,
    .option_count = OPTION_COUNT,
    .boot = boot,
    .deliver = deliver,
    .request = request,
    .timer = timer,
    .signal = on_signal,
    .signals = signals,
    .signal_count = sizeof(signals) / sizeof(signals[0]),
    .roles =
        1 << SQ_ROLE_NONE | 1 << SQ_ROLE_FOLLOWER | 1 << SQ_ROLE_CANDIDATE | 1 << SQ_ROLE_LEADER,
    .names = names,
    .name_count = sizeof(names) / sizeof(names[0]),
    .steps = 1 << SQ_STEP_READ | 1 << SQ_STEP_WRITE | 1 << SQ_STEP_COMPARE | 1 << SQ_STEP_ADD |
             1 << SQ_STEP_APPEND | 1 << SQ_STEP_LIST | 1 << SQ_STEP_TAKE | 1 << SQ_STEP_INCLUDE |
             1 << SQ_STEP_ID | SQ_REVISION_STEPS | SQ_LEASE_STEPS,
    .describe = tcp_describe,
    .end = end,
    .broken = broken,
    .refuse = refuse,
    .code = code,
};
