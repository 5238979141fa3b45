/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Internal interface of judge_tested. Each kind of part (sim/spec/doubt.def) has two functions:
 *
 *   list_NOUN     adds a part for each such thing in a cell's specification
 *   observe_NOUN  looks at the stored runs, and may change the state of one part
 *
 * A part that its function leaves alone stays untested, which gives UNKNOWN. */
#ifndef SQUALL_ANALYSIS_TESTED_PART_H
#define SQUALL_ANALYSIS_TESTED_PART_H

#include "analysis/claims/judging.h"
#include "sim/spec/part.h"

enum part_state {
    PART_UNTESTED,
    PART_CLEARED,
    /* Not seen, but the scenario is not to blame. For example, no seed drew a random fault. */
    PART_EXCUSED,
};

struct part {
    enum part_kind kind;
    uint32_t cell;
    const char *name;
    uint32_t index; /* in its list of the specification */
    uint32_t line;
    enum part_state state;
    bool is_shared; /* an observation in any cell of the sweep is enough */
    /* If it is untested: */
    struct outcome_claim *claim; /* one that already says so, or NULL */
    const char *gap;             /* what was missing, as a clause */
    const char *remedy;          /* NULL: that of the kind */
    const char *seed;            /* of a run that shows it, or NULL */
};

/* A part's metric (sim/spec/part.h) over the runs of a cell. */
struct observation {
    const char *name; /* of the part */
    uint32_t cell;
    enum part_kind kind;
    int64_t sum;
    int64_t max;
    int64_t passes;     /* passing runs that have it */
    int64_t min_passed; /* its lowest value among them */
};

/* The notes that explain an untested part. */
struct part_note {
    int64_t runs;
    int64_t passes; /* of these runs */
    const char *text;
    const char *seed;
};

struct testing {
    struct judging *judging;
    struct arena *arena;
    uint32_t cell;           /* whose parts are being listed and observed */
    struct vec parts;        /* struct part, by cell and kind */
    struct vec observations; /* struct observation */
    struct vec notes;        /* struct part_note */
    struct map index;        /* a key of tested.c -> an index in one of the lists */
};

#define PART(noun, kind, ...)                                                                      \
    void list_##noun(struct testing *testing, const struct run_spec *spec);                        \
    void observe_##noun(struct testing *testing, struct part *part, const struct run_spec *spec);
#include "sim/spec/doubt.def"

/* For list_NOUN. The name must outlive the outcome. */
void testing_add(struct testing *testing, struct part part);

/* These return NULL if there is none. */
const struct observation *testing_observation(const struct testing *testing,
                                              const struct part *part);
struct outcome_claim *testing_claim(const struct testing *testing, enum outcome_kind kind,
                                    uint32_t cell, const char *name);
/* If runs have noted why the part is untested, this also sets its `gap` and `seed`. */
const struct part_note *testing_explain(struct testing *testing, struct part *part);
/* False without programs, and for the results of earlier releases. */
bool testing_has_observations(const struct testing *testing, uint32_t cell);
/* Takes the part's state from the claim that another module has made about it. */
void testing_adopt(struct part *part, struct outcome_claim *claim, bool is_seen);

/* tested_lines.c: sums up the observations for people. */
void testing_describe(struct testing *testing);
void testing_describe_replicas(struct testing *testing);
void testing_describe_operations(struct testing *testing);

#endif
