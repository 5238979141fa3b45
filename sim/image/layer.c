/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The data passes through two readers, so that it can be hashed before and after decompression.
 * An uncompressed layer is hashed once. */
#include "sim/image/layer.h"

#include "sim/base/mistakes.h"
#include "sim/base/sha256_sum.h"
#include "sim/image/libarchive.h"
#include "sim/image/path.h"

#include <endian.h>
#include <linux/capability.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define CHUNK_BYTES 65536
#define BLOCK_BYTES 512 /* of tar */
#define LINKS_MAX   40
#define WHITEOUT    ".wh."
#define OPAQUE      ".wh..wh..opq"

struct reading {
    struct tree *tree;
    struct import_meter *meter;
    struct image_archive_member rest; /* what has not been read yet */
    struct archive *decompressor;     /* NULL: the data is passed unchanged */
    struct archive *tar;
    const char *failure; /* of reading or decompressing */
    bool is_empty;       /* the decompressor has no entry to read */
    bool is_padded;
    uint64_t plain_bytes;
    struct sha256_sum stored_hash;
    struct sha256_sum plain_hash;
    char stored[CHUNK_BYTES];
    char plain[CHUNK_BYTES];
    char content[CHUNK_BYTES];
};

/* ------------------------------------------------------------------------------------- streams */

static la_ssize_t read_stored(struct archive *, void *context, const void **data)
{
    struct reading *reading = context;
    struct image_archive_member *rest = &reading->rest;
    const size_t size = rest->size < CHUNK_BYTES ? rest->size : CHUNK_BYTES;
    *data = reading->stored;
    if (pread(rest->file, reading->stored, size, (off_t)rest->offset) != (ssize_t)size) {
        reading->failure = "the file cannot be read to its end";
        return -1;
    }
    rest->offset += size;
    rest->size -= size;
    sha256_sum_add(&reading->stored_hash, reading->stored, size);
    import_meter_add(reading->meter, size);
    return (la_ssize_t)size;
}

static la_ssize_t read_plain(struct archive *reader, void *context, const void **data)
{
    struct reading *reading = context;
    la_ssize_t size = 0;
    if (reading->failure != NULL) {
        return -1;
    }
    if (reading->decompressor == NULL) {
        size = read_stored(reader, reading, data);
    } else {
        *data = reading->plain;
        size = reading->is_empty
                   ? 0
                   : libarchive.read_data(reading->decompressor, reading->plain, CHUNK_BYTES);
        if (size < 0) {
            reading->failure = libarchive_error(reading->decompressor);
            return -1;
        }
        sha256_sum_add(&reading->plain_hash, reading->plain, (size_t)size);
    }
    reading->plain_bytes += size > 0 ? (uint64_t)size : 0;
    if (reading->plain_bytes > TREE_BYTES_MAX) {
        reading->failure = "the uncompressed data exceeds the size limit";
        return -1;
    }
    if (size == 0 && !reading->is_padded) { /* `umoci insert` does not pad the last file */
        reading->is_padded = true;
        *data = memset(reading->plain, 0, BLOCK_BYTES);
        return (la_ssize_t)((BLOCK_BYTES - (reading->plain_bytes % BLOCK_BYTES)) % BLOCK_BYTES);
    }
    return size;
}

static void open_decompressor(struct reading *reading)
{
    struct archive_entry *entry = NULL;
    reading->decompressor = libarchive_new_decompressor();
    int result = libarchive.read_open(reading->decompressor, reading, NULL, read_stored, NULL);
    if (result == ARCHIVE_OK) {
        result = libarchive.read_next_header(reading->decompressor, &entry);
    }
    reading->is_empty = result == ARCHIVE_EOF;
    if (result != ARCHIVE_OK && result != ARCHIVE_EOF) {
        reading->failure = libarchive_error(reading->decompressor);
    }
}

/* --------------------------------------------------------------------------------------- paths */

/* A path whose links are resolved. */
struct place {
    uint32_t inode;                  /* the last file that exists */
    uint32_t directory;              /* the last directory that exists */
    char missing[PACK_PATH_MAX + 2]; /* the names after `inode`, each after a slash */
};

