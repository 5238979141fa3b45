/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Builds the mount table of a container for sim/host/fs/fs_container.c. The order of the table is
 * the same at each start, because the disk keeps the index of each mount. */
#include "sim/process/host/root.h"

#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/base/hash.h"
#include "sim/base/host_view.h"
#include "sim/base/map.h"
#include "sim/base/mistakes.h"
#include "sim/host/program/assertions.h"
#include "sim/host/fs/fs.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/program.h"
#include "sim/host/program/start_order.h"
#include "sim/process/host/images.h"
#include "sim/process/host/mount_options.h"
#include "sim/process/host/pod_mounts.h"
#include "sim/process/host/sdk_library.h"
#include "sim/process/shm/shm_device.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#define MOUNTS_MAX 128 /* in the option `mounts` */
#define TMPFS_MAX  24
#define SHARED     "shared:"
#define SHM_PATH   "/dev/shm"
#define SHM_BYTES  (64 << 20) /* as in Docker */

static_assert(TMPFS_MAX + 3 <= FS_MOUNTS_MAX - FS_MOUNTS, "/dev, and two more in a pod");

struct table {
    struct process *process;
    struct fs_point points[FS_POINTS_MAX];
    uint32_t count;
};

/* Ignores repeated and trailing slashes. */
static bool is_same_path(const char *one, const char *other)
{
    for (;;) {
        one += strspn(one, "/");
        other += strspn(other, "/");
        const size_t length = strcspn(one, "/");
        if (length != strcspn(other, "/") || memcmp(one, other, length) != 0) {
            return false;
        }
        if (length == 0) {
            return true;
        }
        one += length;
        other += length;
    }
}

/* Counts a path among the names of a map. */
static uint32_t count_path(struct spec_entries map, const char *path)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < map.count; i++) {
        count += is_same_path(map.items[i].name, path);
    }
    return count;
}

/* The value for a path in a map, or NULL. */
static const char *find_path(struct spec_entries map, const char *path)
{
    for (uint32_t i = 0; i < map.count; i++) {
        if (is_same_path(map.items[i].name, path)) {
            return map.items[i].text;
        }
    }
    return NULL;
}

static bool is_read_only(const struct spec_program *options, const char *path)
{
    bool is_listed = false;
    for (uint32_t i = 0; i < options->read_only.count; i++) {
        is_listed = is_listed || is_same_path(options->read_only.items[i], path);
    }
    return is_listed;
}

/* -------------------------------------------------------------------------------------- options */

__attribute__((format(printf, 1, 2))) static const char *message(const char *format, ...)
{
    static char text[640];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    return text;
}

static bool is_below(const char *path, const char *directory)
{
    path += strspn(path, "/");
    return strcspn(path, "/") == strlen(directory) &&
           strncmp(path, directory, strlen(directory)) == 0;
}

static bool is_of_kernel(const char *path)
{
    return is_below(path, "proc") || is_below(path, "sys");
}

/* The simulated /proc and /sys take the place of the host's. */
static bool is_dropped(const char *target, const char *source)
{
    return target[0] == '/' && is_of_kernel(target) && strcmp(source, "outside") == 0;
}

static const char *check_path(const char *option, const char *path)
{
    if (path[0] != '/' || is_same_path(path, "/")) {
        return message("%s: '%.200s' must be an absolute path in the container, other than '/'",
                       option, path);
    }
    if (is_of_kernel(path)) {
        return message("%s: '%.200s' is in /proc or /sys, which squall simulates; remove it",
                       option, path);
    }
    return NULL;
}

static bool is_shared(const char *source)
{
    return strncmp(source, SHARED, strlen(SHARED)) == 0;
}

/* True if the mount has a disk of its own (fs_shared.h). */
static bool is_separate(const char *source)
{
    return is_shared(source) || pod_mounts_kind(source) != FS_POD_NONE;
}

static bool is_in_pod(const struct spec_program *options)
{
    return options->pod[0] != '\0';
}

