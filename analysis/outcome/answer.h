/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Internal interface of the answer: the sentences that every format shows first. answer.c chooses
 * the question, and each kind of question has a file answer_KIND.c. A sentence states only what the
 * claims support. */
#ifndef SQUALL_ANALYSIS_ANSWER_H
#define SQUALL_ANALYSIS_ANSWER_H

#include "analysis/outcome/judging.h"
#include "sim/base/text.h"

struct answering {
    struct judging *judging; /* for queries */
    const struct outcome *outcome;
    struct arena *arena;
    struct text text;
    bool has_subject; /* `answer` has its question, cell and claim */
    struct outcome_answer answer;
};

/* Appends a sentence, given without its full stop. */
void answer_say(struct answering *answering, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Sets the question and its support, unless an earlier sentence has. `cell` may be OUTCOME_WHOLE,
 * and `claim` NULL. */
void answer_about(struct answering *answering, enum outcome_question question, uint32_t cell,
                  const struct outcome_claim *claim);

/* Each of these adds its sentences. False: the campaign does not ask that question, and nothing was
 * added. */
bool answer_availability(struct answering *answering);

#endif
