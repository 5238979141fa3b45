/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Export: the shards of a campaign as jobs of an engine that starts programs on many machines. */
#ifndef SQUALL_CLI_EXPORT_H
#define SQUALL_CLI_EXPORT_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

struct export
{
    /* "squall", "run", ...: all but what a shard adds. No word has a line break. */
    const char *const *words;
    uint32_t word_count;
    const char *const *results; /* of each scenario, as `squall merge` takes them */
    uint32_t result_count;
    const char *folder; /* that all of them are in */
    uint32_t shards;
    uint32_t jobs; /* processors of a shard, where an engine deals them out */
    bool has_jobs; /* the user chose `jobs`, so it applies to the other engines too */
};

struct export_format {
    const char *name;
    const char *summary;
    uint32_t shards_max; /* that the engine takes */
    void (*write)(const struct export *export, FILE *out);
};

extern const struct export_format export_formats[]; /* ends with a NULL name */

#endif
