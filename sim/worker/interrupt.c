/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The interrupt flag is process-wide, because a signal handler has no context. */
#include "sim/worker/interrupt.h"

#include <stdint.h>

static volatile sig_atomic_t number_seen;

static const int endings[INTERRUPT_SIGNALS] = {SIGINT, SIGTERM, SIGHUP};

static void on_signal(int number)
{
    number_seen = number;
}

void interrupt_heed(struct interrupt *interrupt)
{
    const struct sigaction action = {.sa_handler = on_signal};
    for (uint32_t i = 0; i < INTERRUPT_SIGNALS; i++) {
        sigaction(endings[i], NULL, &interrupt->old[i]);
        if (endings[i] != SIGHUP || interrupt->old[i].sa_handler != SIG_IGN) { /* nohup(1) */
            sigaction(endings[i], &action, NULL);
        }
    }
}

void interrupt_restore(const struct interrupt *interrupt)
{
    for (uint32_t i = 0; i < INTERRUPT_SIGNALS; i++) {
        sigaction(endings[i], &interrupt->old[i], NULL);
    }
}

bool interrupt_seen(void)
{
    return number_seen != 0;
}

void interrupt_forget(void)
{
    number_seen = 0;
}
