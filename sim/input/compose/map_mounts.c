/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The volumes, bind mounts, configs and secrets of a service. A volume or a writable bind mount is
 * shared if several nodes mount it, or one node mounts it twice. Any other mount is a private copy,
 * which is part of its node's disk. */
#include "sim/input/compose/map.h"

#include "sim/base/base.h"

#include <string.h>

enum mount_kind { KIND_VOLUME, KIND_BIND, KIND_TMPFS, KIND_OUTSIDE, KIND_DEVICE };

struct compose_mount {
    uint32_t service;
    const struct yaml_node *node;
    enum mount_kind kind;
    const char *source; /* a host path, or the name of a volume */
    const char *target;
    bool is_read_only;
    bool is_anonymous; /* each node of its service has its own */
};

static bool is_within(const char *path, const char *directory)
{
    const size_t length = strlen(directory);
    return strncmp(path, directory, length) == 0 && (path[length] == '/' || path[length] == '\0');
}

/* An absolute path, relative to the scenario unless the two have no directory in common. The
 * stored scenario is then the same in every checkout. */
static const char *relative_path(struct compose_map *map, const char *path)
{
    char *folder = arena_strdup(map->arena, map->folder);
    const char *up = "./";
    while (*folder != '\0' && !is_within(path, folder)) {
        *strrchr(folder, '/') = '\0';
        up = arena_printf(map->arena, "../%s", up[1] == '/' ? "" : up);
    }
    const char *rest = path + strlen(folder);
    return *folder == '\0' ? path : arena_printf(map->arena, "%s%s", up, rest + (*rest == '/'));
}

/* ---------------------------------------------------------------------------------- collection */

/* Applies the top-level definition of a named volume. */
static void read_volume(struct compose_map *map, struct compose_mount *mount)
{
    const struct yaml_node *volume = yaml_find(yaml_find(map->project, "volumes"), mount->source);
    const struct yaml_node *options = compose_at(volume, "driver_opts");
    const char *driver = compose_text(volume, "driver");
    compose_check_keys(map, "volumes", compose_at(mount->node, "source"), volume);
    if (*driver != '\0' && strcmp(driver, "local") != 0) {
        compose_refuse(map, compose_at(volume, "driver"), "driver", "Volumes must be local.");
    } else if (strcmp(compose_text(options, "type"), "tmpfs") == 0) {
        mount->kind = KIND_TMPFS;
    } else if (strstr(compose_text(options, "o"), "bind") != NULL &&
               compose_text(options, "device")[0] == '/') {
        mount->kind = KIND_BIND;
        mount->source = compose_text(options, "device");
    } else if (options != NULL && options->count > 0) {
        compose_refuse(map, options, "driver_opts",
                       "A volume can be a tmpfs or a bind mount, but no other file system.");
    }
    if (mount->kind == KIND_VOLUME && *compose_text(volume, "name") != '\0') {
        mount->source = compose_text(volume, "name");
    }
}

/* Is the path one of the host's interfaces, which a copy cannot stand for? */
static bool is_host_interface(const char *path)
{
    static const char *const directories[] = {"/proc", "/sys",     "/dev",
                                              "/run",  "/var/run", "/var/lib/docker"};
    bool is_one = strcmp(path, "/") == 0 || text_glob("*.sock", path);
    for (uint32_t i = 0; i < ARRAY_COUNT(directories); i++) {
        is_one = is_one || is_within(path, directories[i]);
    }
    return is_one && !is_within(path, "/dev/shm") && !is_within(path, "/run/media");
}

static bool is_simulated_device(const char *path)
{
    static const char *const devices[] = {"/dev/null", "/dev/zero", "/dev/full", "/dev/random",
                                          "/dev/urandom"};
    bool is_one = false;
    for (uint32_t i = 0; i < ARRAY_COUNT(devices); i++) {
        is_one = is_one || strcmp(path, devices[i]) == 0;
    }
    return is_one;
}

