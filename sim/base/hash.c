/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * XXH3 comes from libxxhash; its result does not depend on the byte order or the vector unit of the
 * machine, so on x86 the library may take the widest one that there is: a page is hashed in a third
 * of the time. */
#include "sim/base/hash.h"

#include "sim/base/base.h"
#include "sim/base/sha256_sum.h"

#include <string.h>
#include <xxhash.h>
#if defined(__x86_64__) && __has_include(<xxh_x86dispatch.h>)
#include <xxh_x86dispatch.h> /* XXH3_64bits is XXH3_64bits_dispatch from here on */
#endif

uint64_t hash_bytes(const void *data, size_t size)
{
    ASSERT(data != NULL || size == 0);
    return XXH3_64bits(data, size);
}

uint64_t hash_text(const char *text)
{
    ASSERT(text != NULL);
    return XXH3_64bits(text, strlen(text));
}

struct sha256 sha256_of(const void *data, size_t size)
{
    ASSERT(data != NULL || size == 0);
    struct sha256_sum sum;
    sha256_sum_init(&sum);
    sha256_sum_add(&sum, data, size);
    return sha256_sum_finish(&sum);
}
