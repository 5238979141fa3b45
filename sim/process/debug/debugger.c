/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall has one thread. It serves gdb where it would otherwise wait for a program, so nothing else
 * happens in the simulation while gdb has stopped the process. */
#include "sim/process/debug/debugger.h"

#include "sim/base/mistakes.h"
#include "sim/base/units.h"
#include "sim/host/program/first_boot.h"
#include "sim/host/node.h"
#include "sim/host/program/startup.h"
#include "sim/process/debug/objects.h"
#include "sim/process/debug/server.h"
#include "sim/process/debug/survey.h"
#include "sim/process/host/watcher.h"

#include <errno.h>
#include <linux/futex.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define HANG_NS (200 * NS_PER_MS) /* of real time in a hang, after which the rerun stops */

enum phase {
    PHASE_OFF,
    PHASE_SURVEY,
    PHASE_BEFORE,  /* the trigger has not fired */
    PHASE_SEEKING, /* the process does not exist yet */
    PHASE_ATTACHED,
    PHASE_AFTER,
};

static struct {
    enum phase phase;
    struct world *world;
    struct debugger_order order;
    struct survey survey;
    bool was_cut;          /* time.cpuLimit has ended the survey */
    uint64_t crash_number; /* of the report at which to stop */
    uint64_t reports;
    struct process *process; /* of the order's node; NULL: it is down */
    int64_t running_ns;      /* real time in the hang, or since gdb has resumed the process */
    int halt_signal;         /* with which it stops as soon as it can; 0: it need not stop */
    bool is_starting;        /* it runs up to the first instruction of a program */
    bool has_fatal_fault;    /* gdb has seen the fault that ends the process */
    int end_status;
    struct server server;
} debugger;

static shm_turn *volatile awaited_turn;

static struct tracee *tracee(void)
{
    return &debugger.server.tracee;
}

static bool is_watched(struct process *process)
{
    return debugger.phase != PHASE_OFF && node_of(process->env)->world == debugger.world &&
           !startup_is_setup(process->env) && !first_boot_is_trial(process->env);
}

/* ------------------------------------------------------------------------------------- messages */

static void add_moment(struct text *text)
{
    char now[32];
    text_printf(text, "%s at %s%s, event %llu", debugger.world->nodes[debugger.order.node].env.name,
                units_format_instant(world_now(debugger.world), now, sizeof(now)),
                debugger.world->startup != NULL ? " of its startup" : "",
                (unsigned long long)world_event(debugger.world));
}

static void add_processes(struct text *text)
{
    const struct shm *shm = debugger.process->shm;
    const char *separator = "";
    for (uint32_t i = 0; shm_has_process(shm, i); i++) {
        if (shm->process[i].state == PROCESS_LIVE) {
            text_printf(text, "%s%d (%s)", separator, shm->process[i].pid, shm->process[i].name);
            separator = ", ";
        }
    }
}

static void describe(struct text *text)
{
    add_moment(text);
    text_add(text, "\nprocesses: ");
    add_processes(text);
    text_add(text, "\n");
}

/* Prints the moment and what has happened. */
static void say(const char *subject, const char *what)
{
    struct text text;
    text_init(&text);
    add_moment(&text);
    printf("%s: %s %s\n", text_of(&text), subject, what);
    (void)fflush(stdout);
    text_release(&text);
}

static void say_of_process(const char *what)
{
    char subject[64];
    const struct shm_process *own = &debugger.process->shm->process[tracee()->threads.process];
    (void)snprintf(subject, sizeof(subject), "process %d (%s)", own->pid, own->name);
    say(subject, what);
}

static void say_first_stop(const struct server_stop *stop)
{
    const struct shm *shm = debugger.process->shm;
    const enum debugger_trigger trigger = debugger.order.trigger;
    struct text text;
    text_init(&text);
    if (trigger == DEBUGGER_AT_CRASH && stop->signal == SIGTRAP && WIFEXITED(debugger.end_status)) {
        text_printf(&text, "is about to exit with status %d", WEXITSTATUS(debugger.end_status));
    } else if (trigger == DEBUGGER_AT_CRASH) {
        const char *name = sigabbrev_np(stop->signal);
        text_printf(&text, "has received SIG%s", name != NULL ? name : "RT");
    } else {
        text_add(&text, trigger == DEBUGGER_AT_HANG ? "is stopped where it exceeds time.cpuLimit"
                        : stop->is_exec             ? "is stopped at its first instruction"
                                                    : "is stopped");
    }
    uint32_t count = 0;
    for (uint32_t i = 0; shm_has_process(shm, i); i++) {
        count += shm->process[i].state == PROCESS_LIVE ? 1 : 0;
    }
    if (count > 1) {
        text_add(&text, "\n  processes for --process: ");
        add_processes(&text);
    }
    if (debugger.order.commands[0] == NULL) {
        text_add(&text, "\n  thread apply all backtrace   show the stacks of all threads"
                        "\n  break NAME, continue         run to a function, or to the run's end"
                        "\n  monitor status               show the virtual time"
                        "\n  quit                         end the replay");
    }
    say_of_process(text_of(&text));
    text_release(&text);
}

