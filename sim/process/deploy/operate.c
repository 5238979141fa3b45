/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/pod/pod_action.h"
#include "sim/host/program/log_topic.h"
#include "sim/process/deploy/operate.h"
#include "sim/host/program/program_load.h"
#include "sim/process/deploy/hooks.h"
#include "sim/process/deploy/log.h"
#include "sim/process/deploy/log_checks.h"
#include "sim/process/deploy/pattern.h"
#include "sim/process/deploy/ready.h"
#include "sim/process/deploy/session.h"
#include "sim/process/deploy/shell.h"
#include "sim/process/deploy/trial.h"
#include "sim/process/host/blame.h"
#include "sim/process/host/container.h"
#include "sim/process/host/net/hosts.h"
#include "sim/process/host/stack/deadlock.h"
#include "sim/process/host/stack/inspect.h"
#include "sim/process/host/memory.h"
#include "sim/process/host/spawn.h"
#include "sim/host/program/first_boot.h"
#include "sim/host/program/healing.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/program.h"
#include "sim/host/program/services.h"
#include "sim/spec/check_kind.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/wait.h>

#define OPEN_FILES_MIN 32

/* ---------------------------------------------------------------------------------- validation */

const char *operate_refuse(const struct spec_program *options)
{
    struct rlimit limit = {0, 0};
    if (getrlimit(RLIMIT_NOFILE, &limit) == 0 && limit.rlim_max < (rlim_t)options->open_files) {
        return "'openFiles' exceeds the limit of this machine: raise 'ulimit -Hn'";
    }
    const char *wrong = executable_refuse(options, "upgrade", options->upgrade);
    return wrong != NULL ? wrong : operate_check_options(options);
}

const char *operate_check_options(const struct spec_program *options)
{
    if (options->open_files > 0 && options->open_files < OPEN_FILES_MIN) {
        return "'openFiles' must be at least 32, or 0 for the default";
    }
    const char *wrong = hooks_check_options(options);
    return wrong != NULL ? wrong : trial_refuse(options);
}

/* ------------------------------------------------------------------------------------ commands */

static void print_event(struct process *process, const char *label, const char *event)
{
    char line[512];
    (void)snprintf(line, sizeof(line), "[%.64s] %.400s", label, event);
    program_print(process->env, line);
}

static const char *label_of(const struct operator_job *job)
{
    return job->command != NULL ? job->command : "compare";
}

static void on_job_done(struct process *process, void *context, const struct shell_result *result)
{
    struct operator_job *job = context;
    print_event(process, label_of(job), result->failure != NULL ? result->failure : "succeeded");
    job->has_timed_out = result->has_timed_out;
    job->is_unstarted = result->is_unstarted;
    if (job->check != NULL && result->excuse != NULL) {
        job->is_unstarted = true; /* the check is then reported as not done */
        operator_job_done(job, result->excuse, result->tail, strlen(result->tail));
    } else if (job->check != NULL && result->failure != NULL && !result->is_unstarted) {
        operator_job_done(job, result->ending, result->tail, strlen(result->tail));
    } else {
        operator_job_done(job, result->failure, result->output, result->size);
    }
}

static void run_job(struct sq_env *env, void *argument)
{
    struct process *process = process_of(env);
    struct operator_job *job = argument;
    const char *command = job->check != NULL ? job->text
                          : job->command != NULL
                              ? spec_find_entry(program_options(env)->commands, job->command)
                              : program_options(env)->compare;
    SHM_ASSERT(command != NULL);
    print_event(process, label_of(job), "started");
    shell_start(process, &(struct shell_options){.command = command,
                                                 .label = label_of(job),
                                                 .collects = job->command == NULL,
                                                 .variables = job->variables,
                                                 .on_done = on_job_done,
                                                 .context = job});
    run_until_idle(process);
}

/* ----------------------------------------------------------------------------- stops and exits */

static void send_stop_signal(struct process *process)
{
    struct sq_env *env = process->env;
    char event[32];
    if (operator_has_stop_hooks(env)) {
        operator_on_hooks_done(env);
    }
    const char *name = sigabbrev_np(process->stop_signal);
    (void)snprintf(event, sizeof(event), "sending SIG%s", name != NULL ? name : "RT");
    print_event(process, "squall", event);
    if (!launch_signal(process, process->shm->main_pid, process->stop_signal)) {
        env->fiber->exit(env); /* the node has no main program */
    }
}

/* A hook may stop the program itself, so the stop is orderly from here on. */
void operate_stop(struct sq_env *env, void *)
{
    struct process *process = process_of(env);
    deadlock_check(process);
    process->stop_signal = container_stop_signal(program_options(env));
    hooks_before_stop(process, send_stop_signal);
    run_until_idle(process);
}

void operate_read_line(struct process *process, const char *line)
{
    const struct spec_entries exits = program_options(process->env)->expected_exit;
    for (uint32_t i = 0; i < exits.count && !process->has_announced_exit; i++) {
        process->has_announced_exit =
            exits.items[i].kind == SPEC_EXIT_LOG && pattern_matches(exits.items[i].text, line);
    }
}

