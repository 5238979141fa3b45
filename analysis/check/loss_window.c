/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/check/loss_window.h"

#include "sim/base/order.h"
#include "sim/spec/client_group.h"

struct loss_period {
    int64_t from_ns;
    int64_t until_ns;
};

void loss_windows_init(struct loss_windows *windows)
{
    vec_init(&windows->stalls, sizeof(struct loss_period), UINT32_MAX);
    vec_init(&windows->windows, sizeof(struct loss_period), UINT32_MAX);
}

void loss_windows_release(struct loss_windows *windows)
{
    vec_release(&windows->stalls);
    vec_release(&windows->windows);
}

void loss_windows_begin(struct loss_windows *windows, int64_t length_ns)
{
    vec_clear(&windows->stalls);
    vec_clear(&windows->windows);
    *windows = (struct loss_windows){length_ns, windows->stalls, .windows = windows->windows,
                                     .first_ack_ns = INT64_MAX};
}

void loss_windows_on_ack(struct loss_windows *windows, int64_t time_ns)
{
    windows->first_ack_ns = min_i64(windows->first_ack_ns, time_ns);
}

/* A fault without an end describes the machine, and would excuse every loss. */
static bool can_delay_sync(const struct spec_fault *fault)
{
    return !fault->has_no_end &&
           (fault->kind == SPEC_IO_CHAOS || fault->kind == SPEC_STRESS_CHAOS ||
            fault->kind == SPEC_TIME_CHAOS ||
            fault_traits[fault->action].life == FAULT_LIFE_FREEZE);
}

void loss_windows_on_fault(struct loss_windows *windows, const struct check_run *run)
{
    const struct sq_fault_event *event = run->fault;
    if (windows->length_ns == 0 || event->fault >= run->spec->fault_count ||
        !can_delay_sync(&run->spec->faults[event->fault])) {
        return;
    }
    if (event->end == INT64_MAX && windows->open_count++ == 0) {
        vec_append(&windows->stalls, &(struct loss_period){event->start, INT64_MAX});
    } else if (event->end != INT64_MAX && --windows->open_count == 0) {
        ((struct loss_period *)vec_at(&windows->stalls, windows->stalls.count - 1))->until_ns =
            event->end;
    }
}

void loss_windows_on_probe(struct loss_windows *windows, sq_node node, const char *name)
{
    if (windows->length_ns > 0 && node < NODE_SET_MAX && strcmp(name, "process.stopped") == 0) {
        node_set_add(&windows->stopped, node);
    }
}

void loss_windows_on_life(struct loss_windows *windows, const struct check_run *run,
                          const struct sq_life_event *life)
{
    const bool is_crash =
        life->what == SQ_LIFE_CRASH || life->what == SQ_LIFE_POWER || life->what == SQ_LIFE_WIPE ||
        (life->what == SQ_LIFE_EXIT && !node_set_has(&windows->stopped, life->node));
    node_set_remove(&windows->stopped, life->node);
    if (windows->length_ns == 0 || !is_crash ||
        spec_is_client_group(&run->spec->groups[run->nodes[life->node].group])) {
        return;
    }
    int64_t from_ns = life->time - windows->length_ns;
    for (uint32_t i = windows->stalls.count; i-- > 0;) {
        const struct loss_period *stall = vec_at(&windows->stalls, i);
        if (stall->until_ns <= from_ns) {
            break;
        }
        from_ns -= min_i64(stall->until_ns, life->time) - stall->from_ns;
    }
    vec_append(&windows->windows, &(struct loss_period){from_ns, life->time});
    windows->has_older_write |= windows->first_ack_ns < from_ns;
}

/* Its acknowledgement may arrive after the crash. */
bool loss_windows_have(const void *windows, const struct kv_operation *update)
{
    const struct vec *periods = &((const struct loss_windows *)windows)->windows;
    for (uint32_t i = periods->count; i-- > 0;) {
        const struct loss_period *window = vec_at(periods, i);
        if (window->until_ns < update->invoked) {
            break;
        }
        if (update->completed >= window->from_ns) {
            return true;
        }
    }
    return false;
}
