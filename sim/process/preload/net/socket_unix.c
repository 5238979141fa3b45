/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * unix(7): stream, datagram and sequenced-packet sockets between the processes of one node, after
 * Linux's net/unix/af_unix.c. Their names exist only in the node. A path in the node's directory is
 * a file on its disk. Abstract names and other paths belong to the bound socket. Proxies stand for
 * the sockets of the pod's other containers (host/net/unix_bridge.h).
 *
 * A control page precedes each datagram, and each write to a stream that passes descriptors.
 * Descriptors that are in flight in a cycle are never closed. */
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/fs/file.h"
#include "sim/process/preload/net/socket.h"

#include <sys/poll.h>

#define RIGHTS_MAX      253 /* SCM_MAX_FD */
#define MESSAGE_CHARGE  768 /* of the send buffer per datagram, like the size of an sk_buff */
#define DATAGRAM_MARGIN 32
#define AUTO_DIGITS     5
#define PATH_OFFSET     offsetof(struct sockaddr_un, sun_path)
#define WRITABLE        (POLLOUT | POLLWRNORM | POLLWRBAND)

/* The contents of a control page. */
struct message {
    uint32_t size;             /* bytes of data that belong to it */
    struct shm_identity owner; /* the process that sent it */
    bool is_claimed;           /* SCM_CREDENTIALS has named another user or group */
    int64_t date_ns;           /* CLOCK_REALTIME when it was queued */
    struct shm_unix_name sender;
    uint32_t right_count;
    uint16_t rights[RIGHTS_MAX]; /* descriptions; the message holds a reference to each */
};
static_assert(sizeof(struct message) <= SHM_PAGE, "a message fits in a page");

static struct shm_socket *peer_of(const struct shm_socket *socket)
{
    SHM_ASSERT(socket->family == AF_UNIX);
    return socket->local.peer != 0 ? socket_at(socket->local.peer) : NULL;
}

/* NULL: the page has data, or there is no page. */
static struct message *message_at(uint32_t page)
{
    /* NOLINTNEXTLINE(clang-analyzer-core.NullDereference): shm is set in every handler */
    return page != 0 && shm->net.page[page].kind == PAGE_CONTROL ? (void *)shm->net.data[page]
                                                                 : NULL;
}

static void release(struct shm_socket *socket)
{
    if (socket->state == SOCKET_CLOSED && socket->local.holders == 0) {
        SHM_ASSERT(socket->local.peer == 0 && socket->description == 0);
        shm_socket_free(shm, socket_index(socket));
    }
}

static void drop_holder(struct shm_socket *socket)
{
    SHM_ASSERT(socket->local.holders > 0);
    socket->local.holders--;
    release(socket);
}

/* `peer` may be NULL. */
static void set_peer(struct shm_socket *socket, struct shm_socket *peer)
{
    SHM_ASSERT(peer == NULL || (peer->state != SOCKET_FREE && peer->type == socket->type));
    struct shm_socket *old = peer_of(socket);
    socket->local.peer = peer != NULL ? socket_index(peer) : 0;
    if (peer != NULL) {
        peer->local.holders++;
    }
    if (old != NULL) {
        drop_holder(old);
    }
}

/* --------------------------------------------------------------------------------------- names */

/* A path includes its final NUL if that fits. An abstract name begins with a NUL. */
static long parse_name(const struct socket_address *address, struct shm_unix_name *name)
{
    if (address->size <= PATH_OFFSET || address->size > sizeof(address->local) ||
        address->family != AF_UNIX) {
        return -EINVAL;
    }
    const size_t size = address->size - PATH_OFFSET;
    const char *text = address->local.sun_path;
    memset(name, 0, sizeof(*name));
    name->size = (uint32_t)(text[0] == '\0' ? size : strnlen(text, size));
    memcpy(name->text, text, name->size);
    return 0;
}

static void show_name(const struct shm_unix_name *name, struct socket_address *address)
{
    SHM_ASSERT(name->size <= SHM_UNIX_NAME);
    const bool is_path = name->size > 0 && name->text[0] != '\0';
    memset(address, 0, sizeof(*address));
    address->family = AF_UNIX;
    memcpy(address->local.sun_path, name->text, name->size);
    address->size = (socklen_t)(PATH_OFFSET + name->size + (is_path ? 1 : 0));
}

