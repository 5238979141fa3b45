/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Fatal signal handling. A handler on an alternate stack walks the fiber's stack to find whose code
 * was interrupted: the innermost frame outside the C library decides. For code under test, it
 * abandons the fiber (node_die) and thereby the handler. The kernel sees from the stack pointer
 * that the alternate stack is free again. C library locks held by the dead code belong to this
 * thread, which may take them again.
 *
 * The walk may itself fault if the code has corrupted its stack. No location is reported then. */
#include "sim/worker/fatal_signal.h"

#include "sim/base/base.h"
#include "sim/host/node.h"
#include "sim/worker/checker_guard.h"
#include "sim/worker/symbol.h"

#include <execinfo.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <ucontext.h>
#include <unistd.h>

#define STACK_BYTES 65536
#define FRAMES_MAX  64
#define NAMES_MAX   4 /* functions that a finding names */

static char handler_stack[STACK_BYTES];
static void (*on_other)(int number);
static sigset_t usual_mask;
static bool is_watching;
static bool is_looking;
static uint32_t deaths;

/* The location of a node's code. */
struct scene {
    bool is_own; /* the node was in the code under test */
    uint32_t names;
    char text[320]; /* ": f in libx.so, called by g, h"; "" when not known */
};

static void add_name(struct scene *scene, const struct symbol *symbol)
{
    const size_t length = strlen(scene->text);
    char *end = scene->text + length;
    const size_t room = sizeof(scene->text) - length;
    if (scene->names == 0) {
        snprintf(end, room, ": %s in %s", symbol->function,
                 symbol->is_program ? "the model" : symbol->file);
    } else {
        snprintf(end, room, "%s%s", scene->names == 1 ? ", called by " : ", ", symbol->function);
    }
    scene->names++;
}

/* `has_said` is true if the code under test called squall to end. squall's frames on top of the
 * stack are then ignored. */
static void look_at(struct scene *scene, void *const *frames, int count, bool has_said)
{
    bool is_decided = has_said;
    scene->is_own = true;
    for (int i = 0; i < count && scene->names < NAMES_MAX; i++) {
        struct symbol symbol;
        /* All frames but the first are return addresses. */
        symbol_find((uintptr_t)frames[i] - (i > 0 ? 1 : 0), &symbol);
        if (symbol.owner == SYMBOL_SQUALL && !is_decided) {
            scene->is_own = false;
            return;
        }
        is_decided = is_decided || symbol.owner == SYMBOL_CODE;
        const bool is_between = has_said && scene->names == 0 && symbol.is_program;
        if (symbol.owner == SYMBOL_CODE && symbol.file[0] != '\0' && !is_between) {
            add_name(scene, &symbol);
        }
    }
}

#if defined(__x86_64__)
#define PLACE(context) ((uintptr_t)(context)->uc_mcontext.gregs[REG_RIP])
/* After a call to an invalid address, the return address is on top of the stack. */
#define CALLER(context) (*(void **)(context)->uc_mcontext.gregs[REG_RSP])
#elif defined(__aarch64__)
#define PLACE(context)  ((uintptr_t)(context)->uc_mcontext.pc)
#define CALLER(context) ((void *)(context)->uc_mcontext.regs[30])
#else
#define PLACE(context)  ((uintptr_t)0)
#define CALLER(context) NULL
#endif

static void look(struct scene *scene, const ucontext_t *context, bool has_said)
{
    void *frames[FRAMES_MAX];
    const int count = backtrace(frames, FRAMES_MAX);
    int first = 0;
    while (first < count && (uintptr_t)frames[first] != PLACE(context)) {
        first++;
    }
    if (first + 1 < count) {
        look_at(scene, frames + first, count - first, has_said);
    } else {
        void *callers[] = {NULL, CALLER(context)};
        look_at(scene, callers, 2, has_said);
    }
}

static _Noreturn void end_node(struct node *node, const char *how, const char *what,
                               const struct scene *scene)
{
    char text[480];
    snprintf(text, sizeof(text), "%s%s", what, scene->text);
    deaths++;
    is_looking = false;
    sigprocmask(SIG_SETMASK, &usual_mask, NULL);
    node_die(node, how, text);
}

static void tell_signal(const struct node *node, int number, const void *address, char *text,
                        size_t size)
{
    const bool is_access = number == SIGSEGV || number == SIGBUS;
    if (is_access && fiber_has_overflowed(node->running->fiber, address)) {
        snprintf(text, size, "stack overflow in %s (limit %zu MiB)", node->env.name,
                 node->world->fibers.stack_bytes >> 20);
    } else if (node->last_words != NULL) {
        snprintf(text, size, "%s %s", node->env.name, node->last_words);
    } else {
        snprintf(text, size, number == SIGABRT ? "%s aborted" : "%s died of SIG%s", node->env.name,
                 sigabbrev_np(number));
    }
}

