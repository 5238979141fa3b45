/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Output formats for campaign results. A format evaluates nothing: all its content comes from
 * struct outcome. One document covers all scenarios of a command. */
#ifndef SQUALL_REPORTS_FORMATS_H
#define SQUALL_REPORTS_FORMATS_H

#include "analysis/outcome/outcome.h"
#include "sim/base/err.h"
#include "sim/base/text.h"

/* Each outcome has at least one claim, and a claim for its exit status. */
typedef void format_writer(struct text *out, const struct outcome *outcomes, uint32_t count);

struct format {
    const char *name;
    const char *summary;
    format_writer *write; /* NULL: text, which is printed while a campaign runs */
};

/* NULL: `err` names the nearest format, or all of them. */
[[nodiscard]] const struct format *format_find(const char *name, struct err *err);
/* In the order of formats.def; NULL after the last one. */
const struct format *format_at(uint32_t index);
/* Appends the document. An exit status that no claim explains (the campaign was interrupted, or
 * never started) gets its own claim, so that every format reflects the exit status. */
void format_add(const struct format *format, const struct outcome *outcomes, uint32_t count,
                struct text *out);

/* "nodes=5, check: linearizable"; without a label where there is none. Unique in an outcome. */
void format_claim_name(struct text *out, const struct outcome *outcome,
                       const struct outcome_claim *claim);
/* True if the claim was evaluated and passed. An undecided claim never passes, even if it does not
 * affect the exit status. */
static inline bool format_holds(const struct outcome_claim *claim)
{
    return claim->status == EXIT_HELD && !claim->is_open && !claim->is_idle;
}
/* True if the scenario was skipped or never started. Its status 0 is then not a pass. */
static inline bool format_is_skipped(const struct outcome *outcome)
{
    return outcome->status == EXIT_HELD && outcome->runs == 0;
}

#define PRINTED(name, summary)
#define FORMAT(name, summary) format_writer name##_write;
#include "reports/formats.def"
#undef FORMAT
#undef PRINTED

#endif
