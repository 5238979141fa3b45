/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state of sockets that both squall and the program change. It runs inside system call
 * handlers, so it neither allocates nor makes system calls.
 *
 * epoll works as in Linux (fs/eventpoll.c): a change of a description puts its watchers on the
 * ready lists of their instances, and epoll_wait polls only the entries of that list. */
#include "sim/process/shm/shm_socket.h"

#include <sys/epoll.h>
#include <sys/socket.h>

#define FIRST_INODE 10000 /* netstat ignores sockets whose inode has one digit */

/* ----------------------------------------------------------------------------------- readiness */

void shm_wake(struct shm *shm, uint32_t description)
{
    const uint64_t bit = shm_wait_bit(description);
    for (uint32_t i = 0; i < shm->threads; i++) {
        if ((shm->net.fd.waits[i] & bit) != 0) {
            shm->thread[i].was_woken = 1;
        }
    }
}

void shm_list_ready(struct shm *shm, uint32_t interest)
{
    struct shm_fd *fd = &shm->net.fd;
    struct shm_interest *entry = &fd->interest[interest];
    uint64_t *list = fd->description[entry->epoll].state;
    SHM_ASSERT(fd->description[entry->epoll].kind == FD_EPOLL);
    if (entry->is_listed != 0) {
        return;
    }
    entry->is_listed = 1;
    entry->next_ready = 0;
    if (list[EPOLL_FIRST] == 0) {
        list[EPOLL_FIRST] = interest;
    } else {
        fd->interest[list[EPOLL_LAST]].next_ready = interest;
    }
    list[EPOLL_LAST] = interest;
}

/* NOLINTNEXTLINE(misc-no-recursion): epoll_ctl limits the nesting and rejects cycles */
void shm_notify(struct shm *shm, uint32_t description, uint32_t events)
{
    const struct shm_fd *fd = &shm->net.fd;
    SHM_ASSERT(description < SHM_DESCRIPTIONS);
    if (description == 0) {
        return;
    }
    shm_wake(shm, description);
    for (uint32_t i = fd->description[description].watchers; i != 0;
         i = fd->interest[i].next_watcher) {
        if ((fd->interest[i].events & events) != 0) {
            shm_list_ready(shm, i);
            shm_notify(shm, fd->interest[i].epoll, EPOLLIN | EPOLLRDNORM);
        }
    }
}

/* -------------------------------------------------------------------------------------- queues */

uint32_t shm_queue_grow(struct shm *shm, struct shm_queue *queue, enum shm_page_kind kind)
{
    SHM_ASSERT((queue->first == 0) == (queue->pages == 0));
    struct shm_net *net = &shm->net;
    uint32_t index = net->page_free;
    if (index != 0) {
        net->page_free = net->page[index].next;
    } else if (net->page_end + 1 < SHM_PAGES) {
        index = ++net->page_end;
    } else {
        shm->lacks_pages = true;
        return 0;
    }
    net->page[index] = (struct shm_page){.kind = (uint32_t)kind};
    if (queue->first == 0) {
        queue->first = index;
    } else {
        net->page[queue->last].next = index;
    }
    queue->last = index;
    queue->pages++;
    net->pages_used++;
    return index;
}

void shm_queue_pop(struct shm *shm, struct shm_queue *queue)
{
    const uint32_t index = queue->first;
    SHM_ASSERT(index != 0 && index < SHM_PAGES);
    struct shm_page *page = &shm->net.page[index];
    SHM_ASSERT(page->start <= page->end && page->end - page->start <= queue->size);
    queue->first = page->next;
    queue->size -= page->end - page->start;
    queue->pages--;
    shm->net.pages_used--;
    SHM_ASSERT(queue->first != 0 || (queue->size == 0 && queue->pages == 0));
    page->next = shm->net.page_free;
    shm->net.page_free = index;
}

void shm_queue_truncate(struct shm *shm, struct shm_queue *queue, uint32_t size)
{
    SHM_ASSERT(size <= queue->size);
    struct shm_queue rest = *queue;
    *queue = (struct shm_queue){.first = size > 0 ? rest.first : 0};
    while (queue->size < size) {
        struct shm_page *page = &shm->net.page[rest.first];
        const uint32_t held = page->end - page->start;
        const uint32_t kept = held < size - queue->size ? held : size - queue->size;
        page->end = page->start + kept;
        queue->last = rest.first;
        queue->size += kept;
        queue->pages++;
        rest.first = page->next;
        rest.size -= held;
        rest.pages--;
        page->next = queue->size < size ? page->next : 0;
    }
    while (rest.first != 0) {
        shm_queue_pop(shm, &rest);
    }
}

uint32_t shm_queue_extend(struct shm *shm, struct shm_queue *queue, size_t size, uint8_t **data)
{
    const struct shm_page *last = &shm->net.page[queue->last];
    const bool has_room = queue->first != 0 && last->kind == PAGE_DATA && last->end < SHM_PAGE;
    const uint32_t index = has_room ? queue->last : shm_queue_grow(shm, queue, PAGE_DATA);
    if (index == 0) {
        return 0;
    }
    struct shm_page *page = &shm->net.page[index];
    const uint32_t count = size < SHM_PAGE - page->end ? (uint32_t)size : SHM_PAGE - page->end;
    *data = shm->net.data[index] + page->end;
    page->end += count;
    queue->size += count;
    return count;
}

