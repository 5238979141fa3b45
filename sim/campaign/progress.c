/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/campaign/progress.h"

#include "sim/worker/machine.h"
#include "sim/worker/startup_wait.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define BAR_WIDTH 22
#define REDRAW_NS INT64_C(100000000)
#define PLAIN_NS  INT64_C(30000000000)

/* The terminal cuts a line that is too long for it: a wrapped one would not be cleared whole. */
#define LINE_BEGIN "\r\033[?7l"
#define LINE_END   "\033[K\033[?7h"

/* To the descriptor: the stream shows control characters as text. */
static void control_terminal(const char *sequence)
{
    fflush(stderr);
    if (write(STDERR_FILENO, sequence, strlen(sequence)) < 0) {
        return; /* nobody sees it */
    }
}

void progress_clear_line(void)
{
    if (isatty(STDERR_FILENO)) {
        control_terminal("\r\033[K");
    }
}

bool progress_has_terminal(void)
{
    const char *term = getenv("TERM");
    const char *ci = getenv("CI");
    return isatty(STDERR_FILENO) && ci == NULL && (term == NULL || strcmp(term, "dumb") != 0);
}

void progress_init(struct progress *progress, uint64_t total, bool is_quiet)
{
    *progress = (struct progress){
        .is_quiet = is_quiet, .unit = "seeds", .total = total, .deadline_ns = INT64_MAX};
    progress->is_terminal = progress_has_terminal();
    startup_wait_share();
    progress->started_ns = real_wall_ns();
    progress->shown_ns = progress->started_ns;
}

static void show_eta(const struct progress *progress, double seconds)
{
    const char *label = progress->may_grow ? "eta at least" : "eta";
    if (seconds < 100) {
        fprintf(stderr, "  %s %.0f s", label, seconds);
    } else if (seconds < 6000) {
        fprintf(stderr, "  %s %.0f min", label, seconds / 60);
    } else {
        fprintf(stderr, "  %s %.1f h", label, seconds / 3600);
    }
}

void progress_fail(struct progress *progress, const char *reason)
{
    progress->failing++;
    for (uint32_t i = 0; i < PROGRESS_REASONS; i++) {
        struct progress_reason *known = &progress->reasons[i];
        if (known->runs == 0) {
            snprintf(known->name, sizeof(known->name), "%s", reason);
        }
        if (strncmp(known->name, reason, sizeof(known->name) - 1) == 0) {
            known->runs++;
            return;
        }
    }
}

double progress_left_s(const struct progress *progress, int64_t now_ns)
{
    const uint64_t finished = progress->skipped + progress->done;
    if (progress->done == 0) {
        return -1;
    }
    const double each_s = (double)(now_ns - progress->started_ns) / 1e9 / (double)progress->done;
    const double left_s =
        finished < progress->total ? each_s * (double)(progress->total - finished) : 0;
    const double budget_s = (double)(progress->deadline_ns - now_ns) / 1e9;
    return left_s < budget_s ? left_s : budget_s;
}

static void show_failing(const struct progress *progress)
{
    fprintf(stderr, "  %llu failing", (unsigned long long)progress->failing);
    for (uint32_t i = 0; i < PROGRESS_REASONS && progress->reasons[i].runs > 0; i++) {
        fprintf(stderr, "%s %s %llu", i == 0 ? ":" : ",", progress->reasons[i].name,
                (unsigned long long)progress->reasons[i].runs);
    }
}

static void show_counts(struct progress *progress, int64_t now)
{
    double seconds = (double)(now - progress->started_ns) / 1e9;
    double rate = (double)progress->done / seconds;
    uint64_t finished = progress->skipped + progress->done;
    progress->total = finished > progress->total ? finished : progress->total;
    if (progress->is_terminal) {
        int filled = (int)(progress->total == 0 ? 0 : finished * BAR_WIDTH / progress->total);
        fprintf(stderr, "[%.*s%s%*s]", filled,
                "======================", filled < BAR_WIDTH ? ">" : "",
                filled < BAR_WIDTH ? BAR_WIDTH - filled - 1 : 0, "");
    }
    fprintf(stderr, "  %llu/%llu  %.*f %s/s", (unsigned long long)finished,
            (unsigned long long)progress->total, rate < 1 ? 2 : 0, rate, progress->unit);
    if (progress->sim_ns > 0) {
        fprintf(stderr, "  %.0f sim-s/s", (double)progress->sim_ns / 1e9 / seconds);
    }
    const double left_s = progress_left_s(progress, now);
    if (left_s >= 0) {
        show_eta(progress, left_s);
    }
    show_failing(progress); /* late: a narrow terminal cuts the line */
}

void progress_tick(struct progress *progress)
{
    int64_t now = real_wall_ns();
    const char *wait = startup_wait_find_long(now);
    if (progress->is_quiet ||
        now - progress->shown_ns < (progress->is_terminal ? REDRAW_NS : PLAIN_NS)) {
        return;
    }
    progress->shown_ns = now;
    if (progress->is_terminal) {
        control_terminal(LINE_BEGIN);
    }
    if (progress->activity != NULL) {
        fprintf(stderr, "  %s", progress->activity);
    } else {
        show_counts(progress, now);
    }
    if (wait != NULL) {
        fprintf(stderr, "  %.*s", (int)strcspn(wait, "\n"), wait);
    }
    if (progress->is_terminal) {
        control_terminal(LINE_END);
    } else {
        fputs("\n", stderr);
    }
}

void progress_end(struct progress *progress)
{
    if (progress->is_terminal && !progress->is_quiet) {
        control_terminal("\r\033[K");
    }
}