static const char *check_source(const char *target, const char *source)
{
    if (pod_mounts_kind(source) != FS_POD_NONE) {
        return NULL;
    }
    if (is_shared(source)) {
        const char *name = source + strlen(SHARED);
        return images_is_host_path(source) || (name[0] != '\0' && strchr(name, '/') == NULL)
                   ? NULL
                   : message("mounts: '%.200s' has the source '%.100s'; after 'shared:', write a "
                             "name, or a host path that begins with '/' or './'",
                             target, source);
    }
    if (strcmp(source, "volume") == 0 || strcmp(source, "tmpfs") == 0 ||
        strcmp(source, "outside") == 0 || source[0] == '/' || strncmp(source, "./", 2) == 0 ||
        strncmp(source, "../", 3) == 0) {
        return NULL;
    }
    return message("mounts: '%.200s' has the source '%.100s'; write 'volume', 'tmpfs', "
                   "'shared:NAME', 'outside', or a host path that begins with '/' or './'",
                   target, source);
}

static const char *check_mounts(struct spec_entries mounts, bool has_setup)
{
    uint32_t in_memory = 0;
    if (mounts.count > MOUNTS_MAX) {
        return message("mounts: a container can have at most %d mounts", MOUNTS_MAX);
    }
    for (uint32_t i = 0; i < mounts.count; i++) {
        const char *target = mounts.items[i].name;
        const char *source = mounts.items[i].text;
        const char *wrong = is_dropped(target, source) ? NULL : check_path("mounts", target);
        wrong = wrong != NULL ? wrong : check_source(target, source);
        if (wrong != NULL) {
            return wrong;
        }
        if (count_path(mounts, target) > 1) {
            return message("mounts: '%.200s' has more than one source; keep one", target);
        }
        if (has_setup && is_separate(source)) {
            return message("mounts: 'setup' cannot prepare the shared volume '%.200s'; prepare it "
                           "in a group with 'oneShot: true'",
                           target);
        }
        in_memory += strcmp(source, "tmpfs") == 0 || is_separate(source);
    }
    return in_memory > TMPFS_MAX
               ? message("mounts: a container can have at most %d tmpfs mounts and shared volumes",
                         TMPFS_MAX)
               : NULL;
}

static enum mount_options_kind kind_of(const struct spec_program *options, const char *path)
{
    const char *source = find_path(options->mounts, path);
    if (source == NULL) {
        return is_same_path(path, "/")        ? MOUNT_OPTIONS_IMAGE
               : is_same_path(path, SHM_PATH) ? MOUNT_OPTIONS_TMPFS
                                              : MOUNT_OPTIONS_OTHER;
    }
    const enum fs_pod_kind pod = pod_mounts_kind(source);
    if (pod != FS_POD_NONE) {
        return pod == FS_POD_EMPTY       ? MOUNT_OPTIONS_EMPTY
               : pod == FS_POD_PROJECTED ? MOUNT_OPTIONS_PROJECTED
                                         : MOUNT_OPTIONS_CLAIM;
    }
    if (images_is_host_path(source)) {
        return is_shared(source) ? MOUNT_OPTIONS_SHARED_BIND : MOUNT_OPTIONS_BIND;
    }
    return is_shared(source)               ? MOUNT_OPTIONS_SHARED_VOLUME
           : strcmp(source, "volume") == 0 ? MOUNT_OPTIONS_VOLUME
           : strcmp(source, "tmpfs") == 0  ? MOUNT_OPTIONS_TMPFS
                                           : MOUNT_OPTIONS_OTHER;
}

/* Applies the `mountOptions` of the point's path. Returns NULL or a message. */
static const char *read_options(const struct spec_program *options, struct fs_point *point)
{
    const char *text = find_path(options->mount_options, point->path);
    return text == NULL ? NULL : mount_options_read(text, kind_of(options, point->path), point);
}