bool shm_queue_append(struct shm *shm, struct shm_queue *queue, const void *data, uint32_t size)
{
    for (uint32_t done = 0; done < size;) {
        uint8_t *room = NULL;
        const uint32_t count = shm_queue_extend(shm, queue, size - done, &room);
        if (count == 0) {
            return false;
        }
        memcpy(room, (const uint8_t *)data + done, count);
        done += count;
    }
    return true;
}

/* ------------------------------------------------------------------------------------- sockets */

uint32_t shm_socket_new(struct shm *shm, uint32_t family, uint32_t type)
{
    struct shm_net *net = &shm->net;
    uint32_t index = net->socket_free;
    if (index != 0) {
        net->socket_free = net->socket[index].next;
    } else if (net->socket_end + 1 < SHM_SOCKETS) {
        index = ++net->socket_end;
    } else {
        shm->lacks_files = true;
        return 0;
    }
    struct shm_socket *socket = &net->socket[index];
    SHM_ASSERT(socket->state == SOCKET_FREE);
    memset(socket, 0, sizeof(*socket));
    socket->state = SOCKET_IDLE;
    socket->family = family;
    socket->type = type;
    socket->inode = FIRST_INODE + net->inodes++;
    return index;
}

void shm_socket_free(struct shm *shm, uint32_t index)
{
    SHM_ASSERT(index != 0 && index < SHM_SOCKETS);
    struct shm_socket *socket = &shm->net.socket[index];
    SHM_ASSERT(socket->state != SOCKET_FREE);
    SHM_ASSERT(socket->backlog_count == 0);
    while (socket->queue.first != 0) {
        shm_queue_pop(shm, &socket->queue);
    }
    if (socket->transport != 0) {
        shm_ports_remove(&shm->ports, index);
    }
    socket->state = SOCKET_FREE;
    socket->next = shm->net.socket_free;
    shm->net.socket_free = index;
}

void shm_put_part(struct shm *shm, uint32_t index, const void *data, uint32_t size)
{
    SHM_ASSERT(index < SHM_SOCKETS);
    struct shm_socket *socket = &shm->net.socket[index];
    shm_queue_append(shm, &socket->queue, data, size);
    socket->is_held =
        shm->meter.is_on && (index == 0 || (shm_is_tcp(socket) && shm_takes_requests(socket)));
    if (!socket->is_held) {
        shm_notify(shm, socket->description, EPOLLIN | EPOLLRDNORM);
    }
}

void shm_put(struct shm *shm, uint32_t index, const void *data, uint32_t size)
{
    shm_put_part(shm, index, data, size);
    shm->net.socket[index].messages++;
}

void shm_backlog_push(struct shm *shm, struct shm_socket *listener, uint32_t index)
{
    SHM_ASSERT(listener->state == SOCKET_LISTENING && shm->net.socket[index].description == 0);
    if (shm_is_tcp(listener)) {
        shm_ports_add_socket(shm, index, true);
    }
    shm->net.socket[index].next = 0;
    if (listener->backlog_count++ == 0) {
        listener->backlog_first = index;
    } else {
        shm->net.socket[listener->backlog_last].next = index;
    }
    listener->backlog_last = index;
    shm_notify(shm, listener->description, EPOLLIN | EPOLLRDNORM);
}

uint32_t shm_backlog_pop(struct shm *shm, struct shm_socket *listener)
{
    if (listener->backlog_count == 0) {
        return 0;
    }
    const uint32_t index = listener->backlog_first;
    SHM_ASSERT(index != 0 && shm->net.socket[index].state != SOCKET_FREE);
    listener->backlog_first = shm->net.socket[index].next;
    listener->backlog_count--;
    return index;
}

bool shm_close_resets(const struct shm_socket *socket)
{
    SHM_ASSERT(shm_is_tcp(socket));
    return shm_unread(socket) > 0 ||
           (socket->options.lingers != 0 && socket->options.linger_s == 0);
}

struct shm_socket_options shm_effective_options(const struct shm *shm,
                                                const struct shm_socket *socket)
{
    const int32_t defaults[] = {[SOCKET_KEEPALIVE_IDLE_S] = shm->settings.tcp_keepalive_time,
                                [SOCKET_KEEPALIVE_INTERVAL_S] = shm->settings.tcp_keepalive_intvl,
                                [SOCKET_KEEPALIVE_PROBES] = shm->settings.tcp_keepalive_probes,
                                [SOCKET_SYN_RETRIES] = shm->settings.tcp_syn_retries};
    struct shm_socket_options options = socket->options;
    for (size_t i = 0; i < sizeof(defaults) / sizeof(defaults[0]); i++) {
        options.value[i] = options.value[i] != 0 ? options.value[i] : defaults[i];
    }
    return options;
}
