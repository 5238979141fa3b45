/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/cli/run_doubts.h"

#include "analysis/evaluate/single_run.h"
#include "analysis/outcome/asked.h"
#include "analysis/results/cursor.h"
#include "sim/base/diagnostics.h"
#include "sim/cli/cli.h"
#include "sim/spec/interference.h"
#include "sim/spec/program.h"
#include "sim/spec/unmet.h"

static void warn(const char *subject, const char *word)
{
    diagnostics_warn(MISTAKE_DOUBTED_RUN,
                     "%s is UNKNOWN (%s): %s. `squall explain %s` says what to do", subject, word,
                     interference_row_of(interference_find(word))->description, word);
}

const char *run_doubts_find(const struct run_spec *spec, const struct run_result *result)
{
    /* Only a doubt about CPUs can withdraw a violation that the run has kept. */
    if (result->verdict == VERDICT_FAIL && !spec_charges_cpu(spec)) {
        return NULL;
    }
    struct single_run judged;
    struct text lines;
    struct err err = {0};
    text_init(&lines);
    if (!single_run_judge(spec, result, &judged, &lines, &err)) {
        diagnostics_warn(MISTAKE_DOUBTED_RUN, "the doubts about this run are not known: %s",
                         err.text);
    }
    text_release(&lines);
    /* As in `run`, a crossed threshold that holds outranks a doubt. */
    const bool is_outranked = result->verdict == VERDICT_PASS && judged.has_crossing;
    const enum interference_kind kind =
        interference_find(result->verdict == VERDICT_UNKNOWN ? result->reason : judged.doubt);
    return is_outranked || kind == INTERFERENCE_KIND_COUNT ? NULL : interference_row_of(kind)->word;
}

const char *run_doubts_report(const struct run_spec *spec, const struct run_result *result)
{
    const char *word = run_doubts_find(spec, result);
    if (word != NULL) {
        warn("the result of this run", word);
    }
    return word;
}

bool run_doubts_warn(const struct run_spec *spec, const struct run_result *result)
{
    return run_doubts_report(spec, result) != NULL;
}

/* A doubt's claim is named like its entry of `accept`: the word, or "WORD: SUBJECT". */
static void warn_of_claims(struct results *results, const struct run_spec *spec, int64_t run_id)
{
    static const char sql[] =
        "SELECT DISTINCT substr(c.name, 1, instr(c.name||':', ':')-1) FROM run r JOIN claim c "
        "USING(cell_id) WHERE r.run_id=?1 AND c.kind IN ('interference', 'untested') AND "
        "c.status<>0 ORDER BY c.ord";
    struct err ignored = {0}; /* the oldest results have no claims */
    struct results_cursor row = results_select(results, sql, run_id, NULL, &ignored);
    while (results_next(&row)) {
        const enum interference_kind kind = interference_find(row.values[0].text);
        const struct interference_row *doubt =
            kind < INTERFERENCE_KIND_COUNT ? interference_row_of(kind) : NULL;
        const bool needs_campaign =
            doubt != NULL && (spec->fleet.is_asked ||
                              (doubt->scope == SCOPE_CAMPAIGN && doubt->reach == REACH_TIMING));
        if (needs_campaign && !spec_accepts(spec, doubt->word, "")) {
            warn("the stored result of this configuration", doubt->word);
        }
    }
}

void run_doubts_warn_stored(const struct plan *plan, const struct stored_question *run,
                            const char *out)
{
    const struct run_spec *spec = &run->cell->spec;
    const bool may_have_any = asked_has_episodes(spec) || spec_measures_cpu(spec);
    struct text path;
    text_init(&path);
    if (may_have_any && find_results_of(plan, out, &path)) {
        struct results *results = results_open(text_of(&path), RESULTS_READ, NULL);
        struct stored_digest stored;
        if (results != NULL && stored_digest_find(results, run, &stored, NULL)) {
            warn_of_claims(results, spec, stored.run_id);
        }
        results_close(results, NULL); /* nothing was written */
    }
    text_release(&path);
}