/* -------------------------------------------------------------------------------------- session */

/* Makes squall's futex wait return, even if that has not begun yet. */
static void on_child(int)
{
    shm_turn *turn = awaited_turn;
    uint32_t awaited = TURN_AWAITED;
    if (turn != NULL) {
        __atomic_compare_exchange_n(turn, &awaited, TURN_AWAY, false, __ATOMIC_SEQ_CST,
                                    __ATOMIC_SEQ_CST);
    }
}

static void attach(uint32_t index)
{
    const struct sigaction action = {.sa_handler = on_child, .sa_flags = SA_RESTART | SA_ONSTACK};
    struct server *server = &debugger.server;
    struct err err = {0};
    if (!tracee_open(tracee(), debugger.process->shm, index)) {
        err_system(&err, MISTAKE_MISSING_TOOL,
                   "gdb needs ptrace(2) on squall's child processes, which this host refuses: %s. "
                   "Set kernel.yama.ptrace_scope to 0 or 1, allow ptrace in the container, and do "
                   "not run squall under another tracer",
                   strerror(errno));
        exit(debugger.order.fail(&err));
    }
    sigaction(SIGCHLD, &action, NULL);
    files_init(&server->files, debugger.process, tracee());
    server->pid = debugger.process->shm->process[index].pid;
    server->describe = describe;
    server->remote.has_local_files = objects_are_local(tracee());
    debugger.phase = PHASE_ATTACHED;
}

/* `what` is printed unless it is NULL. */
static void release(int status, const char *what)
{
    if (what != NULL && debugger.server.remote.gdb != 0) {
        say_of_process(what);
    }
    tracee_close(tracee());
    files_release(&debugger.server.files);
    (void)signal(SIGCHLD, SIG_DFL);
    debugger.end_status = status;
    debugger.halt_signal = 0;
    debugger.phase = PHASE_AFTER;
}

static void start_gdb(const struct server_stop *stop)
{
    static const char *const interactive[] = {"backtrace 20", NULL};
    const char *const *commands = debugger.order.commands;
    struct err err = {0};
    say_first_stop(stop);
    if (!remote_open(&debugger.server.remote, commands[0] != NULL ? commands : interactive, &err)) {
        exit(debugger.order.fail(&err));
    }
}

/* The process stays stopped if gdb resumes it. False: gdb has detached. */
static bool serve(struct server_stop stop)
{
    if (debugger.server.remote.gdb == 0) {
        start_gdb(&stop);
    }
    /* gdb may continue after another stop without asking the user, so Ctrl-C stays pending. */
    debugger.halt_signal = debugger.halt_signal == SIGINT && stop.signal != SIGINT ? SIGINT : 0;
    debugger.running_ns = 0;
    const enum server_action action = server_serve(&debugger.server, stop);
    if (action == SERVER_QUITS) {
        remote_close(&debugger.server.remote);
        exit(0); /* the processes of all nodes end with squall */
    }
    if (action == SERVER_DETACHES) {
        release(0, NULL);
        debugger.world->is_cpu_spent = debugger.order.trigger == DEBUGGER_AT_HANG;
    }
    return action == SERVER_RESUMES;
}

/* The running thread, or else that of the order or the main thread, or else any. */
static uint32_t choose_thread(void)
{
    const struct shm *shm = debugger.process->shm;
    const int32_t tid = debugger.order.thread != 0 ? debugger.order.thread : debugger.server.pid;
    uint32_t chosen = tracee()->live;
    for (uint32_t slot = 0; slot < shm->threads && tracee()->live == SHM_THREADS; slot++) {
        if (threads_has(&tracee()->threads, slot) &&
            (chosen == SHM_THREADS || shm->thread[slot].tid == tid)) {
            chosen = slot;
        }
    }
    return chosen;
}

