/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lists the shortest runs that did not pass, with the faults that their seeds chose. */
#include "analysis/claims/judging.h"
#include "analysis/figures/replay_commands.h"
#include "sim/spec/lookup.h"
#include "sim/spec/mix.h"
#include "sim/spec/program.h"
#include "sim/spec/site.h"

#include <limits.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

/* The faults that the seed drew, or else those that were `injected` if the seed chose them. */
static const char *drawn_text(struct judging *judging, const struct run_spec *spec, uint64_t seed,
                              const char *injected)
{
    if (spec->mix == NULL) {
        return spec_has_swarm(spec) ? query_text(judging->query, injected) : "";
    }
    struct text text;
    text_init(&text);
    spec_mix_describe(spec, spec->has_one_history ? 1 : seed, &text);
    return text_finish(&text, &judging->outcome->arena);
}

/* The fault at a disk site in this run, or "". */
static const char *site_text(struct judging *judging, uint32_t cell, long long run)
{
    const char *text = "";
    struct query_rows row = query_select(
        judging->query, cell,
        "SELECT name FROM metric WHERE run_id=%lld AND name GLOB '" SITE_METRIC_FAULT "*'", run);
    while (query_next(&row)) {
        text = query_text(judging->query, row.values[0].text + strlen(SITE_METRIC_FAULT));
    }
    return text;
}

const char *judging_drawn(struct judging *judging, uint32_t cell, uint64_t seed)
{
    const struct asked_cell *asked = &judging->asked->cells[cell];
    const long long run = results_run_id(asked->id, seed);
    const char *site = site_text(judging, cell, run);
    if (site[0] != '\0' && asked->spec->mix == NULL) {
        return site;
    }
    const char *injected = "";
    struct query_rows row =
        query_select(judging->query, cell,
                     "SELECT coalesce(group_concat(name, ', '), 'no fault') FROM "
                     "(SELECT name FROM fault WHERE run_id=%lld GROUP "
                     "BY name ORDER BY min(ord))",
                     run);
    while (query_next(&row)) {
        injected = query_text(judging->query, row.values[0].text);
    }
    const char *drawn = drawn_text(judging, asked->spec, seed, injected);
    return site[0] == '\0' ? drawn
                           : arena_printf(&judging->outcome->arena, "%s. It had %s", drawn, site);
}

/* The mix's final reset is in no seed's draw, but is the likely cause of a failure soon after it.
 */
const char *judging_with_reset(struct judging *judging, const struct outcome_failure *failure)
{
    const struct run_spec *spec = judging->asked->cells[failure->cell].spec;
    for (uint32_t i = 0; i < spec->fault_count && !spec_has_programs(spec); i++) {
        const struct spec_fault *fault = &spec->faults[i];
        const double after_s = failure->at_s - (double)fault->at_ns / 1e9;
        if (spec_mix_is_repair(fault) && fault->mixed->set[0] == '\0' && after_s > -1e-6 &&
            after_s < 2 && spec_mix_variant(spec, fault, failure->seed) >= 0) {
            return arena_printf(
                &judging->outcome->arena,
                "%s. Just before the failure, the mix reset the stalled connections, as it does "
                "in most seeds. `faultMix: {skip: [reconnect]}` omits that reset",
                failure->struck);
        }
    }
    return failure->struck;
}

/* Names the file systems of the seed's disks, such as "ext4 and xfs". */
static const char *filesystems_of(struct arena *arena, const struct run_spec *spec, uint64_t seed)
{
    const char *names = spec_disk_of(spec, 0, seed)->filesystem;
    for (sq_node node = 1; spec->disk_rule_count > 0 && node < spec->node_count; node++) {
        const char *name = spec_disk_of(spec, node, seed)->filesystem;
        names = strstr(names, name) != NULL ? names : arena_printf(arena, "%s and %s", names, name);
    }
    return names;
}

