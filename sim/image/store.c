/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Some sources are slow to ask for an image ID: a compressed archive, and an engine whose own id is
 * the digest of an index. The cache keeps their answers in small files, the aliases. */
#include "sim/image/store.h"

#include "sim/base/hash.h"
#include "sim/base/host_view.h"
#include "sim/base/mistakes.h"
#include "sim/image/engine.h"
#include "sim/image/host_files.h"
#include "sim/image/name.h"
#include "sim/image/pack_cache.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define NO_IMAGE "none" /* an alias for an archive that lacks the name */

struct lookup {
    const char *title; /* the image as the scenario names it */
    const char *name;  /* for manifest_find */
    bool is_required;  /* the scenario names the archive, which must have the image */
    bool is_found;
    struct pack pack;
    struct err *err;
};

/* ------------------------------------------------------------------------------------- bundles */

/* Owns `file`. */
static bool look_in_bundle(struct lookup *lookup, int file)
{
    struct image_archive archive;
    struct manifest *manifest = calloc(1, sizeof(*manifest));
    ASSERT(manifest != NULL);
    bool is_fine =
        image_archive_open(&archive, file, lookup->err) &&
        manifest_find(&archive, lookup->name, lookup->is_required, manifest, lookup->err);
    if (is_fine && manifest->id != NULL) {
        is_fine = pack_cache_import(manifest, &archive, lookup->title, &lookup->pack, lookup->err);
        lookup->is_found = is_fine;
    } else if (is_fine && lookup->is_required) {
        is_fine = lookup->name[0] == '\0'
                      ? err_input(lookup->err, MISTAKE_MISSING_IMAGE, "it holds no image")
                      : err_input(lookup->err, MISTAKE_MISSING_IMAGE,
                                  "no image is named '%.200s' (the images: %s)", lookup->name,
                                  manifest_list_names(&archive));
    }
    image_archive_close(&archive);
    free(manifest);
    return is_fine;
}

/* True if the alias has settled the lookup. */
static bool look_at_alias(struct lookup *lookup, uint64_t key)
{
    char id[PACK_DIGEST_SIZE];
    pack_cache_read_alias(key, id);
    lookup->is_found = image_name_is_digest(id) && pack_cache_open(id, &lookup->pack);
    return lookup->is_found || (!lookup->is_required && strcmp(id, NO_IMAGE) == 0);
}

static bool look_in_compressed(struct lookup *lookup, int file, const struct stat *status)
{
    const int64_t version[] = {(int64_t)status->st_dev, (int64_t)status->st_ino,
                               status->st_size,         status->st_mtim.tv_sec,
                               status->st_ctim.tv_sec,  status->st_ctim.tv_nsec,
                               lookup->is_required};
    const uint64_t key = hash_mix(hash_bytes(version, sizeof(version)), hash_text(lookup->name));
    if (look_at_alias(lookup, key)) {
        return true;
    }
    const int copy = pack_cache_scratch(lookup->err);
    if (copy < 0 || !image_archive_spool(file, copy, lookup->title, lookup->err)) {
        close(copy);
        return false;
    }
    if (!look_in_bundle(lookup, copy)) {
        return false;
    }
    pack_cache_write_alias(key, lookup->is_found ? lookup->pack.digest : NO_IMAGE);
    return true;
}

static bool look_in_path(struct lookup *lookup, const char *path)
{
    struct stat status;
    const int file = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (file < 0) {
        return err_input(lookup->err,
                         errno == ENOENT ? MISTAKE_MISSING_IMAGE : MISTAKE_UNREADABLE_FILE, "%s",
                         strerror(errno));
    }
    if (fstat(file, &status) != 0 || !(S_ISREG(status.st_mode) || S_ISDIR(status.st_mode))) {
        close(file);
        return err_input(lookup->err, MISTAKE_INVALID_IMAGE,
                         "it is neither a directory nor a regular file");
    }
    if (!image_archive_is_compressed(file, 0)) {
        return look_in_bundle(lookup, file);
    }
    const bool is_fine = look_in_compressed(lookup, file, &status);
    close(file);
    return is_fine;
}

