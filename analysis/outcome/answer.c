/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses the question that a campaign answers, and collects the sentences. */
#include "analysis/outcome/answer.h"

#include <stdarg.h>
#include <stdio.h>

void answer_say(struct answering *answering, const char *format, ...)
{
    char sentence[1024];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(sentence, sizeof(sentence), format, arguments);
    va_end(arguments);
    text_printf(&answering->text, "%s%s.", answering->text.length > 0 ? " " : "", sentence);
}

void answer_about(struct answering *answering, enum outcome_question question, uint32_t cell,
                  const struct outcome_claim *claim)
{
    if (!answering->has_subject) {
        answering->has_subject = true;
        answering->answer.question = question;
        answering->answer.cell = cell;
        answering->answer.claim = claim;
    }
}

void judge_answer(struct judging *judging)
{
    struct outcome *outcome = judging->outcome;
    struct answering answering = {.judging = judging,
                                  .outcome = outcome,
                                  .arena = &outcome->arena,
                                  .answer = {.cell = OUTCOME_WHOLE, .remark = ""}};
    text_init(&answering.text);
    if (!answer_availability(&answering)) {
        answer_say(&answering, "%lld of %lld runs did not pass", (long long)outcome->failing,
                   (long long)outcome->runs);
    }
    outcome->answer = answering.answer;
    outcome->answer.text = judging_text(judging, text_of(&answering.text));
    text_release(&answering.text);
}
