/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The members of a bundle, in their order:
 *
 *   squall-bundle.json   struct run_bundle, the total size, and in `omitted` the sorted hashes
 *                        of the host's entries that were left out, with 16 digits each
 *   scenario.yaml
 *   cpu-recording        the recording of measured CPU time; exactly the bundles of format 2 have
 * it files/PATH           a directory, a link, or a file that the run has used listed/PATH a file
 * of which only the status was seen; it contains the size in decimal images/KEY           the pack
 * of a container image, for the store's request with this key checksum             SHA-256 of all
 * earlier members
 *
 * The entries of files/ and listed/ are sorted by PATH, so a directory precedes its entries.
 *
 * Every later release must read these formats. That fixes hash_text, the keys of the store and the
 * layout of packs too. A new member of the manifest must be optional. */
#ifndef SQUALL_IMAGE_RUN_BUNDLE_FORMAT_H
#define SQUALL_IMAGE_RUN_BUNDLE_FORMAT_H

#include "sim/base/sha256_sum.h"
#include "sim/image/run_bundle.h"

#include <string.h>

#define RUN_BUNDLE_FORMAT          1
#define RUN_BUNDLE_FORMAT_RECORDED 2
#define RUN_BUNDLE_RECORDING       "cpu-recording"
#define RUN_BUNDLE_SCENARIO        "scenario.yaml"
#define RUN_BUNDLE_FILES           "files/"
#define RUN_BUNDLE_LISTED          "listed/"
#define RUN_BUNDLE_IMAGES          "images/"
#define RUN_BUNDLE_CHECKSUM        "checksum"

#define RUN_BUNDLE_GIB_MAX     64
#define RUN_BUNDLE_BYTES_MAX   ((uint64_t)RUN_BUNDLE_GIB_MAX << 30)
#define RUN_BUNDLE_MEMBERS_MAX 1000000
#define RUN_BUNDLE_NAME_MAX    (PATH_MAX - 1 - HOST_VIEW_ROOT_MAX)
#define RUN_BUNDLE_KEY_DIGITS  16
#define RUN_BUNDLE_CHUNK_BYTES (1 << 17)

struct run_bundle_member {
    const char *name;
    const char *target;   /* of a symbolic link, else "" */
    const char *original; /* the member that a hard link repeats, else "" */
    uint32_t mode;
    int64_t modified_s; /* Python compares it with the header of a compiled module */
    uint64_t size;
};

/* The checksum covers this and then the contents of each member. */
static inline void run_bundle_hash_member(struct sha256_sum *hash,
                                          const struct run_bundle_member *member)
{
    const uint64_t numbers[] = {member->original[0] != '\0' ? 0 : member->mode,
                                (uint64_t)member->modified_s, member->size};
    sha256_sum_add(hash, member->name, strlen(member->name) + 1);
    sha256_sum_add(hash, member->target, strlen(member->target) + 1);
    sha256_sum_add(hash, member->original, strlen(member->original) + 1);
    sha256_sum_add(hash, numbers, sizeof(numbers));
}

#endif