/* Calls file_make_socket or file_find_socket. -EXDEV: the name is no file of the node. */
static long use_file(long (*use)(const char *path, uint64_t *inode),
                     const struct shm_unix_name *name, uint64_t *file)
{
    char path[SHM_UNIX_NAME + 1] = "";
    memcpy(path, name->text, name->size);
    *file = 0;
    return path[0] == '\0' ? -EXDEV : use(path, file);
}

/* Each type of socket has its own abstract names. */
static struct shm_socket *find_bound(const struct shm_unix_name *name, uint64_t file, uint32_t type)
{
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        struct shm_socket *socket = socket_at(i);
        const struct shm_unix *local = &socket->local;
        if (socket->state != SOCKET_FREE && socket->family == AF_UNIX && local->is_bound &&
            local->file == file && (name->text[0] != '\0' || socket->type == type) &&
            (file != 0 || memcmp(&local->name, name, sizeof(*name)) == 0)) {
            return socket;
        }
    }
    return NULL;
}

static long find_target(const struct shm_socket *socket, const struct socket_address *address,
                        struct shm_socket **target)
{
    struct shm_unix_name name;
    uint64_t file = 0;
    long error = parse_name(address, &name);
    error = error != 0 ? error : use_file(file_find_socket, &name, &file);
    if (error != 0 && error != -EXDEV) {
        return error;
    }
    *target = find_bound(&name, file, socket->type);
    if (*target == NULL && shm->hosts.has_siblings && (file != 0 || name.text[0] == '\0')) {
        const struct shm_unix_target wanted = {file, socket->type, name};
        outbox_add(&(struct shm_record){.kind = RECORD_UNIX, .size = sizeof(wanted)}, &wanted);
        scheduler_flush_outbox();
        *target = find_bound(&name, file, socket->type);
    }
    if (*target == NULL) {
        return file == 0 && name.text[0] != '\0' ? -ENOENT : -ECONNREFUSED;
    }
    return (*target)->type == socket->type ? 0 : -EPROTOTYPE;
}

static void bind_automatically(struct shm_socket *socket)
{
    struct shm_unix_name name = {.size = 1 + AUTO_DIGITS};
    if (socket->local.name.size != 0) {
        return;
    }
    do {
        const uint32_t number = shm->net.ports_chosen++;
        for (uint32_t i = 0; i < AUTO_DIGITS; i++) {
            name.text[AUTO_DIGITS - i] = "0123456789abcdef"[number >> 4 * i & 15];
        }
    } while (find_bound(&name, 0, socket->type) != NULL);
    socket->local.name = name;
    socket->local.is_bound = true;
}

/* A socket with SO_PASSCRED gets a name when it connects or sends a datagram. */
static void bind_for_credentials(struct shm_socket *socket)
{
    if (socket->options.value[SOCKET_PASS_CREDENTIALS] != 0) {
        bind_automatically(socket);
    }
}

static long bind_unix(struct shm_socket *socket, const struct socket_address *address)
{
    struct shm_unix_name name;
    uint64_t file = 0;
    if (address->size == PATH_OFFSET && address->family == AF_UNIX) {
        bind_automatically(socket);
        return 0;
    }
    long error = parse_name(address, &name);
    if (error != 0) {
        return error;
    }
    if (socket->local.name.size != 0) { /* a path that exists takes precedence */
        error = use_file(file_find_socket, &name, &file);
        const bool exists = error == -EXDEV ? find_bound(&name, 0, socket->type) != NULL
                                            : error == 0 || error == -ECONNREFUSED;
        return exists && name.text[0] != '\0' ? -EADDRINUSE : -EINVAL;
    }
    error = use_file(file_make_socket, &name, &file);
    if (error == -EXDEV) {
        error = find_bound(&name, 0, socket->type) != NULL ? -EADDRINUSE : 0;
    }
    if (error == 0) {
        socket->local.name = name;
        socket->local.file = file;
        socket->local.is_bound = true;
    }
    return error == -EEXIST ? -EADDRINUSE : error;
}

