/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The bundle of a run: one file from which another machine replays it. It is a tar archive,
 * compressed with gzip, with the members of run_bundle_format.h. */
#ifndef SQUALL_IMAGE_RUN_BUNDLE_H
#define SQUALL_IMAGE_RUN_BUNDLE_H

#include "sim/base/arena.h"
#include "sim/base/err.h"
#include "sim/base/host_view.h"
#include "sim/base/vec.h"

/* No text is NULL. */
struct run_bundle {
    const char *version; /* of the squall that made it */
    uint64_t engine;
    const char *scenario; /* the text of one configuration, with all settings */
    const char *file;     /* the scenario's original path */
    const char *models;   /* the versions of the built-in models' libraries */
    uint64_t seed;
    const char *episode; /* of an availability estimate; "": the scenario's own run */
    const char *digest;  /* 16 hexadecimal digits; "": the run has crashed or hung */
    const char *verdict;
    const char *reason;
    uint64_t cpu_features;
    const char *architecture; /* a name of sim/base/architecture.h */
    /* Of the host that made it; "": unknown. */
    const char *host_cpu;
    const char *kernel;
    const char *glibc;
    bool has_machine_code; /* the reader has found an image or an ELF file */
    const void *recording; /* of CPU time (sim/base/cpu_recording.h) */
    size_t recording_size; /* 0: the run measures none */
    struct host_view view;
};

struct run_bundle_sources {
    const char *records; /* of sim/base/host_view.h */
    size_t records_size;
    const char *const *images; /* digests of packs that the store has opened */
    uint32_t image_count;
};

struct run_bundle_contents {
    struct vec files;         /* const char *: the sorted paths of the files with contents */
    struct vec private_files; /* those of them that other users cannot read */
    uint32_t listed_count;    /* files without contents */
    uint32_t other_count;     /* directories and symbolic links */
    uint64_t bytes;           /* of the files and images */
};

/* Writes a bundle to a descriptor. Of `view`, it takes only `directory`; the records have the rest.
 * The caller initializes `contents`, whose texts belong to the arena. */
[[nodiscard]] bool run_bundle_write(int file, const struct run_bundle *bundle,
                                    const struct run_bundle_sources *sources, struct arena *arena,
                                    struct run_bundle_contents *contents, struct err *err);

/* Verifies a bundle, unpacks it into a temporary directory that lasts as long as the process, and
 * gives its images to the store. The file is untrusted. */
[[nodiscard]] bool run_bundle_read(const char *path, struct arena *arena, struct run_bundle *bundle,
                                   struct err *err);

/* The first bytes of a bundle, and of one that the user has decompressed. */
#define RUN_BUNDLE_GZIP_MAGIC "\x1f\x8b"
#define RUN_BUNDLE_MANIFEST   "squall-bundle.json"

#endif
