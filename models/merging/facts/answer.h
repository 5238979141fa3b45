/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Evaluates a Datalog query over the facts that hold at one instant. Rules may be recursive.
 * Evaluation terminates because the known terms form only finitely many tuples. */
#ifndef SQUALL_MODELS_FACTS_ANSWER_H
#define SQUALL_MODELS_FACTS_ANSWER_H

#include "ledger.h"
#include "program.h"

struct answer_task {
    struct ledger *ledger;
    const struct program *program;         /* supplies the rules */
    const struct program_clause *question; /* the query, a clause of `program` */
    struct ledger_view view;
    uint64_t steps_max; /* limit on matches of a condition against a fact */
};

struct answer {
    uint32_t count;
    uint32_t terms;        /* terms per answer: the variables of question->head */
    struct numbers values; /* ledger terms, answer by answer; the caller frees them */
    uint64_t steps;
    bool is_whole; /* false: the limit was reached, and there may be more answers */
};

void answer_find(const struct answer_task *task, struct answer *answer);

#endif