/* root_check_options has accepted them. */
static struct fs_point with_options(const struct spec_program *options, struct fs_point point)
{
    (void)read_options(options, &point);
    return point;
}

static const char *check_mount_options(const struct spec_program *options)
{
    for (uint32_t i = 0; i < options->mount_options.count; i++) {
        const char *path = options->mount_options.items[i].name;
        const char *wrong = count_path(options->mount_options, path) > 1
                                ? "it has more than one entry; keep one"
                            : count_path(options->mounts, path) == 0 &&
                                    kind_of(options, path) == MOUNT_OPTIONS_OTHER
                                ? "it is neither '/', '/dev/shm' nor a path in 'mounts'"
                                : read_options(options, &(struct fs_point){.path = path});
        if (wrong != NULL) {
            return message("mountOptions: '%.200s': %s", path, wrong);
        }
    }
    return NULL;
}

const char *root_check_options(const struct spec_program *options)
{
    const struct spec_entries mounts = options->mounts;
    const struct spec_texts read_only = options->read_only;
    if (!spec_has_image(options)) {
        return mounts.count == 0 && read_only.count == 0
                   ? NULL
                   : message("%s: only a container has mounts; add 'image', or remove the option",
                             mounts.count > 0 ? "mounts" : "readOnly");
    }
    const char *wrong = pod_mounts_check(options);
    wrong = wrong != NULL ? wrong : check_mounts(mounts, options->setup.count > 0);
    for (uint32_t i = 0; wrong == NULL && i < read_only.count; i++) {
        const char *path = read_only.items[i];
        if (path[0] != '/' || (!is_same_path(path, "/") && count_path(mounts, path) == 0)) {
            wrong = message("readOnly: '%.200s' is neither '/' nor a path in 'mounts'", path);
        }
    }
    for (uint32_t i = 0; wrong == NULL && i < options->files.count; i++) {
        wrong = check_path("files", options->files.items[i].name);
    }
    return wrong != NULL ? wrong : check_mount_options(options);
}

/* A name with a placeholder may differ between pods, so root_mount compares those mounts. */
static bool shares_volume(const struct spec_program *one, const struct spec_program *other,
                          const char *source)
{
    const enum fs_pod_kind kind = pod_mounts_kind(source);
    if (kind == FS_POD_NONE || one == other) {
        return kind != FS_POD_NONE;
    }
    return kind != FS_POD_PROJECTED && strstr(source, "{{") == NULL &&
           (kind == FS_POD_SHARED_CLAIM || strcmp(one->pod, other->pod) == 0);
}

const char *root_check_volumes(const struct spec_program *one, const struct spec_program *other)
{
    for (uint32_t i = 0; i < one->mounts.count; i++) {
        const struct spec_entry *own = &one->mounts.items[i];
        for (uint32_t k = 0; k < other->mounts.count; k++) {
            const struct spec_entry *peer = &other->mounts.items[k];
            if (strcmp(own->text, peer->text) != 0 || !shares_volume(one, other, own->text)) {
                continue;
            }
            const struct fs_point points[] = {
                with_options(one, (struct fs_point){.path = own->name, .mode = POD_MOUNTS_NO_MODE}),
                with_options(other,
                             (struct fs_point){.path = peer->name, .mode = POD_MOUNTS_NO_MODE})};
            if (!pod_mounts_agree(pod_mounts_kind(own->text), &points[0], &points[1])) {
                return message("mountOptions: the mounts of '%.100s' at '%.150s' and '%.150s' have "
                               "different options; make them equal, apart from noexec and subpath",
                               own->text, own->name, peer->name);
            }
        }
    }
    return NULL;
}

/* True if another mount may hide the image's file at this path. */
static bool is_nested(struct spec_entries mounts, const char *path)
{
    for (uint32_t i = 0; i < mounts.count; i++) {
        const char *other = mounts.items[i].name;
        if (other != path && strncmp(path, other, strlen(other)) == 0) {
            return true;
        }
    }
    return false;
}

