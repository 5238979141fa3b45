/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Signal handlers on a stack of their own, because that of a fiber may be nearly full. They print
 * with stdio, which is not safe in a handler in general; here the process is about to end, and the
 * worst case is a message that is cut. Fatal signals come here when the code of a node did not
 * cause them (fatal_signal.h), and not at all with a sanitizer, whose own report is better.
 *
 * SIGPROF comes every `cpu_limit_ns` of processor time. If the run has fired an event since the
 * last one, all is well. */
#include "sim/worker/crash/crash.h"

#include "analysis/outcome/status.h"
#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/spec/program.h"
#include "sim/worker/crash/fatal_signal.h"
#include "sim/worker/run/limit_note.h"
#include "sim/worker/crash/stack_text.h"
#include "sim/worker/crash/symbol.h"

#include <execinfo.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <unistd.h>

#define STACK_BYTES 65536
#define FRAMES_MAX  64
#define CUT_LIMIT_S 20 /* after which SIGALRM ends an interrupted replay that has not stopped */

static char handler_stack[STACK_BYTES];
static const struct runner *watched;
static struct outfile *kept;
static uint64_t last_event;
static void (*death_function)(void *user, const char *reason);
static void *death_user;
static struct sigaction old_term; /* the action of SIGTERM before a replay began */
static volatile sig_atomic_t interruption; /* the signal; 0: none has come */

/* Which function under test was running: of a loop without end that is all there is to know. */
static void print_function(void)
{
    void *frames[FRAMES_MAX];
    const int count = backtrace(frames, FRAMES_MAX);
    for (int i = 0; i < count; i++) {
        struct symbol symbol;
        symbol_find((uintptr_t)frames[i], &symbol);
        if (symbol.owner == SYMBOL_CODE && symbol.file[0] != '\0') {
            printf(": %s in %s", symbol.function, symbol.file);
            return;
        }
    }
}

static _Noreturn void tell(const char *what, int status)
{
    const struct runner *runner = watched;
    watched = NULL;
    char now[32];
    struct sq_env *env = sq_env_current();
    units_format_duration(world_now(runner->world), now, sizeof(now));
    fflush(stdout);
    printf("%s seed 0x%016llx: %s\n  at %s, event %llu, in the code of %s", runner->cell->spec.name,
           (unsigned long long)runner->seed, what, now,
           (unsigned long long)world_event(runner->world), env != NULL ? env->name : "squall");
    if (env != NULL) {
        print_function();
    }
    putchar('\n');
    print_violations(judge_violations(runner->judge));
    fputs("  preceding events: ", stdout);
    replay_line(stdout, runner->cell, runner->sets, runner->set_count, NULL, runner->seed);
    printf(" --trace text --until %llu\n", (unsigned long long)world_event(runner->world) - 1);
    fflush(stdout);
    (void)node_step_aside(); /* file calls must reach the host, not the node's disk */
    if (kept != NULL && status == EXIT_INTERRUPTED) {
        outfile_discard(kept);
    } else if (kept != NULL) {
        (void)outfile_commit(kept, NULL); /* the crash is the error to report */
    }
    if (death_function != NULL && status == EXIT_CHECK_FAILED) {
        death_function(death_user, what + strlen("error, "));
        fflush(stdout);
    }
    if (interruption == SIGTERM) {
        sigaction(SIGTERM, &old_term, NULL);
        (void)raise(SIGTERM);
    }
    _exit(status);
}

/* The run has ended at the interruption, so the programs' last output has been printed. */
static void tell_cut(void)
{
    struct world *world = watched->world;
    struct text text;
    text_init(&text);
    limit_note_collect_stack(world);
    for (const struct stack_report *report = world->stacks; report != NULL; report = report->next) {
        stack_text_add(world, report, &text);
    }
    if (world->startup != NULL && world->startup_wait[0] != '\0') {
        text_printf(&text, "  not all nodes are ready: %s\n", world->startup_wait);
    }
    (void)fputs(text_of(&text), stdout);
    text_release(&text);
    tell("interrupted", EXIT_INTERRUPTED);
}

/* A replay of programs first ends its run as the CPU limit would. A second signal does not wait. */
static void interrupt(int number)
{
    struct world *world = watched->world;
    const bool is_first = interruption == 0;
    interruption = number;
    if (!is_first || !world->wants_stacks || !world->is_advancing ||
        !spec_runs_only_programs(world->spec)) {
        tell("interrupted", EXIT_INTERRUPTED);
    }
    (void)alarm(CUT_LIMIT_S);
    world->on_cut = tell_cut;
    world->is_cpu_spent = true;
    world->is_cpu_due = true;
}

static void on_signal(int number)
{
    if (watched == NULL || watched->cell == NULL) {
        signal(number, SIG_DFL);
        raise(number);
        return;
    }
    if (number == SIGINT || number == SIGTERM) {
        interrupt(number);
        return;
    }
    int status = sq_env_current() != NULL ? EXIT_CHECK_FAILED : EXIT_INTERNAL;
    if (number != SIGPROF) {
        char what[32];
        snprintf(what, sizeof(what), "error, crash:SIG%s", sigabbrev_np(number));
        tell(what, status);
    }
    uint64_t event = world_event(watched->world);
    if (event == last_event && !spec_runs_only_programs(watched->world->spec)) {
        tell("error, hang", status);
    }
    last_event = event;
    watched->world->is_cpu_due = true;
}

static void on_exit_called(int number, void *user)
{
    (void)user;
    if (watched != NULL && watched->cell != NULL && sq_env_current() != NULL) {
        char what[32];
        snprintf(what, sizeof(what), "error, exit:%d", number);
        tell(what, EXIT_CHECK_FAILED);
    }
}

void crash_watch(const struct runner *runner, int64_t cpu_limit_ns)
{
    static bool is_registered;
    ASSERT(watched == NULL);
    watched = runner;
    last_event = UINT64_MAX;
    sigaltstack(&(stack_t){.ss_sp = handler_stack, .ss_size = STACK_BYTES}, NULL);
    struct sigaction action = {.sa_handler = on_signal,
                               .sa_flags = SA_ONSTACK | SA_NODEFER | SA_RESTART};
    sigaction(SIGPROF, &action, NULL);
    sigaction(SIGINT, &action, NULL);
    sigaction(SIGTERM, runner->world->wants_stacks ? &action : NULL, &old_term);
    int64_t limit_ns = cpu_limit_ns < NS_PER_S ? NS_PER_S : cpu_limit_ns;
    struct timeval interval = {limit_ns / NS_PER_S, limit_ns % NS_PER_S / 1000};
    setitimer(ITIMER_PROF, &(struct itimerval){interval, interval}, NULL);
    if (!is_registered) {
        is_registered = true;
        on_exit(on_exit_called, NULL);
    }
    fatal_signal_watch(on_signal);
}

void crash_keep(struct outfile *file)
{
    kept = file;
}

void crash_on_death(void (*on_death)(void *user, const char *reason), void *user)
{
    death_function = on_death;
    death_user = user;
}

void crash_unwatch(void)
{
    kept = NULL;
    setitimer(ITIMER_PROF, &(struct itimerval){0}, NULL);
    signal(SIGINT, SIG_DFL);
    if (watched != NULL && watched->world->wants_stacks) {
        sigaction(SIGTERM, &old_term, NULL);
    }
    watched = NULL;
}