/* Both the path and the name may contain colons. The longest path that exists counts. */
static bool find_by_path(struct lookup *lookup, const char *image)
{
    char *path = strdup(image);
    ASSERT(path != NULL);
    lookup->name = "";
    lookup->is_required = true;
    while (access(path, F_OK) != 0 && strchr(path, ':') != NULL) {
        *strrchr(path, ':') = '\0';
        lookup->name = image + strlen(path) + 1;
    }
    const bool is_found = look_in_path(lookup, path);
    free(path);
    return is_found;
}

/* ------------------------------------------------------------------------------------- engines */

static bool take_from_engine(struct lookup *lookup, const char *tool, const char *id)
{
    lookup->name = "";
    lookup->is_required = true;
    if (pack_cache_open(id, &lookup->pack) || look_at_alias(lookup, hash_text(id))) {
        return true;
    }
    const int copy = pack_cache_scratch(lookup->err);
    if (copy < 0 || !engine_save(tool, id, lookup->title, copy, lookup->err)) {
        close(copy);
        return false;
    }
    if (!look_in_bundle(lookup, copy)) {
        return err_wrap(lookup->err, "the output of `%s save`", tool);
    }
    if (strcmp(id, lookup->pack.digest) != 0) {
        pack_cache_write_alias(hash_text(id), lookup->pack.digest);
    }
    return true;
}

static bool find_in_engines(struct lookup *lookup, const struct store_request *request)
{
    static const char *const tools[] = {"docker", "podman"};
    const char *working = NULL; /* the first tool that has reached its store */
    char answers[700] = "";
    char pull[600];
    for (uint32_t i = 0; i < ARRAY_COUNT(tools); i++) {
        char id[PACK_DIGEST_SIZE];
        const enum engine_answer answer = engine_inspect(tools[i], request->image, id, lookup->err);
        const size_t used = strlen(answers);
        if (answer == ENGINE_FOUND) {
            return take_from_engine(lookup, tools[i], id);
        }
        if (answer == ENGINE_NOT_FOUND) {
            if (working == NULL && strstr(lookup->err->text, "connect") == NULL) {
                working = tools[i];
            }
            (void)snprintf(answers + used, sizeof(answers) - used, "%s%s: %.250s",
                           used > 0 ? "; " : "", tools[i], lookup->err->text);
        }
    }
    (void)snprintf(pull, sizeof(pull), "%s pull %s", working != NULL ? working : tools[0],
                   request->image);
    return err_input(lookup->err, MISTAKE_MISSING_IMAGE,
                     "it is not in %sa local store (%s). squall never pulls or builds images. Run "
                     "`%s`, or %s",
                     request->path_count > 0 ? "'imagePath' or " : "",
                     answers[0] != '\0' ? answers : "neither docker nor podman is installed",
                     request->hint[0] != '\0' ? request->hint : pull,
                     text_glob("*.tar*", request->image) || text_glob("*.tgz*", request->image)
                         ? "begin the path of a file with './'"
                         : "list a layout or archive that has the image in 'imagePath'");
}

/* Replaces the error for a pinned image that `imagePath` has under another digest. */
static bool explain_digest(const struct store_request *request, struct err *err)
{
    char name[600];
    (void)snprintf(name, sizeof(name), "%.*s", (int)strcspn(request->image, "@"), request->image);
    for (uint32_t i = 0; i < request->path_count && image_name_digest(request->image) != NULL;
         i++) {
        struct err unread = {0};
        struct lookup tagged = {.title = name, .name = name, .err = &unread};
        if (look_in_path(&tagged, request->paths[i]) && tagged.is_found) {
            pack_close(&tagged.pack);
            return err_input(err, MISTAKE_MISSING_IMAGE,
                             "'%.300s' has '%.200s' with another digest. `docker save` and `podman "
                             "save` can lose the registry's digest. If this is the same image, set "
                             "the group's option 'image' to '%.200s'",
                             request->paths[i], name, name);
        }
    }
    return false;
}

static bool find_by_name(struct lookup *lookup, const struct store_request *request)
{
    if (!image_name_is_valid(request->image)) {
        return err_input(lookup->err, MISTAKE_INVALID_OPTION,
                         "it is not a valid image name. A path begins with '/' or './'");
    }
    lookup->name = request->image;
    for (uint32_t i = 0; i < request->path_count && !lookup->is_found; i++) {
        const char *path = request->paths[i];
        if (!store_is_path(path)) {
            return err_input(lookup->err, MISTAKE_INVALID_OPTION,
                             "imagePath: '%.300s' must begin with '/', or with './' if it is "
                             "relative to the scenario file",
                             path);
        }
        if (!look_in_path(lookup, path)) {
            return err_wrap(lookup->err, "'%.300s' in imagePath", path);
        }
    }
    return lookup->is_found || find_in_engines(lookup, request) ||
           explain_digest(request, lookup->err);
}

