/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The checks and known bugs of a run_spec, which only points to them: run.h does not include this
 * header. The engine reads them to run their commands, and to see whether one needs the audit. */
#ifndef SQUALL_SPEC_JUDGING_H
#define SQUALL_SPEC_JUDGING_H

#include "sim/base/node_set.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/place.h"
#include "sim/spec/run.h"

#include <stddef.h>

enum spec_check_word {
    SPEC_ALWAYS,
    SPEC_SOMETIMES,
    SPEC_EVENTUALLY,
};

#define SPEC_OWN_CHECKS_MAX 64 /* user-defined checks per scenario */

/* The required result of an SQL statement. */
enum spec_sql_wanted {
    SPEC_SQL_NOTHING, /* no row */
    SPEC_SQL_EQUALS,  /* rows, and in their first column the value, */
    SPEC_SQL_AT_MOST, /* or a number that is not above it, */
    SPEC_SQL_AT_LEAST /* or below it */
};

/* An SQL invariant, checked on each node's database separately. */
struct spec_sql {
    const char *statement;
    const char *database; /* file; NULL: the only one that a node has */
    enum spec_sql_wanted wanted;
    const char *value;
    struct node_set nodes;
    int64_t every_ns; /* check interval, besides at the end of the run; INT64_MAX: none */
    bool is_after_restart;
    struct spec_place place;
};

/* A shell command that must succeed on each of its nodes. */
struct spec_command {
    const char *text; /* with placeholders */
    struct node_set nodes;
    int64_t at_ns;     /* INT64_MAX: none */
    const char *after; /* a pattern for the names of faults, or NULL */
    int64_t every_ns;  /* INT64_MAX: none */
    bool is_after_restart;
    bool is_at_end;
};

struct sq_checker;

/* A checker plugin. */
struct spec_checker {
    const struct sq_checker *table;
    const char *options; /* "": none */
    /* Runs its code outside all nodes. Returns false if it crashed, and `how` describes that. */
    bool (*call)(void (*call)(void *argument), void *argument, char *how, size_t size);
};

struct spec_check {
    enum spec_check_word word;
    const char *name; /* "raft.election-safety", "no-lost-acked-write", "linearizable", probe name,
                         "recovers" */
    /* EVENTUALLY: goodput >= ratio of the success rate before the first fault, from `within_ns`
     * after the last fault ended until the end. */
    int64_t ratio_millionths;
    int64_t within_ns;
    int64_t hold_ns; /* minimum duration; 0: one availability window */
    /* minimum success rate before the first fault, out of 2^32; below it the result is unknown */
    uint64_t baseline_min;
    /* no-lost-acked-write: a crash may lose the writes of this last period before it */
    int64_t except_last_ns;
    /* ALWAYS: all are NULL for a built-in check. */
    const struct spec_sql *sql;
    const struct spec_command *command;
    const struct spec_checker *checker;
    struct spec_place place;
};

static inline bool spec_has_check(const struct run_spec *spec, const char *name)
{
    uint32_t i = 0;
    while (i < spec->check_count && strcmp(spec->checks[i].name, name) != 0) {
        i++;
    }
    return i < spec->check_count;
}

/* A violation that is a known bug of the shipped code under test. It is counted separately and does
 * not fail the run. */
struct spec_known {
    const char *check;     /* the check that detects it; NULL: the entry has a signature instead */
    const char *library;   /* the versions to which it applies (versions.h); NULL: all */
    bool matches_programs; /* `library` names the version of a program that the scenario requires */
    const char *reason;
    const char *signature;     /* a pattern (analysis/check/signature.h), or NULL */
    const char *after;         /* a probe that the run must have hit first, or NULL */
    const char **consequences; /* patterns that are accepted later in a run that shows this bug */
    uint32_t consequence_count;
};

/* The probe of an assertion of the Antithesis SDKs is this prefix and its message. */
#define SPEC_ANTITHESIS_PREFIX "antithesis:"

#endif
