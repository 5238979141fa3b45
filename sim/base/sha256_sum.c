/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Hashing is most of an image import's work. Nettle uses the CPU's SHA instructions. */
#include "sim/base/sha256_sum.h"

#include <nettle/version.h>
#include <stdio.h>

void sha256_sum_init(struct sha256_sum *digest)
{
    sha256_init(&digest->context);
}

void sha256_sum_add(struct sha256_sum *digest, const void *data, size_t size)
{
    sha256_update(&digest->context, size, data);
}

struct sha256 sha256_sum_finish(struct sha256_sum *digest)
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
