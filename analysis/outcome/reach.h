/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the runs of a campaign reached: the evidence of how much a PASS is worth. */
#ifndef SQUALL_ANALYSIS_REACH_H
#define SQUALL_ANALYSIS_REACH_H

#include <stdint.h>

struct reach_probe {
    const char *name;
    const char *description; /* "": none */
    int64_t runs;            /* runs that hit the probe, in all configurations */
    bool is_required;        /* an assertion that the probe antithesis.all requires */
};

/* A file of an Antithesis test template. */
struct reach_command {
    const char *name; /* TEMPLATE/FILE */
    int64_t runs;
    int64_t starts;  /* in all runs */
    bool is_ignored; /* its name has no known prefix */
};

struct outcome_reach {
    struct reach_probe *probes; /* by name; also those that the code declares and no run hit */
    uint32_t probe_count;
    const char **functions_missed; /* instrumented functions that no run entered, by name */
    uint32_t functions_missed_count;
    uint32_t function_count;        /* 0: the code is not instrumented */
    struct reach_command *commands; /* by name, with the ignored ones last */
    uint32_t command_count;
    /* The estimated probability that one more run hits a new probe, enters a new function or shows
     * a new finding. NaN: the runs are not random samples. */
    double novelty;
    /* Sentences; "": there is nothing to say. */
    const char *events;    /* leader changes, restarts, ... */
    const char *functions; /* how many were entered */
    const char *novelty_text;
    const char *warning;  /* the campaign passed, but little happened in it */
    const char *weakness; /* stable identifier of that warning; NULL: there is none */
    bool is_search; /* seeds choose the faults, or the code is instrumented: worth the terminal */
};

#endif