static long name_unix(const struct shm_socket *socket, bool of_peer, struct socket_address *address)
{
    const struct shm_socket *named = of_peer ? peer_of(socket) : socket;
    if (named == NULL) {
        return -ENOTCONN;
    }
    show_name(&named->local.name, address);
    return 0;
}

/* --------------------------------------------------------------------------------- connections */

static struct shm_identity own_identity(void)
{
    return (struct shm_identity){task_pid(process_self()), credentials_effective(process_self())};
}

static struct ucred ucred_of(struct shm_identity identity)
{
    SHM_ASSERT(identity.pid != 0);
    return (struct ucred){identity.pid != SHM_OTHER_PID ? identity.pid : 0,
                          identity.credentials.user, identity.credentials.group};
}

void unix_pair(struct shm_socket *first, struct shm_socket *second)
{
    SHM_ASSERT(first != second && first->state == SOCKET_IDLE && second->state == SOCKET_IDLE);
    set_peer(first, second);
    set_peer(second, first);
    first->state = second->state = SOCKET_OPEN;
    first->local.owner = first->local.peer_owner = own_identity();
    second->local.owner = second->local.peer_owner = own_identity();
}

struct ucred unix_peer_credentials(const struct shm_socket *socket)
{
    SHM_ASSERT(socket->family == AF_UNIX);
    return socket->local.peer_owner.pid != 0 ? ucred_of(socket->local.peer_owner)
                                             : (struct ucred){0, (uid_t)-1, (gid_t)-1};
}

static long listen_unix(struct shm_socket *socket)
{
    if (socket->type == SOCK_DGRAM) {
        return -EOPNOTSUPP;
    }
    if (socket->local.name.size == 0 || socket->state == SOCKET_OPEN) {
        return -EINVAL;
    }
    socket->state = SOCKET_LISTENING;
    socket->local.owner = socket->local.peer_owner = own_identity();
    shm_wake(shm, socket->description);
    return 0;
}

static void discard_queue(struct shm_socket *socket);

/* A datagram socket that leaves its peer loses unread data. If the peer is connected to it, the
 * peer learns of the loss. `target` may be NULL. */
static void change_peer(struct shm_socket *socket, struct shm_socket *target)
{
    SHM_ASSERT(socket->type == SOCK_DGRAM);
    struct shm_socket *old = peer_of(socket);
    const bool loses_data = old != NULL && old != target && socket->queue.first != 0;
    if (loses_data && old != socket && old->state != SOCKET_CLOSED && peer_of(old) == socket) {
        old->error = ECONNRESET;
        shm_notify(shm, old->description, SHM_ALL_EVENTS);
    }
    set_peer(socket, target);
    socket->state = target != NULL ? SOCKET_OPEN : SOCKET_IDLE;
    if (loses_data) {
        discard_queue(socket);
    }
}

static long connect_datagrams(struct shm_socket *socket, const struct socket_address *address)
{
    struct shm_socket *target = NULL;
    const bool dissolves = address->size >= sizeof(address->family) && address->family == AF_UNSPEC;
    const long error = dissolves ? 0 : find_target(socket, address, &target);
    if (error != 0) {
        return error;
    }
    if (target != NULL && peer_of(target) != NULL && peer_of(target) != socket) {
        return -EPERM;
    }
    change_peer(socket, target);
    return 0;
}

/* Returns 0 when a listener with this address has room in its accept queue. */
static long await_listener(const struct shm_socket *socket, const struct socket_address *address,
                           int64_t until_ns, struct shm_socket **listener)
{
    for (long error = 0;; error = socket_wait(*listener, until_ns)) {
        const long missing = find_target(socket, address, listener);
        if (missing != 0 || (*listener)->state != SOCKET_LISTENING || (*listener)->is_ended) {
            return missing != 0 ? missing : -ECONNREFUSED;
        }
        if ((*listener)->backlog_count <= (*listener)->backlog_max) {
            return 0;
        }
        if (error != 0) {
            return error;
        }
    }
}