static void go_up(const struct tree *tree, struct place *place)
{
    char *slash = strrchr(place->missing, '/');
    if (slash != NULL) {
        *slash = '\0';
    } else {
        place->directory = place->inode == place->directory ? tree_inode(tree, place->inode)->parent
                                                            : place->directory;
        place->inode = place->directory;
    }
}

/* Returns why the path cannot be resolved, or NULL. */
static const char *resolve(const struct tree *tree, const char *path, struct place *place)
{
    const char *pending[LINKS_MAX]; /* what follows each link that is being resolved */
    uint32_t depth = 0;
    uint32_t links = 0;
    place->inode = place->directory = PACK_ROOT;
    place->missing[0] = '\0';
    while (*(path += strspn(path, "/")) != '\0' || depth > 0) {
        char name[PACK_NAME_MAX + 1];
        const size_t length = strcspn(path, "/");
        const size_t used = strlen(place->missing);
        if (length > PACK_NAME_MAX || used + length > PACK_PATH_MAX) {
            return "a link leads to a name that is too long";
        }
        *(char *)mempcpy(name, path, length) = '\0';
        path = length > 0 ? path + length : pending[--depth];
        const uint32_t next = used == 0 ? tree_lookup(tree, place->inode, name) : PACK_NONE;
        if (strcmp(name, "..") == 0) {
            go_up(tree, place);
        } else if (length == 0 || strcmp(name, ".") == 0) {
            continue;
        } else if (next == PACK_NONE) {
            (void)snprintf(place->missing + used, sizeof(place->missing) - used, "/%s", name);
        } else if (!S_ISLNK(tree_inode(tree, next)->mode)) {
            place->inode = next;
            place->directory = S_ISDIR(tree_inode(tree, next)->mode) ? next : place->directory;
        } else if (links++ == LINKS_MAX) {
            return "there are too many levels of symbolic links";
        } else {
            pending[depth++] = path;
            path = tree_target(tree, next);
            place->inode = place->directory = *path == '/' ? PACK_ROOT : place->directory;
        }
    }
    return NULL;
}

static bool is_directory(const struct place *place)
{
    return place->inode == place->directory && place->missing[0] == '\0';
}

/* Resolves the directory of a path from the archive. `name` is "" for the root. */
static const char *resolve_parent(const struct tree *tree, const char *path, struct place *place,
                                  char name[PACK_NAME_MAX + 1])
{
    char clean[PACK_PATH_MAX + 1];
    if (!image_path_clean(path, clean)) {
        return "a path is longer than 4095 bytes, or a name is longer than 255 bytes";
    }
    char *slash = strrchr(clean, '/');
    char *last = slash != NULL ? slash + 1 : clean;
    memcpy(name, last, strlen(last) + 1);
    *last = '\0';
    return resolve(tree, clean, place);
}

static void make_directories(struct tree *tree, struct place *place)
{
    char *rest = place->missing[0] != '\0' ? place->missing + 1 : NULL;
    while (rest != NULL) {
        const uint32_t made = tree_create(tree, &(struct pack_inode){.mode = S_IFDIR | 0755}, NULL);
        tree_link(tree, place->directory, strsep(&rest, "/"), made);
        place->inode = place->directory = made;
    }
}

/* ------------------------------------------------------------------------------------- entries */

/* Each of these functions returns why the entry is invalid, or NULL. */

static const char *find_hard_link(const struct tree *tree, const char *target, uint32_t *inode)
{
    struct place place;
    char name[PACK_NAME_MAX + 1];
    const char *wrong = resolve_parent(tree, target, &place, name);
    if (wrong != NULL) {
        return wrong;
    }
    *inode = is_directory(&place) ? tree_lookup(tree, place.directory, name) : PACK_NONE;
    return *inode == PACK_NONE                       ? "the hard link's target does not exist"
           : S_ISDIR(tree_inode(tree, *inode)->mode) ? "the hard link's target is a directory"
                                                     : NULL;
}

