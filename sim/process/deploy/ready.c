/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * In the startup phase, a fiber wakes periodically and lets the main fiber test the conditions.
 * After a restart, the engine asks. Commands run last and one at a time, because only they cost
 * real CPU time and are visible to the program. */
#include "sim/process/deploy/ready.h"

#include "sim/base/quote_mark.h"
#include "sim/base/units.h"
#include "sim/host/program/first_boot.h"
#include "sim/host/program/healing.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/startup.h"
#include "sim/process/deploy/health.h"
#include "sim/process/deploy/log.h"
#include "sim/process/deploy/operate.h"
#include "sim/process/deploy/pattern.h"
#include "sim/process/deploy/shell.h"
#include "sim/process/deploy/trial.h"
#include "sim/process/host/blame.h"
#include "sim/process/host/stack/inspect.h"
#include "sim/spec/readiness.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>

#define POLL_NS         (10 * NS_PER_MS)
#define PAUSE_NS_MIN    (50 * NS_PER_MS) /* between two runs of a command; it grows with each */
#define PAUSE_NS_MAX    (1000 * NS_PER_MS)
#define PORT_MAX        65535
#define VIOLATION_BYTES 500 /* that a result keeps */
#define TEXT_SIZE       1000
#define INDENT          "\n    " /* as log_last_lines writes it */
#define MARKS_BYTES     40       /* that ready_fail adds to 10 lines */

struct ready {
    struct spec_entries conditions;
    bool is_restart;    /* or a join: the engine awaits it, not the startup phase */
    bool is_lenient;    /* the conditions were written for the first start of this version */
    bool needs_health;  /* the node's health check is a further condition */
    sq_time settled_ns; /* before this instant, a node without conditions is not ready */
    sq_time serving_ns; /* for trial_is_due */
    uint64_t held;      /* a bit for each condition that has held */
    uint32_t command;   /* the condition whose command started last */
    bool is_running;    /* that command */
    sq_time due_ns;     /* of the next command */
    sq_time pause_ns;
    char failure[200]; /* of the last command; "": none has failed */
};

static struct ready *ready_of(struct process *process)
{
    SHM_ASSERT(process->ready != NULL);
    return process->ready;
}

/* A port with a placeholder is read from its expansion. 0: that is no port. */
static uint32_t port_of(const struct spec_entry *condition)
{
    if (condition->number != 0) {
        return (uint32_t)condition->number;
    }
    char *end = NULL;
    const long port = strtol(condition->text, &end, 10);
    return *end == '\0' && port > 0 && port <= PORT_MAX ? (uint32_t)port : 0;
}

void ready_name_waiter(struct sq_env *env, char *text, size_t size)
{
    const char *waiter = lifecycle_waiter(env, SPEC_AFTER_READY);
    waiter = waiter != NULL ? waiter : lifecycle_waiter(env, SPEC_AFTER_COMPLETED);
    (void)snprintf(text, size, "%.63s%s%.63s%s", env->name, waiter != NULL ? ", which " : "",
                   waiter != NULL ? waiter : "", waiter != NULL ? " waits for," : "");
}

/* Writes `what` and the node's last lines of output. False: only log_last_line has any. */
static bool add_output(struct process *process, const char *what, char text[TEXT_SIZE])
{
    char lines[VIOLATION_BYTES];
    size_t length = (size_t)snprintf(text, TEXT_SIZE, "%.400s" PHRASE_OUTPUT, what);
    log_flush(process, 0);
    log_last_lines(process, lines, VIOLATION_BYTES - length - MARKS_BYTES);
    if (lines[0] == '\0') {
        (void)snprintf(text + length, TEXT_SIZE - length, " %s", log_last_line(process));
    }
    /* The marks set the program's lines apart from squall's own in the summary. */
    for (const char *line = lines; *line != '\0'; line += strcspn(line, "\n")) {
        line += strlen(INDENT);
        length += (size_t)snprintf(text + length, TEXT_SIZE - length, PROGRAM_QUOTE_MARK "%.*s",
                                   (int)strcspn(line, "\n"), line);
    }
    return lines[0] != '\0';
}

void ready_report_pod(struct sq_env *env, const char *what, struct signature signature)
{
    char text[TEXT_SIZE];
    inspect_unready(process_of(env));
    (void)add_output(process_of(env), what, text);
    program_violate(env, text, signature);
}