static long connect_unix(struct shm_socket *socket, const struct socket_address *address,
                         int64_t until_ns)
{
    struct shm_socket *listener = NULL;
    if (address->size > PATH_OFFSET && address->family == AF_UNIX) {
        bind_for_credentials(socket);
    }
    if (socket->type == SOCK_DGRAM) {
        return connect_datagrams(socket, address);
    }
    const long error = await_listener(socket, address, until_ns, &listener);
    if (error != 0 || socket->state != SOCKET_IDLE) {
        return error != 0 ? error : socket->state == SOCKET_OPEN ? -EISCONN : -EINVAL;
    }
    const uint32_t index = shm_socket_new(shm, AF_UNIX, socket->type);
    if (index == 0) {
        return -ENFILE;
    }
    struct shm_socket *accepted = socket_at(index);
    socket_options_init(accepted);
    accepted->options.value[SOCKET_PASS_CREDENTIALS] =
        listener->options.value[SOCKET_PASS_CREDENTIALS];
    unix_pair(socket, accepted);
    accepted->local.name = listener->local.name;
    accepted->local.is_proxy = listener->local.is_proxy;
    accepted->local.owner = socket->local.peer_owner = listener->local.owner;
    shm_backlog_push(shm, listener, index);
    return 0;
}

static long shutdown_unix(struct shm_socket *socket, int how)
{
    struct shm_socket *peer = peer_of(socket);
    socket->is_ended = socket->is_ended || how != SHUT_WR;
    socket->is_shut = socket->is_shut || how != SHUT_RD;
    shm_notify(shm, socket->description, SHM_ALL_EVENTS);
    if (peer != NULL && socket->type != SOCK_DGRAM) {
        peer->is_ended = peer->is_ended || how != SHUT_RD;
        peer->is_shut = peer->is_shut || how != SHUT_WR;
        shm_notify(shm, peer->description, SHM_ALL_EVENTS);
    }
    return 0;
}

/* --------------------------------------------------------------------------- buffer accounting */

static size_t charge_of(const struct shm_socket *receiver)
{
    return receiver->queue.size + (size_t)receiver->local.messages * MESSAGE_CHARGE;
}

static size_t send_buffer_of(const struct shm_socket *socket)
{
    return (size_t)socket->options.value[SOCKET_SEND_BUFFER];
}

static bool is_writable(const struct shm_socket *socket)
{
    const struct shm_socket *peer = peer_of(socket);
    return socket->state != SOCKET_LISTENING &&
           (peer == NULL || 4 * charge_of(peer) <= send_buffer_of(socket));
}

/* Tells the senders to a socket that it has more room. A sender of datagrams waits on the
 * description of the receiver, because it need not be connected. */
static void notify_senders(const struct shm_socket *receiver)
{
    const struct shm_socket *peer = peer_of(receiver);
    if (peer != NULL && is_writable(peer)) {
        shm_notify(shm, peer->description, WRITABLE);
    }
    if (receiver->type != SOCK_DGRAM) {
        return;
    }
    shm_wake(shm, receiver->description);
    for (uint32_t i = 1; peer == NULL && receiver->local.holders > 0 && i <= shm->net.socket_end;
         i++) {
        const struct shm_socket *sender = socket_at(i);
        if (sender->state == SOCKET_OPEN && sender->family == AF_UNIX &&
            peer_of(sender) == receiver && is_writable(sender)) {
            shm_notify(shm, sender->description, WRITABLE);
        }
    }
}

/* ------------------------------------------------------------------------------ ancillary data */

static void drop_rights(struct message *message)
{
    SHM_ASSERT(message->right_count <= RIGHTS_MAX);
    while (message->right_count > 0) {
        fd_unref(&shm->net.fd.description[message->rights[--message->right_count]]);
    }
}

/* A message has the sender's real ids, but SO_PEERCRED has the effective ones. */
static struct shm_identity sender_identity(void)
{
    const struct shm_user *user = &own_process()->user;
    return (struct shm_identity){own_process()->pid, {user->users.real, user->groups.real}};
}

