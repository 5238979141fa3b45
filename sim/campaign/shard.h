/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A shard is the part of a campaign that one of several machines runs. With N shards, each gets one
 * of every N successive seeds of a cell, chosen by a hash. Shards are therefore balanced whatever
 * the runs cost, even with few seeds. The assignment is stable when a campaign is resumed, or gets
 * more seeds or another cell. Seeds that share a boot count as one, so they stay together. */
#ifndef SQUALL_CAMPAIGN_SHARD_H
#define SQUALL_CAMPAIGN_SHARD_H

#include "analysis/results/results.h"
#include "sim/base/text.h"
#include "sim/input/plan.h"

#define SHARDS_MAX 100000

struct shard {
    uint32_t index; /* from 1 */
    uint32_t of;    /* 0: the whole campaign, and no shard */
};

/* Parses "3/8", "auto" or "auto/8". "auto" takes the shard from a job scheduler's variables, which
 * `engine` then names. Otherwise `engine` is empty. */
[[nodiscard]] bool shard_parse(const char *text, struct shard *shard, struct text *engine,
                               struct err *err);
/* The shard that a run belongs to, from 1. */
uint32_t shard_of(const struct results_identity *identity, const struct run_spec *spec,
                  uint64_t seed, uint32_t count);
/* True if the run belongs to this shard. */
static inline bool shard_has(const struct shard *shard, const struct results_identity *identity,
                             const struct run_spec *spec, uint64_t seed)
{
    return shard->of <= 1 || shard_of(identity, spec, seed, shard->of) == shard->index;
}

#endif