void ready_fail(struct process *process, const char *what, struct signature_program cause,
                const char *refusal)
{
    SHM_ASSERT(cause.phrase != NULL);
    char text[TEXT_SIZE];
    char phrase[VIOLATION_BYTES];
    if (add_output(process, what, text)) {
        (void)snprintf(phrase, sizeof(phrase), "%.400s" PHRASE_OUTPUT, cause.phrase);
        cause.phrase = phrase;
    } else {
        cause.last_line = log_last_line(process);
    }
    const struct signature signature =
        refusal == NULL
            ? signature_of_program(&cause)
            : program_sign_refusal(startup_is_setup(process->env) ? "failed in its setup"
                                                                  : "did not become ready",
                                   refusal);
    if (process->ready != NULL && process->ready->is_restart) {
        program_violate(process->env, text, signature);
    } else {
        startup_fail(process->env, text, signature);
    }
}

static void report(struct process *process, const char *phrase)
{
    char name[READY_NAME_SIZE];
    char text[READY_NAME_SIZE + VIOLATION_BYTES];
    ready_name_waiter(process->env, name, sizeof(name));
    (void)snprintf(text, sizeof(text), "%s %.420s%s", name, phrase,
                   startup_awaits(process->env) ? healing_name_refuser(process->env)
                                                : lifecycle_hint(process->env));
    inspect_unready(process);
    log_flush(process, 0);
    ready_fail(process, text, (struct signature_program){.phrase = phrase},
               blame_wait(process, lifecycle_ready_timeout_ns(process->env)));
}

static void report_late(struct process *process, const char *reason)
{
    struct sq_env *env = process->env;
    char allowed[32];
    char phrase[420];
    units_format_duration(lifecycle_ready_timeout_ns(env), allowed, sizeof(allowed));
    (void)snprintf(phrase, sizeof(phrase), "%s" PHRASE_NOT_READY,
                   ready_of(process)->is_restart && env->incarnation > 1 ? PHRASE_RESTARTED : "",
                   allowed, reason);
    report(process, phrase);
}

/* `index` is that of find_unmet. If all conditions have held, the health check is unmet. */
static void report_timeout(struct process *process, uint32_t index)
{
    const struct ready *ready = ready_of(process);
    const struct spec_entry *condition =
        index < ready->conditions.count ? &ready->conditions.items[index] : NULL;
    const char *failure = health_failure(process);
    char reason[320];
    if (condition == NULL) {
        (void)snprintf(reason, sizeof(reason), PHRASE_HEALTH_CHECK,
                       failure != NULL ? failure : PHRASE_UNFINISHED);
    } else if (condition->kind == SPEC_CONDITION_PORT) {
        (void)snprintf(reason, sizeof(reason), PHRASE_NO_LISTENER, condition->text);
    } else if (condition->kind == SPEC_CONDITION_LOG) {
        (void)snprintf(reason, sizeof(reason), PHRASE_NO_LOG_LINE, condition->text);
    } else {
        (void)snprintf(reason, sizeof(reason), PHRASE_COMMAND,
                       ready->failure[0] != '\0' ? ready->failure : PHRASE_UNFINISHED);
    }
    report_late(process, reason);
}

static bool lacks_health(struct process *process)
{
    return ready_of(process)->needs_health && health_status(process) != HEALTH_HEALTHY;
}

static void end_command(struct process *process, void *context, const struct shell_result *result)
{
    struct ready *ready = context;
    const sq_time longer_ns = ready->pause_ns * 3 / 2;
    SHM_ASSERT(ready->is_running);
    ready->is_running = false;
    (void)snprintf(ready->failure, sizeof(ready->failure), "%s",
                   result->failure != NULL ? result->failure : "");
    if (result->failure == NULL) {
        ready->held |= UINT64_C(1) << ready->command;
        return;
    }
    ready->due_ns = process->env->clock->monotonic(process->env) + ready->pause_ns;
    ready->pause_ns = longer_ns < PAUSE_NS_MAX ? longer_ns : PAUSE_NS_MAX;
}

static bool is_command_due(struct process *process)
{
    const struct ready *ready = ready_of(process);
    return !ready->is_running && process->env->clock->monotonic(process->env) >= ready->due_ns;
}

static void start_command(struct process *process, uint32_t index, const char *command)
{
    struct ready *ready = ready_of(process);
    SHM_ASSERT(index < SPEC_CONDITIONS_MAX && (ready->held >> index & 1) == 0);
    if (is_command_due(process)) {
        ready->is_running = true;
        ready->command = index;
        shell_start(process, &(struct shell_options){
                                 .command = command, .on_done = end_command, .context = ready});
        run_until_idle(process);
    }
}

