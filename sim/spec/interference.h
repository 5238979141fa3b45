/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall's own interference with a test (interference.def). A run records it as a note. The outcome
 * decides whether it could have changed a verdict (analysis/outcome/interference.h). */
#ifndef SQUALL_SPEC_INTERFERENCE_H
#define SQUALL_SPEC_INTERFERENCE_H

#include "squall.h"

#include <string.h>

enum interference_kind {
#define INTERFERENCE(kind, ...) INTERFERENCE_##kind,
#include "sim/spec/interference.def"
    INTERFERENCE_KIND_COUNT
};

/* Which passing verdicts a kind could have changed. */
enum interference_rule {
    RULE_NEVER,
    RULE_ALWAYS,
    RULE_CHECKS,   /* those of `always` checks */
    RULE_RECOVERY, /* `stable` in the recovery test */
    RULE_ESTIMATE, /* thresholds on an availability estimate */
    /* For requests that count as failed: `stable`, thresholds on latency, and in a test of overload
     * all other verdicts about requests. */
    RULE_REJECTED,
    /* For requests that are not counted: all verdicts about requests and recovery. */
    RULE_UNSENT,
    RULE_NAMED, /* the one that the code which finds the interference names */
};

struct interference_row {
    const char *word;
    const char *key;
    enum interference_rule rule;
    const char *remedy;
};

/* kind < INTERFERENCE_KIND_COUNT */
static inline const struct interference_row *interference_row_of(enum interference_kind kind)
{
    static const struct interference_row rows[] = {
#define INTERFERENCE(kind, word, key, rule, remedy, description) {word, key, rule, remedy},
#include "sim/spec/interference.def"
    };
    return &rows[kind];
}

/* INTERFERENCE_KIND_COUNT: no kind has this word. */
static inline enum interference_kind interference_find(const char *word)
{
    enum interference_kind kind = 0;
    while (kind < INTERFERENCE_KIND_COUNT && strcmp(interference_row_of(kind)->word, word) != 0) {
        kind++;
    }
    return kind;
}

/* The kind of note that records it. These kinds follow those of enum sq_note. */
static inline uint32_t interference_note(enum interference_kind kind)
{
    return (uint32_t)SQ_NOTE_COUNT + (uint32_t)kind;
}

/* Further kinds: responses to HTTP requests (docs/reference/http.md), exits (healing.h), and
 * clients that a container refused because it listened only on a loopback address. */
#define NOTE_HTTP_RESPONSE      ((uint32_t)SQ_NOTE_COUNT + (uint32_t)INTERFERENCE_KIND_COUNT)
#define NOTE_HTTP_RESPONSE_WORD "http-response"
#define NOTE_HEALED_EXIT        (NOTE_HTTP_RESPONSE + 1)
#define NOTE_HEALED_EXIT_WORD   "healed-exit"
#define NOTE_LOOPBACK_ONLY      (NOTE_HEALED_EXIT + 1)
#define NOTE_LOOPBACK_ONLY_WORD "loopback-only"
#define NOTE_KIND_COUNT         (NOTE_LOOPBACK_ONLY + 1)

#endif
