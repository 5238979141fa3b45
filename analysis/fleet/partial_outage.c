/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A stretch reaches from one failure to another. It is split at its longest series of successes
 * until chance explains that series. The probabilities need only the basic IEEE 754 operations. */
#include "analysis/fleet/partial_outage.h"

#include "analysis/fleet/episode_judge.h"
#include "sim/base/order.h"
#include "sim/spec/verdict.h"

struct range {
    struct client_moment *first;
    struct client_moment *end;
};

struct stretch {
    struct range range;
    struct range pause; /* the longest series of successes */
    struct client_span requests;
};

static int64_t size_of(struct range range)
{
    return range.end - range.first;
}

/* The leading requests that have the same result. The range must not be empty. */
static struct range first_series(struct range range)
{
    struct range series = {range.first, range.first + 1};
    while (series.end < range.end && series.end->is_ok == series.first->is_ok) {
        series.end++;
    }
    return series;
}

static struct stretch stretch_in(struct range range)
{
    while (range.first < range.end && range.first->is_ok) {
        range.first++;
    }
    while (range.first < range.end && range.end[-1].is_ok) {
        range.end--;
    }
    struct stretch stretch = {range, {range.first, range.first}, {0}};
    while (range.first < range.end) {
        const struct range series = first_series(range);
        if (!series.first->is_ok) {
            stretch.requests.series++;
        } else if (size_of(series) > size_of(stretch.pause)) {
            stretch.pause = series;
        }
        for (; range.first < series.end; range.first++) {
            stretch.requests.asked++;
            stretch.requests.ok += range.first->is_ok;
            stretch.requests.slow += range.first->is_slow && !range.first->is_ok;
        }
    }
    return stretch;
}

/* True if a random distribution of `count` requests over the gaps between the other ones hardly
 * ever puts as many into one gap as the series has. */
static bool is_too_long(struct range series, uint64_t count, uint64_t gaps)
{
    double chance = (double)gaps;
    for (uint64_t i = 0; i < (uint64_t)size_of(series); i++) {
        chance *= (double)(count - i) / (double)(count - i + gaps - 1);
    }
    return chance * VERDICT_ODDS_DEAD < 1;
}

/* True if more failures follow each other than chance explains, as with one brief total outage for
 * each pod of a rollout. The probability is a union bound. */
static bool is_clustered(struct client_span requests)
{
    const uint64_t errors = episode_errors(requests);
    double chance = 1;
    for (uint64_t i = 0; i < errors - requests.series; i++) {
        chance *= (double)(errors - 1 - i) / (double)(i + 1);
        chance *= (double)(errors - 2 - i) / (double)(requests.asked - 2 - i);
    }
    return chance * VERDICT_ODDS_ENDED < 1;
}

static bool has_recovery(const struct run_spec *spec, const struct stretch *stretch)
{
    const struct range pause = stretch->pause;
    return pause.end->intended_ns - pause.first->intended_ns >= spec->availability.window_ns &&
           (is_clustered(stretch->requests) ||
            is_too_long(pause, stretch->requests.ok, episode_errors(stretch->requests) - 1));
}

/* A light load meets a short outage with few requests. Failures that lie close together count
 * by their share all the same, but two distant series may be two outages. */
static enum episode_service service_of(const struct run_spec *spec, struct client_span requests)
{
    const enum episode_service service = episode_service_of(spec, requests);
    const bool is_dense = 4 * episode_errors(requests) >= requests.asked;
    if (is_dense && service != EPISODE_UP) {
        return EPISODE_DOWN;
    }
    return requests.series < VERDICT_FAILURES_MIN ? EPISODE_UNCLEAR : service;
}

/* The outage is expected to reach one mean gap beyond its first and its last failure. */
static void mark_down(const struct stretch *stretch, struct range bounds)
{
    const uint64_t gaps = episode_errors(stretch->requests) - 1;
    const int64_t margin = (int64_t)((stretch->requests.ok + (gaps / 2)) / gaps);
    struct range range = stretch->range;
    range.first -= min_i64(margin, range.first - bounds.first);
    range.end += min_i64(margin, bounds.end - range.end);
    for (; range.first < range.end; range.first++) {
        range.first->is_ok = false;
    }
}

/* A total outage among tolerated failures remains. */
static void mark_up(const struct stretch *stretch)
{
    for (struct range rest = stretch->range; rest.first < rest.end;) {
        const struct range series = first_series(rest);
        const bool is_up =
            series.first->is_ok ||
            !is_too_long(series, episode_errors(stretch->requests), stretch->requests.ok + 1);
        for (; rest.first < series.end; rest.first++) {
            rest.first->is_ok = is_up;
        }
    }
}

static int compare_times(const void *left, const void *right)
{
    const struct client_moment *a = left;
    const struct client_moment *b = right;
    return a->intended_ns < b->intended_ns ? -1 : a->intended_ns > b->intended_ns;
}

static struct client_moment *first_from(struct client_view *view, int64_t time_ns)
{
    const struct client_moment wanted = {.intended_ns = time_ns};
    struct client_moment *all = view->moments.items;
    return all + lower_bound(&wanted, all, view->moments.count, sizeof(wanted), compare_times);
}

void partial_outage_mark(const struct run_spec *spec, struct client_view *view, int64_t from_ns,
                         int64_t until_ns)
{
    if (view->moments.count == 0) {
        return;
    }
    struct vec ranges;
    vec_init(&ranges, sizeof(struct range), UINT32_MAX);
    vec_append(&ranges, &(struct range){first_from(view, from_ns), first_from(view, until_ns)});
    for (uint32_t i = 0; i < ranges.count; i++) {
        const struct range range = *(struct range *)vec_at(&ranges, i);
        const struct stretch stretch = stretch_in(range);
        if (stretch.requests.series < 2) {
            continue;
        }
        const enum episode_service service = service_of(spec, stretch.requests);
        if (has_recovery(spec, &stretch)) {
            struct client_moment *middle = stretch.pause.first + (size_of(stretch.pause) / 2);
            vec_append(&ranges, &(struct range){range.first, middle});
            vec_append(&ranges, &(struct range){middle, range.end});
        } else if (service == EPISODE_DOWN) {
            mark_down(&stretch, range);
        } else if (service == EPISODE_UP) {
            mark_up(&stretch);
        }
    }
    vec_release(&ranges);
}

int64_t partial_outage_added_ns(const struct run_spec *spec, const struct client_view *view,
                                int64_t from_ns, int64_t until_ns)
{
    struct client_view marked;
    client_view_init(&marked);
    vec_append_all(&marked.moments, view->moments.items, view->moments.count);
    partial_outage_mark(spec, &marked, from_ns, until_ns);
    const int64_t down_ns = client_view_span(&marked, from_ns, until_ns).down_ns;
    client_view_release(&marked);
    return down_ns - client_view_span(view, from_ns, until_ns).down_ns;
}
