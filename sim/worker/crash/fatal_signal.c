/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Fatal signal handling. A handler on an alternate stack walks the fiber's stack to find whose code
 * was interrupted: the innermost frame outside the libraries that squall links decides. A crash in
 * squall ends it with bug_report. For code under test, the handler abandons the fiber (node_die)
 * and thereby the handler. The kernel sees from the stack pointer that the alternate stack is free
 * again. C library locks held by the dead code belong to this thread, which may take them again.
 *
 * The walk may itself fault if the code has corrupted its stack. No location is reported then. */
#include "sim/worker/crash/fatal_signal.h"

#include "sim/base/base.h"
#include "sim/base/bug.h"
#include "sim/host/fs/fs.h"
#include "sim/host/node.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/program.h"
#include "sim/worker/crash/checker_guard.h"
#include "sim/worker/crash/symbol.h"

#include <execinfo.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <ucontext.h>
#include <unistd.h>

#define STACK_BYTES     65536
#define FRAMES_MAX      64
#define ASSERTION_BYTES 138 /* fixed by released signatures */
#define NAMES_MAX       4   /* functions that a finding names */

static char handler_stack[STACK_BYTES];
static void (*on_other)(int number);
static sigset_t usual_mask;
static bool is_watching;
static bool is_looking;
static uint32_t deaths;

/* The innermost functions of the interrupted code. */
struct scene {
    bool is_squall; /* the innermost frame that is not a library's is squall's own */
    uint32_t count;
    struct symbol frames[NAMES_MAX]; /* of the code under test */
    struct symbol own;               /* squall's innermost function, if `is_squall` */
    bool is_in_callback; /* that function has called through a pointer, and left no frame above */
};

/* Writes ": f in libx.so, called by g, h" with at most `count` functions. */
static void describe(const struct scene *scene, uint32_t count, char *text, size_t size)
{
    text[0] = '\0';
    for (uint32_t i = 0; i < scene->count && i < count; i++) {
        const struct symbol *symbol = &scene->frames[i];
        const size_t length = strlen(text);
        if (i == 0) {
            snprintf(text, size, ": %s in %s", symbol->function,
                     symbol->is_program ? "the model" : symbol->file);
        } else {
            snprintf(text + length, size - length, "%s%s", i == 1 ? ", called by " : ", ",
                     symbol->function);
        }
    }
}

#ifdef __x86_64__
#define PLACE(context) ((uintptr_t)(context)->uc_mcontext.gregs[REG_RIP])
/* After a call to an invalid address, the return address is on top of the stack. */
#define CALLER(context) (*(void **)(context)->uc_mcontext.gregs[REG_RSP])
/* Is the instruction before a return address a call of a named function, also through the GOT? */
#define FOLLOWS_DIRECT_CALL(code) ((code)[-5] == 0xe8 || ((code)[-6] == 0xff && (code)[-5] == 0x15))
#elifdef __aarch64__
#define PLACE(context)            ((uintptr_t)(context)->uc_mcontext.pc)
#define CALLER(context)           ((void *)(context)->uc_mcontext.regs[30])
#define FOLLOWS_DIRECT_CALL(code) (((code)[-1] & 0xfc) == 0x94)
#else
#define PLACE(context)            ((uintptr_t)0)
#define CALLER(context)           NULL
#define FOLLOWS_DIRECT_CALL(code) true
#endif

/* `has_said`: the code has asked squall to end it, so squall's frames on top of it do not count. */
static void look_at(struct scene *scene, void *const *frames, int count, bool has_said)
{
    bool is_decided = has_said;
    for (int i = 0; i < count && scene->count < NAMES_MAX; i++) {
        struct symbol symbol;
        /* All but the first are return addresses. */
        symbol_find((uintptr_t)frames[i] - (i > 0 ? 1 : 0), &symbol);
        if (symbol.owner == SYMBOL_SQUALL && !is_decided) {
            *scene = (struct scene){.is_squall = true, .own = symbol};
            scene->is_in_callback = i > 0 && !FOLLOWS_DIRECT_CALL((const uint8_t *)frames[i]);
        }
        const bool is_code = symbol.owner == SYMBOL_CODE && symbol.file[0] != '\0';
        is_decided = is_decided || scene->is_squall || (is_code && !symbol.is_dependency);
        const bool is_between = has_said && scene->count == 0 && symbol.is_program;
        if (is_code && !is_between) {
            scene->frames[scene->count++] = symbol;
        }
    }
}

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