/* The host file at `rest` below a mount point. PACK_NONE: there is none. */
static uint32_t find_host_file(const struct spec_program *options, const struct spec_entry *mount,
                               const char *rest)
{
    const char *subpath = with_options(options, (struct fs_point){.path = mount->name}).subpath;
    char path[FS_PATH_SIZE];
    (void)snprintf(path, sizeof(path), "%s%s", subpath != NULL ? subpath : "", rest);
    return path[0] == '\0'
               ? PACK_ROOT
               : pack_resolve(images_mount(mount->text, options->has_host_permissions), path);
}

static bool is_source_directory(const struct spec_program *options, const struct spec_entry *mount)
{
    const struct pack *source = images_mount(mount->text, options->has_host_permissions);
    if (source == NULL) {
        return images_device(mount->text) == 0;
    }
    const uint32_t inode = find_host_file(options, mount, "");
    return inode == PACK_NONE || S_ISDIR(pack_inode(source, inode)->mode);
}

/* The innermost mount that contains the path. NULL: there is none. */
static const struct spec_entry *find_outer(struct spec_entries mounts, const char *path)
{
    const struct spec_entry *outer = NULL;
    for (uint32_t i = 0; i < mounts.count; i++) {
        const size_t length = strlen(mounts.items[i].name);
        if (strncmp(path, mounts.items[i].name, length) == 0 && path[length] == '/' &&
            (outer == NULL || length > strlen(outer->name))) {
            outer = &mounts.items[i];
        }
    }
    return outer;
}

void root_warn(const struct spec_program *options)
{
    static struct map warned; /* a command loads a scenario several times */
    static bool is_initialized;
    if (!spec_has_image(options) || root_check_options(options) != NULL) {
        return;
    }
    for (uint32_t i = 0; i < options->mounts.count; i++) {
        const char *path = options->mounts.items[i].name;
        const struct spec_entry *outer = find_outer(options->mounts, path);
        if (outer == NULL || !images_is_host_path(outer->text) ||
            !is_read_only(options, outer->name) ||
            find_host_file(options, outer, path + strlen(outer->name)) != PACK_NONE) {
            continue;
        }
        if (!is_initialized) {
            map_init(&warned);
            is_initialized = true;
        }
        if (map_find(&warned, hash_text(path)) == NULL) {
            map_put(&warned, hash_text(path), 0);
            diagnostics_warn(
                MISTAKE_UNREADABLE_FILE,
                "mounts: Docker would not start this container, because the mount "
                "point '%s' is missing in the read-only mount '%s'. Create it on the host",
                path, outer->name);
        }
    }
}

const char *root_refuse(const struct spec_program *options)
{
    const struct spec_entries mounts = options->mounts;
    const char *wrong = root_check_options(options);
    for (uint32_t i = 0; wrong == NULL && i < mounts.count; i++) {
        const char *path = mounts.items[i].name;
        const struct pack *image = images_root(options);
        /* Only a run shows whether the subpath of a pod's volume is a file. */
        const bool is_unknown =
            strcmp(mounts.items[i].text, "outside") == 0 ||
            (pod_mounts_kind(mounts.items[i].text) != FS_POD_NONE &&
             with_options(options, (struct fs_point){.path = path}).subpath != NULL);
        const uint32_t covered =
            is_nested(mounts, path) || is_unknown ? PACK_NONE : pack_resolve(image, path);
        const bool is_directory = is_source_directory(options, &mounts.items[i]);
        if (covered != PACK_NONE && S_ISDIR(pack_inode(image, covered)->mode) != is_directory) {
            wrong = message(is_directory ? "mounts: '%.200s' is a file in the image, but '%.200s' "
                                           "is a directory or does not exist; mount a file"
                                         : "mounts: '%.200s' is a directory in the image, but "
                                           "'%.200s' is a file; add its name to the mount point",
                            path, mounts.items[i].text);
        }
    }
    return wrong;
}

