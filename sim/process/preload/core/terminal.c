/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The terminal of shm_terminal.h, with job control. Like a console, its `object` is the socket of
 * its input, and its `state` is the pid of the spawned process and the number of the stream. */
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/queue.h"
#include "sim/process/shm/shm_signal.h"

#include <asm/ioctls.h>
#include <asm/termbits.h>
#include <fcntl.h>
#include <sys/poll.h>
#include <sys/sysmacros.h>

#define PTY_MAJOR 136
#define SPEED     38400 /* as that of a pty */

static_assert(sizeof(struct shm_terminal_modes) == sizeof(struct termios), "the same layout");

void terminal_begin(uint32_t input)
{
    const uint64_t pid = (uint64_t)own_process()->pid;
    fd_adopt(0, &(struct shm_description){
                    .kind = FD_TERMINAL, .flags = O_RDWR, .object = input, .state = {pid, 1}});
    shm->terminal.description = shm->net.socket[input].description = fd_index(fd_peek(0));
    for (long file = 1; file <= 2; file++) {
        sys_dup2((const long[]){0, file});
    }
}

static bool is_controlling(void)
{
    return shm->terminal.description != 0 && own_process()->session == shm->terminal.session;
}

long terminal_open(uint32_t flags)
{
    return is_controlling() ? fd_install(&shm->net.fd.description[shm->terminal.description],
                                         (flags & O_CLOEXEC) != 0)
                            : -ENXIO;
}

/* A background job that reads is stopped. */
static long check_foreground(void)
{
    if (!is_controlling() || own_process()->group == shm->terminal.foreground) {
        return 0;
    }
    if (shm_signal_effect(own_process(), SIGTTIN) == SIGNAL_IS_IGNORED ||
        (thread_self()->blocked & SIGNAL_BIT(SIGTTIN)) != 0) {
        return -EIO;
    }
    sys_kill((const long[]){0, SIGTTIN});
    return RESTART_CALL;
}

static long read_terminal(struct shm_description *description, const struct fd_io *io)
{
    struct shm_socket *socket = &shm->net.socket[description->object];
    const struct shm_terminal_modes *modes = &shm->terminal.modes;
    const bool is_polling = (modes->local & ICANON) == 0 && modes->characters[VMIN] == 0 &&
                            modes->characters[VTIME] == 0;
    long error = check_foreground();
    while (error == 0 && shm_unread(socket) == 0 && io->size > 0 && !socket->is_ended &&
           !is_polling) {
        if (shm->terminal.has_end) {
            shm->terminal.has_end = false;
            return 0;
        }
        error = fd_wait(description, fd_deadline(description, io));
        error = error != 0 ? error : check_foreground();
    }
    return error != 0 ? error
                      : (long)queue_read(&socket->queue, (struct queue_span){io, 0, io->size});
}

/* The user sees the output immediately, even if the process then computes for a long time. */
static long write_terminal(struct shm_description *description, const struct fd_io *io)
{
    const long size = console_ops.write(description, io);
    scheduler_flush_outbox();
    return size;
}

static uint32_t poll_terminal(struct shm_description *description)
{
    return console_ops.poll(description) | POLLOUT | POLLWRNORM |
           (shm->terminal.has_end ? POLLIN | POLLRDNORM : 0);
}

static long stat_terminal(struct shm_description *description, struct stat *status)
{
    status->st_mode = S_IFCHR | 0620;
    status->st_ino = fd_index(description);
    status->st_rdev = makedev(PTY_MAJOR, 1);
    return 0;
}

/* The modes travel with the output, because they apply only to what is written later. */
static long set_modes(const struct shm_description *description, const void *modes)
{
    memcpy(&shm->terminal.modes, modes, sizeof(shm->terminal.modes));
    outbox_add(&(struct shm_record){.kind = RECORD_OUTPUT,
                                    .size = sizeof(shm->terminal.modes),
                                    .output = {.spawned_pid = (int32_t)description->state[0],
                                               .stream = SHM_STREAM_MODES}},
               &shm->terminal.modes);
    scheduler_flush_outbox();
    return 0;
}

static long control_jobs(uint32_t request, int32_t *group)
{
    if (!is_controlling()) {
        return -ENOTTY;
    }
    if (request != TIOCSPGRP) {
        *group = request == TIOCGSID ? shm->terminal.session : shm->terminal.foreground;
        return 0;
    }
    for (uint32_t i = 0; shm_has_process(shm, i); i++) {
        const struct shm_process *member = &shm->process[i];
        if (member->state != PROCESS_FREE && member->group == *group &&
            member->session == shm->terminal.session) {
            shm->terminal.foreground = *group;
            return 0;
        }
    }
    return *group < 0 ? -EINVAL : -EPERM;
}

static long ioctl_terminal(struct shm_description *description, const long *arg)
{
    struct shm_terminal *terminal = &shm->terminal;
    void *data = POINTER(void, arg[2]);
    switch ((uint32_t)arg[1]) {
    case TCGETS2:
        ((struct termios2 *)data)->c_ispeed = ((struct termios2 *)data)->c_ospeed = SPEED;
        memcpy(data, &terminal->modes, sizeof(terminal->modes));
        return 0;
    case TCGETS:
        memcpy(data, &terminal->modes, sizeof(terminal->modes));
        return 0;
    case TCSETS:
    case TCSETSW:
    case TCSETSF:
    case TCSETS2:
    case TCSETSW2:
    case TCSETSF2:
        return set_modes(description, data);
    case TIOCGWINSZ:
        memcpy(data, terminal->window, sizeof(terminal->window));
        return 0;
    case TIOCSWINSZ:
        memcpy(terminal->window, data, sizeof(terminal->window));
        return 0;
    case TIOCGPGRP:
    case TIOCSPGRP:
    case TIOCGSID:
        return control_jobs((uint32_t)arg[1], data);
    case FIONREAD:
        *(int *)data = (int)shm_unread(&shm->net.socket[description->object]);
        return 0;
    case TCFLSH: /* typed input stays in the user's terminal until a process waits for it */
    case TCSBRK:
    case TCXONC:
        return 0;
    default:
        return FD_UNHANDLED;
    }
}

static void close_terminal(struct shm_description *description)
{
    shm->terminal.description = 0;
    console_ops.close(description);
}

const struct fd_ops terminal_ops = {.read = read_terminal,
                                    .write = write_terminal,
                                    .poll = poll_terminal,
                                    .stat = stat_terminal,
                                    .ioctl = ioctl_terminal,
                                    .close = close_terminal};
