/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A notation for handwritten histories. Operations are separated by ';'. Each step is one word: its
 * kind, the key, and a digit per value.
 *
 *   wx1 rx1      writes 1 to x, and reads it; "rx" finds nothing, "rx-" nil
 *   ax1 ax1=0    appends 1 to x; its position there is 0
 *   lx12 lx2@1   lists x as 1 2, and from position 1 on as 2; "lx1#1": at most 1 element
 *   ix1 tx1      adds 1 to the set x; takes it out of the queue x
 *   px5 mx5 nx5  adds 5 to x; subtracts 5 if x has that much; subtracts 5 unconditionally
 *   ox5 ux7      reads x as -5; gets the id 7
 *
 * Prefixes of an operation: '!' it failed, '?' its outcome is unknown, a digit is its client, '>'
 * all earlier operations have ended, '~' it ends after all others, '<' those have ended too. */
#ifndef SQUALL_TESTS_SCRIBE_H
#define SQUALL_TESTS_SCRIBE_H

#include "analysis/history/op_history.h"

#include <string.h>

#define SCRIBE_MAX 24

struct scribe {
    struct op_history *op_history;
    uint64_t time;
    bool is_open[SCRIBE_MAX];
    bool is_long[SCRIBE_MAX];
};

static inline void scribe_end(struct scribe *scribe, bool with_long)
{
    for (uint32_t i = 0; i < scribe->op_history->operations.count; i++) {
        struct op_history_operation *operation = op_history_at(scribe->op_history, i);
        if (scribe->is_open[i] && (with_long || !scribe->is_long[i])) {
            scribe->is_open[i] = false;
            operation->finish = scribe->time++;
        }
    }
}

static inline uint32_t scribe_kind(char kind)
{
    static const uint32_t kinds[] = {
        ['a'] = SQ_STEP_APPEND, ['l'] = SQ_STEP_LIST, ['r'] = SQ_STEP_READ,
        ['w'] = SQ_STEP_WRITE,  ['t'] = SQ_STEP_TAKE, ['i'] = SQ_STEP_INCLUDE,
        ['p'] = SQ_STEP_ADD,    ['m'] = SQ_STEP_ADD,  ['n'] = SQ_STEP_ADD,
        ['o'] = SQ_STEP_READ,   ['u'] = SQ_STEP_ID,
    };
    return kinds[(unsigned char)kind];
}

static inline const char *scribe_step(struct scribe *scribe, const char *at, bool is_ok)
{
    const char kind = *at++;
    const int64_t key = op_history_text(scribe->op_history, (const char[]){*at++, 0});
    const bool is_write = strchr("awipmn", kind) != NULL;
    const int64_t sign = strchr("mno", kind) != NULL ? -1 : 1;
    int64_t values[SCRIBE_MAX] = {0};
    uint32_t count = 0;
    for (; *at == '-' || (*at >= '0' && *at <= '9'); at++) {
        values[count++] = *at == '-' ? OP_HISTORY_NIL : sign * (*at - '0');
    }
    struct op_history_step *step = op_history_add_step(scribe->op_history, scribe_kind(kind), key,
                                                       is_write ? values[0] : 0, kind == 'm');
    count = is_write ? 0 : count;
    for (; *at == '=' || *at == '@' || *at == '#'; at += 2) {
        const int64_t number = at[1] - '0';
        if (*at == '=') {
            values[count++] = number;
        } else if (*at == '@') {
            step->value = number;
        } else {
            step->other = number;
        }
    }
    if (is_ok && (!is_write || count > 0)) {
        op_history_set_results(scribe->op_history, step, values, count);
    }
    return at;
}

static inline void scribe_write(struct op_history *op_history, const char *at)
{
    struct scribe scribe = {.op_history = op_history};
    op_history_clear(op_history);
    while (*at != 0) {
        const uint32_t index = op_history->operations.count;
        uint32_t client = 100 + index;
        enum sq_outcome outcome = SQ_OUTCOME_OK;
        for (; *at < 'a' || *at > 'z'; at++) {
            if (*at == '>' || *at == '<') {
                scribe_end(&scribe, *at == '<');
            }
            scribe.is_long[index] = scribe.is_long[index] || *at == '~';
            outcome = *at == '!' ? SQ_OUTCOME_FAIL : *at == '?' ? SQ_OUTCOME_INFO : outcome;
            client = *at >= '0' && *at <= '9' ? (uint32_t)(*at - '0') : client;
        }
        op_history_add(op_history, client, scribe.time++)->outcome = outcome;
        scribe.is_open[index] = outcome != SQ_OUTCOME_INFO;
        while (*at != 0 && *at != ';') {
            at = *at == ' ' ? at + 1 : scribe_step(&scribe, at, outcome == SQ_OUTCOME_OK);
        }
        at += *at == ';' ? 1 : 0;
    }
    scribe_end(&scribe, true);
}

#endif
