/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the packages that provide files of the host, without running these files. It knows dpkg,
 * conda and rpm. A lookup reads whole package databases, so pass all files in one call. */
#ifndef SQUALL_WORKER_PACKAGES_H
#define SQUALL_WORKER_PACKAGES_H

#include "sim/base/arena.h"

#include <stdint.h>

struct package_file {
    const char *path;      /* set by the caller */
    const char *real_path; /* without symbolic links; "": the file does not exist */
    /* "": no package or several packages have the file, or it changed after its installation */
    const char *package;
    const char *version; /* as the package manager writes it: "5:7.0.15-1~deb12u1" */
};

void packages_find(struct package_file *files, uint32_t count, struct arena *arena);

#endif
