/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A sliding time window: sums over a fixed number of equally long slices. The newest slice is still
 * open, so an added value expires after between slices - 1 and slices of them. The window advances
 * when it is called, without a timer. */
#ifndef SQUALL_SIM_WINDOW_H
#define SQUALL_SIM_WINDOW_H

#include <stdint.h>

#define WINDOW_SUMS 3

struct window_sums {
    int64_t of[WINDOW_SUMS];
};

/* Zeroed: not in use. */
struct window {
    int64_t slice_ns;
    uint32_t size;            /* slices */
    int64_t newest;           /* number of the newest slice, counted from time 0 */
    struct window_sums total; /* valid after window_move */
    struct window_sums *slices;
};

/* Opens an empty window, replacing any previous one. slices >= 1, slice_ns >= 1. */
void window_open(struct window *window, uint32_t slices, int64_t slice_ns, int64_t now_ns);
void window_release(struct window *window);
/* Advances the window, dropping expired slices. */
void window_move(struct window *window, int64_t now_ns);
/* Advances the window and adds to the newest slice. */
void window_add(struct window *window, struct window_sums more, int64_t now_ns);

#endif
