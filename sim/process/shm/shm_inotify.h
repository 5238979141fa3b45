/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * inotify(7) instances and their watches in the shared memory (shm.h). The node's kernel adds and
 * removes watches, and reads events. squall queues the events of the node's file systems. */
#ifndef SQUALL_PROCESS_SHM_INOTIFY_H
#define SQUALL_PROCESS_SHM_INOTIFY_H

#include "sim/process/shm/shm_net.h"

#define SHM_INOTIFY_INSTANCES 128
#define SHM_INOTIFY_WATCHES   8192
#define SHM_INOTIFY_EVENTS    16384 /* unread events of an instance */

/* A struct inotify_event with room for its name. */
struct shm_inotify_event {
    int32_t watch;
    uint32_t mask;
    uint32_t cookie;
    uint32_t length; /* of the name, with its padding */
    char name[256];
};

#define SHM_INOTIFY_HEADER 16 /* bytes before the name */

struct shm_inotify_instance {
    uint32_t description; /* 0: the entry is free */
    int32_t last_watch;
    uint32_t events;
    bool has_overflow; /* IN_Q_OVERFLOW is in the queue */
    struct shm_queue queue;
    struct shm_inotify_event newest;
};

struct shm_watch {
    int32_t id; /* the watch descriptor; 0: the entry is free */
    uint32_t instance;
    uint32_t mask;
    uint64_t device; /* 0: a file system of the node, whose inode numbers are unique */
    uint64_t inode;
};

struct shm_inotify {
    uint32_t watch_end; /* higher entries are free */
    struct shm_inotify_instance instance[SHM_INOTIFY_INSTANCES];
    struct shm_watch watch[SHM_INOTIFY_WATCHES];
};

struct shm;

/* Queues an event for a watch. It sets the watch descriptor and the length. */
void shm_inotify_queue(struct shm *shm, const struct shm_watch *watch,
                       struct shm_inotify_event event);
/* Frees a watch, and queues IN_IGNORED. */
void shm_inotify_remove(struct shm *shm, struct shm_watch *watch);

#endif
