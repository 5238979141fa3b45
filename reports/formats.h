/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Formats: documents of what campaigns came to. A format judges nothing; all that it says is in
 * struct outcome. One document holds all scenarios of a command. */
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
    format_writer *write; /* NULL: text, which is printed while a campaign goes on */
};

/* NULL: `err` names the nearest format, or all of them. */
const struct format *format_find(const char *name, struct err *err);
/* In the order of formats.def; NULL behind the last one. */
const struct format *format_at(uint32_t index);
/* Adds the document. A status that no claim stands for (the campaign was ended from outside, or did
 * not begin) gets a claim of its own, so that no format shows less than the exit status. */
void format_add(const struct format *format, const struct outcome *outcomes, uint32_t count,
                struct text *out);

/* "nodes=5, check: linearizable"; without a label where there is none. Unique in an outcome. */
void format_claim_name(struct text *out, const struct outcome *outcome,
                       const struct outcome_claim *claim);
/* The claim was judged, and holds. One that could not be decided is none of these, even where it
 * decides nothing. */
static inline bool format_holds(const struct outcome_claim *claim)
{
    return claim->status == EXIT_HELD && !claim->is_open && !claim->is_idle;
}
/* The scenario was left out, or not begun: its status 0 is no pass. */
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
