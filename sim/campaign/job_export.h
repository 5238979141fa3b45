/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Exports the shards of a campaign as jobs for a job scheduler. */
#ifndef SQUALL_CAMPAIGN_JOB_EXPORT_H
#define SQUALL_CAMPAIGN_JOB_EXPORT_H

#include <stdint.h>
#include <stdio.h>

struct job_export {
    /* "squall", "run", ...: the command without the shard options. No word has a line break. */
    const char *const *words;
    uint32_t word_count;
    const char *const *results; /* each scenario's results, for `squall merge` */
    uint32_t result_count;
    const char *folder; /* the directory that contains them all */
    uint32_t shards;
    uint32_t jobs; /* CPUs per shard, for schedulers that allocate them */
    bool has_jobs; /* the user chose `jobs`, so it applies to the other schedulers too */
};

struct job_export_format {
    const char *name;
    const char *summary;
    uint32_t shards_max; /* the scheduler's limit */
    void (*write)(const struct job_export *export, FILE *out);
};

extern const struct job_export_format job_export_formats[]; /* ends with a NULL name */

#endif