static bool matches_exit(const struct process *process, const struct spec_entry *entry, int status)
{
    switch ((enum spec_exit)entry->kind) {
    case SPEC_EXIT_STATUS:
        return entry->number == status;
    case SPEC_EXIT_LOG:
        return process->has_announced_exit;
    case SPEC_EXIT_AFTER:
        return entry->number == SPEC_CAUSE_DISK_ERROR ? operator_has_disk_error(process->env)
                                                      : memory_was_exhausted(process);
    }
    abort();
}

/* Each key of `expectedExit` must have a value that matches. */
static bool is_expected(const struct process *process, int status)
{
    const struct spec_entries exits = program_options(process->env)->expected_exit;
    uint32_t listed = 0;
    uint32_t matched = 0;
    for (uint32_t i = 0; i < exits.count; i++) {
        const struct spec_entry *entry = &exits.items[i];
        listed |= 1U << entry->kind;
        matched |= matches_exit(process, entry, status) ? 1U << entry->kind : 0;
    }
    return listed != 0 && matched == listed;
}

static struct signature sign_exit(struct process *process)
{
    const char *refusal = process->has_status ? blame_exit(process) : NULL;
    if (refusal != NULL) {
        return program_sign_refusal(process->end, refusal);
    }
    char phrase[sizeof(process->end) + sizeof(PHRASE_STOPPING)];
    struct signature_program program = process->has_status
                                           ? spawn_sign_status(process->end_status, process->end)
                                           : (struct signature_program){.phrase = process->end};
    (void)snprintf(phrase, sizeof(phrase), "%s%s", program.phrase,
                   process->stop_signal != 0 ? PHRASE_STOPPING : "");
    program.phrase = phrase;
    const char *uncaught = log_uncaught_line(process);
    program.error = uncaught != NULL ? uncaught : log_fatal_line(process);
    program.last_line = log_last_line(process);
    const struct signature *report = log_fatal_report(process); /* one failure with the exit */
    return report != NULL ? *report : signature_of_program(&program);
}

/* Only a job gets another try after a crash. */
static bool can_retry(const struct process *process, int status)
{
    return lifecycle_can_retry(process->env) && (spec_is_job(program_options(process->env)) ||
                                                 !process->has_status || !healing_is_crash(status));
}

static const char *hint_for(const struct process *process, int status)
{
    struct sq_env *env = process->env;
    const char *hint = lifecycle_hint(env);
    const bool is_healable = process->has_status && process->stop_signal == 0 &&
                             healing_could_cover(env, status) && !healing_covers(env, status) &&
                             !lifecycle_can_retry(env);
    /* A restarted program that depends on no other has probably met damaged files, and will again.
     */
    const bool will_recur = env->incarnation > 1 && !services_has_called_others(env);
    return is_healable && !will_recur && hint[0] == '\0'
               ? " (to let its restart policy cover that, write 'system.healedExits: tolerate')"
               : hint;
}

static void describe_exit(struct process *process, const char *cause, char *text, size_t size)
{
    const char *uncaught = log_uncaught_line(process);
    const char *fatal = uncaught != NULL ? uncaught : log_fatal_line(process);
    char name[READY_NAME_SIZE];
    ready_name_waiter(process->env, name, sizeof(name));
    (void)snprintf(text, size, "%s %s%s%s%s%s%s; its last output: %s", name, process->end,
                   process->stop_signal != 0 ? PHRASE_STOPPING : "", cause,
                   hint_for(process, process->end_status & ~WCOREFLAG),
                   fatal != NULL ? "; its error: " : "", fatal != NULL ? fatal : "",
                   log_last_line(process));
}

/* Docker ignores the status of a container that it replaces, and so does that case of an outage
 * test. A crash still fails. */
static bool is_replaced(const struct process *process, int status)
{
    return process->stop_signal != 0 && process->has_status && !healing_is_crash(status) &&
           operator_tests_recreation(process->env);
}

/* The kubelet handles any exit. Only a crash or one of squall's refusals is a violation. */
[[noreturn]] static void exit_container(struct process *process)
{
    struct sq_env *env = process->env;
    const int status = process->end_status & ~WCOREFLAG;
    const int signal = process->stop_signal;
    char text[512];
    log_flush(process, 0);
    const bool is_orderly = signal != 0 && (status == W_EXITCODE(0, signal) ||
                                            status == W_EXITCODE(SIGNAL_STATUS + signal, 0));
    const bool is_correct =
        process->has_status && (status == 0 || is_orderly || is_expected(process, status) ||
                                memory_explains_exit(process, status) ||
                                (!healing_is_crash(status) && blame_exit(process) == NULL &&
                                 log_fatal_report(process) == NULL));
    (void)snprintf(text, sizeof(text), "[squall] the program %s%s", process->end,
                   memory_cause(process));
    log_topic_print(env, LOG_EXIT, text);
    describe_exit(process, memory_cause(process), text, sizeof(text));
    if (!is_correct) {
        (void)inspect_blame_crash(process);
    }
    const struct lifecycle_failure failure = {text, sign_exit(process)};
    pod_on_exit(env, status, &failure, !is_correct);
    if (is_correct) {
        operator_expected_exit(env);
    }
    program_fail(env, text, failure.signature);
}

