/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The peer is a child process that makes one blocking call while the sequence continues. The parent
 * makes its next call only when the peer has ended or is asleep in its call, so the order of events
 * is the same in every run. */
#include "differential.h"

#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#define VIRTUAL_WAIT_US 10000 /* longer than a call takes under squall, unless it blocks */

bool is_peer;
static pid_t peer;
static volatile struct {
    bool is_in_call;
    bool has_returned;
    char text[512]; /* the peer's output */
} *shared;

bool peer_exists(void)
{
    return peer != 0;
}

static void do_nothing(int number)
{
    (void)number;
}

void peer_init(void)
{
    shared = mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    require(shared != MAP_FAILED, "map memory");
    sigaction(SIGUSR1, &(struct sigaction){.sa_handler = do_nothing, .sa_flags = SA_RESTART}, NULL);
    sigaction(SIGUSR2, &(struct sigaction){.sa_handler = do_nothing}, NULL);
}

bool peer_start(unsigned files)
{
    memset((void *)shared, 0, sizeof(*shared));
    peer = fork();
    require(peer >= 0, "fork");
    if (peer > 0) {
        return false;
    }
    is_peer = true;
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    stdout = fmemopen((char *)shared->text, sizeof(shared->text) - 1, "w");
    for (int file = FIRST_FILE; file < END_FILE; file++) {
        if ((files >> file & 1) == 0) {
            close(file);
        } else {
            ioctl(file, FIONBIO, &(int){0});
        }
    }
    shared->is_in_call = true;
    return true;
}

void peer_exit(unsigned files)
{
    shared->has_returned = true;
    for (int file = FIRST_FILE; file < END_FILE; file++) {
        if ((files >> file & 1) != 0) {
            ioctl(file, FIONBIO, &(int){1});
        }
    }
    fflush(stdout);
    _exit(0);
}

/* The start of a file in the peer's /proc directory. It is empty if it cannot be read. */
static const char *read_status(const char *name)
{
    static char text[256];
    snprintf(text, sizeof(text), "/proc/%d/%s", peer, name);
    const int file = open(text, O_RDONLY);
    const ssize_t size = read(file, text, sizeof(text) - 1);
    close(file);
    text[size > 0 ? size : 0] = '\0';
    return text;
}

static bool is_sleeping(void)
{
    const char *name_end = strrchr(read_status("stat"), ')');
    require(name_end != NULL && (name_end[2] != 'Z' || shared->has_returned), "find the peer");
    return name_end != NULL && name_end[2] == 'S';
}

/* Linux changes the state of a process before the call that wakes it returns. A process also has
 * the state S while it checks whether it must sleep, but then its `syscall` reads "running". */
static bool is_idle(void)
{
    if (is_simulated) {
        return usleep(VIRTUAL_WAIT_US) == 0;
    }
    return shared->is_in_call && is_sleeping() && read_status("syscall")[0] != 'r' && is_sleeping();
}

bool peer_settle(void)
{
    int status = 0;
    while (peer != 0 && !shared->has_returned && !is_idle()) {
        sched_yield();
    }
    if (peer == 0 || !shared->has_returned) {
        return false;
    }
    require(waitpid(peer, &status, 0) == peer && status == 0, "wait for the peer");
    printf(" peer%s", (const char *)shared->text);
    peer = 0;
    return true;
}

void peer_signal(bool restarts)
{
    require(kill(peer, restarts ? SIGUSR1 : SIGUSR2) == 0, "signal the peer");
}
