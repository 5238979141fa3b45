/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An image archive holds the files of an OCI layout or of `docker save`. It is a directory or a tar
 * archive. Nothing is extracted from an archive: a member is a range of the archive's file. */
#ifndef SQUALL_IMAGE_ARCHIVE_H
#define SQUALL_IMAGE_ARCHIVE_H

#include "sim/base/arena.h"
#include "sim/base/err.h"
#include "sim/base/vec.h"

#define IMAGE_ARCHIVE_MEMBERS_MAX  100000
#define IMAGE_ARCHIVE_JSON_MIB_MAX 8

struct image_archive {
    int file;
    bool is_directory;
    struct vec members; /* of an archive */
    struct arena arena; /* also for the texts that callers derive from the archive */
};

struct image_archive_member {
    int file; /* the caller closes it */
    uint64_t offset;
    uint64_t size;
};

/* True if the data at the offset begins like gzip, zstd, xz or bzip2. */
bool image_archive_is_compressed(int file, uint64_t offset);
/* Decompresses all of `from`, which may be a pipe, into `to`. Other data is copied. `name` is for
 * the progress lines. */
[[nodiscard]] bool image_archive_spool(int from, int to, const char *name, struct err *err);

/* `file` is a directory or an uncompressed archive. The archive owns it. Call image_archive_close
 * also after a failure. */
[[nodiscard]] bool image_archive_open(struct image_archive *archive, int file, struct err *err);
void image_archive_close(struct image_archive *archive);

bool image_archive_has(struct image_archive *archive, const char *name);
[[nodiscard]] bool image_archive_open_member(struct image_archive *archive, const char *name,
                                             struct image_archive_member *member, struct err *err);
/* Returns the member's text, which is valid JSON, or NULL. */
[[nodiscard]] const char *image_archive_read_json(struct image_archive *archive, const char *name,
                                                  struct err *err);

#endif
