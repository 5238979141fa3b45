/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Names the service that lost acknowledged writes.
 *
 * 1. Of the writes before the first read that missed one, take the latest lost one. The run's
 *    failure shows that loss. Find the period in which it vanished. It begins with that write, and
 *    ends at the read that missed it. If the test inserts records and reads them all back, it
 *    already ends at the next write that survived.
 * 2. If exactly one service stopped in that period, blame it. If several did, name none. For writes
 *    sent directly to a database, only that database is considered.
 * 3. If none stopped, look for failing calls between services at the time of the write. If they all
 *    have one caller and destination, blame the caller: it acknowledged an unstored write.
 *
 * Example: the writes from 13 s to 15 s are missing, and one at 21 s has survived. Only db
 * stopped between 15 s and 21 s, in a power loss. So db lost the writes of its last 2 s. */
#include "analysis/check/losses.h"
#include "analysis/run/judge_state.h"
#include "sim/base/order.h"
#include "sim/spec/http_session.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/program.h"

/* The latest lost writes of one load, without a survivor between them. */
struct gap {
    const struct spec_load *load; /* NULL: nothing was lost */
    sq_time first_ns;             /* the acknowledgment of the oldest one */
    sq_time last_ns;              /* the invocation of the latest one */
    sq_time until_ns;             /* that one was lost by then */
    bool has_all;                 /* no earlier record has survived */
};

/* Only records are all read back. A register's write may have been overwritten unseen. */
static struct gap find_gap(const struct run_spec *spec, const struct losses *losses)
{
    struct gap gap = {0};
    const struct losses_write *writes = losses->writes.items;
    uint32_t last = losses->writes.count;
    while (last > 0 && (map_find(&losses->missed, writes[last - 1].id) == NULL ||
                        writes[last - 1].completed > losses->first_miss_ns)) {
        last--;
    }
    if (last-- == 0) {
        return gap;
    }
    gap.load = &spec->loads[writes[last].load];
    gap.first_ns = writes[last].completed;
    gap.last_ns = writes[last].invoked;
    gap.until_ns = (sq_time)*map_find(&losses->missed, writes[last].id);
    gap.has_all = gap.load->session != NULL && gap.load->session->insert != NULL;
    for (uint32_t i = last + 1; i < losses->writes.count && gap.has_all; i++) {
        if (writes[i].load == writes[last].load && writes[i].invoked > writes[last].completed) {
            gap.until_ns = min_i64(gap.until_ns, writes[i].completed);
        }
    }
    for (uint32_t i = last; i-- > 0 && gap.has_all;) {
        if (writes[i].load == writes[last].load) {
            gap.has_all = map_find(&losses->missed, writes[i].id) != NULL;
            gap.first_ns = gap.has_all ? writes[i].completed : gap.first_ns;
        }
    }
    return gap;
}

/* The first stop that may have destroyed the write. NULL: there is none. `*is_alone`: no other
 * service can have lost it. A store's own load involves no other service. */
static const struct sq_life_event *find_stop(const struct check_run *run,
                                             const struct losses *losses, const struct gap *gap,
                                             bool *is_alone)
{
    const struct sq_life_event *first = NULL;
    *is_alone = true;
    for (uint32_t i = 0; i < losses->stops.count; i++) {
        const struct sq_life_event *stop = vec_at(&losses->stops, i);
        const uint32_t group = run->nodes[stop->node].group;
        if (stop->time >= gap->last_ns && stop->time <= gap->until_ns &&
            (gap->load->requests != NULL || group == gap->load->client.target_group)) {
            first = first != NULL ? first : stop;
            *is_alone &= group == run->nodes[first->node].group;
        }
    }
    return first;
}

