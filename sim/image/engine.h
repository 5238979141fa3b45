/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the local image store of a container engine by running its tool, `docker` or `podman`. Only
 * `image inspect` and `save` are run. Neither pulls an image or starts a container. */
#ifndef SQUALL_IMAGE_ENGINE_H
#define SQUALL_IMAGE_ENGINE_H

#include "sim/image/pack.h"

enum engine_answer {
    ENGINE_FOUND,
    ENGINE_NOT_FOUND, /* also if the tool has failed */
    ENGINE_NOT_INSTALLED,
};

/* Gets the engine's id of an image. With ENGINE_NOT_FOUND, `err` has the tool's message. */
enum engine_answer engine_inspect(const char *tool, const char *name, char id[PACK_DIGEST_SIZE],
                                  struct err *err);
/* Writes the image's archive to `file`. `name` is for the progress lines. */
[[nodiscard]] bool engine_save(const char *tool, const char *id, const char *name, int file,
                               struct err *err);

#endif
