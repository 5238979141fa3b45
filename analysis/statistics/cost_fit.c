/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/statistics/cost_fit.h"

#include "sim/base/base.h"

#include <gsl/gsl_cdf.h>
#include <math.h>

#define WINDOW_REQUESTS_MIN 16
#define ROUND_CALLS_MIN     64
/* Requests and wakeups can be told apart only if their ratio varies. This is the least squared
 * sine of the angle between the two columns. */
#define INDEPENDENCE_MIN 0.02

const uint32_t calibration_batch[CALIBRATION_SIZES] = {1, 3, 10, 32};

/* The sums of the normal equations, with r for requests, w for wakeups and t for time. */
struct moments {
    double rr;
    double rw;
    double ww;
    double rt;
    double wt;
};

void calibration_add(struct meter_totals *sum, const struct meter_totals *part, int64_t times)
{
    for (int cost = 0; cost < COST_COUNT; cost++) {
        sum->count[cost] += times * part->count[cost];
    }
    sum->own_ns += times * part->own_ns;
    sum->starts += times * part->starts;
    sum->start_ns += times * part->start_ns;
    sum->start_requests += times * part->start_requests;
}

double calibration_price(const struct meter_totals *totals, const double cost_ns[COST_COUNT])
{
    double ns = 0;
    for (int cost = 0; cost < COST_COUNT; cost++) {
        ns += cost_ns[cost] * (double)totals->count[cost] / (cost == COST_KIB ? COST_KIB_BYTES : 1);
    }
    return ns;
}

/* Adds a window, without the starts of processes. */
static void add_window(struct meter_totals *sum, const struct meter_totals *window)
{
    calibration_add(sum, window, 1);
    sum->own_ns -= window->start_ns;
    sum->count[COST_REQUEST] -= window->start_requests;
}

/* Sets the measured values of a row, and `sum` to the totals of its windows. */
static bool measure_row(const struct calibration *calibration, const struct spec_group *group,
                        uint32_t size, struct meter_totals *sum, struct cost_row *row)
{
    const double rounds = calibration->rounds;
    double total = 0;
    double squares = 0;
    for (uint32_t round = 0; round < calibration->rounds; round++) {
        struct meter_totals window = {0};
        for (uint32_t i = group->first; i < group->first + group->count; i++) {
            add_window(&window, &calibration->nodes[i].windows[(round * CALIBRATION_SIZES) + size]);
        }
        const int64_t requests = window.count[COST_REQUEST];
        if (requests < WINDOW_REQUESTS_MIN || requests < window.start_requests) {
            return false;
        }
        const double ns =
            (double)window.own_ns + calibration_price(&window, calibration->kernel_ns);
        total += ns / (double)requests;
        squares += pow(ns / (double)requests, 2);
        calibration_add(sum, &window, 1);
    }
    const double requests = (double)sum->count[COST_REQUEST];
    const double variance = fmax(0, squares - (total * total / rounds)) / (rounds - 1);
    row->wakeups = (double)sum->count[COST_WAKEUP] / requests;
    row->measured_ns =
        ((double)sum->own_ns + calibration_price(sum, calibration->kernel_ns)) / requests;
    row->margin_ns = gsl_cdf_tdist_Pinv(0.975, rounds - 1) * sqrt(variance / rounds);
    return row->measured_ns > 0;
}

/* Each node is one observation per batch size. Dividing by `scale_ns` makes errors relative. */
static void add_moments(const struct calibration *calibration, const struct spec_group *group,
                        uint32_t size, double scale_ns, struct moments *moments)
{
    for (uint32_t i = group->first; i < group->first + group->count; i++) {
        struct meter_totals sum = {0};
        for (uint32_t round = 0; round < calibration->rounds; round++) {
            add_window(&sum, &calibration->nodes[i].windows[(round * CALIBRATION_SIZES) + size]);
        }
        const double requests = (double)sum.count[COST_REQUEST] / scale_ns;
        const double wakeups = (double)sum.count[COST_WAKEUP] / scale_ns;
        const double time = (double)sum.own_ns / scale_ns;
        moments->rr += requests * requests;
        moments->rw += requests * wakeups;
        moments->ww += wakeups * wakeups;
        moments->rt += requests * time;
        moments->wt += wakeups * time;
    }
}

/* Sets the costs of the program's own code. If the split fails, requests bear all of the time. */
static void solve(const struct moments *sums, double cost_ns[COST_COUNT])
{
    const double determinant = (sums->rr * sums->ww) - (sums->rw * sums->rw);
    const double request = (sums->rt * sums->ww) - (sums->wt * sums->rw);
    const double wakeup = (sums->wt * sums->rr) - (sums->rt * sums->rw);
    if (determinant > INDEPENDENCE_MIN * sums->rr * sums->ww && request > 0 && wakeup > 0) {
        cost_ns[COST_REQUEST] = request / determinant;
        cost_ns[COST_WAKEUP] = wakeup / determinant;
    } else {
        cost_ns[COST_REQUEST] = fmax(0, sums->rt / sums->rr);
    }
}