/* `crash` lacks only the frames. */
[[noreturn]] static void end_node(struct node *node, struct signature_crash crash, const char *what,
                                  const struct scene *scene)
{
    char frames[320];
    char text[480];
    describe(scene, NAMES_MAX, frames, sizeof(frames));
    snprintf(text, sizeof(text), "%s%s", what, frames);
    if (scene->count > 0) {
        crash.function = scene->frames[0].function;
        crash.file = scene->frames[0].is_program ? NULL : scene->frames[0].file;
        crash.caller = scene->count > 1 ? scene->frames[1].function : NULL;
    }
    const struct signature signature = signature_of_crash(&crash);
    deaths++;
    is_looking = false;
    sigprocmask(SIG_SETMASK, &usual_mask, NULL);
    node_die(node, (struct node_death){crash.check, text, &signature});
}

/* Copies the expression of "EXPRESSION (FILE:LINE)". Released signatures hold only what fits in
 * ASSERTION_BYTES with the node's name, and keep a place that was cut. */
static void copy_expression(const struct node *node, char expression[ASSERTION_BYTES])
{
    const size_t name = strnlen(node->env.name, ASSERTION_BYTES - 1);
    snprintf(expression, ASSERTION_BYTES - name, "%s", node->last_words.assertion);
    char *place = strrchr(expression, '(');
    if (place != NULL && expression[strlen(expression) - 1] == ')') {
        *place = '\0';
    }
}

[[noreturn]] static void crash_node(struct node *node, int number, bool has_overflowed,
                                    const struct scene *scene)
{
    char check[32];
    char what[160];
    char expression[ASSERTION_BYTES];
    const char *name = node->env.name;
    struct signature_crash crash = {check, has_overflowed, .phrase = node->last_words.phrase};
    snprintf(check, sizeof(check), SPEC_CRASH_PREFIX "SIG%s", sigabbrev_np(number));
    if (has_overflowed) {
        snprintf(what, sizeof(what), "stack overflow in %s (limit %zu MiB)", name,
                 node->world->fibers.stack_bytes >> 20);
    } else if (node->last_words.assertion != NULL) {
        copy_expression(node, expression);
        crash.assertion = expression;
        snprintf(what, sizeof(what), "%s failed an assertion, %s", name,
                 node->last_words.assertion);
    } else if (crash.phrase != NULL) {
        snprintf(what, sizeof(what), "%s %s", name, crash.phrase);
    } else {
        snprintf(what, sizeof(what), number == SIGABRT ? "%s aborted" : "%s died of SIG%s", name,
                 sigabbrev_np(number));
    }
    end_node(node, crash, what, scene);
}

/* Leaves the handler and the checker permanently. Its callers are omitted, because some may belong
 * to a node that waits for it. */
[[noreturn]] static void end_guest(const char *what, const struct scene *scene)
{
    char frame[320];
    char how[480];
    describe(scene, 1, frame, sizeof(frame));
    snprintf(how, sizeof(how), "%s%s", what, frame);
    deaths++;
    is_looking = false;
    sigprocmask(SIG_SETMASK, &usual_mask, NULL);
    checker_guard_end(how);
}

/* A plugin can crash squall with an invalid argument, so a plugin that has called is named. */
[[noreturn]] static void report_bug(int number, const struct scene *scene)
{
    const char *function = scene->is_squall ? scene->own.function : "an unknown function";
    (void)node_step_aside(); /* file calls must reach the host, not the node's disk */
    for (uint32_t i = 0; i < scene->count; i++) {
        if (!scene->frames[i].is_program && !scene->frames[i].is_dependency) {
            bug_report("SIG%s in %.40s, perhaps from an invalid argument of %.40s in %.30s",
                       sigabbrev_np(number), function, scene->frames[i].function,
                       scene->frames[i].file);
        }
    }
    bug_report("SIG%s in %s", sigabbrev_np(number), function);
}