/* Another process id would need CAP_SYS_ADMIN. */
static long claim_credentials(const uint8_t *data, struct message *message)
{
    const struct ucred own = ucred_of(sender_identity());
    struct ucred claimed;
    memcpy(&claimed, data, sizeof(claimed));
    if (claimed.uid == (uid_t)-1 || claimed.gid == (gid_t)-1) {
        return -EINVAL;
    }
    if (claimed.pid != own.pid ||
        !credentials_may_claim((struct credentials){claimed.uid, claimed.gid})) {
        return -EPERM;
    }
    message->owner.credentials = (struct credentials){claimed.uid, claimed.gid};
    message->is_claimed = memcmp(&claimed, &own, sizeof(own)) != 0;
    return 0;
}

/* Fills `message` with the credentials and descriptions that the call passes. It takes no
 * references. */
static long parse_control(const struct socket_call *call, struct message *message)
{
    message->owner = sender_identity();
    message->is_claimed = false;
    message->right_count = 0;
    for (size_t at = 0; at + sizeof(struct cmsghdr) <= call->control_size;) {
        struct cmsghdr header;
        memcpy(&header, call->control + at, sizeof(header));
        if (header.cmsg_len < sizeof(header) || header.cmsg_len > call->control_size - at) {
            return -EINVAL;
        }
        const size_t size = header.cmsg_len - sizeof(header);
        const bool has_rights = header.cmsg_level == SOL_SOCKET && header.cmsg_type == SCM_RIGHTS;
        if (header.cmsg_level == SOL_SOCKET &&
            (has_rights ? message->right_count + size / sizeof(int) > RIGHTS_MAX
                        : header.cmsg_type != SCM_CREDENTIALS || size != sizeof(struct ucred))) {
            return -EINVAL;
        }
        const long error = header.cmsg_level == SOL_SOCKET && !has_rights
                               ? claim_credentials(call->control + at + sizeof(header), message)
                               : 0;
        if (error != 0) {
            return error;
        }
        for (size_t i = 0; has_rights && i < size / sizeof(int); i++) {
            int file = -1;
            memcpy(&file, call->control + at + sizeof(header) + i * sizeof(file), sizeof(file));
            const struct shm_description *description = fd_peek(file);
            if (description == NULL) {
                return fd_is_open(file) ? outbox_refuse(REFUSAL_UNSUPPORTED,
                                                        "SCM_RIGHTS with a file of the host", EPERM)
                                        : -EBADF;
            }
            message->rights[message->right_count++] = (uint16_t)fd_index(description);
        }
        at += CMSG_ALIGN(header.cmsg_len);
    }
    return 0;
}

/* Gives the caller the sender's credentials, and descriptors for the rights that fit. */
static void deliver_control(const struct shm_socket *socket, struct socket_call *call,
                            const struct message *message)
{
    int files[RIGHTS_MAX];
    size_t count = 0;
    if (socket->options.value[SOCKET_PASS_CREDENTIALS] != 0) {
        const struct ucred sender =
            ucred_of(message != NULL ? message->owner : peer_of(socket)->local.owner);
        socket_add_control(call, (struct control_type){SOL_SOCKET, SCM_CREDENTIALS}, &sender,
                           sizeof(sender));
    }
    if (message == NULL) {
        return;
    }
    for (; count < message->right_count &&
           CMSG_LEN((count + 1) * sizeof(int)) <= call->control_size - call->control_used;
         count++) {
        files[count] = (int)fd_install(&shm->net.fd.description[message->rights[count]],
                                       (call->flags & MSG_CMSG_CLOEXEC) != 0);
        if (files[count] < 0) {
            break;
        }
    }
    call->result_flags |= count < message->right_count ? MSG_CTRUNC : 0;
    if (count > 0) {
        socket_add_control(call, (struct control_type){SOL_SOCKET, SCM_RIGHTS}, files,
                           count * sizeof(int));
    }
}

/* ---------------------------------------------------------------------------------------- send */

