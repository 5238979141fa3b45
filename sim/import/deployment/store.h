/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Recognizes a data store from the options of its group, and reads its configuration. */
#ifndef SQUALL_IMPORT_STORE_H
#define SQUALL_IMPORT_STORE_H

#include "sim/input/yaml.h"

enum store_kind {
    STORE_NONE,
    STORE_OTHER, /* it may keep data, and squall does not speak its protocol */
    STORE_REDIS,
    STORE_POSTGRES,
    STORE_ETCD,
};

/* Absent texts are NULL. */
struct store {
    enum store_kind kind;
    const char *protocol;
    uint16_t port; /* 0: the protocol's default */
    uint16_t default_port;
    const char *user;
    const char *password;
    const char *database;
    const char *volatile_because; /* why it is not configured to keep its data */
    const char *unmounted;        /* its data directory, if the deployment mounts nothing there */
    const char *primary;          /* the host that it replicates; "": an unknown one */
    const char *pools;            /* the server to which it forwards requests */
    const char *members;          /* equal for the members of one cluster */
    bool uses_tls;                /* no other port is open to the clients */
    bool is_announced;            /* a replica reports a configured address to its primary */
    bool is_sentinel;
    bool is_server;  /* of a database or a broker, and not just a service with a volume */
    bool is_by_port; /* only its port suggests its kind */
};

struct store store_of(const struct yaml_node *group, struct arena *arena);
/* The same for a group that listens on `port`, whatever its image. STORE_NONE: an unknown port. */
struct store store_on_port(const struct yaml_node *group, uint16_t port, struct arena *arena);
/* Recognizes a server whose protocol squall does not speak. */
void store_learn_port(struct store *store, uint16_t port);
/* Why a Redis with these settings keeps no data, or NULL. An absent setting is NULL. */
const char *store_why_volatile(const char *policy, const char *log, const char *save);
/* True for a shared volume or a directory of the host, which may hold data or only code. */
bool store_has_writable_mount(const struct yaml_node *group);
/* Without its registry, owner and tag. */
const char *store_image_name(const struct yaml_node *options, struct arena *arena);
/* The words of the group's entrypoint and command. NULL ends them. */
const char **store_command(const struct yaml_node *group, struct arena *arena);
/* The words of a scalar, or of all items of a sequence, split as a shell would. NULL ends them. */
const char **store_words(const struct yaml_node *node, struct arena *arena);

#endif
