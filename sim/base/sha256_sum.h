/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * SHA-256 of data that arrives in pieces. */
#ifndef SQUALL_BASE_SHA256_SUM_H
#define SQUALL_BASE_SHA256_SUM_H

#include "sim/base/hash.h"

#include <nettle/sha2.h>

struct sha256_sum {
    struct sha256_ctx context;
};

void sha256_sum_init(struct sha256_sum *digest);
void sha256_sum_add(struct sha256_sum *digest, const void *data, size_t size);
struct sha256 sha256_sum_finish(struct sha256_sum *digest);

#endif
