/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/host/stack/deadlock.h"

#include "sim/base/order.h"
#include "sim/base/signature_phrases.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/process/host/stack/inspect.h"
#include "sim/process/host/stack/waits.h"

#include <inttypes.h>
#include <string.h>

#define NAMED_MAX 8 /* threads in a message */
#define NOTED_MAX 2 /* threads in a note */

/* The function that has called for the lock, or "". Inlining and the host's debug files must not
 * change it. */
static const char *find_function(const struct stack_thread *thread)
{
    for (uint32_t i = 0; i < thread->frame_count; i++) {
        const struct stack_frame *frame = &thread->frames[i];
        if (!frame->is_library && !frame->is_inlined) {
            return frame->has_symbol_table || stacks_is_goroutine(thread) ? frame->function : "";
        }
    }
    return "";
}

/* Lists the distinct functions in alphabetical order. A thread whose lock has no known owner may be
 * a bystander. */
static struct signature sign(const struct stack_report *report)
{
    struct text phrase;
    text_init(&phrase);
    text_add(&phrase, PHRASE_DEADLOCKED);
    for (const char *last = "", *next = NULL; last != NULL; last = next, next = NULL) {
        for (uint32_t i = 0; i < report->thread_count; i++) {
            const struct stack_thread *thread = &report->threads[i];
            const char *name =
                thread->is_deadlocked && thread->owner != 0 ? find_function(thread) : "";
            next = strcmp(name, last) > 0 && (next == NULL || strcmp(name, next) < 0) ? name : next;
        }
        if (next != NULL) { /* a suffix marks a compiler's clone, or has the parameters */
            text_printf(&phrase, "%s%.*s", last[0] == '\0' ? " in " : " and ",
                        (int)strcspn(next + 1, ".(") + 1, next);
        }
    }
    const struct signature signature =
        signature_of_program(&(struct signature_program){.phrase = text_of(&phrase)});
    text_release(&phrase);
    return signature;
}

static void add_awaited(const struct stack_thread *thread, struct text *out)
{
    if (thread->owner == 0) {
        text_add(out, thread->is_deadlocked ? "a lock that no thread can release" : "a lock");
    } else if (thread->state == STACK_JOIN) {
        text_printf(out, "the exit of thread %" PRId32, thread->owner);
    } else if (thread->owner == thread->tid) {
        text_add(out, "its own lock");
    } else {
        text_printf(out, "a lock of %sthread %" PRId32,
                    thread->has_owner_exited ? "the exited " : "", thread->owner);
    }
}

static void describe(const struct stack_report *report, const char *node, struct text *out)
{
    int64_t waited_ns = INT64_MAX;
    uint32_t count = 0;
    char duration[32];
    text_printf(out, "%s " PHRASE_DEADLOCKED ": ", node);
    for (uint32_t i = 0; i < report->thread_count && count < NAMED_MAX; i++) {
        const struct stack_thread *thread = &report->threads[i];
        if (thread->is_deadlocked && !stacks_is_goroutine(thread)) {
            text_printf(out, "%sthread %" PRId32 " waits for ", count++ > 0 ? ", " : "",
                        thread->tid);
            add_awaited(thread, out);
            waited_ns = min_i64(waited_ns, thread->waited_ns);
        }
    }
    if (count == 0) {
        text_add(out, "goroutines wait for locks, and no other goroutine can continue");
    } else {
        text_printf(out, " (for %s)", units_format_instant(waited_ns, duration, sizeof(duration)));
    }
}

static void add_long_wait(const struct stack_thread *thread, struct text *out)
{
    const char *function = find_function(thread);
    char duration[32];
    if (stacks_is_goroutine(thread)) {
        const char *slash = strrchr(function, '/'); /* the import path would fill the room */
        function = slash != NULL ? slash + 1 : function;
        text_add(out, "a goroutine");
    } else {
        text_printf(out, "thread %" PRId32, thread->tid);
    }
    text_printf(out, "%s%.40s was waiting for ", function[0] != '\0' ? " in " : "", function);
    add_awaited(thread, out);
    if (thread->waited_ns > 0) {
        text_printf(out, " (for %s)",
                    units_format_instant(thread->waited_ns, duration, sizeof(duration)));
    }
}

/* Reports the waits that may belong to a deadlock. A fault can hold a lock up for long, so some
 * signs count only at the end. The length of a goroutine's wait may be unknown. */
static void note_long_waits(struct process *process, const struct stack_report *report,
                            bool is_final)
{
    const struct shm *shm = process->shm;
    const int64_t now_ns = max_i64(stacks_now_ns(process->env), shm->now_ns);
    bool is_likely = false;
    uint32_t count = 0;
    struct text text;
    if (shm_next_time(shm) < now_ns - (SHM_STUCK_NS / 2)) { /* a fault has paused the node */
        return;
    }
    text_init(&text);
    text_printf(&text, "on %.32s, ", process->env->name);
    for (uint32_t i = 0; i < report->thread_count; i++) {
        const struct stack_thread *thread = &report->threads[i];
        const bool is_untimed = stacks_is_goroutine(thread) && thread->waited_ns == 0;
        if ((waits_is_endless(thread) || (is_untimed && is_final)) && count++ < NOTED_MAX) {
            add_long_wait(thread, &text);
            text_add(&text, ", ");
        }
        is_likely |= waits_seems_abandoned(shm, thread, report, now_ns) ||
                     (is_final && waits_seems_deadlocked(shm, thread, report, now_ns));
    }
    text_add(&text, "in the group");
    if (count > 0) {
        program_interfere(process->env,
                          is_likely ? INTERFERENCE_POSSIBLE_DEADLOCK : INTERFERENCE_LONG_LOCK_WAIT,
                          text_of(&text));
    }
    text_release(&text);
}

static void check(struct process *process, enum stack_request request)
{
    struct sq_env *env = process->env;
    if (!program_is_observed(env) || process->shm == NULL || process->is_killed ||
        (process->shm->holder != SHM_THREADS && process->shm->request != REQUEST_EXIT) ||
        process->end[0] != '\0' || stacks_have_blamed_deadlock(env)) {
        return;
    }
    struct stack_report *report = inspect_hang(process, request);
    if (report == NULL) {
        return;
    }
    if (!stacks_is_deadlock(report)) {
        note_long_waits(process, report,
                        request == STACKS_IF_GO_LOCKED || process->shm->request == REQUEST_EXIT);
        return;
    }
    struct text text;
    text_init(&text);
    describe(report, env->name, &text);
    stacks_blame(env, report);
    lifecycle_on_failure(env);
    program_violate(env, text_of(&text), sign(report));
    text_release(&text);
}

void deadlock_check(struct process *process)
{
    check(process, STACKS_IF_DEADLOCKED);
}

void deadlock_finish(struct process *process)
{
    check(process, STACKS_IF_GO_LOCKED);
}
