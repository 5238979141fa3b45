/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Random bytes for programs. They come from the seed of the run. */
#include "sim/process/preload/core/preload.h"

#include <sys/random.h>

void random_fill(void *data, size_t size)
{
    uint8_t *at = data;
    while (size > 0) {
        const uint64_t drawn = shm_random(&shm->entropy);
        const size_t count = size < sizeof(drawn) ? size : sizeof(drawn);
        memcpy(at, &drawn, count);
        at += count;
        size -= count;
    }
}

long sys_getrandom(const long *arg)
{
    if (((uint32_t)arg[2] & ~(uint32_t)(GRND_NONBLOCK | GRND_RANDOM | GRND_INSECURE)) != 0) {
        return -EINVAL;
    }
    random_fill(POINTER(void, arg[0]), (size_t)arg[1]);
    return arg[1];
}
