/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Builds the replay commands of claims. A run that failed in an episode is replayed as that
 * episode.
 */
#include "analysis/fleet/episode_choice.h"
#include "analysis/outcome/judging.h"

#include <stdio.h>
#include <stdlib.h>

#define DIGEST_SIZE 17

const char *judging_replay_episode(struct judging *judging, uint32_t cell, uint64_t seed,
                                   const char *label)
{
    const struct asked_cell *asked = &judging->asked->cells[cell];
    struct episode_choice choice = {0};
    if (asked->spec->fleet.is_asked && asked->replay != NULL && judging->is_fine) {
        judging->is_fine =
            episode_choose(judging->results, results_run_id(judging->results, asked->id, seed),
                           label, &choice, judging->err);
    }
    return choice.label[0] == '\0'
               ? ""
               : arena_printf(&judging->outcome->arena,
                              "%s --seed 0x%016llx --expect-hash %s --episode %s", asked->replay,
                              (unsigned long long)seed, choice.digest, choice.label);
}

static bool take_digest(void *context, const struct results_row *row)
{
    (void)snprintf(context, DIGEST_SIZE, "%s", row->values[0].text);
    return false;
}

/* A run that has crashed or exceeded its CPU limit has no digest to expect. */
const char *judging_replay(struct judging *judging, uint32_t cell, const char *seed)
{
    static const char sql[] = "SELECT trace_hash FROM run WHERE cell_id=CAST(?1 AS INTEGER) AND "
                              "seed=?2 AND verdict<>'error' AND trace_hash<>printf('%016x', 0)";
    const struct asked_cell *asked = &judging->asked->cells[cell];
    struct arena *arena = &judging->outcome->arena;
    char digest[DIGEST_SIZE] = "";
    if (seed == NULL || asked->replay == NULL) {
        return "";
    }
    const char *episode = judging_replay_episode(judging, cell, strtoull(seed, NULL, 16), NULL);
    if (episode[0] != '\0') {
        return episode;
    }
    const char *const parameters[] = {arena_printf(arena, "%lld", (long long)asked->id), seed};
    judging->is_fine = judging->is_fine && results_query(judging->results, sql, parameters, 2,
                                                         take_digest, digest, judging->err);
    return arena_printf(arena, "%s --seed %s%s%s", asked->replay, seed,
                        digest[0] != '\0' ? " --expect-hash " : "", digest);
}
