/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The terminal of `squall replay --shell`. No other process has one. The user's real terminal
 * echoes and edits the input, so squall passes the modes on to it. */
#ifndef SQUALL_PROCESS_SHM_TERMINAL_H
#define SQUALL_PROCESS_SHM_TERMINAL_H

#include <stdint.h>

/* The `stream` of a RECORD_OUTPUT whose data is a new struct shm_terminal_modes. */
#define SHM_STREAM_MODES 3

/* The kernel's struct termios. */
struct shm_terminal_modes {
    uint32_t input;
    uint32_t output;
    uint32_t control;
    uint32_t local;
    uint8_t discipline;
    uint8_t characters[19];
};

struct shm_terminal {
    int32_t session;      /* 0: the node has no terminal */
    int32_t foreground;   /* a process group */
    uint32_t description; /* the only one; 0: it is closed */
    bool has_end;         /* Ctrl-D: the next read that finds no data returns 0 */
    struct shm_terminal_modes modes;
    uint16_t window[4]; /* struct winsize */
};

#endif
