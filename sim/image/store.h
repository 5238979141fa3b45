/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds images and turns them into packs. An image's pack is cached in squall/images under its
 * image ID. Each request is resolved once per process, so all runs of a command see the same
 * files. The packs stay open until the process exits. */
#ifndef SQUALL_IMAGE_STORE_H
#define SQUALL_IMAGE_STORE_H

#include "sim/image/pack.h"

struct store_request {
    const char *image;        /* PATH, PATH:NAME or a name. A path begins with "/", "./" or "../" */
    const char *const *paths; /* layouts and archives that are searched for a name first */
    uint32_t path_count;
    const char *hint; /* the command that provides a missing image; "": a pull */
};

bool store_is_path(const char *text);
/* May run `docker` and `podman`. NULL: it has failed. */
[[nodiscard]] const struct pack *store_image(const struct store_request *request, struct err *err);
/* The pack of a host file or directory (host_files.h). It is not cached. NULL: it has failed. */
[[nodiscard]] const struct pack *store_host_files(const char *path, bool keeps_permissions,
                                                  struct err *err);
/* The results of earlier calls with the same request or path, or NULL. */
const struct pack *store_opened_image(const struct store_request *request);
const struct pack *store_opened_host_files(const char *path, bool keeps_permissions);

/* A bundle holds the answers to the requests of its run. */
struct store_answer {
    uint64_t key; /* of the request */
    const struct pack *pack;
};

/* Iterates over the requests that have given a pack with this digest. `at` starts at 0. */
bool store_next_request(const char *digest, uint32_t *at, struct store_answer *answer);
/* Answers later requests with this key by the pack in `file`, which the store then owns. */
[[nodiscard]] bool store_add_answer(uint64_t key, int file, struct err *err);

#endif