/* `port` 0: any */
static bool is_listening(const struct process *process, uint32_t port)
{
    for (uint32_t i = 1; i <= process->shm->net.socket_end; i++) {
        const struct shm_socket *socket = &process->shm->net.socket[i];
        if (socket->state == SOCKET_LISTENING && shm_is_tcp(socket) &&
            (port == 0 || socket->inet.own.port == port)) {
            return true;
        }
    }
    return false;
}

/* The first condition that has not held, preferring those that are no commands. Returns the
 * number of conditions if all have held. */
static uint32_t find_unmet(struct process *process)
{
    const struct spec_entries conditions = ready_of(process)->conditions;
    uint32_t command = conditions.count;
    for (uint32_t i = 0; i < conditions.count; i++) {
        const struct spec_entry *condition = &conditions.items[i];
        if ((ready_of(process)->held >> i & 1) != 0 ||
            (condition->kind == SPEC_CONDITION_PORT && is_listening(process, port_of(condition)))) {
            ready_of(process)->held |= UINT64_C(1) << i;
        } else if (condition->kind != SPEC_CONDITION_COMMAND) {
            return i;
        } else if (i < command) {
            command = i;
        }
    }
    return command;
}

/* As in Compose, a dependency fails when it becomes unhealthy. Other nodes may still recover. */
static void test_health(struct process *process)
{
    struct sq_env *env = process->env;
    char phrase[320];
    if (health_status(process) == HEALTH_UNHEALTHY && lifecycle_give_up(env)) {
        return;
    }
    if (health_status(process) == HEALTH_UNHEALTHY &&
        lifecycle_waiter(env, SPEC_AFTER_READY) != NULL) {
        (void)snprintf(phrase, sizeof(phrase), PHRASE_UNHEALTHY, health_failure(process));
        report(process, phrase);
    } else if (startup_is_late(env) && (health_failure(process) != NULL || env->incarnation == 1)) {
        /* Otherwise the engine reports the node's last exit, which says more. */
        report_timeout(process, ready_of(process)->conditions.count);
    }
}

/* `index` is that of find_unmet. */
static void note_wait(struct process *process, uint32_t index)
{
    const struct spec_entries conditions = ready_of(process)->conditions;
    char text[96];
    if (index < conditions.count) {
        const struct spec_entry *condition = &conditions.items[index];
        (void)snprintf(text, sizeof(text),
                       condition->kind == SPEC_CONDITION_PORT  ? "a listener on port %.60s"
                       : condition->kind == SPEC_CONDITION_LOG ? "the log line '%.60s'"
                                                               : "the command '%.60s' to succeed",
                       condition->text);
        startup_note_wait(process->env, text);
    } else if (lacks_health(process)) {
        startup_note_wait(process->env, "its health check");
    } else if (lifecycle_must_complete(process->env)) {
        startup_note_wait(process->env, "its program to complete");
    }
}

static void test_conditions(struct sq_env *env, void *)
{
    struct process *process = process_of(env);
    const struct spec_entries conditions = ready_of(process)->conditions;
    if (!startup_awaits(env)) {
        return;
    }
    const uint32_t index = find_unmet(process);
    note_wait(process, index);
    if (process->dns != NULL) { /* the answer may depend on other nodes */
        first_boot_decline(env, "the node queried the name server");
    }
    if (index < conditions.count) {
        if (startup_is_late(env)) {
            report_timeout(process, index);
        } else if (conditions.items[index].kind == SPEC_CONDITION_COMMAND) {
            start_command(process, index, conditions.items[index].text);
        }
    } else if (lifecycle_must_complete(env) && lifecycle_waiter(env, SPEC_AFTER_READY) == NULL) {
        if (startup_is_late(env)) {
            report_late(process, PHRASE_INCOMPLETE);
        }
    } else if (lacks_health(process)) {
        test_health(process);
    } else if (first_boot_is_trial(env)) {
        if (trial_is_due(process, &ready_of(process)->serving_ns)) {
            operate_stop(env, NULL);
        }
    } else if (env->clock->monotonic(env) >= ready_of(process)->settled_ns &&
               !lifecycle_owes_hooks(env) &&
               (process->prepare == NULL || process->prepare(process))) {
        env->trace->log(env, "is ready");
        blame_on_ready(process);
        startup_ready(env);
    }
}

static void poll_conditions(struct sq_env *env, void *)
{
    while (startup_awaits(env)) {
        env->fiber->post(env, test_conditions, NULL);
        env->clock->sleep(env, POLL_NS);
    }
}

/* ------------------------------------------------------------------------------------ restarts */

