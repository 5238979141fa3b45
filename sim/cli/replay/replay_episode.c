/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/cli/replay/replay_episode.h"

#include "analysis/fleet/episode_judge.h"
#include "analysis/run/run_verdict.h"
#include "reports/story/write_story.h"
#include "sim/base/units.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/judging.h"
#include "sim/worker/story/episode_story.h"

/* Without a quorum, no service is due in the episode's window, so nothing there has recovered. */
static const char *ending_of(const struct run_spec *spec, const struct replayed_episode *replayed,
                             const struct result_episode *row)
{
    if (replayed->harm.failure.check[0] != '\0') {
        return "NOT RECOVERED";
    }
    if (!row->is_settled) {
        return "but the service was already down before it";
    }
    if (!row->is_recovered || replayed->harm.is_stuck) {
        return "NOT RECOVERED";
    }
    return decompose_is_up(&replayed->episode.class_, spec->fleet.services[0].needed)
               ? "recovered"
               : "no quorum until the repair";
}

void replay_episode_tell(const struct replay_stories *stories,
                         const struct replayed_episode *replayed, bool has_story,
                         struct run_result *result)
{
    const struct seed_request *run = stories->run;
    struct text *out = stories->out;
    const struct episode *episode = &replayed->episode;
    const bool has_failed = replayed->harm.failure.check[0] != '\0';
    const struct world *world = run->runner->world;
    struct client_view view;
    struct result_episode row;
    char at[32];
    client_view_init(&view);
    client_view_read(&view, world->spec, world->history.operations.items,
                     world->history.operations.count, result->sim_ns);
    episode_judge(&run->cell->spec, episode, result, &view, &row);
    const bool has_outage = client_view_span(&view, 0, result->sim_ns).down_ns > 0;
    client_view_release(&view);
    text_printf(out, "  episode %s#%u: ", row.class_, (unsigned)row.number);
    if (!row.has_struck) {
        text_add(out, "no node matched, so the fault was not injected\n");
        return;
    }
    text_printf(out, "transition at %s, outage %.6f s, %s\n",
                units_format_instant(row.at_ns, at, sizeof(at)), (double)row.outage_ns / 1e9,
                ending_of(&run->cell->spec, replayed, &row));
    if (result->lag.text[0] != '\0') {
        text_printf(out, "  NOT AS BEFORE: %s\n", result->lag.text);
    }
    if (replayed->harm.has_lost_writes && !spec_has_check(run->spec, SPEC_LOST_WRITES_CHECK)) {
        text_add(out, "  LOST WRITES: this episode lost acknowledged writes. To see one, add a\n"
                      "  threshold on 'data-loss' to the scenario.\n");
    }
    if (row.outage_ns < 0) {
        text_add(out, "  The outage is negative, because it omits the time without a quorum.\n");
    }
    if (has_story && (has_outage || result_first_violation(result) != NULL)) {
        const struct cause_search search = {.reruns_max = stories->arguments->reruns,
                                            .json = &stories->arguments->disk_cause};
        struct story story;
        story_init(&story);
        episode_story_make(run, episode, result, search, &story);
        story_write_text(&story, out);
        story_release(&story);
    }
    if (has_failed) {
        if (result->violations.count < RESULT_VIOLATIONS_MAX) {
            vec_append(&result->violations, &replayed->harm.failure);
        }
        run_verdict_decide(result);
    }
}
