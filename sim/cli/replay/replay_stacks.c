/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/cli/replay/replay_stacks.h"

#include "sim/base/json_writer.h"
#include "sim/host/node.h"
#include "sim/spec/interference.h"
#include "sim/worker/crash/stack_text.h"

#include <inttypes.h>

void replay_stacks_collect(struct world *world, bool wants_all)
{
    for (sq_node node = 0; node < world->node_count; node++) {
        if (wants_all || !world->nodes[node].is_paused) {
            stacks_collect(world, node, wants_all ? STACKS_OF_ALL : STACKS_IF_UNSERVED);
        }
    }
}

static bool has_lock_note(const struct run_result *result)
{
    bool is_found = false;
    for (uint32_t i = 0; i < result->notes.count; i++) {
        const struct result_note *note = vec_at(&result->notes, i);
        is_found |= note->kind == interference_note(INTERFERENCE_POSSIBLE_DEADLOCK) ||
                    note->kind == interference_note(INTERFERENCE_LONG_LOCK_WAIT);
    }
    return is_found;
}

/* A healthy server can have unread input or a contended lock at any instant. */
static bool is_shown(const struct stack_report *report, const struct run_result *result)
{
    return report->kind != STACK_HANG || stacks_is_deadlock(report) || has_lock_note(result) ||
           result->ok < result->offered / 2 ||
           (result->verdict != VERDICT_PASS && result->ok < result->offered);
}

static void add_address(struct text *out, bool is_known, uint64_t address)
{
    char text[24];
    (void)snprintf(text, sizeof(text), "0x%" PRIx64, address);
    json_add_string(out, "address", is_known ? text : NULL);
}

static void add_thread(struct text *out, const struct stack_thread *thread)
{
    static const char *const states[] = {[STACK_RUNNING] = "running", [STACK_RUNNABLE] = "runnable",
                                         [STACK_STOPPED] = "stopped", [STACK_IN_CALL] = "call",
                                         [STACK_FUTEX] = "futex",     [STACK_LOCK] = "lock",
                                         [STACK_JOIN] = "join"};
    json_add_line(out, NULL, "{");
    json_add_integer(out, "pid", thread->pid);
    json_add_integer(out, "tid", thread->tid);
    json_add_nonempty(out, "name", thread->name);
    json_add_nonempty(out, "state", states[thread->state]);
    json_add_nonempty(out, "call", thread->call);
    json_add_nonempty(out, "lock", thread->lock_name);
    json_add_optional(out, "owner", thread->owner, 0);
    json_add_bool(out, "deadlocked", thread->is_deadlocked);
    json_add_raw(out, "frames", "[");
    for (uint32_t i = 0; i < thread->frame_count; i++) {
        const struct stack_frame *frame = &thread->frames[i];
        json_add_raw(out, NULL, "{");
        add_address(out, true, frame->address);
        json_add_nonempty(out, "module", frame->module);
        json_add_nonempty(out, "function", frame->function);
        json_add_nonempty(out, "file", frame->file);
        json_add_optional(out, "line", frame->line, 0);
        text_add(out, "}");
    }
    text_add(out, "]}");
}

static void add_report(struct text *out, const struct world *world,
                       const struct stack_report *report)
{
    static const char *const kinds[] = {[STACK_CRASH] = "crash",
                                        [STACK_CPU_LIMIT] = "running",
                                        [STACK_STANDSTILL] = "running",
                                        [STACK_LOOP] = "hang",
                                        [STACK_BUSIEST] = "busiest",
                                        [STACK_NOT_READY] = "not-ready",
                                        [STACK_HANG] = "hang",
                                        [STACK_REQUESTED] = "requested",
                                        [STACK_END_OF_FILE] = "not-ready"};
    const struct stack_signal *signal = &report->signal;
    json_add_line(out, NULL, "{");
    json_add_integer(out, "at_ns", report->time_ns);
    json_add_nonempty(out, "kind", kinds[report->kind]);
    json_add_nonempty(out, "node", world->nodes[report->node].env.name);
    json_add_nonempty(out, "signal", signal->fault[0] != '\0' ? signal->fault : signal->name);
    add_address(out, signal->has_address, signal->address);
    json_add_raw(out, "threads", "[");
    for (uint32_t i = 0; i < report->thread_count; i++) {
        add_thread(out, &report->threads[i]);
    }
    text_add(out, "]}");
}

void replay_stacks_write(const struct world *world, const struct run_result *result,
                         struct text *text, struct text *json)
{
    for (const struct stack_report *report = world->stacks; report != NULL; report = report->next) {
        if (is_shown(report, result)) {
            stack_text_add(world, report, text);
            add_report(json, world, report);
        }
    }
}
