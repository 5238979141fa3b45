/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * SHA-256 of data that arrives in pieces. */
#ifndef SQUALL_IMAGE_DIGEST_H
#define SQUALL_IMAGE_DIGEST_H

#include "sim/base/hash.h"

#include <nettle/sha2.h>

struct image_digest {
    struct sha256_ctx context;
};

void image_digest_init(struct image_digest *digest);
void image_digest_add(struct image_digest *digest, const void *data, size_t size);
struct sha256 image_digest_finish(struct image_digest *digest);

#endif
