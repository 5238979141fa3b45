/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs a seed again if a known bug (`knownDefects`) kept its run from testing the system. Such a
 * run is called spoiled. All its failures are known bugs, and one of them is either a bug in a
 * container image, or a crash that left a check undecided. The entry of another bug can say that it
 * does so too, with the consequence `missing-evidence`.
 *
 * The seed is repeated with other random choices, up to 3 times. The first repetition that is not
 * spoiled becomes the seed's result. That result also lists the original run's known bugs and the
 * code points that it reached. If all 3 are spoiled, the original run stays, and cannot pass.
 * Metastability tests and downtime estimates are never repeated.
 *
 * Example: a power loss at 5 s reverts pg_hba.conf, a known bug of the image, so PostgreSQL refuses
 * every login. In repetition 1, the power fails at 40 s. PostgreSQL recovers, but an acknowledged
 * write is gone. The seed fails, and the report shows repetition 1. */
#include "sim/worker/run/repetition.h"

#include "analysis/check/evidence.h"
#include "analysis/check/signature.h"
#include "analysis/results/results.h"
#include "analysis/run/prior_faults.h"
#include "analysis/run/run_verdict.h"
#include "sim/base/units.h"
#include "sim/spec/cause_note.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/image_defect.h"
#include "sim/spec/mix.h"
#include "sim/spec/outage.h"
#include "sim/spec/program.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define REPETITIONS_MAX 3
#define WRITEBACK_NS    (35 * NS_PER_S) /* after which the first boot's files are on disk */

/* -------------------------------------------------------------------------------- spoiled runs */

/* A recovery test and an estimate compare several runs of one seed, so they replace none. */
bool repetition_is_possible(const struct run_spec *spec)
{
    const bool is_first_run = spec->repetition == 0 && spec->renewal.chance == 0;
    return spec->known_count > 0 && is_first_run && spec_has_programs(spec) &&
           !spec->metastability.is_asked && !spec->fleet.is_asked;
}

static bool has_image_defect(const struct run_spec *spec, const struct run_result *result)
{
    for (uint32_t i = 0; i < result->probes.count; i++) {
        const struct result_probe *probe = vec_at(&result->probes, i);
        if (probe->hits > 0 && image_defect_accepted(spec, probe->name) != NULL) {
            return true;
        }
    }
    return false;
}

/* The commands of the fault mix are no checks. */
static bool has_failed_command(const struct run_result *result)
{
    for (uint32_t i = 0; i < result->notes.count; i++) {
        const struct result_note *note = vec_at(&result->notes, i);
        if (note->kind == SQ_NOTE_FAILED_COMMAND &&
            strncmp(note->subject, SPEC_MIX_PREFIX, strlen(SPEC_MIX_PREFIX)) != 0) {
            return true;
        }
    }
    return false;
}

static bool may_hide_evidence(const struct run_spec *spec, const struct result_violation *violation)
{
    for (uint32_t i = 0; i < spec->known_count; i++) {
        const struct spec_known *known = &spec->known[i];
        if (signature_is_consequence(known, EVIDENCE_REASON) &&
            (known->signature != NULL
                 ? signature_matches(known->signature, violation->signature.text)
                 : strcmp(known->check, violation->check) == 0)) {
            return true;
        }
    }
    return false;
}

bool repetition_is_spoiled(const struct run_spec *spec, const struct run_result *result)
{
    const bool has_only_known_bugs =
        result->violations.count > 0 && result_first_violation(result) == NULL;
    if (!has_only_known_bugs || result->is_cut) {
        return false;
    }
    /* A known bug rules out a diagnosis, so a load that has not recovered stays untested. */
    const bool has_harm = result->suspect_until_ns > 0 || result->has_allowed_harm;
    const bool lacks_evidence = strcmp(result->reason, EVIDENCE_REASON) == 0 || has_harm;
    bool has_crash = false;
    for (uint32_t i = 0; i < result->violations.count; i++) {
        const struct result_violation *violation = vec_at(&result->violations, i);
        if (lacks_evidence && may_hide_evidence(spec, violation)) {
            return true;
        }
        has_crash |= check_has(violation->check, CHECK_DEATH);
    }
    const bool has_undecided_check =
        result->verdict == VERDICT_UNKNOWN || (spec->mix != NULL && has_failed_command(result));
    return has_image_defect(spec, result) || (has_crash && has_undecided_check);
}

/* The bug of an image also excuses the failed recovery, so the run would otherwise pass. It
 * explains the undecided checks better than they can. */
static void doubt_checks(struct run_result *result)
{
    const struct result_violation *known = vec_at(&result->violations, 0);
    const struct result_check *excused = result_check_row(result, known->check);
    for (uint32_t i = 0; i < result->checks.count; i++) {
        struct result_check *row = vec_at(&result->checks, i);
        if (row == excused || row->is_unknown) {
            row->is_known = false; /* a run counts only once for each check */
            run_verdict_doubt(result, row,
                              "a known bug prevented the test, and with other times no run passed "
                              "either. Repair that bug");
        }
    }
}

/* --------------------------------------------------------------------------------- repetitions */

