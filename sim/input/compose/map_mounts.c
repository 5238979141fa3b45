/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The volumes, bind mounts, configs and secrets of a service. A volume or a writable bind mount is
 * shared if several nodes mount it, or one node mounts it twice. So are bind mounts of several
 * services whose sources contain each other. Any other mount is a private copy, which is part of
 * its node's disk. */
#include "sim/input/compose/map.h"

#include "sim/base/base.h"
#include "sim/base/host_view.h"
#include "sim/input/compose/system.h"
#include "sim/input/redaction.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define TMPFS_DEFAULTS "noexec,mode=image" /* those of Docker and its runtime */

#define SECRET_BYTES_MAX (1 << 20)

enum mount_kind {
    KIND_VOLUME,
    KIND_BIND,
    KIND_TMPFS,
    KIND_TMPFS_VOLUME,
    KIND_OUTSIDE,
    KIND_DEVICE
};

struct compose_mount {
    uint32_t service;
    const struct yaml_node *node;
    enum mount_kind kind;
    const char *source; /* a host path, or the name of a volume */
    const char *target;
    const char *options; /* for `mountOptions`; NULL: none */
    const char *shared;  /* the shared host directory that contains `source`; NULL: none */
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

static void add_option(struct compose_map *map, struct compose_mount *mount, const char *option)
{
    mount->options =
        mount->options == NULL ? option : arena_printf(map->arena, "%s,%s", mount->options, option);
}

/* Reads the options of mount(8) in `text`, which is the value of `key`. */
static void read_tmpfs_options(struct compose_map *map, struct compose_mount *mount,
                               const char *key, const char *text)
{
    static const char *const applied[] = {"exec", "noexec", "size=*", "mode=*", "uid=*", "gid=*"};
    static const char *const harmless[] = {"",         "defaults", "suid",   "nosuid",
                                           "dev",      "nodev",    "*atime", "*sync",
                                           "*private", "*shared",  "*slave"};
    for (; *text != '\0'; text += *text == ',') {
        const char *option = arena_strndup(map->arena, text, strcspn(text, ","));
        bool is_known = strcmp(option, "ro") == 0 || strcmp(option, "rw") == 0;
        mount->is_read_only |= strcmp(option, "ro") == 0;
        text += strlen(option);
        for (uint32_t i = 0; i < ARRAY_COUNT(applied); i++) {
            if (text_glob(applied[i], option)) {
                add_option(map, mount, option);
                is_known = true;
            }
        }
        for (uint32_t i = 0; i < ARRAY_COUNT(harmless); i++) {
            is_known = is_known || text_glob(harmless[i], option);
        }
        if (!is_known) {
            compose_warn(map, mount->node, key,
                         arena_printf(map->arena, "The option '%s' has no effect.", option));
        }
    }
}

/* The key `tmpfs` of the long syntax. Its mode is a number, which the reader has made decimal. */
static void read_tmpfs(struct compose_map *map, struct compose_mount *mount)
{
    const char *size = convert_text(mount->node, "tmpfs.size");
    const char *text = convert_text(mount->node, "tmpfs.mode");
    const unsigned long mode = strtoul(text, NULL, 0) & 07777;
    mount->options = TMPFS_DEFAULTS;
    if (*size != '\0' && strcmp(size, "0") != 0) {
        add_option(map, mount, arena_printf(map->arena, "size=%s", size));
    }
    if (mode != 0) {
        add_option(map, mount, arena_printf(map->arena, "mode=%lo", mode));
    }
}

/* Applies the top-level definition of a named volume. */
static void read_volume(struct compose_map *map, struct compose_mount *mount)
{
    const struct yaml_node *volume = yaml_find(yaml_find(map->project, "volumes"), mount->source);
    const struct yaml_node *options = convert_at(volume, "driver_opts");
    const char *driver = convert_text(volume, "driver");
    compose_check_keys(map, "volumes", convert_at(mount->node, "source"), volume);
    if (*driver != '\0' && strcmp(driver, "local") != 0) {
        compose_refuse(map, convert_at(volume, "driver"), "driver", "Volumes must be local.");
    } else if (strcmp(convert_text(options, "type"), "tmpfs") == 0) {
        mount->kind = KIND_TMPFS_VOLUME;
        mount->options = "tmpfs";
        read_tmpfs_options(map, mount, "driver_opts", convert_text(options, "o"));
    } else if (strstr(convert_text(options, "o"), "bind") != NULL &&
               convert_text(options, "device")[0] == '/') {
        mount->kind = KIND_BIND;
        mount->source = convert_text(options, "device");
    } else if (options != NULL && options->count > 0) {
        compose_refuse(map, options, "driver_opts",
                       "A volume can be a tmpfs or a bind mount, but no other file system.");
    }
    if (mount->kind != KIND_BIND && *convert_text(volume, "name") != '\0') {
        mount->source = convert_text(volume, "name");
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
    const char *type = convert_text(item, "type");
    *mount = (struct compose_mount){.service = index,
                                    .node = item,
                                    .kind = strcmp(type, "bind") == 0    ? KIND_BIND
                                            : strcmp(type, "tmpfs") == 0 ? KIND_TMPFS
                                                                         : KIND_VOLUME,
                                    .source = convert_text(item, "source"),
                                    .target = convert_text(item, "target"),
                                    .is_read_only =
                                        strcmp(convert_text(item, "read_only"), "true") == 0};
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
    if (mount->kind == KIND_VOLUME && strcmp(convert_text(item, "volume.nocopy"), "true") == 0) {
        add_option(map, mount, "nocopy");
    } else if (mount->kind == KIND_TMPFS) {
        read_tmpfs(map, mount);
    } else if (mount->kind == KIND_BIND && is_simulated_device(mount->source)) {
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
    const struct yaml_node *volumes = convert_at(service, "volumes");
    const struct yaml_node *tmpfs = convert_at(service, "tmpfs");
    struct compose_mount mount;
    for (uint32_t i = 0; volumes != NULL && i < volumes->count; i++) {
        if (read_mount(map, index, volumes->items[i], &mount)) {
            *(struct compose_mount *)vec_push(mounts) = mount;
        }
    }
    for (uint32_t i = 0; tmpfs != NULL && i < tmpfs->count; i++) {
        const char *text = convert_text(tmpfs->items[i], "");
        const size_t length = strcspn(text, ":");
        mount = (struct compose_mount){.service = index,
                                       .node = tmpfs->items[i],
                                       .kind = KIND_TMPFS,
                                       .target = arena_strndup(map->arena, text, length),
                                       .options = TMPFS_DEFAULTS};
        read_tmpfs_options(map, &mount, "tmpfs", text + length + (text[length] == ':'));
        *(struct compose_mount *)vec_push(mounts) = mount;
    }
}

/* An entry of `volumes_from` is SERVICE or SERVICE:MODE. The first `count` mounts are those that
 * the services list themselves. */
static void collect_from(struct compose_map *map, uint32_t index, const struct yaml_node *entry,
                         struct vec *mounts, uint32_t count)
{
    const char *text = convert_text(entry, "");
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
    if (!is_found || convert_at(other, "volumes_from") != NULL) {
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
        const struct yaml_node *others = convert_at(map->services->items[i], "volumes_from");
        for (uint32_t k = 0; others != NULL && k < others->count; k++) {
            collect_from(map, i, others->items[k], &map->mounts, count);
        }
    }
}

/* ------------------------------------------------------------------------------ nested sources */

static bool has_setup(const struct compose_map *map, const struct compose_mount *mount)
{
    const char *name = map->services->keys[mount->service]->text;
    return convert_at(yaml_find(map->changes, name), "options.setup") != NULL;
}

/* False if a symbolic link leads from the outer source to the inner one. */
static bool is_really_within(const struct compose_mount *inner, const struct compose_mount *outer)
{
    char one[PATH_MAX];
    char other[PATH_MAX];
    return host_view_realpath(inner->source, one) == NULL ||
           (host_view_realpath(outer->source, other) != NULL && is_within(one, other) &&
            strcmp(one + strlen(other), inner->source + strlen(outer->source)) == 0);
}

/* True if the inner mount must show what is written through the outer one. A mount of the whole
 * project also contains the other services' configuration files and data directories. Those stay
 * private, unless a job may generate them. */
static bool needs_sharing(const struct compose_map *map, const struct compose_mount *inner,
                          const struct compose_mount *outer)
{
    if (inner->kind != KIND_BIND || outer->kind != KIND_BIND || outer->is_read_only ||
        inner->service == outer->service || strcmp(inner->source, outer->source) == 0 ||
        !is_within(inner->source, outer->source) || has_setup(map, inner) ||
        has_setup(map, outer) || !is_really_within(inner, outer)) {
        return false;
    }
    const struct yaml_node *dependency =
        yaml_find(yaml_find(map->services->items[inner->service], "depends_on"),
                  map->services->keys[outer->service]->text);
    char file[PATH_MAX];
    char directory[PATH_MAX];
    struct stat status;
    const bool is_project = host_view_realpath(outer->node->place.file, file) != NULL &&
                            host_view_realpath(outer->source, directory) != NULL &&
                            is_within(file, directory);
    return !is_project ||
           strcmp(convert_text(dependency, "condition"), "service_completed_successfully") == 0 ||
           (inner->is_read_only &&
            (stat(host_view_examine(inner->source), &status) != 0 || S_ISDIR(status.st_mode)));
}

static bool share(struct compose_mount *mount, const char *directory)
{
    const bool is_wider = mount->shared == NULL || strlen(directory) < strlen(mount->shared);
    mount->shared = is_wider ? directory : mount->shared;
    return is_wider;
}

void compose_share_nested_mounts(struct compose_map *map)
{
    struct compose_mount *mounts = map->mounts.items;
    bool has_changed = false;
    for (uint32_t i = 0; i < map->mounts.count; i++) {
        for (uint32_t k = 0; k < map->mounts.count; k++) {
            if (needs_sharing(map, &mounts[i], &mounts[k])) {
                share(&mounts[i], mounts[k].source);
                share(&mounts[k], mounts[k].source);
                has_changed = true;
            }
        }
    }
    /* All mounts of one source must agree on the outermost directory. */
    while (has_changed) {
        has_changed = false;
        for (uint32_t i = 0; i < map->mounts.count; i++) {
            struct compose_mount *mount = &mounts[i];
            for (uint32_t k = 0; mount->kind == KIND_BIND && k < map->mounts.count; k++) {
                if (mounts[k].shared != NULL &&
                    (strcmp(mounts[k].source, mount->source) == 0 ||
                     (mount->shared != NULL && strcmp(mounts[k].source, mount->shared) == 0))) {
                    has_changed |= share(mount, mounts[k].shared);
                }
            }
        }
    }
}

/* ------------------------------------------------------------------------------------- options */

static void warn_of_overlap(struct compose_map *map, const struct compose_mount *mount,
                            const struct compose_mount *other)
{
    if (mount->kind == KIND_BIND && other->kind == KIND_BIND && !other->is_read_only &&
        mount->service != other->service && strcmp(mount->source, other->source) != 0 &&
        is_within(other->source, mount->source) &&
        (mount->shared == NULL || other->shared == NULL)) {
        compose_warn(map, mount->node, "volumes.source",
                     "The service gets a copy of this directory, so it does not see what other "
                     "services write to their mounts below it.");
    }
}

/* The value of the option `mounts`. */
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
    if (mount->kind == KIND_TMPFS_VOLUME) {
        return arena_printf(map->arena, "shared:%s", mount->source);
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
    if (mount->shared != NULL) {
        return arena_printf(map->arena, "shared:%s", relative_path(map, mount->shared));
    }
    return arena_printf(map->arena, "%s%s", users > 1 && is_written ? "shared:" : "",
                        relative_path(map, mount->source));
}

static const struct yaml_node *add_options(struct compose_map *map, const struct yaml_node *options,
                                           struct compose_mount mount)
{
    if (mount.shared != NULL && strcmp(mount.shared, mount.source) != 0) {
        add_option(map, &mount,
                   arena_printf(map->arena, "subpath=%s", mount.source + strlen(mount.shared) + 1));
    }
    if (mount.options == NULL) {
        return options;
    }
    const struct yaml_node *value =
        convert_literal(map->arena, convert_scalar(map->arena, mount.node, mount.options));
    return convert_with(
        map->arena, options, "mountOptions",
        convert_with(map->arena, yaml_find(options, "mountOptions"), mount.target, value));
}

static const struct yaml_node *add_mount(struct compose_map *map, const struct yaml_node *options,
                                         const struct compose_mount *mount, const char *source)
{
    struct yaml_node *value = arena_alloc(map->arena, sizeof(*value));
    *value = *convert_literal(map->arena, convert_scalar(map->arena, mount->node, source));
    value->is_plain = mount->is_anonymous; /* for is_common_to_replicas */
    options = add_options(map, options, *mount);
    options =
        convert_with(map->arena, options, "mounts",
                     convert_with(map->arena, yaml_find(options, "mounts"), mount->target, value));
    return !mount->is_read_only
               ? options
               : convert_with(
                     map->arena, options, "readOnly",
                     convert_append(map->arena, yaml_find(options, "readOnly"),
                                    convert_scalar(map->arena, mount->node, mount->target)));
}

/* Programs remove a final line break. A missing file is reported with its mount. */
static void add_secret_file(struct compose_map *map, const char *name, const char *path)
{
    struct stat status;
    const bool is_small_file = stat(host_view_examine(path), &status) == 0 &&
                               S_ISREG(status.st_mode) && status.st_size <= SECRET_BYTES_MAX;
    FILE *file = is_small_file ? fopen(host_view_read(path), "rbe") : NULL;
    if (file == NULL) {
        return;
    }
    char *value = arena_alloc(map->arena, (size_t)status.st_size + 1);
    size_t length = fread(value, 1, (size_t)status.st_size, file);
    (void)fclose(file);
    while (length > 0 && strchr(" \t\r\n", value[length - 1]) != NULL) {
        value[--length] = '\0';
    }
    if (strlen(value) == length) { /* the file is text */
        redaction_add(arena_printf(map->arena, "secrets/%s", name), value, map->arena);
    }
}

/* `section` is "configs" or "secrets". `directory` is where a relative target goes. */
static const struct yaml_node *add_files(struct compose_map *map, const struct yaml_node *service,
                                         const char *section, const char *directory,
                                         const struct yaml_node *options)
{
    const struct yaml_node *uses = convert_at(service, section);
    for (uint32_t i = 0; uses != NULL && i < uses->count; i++) {
        const struct yaml_node *use = uses->items[i];
        const char *name = convert_text(use, "source");
        const char *target = convert_at(use, "target") != NULL ? convert_text(use, "target") : name;
        const struct yaml_node *entry = yaml_find(yaml_find(map->project, section), name);
        const struct compose_mount mount = {
            .node = use,
            .target = arena_printf(map->arena, "%s%s", *target == '/' ? "" : directory, target),
            .is_read_only = true};
        compose_check_keys(map, "configs", convert_scalar(map->arena, use, name), entry);
        if (*convert_text(entry, "file") != '\0') {
            if (strcmp(section, "secrets") == 0) {
                add_secret_file(map, name, convert_text(entry, "file"));
            }
            options =
                add_mount(map, options, &mount, relative_path(map, convert_text(entry, "file")));
        } else if (convert_at(entry, "content") != NULL) {
            options = convert_with(
                map->arena, options, "files",
                convert_with(map->arena, yaml_find(options, "files"), mount.target,
                             convert_literal(map->arena, yaml_find(entry, "content"))));
        } else if (convert_at(entry, "external") == NULL) {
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
    if (strcmp(convert_text(service, "read_only"), "true") == 0) {
        const struct yaml_node *root =
            convert_scalar(map->arena, convert_at(service, "read_only"), "/");
        options =
            convert_with(map->arena, options, "readOnly", convert_append(map->arena, NULL, root));
    }
    for (uint32_t i = 0; i < map->mounts.count; i++) {
        const struct compose_mount *mount = vec_at(&map->mounts, i);
        if (mount->service == index &&
            yaml_find(yaml_find(options, "mounts"), mount->target) == NULL) {
            options = add_mount(map, options, mount, source_of(map, mount));
        }
    }
    const struct yaml_node *shm_size = convert_at(service, "shm_size");
    if (*convert_text(shm_size, "") != '\0' && strcmp(shm_size->text, "0") != 0 &&
        yaml_find(yaml_find(options, "mounts"), "/dev/shm") == NULL) {
        const char *text = arena_printf(map->arena, "size=%s", shm_size->text);
        options = add_options(
            map, options,
            (struct compose_mount){.node = shm_size, .target = "/dev/shm", .options = text});
    }
    options = add_files(map, service, "configs", "/", options);
    return add_files(map, service, "secrets", "/run/secrets/", options);
}

/* ------------------------------------------------------------------------------------ replicas */

/* True for a named volume or a writable bind mount of a service that is still a private copy. */
static bool is_common_to_replicas(const struct yaml_node *options, const struct yaml_node *target,
                                  const struct yaml_node *source)
{
    if (source->kind != YAML_SCALAR || !source->is_converted || source->is_plain) {
        return false;
    }
    const struct yaml_node *read_only = yaml_find(options, "readOnly");
    for (uint32_t i = 0; read_only != NULL && i < read_only->count; i++) {
        if (strcmp(convert_text(read_only->items[i], ""), target->text) == 0) {
            return false;
        }
    }
    return strcmp(source->text, "volume") == 0 ||
           ((source->text[0] == '/' || source->text[0] == '.') &&
            !is_simulated_device(source->text));
}

static const struct yaml_node *share_among_nodes(struct compose_map *map,
                                                 const struct yaml_node *group)
{
    const struct yaml_node *options = convert_at(group, "options");
    const struct yaml_node *all = convert_at(options, "mounts");
    const struct yaml_node *mounts = all;
    for (uint32_t i = 0; all != NULL && all->kind == YAML_MAPPING && i < all->count; i++) {
        const struct yaml_node *source = all->items[i];
        if (!is_common_to_replicas(options, all->keys[i], source)) {
            continue;
        }
        if (convert_at(options, "setup") != NULL) {
            diag_warn(map->diag, source->place, source->width, MISTAKE_UNENFORCED_COMPOSE_KEY,
                      "each node gets its own copy of this mount, because the group has a 'setup'. "
                      "On Docker, replicas share it");
            continue;
        }
        const char *text =
            strcmp(source->text, "volume") == 0
                ? arena_printf(map->arena, "shared:%s:%u", convert_text(group, "name"), i + 1)
                : arena_printf(map->arena, "shared:%s", source->text);
        mounts =
            yaml_with(map->arena, mounts, all->keys[i], convert_scalar(map->arena, source, text));
    }
    return mounts == all ? group
                         : convert_with(map->arena, group, "options",
                                        convert_with(map->arena, options, "mounts", mounts));
}

const struct yaml_node *compose_share_among_replicas(const struct yaml_node *tree,
                                                     struct arena *arena, struct diag *diag)
{
    struct compose_map map = {.arena = arena, .diag = diag};
    const struct yaml_node *all = convert_at(tree, "system.groups");
    const struct yaml_node *groups = all;
    for (uint32_t i = 0; all != NULL && all->kind == YAML_SEQUENCE && i < all->count; i++) {
        const struct yaml_node *group = all->items[i];
        const struct yaml_node *changed = strtoull(convert_text(group, "nodes"), NULL, 10) > 1
                                              ? share_among_nodes(&map, group)
                                              : group;
        groups = changed == group ? groups : yaml_with_item(arena, groups, i, changed);
    }
    return groups == all
               ? tree
               : convert_with(arena, tree, "system",
                              convert_with(arena, yaml_find(tree, "system"), "groups", groups));
}