static enum failure_cause_form form_of(const struct check_run *run, int64_t limit_ns,
                                       const struct sq_life_event *stop)
{
    const struct spec_outage *outage = run->spec->outage;
    const uint32_t group = run->nodes[stop->node].group;
    if (stop->what == SQ_LIFE_POWER && outage->kind != OUTAGE_NODE_LOSS) {
        return FORM_POWER_LOSS;
    }
    if (stop->time >= limit_ns) {
        return FORM_FINAL_RESTART;
    }
    if (outage->kind >= OUTAGE_FRESH ||
        spec_group_of_service(run->spec, outage->service) != group) {
        return FORM_RESTART;
    }
    if (outage->kind > OUTAGE_RECREATE) {
        return FORM_NEW_POD;
    }
    return outage->kind == OUTAGE_RECREATE ||
                   spec_program_of(&run->spec->groups[group])->pod[0] != '\0'
               ? FORM_NEW_CONTAINER
               : FORM_KILL;
}

static enum failure_cause_loss loss_of(const struct gap *gap)
{
    if (gap->has_all) {
        return LOST_ALL_WRITES;
    }
    return gap->first_ns < gap->last_ns ? LOST_LATEST_WRITES : LOST_SOME_WRITES;
}

static bool has_trouble(const struct traffic_counts *counts)
{
    return counts->failed_connections > 0 || counts->failures > 0 ||
           (counts->in_flight > 0 && counts->responses == 0);
}

/* The only hop between programs that failed during the gap, or NULL. */
static const struct result_hop *find_failed_hop(const struct run_result *result,
                                                const struct gap *gap)
{
    const struct result_hop *found = NULL;
    for (uint32_t i = 0; i < result->hop_windows.count; i++) {
        const struct result_hop_window *window = vec_at(&result->hop_windows, i);
        const struct result_hop *hop = vec_at(&result->hops, window->hop);
        if (!hop->is_load && has_trouble(&window->counts) && window->t_ns <= gap->last_ns &&
            window->t_ns + window->duration_ns > min_i64(gap->first_ns, gap->last_ns)) {
            if (found != NULL && found != hop) {
                return NULL;
            }
            found = hop;
        }
    }
    return found;
}

static bool explain(const struct check *check, int64_t limit_ns, const struct run_result *result,
                    struct failure_cause *cause)
{
    const struct check_run *run = check->run;
    const struct gap gap = find_gap(run->spec, losses_of(check));
    if (gap.load == NULL) {
        return false;
    }
    bool is_alone = false;
    const struct sq_life_event *stop = find_stop(run, losses_of(check), &gap, &is_alone);
    if (stop != NULL) {
        *cause = (struct failure_cause){.form = form_of(run, limit_ns, stop),
                                        .group = run->nodes[stop->node].group,
                                        .node = SQ_NODE_NONE,
                                        .time_ns = stop->time,
                                        .duration_ns = max_i64(stop->time - gap.first_ns, 0),
                                        .loss = loss_of(&gap)};
        return is_alone;
    }
    const struct result_hop *hop =
        gap.load->requests != NULL ? find_failed_hop(result, &gap) : NULL;
    if (hop != NULL) {
        const int64_t from_ns = min_i64(gap.first_ns, gap.last_ns);
        *cause = (struct failure_cause){.form = FORM_NEVER_STORED,
                                        .group = spec_group_of_service(run->spec, hop->caller),
                                        .node = SQ_NODE_NONE,
                                        .time_ns = from_ns,
                                        .duration_ns = gap.last_ns - from_ns,
                                        .peer = hop->callee,
                                        .port = hop->port};
    }
    return hop != NULL;
}

bool judge_explain_loss(const struct judge *judge, int64_t limit_ns,
                        const struct run_result *result, struct failure_cause *cause)
{
    const struct result_violation *first = result_first_violation(result);
    bool is_found = false;
    for (uint32_t i = 0; i < judge->active_count && first != NULL && !is_found; i++) {
        const struct check *check = judge->active[i];
        is_found = check->ops == &check_no_lost_acked_write &&
                   strcmp(check->name, first->check) == 0 &&
                   explain(check, limit_ns, result, cause);
    }
    return is_found;
}