static void handle(enum tracee_event event)
{
    struct server_stop stop = {choose_thread(), SIGTRAP, event, false};
    switch (event) {
    case TRACEE_NOTHING:
        return;
    case TRACEE_GONE:
        release(W_EXITCODE(0, SIGKILL), "has died");
        return;
    case TRACEE_HALTED:
        stop.signal = debugger.halt_signal;
        if (!tracee_is_settled(tracee()) || debugger.is_starting) {
            tracee_resume(tracee());
            return;
        }
        break;
    case TRACEE_STEPPED:
    case TRACEE_BREAKPOINT:
    case TRACEE_WATCHPOINT:
        stop.is_exec = debugger.is_starting;
        debugger.is_starting = false;
        if (event == TRACEE_STEPPED && !stop.is_exec && debugger.halt_signal == SIGINT) {
            stop.signal = SIGINT;
        }
        break;
    }
    if (serve(stop)) {
        tracee_resume(tracee());
    }
}

static void tend(void)
{
    if (debugger.server.remote.gdb != 0 && remote_is_interrupted(&debugger.server.remote)) {
        debugger.halt_signal = SIGINT;
    }
    handle(debugger.halt_signal != 0 ? tracee_halt(tracee()) : tracee_poll(tracee()));
}

/* ---------------------------------------------------------------------------- finding a process */

static bool is_wrapper(const struct shm_process *process)
{
    static const char *const names[] = {"sh",      "bash", "dash",      "ash",
                                        "busybox", "tini", "dumb-init", "docker-init",
                                        "su",      "sudo", "sleep"};
    bool is_found = false;
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        is_found = is_found || survey_matches(process, names[i]);
    }
    return is_found || process->auxiliary_vector == 0;
}

static bool belongs_to_main(const struct shm *shm, uint32_t index)
{
    while (index != SHM_PROCESSES && shm->process[index].pid != shm->main_pid) {
        index = shm->process[index].parent;
    }
    return index != SHM_PROCESSES;
}

/* The oldest process that the order means, or SHM_PROCESSES. Without a name, that is the node's
 * program, and not the script that has started it. */
static uint32_t find_process(void)
{
    const struct shm *shm = debugger.process->shm;
    const char *wanted = debugger.order.process;
    uint32_t found = SHM_PROCESSES;
    int64_t best = INT64_MAX;
    for (uint32_t i = 0; shm_has_process(shm, i); i++) {
        const struct shm_process *own = &shm->process[i];
        if (own->state != PROCESS_LIVE || own->auxiliary_vector == 0 ||
            (wanted != NULL ? !survey_matches(own, wanted)
                            : !belongs_to_main(shm, i) && !debugger.process->is_client)) {
            continue;
        }
        const int64_t rank = own->pid + (wanted == NULL && is_wrapper(own) ? INT64_C(1) << 32 : 0);
        found = rank < best ? i : found;
        best = rank < best ? rank : best;
    }
    return found;
}

static void stop_process(uint32_t index)
{
    debugger.phase = PHASE_SEEKING;
    if (index != SHM_PROCESSES) {
        attach(index);
        debugger.halt_signal = SIGTRAP;
    }
}

/* -------------------------------------------------------------------------------------- reports */

static void on_start(const struct shm_report *report)
{
    if (tracee_halt(tracee()) == TRACEE_GONE) {
        return;
    }
    tracee_renew(tracee());
    tracee()->step = (struct tracee_step){report->slot, report->value, true};
    debugger.is_starting = true;
    debugger.halt_signal = 0;
    tracee_resume(tracee());
}

/* A step leads into the handler of the signal. */
static void stop_at_signal(uint32_t slot, int signal)
{
    const struct shm *shm = debugger.process->shm;
    const uint64_t handler = shm->process[shm->thread[slot].process].action[signal].handler;
    if (tracee_halt(tracee()) == TRACEE_GONE) {
        return;
    }
    debugger.has_fatal_fault = handler <= 1;
    if (serve((struct server_stop){slot, signal, TRACEE_HALTED, false})) {
        tracee()->step.until = tracee()->step.slot == slot && handler > 1 ? handler : 0;
        tracee_resume(tracee());
    }
}

static void on_end(const struct shm_report *report, bool is_trigger)
{
    const int status = (int)report->value;
    const int signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
    debugger.end_status = status;
    if (is_trigger || (signal != 0 && signal != SIGKILL && !debugger.has_fatal_fault)) {
        stop_at_signal(report->slot, signal != 0 ? signal : SIGTRAP);
    }
    if (debugger.phase == PHASE_ATTACHED) {
        release(status, "has ended");
    }
}

