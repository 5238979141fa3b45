/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The tables `input_package`, `cell_program`, `cell_image` and `shard_host`: the software that runs
 * have used. They are part of no digest. Texts are never NULL, and "" means unknown. */
#ifndef SQUALL_ANALYSIS_RESULTS_SOFTWARE_ROWS_H
#define SQUALL_ANALYSIS_RESULTS_SOFTWARE_ROWS_H

#include "analysis/results/results.h"

/* Ends the `host-cpu` of a host on which generated code sees the real CPU. views.sql has it too. */
#define HOST_CPU_UNTRAPPED ", without cpuid faulting"

struct software_file {
    const char *real_path;
    const char *package;
    const char *version;
};

struct software_input {
    const char *path; /* with `state`: a row of the table `input` */
    int64_t state;
    const char *kind; /* "program", "library" or "file" */
    struct software_file file;
};

/* A program or file that a scenario names, or a program that a script has found in its PATH. */
struct software_program {
    const char *name;
    bool is_named;
    const char *other; /* another program of that name in the user's PATH; "": none */
    struct software_file file;
};

/* A container image or a bind mount. */
struct software_image {
    const char *group;
    const char *kind; /* "image" or "mount" */
    const char *name; /* the option `image`, or the mount's path in the container */
    const char *digest;
};

[[nodiscard]] bool software_rows_set_input(struct results *results,
                                           const struct software_input *input, struct err *err);
/* Replaces the programs of a cell. Their order is kept. */
[[nodiscard]] bool software_rows_set_programs(struct results *results, int64_t cell_id,
                                              const struct software_program *programs,
                                              uint32_t count, struct err *err);
/* `index` orders the images of a cell. */
[[nodiscard]] bool software_rows_set_image(struct results *results, int64_t cell_id,
                                           const struct software_image *image, uint32_t index,
                                           struct err *err);
/* `name`: "kernel", or a library of squall. */
[[nodiscard]] bool software_rows_add_host(struct results *results, int64_t shard_id,
                                          const char *name, const char *version, struct err *err);
const char *software_rows_sqlite_version(void);
/* Copies the rows of the attached file `other`, after its cells and shards were merged. */
[[nodiscard]] bool software_rows_merge(struct results *results, struct err *err);

#endif