/* Reads the attribute that setcap(8) writes. All its versions have the same start. */
static uint32_t read_capabilities(struct archive_entry *entry)
{
    const char *name = NULL;
    const void *value = NULL;
    size_t size = 0;
    (void)libarchive.entry_xattr_reset(entry);
    while (libarchive.entry_xattr_next(entry, &name, &value, &size) == ARCHIVE_OK) {
        uint32_t words[2]; /* the version with the flags, and the first permitted capabilities */
        if (strcmp(name, "security.capability") == 0 && size >= XATTR_CAPS_SZ_1) {
            memcpy(words, value, sizeof(words));
            return (le32toh(words[1]) & ~PACK_EFFECTIVE) |
                   ((le32toh(words[0]) & VFS_CAP_FLAGS_EFFECTIVE) != 0 ? PACK_EFFECTIVE : 0);
        }
    }
    return 0;
}

/* `inode` is the file that has the name so far. A directory keeps its entries. */
static const char *create(struct tree *tree, struct archive_entry *entry, uint32_t *inode)
{
    const mode_t mode = libarchive.entry_mode(entry);
    const la_int64_t user = libarchive.entry_uid(entry);
    const la_int64_t group = libarchive.entry_gid(entry);
    const char *target = S_ISLNK(mode) ? libarchive.entry_symlink(entry) : NULL;
    if (user < 0 || user >= UINT32_MAX || group < 0 || group >= UINT32_MAX) {
        return "the owner or group is out of range";
    }
    if (S_ISLNK(mode) && (target == NULL || *target == '\0' || strlen(target) > PACK_PATH_MAX)) {
        return "the link's target is empty, or longer than 4095 bytes";
    }
    if (!S_ISDIR(mode) || *inode == PACK_NONE || !S_ISDIR(tree_inode(tree, *inode)->mode)) {
        *inode = tree_create(tree, &(struct pack_inode){.mode = mode}, target);
    }
    struct pack_inode *attributes = tree_inode(tree, *inode);
    attributes->mode = S_ISLNK(mode) ? S_IFLNK | 0777 : mode & (S_IFMT | 07777);
    attributes->user = (uint32_t)user;
    attributes->group = (uint32_t)group;
    attributes->modified_s = libarchive.entry_mtime(entry);
    if (S_ISREG(mode)) {
        attributes->capabilities = read_capabilities(entry);
    }
    return NULL;
}

/* Sets `has_content` if the newest inode awaits the entry's data. */
static const char *apply_name(struct tree *tree, struct archive_entry *entry, bool *has_content)
{
    const char *hard_link = libarchive.entry_hardlink(entry);
    const mode_t mode = libarchive.entry_mode(entry);
    struct place place;
    char name[PACK_NAME_MAX + 1];
    uint32_t inode = PACK_ROOT;
    const char *wrong = resolve_parent(tree, libarchive.entry_pathname(entry), &place, name);
    if (wrong != NULL) {
        return wrong;
    }
    if (name[0] == '\0') {
        return hard_link == NULL && S_ISDIR(mode) ? create(tree, entry, &inode)
                                                  : "the root must be a directory";
    }
    if (strncmp(name, WHITEOUT, strlen(WHITEOUT)) == 0) {
        if (is_directory(&place)) {
            tree_white_out(tree, place.directory,
                           strcmp(name, OPAQUE) == 0 ? NULL : name + strlen(WHITEOUT));
        }
        return NULL;
    }
    if (place.inode != place.directory) {
        return "its parent is not a directory";
    }
    make_directories(tree, &place);
    inode = tree_lookup(tree, place.directory, name);
    tree_link(tree, place.directory, name, PACK_NONE); /* a link cannot keep what it replaces */
    wrong =
        hard_link != NULL ? find_hard_link(tree, hard_link, &inode) : create(tree, entry, &inode);
    if (wrong == NULL) {
        tree_link(tree, place.directory, name, inode);
        *has_content = hard_link == NULL && S_ISREG(mode);
    }
    return wrong;
}

