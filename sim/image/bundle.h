/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A bundle holds the files of an OCI layout or of `docker save`. It is a directory or a tar
 * archive. Nothing is extracted from an archive: a member is a range of the archive's file. */
#ifndef SQUALL_IMAGE_BUNDLE_H
#define SQUALL_IMAGE_BUNDLE_H

#include "sim/base/arena.h"
#include "sim/base/err.h"
#include "sim/base/vec.h"

#define BUNDLE_MEMBERS_MAX  100000
#define BUNDLE_JSON_MIB_MAX 8

struct bundle {
    int file;
    bool is_directory;
    struct vec members; /* of an archive */
    struct arena arena; /* also for the texts that callers derive from the bundle */
};

struct bundle_member {
    int file; /* the caller closes it */
    uint64_t offset;
    uint64_t size;
};

/* True if the data at the offset begins like gzip, zstd, xz or bzip2. */
bool bundle_is_compressed(int file, uint64_t offset);
/* Decompresses all of `from`, which may be a pipe, into `to`. Other data is copied. `name` is for
 * the progress lines. */
bool bundle_spool(int from, int to, const char *name, struct err *err);

/* `file` is a directory or an uncompressed archive. The bundle owns it. Call bundle_close also
 * after a failure. */
bool bundle_open(struct bundle *bundle, int file, struct err *err);
void bundle_close(struct bundle *bundle);

bool bundle_has(struct bundle *bundle, const char *name);
bool bundle_open_member(struct bundle *bundle, const char *name, struct bundle_member *member,
                        struct err *err);
/* Returns the member's text, which is valid JSON, or NULL. */
const char *bundle_read_json(struct bundle *bundle, const char *name, struct err *err);

#endif
