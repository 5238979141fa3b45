/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lists what differs between this machine and the one that made a stored run, as far as the run can
 * depend on it. */
#ifndef SQUALL_CAMPAIGN_DIFFERENCES_H
#define SQUALL_CAMPAIGN_DIFFERENCES_H

#include "analysis/results/results.h"
#include "sim/input/plan.h"

/* The kinds are in the order in which they are listed. */
enum difference_kind {
    DIFFERENCE_SCENARIO, /* its text or its overrides */
    DIFFERENCE_SQUALL,
    DIFFERENCE_MODEL,   /* the version of a model or of its library */
    DIFFERENCE_PROGRAM, /* a name in the scenario leads to another file */
    DIFFERENCE_IMAGE,   /* the digest of a group's image */
    DIFFERENCE_MOUNT,   /* the digest of a bind mount */
    DIFFERENCE_CODE,    /* the hash of the code under test, if nothing else explains it */
    DIFFERENCE_PACKAGE,
    DIFFERENCE_FILE,
    DIFFERENCE_CPU,
    DIFFERENCE_KERNEL,
    DIFFERENCE_KIND_COUNT
};

struct difference {
    enum difference_kind kind;
    const char *name;
    const char *stored;  /* a version or a path; of a file or CPU feature: "present" or "missing" */
    const char *current; /* the same; of a file also "changed" */
    const char *package; /* a file's former package; otherwise "" */
};

/* Appends a struct difference for each. Their texts are in the arena. */
bool differences_find(struct results *results, int64_t run_id, const struct run_spec *spec,
                      struct arena *arena, struct vec *differences, struct err *err);
/* The same for images and bind mounts only. */
bool differences_find_images(struct results *results, int64_t run_id, const struct run_spec *spec,
                             struct arena *arena, struct vec *differences, struct err *err);
/* The kind's name in JSON, such as "scenario". */
const char *differences_kind_name(enum difference_kind kind);

#endif
