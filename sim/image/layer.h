/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Applies a layer to a tree, by the OCI Image Format Specification's "Image Layer Filesystem
 * Changeset". Paths and links are resolved in the tree, never on the host. */
#ifndef SQUALL_IMAGE_LAYER_H
#define SQUALL_IMAGE_LAYER_H

#include "sim/image/archive.h"
#include "sim/image/meter.h"
#include "sim/image/tree.h"

struct layer {
    const char *member;  /* its name in the archive */
    const char *digest;  /* of the member; NULL: the format has none */
    const char *diff_id; /* the digest of the uncompressed archive */
};

/* Also verifies both digests. After a failure, the tree must not be used. */
[[nodiscard]] bool layer_apply(const struct layer *layer, struct image_archive *archive,
                               struct tree *tree, struct import_meter *meter, struct err *err);

#endif