/* -------------------------------------------------------------------------------- open packs */

struct opened {
    struct opened *next;
    uint64_t key;
    struct pack own;
    const struct pack *pack; /* `own`, or an earlier pack with the same digest */
};

static struct opened *newest;

static const struct pack *find_opened(uint64_t key)
{
    const struct opened *opened = newest;
    while (opened != NULL && opened->key != key) {
        opened = opened->next;
    }
    return opened != NULL ? opened->pack : NULL;
}

static const struct pack *keep(uint64_t key, const struct pack *pack)
{
    struct opened *opened = malloc(sizeof(*opened));
    ASSERT(opened != NULL);
    *opened = (struct opened){newest, key, *pack, &opened->own};
    for (const struct opened *other = newest; other != NULL; other = other->next) {
        if (strcmp(other->pack->digest, pack->digest) == 0) {
            pack_close(&opened->own);
            opened->pack = other->pack;
            break;
        }
    }
    newest = opened;
    return opened->pack;
}

bool store_is_path(const char *text)
{
    return text[0] == '/' || strncmp(text, "./", 2) == 0 || strncmp(text, "../", 3) == 0 ||
           strcmp(text, ".") == 0 || strcmp(text, "..") == 0;
}

static uint64_t key_of_image(const struct store_request *request)
{
    uint64_t key = hash_mix(1, hash_text(request->image));
    for (uint32_t i = 0; i < request->path_count; i++) {
        key = hash_mix(key, hash_text(request->paths[i]));
    }
    return key;
}

static uint64_t key_of_host_files(const char *path, bool keeps_permissions)
{
    return hash_mix(keeps_permissions ? 3 : 2, hash_text(path));
}

const struct pack *store_opened_image(const struct store_request *request)
{
    return find_opened(key_of_image(request));
}

const struct pack *store_opened_host_files(const char *path, bool keeps_permissions)
{
    return find_opened(key_of_host_files(path, keeps_permissions));
}

bool store_next_request(const char *digest, uint32_t *at, struct store_answer *answer)
{
    uint32_t index = 0;
    for (const struct opened *opened = newest; opened != NULL; opened = opened->next) {
        if (index++ >= *at && strcmp(opened->pack->digest, digest) == 0) {
            *answer = (struct store_answer){opened->key, opened->pack};
            *at = index;
            return true;
        }
    }
    return false;
}

bool store_add_answer(uint64_t key, int file, struct err *err)
{
    struct pack pack;
    return pack_open(&pack, file, err) && keep(key, &pack) != NULL;
}

const struct pack *store_image(const struct store_request *request, struct err *err)
{
    struct lookup lookup = {.title = request->image, .err = err};
    const uint64_t key = key_of_image(request);
    if (find_opened(key) != NULL) {
        return find_opened(key);
    }
    if (host_view_is_rooted()) {
        err_input(err, MISTAKE_MISSING_IMAGE, "the bundle does not contain the image '%.200s'",
                  request->image);
        return NULL;
    }
    if (!(store_is_path(request->image) ? find_by_path(&lookup, request->image)
                                        : find_by_name(&lookup, request)) ||
        !pack_cache_allow_execution(&lookup.pack, err)) {
        err_wrap(err, "image '%.200s'", request->image);
        return NULL;
    }
    return keep(key, &lookup.pack);
}

const struct pack *store_host_files(const char *path, bool keeps_permissions, struct err *err)
{
    const uint64_t key = key_of_host_files(path, keeps_permissions);
    struct tree tree;
    struct pack pack;
    if (find_opened(key) != NULL) {
        return find_opened(key);
    }
    const int file = pack_cache_scratch(err);
    if (file < 0) {
        return NULL;
    }
    tree_init(&tree, file);
    const bool is_open = host_files_pack(path, keeps_permissions, &tree, err) &&
                         pack_cache_reopen(file, &pack, err) &&
                         pack_cache_allow_execution(&pack, err);
    tree_release(&tree);
    close(file);
    return is_open ? keep(key, &pack) : NULL;
}
