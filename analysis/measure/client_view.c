/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Operations come in order of invocation. An open load invokes them when they are intended, so they
 * are nearly sorted, but several loads and closed ones make no promise: they are sorted by
 * (intention, number), which is a total order. */
#include "analysis/measure/client_view.h"

#include "analysis/measure/cut_off.h"
#include "sim/base/base.h"
#include "sim/base/order.h"

#include <stdlib.h>

void client_view_init(struct client_view *view)
{
    vec_init(&view->moments, sizeof(struct client_moment), UINT32_MAX);
}

void client_view_release(struct client_view *view)
{
    vec_release(&view->moments);
}

static int compare(const void *left, const void *right)
{
    const struct client_moment *a = left;
    const struct client_moment *b = right;
    if (a->intended_ns != b->intended_ns) {
        return a->intended_ns < b->intended_ns ? -1 : 1;
    }
    return a->id < b->id ? -1 : a->id > b->id;
}

void client_view_read(struct client_view *view, const struct run_spec *spec,
                      const struct sq_operation *operations, uint64_t count, int64_t sim_ns)
{
    struct cut_off cut_off;
    struct histogram all;
    cut_off_init(&cut_off);
    cut_off_begin(&cut_off, spec);
    for (uint64_t i = 0; i < count; i++) {
        const struct sq_operation *one = &operations[i];
        if (one->load < spec->load_count && sq_is_answered(one) &&
            one->intended >= spec->warmup_ns) {
            cut_off_on_answer(&cut_off, one->load, one->intended, one->intended + sq_latency(one));
        }
    }
    cut_off_end(&cut_off, sim_ns, &all);
    vec_clear(&view->moments);
    for (uint64_t i = 0; i < count; i++) {
        const struct sq_operation *one = &operations[i];
        const bool was_open = one->outcome == SQ_OUTCOME_INFO && one->completed == sim_ns;
        if (one->load < spec->load_count &&
            !(was_open && cut_off_has(&cut_off, one->load, one->intended))) {
            const int64_t limit_ns = spec->availability.p99_max_ns;
            const bool is_slow = sq_is_answered(one) && limit_ns > 0 && sq_latency(one) > limit_ns;
            *(struct client_moment *)vec_push(&view->moments) = (struct client_moment){
                one->intended, one->id, sq_is_answered(one) && !is_slow, is_slow};
        }
    }
    cut_off_release(&cut_off);
    struct client_moment *moments = view->moments.items;
    for (uint32_t i = 1; i < view->moments.count; i++) {
        if (compare(&moments[i - 1], &moments[i]) > 0) {
            qsort(moments, view->moments.count, sizeof(*moments), compare);
            break;
        }
    }
}

/* Index of the first operation that is intended at or after time_ns. */
static uint32_t find(const struct client_view *view, int64_t time_ns)
{
    const struct client_moment wanted = {.intended_ns = time_ns};
    return lower_bound(&wanted, view->moments.items, view->moments.count, sizeof(wanted), compare);
}

struct client_span client_view_span(const struct client_view *view, int64_t from_ns,
                                    int64_t until_ns)
{
    struct client_span span = {.last_down_ns = -1};
    ASSERT(from_ns <= until_ns);
    const uint32_t first = find(view, from_ns);
    bool was_down = false;
    for (uint32_t i = first > 0 ? first - 1 : 0; i < view->moments.count; i++) {
        const struct client_moment *moment = vec_at(&view->moments, i);
        const struct client_moment *next =
            i + 1 < view->moments.count ? vec_at(&view->moments, i + 1) : NULL;
        if (moment->intended_ns >= until_ns) {
            break;
        }
        const int64_t begin_ns = moment->intended_ns > from_ns ? moment->intended_ns : from_ns;
        const int64_t end_ns =
            next != NULL && next->intended_ns < until_ns ? next->intended_ns : until_ns;
        span.asked += moment->intended_ns >= from_ns ? 1 : 0;
        span.ok += moment->intended_ns >= from_ns && moment->is_ok ? 1 : 0;
        span.slow += moment->intended_ns >= from_ns && moment->is_slow ? 1 : 0;
        span.series += i >= first && !moment->is_ok && (i == first || moment[-1].is_ok) ? 1 : 0;
        if (!moment->is_ok && end_ns > begin_ns) {
            span.down_ns += end_ns - begin_ns;
            span.last_down_ns = end_ns;
            span.outages += was_down ? 0 : 1;
        }
        was_down = end_ns > begin_ns ? !moment->is_ok : was_down;
    }
    return span;
}
