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
#include "sim/process/host/stack/deadlock.h"
#include "sim/process/host/stack/inspect.h"
#include "sim/process/host/net/unix_bridge.h"
#include "sim/process/host/root.h"
#include "sim/process/host/sdk_library.h"
#include "sim/process/deploy/health.h"
#include "sim/process/deploy/hooks.h"
#include "sim/process/deploy/log.h"
#include "sim/process/deploy/operate.h"
#include "sim/process/host/watcher.h"
#include "sim/process/protocol/kubelet.h"
#include "sim/process/protocol/protocol.h"
#include "sim/process/host/net/tls.h"
#include "sim/host/program/request_window.h"
#include "sim/process/deploy/ready.h"
#include "sim/process/deploy/setup.h"
#include "sim/process/deploy/roles.h"
#include "sim/process/deploy/shell.h"
#include "sim/process/deploy/test_commands.h"
#include "sim/process/deploy/trial.h"
#include "sim/process/arch/timestamp.h"
#include "models/models.h"
#include "sim/base/probe_name.h"
#include "sim/host/program/first_boot.h"
#include "sim/host/program/program.h"
#include "sim/host/traffic/traffic.h"
#include "sim/host/program/program_options.h"
#include "sim/host/program/startup.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/replicas.h"
#include "sim/spec/templates.h"

#include <string.h>

static const struct sq_signal signals[] = {
#define PROTOCOL_SIGNAL(...) {__VA_ARGS__},
#include "sim/spec/protocols.def"
};

static const struct sq_name names[] = {
    {SQ_NAME_INVARIANT, SPEC_RUNS_CHECK, "no program exits or crashes unexpectedly"},
    {SQ_NAME_INVARIANT, SPEC_AGREES_CHECK,
     "at the end of the run, the command in the option 'compare' prints the same output on all "
     "nodes of its group"},
    {SQ_NAME_INVARIANT, SPEC_REPLICAS_CHECK,
     "at the end of the run, each member of a replicated store holds the final data of its shard"},
    {SQ_NAME_INVARIANT, SPEC_FAILOVER_CHECK,
     "when the leader stays down at the end of the run, another member takes over. If 'checks' "
     "lists it, every seed tests that"},
    {SQ_NAME_INVARIANT, SPEC_TEMPLATES_CHECK,
     "every command of an Antithesis test template exits with status 0"},
    {SQ_NAME_PROBE, "process.expected-exit",
     "a program exited as the option 'expectedExit' allows, or for lack of memory"},
    {SQ_NAME_PROBE, "process.allocation-failed", "a memory fault made an allocation fail"},
    {SQ_NAME_PROBE, "process.oom-kill", "a memory fault killed a process"},
    {SQ_NAME_PROBE, PROBE_NAME_WATCHDOG, "/dev/watchdog expired and reset its node"},
    {SQ_NAME_PROBE, "process.joined", "a spare node joined its cluster and became ready"},
    {SQ_NAME_PROBE, "process.left", "a node left its cluster and stopped"},
#define PROTOCOL_NAME(...) {__VA_ARGS__},
#include "sim/spec/protocols.def"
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
    .on_client_failure = connection_failed,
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
    kubelet_begin(process);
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
        if (!program_is_in_pod(env)) {
            hooks_after_start(process);
            health_begin(process);
            ready_begin(process);
        }
        roles_begin(process);
    }
    tcp_begin(process);
    if (process->protocol->start != NULL) {
        process->protocol->start(process);
    }
    /* The program has started. run.c reports any later failure under the same name. */
    env->trace->always(env, true, SPEC_RUNS_CHECK, NULL);
    run_until_idle(process);
    return SQ_OK;
}

static void end(struct sq_env *env)
{
    if (run_watcher != NULL) {
        run_watcher->on_kill(process_of(env));
    }
    deadlock_check(process_of(env));
    operate_end(env);
    if (process_of(env)->shm != NULL) {
        timestamp_restore();
    }
    inspect_release(process_of(env));
    unix_bridge_end(process_of(env));
    tls_release_all(process_of(env));
    launch_stop(process_of(env));
}

static void deliver(struct sq_env *env, sq_node, const void *data, size_t size)
{
    struct process *process = process_of(env);
    if (process->protocol->deliver != NULL) {
        process->protocol->deliver(process, data, size);
    }
    run_until_idle(process);
}

/* With this callback, a protocol's next message to the peer opens a new connection. */
static void broken(struct sq_env *, sq_node, enum sq_status)
{
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    struct process *process = process_of(env);
    process->client_round_trip_ns = request_round_trip_ns(env);
    traffic_set_request(env, request);
    protocol_request(process, request);
    traffic_set_request(env, NULL);
    process->client_round_trip_ns = 0;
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
    } else if (tag == TIMER_TIMEOUT) {
        connection_on_timer(process);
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

static void on_signal(struct sq_env *env, const char *, int64_t value)
{
    protocol_signal(process_of(env), value);
    run_until_idle(process_of(env));
}

const char *models_check_program(const struct spec_program *options)
{
    const char *wrong = container_check_options(options);
    wrong = wrong != NULL ? wrong : root_check_options(options);
    wrong = wrong != NULL ? wrong : operate_check_options(options);
    return wrong != NULL ? wrong : protocol_refuse(options);
}

const char *models_check_volumes(const struct spec_program *one, const struct spec_program *other)
{
    return root_check_volumes(one, other);
}

const char *models_refuse_program(const struct spec_program *options)
{
    const char *missing = root_refuse(options);
    missing = missing != NULL ? missing : operate_refuse(options);
    missing = missing != NULL ? missing : health_refuse_image(options);
    missing = missing != NULL ? missing : setup_refuse(options);
    missing = missing != NULL ? missing : protocol_refuse(options);
    missing = missing != NULL ? missing : tls_refuse(options);
    missing = missing != NULL ? missing : container_refuse(options);
    if (missing == NULL && spec_has_image(options)) {
        (void)sdk_library_pack();
    }
    return missing != NULL ? missing : executable_refuse(options, "command", options->command);
}

uint64_t models_hash_program(const struct spec_program *options)
{
    /* The factor keeps two equal commands from cancelling each other. */
    const uint64_t programs =
        executable_hash(options, options->command) ^ 3 * executable_hash(options, options->upgrade);
    uint64_t hash = images_hash(options, setup_hash(options, programs));
    hash =
        options->tls_certificate[0] != '\0' ? elf_deps_hash(options->tls_certificate, hash) : hash;
    return spec_has_image(options) ? sdk_library_hash(hash) : hash;
}

const struct sq_model model_process = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "process",
    .version = "any program",
    .description = "an unmodified Linux program, run in virtual time",
    .options = spec_program_options,
    .option_count = SPEC_PROGRAM_OPTIONS,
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
};
