/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of output formats, and the helpers that all writers share. */
#include "reports/formats.h"

#include "sim/base/mistakes.h"
#include "sim/base/base.h"

#include <math.h>
#include <string.h>

static const struct format formats[] = {
#define PRINTED(name, summary) {#name, summary, NULL},
#define FORMAT(name, summary)  {#name, summary, name##_write},
#include "reports/formats.def"
#undef FORMAT
#undef PRINTED
};

const struct format *format_at(uint32_t index)
{
    return index < ARRAY_COUNT(formats) ? &formats[index] : NULL;
}

const struct format *format_find(const char *name, struct err *err)
{
    ASSERT(name != NULL);
    const char *names[ARRAY_COUNT(formats)];
    struct text all;
    text_init(&all);
    for (uint32_t i = 0; i < ARRAY_COUNT(formats); i++) {
        names[i] = formats[i].name;
        text_printf(&all, "%s%s", i == 0 ? "" : ", ", names[i]);
        if (strcmp(names[i], name) == 0) {
            text_release(&all);
            return &formats[i];
        }
    }
    const char *nearest = text_nearest(name, names, ARRAY_COUNT(names));
    if (nearest != NULL) {
        err_input(err, err_suggest(MISTAKE_UNKNOWN_FORMAT, nearest),
                  "unknown format '%s'; did you mean '%s'?", name, nearest);
    } else {
        err_input(err, MISTAKE_UNKNOWN_FORMAT, "unknown format '%s'; the formats are %s", name,
                  text_of(&all));
    }
    text_release(&all);
    return NULL;
}

/* Gives the copy of an outcome a claim more, unless its claims explain its status. */
static void explain(struct outcome *outcome, struct arena *arena)
{
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        if (outcome->claims[i].status == outcome->status) {
            return;
        }
    }
    const bool is_held = outcome->status == EXIT_HELD;
    const bool has_error = outcome->claim_count == 0; /* then its answer is the error message */
    struct outcome_claim *claims =
        arena_alloc_array(arena, outcome->claim_count + 1, sizeof(*claims));
    claims[0] = (struct outcome_claim){
        .kind = OUTCOME_RUNS,
        .cell = OUTCOME_WHOLE,
        .topic = "campaign",
        .name = is_held ? "something was judged" : "the campaign came to an end",
        .observed = is_held ? "nothing was evaluated"
                            : arena_printf(arena, "%s (exit %d)%s%s", exit_word(outcome->status),
                                           outcome->status, has_error ? ": " : "",
                                           has_error ? outcome->answer.text : ""),
        .value = NAN,
        .interval = {NAN, NAN},
        .status = outcome->status,
        .is_open = is_held,
        .line = outcome->error_line,
        .message = "",
        .replay = "",
    };
    if (outcome->claim_count > 0) {
        memcpy(claims + 1, outcome->claims, outcome->claim_count * sizeof(*claims));
    }
    outcome->claims = claims;
    outcome->claim_count++;
}

void format_add(const struct format *format, const struct outcome *outcomes, uint32_t count,
                struct text *out)
{
    ASSERT(format->write != NULL);
    ASSERT(outcomes != NULL || count == 0);
    struct arena arena;
    arena_init(&arena);
    struct outcome *explained = arena_alloc_array(&arena, count, sizeof(*explained));
    for (uint32_t i = 0; i < count; i++) {
        explained[i] = outcomes[i];
        explain(&explained[i], &arena);
    }
    format->write(out, explained, count);
    arena_release(&arena);
}

void format_claim_name(struct text *out, const struct outcome *outcome,
                       const struct outcome_claim *claim)
{
    const char *label = claim->cell == OUTCOME_WHOLE ? "" : outcome->cells[claim->cell].label;
    text_printf(out, "%s%s%s: %s", label, label[0] == '\0' ? "" : ", ",
                outcome_kind_name(claim->kind), claim->name);
}
