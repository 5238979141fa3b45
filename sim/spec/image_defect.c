/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/spec/image_defect.h"

#include "sim/base/base.h"
#include "sim/spec/judging.h"
#include "sim/spec/run.h"

#include <string.h>

/* Scenarios store the probes' names, so those never change. */
static const struct image_defect defects[] = {
    /* The official image's entrypoint appends "host all all all" to the file, without a sync. */
    {"postgres", "image.postgres-lost-hba", "FATAL: +no pg_hba.conf entry for host",
     "an early power loss reverts PostgreSQL's pg_hba.conf",
     "add a script that runs `sync` to /docker-entrypoint-initdb.d"},
    /* The shipped scenario postgres-empty-lock-file reproduces it. */
    {"postgres", "image.postgres-empty-lock", "FATAL: +lock file .* is empty",
     "a crash at PostgreSQL's start leaves an empty lock file",
     "let the entrypoint delete an empty postmaster.pid or .s.PGSQL.5432.lock"},
};

const struct image_defect *image_defect_at(uint32_t index)
{
    return index < ARRAY_COUNT(defects) ? &defects[index] : NULL;
}

const struct image_defect *image_defect_accepted(const struct run_spec *spec, const char *probe)
{
    bool is_listed = false;
    for (uint32_t i = 0; i < spec->known_count; i++) {
        is_listed |= spec->known[i].after != NULL && strcmp(spec->known[i].after, probe) == 0;
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(defects) && is_listed; i++) {
        if (strcmp(defects[i].probe, probe) == 0) {
            return &defects[i];
        }
    }
    return NULL;
}
