/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Describes the probe arm of a recovery test (metastability.h) for messages. */
#ifndef SQUALL_ANALYSIS_MITIGATION_TEXT_H
#define SQUALL_ANALYSIS_MITIGATION_TEXT_H

#include "analysis/run/result.h"
#include "sim/base/text.h"
#include "sim/spec/run.h"

struct mitigation_words {
    const char *name;  /* as in a scenario: "retries-off" */
    const char *state; /* "retries off" */
    const char *event; /* "retries were turned off" */
};
/* SPEC_PROBE_NONE gives words that fit any mitigation. */
const struct mitigation_words *mitigation_words_of(enum spec_probe probe);

/* Adds what the mitigation achieved in a run that did not recover, or why there was none. */
void mitigation_text_add(struct text *out, const struct run_spec *spec,
                         const struct run_result *result);

#endif