void repetition_derive(struct run_spec *spec, uint32_t number, struct spec_fault *fault)
{
    ASSERT(spec->repetition == 0);
    spec->repetition = number;
    if (number > 0 && spec->outage != NULL && spec->outage->kind == OUTAGE_FRESH) {
        ASSERT(spec->fault_count == 1);
        *fault = spec->faults[0];
        fault->at_ns += WRITEBACK_NS;
        spec->faults = fault;
    }
}

const struct cell *repetition_cell(struct runner *runner, const struct cell *cell, uint32_t number)
{
    if (number == 0) {
        return cell;
    }
    runner->repeated_cell = *cell;
    repetition_derive(&runner->repeated_cell.spec, number, &runner->repeated_fault);
    return &runner->repeated_cell;
}

static void keep_known_bugs(const struct run_result *first, uint32_t number,
                            struct run_result *judged)
{
    for (uint32_t i = 0; i < first->violations.count; i++) {
        const struct result_violation *known = vec_at(&first->violations, i);
        struct result_note note = {.kind = NOTE_SPOILED, .count = number};
        result_copy_text(note.subject, sizeof(note.subject), known->signature.text);
        (void)snprintf(note.text, sizeof(note.text), "%016" PRIx64, first->digest);
        vec_append(&judged->notes, &note);
        prior_faults_keep(first, known->time_ns, judged);
        if (signature_has_room(&judged->violations, true)) {
            vec_append(&judged->violations, known);
        }
        /* A run counts only once for each check. */
        struct result_check *row = result_check_row(judged, known->check);
        row->is_known = row->is_known || !(row->is_violated || row->is_unknown);
    }
}

static int compare_probes(const void *left, const void *right)
{
    return strcmp(((const struct result_probe *)left)->name,
                  ((const struct result_probe *)right)->name);
}

/* A probe names the bug of an image, and a `sometimes` check may ask for a known crash. */
static void keep_probes(const struct run_result *first, struct run_result *judged)
{
    struct vec *probes = &judged->probes;
    const uint32_t own_count = probes->count;
    for (uint32_t i = 0; i < first->probes.count; i++) {
        const struct result_probe *probe = vec_at(&first->probes, i);
        struct result_probe *own =
            own_count > 0 ? bsearch(probe, probes->items, own_count, sizeof(*own), compare_probes)
                          : NULL;
        if (own == NULL && probes->count < RESULT_PROBES_MAX) {
            vec_append(probes, probe);
        } else if (own != NULL && own->hits == 0) {
            own->hits = probe->hits;
        }
    }
    vec_sort(probes, compare_probes);
}

/* False: this repetition is spoiled too, and `result` is unchanged. */
static bool try_repetition(const struct control_subject *first, control_retest_fn *repeat,
                           uint32_t number, struct run_result *result)
{
    struct run_result repeated;
    struct control_subject subject = *first;
    subject.cell = repetition_cell(first->runner, first->cell, number);
    subject.result = &repeated;
    result_init(&repeated);
    const enum cpu_purpose purpose = runner_count(first->runner, CPU_CONTROLS);
    repeat(first->context, &subject.cell->spec, &repeated);
    runner_charge(first->runner, purpose);
    controls_apply(&subject, &repeated);
    if (repetition_is_spoiled(&subject.cell->spec, &repeated)) {
        result_release(&repeated);
        return false;
    }
    keep_known_bugs(result, number, &repeated);
    keep_probes(result, &repeated);
    result_release(result);
    *result = repeated;
    return true;
}

void repetition_apply(const struct control_subject *subject, control_retest_fn *repeat,
                      struct run_result *result)
{
    const struct run_spec *spec = &subject->cell->spec;
    if (!repetition_is_possible(spec) || !repetition_is_spoiled(spec, result)) {
        return;
    }
    for (uint32_t number = 1; repeat != NULL && number <= REPETITIONS_MAX; number++) {
        if (try_repetition(subject, repeat, number, result)) {
            return;
        }
    }
    if (has_image_defect(spec, result)) {
        doubt_checks(result);
    }
}

/* ------------------------------------------------------------------------------------- results */

static const struct result_note *find_note(const struct run_result *result)
{
    for (uint32_t i = 0; i < result->notes.count; i++) {
        const struct result_note *note = vec_at(&result->notes, i);
        if (note->kind == NOTE_SPOILED) {
            return note;
        }
    }
    return NULL;
}

uint32_t repetition_number(const struct run_result *result)
{
    const struct result_note *note = find_note(result);
    return note != NULL ? (uint32_t)note->count : 0;
}

uint64_t repetition_first_digest(const struct run_result *result)
{
    const struct result_note *note = find_note(result);
    return note != NULL ? strtoull(note->text, NULL, 16) : result->digest;
}

static bool take_number(void *context, const struct results_row *row)
{
    *(uint32_t *)context = (uint32_t)row->values[0].integer;
    return false;
}

bool repetition_read_number(struct results *results, int64_t run_id, uint32_t *number,
                            struct err *err)
{
    *number = 0;
    return results_query_id(
        results,
        "SELECT n FROM note WHERE run_id=CAST(?1 AS INTEGER) AND kind='" NOTE_SPOILED_WORD "'",
        run_id, take_number, number, err);
}
