/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lists what differs between this machine and the one that made a stored run, as far as the run can
 * depend on it. */
#ifndef SQUALL_CAMPAIGN_DIFFERENCES_H
#define SQUALL_CAMPAIGN_DIFFERENCES_H

#include "analysis/results/results.h"
#include "sim/image/run_bundle.h"
#include "sim/input/plan.h"

/* The kinds are in the order in which they are listed. */
enum difference_kind {
    DIFFERENCE_ARCHITECTURE,
    DIFFERENCE_SCENARIO, /* its text or its overrides */
    DIFFERENCE_SQUALL,
    DIFFERENCE_MODEL,   /* the version of a model or of its library */
    DIFFERENCE_PROGRAM, /* a name in the scenario leads to another file */
    DIFFERENCE_IMAGE,   /* the digest of a group's image */
    DIFFERENCE_MOUNT,   /* the digest of a bind mount */
    DIFFERENCE_CODE,    /* the hash of the code under test, if nothing else explains it */
    DIFFERENCE_PACKAGE,
    DIFFERENCE_FILE,
    DIFFERENCE_CPU,         /* a feature that programs see */
    DIFFERENCE_RECORDING,   /* of measured CPU time */
    DIFFERENCE_KERNEL,      /* this and the later kinds are always candidates */
    DIFFERENCE_HOST_CPU,    /* the real CPU's vendor and model */
    DIFFERENCE_GLIBC,       /* the one in squall's own process */
    DIFFERENCE_DIRECTORY,   /* of the scenario file */
    DIFFERENCE_INSTRUCTION, /* one that squall could not replace, so the real CPU may answer it */
    DIFFERENCE_KIND_COUNT
};

struct difference {
    enum difference_kind kind;
    const char *name;
    const char *stored;  /* a version or a path; of a file or CPU feature: "present" or "missing" */
    const char *current; /* the same; of a file also "changed" */
    const char *package; /* a file's former package; otherwise "" */
    /* Runs should not depend on it, so it does not explain another digest. */
    bool is_candidate;
};

/* Appends a struct difference for each. Their texts are in the arena. */
[[nodiscard]] bool differences_find(struct results *results, int64_t run_id,
                                    const struct run_spec *spec, struct arena *arena,
                                    struct vec *differences, struct err *err);
/* The same for the build and the host that made a bundle. */
void differences_find_in_bundle(const struct run_bundle *bundle, const struct run_spec *spec,
                                struct arena *arena, struct vec *differences);
/* Appends a candidate if the subject of a run's note names such an instruction. */
void differences_add_note(const char *subject, struct arena *arena, struct vec *differences);
/* Appends a candidate if programs can query this host's real CPU without such a note. */
void differences_add_exposure(const struct run_spec *spec, struct arena *arena,
                              struct vec *differences);
/* The same as differences_find for images and bind mounts only. */
[[nodiscard]] bool differences_find_images(struct results *results, int64_t run_id,
                                           const struct run_spec *spec, struct arena *arena,
                                           struct vec *differences, struct err *err);
/* The kind's name in JSON, such as "scenario". */
const char *differences_kind_name(enum difference_kind kind);

#endif