static bool apply_entry(struct reading *reading, struct archive_entry *entry, struct err *err)
{
    const char *path = libarchive.entry_pathname(entry);
    const uint64_t size = (uint64_t)libarchive.entry_size(entry);
    uint64_t end = (uint64_t)libarchive.filter_bytes(reading->tar, 0);
    bool has_content = false;
    if (!tree_check_limits(reading->tree, size, err)) {
        return false;
    }
    const char *wrong =
        path != NULL ? apply_name(reading->tree, entry, &has_content) : "the entry has no name";
    end += has_content && libarchive.entry_sparse_count(entry) == 0 ? size : 0;
    while (has_content) {
        const la_ssize_t got = libarchive.read_data(reading->tar, reading->content, CHUNK_BYTES);
        if (got > 0 && !tree_append(reading->tree, reading->content, (size_t)got, err)) {
            return false;
        }
        wrong = got < 0 ? libarchive_error(reading->tar) : NULL;
        has_content = got > 0;
    }
    if (wrong == NULL && end > reading->plain_bytes) {
        wrong = "the archive ends within this entry";
    }
    if (wrong != NULL) {
        struct text quoted;
        text_init(&quoted);
        text_add_json(&quoted, path != NULL ? path : "");
        err_input(err, MISTAKE_INVALID_IMAGE, "%.200s: %s", text_of(&quoted), wrong);
        text_release(&quoted);
    }
    return wrong == NULL;
}

/* libarchive warns of each name that is not ASCII, and passes its bytes unchanged. */
static bool apply_entries(struct reading *reading, struct err *err)
{
    struct archive_entry *entry = NULL;
    int result = libarchive.read_open(reading->tar, reading, NULL, read_plain, NULL);
    while (result == ARCHIVE_OK || result == ARCHIVE_WARN) {
        result = libarchive.read_next_header(reading->tar, &entry);
        if ((result == ARCHIVE_OK || result == ARCHIVE_WARN) && !apply_entry(reading, entry, err)) {
            return false;
        }
    }
    return result == ARCHIVE_EOF ||
           err_input(err, MISTAKE_INVALID_IMAGE, "the data is not a complete tar archive: %s",
                     libarchive_error(reading->tar));
}

/* ------------------------------------------------------------------------------------- digests */

static bool check_digest(const char *what, const struct sha256 *actual, const char *expected,
                         struct err *err)
{
    return strcmp(actual->hex, expected + strlen("sha256:")) == 0 ||
           err_input(err, MISTAKE_DAMAGED_IMAGE, "the %s has the digest sha256:%s instead of %s",
                     what, actual->hex, expected);
}

/* Damage explains an invalid entry, so a wrong digest replaces that error. */
static bool verify(struct reading *reading, const struct layer *layer, bool is_applied,
                   struct err *err)
{
    const void *data = NULL;
    const bool is_hopeless = !is_applied && strcmp(err->id, MISTAKE_INVALID_IMAGE.id) != 0;
    while (!is_hopeless && read_plain(NULL, reading, &data) > 0) {
    }
    while (!is_hopeless && read_stored(NULL, reading, &data) > 0) {
    }
    const struct sha256 stored = sha256_sum_finish(&reading->stored_hash);
    const struct sha256 plain = sha256_sum_finish(&reading->plain_hash);
    if (is_hopeless ||
        (layer->digest != NULL && !check_digest("file", &stored, layer->digest, err))) {
        return false;
    }
    if (reading->failure != NULL) {
        return err_input(err, MISTAKE_INVALID_IMAGE, "%s", reading->failure);
    }
    return check_digest("uncompressed data", reading->decompressor != NULL ? &plain : &stored,
                        layer->diff_id, err) &&
           is_applied;
}

bool layer_apply(const struct layer *layer, struct image_archive *archive, struct tree *tree,
                 struct import_meter *meter, struct err *err)
{
    struct image_archive_member member;
    if (!libarchive_load(err) || !image_archive_open_member(archive, layer->member, &member, err)) {
        return false;
    }
    struct reading *reading = calloc(1, sizeof(*reading));
    ASSERT(reading != NULL);
    reading->tree = tree;
    reading->meter = meter;
    reading->rest = member;
    sha256_sum_init(&reading->stored_hash);
    sha256_sum_init(&reading->plain_hash);
    reading->tar = libarchive_new_tar();
    if (image_archive_is_compressed(member.file, member.offset)) {
        open_decompressor(reading);
    }
    const bool is_fine = verify(reading, layer, apply_entries(reading, err), err);
    tree->layer++;
    (void)libarchive.read_free(reading->tar);
    (void)libarchive.read_free(reading->decompressor);
    close(member.file);
    free(reading);
    return is_fine;
}