/* A start costs what a new process needs beyond the usual time of its first requests. */
static void fit_starts(const struct calibration *calibration, const struct spec_group *group,
                       const struct meter_totals *unbatched, struct cost_fit *fit)
{
    const double usual_ns = (double)unbatched->own_ns / (double)unbatched->count[COST_REQUEST];
    struct meter_totals run = {0};
    for (uint32_t i = group->first; i < group->first + group->count; i++) {
        calibration_add(&run, &calibration->nodes[i].run, 1);
    }
    const double extra_ns = (double)run.start_ns - (usual_ns * (double)run.start_requests);
    fit->starts = run.starts;
    fit->cost_ns[COST_PROCESS] = run.starts > 0 ? fmax(0, extra_ns) / (double)run.starts : 0;
}

bool cost_fit(const struct calibration *calibration, const struct spec_group *group,
              struct cost_fit *fit)
{
    struct meter_totals sums[CALIBRATION_SIZES] = {0};
    struct moments moments = {0};
    ASSERT(calibration->rounds > 1);
    *fit = (struct cost_fit){0};
    for (uint32_t size = 0; size < CALIBRATION_SIZES; size++) {
        struct cost_row *row = &fit->rows[size];
        if (!measure_row(calibration, group, size, &sums[size], row)) {
            return false;
        }
        const int64_t requests = sums[size].count[COST_REQUEST];
        add_moments(calibration, group, size, row->measured_ns * (double)requests, &moments);
        fit->requests += requests;
    }
    solve(&moments, fit->cost_ns);
    for (int cost = 0; cost < COST_COUNT; cost++) {
        fit->cost_ns[cost] += calibration->kernel_ns[cost];
    }
    for (uint32_t size = 0; size < CALIBRATION_SIZES; size++) {
        struct cost_row *row = &fit->rows[size];
        row->fitted_ns =
            calibration_price(&sums[size], fit->cost_ns) / (double)sums[size].count[COST_REQUEST];
        fit->error = fmax(fit->error, fabs(row->fitted_ns - row->measured_ns) / row->measured_ns);
        fit->margin = fmax(fit->margin, row->margin_ns / row->measured_ns);
    }
    fit_starts(calibration, group, &sums[0], fit);
    return true;
}

static struct meter_totals round_of(const struct calibration *calibration,
                                    const struct spec_group *group, uint32_t round)
{
    struct meter_totals sum = {0};
    for (uint32_t i = group->first; i < group->first + group->count; i++) {
        for (uint32_t size = 0; size < CALIBRATION_SIZES; size++) {
            calibration_add(&sum,
                            &calibration->nodes[i].windows[(round * CALIBRATION_SIZES) + size], 1);
        }
    }
    return sum;
}

bool cost_fit_average(const struct calibration *calibration, const struct spec_group *group,
                      struct cost_fit *fit)
{
    const double rounds = calibration->rounds;
    struct meter_totals sum = {0};
    ASSERT(calibration->rounds > 1);
    for (uint32_t round = 0; round < calibration->rounds; round++) {
        const struct meter_totals own = round_of(calibration, group, round);
        calibration_add(&sum, &own, 1);
    }
    const bool is_server = (double)sum.count[COST_REQUEST] >= WINDOW_REQUESTS_MIN * rounds;
    const enum program_cost unit = is_server ? COST_REQUEST : COST_CALL;
    const double count = (double)sum.count[unit];
    const double total_ns = (double)sum.own_ns + calibration_price(&sum, calibration->kernel_ns);
    *fit = (struct cost_fit){.requests = is_server ? sum.count[COST_REQUEST] : 0};
    if ((!is_server && count < ROUND_CALLS_MIN * rounds) || total_ns <= 0) {
        return false;
    }
    double squares = 0; /* of the residuals of the ratio estimate */
    for (uint32_t round = 0; round < calibration->rounds; round++) {
        const struct meter_totals own = round_of(calibration, group, round);
        const double ns = (double)own.own_ns + calibration_price(&own, calibration->kernel_ns);
        squares += pow(ns - (total_ns / count * (double)own.count[unit]), 2);
    }
    fit->margin =
        gsl_cdf_tdist_Pinv(0.975, rounds - 1) * sqrt(squares / (rounds - 1) * rounds) / total_ns;
    memcpy(fit->cost_ns, calibration->kernel_ns, sizeof(fit->cost_ns));
    fit->starts = sum.starts;
    const int64_t start_ns = sum.starts > 0 ? sum.start_ns : 0;
    fit->cost_ns[unit] += fmax(0, (double)(sum.own_ns - start_ns)) / count;
    fit->cost_ns[COST_PROCESS] = sum.starts > 0 ? (double)start_ns / (double)sum.starts : 0;
    return true;
}
