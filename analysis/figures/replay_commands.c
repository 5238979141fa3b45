/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Builds the replay commands of claims. A run that failed in an episode is replayed as that
 * episode.
 */
#include "analysis/figures/replay_commands.h"

#include "analysis/fleet/episode_choice.h"
#include "analysis/results/facts.h"

#include <stdio.h>
#include <stdlib.h>

const char *query_replay_episode(struct query *query, uint32_t cell, uint64_t seed,
                                 const char *label)
{
    const struct asked_cell *asked = &query->asked->cells[cell];
    struct episode_choice choice = {0};
    if (asked->spec->fleet.is_asked && asked->replay != NULL && query->is_fine) {
        query->is_fine = episode_choose(query->results, results_run_id(asked->id, seed), label,
                                        &choice, query->err);
    }
    return choice.label[0] == '\0'
               ? ""
               : arena_printf(query->arena, "%s --seed 0x%016llx --expect-hash %s --episode %s",
                              asked->replay, (unsigned long long)seed, choice.digest, choice.label);
}

const char *query_replay_violation(struct query *query, uint32_t cell, const char *seed,
                                   uint32_t ord)
{
    const struct asked_cell *asked = &query->asked->cells[cell];
    const char *command = "";
    if (asked_has_episodes(asked->spec) && query->is_fine) {
        const uint64_t number = strtoull(seed, NULL, 16);
        const struct fact_key key = {results_run_id(asked->id, number), FACT_FAILED_EPISODE,
                                     arena_printf(query->arena, "%u", ord)};
        size_t position = 0;
        query->is_fine = facts_read(query->results, key, &position, query->err);
        struct query_rows row = query_select(
            query, cell, "SELECT class||'#'||number FROM episode WHERE run_id=%lld AND 1+ord=%zu",
            (long long)key.run_id, position);
        while (query_next(&row)) {
            command = query_replay_episode(query, cell, number, row.values[0].text);
        }
    }
    return command[0] != '\0' ? command : query_replay(query, cell, seed);
}

/* A run that has crashed or exceeded its CPU limit has no digest to expect. */
const char *query_replay(struct query *query, uint32_t cell, const char *seed)
{
    const struct asked_cell *asked = &query->asked->cells[cell];
    struct arena *arena = query->arena;
    if (seed == NULL || asked->replay == NULL) {
        return "";
    }
    const char *episode = query_replay_episode(query, cell, strtoull(seed, NULL, 16), NULL);
    if (episode[0] != '\0') {
        return episode;
    }
    const char *command = arena_printf(arena, "%s --seed %s", asked->replay, seed);
    struct query_rows row =
        query_select(query, cell,
                     "SELECT trace_hash FROM run WHERE cell_id=?1 AND seed=%s AND "
                     "verdict<>'error' AND trace_hash<>'0000000000000000'",
                     query_literal(query, seed));
    while (query_next(&row)) {
        command = arena_printf(arena, "%s --expect-hash %s", command, row.values[0].text);
    }
    return command;
}
