/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The sliding window is a ring buffer, indexed by slice number. */
#include "sim/client/window.h"

#include "sim/base/base.h"

#include <stdlib.h>
#include <string.h>

void window_open(struct window *window, uint32_t slices, int64_t slice_ns, int64_t now_ns)
{
    ASSERT(slices >= 1);
    ASSERT(slice_ns >= 1);
    if (window->size != slices) {
        window_release(window);
        window->slices = calloc(slices, sizeof(*window->slices));
        if (window->slices == NULL) {
            machine_refused("out of memory (a client's window of %u slices)", slices);
        }
    }
    memset(window->slices, 0, slices * sizeof(*window->slices));
    window->size = slices;
    window->slice_ns = slice_ns;
    window->newest = now_ns / slice_ns;
    window->total = (struct window_sums){{0}};
}

void window_release(struct window *window)
{
    free(window->slices);
    *window = (struct window){0};
}

void window_move(struct window *window, int64_t now_ns)
{
    const int64_t newest = now_ns / window->slice_ns;
    int64_t steps = newest - window->newest;
    steps = steps < window->size ? steps : window->size;
    window->newest = newest;
    for (int64_t slice = newest - steps + 1; slice <= newest; slice++) {
        struct window_sums *oldest = &window->slices[slice % window->size];
        for (uint32_t i = 0; i < WINDOW_SUMS; i++) {
            window->total.of[i] -= oldest->of[i];
        }
        *oldest = (struct window_sums){{0}};
    }
}

void window_add(struct window *window, struct window_sums more, int64_t now_ns)
{
    window_move(window, now_ns);
    struct window_sums *newest = &window->slices[window->newest % window->size];
    for (uint32_t i = 0; i < WINDOW_SUMS; i++) {
        newest->of[i] += more.of[i];
        window->total.of[i] += more.of[i];
    }
}
