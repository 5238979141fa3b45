/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Statements and queries are written in Datalog: like Prolog, but order does not matter and
 * evaluation always terminates. `attribute(subject, value)` is a fact. Capitalised names are
 * variables, `_` is a wildcard, and `%` starts a comment.
 *
 *     member(bob, staff) from 10s until 2m for ann, hr.      a statement; `for` lists its readers
 *     not member(bob, staff), member(bob, board) from 24s.   two facts; the first is a retraction
 *     may_read(Who, Doc) :- reader(Doc, Who).                a rule
 *     may_read(Who, Doc) :- member(Who, Group), may_read(Group, Doc).
 *     may_read(Who, plan), member(Who, staff) at 30s known 30s as ann?      a query
 *
 * `at` is the valid time, `known` limits the query to the node's knowledge at that time, and `as`
 * names the reader. Times are relative to the start of the run. */
#ifndef SQUALL_MODELS_FACTS_PROGRAM_H
#define SQUALL_MODELS_FACTS_PROGRAM_H

#include "fact.h"

enum {
    PROGRAM_CLAUSES_MAX = 64,
    PROGRAM_ATOMS_MAX = 8, /* per clause, excluding the head of a rule */
    PROGRAM_TERMS_MAX = 4, /* terms per atom, and variables per query */
    PROGRAM_VARIABLES_MAX = 16,
    PROGRAM_CONSTANT = -1,
};

struct program_term {
    int32_t variable; /* its number in the clause, or PROGRAM_CONSTANT */
    struct word word;
};

struct program_atom {
    struct word relation;
    struct program_term terms[PROGRAM_TERMS_MAX];
    uint32_t term_count;
    bool is_denied;    /* STATEMENT: the atom is negated */
    const char *place; /* position in the source text */
};

enum program_kind { PROGRAM_STATEMENT, PROGRAM_RULE, PROGRAM_QUESTION };

struct program_clause {
    enum program_kind kind;
    /* QUESTION: all its variables, in order of appearance; STATEMENT: unused */
    struct program_atom head;
    struct program_atom atoms[PROGRAM_ATOMS_MAX];
    uint32_t atom_count;
    uint32_t variable_count;
    sq_time from;  /* STATEMENT; INT64_MIN: always */
    sq_time until; /* STATEMENT; INT64_MAX: no end */
    bool has_at;   /* QUESTION; false: now */
    sq_time at;
    sq_time known;                         /* QUESTION; INT64_MAX: now */
    struct word readers[FACT_READERS_MAX]; /* STATEMENT: `for`; QUESTION: `as`, one */
    uint32_t reader_count;
    struct word text; /* source text of the clause */
};

struct program {
    struct program_clause clauses[PROGRAM_CLAUSES_MAX];
    uint32_t count;
};

struct program_error {
    uint32_t line; /* from 1 */
    uint32_t column;
    char text[160];
};

/* Parses a program, whose words point into `text`. With `has_statements` the text may contain only
 * statements, otherwise only rules and queries. False: *error has the message and position. */
bool program_read(struct program *program, const char *text, bool has_statements,
                  struct program_error *error);
/* The number-th clause of a kind, from 1; NULL: there is none. */
const struct program_clause *program_find(const struct program *program, enum program_kind kind,
                                          int64_t number);

#endif
