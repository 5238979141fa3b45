/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * There is no lock. A race can only garble one drawing of the progress line. */
#include "sim/worker/startup_wait.h"

#include "sim/core/world.h"

#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

#define SLOTS   16
#define LONG_NS INT64_C(2000000000)

struct slot {
    pid_t pid;
    uint32_t version;
    char text[WORLD_STARTUP_WAIT_SIZE];
};

static struct slot *slots;

void startup_wait_share(void)
{
    if (slots == NULL) {
        void *memory = mmap(NULL, SLOTS * sizeof(*slots), PROT_READ | PROT_WRITE,
                            MAP_SHARED | MAP_ANONYMOUS, -1, 0);
        slots = memory != MAP_FAILED ? memory : NULL;
    }
}

void startup_wait_post(const char *text)
{
    if (slots != NULL) {
        const pid_t pid = getpid();
        struct slot *slot = &slots[pid % SLOTS];
        slot->pid = pid;
        slot->version++;
        (void)snprintf(slot->text, sizeof(slot->text), "%s", text);
    }
}

const char *startup_wait_find_long(int64_t now_ns)
{
    static struct slot seen[SLOTS];
    static int64_t seen_ns[SLOTS];
    const char *found = NULL;
    for (uint32_t i = 0; slots != NULL && i < SLOTS; i++) {
        if (seen[i].version != slots[i].version) {
            seen[i] = slots[i];
            seen[i].text[sizeof(seen[i].text) - 1] = '\0';
            seen_ns[i] = now_ns;
        } else if (seen[i].text[0] != '\0' && now_ns - seen_ns[i] >= LONG_NS &&
                   kill(seen[i].pid, 0) == 0) {
            found = seen[i].text;
        }
    }
    return found;
}