/* Appends data to the queue of `receiver`, behind a control page if there is a `message`. */
static void enqueue(struct shm_socket *receiver, const struct message *message,
                    struct queue_span span)
{
    SHM_ASSERT(receiver->state != SOCKET_FREE &&
               (message != NULL || receiver->type == SOCK_STREAM));
    const uint32_t page = message != NULL ? shm_queue_grow(shm, &receiver->queue, PAGE_CONTROL) : 0;
    if (page != 0) {
        *message_at(page) = *message;
        message_at(page)->size = (uint32_t)span.size;
        message_at(page)->date_ns = shm->now_ns + shm->date_ns;
        receiver->local.messages++;
        for (uint32_t i = 0; i < message->right_count; i++) {
            fd_ref(&shm->net.fd.description[message->rights[i]]);
        }
    }
    queue_write(&receiver->queue, span);
    shm_notify(shm, receiver->description, POLLIN | POLLRDNORM);
}

/* The rights are parsed again after each wait, because another thread may have closed them. */
static long send_stream(struct shm_socket *socket, const struct socket_call *call,
                        struct message *message)
{
    struct shm_socket *peer = peer_of(socket);
    size_t done = 0;
    long error = 0;
    if (call->address != NULL || peer == NULL) {
        return call->address == NULL ? -ENOTCONN : peer != NULL ? -EISCONN : -EOPNOTSUPP;
    }
    if (peer->local.is_proxy && (message->right_count > 0 || message->is_claimed)) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "ancillary data for another container",
                             EOPNOTSUPP);
    }
    while (!socket->is_shut && !peer->is_ended && done < call->io.size) {
        if (charge_of(peer) < send_buffer_of(socket)) {
            const size_t room = send_buffer_of(socket) - charge_of(peer);
            const size_t size = call->io.size - done < room ? call->io.size - done : room;
            enqueue(peer,
                    done == 0 && (message->right_count > 0 || message->is_claimed) ? message : NULL,
                    (struct queue_span){&call->io, done, size});
            done += size;
        } else if (error != 0) {
            return done > 0 ? (long)done : error;
        } else {
            error = socket_wait(socket, call->until_ns);
            const long invalid = done == 0 ? parse_control(call, message) : 0;
            if (invalid != 0) {
                return invalid;
            }
        }
    }
    const bool is_broken = socket->is_shut || done < call->io.size;
    return done > 0 || !is_broken ? (long)done : socket_broken_pipe(call);
}

static long find_receiver(struct shm_socket *socket, const struct socket_call *call,
                          struct shm_socket **receiver)
{
    const bool is_datagram = socket->type == SOCK_DGRAM;
    *receiver = peer_of(socket);
    const long error = is_datagram && call->address != NULL && socket->error == 0
                           ? find_target(socket, call->address, receiver)
                           : socket_take_error(socket);
    if (error != 0 || *receiver == NULL) {
        return error != 0 ? error : -ENOTCONN;
    }
    if (call->io.size > send_buffer_of(socket) - DATAGRAM_MARGIN) {
        return -EMSGSIZE;
    }
    if (is_datagram && !socket->is_shut && (*receiver)->state == SOCKET_CLOSED) {
        change_peer(socket, NULL);
        return -ECONNREFUSED;
    }
    if (!socket->is_shut && peer_of(*receiver) != NULL && peer_of(*receiver) != socket) {
        return -EPERM;
    }
    return socket->is_shut || (*receiver)->is_ended ? -EPIPE : 0;
}

static long send_datagram(struct shm_socket *socket, const struct socket_call *call,
                          struct message *message)
{
    struct shm_socket *receiver = NULL;
    for (long error = 0;;) {
        long refusal = find_receiver(socket, call, &receiver);
        refusal = refusal != 0 ? refusal : parse_control(call, message);
        if (refusal != 0) {
            return refusal;
        }
        if (charge_of(receiver) < send_buffer_of(socket)) {
            break;
        }
        if (error != 0) {
            return error;
        }
        error = socket_wait(socket->type == SOCK_DGRAM ? receiver : socket, call->until_ns);
    }
    enqueue(receiver, message, (struct queue_span){&call->io, 0, call->io.size});
    return (long)call->io.size;
}

