/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs checker plugins. The handlers of fatal_signal.c detect a crash and jump back here. The only
 * squall frames in between are those that the plugin itself called. */
#include "sim/worker/crash/checker_guard.h"

#include "sim/base/base.h"
#include "sim/host/node.h"

#include <setjmp.h>
#include <stdio.h>

struct guest {
    sigjmp_buf home;
    char *how;
    size_t size;
};

static struct guest *running;

bool checker_guard_call(void (*call)(void *argument), void *argument, char *how, size_t size)
{
    struct guest guest = {.how = how, .size = size};
    struct node *const node = node_step_aside();
    ASSERT(running == NULL);
    const bool is_whole = sigsetjmp(guest.home, 0) == 0;
    if (is_whole) {
        running = &guest;
        call(argument);
    }
    running = NULL;
    node_step_back(node);
    return is_whole;
}

bool checker_guard_is_running(void)
{
    return running != NULL;
}

[[noreturn]] void checker_guard_end(const char *how)
{
    ASSERT(running != NULL);
    snprintf(running->how, running->size, "%s", how);
    siglongjmp(running->home, 1);
}