static bool has_closed_port(struct process *process)
{
    const struct ready *ready = ready_of(process);
    for (uint32_t i = 0; i < ready->conditions.count; i++) {
        const struct spec_entry *condition = &ready->conditions.items[i];
        if (condition->kind == SPEC_CONDITION_PORT && (ready->held >> i & 1) == 0 &&
            !is_listening(process, port_of(condition))) {
            return true;
        }
    }
    return false;
}

struct operator_readiness ready_observe(struct sq_env *env)
{
    struct process *process = process_of(env);
    const struct ready *ready = ready_of(process);
    const uint32_t index = find_unmet(process);
    const bool have_held = index == ready->conditions.count;
    return (struct operator_readiness){
        .is_ready = have_held && !lacks_health(process),
        .is_lenient = ready->is_lenient && !has_closed_port(process) && !lacks_health(process),
        .has_sent = process->has_sent,
        .awaits_command = !have_held &&
                          ready->conditions.items[index].kind == SPEC_CONDITION_COMMAND &&
                          is_command_due(process)};
}

bool ready_is_listening(struct sq_env *env)
{
    const struct process *process = process_of(env);
    const struct spec_entries conditions = program_options(env)->ready;
    bool is_open = process != NULL && process->shm != NULL &&
                   (process->shm->net.serves_udp || is_listening(process, 0));
    for (uint32_t i = 0; i < conditions.count && is_open; i++) {
        is_open = conditions.items[i].kind != SPEC_CONDITION_PORT ||
                  is_listening(process, port_of(&conditions.items[i]));
    }
    return is_open;
}

void ready_list_ports(struct sq_env *env, void (*on_port)(void *context, uint16_t port),
                      void *context)
{
    const struct process *process = process_of(env);
    const struct shm_net *net = process != NULL && process->shm != NULL ? &process->shm->net : NULL;
    for (uint32_t i = 1; net != NULL && i <= net->socket_end; i++) {
        const struct shm_socket *socket = &net->socket[i];
        if (socket->state == SOCKET_LISTENING && shm_is_tcp(socket) &&
            !shm_address_is_loopback(socket->inet.own.address) &&
            (socket->inet.own.address.family != AF_INET6 || !program_is_in_pod(env))) {
            on_port(context, socket->inet.own.port);
        }
    }
}

void ready_report_timeout(struct sq_env *env)
{
    struct process *process = process_of(env);
    report_timeout(process, find_unmet(process));
}

void ready_run_command(struct sq_env *env, void *)
{
    struct process *process = process_of(env);
    if (ready_observe(env).awaits_command) {
        const uint32_t index = find_unmet(process);
        start_command(process, index, ready_of(process)->conditions.items[index].text);
    }
}

/* --------------------------------------------------------------------------------- every start */

void ready_begin(struct process *process)
{
    struct sq_env *env = process->env;
    const bool is_restart = !startup_awaits(env);
    const bool is_join = env->incarnation == 1 && operator_is_joining(env);
    const enum spec_start start = !is_restart || is_join          ? SPEC_START_FIRST
                                  : operator_has_new_version(env) ? SPEC_START_NEW_VERSION
                                                                  : SPEC_START_RESTART;
    const struct spec_readiness rule =
        spec_readiness_of(program_options(env), start, health_status(process) != HEALTH_NONE,
                          lifecycle_waiter(env, SPEC_AFTER_READY) != NULL);
    struct ready ready = {.conditions = rule.conditions,
                          .is_restart = is_restart,
                          .is_lenient = rule.is_lenient,
                          .needs_health = rule.needs_health,
                          .pause_ns = PAUSE_NS_MIN};
    if (!rule.is_awaited && !process->is_client) {
        ready.settled_ns = env->clock->monotonic(env) + lifecycle_settle_ns(env);
    }
    if (is_restart &&
        ((env->incarnation == 1 && !is_join) || !rule.is_awaited || lifecycle_is_given_up(env))) {
        return;
    }
    process->ready = env->mem->alloc(env, sizeof(ready));
    *process->ready = ready;
    if (ready.is_restart) {
        operator_await_ready(env);
    } else {
        startup_await(env);
        env->fiber->spawn(env, poll_conditions, NULL);
    }
}

void ready_see_line(struct process *process, const char *line)
{
    if (process->ready == NULL) {
        return;
    }
    const struct spec_entries conditions = process->ready->conditions;
    for (uint32_t i = 0; i < conditions.count; i++) {
        const struct spec_entry *condition = &conditions.items[i];
        if ((process->ready->held >> i & 1) == 0 && condition->kind == SPEC_CONDITION_LOG &&
            pattern_matches(condition->text, line)) {
            ready_of(process)->held |= UINT64_C(1) << i;
        }
    }
}