static long send_unix(struct shm_socket *socket, const struct socket_call *call)
{
    struct message message;
    const long error = parse_control(call, &message);
    if (error != 0) {
        return error;
    }
    const bool is_usable = socket->state == SOCKET_OPEN && socket->error == 0;
    if (socket->type == SOCK_DGRAM ? call->address == NULL || call->address->size > PATH_OFFSET
                                   : socket->type == SOCK_SEQPACKET && is_usable) {
        bind_for_credentials(socket);
    }
    message.sender = socket->local.name;
    return socket->type == SOCK_STREAM ? send_stream(socket, call, &message)
                                       : send_datagram(socket, call, &message);
}

/* ------------------------------------------------------------------------------------- receive */

/* Copies data from `*page` on. Unless the call peeks, that is the first page, and it consumes. */
static size_t copy_data(struct shm_socket *socket, const struct socket_call *call, uint32_t *page,
                        struct queue_span span)
{
    if ((call->flags & MSG_PEEK) != 0) {
        return queue_peek(page, span);
    }
    const size_t got = queue_read(&socket->queue, span);
    *page = socket->queue.first;
    return got;
}

/* Receives the message at `page`, behind `done` bytes of the call. Returns the bytes copied. */
static size_t take_message(struct shm_socket *socket, struct socket_call *call, uint32_t page,
                           size_t done)
{
    SHM_ASSERT(message_at(page) != NULL && socket->local.messages > 0);
    struct message message = *message_at(page);
    const bool consumes = (call->flags & MSG_PEEK) == 0;
    const size_t size = call->io.size - done < message.size ? call->io.size - done : message.size;
    page = shm->net.page[page].next;
    /* The queue changes only after the copy, which faults if the buffer is invalid. */
    const size_t got = queue_peek(&page, (struct queue_span){&call->io, done, size});
    const bool is_truncated = socket->type != SOCK_STREAM && got < message.size;
    call->result_flags |= is_truncated ? MSG_TRUNC : 0;
    if (consumes) {
        shm_queue_pop(shm, &socket->queue);
        socket->local.messages--;
        queue_read(&socket->queue, (struct queue_span){NULL, 0, is_truncated ? message.size : got});
    }
    if (socket->type != SOCK_DGRAM) { /* the peer may have bound a name since */
        message.sender = peer_of(socket)->local.name;
    }
    if (call->address != NULL && message.sender.size > 0) {
        show_name(&message.sender, call->address);
    }
    if (socket->type != SOCK_STREAM) {
        socket_add_timestamp(socket, call, message.date_ns);
    }
    deliver_control(socket, call, &message);
    if (consumes) {
        notify_senders(socket);
        drop_rights(&message);
    }
    return got;
}

static long receive_stream(struct shm_socket *socket, struct socket_call *call)
{
    SHM_ASSERT(socket->state == SOCKET_OPEN && peer_of(socket) != NULL);
    const bool peeks = (call->flags & MSG_PEEK) != 0;
    const size_t target = peeks ? 1 : socket_receive_target(socket, call);
    size_t done = 0;
    for (long error = 0;; error = socket_wait(socket, call->until_ns)) {
        uint32_t page = socket->queue.first;
        const size_t got = copy_data(socket, call, &page,
                                     (struct queue_span){&call->io, done, call->io.size - done});
        done += got;
        if (message_at(page) != NULL && (done < call->io.size || done == 0)) {
            return (long)(done + take_message(socket, call, page, done));
        }
        if (got > 0 && !peeks) {
            notify_senders(socket);
        }
        if (done >= target || (call->io.size == 0 && page != 0) ||
            (done > 0 && (socket->is_ended || error != 0))) {
            if (done > 0 && done < target) {
                socket_take_error(socket); /* Linux drops it after a partial receive */
            }
            break;
        }
        if (socket->is_ended || error != 0) {
            deliver_control(socket, call, NULL);
            return socket->is_ended ? socket_take_error(socket) : error;
        }
    }
    if (call->address != NULL && peer_of(socket)->local.name.size > 0) {
        show_name(&peer_of(socket)->local.name, call->address);
    }
    deliver_control(socket, call, NULL);
    return (long)done;
}

