/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Builds the signature of a violation: a line of text that all violations with the same cause
 * share. Users store signatures in `knownDefects`, so their form must never change.
 *
 *     a failed check   raft.log-matching
 *     an anomaly       watch missed-event
 *     a crash          crash:SIGABRT assertion index > N in termOf (libraft.so) from replicate
 *     a program        process.runs exited with status 2: panic: index N is out of range
 *     lost calls       requests-recover worker missing-calls worker/db:6379 BRPOP jobs
 *     an SDK assertion antithesis balances add up
 *     a test command   antithesis.commands main/anytime_read exited with status 1: KeyError in get
 *
 * Words with digits become N, so times, addresses and node names do not split a cause. A function
 * without a symbol is named by letters derived from its offset in its file. That name is stable for
 * one build of the file.
 *
 * Nothing here allocates, so signal handlers can use it. */
#ifndef SQUALL_BASE_SIGNATURE_H
#define SQUALL_BASE_SIGNATURE_H

#include "sim/base/signature_phrases.h"

#include <stddef.h>

#define SIGNATURE_SIZE 320

struct signature {
    char text[SIGNATURE_SIZE];
};

/* A crash or exit of a model or plugin. Texts that are unknown or do not apply are NULL. */
struct signature_crash {
    const char *check; /* "crash:SIGSEGV", "exit:3" */
    bool has_overflowed;
    const char *assertion; /* the expression that was false */
    const char *phrase;    /* what squall detected, from signature_phrases.h */
    const char *function;  /* the innermost one; "+0x1f30" if it has no symbol */
    const char *file;      /* of that function; NULL: a built-in model */
    const char *caller;
};

/* A violation of process.runs. */
struct signature_program {
    bool has_exited; /* with `exit_status` */
    int exit_status;
    bool has_aborted;
    const char *phrase;    /* from signature_phrases.h; it follows the exit status */
    const char *error;     /* the log line that explains the end, or NULL */
    const char *last_line; /* of the log, or NULL */
};

/* A test command that has failed. */
struct signature_command {
    const char *name;
    const char *ending; /* from signature_phrases.h */
    const char *error;  /* its panic or exception, or "" */
};

/* Calls between programs that did not recover. */
struct signature_calls {
    const char *stem;   /* the check's own signature, which as a pattern matches all its calls */
    const char *phrase; /* from signature_phrases.h */
    const char *caller;
    const char *callee;
    unsigned port;
    const char *kind;       /* with its secrets masked; "": any call */
    const char *separators; /* of the kind's words */
};

struct signature signature_of_calls(const struct signature_calls *calls);
/* The length of the stem of a signature or pattern. It is the whole length if no calls are named.
 */
size_t signature_stem_length(const char *text);
struct signature signature_of_crash(const struct signature_crash *crash);
struct signature signature_of_program(const struct signature_program *program);
struct signature signature_of_command(const char *check, const struct signature_command *command);
/* The check's name, followed by a name whose digits stay. An empty name is omitted. */
struct signature signature_of_name(const char *check, const char *name, size_t length);

#endif
