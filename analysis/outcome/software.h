/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The software that the evaluated runs have used. It decides no verdict. Results of earlier
 * versions of squall have none. */
#ifndef SQUALL_ANALYSIS_OUTCOME_SOFTWARE_H
#define SQUALL_ANALYSIS_OUTCOME_SOFTWARE_H

#include <stdint.h>

/* Unknown texts are "". */
struct software_item {
    const char *name;
    const char *path; /* without symbolic links */
    const char *package;
    const char *version;
    const char *warning; /* a sentence about `other` */
    const char *other;   /* another program of that name in the user's PATH */
    /* A summary shows it: it is neither a basic utility, nor a tool of a package that is shown. */
    bool is_main;
    const uint32_t *cells; /* the cells that used it, in ascending order */
    uint32_t cell_count;
};

struct software_list {
    const struct software_item *items;
    uint32_t count;
};

struct outcome_software {
    struct software_list programs;  /* with required files; those that the scenario names first */
    struct software_list libraries; /* shared libraries that the programs have loaded */
    struct software_list host; /* the kernel and squall's libraries: only `name` and `version` */
    /* In these two, `name` is the group and `version` is the digest. `path` is the option `image`,
     * or the mount's path in the container. */
    struct software_list images;
    struct software_list mounts;
};

#endif