static void on_own_report(const struct shm_report *report, bool is_trigger)
{
    switch ((enum shm_report_kind)report->kind) {
    case REPORT_NONE:
        return;
    case REPORT_START:
        on_start(report);
        return;
    case REPORT_FAULT:
        debugger.end_status = W_EXITCODE(0, (int)report->value);
        stop_at_signal(report->slot, (int)report->value);
        return;
    case REPORT_END:
        on_end(report, is_trigger);
        return;
    case REPORT_FORK:
    case REPORT_FORKED:
        tracee_set_forking(tracee(), report->kind == REPORT_FORK);
        return;
    case REPORT_EDIT:
    case REPORT_EDITED:
        tracee_set_editing(tracee(), report->kind == REPORT_EDIT);
        return;
    }
}

static void on_report(struct process *process)
{
    const struct shm_report *report = &process->shm->debug.report;
    const uint32_t index = process->shm->thread[report->slot].process;
    const bool is_trigger = ++debugger.reports == debugger.crash_number &&
                            debugger.phase == PHASE_BEFORE &&
                            debugger.order.trigger == DEBUGGER_AT_CRASH;
    if (debugger.phase == PHASE_SURVEY) {
        survey_on_report(&debugger.survey, process, debugger.reports);
    }
    if (process != debugger.process) {
        return;
    }
    if (is_trigger) {
        attach(index);
    } else if (debugger.phase == PHASE_SEEKING &&
               (report->kind == REPORT_START || report->kind == REPORT_FORKED)) {
        stop_process(find_process());
    }
    if (debugger.phase == PHASE_ATTACHED && index == tracee()->threads.process) {
        on_own_report(report, is_trigger);
    }
}

/* ---------------------------------------------------------------------------------------- turns */

static bool is_at_hang(const struct process *process)
{
    const struct survey_hang *hang = &debugger.survey.hang;
    return debugger.phase == PHASE_BEFORE && debugger.order.trigger == DEBUGGER_AT_HANG &&
           process == debugger.process && world_event(debugger.world) >= hang->event &&
           __atomic_load_n(&process->shm->calls, __ATOMIC_SEQ_CST) >= hang->calls;
}

/* A hang that gdb has resumed must still end. */
static void on_timeout(struct process *process, int64_t length_ns)
{
    const struct shm *shm = process->shm;
    const uint32_t holder = __atomic_load_n(&shm->holder, __ATOMIC_SEQ_CST);
    if (debugger.phase == PHASE_SURVEY) {
        survey_on_running(&debugger.survey, process, length_ns);
    } else if (is_at_hang(process) && holder != SHM_THREADS) {
        debugger.running_ns += length_ns;
        if (debugger.running_ns >= HANG_NS ||
            debugger.running_ns >= debugger.survey.hang.length_ns / 2) {
            stop_process(debugger.order.process != NULL ? find_process()
                                                        : shm->thread[holder].process);
        }
    } else if (debugger.phase == PHASE_ATTACHED && debugger.was_cut) {
        debugger.running_ns += length_ns;
        if (debugger.running_ns > debugger.world->spec->cpu_limit_ns) {
            release(W_EXITCODE(0, SIGKILL), "is killed, because the run exceeds time.cpuLimit");
            debugger.world->is_cpu_spent = true;
        }
    }
}

static void on_turn(struct process *process)
{
    struct shm *shm = process->shm;
    shm->debug.wants_reports = is_watched(process) && debugger.phase != PHASE_AFTER;
    if (!shm->debug.wants_reports) {
        return;
    }
    if (debugger.phase == PHASE_SURVEY) {
        survey_on_running(&debugger.survey, process, 0);
    } else if (process->env->self == debugger.order.node) {
        struct node *node = node_step_aside();
        debugger.process = process;
        shm->debug.avoids_patches = true;
        shm->horizon_ns = 0; /* the program must not be ahead of the moment */
        if (is_at_hang(process) &&
            (debugger.survey.hang.length_ns == 0 || shm->calls > debugger.survey.hang.calls)) {
            stop_process(find_process());
        }
        if (debugger.phase == PHASE_ATTACHED && debugger.halt_signal != 0) {
            tend();
        }
        node_step_back(node);
    }
}

/* Every stop of the process ends the wait early. A process that gdb steps or often stops is
 * therefore never sampled, and a slowed loop cannot look like a spin loop. */