void operate_exit(struct process *process)
{
    SHM_ASSERT(process->end[0] != '\0');
    if (program_is_in_pod(process->env)) {
        exit_container(process);
    }
    struct sq_env *env = process->env;
    const int status = process->end_status & ~WCOREFLAG;
    const int signal = process->stop_signal;
    char text[512];
    log_flush(process, 0);
    if (process->has_status && status == 0) {
        lifecycle_on_zero_status(env);
    }
    const bool is_orderly = signal != 0 && (status == 0 || status == W_EXITCODE(0, signal) ||
                                            status == W_EXITCODE(SIGNAL_STATUS + signal, 0));
    const bool is_completed = signal == 0 && process->has_status &&
                              (status == 0 || lifecycle_ignores_status(env)) &&
                              lifecycle_can_complete(env) && !operator_is_leaving(env);
    const bool is_correct = is_orderly || is_expected(process, status) ||
                            is_replaced(process, status) ||
                            (status == 0 && operator_is_leaving(env)) ||
                            (process->has_status && memory_explains_exit(process, status));
    const char *cause = memory_cause(process);
    (void)snprintf(text, sizeof(text), "[squall] the program %s%s%s", process->end, cause,
                   is_completed                ? ", and has completed"
                   : is_correct && !is_orderly ? ", as expected"
                                               : "");
    log_topic_print(env, LOG_EXIT, text);
    describe_exit(process, cause, text, sizeof(text));
    const bool is_healed = signal == 0 && process->has_status && healing_covers(env, status);
    if (is_completed || (is_healed && status == 0 && !is_correct)) {
        healing_on_success(env, is_completed);
    }
    if (!is_correct && !is_completed && (!is_healed || can_retry(process, status))) {
        (void)inspect_blame_crash(process);
    }
    if (signal != 0 && first_boot_is_trial(env)) {
        trial_end(process, is_orderly);
    } else if (signal != 0) { /* the fault restarts the node, however the program has ended */
        if (is_correct) {
            env->trace->always(env, true, SPEC_RUNS_CHECK, text);
        } else {
            program_violate(env, text, sign_exit(process));
        }
        if (is_orderly && signal != SIGKILL) {
            operator_on_orderly_exit(env);
        }
        env->fiber->exit(env);
    } else if (is_completed) {
        lifecycle_complete(env);
    } else if (is_correct) {
        env->trace->sometimes(env, "process.expected-exit");
        if (process->has_status && status == 0) {
            services_on_completion(env, true);
        }
        operator_expected_exit(env);
    } else if (can_retry(process, status)) {
        lifecycle_retry(env, &(struct lifecycle_failure){text, sign_exit(process)});
    } else if (is_healed) {
        healing_restart(env, status, &(struct lifecycle_failure){text, sign_exit(process)});
    } else if (process->has_status && !healing_is_crash(status) && lifecycle_give_up(env)) {
        operator_expected_exit(env);
    } else {
        lifecycle_on_failure(env);
        program_fail(env, text, sign_exit(process));
    }
    abort();
}

void operate_end(struct sq_env *env)
{
    log_end(process_of(env));
    shell_end(process_of(env));
}

static void finish(struct sq_env *env)
{
    deadlock_finish(process_of(env));
    operate_end(env);
}

static void renew_streams(struct sq_env *env, uint64_t chance)
{
    if (env->state != NULL && process_of(env)->shm != NULL) {
        process_of(env)->shm->sched_rng ^= shm_random(&chance);
        process_of(env)->shm->entropy ^= shm_random(&chance);
    }
}

static void refresh(struct sq_env *env)
{
    if (env->state != NULL && process_of(env)->shm != NULL) {
        launch_update_addresses(process_of(env));
        hosts_update(process_of(env));
    }
}

void operate_begin(struct process *process)
{
    SHM_ASSERT(process->stalls == NULL);
    static const struct operator_ops ops = {.stop = operate_stop,
                                            .run = run_job,
                                            .finish = finish,
                                            .refresh = refresh,
                                            .renew_streams = renew_streams,
                                            .readiness = ready_observe,
                                            .report_unready = ready_report_timeout,
                                            .is_listening = ready_is_listening,
                                            .list_ports = ready_list_ports,
                                            .test_ready = ready_run_command,
                                            .update_session = session_update,
                                            .session_need = session_need_of,
                                            .limit_memory = memory_apply_limit,
                                            .oom_kill = memory_oom_kill,
                                            .inspect = inspect_node};
    process->memory = operator_memory_of(process->env);
    log_checks_begin(process);
    process->stalls = operator_attach(process->env, &ops);
    lifecycle_on_boot(process->env);
}
