/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/watchdog.h"

#include "sim/base/order.h"
#include "sim/base/probe_name.h"
#include "sim/base/units.h"
#include "sim/fault/fault.h"
#include "sim/fault/reset.h"
#include "sim/host/node.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/watchdog_pings.h"

#define SPAN_DIVISOR 4 /* regular pings span at least this part of the timeout */
#define LEAD_DIVISOR 4 /* a fault may take this part of a gap to stop the pings */
#define LATE_GAPS    2 /* the pings have stopped after this many of their longest gaps */

/* ------------------------------------------------------------------------------------ evidence */

static int64_t monotonic_ns(const struct node *node)
{
    return clock_monotonic(&node->clock, world_now(node->world));
}

static void extend(struct watchdog_length *most, struct watchdog_length length)
{
    most->count = max_i64(most->count, length.count);
    most->span_ns = max_i64(most->span_ns, length.span_ns);
    most->gap_ns_max = max_i64(most->gap_ns_max, length.gap_ns_max);
}

static bool is_longer(struct watchdog_length length, struct watchdog_length other)
{
    return length.count > other.count && length.span_ns > other.span_ns;
}

/* The node's proven length, with its current series if that is still regular. */
static struct watchdog_length proven_length(struct node *node)
{
    const struct watchdog_pings *pings = operator_watchdog_pings(node);
    const struct watchdog_series *series = &pings->series;
    struct watchdog_length length = pings->proven;
    if (!series->is_over && series->length.span_ns >= series->timeout_ns / SPAN_DIVISOR &&
        monotonic_ns(node) - series->last_ns <= LATE_GAPS * series->length.gap_ns_max) {
        extend(&length, series->length);
    }
    return length;
}

static void end_series(struct node *node)
{
    struct watchdog_pings *pings = operator_watchdog_pings(node);
    pings->proven = proven_length(node);
    pings->series.is_over = true;
}

/* A program may open the device for each ping. */
static void count_ping(struct node *node, const struct watchdog_device *device, bool is_ping)
{
    struct watchdog_series *series = &operator_watchdog_pings(node)->series;
    if (!device->is_running) {
        end_series(node);
    } else if (device->is_open && series->is_over) {
        *series = (struct watchdog_series){0};
    }
    if (is_ping && device->is_running && device->is_open && device->has_keepalive) {
        const int64_t gap_ns = series->length.count > 0 ? monotonic_ns(node) - series->last_ns : 0;
        operator_watchdog_pings(node)->total++;
        series->length.count++;
        series->length.span_ns += gap_ns;
        series->length.gap_ns_max = max_i64(series->length.gap_ns_max, gap_ns);
        series->last_ns = monotonic_ns(node);
        series->timeout_ns = watchdog_timeout_s(device) * NS_PER_S;
        series->was_disturbed = fault_has_disturbed_boot(node->world->faults, node);
    }
}

/* The program may have stopped by itself, unless another series gets further. That may be on any
 * node of the group, because a cluster manager may ping only while it is the leader. But pings that
 * stopped before any fault say something about this node. */
static void doubt_series(struct node *node)
{
    struct watchdog_pings *pings = operator_watchdog_pings(node);
    const struct watchdog_series *series = &pings->series;
    const struct fault_set *faults = node->world->faults;
    const int64_t now_ns = world_now(node->world);
    const int64_t last_ns = now_ns - (monotonic_ns(node) - series->last_ns);
    const int64_t late_ns =
        series->length.count > 1 ? LATE_GAPS * series->length.gap_ns_max : now_ns - last_ns;
    const int64_t start_ns =
        fault_first_start_since(faults, last_ns - (series->length.gap_ns_max / LEAD_DIVISOR));
    const int64_t silence_ns = start_ns != INT64_MAX ? start_ns - last_ns : INT64_MAX;
    /* A program that stays silent after a short fault may have stopped just before it. */
    const bool is_held = fault_has_acted_since(faults, now_ns - late_ns);
    if (is_held && start_ns != INT64_MAX && series->length.count >= pings->cut.length.count) {
        const int64_t first_ns =
            series->was_disturbed ? min_i64(last_ns - series->length.span_ns, start_ns) : start_ns;
        pings->cut = (struct watchdog_cut){.length = series->length,
                                           .fault_ns = start_ns,
                                           .first_ns = first_ns,
                                           .reset_ns = now_ns,
                                           .pings = pings->total,
                                           .resets = pings->resets};
    }
    if (is_held && silence_ns <= late_ns && series->length.count > 1 &&
        series->length.span_ns >= series->timeout_ns) {
        extend(&pings->proven, series->length);
    } else if (is_held && silence_ns <= late_ns) { /* any other regular series will do */
        pings->needs_group = true;
    } else if (is_held && silence_ns <= series->timeout_ns / 2 && series->was_disturbed) {
        pings->disturbed_silence_ns_max = max_i64(pings->disturbed_silence_ns_max, silence_ns);
        extend(&pings->disturbed, series->length);
        pings->needs_group = true;
    } else if (is_held && silence_ns <= series->timeout_ns / 2) {
        /* The first gaps can be much shorter than the usual ones, which are up to half a timeout.
         */
        pings->silence_ns_max = max_i64(pings->silence_ns_max, silence_ns);
        pings->needs_group = true;
    } else if (series->was_disturbed) {
        extend(&pings->doubted_in_group, series->length);
        pings->needs_group = true;
    } else {
        extend(&pings->doubted_on_node, series->length);
        pings->needs_node = true;
    }
}