/* ---------------------------------------------------------------------------------------- table */

static void add(struct table *table, struct fs_point point)
{
    if (table->count == FS_POINTS_MAX) {
        note_host_error(table->process, "cannot start the container",
                        "its image declares too many volumes");
    }
    table->points[table->count++] = point;
}

/* Adds a mount unless the scenario has its own mount or file at that path. */
static void add_default(struct table *table, struct fs_point point)
{
    const struct spec_program *options = program_options(table->process->env);
    if (count_path(options->mounts, point.path) == 0 &&
        count_path(options->files, point.path) == 0) {
        add(table, point);
    }
}

static void add_system(struct table *table)
{
    static const char *const files[] = {"/etc/hostname", "/etc/hosts", "/etc/mtab",
                                        "/etc/resolv.conf"};
    add(table, (struct fs_point){.path = "/proc", .source = FS_SOURCE_SYSTEM});
    add(table, (struct fs_point){.path = "/sys", .source = FS_SOURCE_SYSTEM});
    /* It is also $ANTITHESIS_OUTPUT_DIR, in which every user may create files. */
    add_default(table,
                (struct fs_point){.path = "/dev", .source = FS_SOURCE_MEMORY, .mode = 01777});
    /* System V segments need it, even if another mount covers it. */
    const struct spec_program *options = program_options(table->process->env);
    struct fs_point shm = {.path = SHM_PATH, .source = FS_SOURCE_SHM, .mode = 01777};
    if (count_path(options->mounts, SHM_PATH) == 0) {
        shm.is_noexec = true;
        shm.capacity_bytes = SHM_BYTES;
        shm = with_options(options, shm);
    }
    add(table, shm);
    if (is_in_pod(options) && count_path(options->mounts, SHM_PATH) == 0) {
        pod_mounts_describe(table->process->env, "pod:" SHM_PATH, &shm);
        shm.is_temporary = true;
        shm.pod.has_group = false;
        add(table, shm);
    }
    if (options->service_account[0] != '\0') {
        add_default(table, pod_mounts_service_account(table->process->env));
    }
    for (size_t i = 0; i < ARRAY_COUNT(files); i++) {
        add_default(table, (struct fs_point){.path = files[i],
                                             .source = FS_SOURCE_SYSTEM_FILE,
                                             .is_read_only = table->points[0].is_read_only});
    }
}

/* Docker copies an image's files into a volume that is still empty, when it creates a container. */
static void offer_seed(struct fs_point *point, const struct pack *image, const char *path)
{
    const uint32_t found = pack_resolve(image, path);
    const bool is_empty =
        point->seed == NULL || pack_inode(point->seed, point->seed_inode)->size == 0;
    if (is_empty && found != PACK_NONE && S_ISDIR(pack_inode(image, found)->mode)) {
        point->seed = image;
        point->seed_inode = found;
    }
}

static void offer_seeds(struct sq_env *env, sq_node node, struct fs_point *point)
{
    const struct spec_program *options =
        node == env->self ? program_options(env) : program_node_options(env, node);
    for (uint32_t i = 0; options != NULL && i < options->mounts.count; i++) {
        const char *path = options->mounts.items[i].name;
        if (strcmp(options->mounts.items[i].text, point->shared_name) == 0 &&
            !with_options(options, (struct fs_point){.path = path}).starts_empty) {
            offer_seed(point, images_root(options), path);
        }
    }
}

/* Compose creates all containers before it starts one, so every node offers its image. It creates
 * a container after those that it depends on. */
static void find_seed(struct sq_env *env, struct fs_point *point)
{
    uint32_t *depths = start_order_depths(env);
    for (uint32_t depth = 0, deepest = 0; depth <= deepest; depth++) {
        for (sq_node node = 0; program_node_name(env, node) != NULL; node++) {
            deepest = depths[node] > deepest ? depths[node] : deepest;
            if (depths[node] == depth) {
                offer_seeds(env, node, point);
            }
        }
    }
    env->mem->free(env, depths);
}