/* False: the item is refused or ignored. */
static bool read_mount(struct compose_map *map, uint32_t index, const struct yaml_node *item,
                       struct compose_mount *mount)
{
    const char *type = compose_text(item, "type");
    *mount = (struct compose_mount){.service = index,
                                    .node = item,
                                    .kind = strcmp(type, "bind") == 0    ? KIND_BIND
                                            : strcmp(type, "tmpfs") == 0 ? KIND_TMPFS
                                                                         : KIND_VOLUME,
                                    .source = compose_text(item, "source"),
                                    .target = compose_text(item, "target"),
                                    .is_read_only =
                                        strcmp(compose_text(item, "read_only"), "true") == 0};
    if (mount->kind == KIND_VOLUME && strcmp(type, "volume") != 0) {
        compose_refuse(map, item, "volumes.type", "It must be a bind mount, a volume or a tmpfs.");
        return false;
    }
    if (mount->kind == KIND_VOLUME && *mount->source != '\0') {
        read_volume(map, mount);
    } else if (mount->kind == KIND_VOLUME) {
        mount->is_anonymous = true;
        char *name =
            arena_strdup(map->arena, arena_printf(map->arena, "%s%s",
                                                  map->services->keys[index]->text, mount->target));
        for (char *slash = strchr(name, '/'); slash != NULL; slash = strchr(slash, '/')) {
            *slash = '-';
        }
        mount->source = name;
    }
    if (mount->kind == KIND_BIND && is_simulated_device(mount->source)) {
        mount->kind = KIND_DEVICE;
        mount->is_read_only = false; /* Linux allows writes to a device on a read-only mount */
    } else if (mount->kind == KIND_BIND && is_host_interface(mount->source)) {
        mount->kind = KIND_OUTSIDE;
        mount->is_read_only = false;
        compose_warn(map, item, "volumes.source",
                     arena_printf(map->arena,
                                  "The host's %s is not simulated. A service that uses it gets an "
                                  "error, and the run cannot pass.",
                                  mount->source));
    }
    return true;
}

static void collect_own(struct compose_map *map, uint32_t index, struct vec *mounts)
{
    const struct yaml_node *service = map->services->items[index];
    const struct yaml_node *volumes = compose_at(service, "volumes");
    const struct yaml_node *tmpfs = compose_at(service, "tmpfs");
    struct compose_mount mount;
    for (uint32_t i = 0; volumes != NULL && i < volumes->count; i++) {
        if (read_mount(map, index, volumes->items[i], &mount)) {
            *(struct compose_mount *)vec_push(mounts) = mount;
        }
    }
    for (uint32_t i = 0; tmpfs != NULL && i < tmpfs->count; i++) {
        const char *text = compose_text(tmpfs->items[i], "");
        *(struct compose_mount *)vec_push(mounts) =
            (struct compose_mount){.service = index,
                                   .node = tmpfs->items[i],
                                   .kind = KIND_TMPFS,
                                   .target = arena_strndup(map->arena, text, strcspn(text, ":"))};
    }
}

/* An entry of `volumes_from` is SERVICE or SERVICE:MODE. The first `count` mounts are those that
 * the services list themselves. */
static void collect_from(struct compose_map *map, uint32_t index, const struct yaml_node *entry,
                         struct vec *mounts, uint32_t count)
{
    const char *text = compose_text(entry, "");
    const size_t length = strcspn(text, ":");
    const struct yaml_node *other =
        yaml_find(map->services, arena_strndup(map->arena, text, length));
    bool is_found = false;
    for (uint32_t i = 0; i < count; i++) {
        struct compose_mount mount = *(struct compose_mount *)vec_at(mounts, i);
        if (map->services->items[mount.service] == other && mount.kind != KIND_TMPFS) {
            is_found = true;
            mount.service = index;
            mount.is_read_only |= strcmp(text + length, ":ro") == 0;
            *(struct compose_mount *)vec_push(mounts) = mount;
        }
    }
    if (!is_found || compose_at(other, "volumes_from") != NULL) {
        compose_refuse(map, entry, "volumes_from",
                       "It must name a running service that lists all its mounts under 'volumes'.");
    }
}

void compose_collect_mounts(struct compose_map *map)
{
    vec_init(&map->mounts, sizeof(struct compose_mount), UINT32_MAX);
    for (uint32_t i = 0; i < map->services->count; i++) {
        collect_own(map, i, &map->mounts);
    }
    const uint32_t count = map->mounts.count;
    for (uint32_t i = 0; i < map->services->count; i++) {
        const struct yaml_node *others = compose_at(map->services->items[i], "volumes_from");
        for (uint32_t k = 0; others != NULL && k < others->count; k++) {
            collect_from(map, i, others->items[k], &map->mounts, count);
        }
    }
}

/* ------------------------------------------------------------------------------------- options */

static void warn_of_overlap(struct compose_map *map, const struct compose_mount *mount,
                            const struct compose_mount *other)
{
    if (mount->kind == KIND_BIND && other->kind == KIND_BIND && !other->is_read_only &&
        mount->service != other->service && strcmp(mount->source, other->source) != 0 &&
        is_within(other->source, mount->source)) {
        compose_warn(map, mount->node, "volumes.source",
                     "The service gets a copy of this directory, so it does not see what other "
                     "services write to their mounts below it.");
    }
}

