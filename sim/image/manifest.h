/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Selects an image in an image archive, and reads its manifest and configuration. The digest of
 * each document is verified. */
#ifndef SQUALL_IMAGE_MANIFEST_H
#define SQUALL_IMAGE_MANIFEST_H

#include "sim/image/layer.h"

#define MANIFEST_LAYERS_MAX 500

/* The texts are in the archive's arena. */
struct manifest {
    const char *id;     /* the digest of the configuration; NULL: no image has the name */
    const char *config; /* JSON */
    struct layer layers[MANIFEST_LAYERS_MAX];
    uint32_t layer_count;
};

/* `name` is an image name, NAME@DIGEST, or "" for the archive's only image. With `may_be_tag`, it
 * can also be the tag of an image, unless another image has it as its name. */
[[nodiscard]] bool manifest_find(struct image_archive *archive, const char *name, bool may_be_tag,
                                 struct manifest *manifest, struct err *err);
/* The names of the archive's images for a message, separated by commas. */
const char *manifest_list_names(struct image_archive *archive);
/* Applies all layers to a new tree, and sets its configuration and digest. */
[[nodiscard]] bool manifest_unpack(const struct manifest *manifest, struct image_archive *archive,
                                   const char *name, struct tree *tree, struct err *err);

#endif