static void describe_shared(struct sq_env *env, const char *source, struct fs_point *point)
{
    point->shared_name = source;
    point->seed = images_mount(source, program_options(env)->has_host_permissions);
    if (point->seed == NULL) {
        point->source = FS_SOURCE_SHARED;
        if (!point->is_temporary) {
            find_seed(env, point);
        }
        return;
    }
    point->source = FS_SOURCE_SHARED_BIND;
    point->seed_inode = PACK_ROOT;
    /* Two spellings of one path name the same volume. The node's heap lasts until it crashes. */
    char *path = env->mem->alloc(env, PATH_SIZE);
    if (host_view_realpath(source + strlen(SHARED), path) != NULL) {
        point->shared_name = path;
    }
}

/* The device that takes the place of the file at a mount point; 0: none. In a shared volume it
 * would also replace the file for other nodes, so such a mount counts as `outside`. */
static uint32_t device_of(struct spec_entries mounts, uint32_t index)
{
    for (uint32_t i = 0; i < mounts.count; i++) {
        const char *other = mounts.items[i].name;
        if (is_separate(mounts.items[i].text) &&
            strncmp(mounts.items[index].name, other, strlen(other)) == 0 &&
            mounts.items[index].name[strlen(other)] == '/') {
            return 0;
        }
    }
    return images_device(mounts.items[index].text);
}

static void add_mounts(struct table *table, const struct pack *image)
{
    const struct spec_program *options = program_options(table->process->env);
    const char *path = image->config.volumes.text;
    for (uint32_t i = 0; i < image->config.volumes.count; i++, path = next_text(path)) {
        add_default(table, (struct fs_point){.path = path,
                                             .source = FS_SOURCE_VOLUME,
                                             .pack = image,
                                             .is_discarded = is_in_pod(options)});
    }
    for (uint32_t i = 0; i < options->mounts.count; i++) {
        path = options->mounts.items[i].name;
        const char *source = options->mounts.items[i].text;
        const bool is_of_pod = pod_mounts_kind(source) != FS_POD_NONE;
        struct fs_point point = with_options(
            options, (struct fs_point){.path = path,
                                       .is_read_only = is_read_only(options, path),
                                       .mode = is_of_pod ? POD_MOUNTS_NO_MODE : 01777});
        if (is_of_pod) {
            pod_mounts_describe(table->process->env, source, &point);
        } else if (strcmp(source, "tmpfs") == 0) {
            point.source = FS_SOURCE_MEMORY;
        } else if (strcmp(source, "volume") == 0) {
            point.source = FS_SOURCE_VOLUME;
            point.pack = image;
        } else if (is_shared(source)) {
            describe_shared(table->process->env, source, &point);
        } else if (strcmp(source, "outside") == 0 || images_device(source) != 0) {
            point.source = FS_SOURCE_OUTSIDE;
        } else {
            point.source = FS_SOURCE_BIND;
            point.pack = images_mount(source, options->has_host_permissions);
        }
        if (!is_dropped(path, source) && device_of(options->mounts, i) == 0) {
            add(table, point);
        }
    }
}

/* ---------------------------------------------------------------------------------------- files */

[[noreturn]] static void fail(struct process *process, const char *path, int error)
{
    char what[320];
    (void)snprintf(what, sizeof(what), "cannot mount %.256s", path);
    note_host_error(process, what,
                    error == -EISDIR ? "the source is a file, but the image has a directory there"
                    : error == -ENOTDIR ? "the image has a file where a directory is needed"
                    : error == FS_OTHER_OPTIONS
                        ? "another mount of this volume has other 'mountOptions'; make them equal, "
                          "apart from noexec and subpath"
                        : strerror(-error));
}

/* The scenario's own mount at the same path stays. */
static void install(struct process *process, struct fs_content content)
{
    const int error = fs_install(process->env, &content);
    if (error != 0 && error != -EEXIST) {
        fail(process, content.path, error);
    }
}