void judging_name_filesystem(struct judging *judging, struct outcome_failure *failure)
{
    const struct asked_cell *asked = &judging->asked->cells[failure->cell];
    struct arena *arena = &judging->outcome->arena;
    const bool follows_power_loss =
        strcmp(failure->verdict, "unknown") != 0 &&
        query_sum(query_select(
            judging->query, failure->cell,
            "SELECT count(*) FROM fault WHERE run_id=%lld AND action IN ('power-loss', "
            "'node-loss') AND start_ns<=%lld",
            (long long)results_run_id(asked->id, failure->seed),
            isnan(failure->at_s) ? LLONG_MAX : llround(failure->at_s * 1e9))) > 0;
    if (!follows_power_loss && asked->spec->filesystem_count == 0) {
        return;
    }
    failure->filesystem = filesystems_of(arena, asked->spec, failure->seed);
    const bool is_weak = follows_power_loss && asked_has_weak_disk(asked, failure->seed);
    failure->filesystem_text = arena_printf(
        arena, "%s the file system %s%s%s",
        follows_power_loss ? "The power loss was on" : "This seed uses", failure->filesystem,
        is_weak && strstr(failure->filesystem, "posix") == NULL ? ", with `directory: strict`" : "",
        is_weak ? ". That is the weakest that POSIX allows, and common Linux file systems may not "
                  "show this failure."
                : ".");
}

static void take_failure(struct judging *judging, uint32_t cell, const struct results_value *values,
                         bool wants_withdrawn)
{
    struct outcome *outcome = judging->outcome;
    const struct asked_cell *asked = &judging->asked->cells[cell];
    if (outcome->failure_count == OUTCOME_FAILURES_MAX) {
        return;
    }
    const char *check = values[7].text;
    const struct standing standing = judging_standing(
        judging, cell, check, expects_violations(asked) && expects_violation(asked->spec, check));
    if (standing_is_withdrawn(standing) != wants_withdrawn) {
        return;
    }
    struct outcome_failure *failure = &outcome->failures[outcome->failure_count++];
    *failure = (struct outcome_failure){
        .cell = cell,
        .seed = strtoull(values[1].text, NULL, 16),
        .verdict = query_text(judging->query, values[2].text),
        .reason = query_text(judging->query, values[3].text),
        .message = query_text(judging->query, values[4].text),
        .replay = query_replay(judging->query, cell, values[1].text),
        .struck = judging_drawn(judging, cell, strtoull(values[1].text, NULL, 16)),
        .at_s = values[5].real,
        .events = values[6].integer,
        .standing = standing,
    };
    failure->struck = judging_with_reset(judging, failure);
    judging_name_filesystem(judging, failure);
}

/* The shortest come first. An outage test begins with its first seed, which has full length. */
static void list_failures(struct judging *judging, bool wants_withdrawn)
{
    struct query_rows row = query_select(
        judging->query, OUTCOME_WHOLE,
        "SELECT r.cell_id, r.seed, r.verdict, r.reason||iif(r.verdict='error', "
        "coalesce(', after '||v.invariant,''),''), coalesce(v.message, d.message, ''), "
        "v.sim_ns/1e9, r.events, r.reason FROM run r LEFT JOIN violation v ON "
        "v.run_id=r.run_id AND v.ord=(SELECT min(ord) FROM violation w WHERE "
        "w.run_id=r.run_id AND w.known=0) LEFT JOIN doubt d ON d.run_id=r.run_id AND "
        "d.ord=(SELECT min(ord) FROM doubt e WHERE e.run_id=r.run_id) "
        "WHERE r.verdict<>'pass' ORDER BY iif(r.cell_id IN (SELECT cell_id FROM cell_param "
        "WHERE name='outages.case'), r.seed, 0), r.events, r.seed, r.cell_id");
    while (query_next(&row)) {
        take_failure(judging, row.cell, row.values, wants_withdrawn);
    }
}

/* The list has a limit, so withdrawn failures come last. */
void judge_failed_runs(struct judging *judging)
{
    struct outcome *outcome = judging->outcome;
    outcome->failures =
        arena_alloc_array(&outcome->arena, OUTCOME_FAILURES_MAX, sizeof(*outcome->failures));
    list_failures(judging, false);
    if (outcome->failure_count < OUTCOME_FAILURES_MAX &&
        outcome->failure_count < outcome->failing) {
        list_failures(judging, true);
    }
}
