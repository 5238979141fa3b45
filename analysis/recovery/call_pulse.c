/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measures the rhythm of one kind of call in a period: the number of calls, the longest pause,
 * and the turns. A turn is a burst of calls, and a pause of over 1 s begins the next one. The
 * calls come from a timer if the mean time between turns is at least three quarters of the
 * longest pause.
 *
 * Example: calls at 5.0, 5.1, 10.0 and 15.0 s are 4 calls in 3 turns. The mean time between
 * turns and the longest pause are both 5 s, so they come from a timer. */
#include "analysis/recovery/call_pulse.h"

#include "sim/base/map.h"
#include "sim/base/order.h"
#include "sim/spec/verdict.h"

static bool has_node(struct flow_filter filter, uint32_t node)
{
    return filter.label == FLOW_WHOLE || filter.value == node;
}

static bool is_measured(const struct call_selection *selection, const struct hop_call *call)
{
    switch (selection->measure) {
    case CALLS_USEFUL:
        return call->reply == CALL_GOOD ||
               (call->reply == CALL_DATA && call->size >= selection->size_min);
    case CALLS_ALIVE:
        return call->reply != CALL_FAILED;
    case CALLS_FAILED:
        return call->reply == CALL_FAILED;
    }
    UNREACHABLE();
}

static bool is_reply(const struct hop_call *call)
{
    return call->reply != CALL_HELD && call->reply != CALL_DATA;
}

/* The selected call after `call`, or the first one for NULL. NULL: there is none. */
static const struct hop_call *next_call(const struct request_flow *hop,
                                        const struct call_selection *selection,
                                        const struct hop_call *call)
{
    const uint32_t level = selection->kind->level;
    const struct call_kind *kind = call == NULL ? hop_kind_like(hop, selection->kind) : NULL;
    uint32_t index = call != NULL ? call->next[level] : kind != NULL ? kind->first_call : CALL_NONE;
    for (; index != CALL_NONE; index = call->next[level]) {
        call = vec_at(&hop->calls, index);
        if (call->at_ns >= selection->until_ns) {
            break;
        }
        if (call->until_ns >= selection->from_ns && is_measured(selection, call) &&
            has_node(selection->caller, call->caller) &&
            has_node(selection->callee, call->callee)) {
            return call;
        }
    }
    return NULL;
}

struct call_pulse call_pulse_of(const struct request_flow *hop, struct call_selection selection)
{
    ASSERT(selection.from_ns >= 0 && selection.from_ns <= selection.until_ns);
    struct call_pulse pulse = {.first_ns = selection.until_ns, .last_ns = selection.from_ns};
    int64_t idle_s = 0; /* the first second that is not counted yet */
    for (const struct hop_call *call = NULL; (call = next_call(hop, &selection, call)) != NULL;) {
        const int64_t at_ns = max_i64(call->at_ns, selection.from_ns);
        const int64_t until_ns = min_i64(call->until_ns, selection.until_ns);
        const int64_t pause_ns = at_ns - pulse.last_ns;
        const int64_t until_s = max_i64((until_ns / NS_PER_S) + 1, idle_s);
        if (pause_ns > pulse.pause_ns) {
            pulse.pause_ns = pause_ns;
            pulse.pause_end_ns = at_ns;
        }
        pulse.count += call->reply != CALL_HELD;
        pulse.replies += is_reply(call);
        pulse.sent_bytes += call->sent_bytes;
        pulse.held_ns += until_ns - at_ns;
        pulse.busy_s += until_s - max_i64(at_ns / NS_PER_S, idle_s);
        pulse.turns += pulse.turns == 0 || pause_ns > NS_PER_S;
        pulse.first_ns = min_i64(pulse.first_ns, at_ns);
        pulse.last_ns = max_i64(pulse.last_ns, until_ns);
        pulse.size_max = max_u32(pulse.size_max, call->size);
        pulse.has_work |= !call->may_be_keep_alive;
        idle_s = until_s;
    }
    return pulse;
}

int64_t call_pulse_least(const struct request_flow *hop, struct call_selection selection,
                         int64_t length_ns)
{
    ASSERT(length_ns > 0);
    const struct hop_call *start = next_call(hop, &selection, NULL);
    const struct hop_call *end = start;
    int64_t least = INT64_MAX;
    int64_t replies = 0; /* after `start`, and before `end` */
    for (; start != NULL && start->at_ns + length_ns <= selection.until_ns;
         start = next_call(hop, &selection, start)) {
        for (; end != NULL && end->at_ns <= start->at_ns + length_ns;
             end = next_call(hop, &selection, end)) {
            replies += is_reply(end);
        }
        replies -= is_reply(start);
        least = min_i64(least, replies);
    }
    return least;
}

int64_t call_pulse_connections(const struct request_flow *hop, struct call_selection selection)
{
    struct map seen;
    map_init(&seen);
    for (const struct hop_call *call = NULL; (call = next_call(hop, &selection, call)) != NULL;) {
        if (is_reply(call)) {
            map_put(&seen, call->connection, 1);
        }
    }
    const int64_t count = seen.count;
    map_release(&seen);
    return count;
}

/* The mean interval must be close to the longest one. */
bool call_pulse_is_timer(const struct call_pulse *pulse)
{
    return pulse->turns > 1 && (pulse->last_ns - pulse->first_ns) / (pulse->turns - 1) >=
                                   pulse->pause_ns - (pulse->pause_ns / VERDICT_CHANGE_ONE_IN);
}
