/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/cli/replay/replay_stacks.h"

#include "sim/host/node.h"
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

/* A healthy server can have unread input or a contended lock at any instant. */
static bool is_shown(const struct stack_report *report, const struct run_result *result)
{
    return report->kind != STACK_HANG || stacks_is_deadlock(report) ||
           result->ok < result->offered / 2 ||
           (result->verdict != VERDICT_PASS && result->ok < result->offered);
}

static void add_text(struct text *out, const char *name, const char *value)
{
    text_add_json_member(out, name, value[0] != '\0' ? value : NULL);
}

static void add_number(struct text *out, const char *name, int64_t value)
{
    if (value == 0) {
        text_printf(out, ",\"%s\":null", name);
    } else {
        text_printf(out, ",\"%s\":%" PRId64, name, value);
    }
}

static void add_thread(struct text *out, const struct stack_thread *thread)
{
    static const char *const states[] = {
        [STACK_RUNNING] = "running", [STACK_RUNNABLE] = "runnable", [STACK_STOPPED] = "stopped",
        [STACK_IN_CALL] = "call",    [STACK_FUTEX] = "futex",       [STACK_LOCK] = "lock",
        [STACK_JOIN] = "join"};
    text_printf(out, "{\"pid\":%" PRId32 ",\"tid\":%" PRId32, thread->pid, thread->tid);
    add_text(out, "name", thread->name);
    add_text(out, "state", states[thread->state]);
    add_text(out, "call", thread->call);
    add_text(out, "lock", thread->lock_name);
    add_number(out, "owner", thread->owner);
    text_printf(out, ",\"deadlocked\":%s,\"frames\":[", thread->is_deadlocked ? "true" : "false");
    for (uint32_t i = 0; i < thread->frame_count; i++) {
        const struct stack_frame *frame = &thread->frames[i];
        text_printf(out, "%s{\"address\":\"0x%" PRIx64 "\"", i > 0 ? "," : "", frame->address);
        add_text(out, "module", frame->module);
        add_text(out, "function", frame->function);
        add_text(out, "file", frame->file);
        add_number(out, "line", frame->line);
        text_add(out, "}");
    }
    text_add(out, "]}");
}

static void add_report(struct text *out, const struct world *world,
                       const struct stack_report *report)
{
    static const char *const kinds[] = {
        [STACK_CRASH] = "crash",     [STACK_CPU_LIMIT] = "running",
        [STACK_BUSIEST] = "busiest", [STACK_NOT_READY] = "not-ready",
        [STACK_HANG] = "hang",       [STACK_REQUESTED] = "requested"};
    const struct stack_signal *signal = &report->signal;
    text_printf(out, "%s\n{\"at_ns\":%" PRId64, out->length > 0 ? "," : "", report->time_ns);
    add_text(out, "kind", kinds[report->kind]);
    add_text(out, "node", world->nodes[report->node].env.name);
    add_text(out, "signal", signal->fault[0] != '\0' ? signal->fault : signal->name);
    if (signal->has_address) {
        text_printf(out, ",\"address\":\"0x%" PRIx64 "\"", signal->address);
    } else {
        text_add(out, ",\"address\":null");
    }
    text_add(out, ",\"threads\":[");
    for (uint32_t i = 0; i < report->thread_count; i++) {
        text_add(out, i > 0 ? ",\n" : "\n");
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