/* The value of the option `mounts`. Whether a private volume stays private with more replicas is
 * decided here, so a scenario that changes `nodes` gives each node its own. */
static const char *source_of(struct compose_map *map, const struct compose_mount *mount)
{
    uint64_t users = 0;
    bool is_written = false;
    if (mount->kind == KIND_DEVICE) {
        return mount->source;
    }
    if (mount->kind == KIND_TMPFS || mount->kind == KIND_OUTSIDE) {
        return mount->kind == KIND_TMPFS ? "tmpfs" : "outside";
    }
    for (uint32_t i = 0; i < map->mounts.count; i++) {
        const struct compose_mount *other = vec_at(&map->mounts, i);
        if (other->kind == mount->kind && strcmp(other->source, mount->source) == 0) {
            users +=
                other->is_anonymous ? 1 : compose_replicas(map->services->items[other->service]);
            is_written |= !other->is_read_only;
        }
        warn_of_overlap(map, mount, other);
    }
    if (mount->kind == KIND_VOLUME) {
        return users > 1 ? arena_printf(map->arena, "shared:%s", mount->source) : "volume";
    }
    return arena_printf(map->arena, "%s%s", users > 1 && is_written ? "shared:" : "",
                        relative_path(map, mount->source));
}

static const struct yaml_node *add_mount(struct compose_map *map, const struct yaml_node *options,
                                         const struct compose_mount *mount, const char *source)
{
    const struct yaml_node *value = compose_literal(map, compose_scalar(map, mount->node, source));
    options = compose_with(map, options, "mounts",
                           compose_with(map, yaml_find(options, "mounts"), mount->target, value));
    return !mount->is_read_only
               ? options
               : compose_with(map, options, "readOnly",
                              compose_append(map, yaml_find(options, "readOnly"),
                                             compose_scalar(map, mount->node, mount->target)));
}

/* `section` is "configs" or "secrets". `directory` is where a relative target goes. */
static const struct yaml_node *add_files(struct compose_map *map, const struct yaml_node *service,
                                         const char *section, const char *directory,
                                         const struct yaml_node *options)
{
    const struct yaml_node *uses = compose_at(service, section);
    for (uint32_t i = 0; uses != NULL && i < uses->count; i++) {
        const struct yaml_node *use = uses->items[i];
        const char *name = compose_text(use, "source");
        const char *target = compose_at(use, "target") != NULL ? compose_text(use, "target") : name;
        const struct yaml_node *entry = yaml_find(yaml_find(map->project, section), name);
        const struct compose_mount mount = {
            .node = use,
            .target = arena_printf(map->arena, "%s%s", *target == '/' ? "" : directory, target),
            .is_read_only = true};
        compose_check_keys(map, "configs", compose_scalar(map, use, name), entry);
        if (*compose_text(entry, "file") != '\0') {
            options =
                add_mount(map, options, &mount, relative_path(map, compose_text(entry, "file")));
        } else if (compose_at(entry, "content") != NULL) {
            options = compose_with(map, options, "files",
                                   compose_with(map, yaml_find(options, "files"), mount.target,
                                                compose_literal(map, yaml_find(entry, "content"))));
        } else if (compose_at(entry, "external") == NULL) {
            diag_error(map->diag, use->place, use->width, MISTAKE_MISSING_VALUE,
                       "'%s' has no content. Give it a 'file', or set its variable under "
                       "'system.compose.variables'",
                       name);
        }
    }
    return options;
}

const struct yaml_node *compose_add_mounts(struct compose_map *map, uint32_t index,
                                           const struct yaml_node *options)
{
    const struct yaml_node *service = map->services->items[index];
    if (strcmp(compose_text(service, "read_only"), "true") == 0) {
        const struct yaml_node *root = compose_scalar(map, compose_at(service, "read_only"), "/");
        options = compose_with(map, options, "readOnly", compose_append(map, NULL, root));
    }
    for (uint32_t i = 0; i < map->mounts.count; i++) {
        const struct compose_mount *mount = vec_at(&map->mounts, i);
        if (mount->service == index &&
            yaml_find(yaml_find(options, "mounts"), mount->target) == NULL) {
            options = add_mount(map, options, mount, source_of(map, mount));
        }
    }
    options = add_files(map, service, "configs", "/", options);
    return add_files(map, service, "secrets", "/run/secrets/", options);
}
