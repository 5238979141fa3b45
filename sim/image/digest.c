/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Hashing is most of an import's work. Unlike libmd, Nettle uses the CPU's SHA instructions. */
#include "sim/image/digest.h"

#include <nettle/version.h>
#include <stdio.h>

void image_digest_init(struct image_digest *digest)
{
    sha256_init(&digest->context);
}

void image_digest_add(struct image_digest *digest, const void *data, size_t size)
{
    sha256_update(&digest->context, size, data);
}

struct sha256 image_digest_finish(struct image_digest *digest)
{
    uint8_t bytes[SHA256_DIGEST_SIZE];
    struct sha256 result;
#if NETTLE_VERSION_MAJOR < 4
    sha256_digest(&digest->context, sizeof(bytes), bytes);
#else
    sha256_digest(&digest->context, bytes);
#endif
    for (size_t i = 0; i < sizeof(bytes); i++) {
        (void)snprintf(result.hex + (2 * i), 3, "%02x", bytes[i]);
    }
    return result;
}