static long receive_datagram(struct shm_socket *socket, struct socket_call *call)
{
    for (long error = 0; socket->queue.first == 0 || socket->error != 0;
         error = socket_wait(socket, call->until_ns)) {
        if (socket->error != 0) {
            return socket_take_error(socket);
        }
        if (socket->is_ended && (socket->type == SOCK_SEQPACKET || call->until_ns != 0)) {
            return 0;
        }
        if (error != 0) {
            return error;
        }
    }
    const uint32_t size = message_at(socket->queue.first)->size;
    const size_t got = take_message(socket, call, socket->queue.first, 0);
    return (call->flags & MSG_TRUNC) != 0 ? (long)size : (long)got;
}

static long receive_unix(struct shm_socket *socket, struct socket_call *call)
{
    if (socket->type != SOCK_DGRAM && socket->state != SOCKET_OPEN) {
        return socket->type == SOCK_STREAM ? -EINVAL : -ENOTCONN;
    }
    return socket->type == SOCK_STREAM ? receive_stream(socket, call)
                                       : receive_datagram(socket, call);
}

/* ------------------------------------------------------------------------------ poll and close */

static uint32_t poll_unix(const struct shm_socket *socket)
{
    const bool is_unconnected = socket->state == SOCKET_IDLE && socket->type != SOCK_DGRAM;
    uint32_t events = socket->error != 0 ? POLLERR : 0;
    events |= is_unconnected || (socket->is_ended && socket->is_shut) ? POLLHUP : 0;
    events |= socket->is_ended ? POLLIN | POLLRDNORM | POLLRDHUP : 0;
    events |= socket->queue.first != 0 || socket->backlog_count > 0 ? POLLIN | POLLRDNORM : 0;
    return events | (is_writable(socket) ? WRITABLE : 0);
}

static long queued_unix(const struct shm_socket *socket, bool is_output)
{
    if (is_output) {
        return peer_of(socket) != NULL ? (long)charge_of(peer_of(socket)) : 0;
    }
    const struct message *first = message_at(socket->queue.first);
    return socket->type == SOCK_DGRAM && first != NULL ? first->size : shm_unread(socket);
}

static void discard_queue(struct shm_socket *socket)
{
    while (socket->queue.first != 0) {
        struct message *message = message_at(socket->queue.first);
        if (message != NULL) {
            drop_rights(message);
        }
        shm_queue_pop(shm, &socket->queue);
    }
    socket->local.messages = 0;
    notify_senders(socket);
}

/* Closes a socket that does not listen. With `resets`, its peer gets ECONNRESET. */
static void close_one(struct shm_socket *socket, bool resets)
{
    SHM_ASSERT(socket->state != SOCKET_CLOSED && socket->backlog_count == 0);
    struct shm_socket *peer = peer_of(socket);
    socket->state = SOCKET_CLOSED;
    socket->local.is_bound = false;
    socket->local.holders++; /* closing the rights below may close its peer */
    if (peer != NULL && socket->type != SOCK_DGRAM) {
        peer->is_ended = peer->is_shut = true;
        peer->error = resets ? ECONNRESET : peer->error;
        shm_notify(shm, peer->description, SHM_ALL_EVENTS);
    }
    discard_queue(socket);
    set_peer(socket, NULL);
    drop_holder(socket);
}

static void close_unix(struct shm_socket *socket)
{
    for (uint32_t i = shm_backlog_pop(shm, socket); i != 0; i = shm_backlog_pop(shm, socket)) {
        close_one(socket_at(i), true);
    }
    close_one(socket, socket->queue.first != 0);
}

const struct socket_methods unix_methods = {.bind = bind_unix,
                                            .listen = listen_unix,
                                            .connect = connect_unix,
                                            .name = name_unix,
                                            .shutdown = shutdown_unix,
                                            .send = send_unix,
                                            .receive = receive_unix,
                                            .poll = poll_unix,
                                            .queued = queued_unix,
                                            .close = close_unix};