/* Leaves the handler and its callers, and never returns. */
static _Noreturn void end_guest(const char *what, const struct scene *scene)
{
    char how[480];
    snprintf(how, sizeof(how), "%s%s", what, scene->text);
    char *callers = strstr(how, ", called by "); /* some frames may belong to a waiting node */
    how[callers != NULL ? (size_t)(callers - how) : strlen(how)] = '\0';
    deaths++;
    is_looking = false;
    sigprocmask(SIG_SETMASK, &usual_mask, NULL);
    checker_guard_end(how);
}

static void on_guest_signal(int number, const ucontext_t *context)
{
    char what[32];
    struct scene scene = {.is_own = true};
    if (!is_looking) {
        is_looking = true;
        look(&scene, context, false);
    }
    snprintf(what, sizeof(what), "died of SIG%s", sigabbrev_np(number));
    end_guest(what, &scene);
}

static void on_signal(int number, siginfo_t *info, void *context)
{
    static int first_number;
    if (checker_guard_is_running() && info->si_code != SI_USER) {
        on_guest_signal(number, context);
    }
    struct node *node = node_current();
    if (node != NULL && node->running != NULL && info->si_code != SI_USER) {
        struct scene scene = {.is_own = true};
        if (!is_looking) {
            is_looking = true;
            first_number = number;
            look(&scene, context, node->last_words != NULL);
        }
        is_looking = false;
        if (scene.is_own) {
            char how[32];
            char what[160];
            snprintf(how, sizeof(how), "crash:SIG%s", sigabbrev_np(first_number));
            tell_signal(node, first_number, info->si_addr, what, sizeof(what));
            end_node(node, how, what, &scene);
        }
    }
    if (on_other != NULL) {
        on_other(number);
    }
    signal(number, SIG_DFL);
    raise(number);
}

/* Called by exit() with no lock held, and never again. */
static void on_exit_called(int number, void *user)
{
    (void)user;
    if (checker_guard_is_running()) {
        char how[32];
        on_exit(on_exit_called, NULL);
        snprintf(how, sizeof(how), "called exit(%d)", number);
        end_guest(how, &(struct scene){.is_own = true});
    }
    struct node *node = node_current();
    if (node == NULL || node->running == NULL) {
        return;
    }
    on_exit(on_exit_called, NULL);
    char how[32];
    char what[160];
    void *frames[FRAMES_MAX];
    struct scene scene = {.is_own = true};
    look_at(&scene, frames, backtrace(frames, FRAMES_MAX), true);
    snprintf(how, sizeof(how), "exit:%d", number);
    snprintf(what, sizeof(what), "%s called exit(%d)", node->env.name, number);
    end_node(node, how, what, &scene);
}

bool fatal_signal_watch(void (*otherwise)(int number))
{
    static const int crashes[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGSYS, SIGTRAP};
    on_other = otherwise;
    if (HAS_ASAN || is_watching) {
        return is_watching;
    }
    is_watching = true;
    void *frame;
    backtrace(&frame, 1); /* loads its libraries outside a signal handler */
    sigprocmask(SIG_SETMASK, NULL, &usual_mask);
    sigaltstack(&(stack_t){.ss_sp = handler_stack, .ss_size = STACK_BYTES}, NULL);
    struct sigaction action = {.sa_sigaction = on_signal,
                               .sa_flags = SA_ONSTACK | SA_NODEFER | SA_SIGINFO};
    for (uint32_t i = 0; i < ARRAY_COUNT(crashes); i++) {
        sigaction(crashes[i], &action, NULL);
    }
    on_exit(on_exit_called, NULL);
    return true;
}

uint32_t fatal_signal_count(void)
{
    return deaths;
}

/* assert() calls this function in every library. */
__attribute__((visibility("default"))) void
assertion_failed(const char *expression, const char *file, unsigned int line,
                 const char *function) __asm__("__assert_fail");

void assertion_failed(const char *expression, const char *file, unsigned int line,
                      const char *function)
{
    struct node *node = node_current();
    if (is_watching && node != NULL) {
        node->last_words = arena_printf(&node->world->arena, "failed an assertion, %s (%s:%u)",
                                        expression, file, line);
    } else {
        fprintf(stderr, "%s:%u: %s: Assertion `%s' failed.\n", file, line, function, expression);
    }
    abort();
}