static void fill_devices(struct process *process)
{
    static const char *const links[][2] = {{"/dev/fd", "/proc/self/fd"},
                                           {"/dev/stdin", "/proc/self/fd/0"},
                                           {"/dev/stdout", "/proc/self/fd/1"},
                                           {"/dev/stderr", "/proc/self/fd/2"}};
    for (size_t i = 0; i < ARRAY_COUNT(shm_devices); i++) {
        install(process, (struct fs_content){.path = shm_devices[i].path,
                                             .mode = S_IFCHR | 0666,
                                             .device = shm_devices[i].number});
    }
    const struct spec_program *options = program_options(process->env);
    for (uint32_t i = 0; i < options->devices.count; i++) {
        const char *path = options->devices.items[i];
        install(process, (struct fs_content){.path = path,
                                             .mode = S_IFCHR | 0666,
                                             .device = shm_device_watchdog(path)});
    }
    for (size_t i = 0; i < ARRAY_COUNT(links); i++) {
        install(process, (struct fs_content){.path = links[i][0],
                                             .mode = S_IFLNK | 0777,
                                             .data = links[i][1],
                                             .size = strlen(links[i][1])});
    }
    install(process, (struct fs_content){.path = "/dev/pts", .mode = S_IFDIR | 0755});
    install(process, (struct fs_content){.path = "/dev/mqueue", .mode = S_IFDIR | 01777});
    const struct spec_entries mounts = program_options(process->env)->mounts;
    for (uint32_t i = 0; i < mounts.count; i++) {
        if (device_of(mounts, i) != 0) {
            install(process, (struct fs_content){.path = mounts.items[i].name,
                                                 .mode = S_IFCHR | 0666,
                                                 .device = device_of(mounts, i),
                                                 .replaces = true});
        }
    }
}

bool root_mount(struct process *process)
{
    const struct spec_program *options = program_options(process->env);
    const struct pack *image = images_root(options);
    struct table table = {.process = process};
    struct fs_container_result result;
    SHM_ASSERT(image != NULL);
    /* The placeholders in the names of files are expanded only now. */
    const char *wrong = pod_mounts_check(options);
    if (wrong != NULL) {
        note_host_error(process, "cannot start the container", wrong);
    }
    add(&table,
        with_options(options, (struct fs_point){.path = "/",
                                                .source = FS_SOURCE_IMAGE,
                                                .pack = image,
                                                .is_discarded = is_in_pod(options),
                                                .is_read_only = is_read_only(options, "/")}));
    add_system(&table);
    /* Unchanged files of a volume stay in the pack of the first image. */
    const bool is_upgraded = images_upgrade(options) != NULL && operator_is_upgraded(process->env);
    add_mounts(&table, is_upgraded ? images_upgrade(options) : image);
    /* A stub of the image would discard all assertions. */
    add(&table, (struct fs_point){.path = ASSERTIONS_LIBRARY,
                                  .source = FS_SOURCE_OWN,
                                  .pack = sdk_library_pack(),
                                  .is_read_only = true});
    const int error = fs_mount_container(process->env, table.points, table.count, &result);
    if (error != 0) {
        fail(process, table.points[result.failed].path, error);
    }
    fill_devices(process);
    if (is_in_pod(options)) {
        install(process,
                (struct fs_content){.path = "/dev/termination-log", .mode = S_IFREG | 0666});
    } else if (result.is_new) {
        install(process, (struct fs_content){.path = "/.dockerenv", .mode = S_IFREG | 0755});
    }
    /* Docker creates the working directory even on a read-only root. enter.c reports a failure. */
    const char *directory = options->working_directory[0] != '\0' ? options->working_directory
                                                                  : image->config.working_directory;
    if (table.points[0].is_read_only) {
        (void)fs_install(process->env,
                         &(struct fs_content){.path = directory, .mode = S_IFDIR | 0755});
    }
    return result.is_new;
}