static void on_crash(int number, const siginfo_t *info, const ucontext_t *context)
{
    static struct scene scene;
    static int first_number;
    static bool has_overflowed;
    struct node *node = node_current();
    const bool is_guest = checker_guard_is_running();
    const bool is_node = !is_guest && node != NULL && node->running != NULL;
    if (!is_looking) {
        is_looking = true;
        first_number = number;
        has_overflowed = is_node && (number == SIGSEGV || number == SIGBUS) &&
                         fiber_has_overflowed(node->running->fiber, info->si_addr);
        scene = (struct scene){.count = 0};
        look(&scene, context,
             is_node && (node->last_words.phrase != NULL || node->last_words.assertion != NULL));
    }
    is_looking = false;
    if (is_guest) {
        char what[32];
        snprintf(what, sizeof(what), "died of SIG%s", sigabbrev_np(first_number));
        end_guest(what, &scene);
    }
    /* A recursion of the code under test may overflow the stack in one of squall's functions. A
     * model's callback has no frame during its tail call. */
    if (is_node && (!scene.is_squall || (has_overflowed && scene.count > 0) ||
                    (scene.is_in_callback && !spec_runs_programs(node->group)))) {
        crash_node(node, first_number, has_overflowed, &scene);
    }
    if (scene.is_squall || scene.count == 0) {
        report_bug(first_number, &scene);
    }
}

static void on_signal(int number, siginfo_t *info, void *context)
{
    const bool is_sent = info->si_code == SI_USER;
    if (number == SIGSEGV && info->si_code == SEGV_ACCERR && fs_view_handle_fault(info->si_addr)) {
        return;
    }
    if (!is_sent) {
        on_crash(number, info, context);
    }
    if (on_other != NULL) {
        on_other(number);
    }
    signal(number, SIG_DFL);
    raise(number);
}

/* Called by exit() with no lock held, and never again. */
static void on_exit_called(int number, void *)
{
    if (checker_guard_is_running()) {
        char how[32];
        on_exit(on_exit_called, NULL);
        snprintf(how, sizeof(how), "called exit(%d)", number);
        end_guest(how, &(struct scene){.count = 0});
    }
    struct node *node = node_current();
    if (node == NULL || node->running == NULL) {
        return;
    }
    on_exit(on_exit_called, NULL);
    char how[32];
    char what[160];
    void *frames[FRAMES_MAX];
    struct scene scene = {.count = 0};
    look_at(&scene, frames, backtrace(frames, FRAMES_MAX), true);
    snprintf(how, sizeof(how), SPEC_EXIT_PREFIX "%d", number);
    snprintf(what, sizeof(what), "%s called exit(%d)", node->env.name, number);
    end_node(node, (struct signature_crash){.check = how}, what, &scene);
}

static bool has_debugger(void)
{
    char line[256];
    bool is_untraced = false;
    FILE *status = fopen("/proc/self/status", "re");
    while (status != NULL && !is_untraced && fgets(line, sizeof(line), status) != NULL) {
        is_untraced = strcmp(line, "TracerPid:\t0\n") == 0;
    }
    if (status != NULL) {
        (void)fclose(status);
    }
    return !is_untraced;
}

bool fatal_signal_watch(void (*otherwise)(int number))
{
    static const int crashes[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGSYS, SIGTRAP};
    on_other = otherwise;
    if (HAS_ASAN) {
        return false;
    }
    on_exit(on_exit_called, NULL); /* it must run before those that the caller has registered */
    if (is_watching) {
        return true;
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
    /* A debugger would stop at each fault. */
    if (!has_debugger() && sigismember(&usual_mask, SIGSEGV) == 0) {
        fs_view_allow_guards();
    }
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
        node->last_words.assertion =
            arena_printf(&node->world->arena, "%s (%s:%u)", expression, file, line);
    } else {
        fprintf(stderr, "%s:%u: %s: Assertion `%s' failed.\n", file, line, function, expression);
    }
    abort();
}