static bool is_explained(struct node *node)
{
    const struct watchdog_pings *pings = operator_watchdog_pings(node);
    struct watchdog_length group = {0};
    for (sq_node i = 0; i < node->world->node_count; i++) {
        if (node->world->nodes[i].group == node->group) {
            extend(&group, proven_length(&node->world->nodes[i]));
        }
    }
    return operator_watchdog(node)->has_keepalive &&
           pings->silence_ns_max <= LATE_GAPS * group.gap_ns_max &&
           (pings->disturbed_silence_ns_max <= LATE_GAPS * group.gap_ns_max ||
            is_longer(group, pings->disturbed)) &&
           (!pings->needs_group || is_longer(group, pings->doubted_in_group)) &&
           (!pings->needs_node || is_longer(proven_length(node), pings->doubted_on_node));
}

const struct watchdog_cut *watchdog_doubtful_cut(struct node *node)
{
    const struct watchdog_cut *cut = &operator_watchdog_pings(node)->cut;
    return cut->reset_ns > 0 && !is_longer(proven_length(node), cut->length) ? cut : NULL;
}

void watchdog_finish(struct node *node)
{
    if (operator_watchdog(node)->has_excused_reset && !is_explained(node)) {
        program_interfere(&node->env, INTERFERENCE_UNPINGED_WATCHDOG,
                          "a watchdog reset its node after a fault, but its program may stop "
                          "pinging without one, in the group");
    }
}

/* --------------------------------------------------------------------------------------- timer */

static void expire(void *context, struct sched_event *)
{
    struct node *node = context;
    struct sq_env *env = &node->env;
    struct fault_set *faults = node->world->faults;
    const int64_t reboot_ns = spec_program_of(node->group)->reboot_ns;
    operator_watchdog(node)->timer = 0;
    env->trace->sometimes(env, PROBE_NAME_WATCHDOG);
    if (fault_explains_reset(faults, node, reboot_ns)) {
        operator_watchdog(node)->has_excused_reset = true;
        doubt_series(node);
    } else {
        program_violate(
            env, "the " PHRASE_WATCHDOG,
            signature_of_program(&(struct signature_program){.phrase = PHRASE_WATCHDOG}));
    }
    operator_watchdog_pings(node)->series = (struct watchdog_series){0};
    operator_watchdog_pings(node)->resets++;
    fault_reset_host(faults, node, reboot_ns);
}

bool watchdog_is_timer(const struct node *node, const struct sched_event *event)
{
    return event->fire == expire && event->context == node;
}

struct watchdog_device watchdog_device_of(struct sq_env *env)
{
    return operator_watchdog(node_of(env))->device;
}

void watchdog_update(struct sq_env *env, struct watchdog_device device, bool is_ping)
{
    struct node *node = node_of(env);
    struct watchdog *watchdog = operator_watchdog(node);
    struct sched *sched = &node->world->sched;
    watchdog->device = device;
    watchdog->has_keepalive |= device.has_keepalive;
    count_ping(node, &device, is_ping);
    if (watchdog->timer != 0 && (is_ping || !device.is_running)) {
        sched_cancel(sched, watchdog->timer);
        watchdog->timer = 0;
    }
    if (watchdog->timer == 0 && device.is_running) {
        const int64_t due_ns =
            clock_due(&node->clock, world_now(node->world), watchdog_timeout_s(&device) * NS_PER_S);
        struct sched_event *event = sched_push(sched, due_ns, &watchdog->timer);
        event->fire = expire;
        event->context = node;
        event->kind = TRACE_LIFE;
        event->words[0] = node->index;
    }
}

void watchdog_on_stop(struct node *node, bool has_power)
{
    if (operator_ops_of(node) == NULL) {
        return;
    }
    struct watchdog_device device = operator_watchdog(node)->device;
    end_series(node);
    if (!has_power) {
        watchdog_update(&node->env, (struct watchdog_device){0}, false);
    } else if (device.is_open) {
        watchdog_close(&device);
        watchdog_update(&node->env, device, true);
    }
}
