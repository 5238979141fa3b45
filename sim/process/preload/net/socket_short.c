/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/preload/net/socket_short.h"

#include <sys/poll.h>

#define BUFFER_MIN 4096    /* a socket may queue this much even under memory pressure (tcp_wmem) */
#define GAP_NS     1000000 /* after a short call, until the rest has certainly arrived or left */
#define NEAR_BYTES 16
#define READABLE   (POLLIN | POLLRDNORM)
#define WRITABLE   (POLLOUT | POLLWRNORM)

static size_t smaller(size_t first, size_t second)
{
    return first < second ? first : second;
}

/* Returns `whole`, or a size from `least` on. Half of those are close to `least`, because a uniform
 * choice would rarely split the header of a long message. */
static size_t draw_size(struct short_io_method *method, size_t least, size_t whole)
{
    SHM_ASSERT(least > 0);
    if (least >= whole) {
        return whole;
    }
    method->calls++;
    if (shm_random(&shm->short_io.rng) >> 32 >= method->probability) {
        return whole;
    }
    method->shortened++;
    const uint64_t draw = shm_random(&shm->short_io.rng);
    const size_t choices = (draw & 1) != 0 ? whole - least : smaller(whole - least, NEAR_BYTES);
    const size_t size = least + (draw >> 1) % choices;
    outbox_add(&(struct shm_record){.kind = RECORD_SHORT_IO,
                                    .short_io = {(uint32_t)size, (uint32_t)whole,
                                                 method == &shm->short_io.writes}},
               NULL);
    return size;
}

/* True once after a short call, for a call that does not block. */
static bool meets_gap(int64_t *gap_end_ns, const struct socket_call *call)
{
    const bool is_met = shm->now_ns < *gap_end_ns && call->until_ns == 0 && call->io.size > 0;
    *gap_end_ns = 0;
    return is_met;
}

static bool is_healthy(const struct shm_socket *socket)
{
    return socket->state == SOCKET_OPEN && socket->error == 0;
}

long socket_short_send(struct shm_socket *socket, const struct socket_call *call)
{
    struct shm_short_socket *state = &socket->short_io;
    if (shm->short_io.writes.probability == 0 || call->until_ns != 0 || !is_healthy(socket) ||
        socket->is_shut) {
        return tcp_methods.send(socket, call);
    }
    if (meets_gap(&state->write_gap_end_ns, call)) {
        shm_notify(shm, socket->description, WRITABLE);
        return -EAGAIN;
    }
    struct socket_call part = *call;
    if ((tcp_methods.poll(socket) & POLLOUT) != 0) {
        const size_t least = state->sent_bytes < BUFFER_MIN ? BUFFER_MIN - state->sent_bytes : 1;
        part.io.size = draw_size(&shm->short_io.writes, least, call->io.size);
    }
    const long sent = tcp_methods.send(socket, &part);
    if (part.io.size < call->io.size) {
        state->sent_bytes = 0;
        state->write_gap_end_ns = shm->now_ns + GAP_NS;
        shm_notify(shm, socket->description, WRITABLE);
    } else if (sent > 0) {
        state->sent_bytes = (uint32_t)smaller(state->sent_bytes + (size_t)sent, BUFFER_MIN);
    }
    return sent;
}

static long receive_part(struct shm_socket *socket, struct socket_call *call)
{
    struct shm_short_socket *state = &socket->short_io;
    if (meets_gap(&state->read_gap_end_ns, call)) {
        shm_notify(shm, socket->description, READABLE);
        return -EAGAIN;
    }
    const size_t target = socket_receive_target(socket, call);
    const size_t size = call->io.size;
    /* The data that ends a wait must be there before its size is drawn. */
    while (call->until_ns != 0 && size > target && shm_unread(socket) == 0 && is_healthy(socket) &&
           !socket->is_ended) {
        const long error = socket_wait(socket, call->until_ns);
        if (error != 0 && shm_unread(socket) == 0) {
            return error;
        }
    }
    const size_t whole = smaller(size, shm_unread(socket));
    /* Each peek sees more than the last, because the rest does arrive. */
    const size_t known = state->known_bytes + ((call->flags & MSG_PEEK) != 0 ? 1U : 0U);
    const size_t least = target > known ? target : known;
    const size_t part = is_healthy(socket) ? draw_size(&shm->short_io.reads, least, whole) : whole;
    if (part == whole) {
        return tcp_methods.receive(socket, call);
    }
    call->io.size = part;
    const long got = tcp_methods.receive(socket, call);
    call->io.size = size;
    state->read_gap_end_ns = (call->flags & MSG_PEEK) == 0 ? shm->now_ns + GAP_NS : 0;
    shm_notify(shm, socket->description, READABLE);
    return got;
}

/* What the program knows also counts before a fault begins. */
long socket_short_receive(struct shm_socket *socket, struct socket_call *call)
{
    struct shm_short_socket *state = &socket->short_io;
    const bool is_exposed = shm->short_io.reads.probability != 0 && is_healthy(socket) &&
                            (call->flags & MSG_ERRQUEUE) == 0;
    const long got = is_exposed ? receive_part(socket, call) : tcp_methods.receive(socket, call);
    if (got <= 0) {
        return got;
    }
    const uint32_t seen = (uint32_t)smaller((size_t)got, state->known_bytes);
    state->known_bytes += (call->flags & MSG_PEEK) != 0 ? (uint32_t)got - seen : 0 - seen;
    state->sent_bytes = 0; /* the data may show that the peer has acknowledged everything */
    state->write_gap_end_ns = 0;
    if (socket->options.value[SOCKET_REPORTS_UNREAD] != 0) {
        socket_short_on_queued(socket, false);
    }
    return got;
}

void socket_short_on_poll(struct shm_socket *socket, uint32_t events)
{
    socket->short_io.read_gap_end_ns = 0;
    if ((events & (POLLHUP | POLLERR)) != 0) { /* for POLLRDHUP, see poll_report */
        socket_short_on_queued(socket, false);
    }
    socket_short_on_queued(socket, true);
}

void socket_short_on_queued(struct shm_socket *socket, bool is_output)
{
    struct shm_short_socket *state = &socket->short_io;
    if (is_output) {
        state->sent_bytes = 0;
        state->write_gap_end_ns = 0;
    } else {
        state->known_bytes = shm_unread(socket);
        state->read_gap_end_ns = 0;
    }
}