static bool await_turn(struct process *process, int64_t timeout_ns)
{
    struct shm *shm = process->shm;
    struct node *node = node_step_aside();
    bool has_timed_out = false;
    awaited_turn = &shm->squall;
    if (debugger.phase == PHASE_ATTACHED) {
        tend();
    }
    if (__atomic_load_n(&shm->debug.report.kind, __ATOMIC_SEQ_CST) != REPORT_NONE) {
        on_report(process);
        __atomic_store_n(&shm->debug.report.kind, REPORT_NONE, __ATOMIC_SEQ_CST);
        syscall(SYS_futex, &shm->debug.report.kind, FUTEX_WAKE, 1, NULL, NULL, 0);
    } else {
        has_timed_out = syscall(SYS_futex, &shm->squall, FUTEX_WAIT, TURN_AWAITED,
                                &(struct timespec){0, timeout_ns}, NULL, 0) != 0 &&
                        errno == ETIMEDOUT;
    }
    awaited_turn = NULL;
    if (has_timed_out && is_watched(process)) {
        on_timeout(process, timeout_ns);
    }
    node_step_back(node);
    return has_timed_out;
}

static void on_kill(struct process *process)
{
    if (process != debugger.process) {
        return;
    }
    struct node *node = node_step_aside();
    if (debugger.phase == PHASE_ATTACHED) {
        release(W_EXITCODE(0, SIGKILL), "is killed, because its node goes down");
    }
    debugger.process = NULL;
    node_step_back(node);
}

/* The survey has shown whether the run keeps the limit. */
static bool counts_cpu(void)
{
    switch (debugger.phase) {
    case PHASE_OFF:
    case PHASE_SURVEY:
        return true;
    case PHASE_BEFORE:
        return debugger.was_cut && debugger.order.trigger != DEBUGGER_AT_HANG;
    case PHASE_ATTACHED:
        return false;
    case PHASE_SEEKING:
    case PHASE_AFTER:
        break;
    }
    return debugger.was_cut || debugger.server.has_changed;
}

/* ------------------------------------------------------------------------------------ interface */

void debugger_begin_survey(struct world *world, const char *process)
{
    static const struct watcher watcher = {on_turn, await_turn, on_kill, counts_cpu};
    run_watcher = &watcher;
    debugger.phase = PHASE_SURVEY;
    debugger.world = world;
    survey_init(&debugger.survey, process);
}

void debugger_end_survey(void)
{
    debugger.was_cut = debugger.world->end == WORLD_CPU_LIMIT;
    debugger.phase = PHASE_OFF;
}

bool debugger_find_crash(const struct debugger_failure *failure)
{
    debugger.crash_number = survey_find_crash(&debugger.survey, failure);
    return debugger.crash_number != 0;
}

sq_node debugger_find_hang(void)
{
    return debugger.was_cut ? debugger.survey.hang.node : SQ_NODE_NONE;
}

void debugger_begin(struct world *world, const struct debugger_order *order)
{
    survey_release(&debugger.survey);
    debugger.phase = PHASE_BEFORE;
    debugger.world = world;
    debugger.order = *order;
    debugger.reports = 0;
    debugger.server.remote.socket = -1;
}

void debugger_stop(void)
{
    struct text text;
    stop_process(debugger.process != NULL ? find_process() : SHM_PROCESSES);
    if (debugger.phase == PHASE_ATTACHED) {
        tend();
        return;
    }
    text_init(&text);
    text_add(&text, "does not run, so gdb waits until it starts");
    if (debugger.process != NULL && debugger.order.process != NULL) {
        text_add(&text, "\n  processes for --process: ");
        add_processes(&text);
    }
    say(debugger.order.process != NULL ? debugger.order.process : "the program", text_of(&text));
    text_release(&text);
}

bool debugger_end(struct err *err)
{
    if (debugger.phase == PHASE_ATTACHED) {
        release(W_EXITCODE(0, SIGKILL), "is killed, because the run has ended");
    }
    debugger.phase = PHASE_OFF;
    return debugger.server.remote.gdb != 0 ||
           err_input(err, MISTAKE_NO_MATCH,
                     "gdb has not started, because %s ran no %s%s from then on",
                     debugger.world->nodes[debugger.order.node].env.name,
                     debugger.order.process != NULL ? "process " : "program",
                     debugger.order.process != NULL ? debugger.order.process : "");
}

bool debugger_has_changed_run(void)
{
    return debugger.server.has_changed;
}

void debugger_close(void)
{
    (void)fflush(NULL);
    server_report_end(&debugger.server, debugger.end_status);
    remote_close(&debugger.server.remote);
}
