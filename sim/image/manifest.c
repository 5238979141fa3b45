/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An OCI layout begins at index.json. `docker save` writes manifest.json, and since Docker 25 both.
 * An image is looked for in index.json first. */
#include "sim/image/manifest.h"

#include "sim/base/architecture.h"
#include "sim/base/hash.h"
#include "sim/base/json.h"
#include "sim/base/mistakes.h"
#include "sim/base/order.h"
#include "sim/image/name.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define OCI_INDEX       "index.json"
#define DOCKER_MANIFEST "manifest.json"
#define INDEX_DEPTH_MAX 8
#define NAMES_BYTES_MAX 300

struct search {
    struct image_archive *archive;
    const char *name;
    bool is_tag; /* the name is only a tag */
    struct manifest *manifest;
    struct err *err;
};

/* "" if the value is no string. */
static const char *string_of(struct image_archive *archive, const char *value)
{
    char *decoded = json_string(value);
    const char *copy = decoded != NULL ? arena_strdup(&archive->arena, decoded) : "";
    free(decoded);
    return copy;
}

static const char *annotation(struct image_archive *archive, const char *descriptor,
                              const char *key)
{
    return string_of(archive, json_find(json_find(descriptor, "annotations"), key));
}

/* A full name if there is one, else a tag. */
static const char *name_of(struct image_archive *archive, const char *descriptor, bool is_full)
{
    const char *full = annotation(archive, descriptor, "io.containerd.image.name");
    return is_full && full[0] != '\0'
               ? full
               : annotation(archive, descriptor, "org.opencontainers.image.ref.name");
}

/* ----------------------------------------------------------------------------------- documents */

static const char *read_digest(const struct search *search, const char *value)
{
    const char *digest = string_of(search->archive, value);
    if (!image_name_is_digest(digest)) {
        err_input(search->err, MISTAKE_INVALID_IMAGE, "%.100s is not a SHA-256 digest",
                  digest[0] != '\0'
                      ? arena_strndup(&search->archive->arena, value, json_length(value))
                      : "a missing value");
        return NULL;
    }
    return digest;
}

static const char *blob_name(struct image_archive *archive, const char *digest)
{
    return arena_printf(&archive->arena, "blobs/sha256/%s", digest + strlen("sha256:"));
}

static const char *digest_of(struct image_archive *archive, const char *text)
{
    return arena_printf(&archive->arena, "sha256:%s", sha256_of(text, strlen(text)).hex);
}

/* `digest` may be NULL. */
static const char *read_verified(const struct search *search, const char *member,
                                 const char *digest)
{
    const char *text = image_archive_read_json(search->archive, member, search->err);
    if (text != NULL && digest != NULL && strcmp(digest_of(search->archive, text), digest) != 0) {
        err_input(search->err, MISTAKE_DAMAGED_IMAGE, "'%.200s' has the digest %s", member,
                  digest_of(search->archive, text));
        return NULL;
    }
    return text;
}

static const char *read_blob(const struct search *search, const char *descriptor)
{
    const char *digest = read_digest(search, json_find(descriptor, "digest"));
    return digest != NULL ? read_verified(search, blob_name(search->archive, digest), digest)
                          : NULL;
}

/* 0: this build cannot run it. */
static uint32_t rank_platform(struct image_archive *archive, const char *platform)
{
    return architecture_rank_image(
        architecture_own(),
        (struct image_platform){string_of(archive, json_find(platform, "os")),
                                string_of(archive, json_find(platform, "architecture")),
                                string_of(archive, json_find(platform, "variant"))});
}

static const char *platform_name(struct image_archive *archive, const char *platform)
{
    struct text name;
    text_init(&name);
    text_printf(&name, "%.20s/%.20s", string_of(archive, json_find(platform, "os")),
                string_of(archive, json_find(platform, "architecture")));
    const char *copy = arena_one_line(&archive->arena, text_of(&name));
    text_release(&name);
    return copy;
}

/* `layers` lists descriptors, or the names of members. */
static bool read_image(const struct search *search, const char *config, const char *layers)
{
    struct manifest *manifest = search->manifest;
    const char *rootfs = json_find(config, "rootfs");
    const char *diff_id = json_first(json_find(rootfs, "diff_ids"));
    const char *item = json_first(layers);
    if (rootfs == NULL) {
        return err_input(search->err, MISTAKE_INVALID_IMAGE,
                         "it is not a container image: its configuration has no 'rootfs'");
    }
    if (rank_platform(search->archive, config) == 0) {
        const char *own = architecture_own()->image;
        return err_input(search->err, MISTAKE_IMAGE_PLATFORM,
                         "it is built for %s, but this machine runs only linux/%s. Pull or build "
                         "it with --platform linux/%s",
                         platform_name(search->archive, config), own, own);
    }
    for (; item != NULL && diff_id != NULL; item = json_next(item), diff_id = json_next(diff_id)) {
        if (manifest->layer_count == MANIFEST_LAYERS_MAX) {
            return err_input(search->err, MISTAKE_IMAGE_TOO_LARGE, "it has more than %d layers",
                             MANIFEST_LAYERS_MAX);
        }
        struct layer *layer = &manifest->layers[manifest->layer_count++];
        const bool is_name = *item == '"';
        layer->digest = is_name ? NULL : read_digest(search, json_find(item, "digest"));
        layer->diff_id = read_digest(search, diff_id);
        if (layer->diff_id == NULL || (!is_name && layer->digest == NULL)) {
            return false;
        }
        layer->member =
            is_name ? string_of(search->archive, item) : blob_name(search->archive, layer->digest);
    }
    manifest->config = config;
    manifest->id = digest_of(search->archive, config);
    return (item == NULL && diff_id == NULL) ||
           err_input(search->err, MISTAKE_INVALID_IMAGE,
                     "its manifest and its configuration list different numbers of layers");
}

/* --------------------------------------------------------------------------------- OCI layouts */

/* False for attestations, signatures and other artifacts. */
static bool is_image(const char *descriptor)
{
    const char *annotations = json_find(descriptor, "annotations");
    const char *artifact = json_find(descriptor, "artifactType");
    return json_find(annotations, "vnd.docker.reference.type") == NULL &&
           json_find(annotations, "io.containerd.manifest.subject") == NULL &&
           (artifact == NULL || json_is(artifact, "application/vnd.oci.image.config.v1+json") ||
            json_is(artifact, "application/vnd.docker.container.image.v1+json")) &&
           !json_is(json_find(json_find(descriptor, "platform"), "os"), "unknown");
}

static uint32_t rank_of(const struct search *search, const char *descriptor)
{
    return rank_platform(search->archive, json_find(descriptor, "platform"));
}

/* Next to a full name, containerd and Docker write only its tag into `ref.name`. The tag of
 * web:alpine is not the name alpine. */
static bool has_name(const struct search *search, const char *descriptor, const char *name)
{
    const char *full = name_of(search->archive, descriptor, true);
    const char *reference = name_of(search->archive, descriptor, false);
    const char *colon = strrchr(full, ':');
    const bool is_tag = colon != NULL && strcmp(colon + 1, reference) == 0;
    return name[0] == '\0' || image_name_matches(name, full) ||
           (is_tag == search->is_tag && strcmp(name, reference) == 0);
}

static bool refuse_ambiguous(const struct search *search)
{
    const char *names = manifest_list_names(search->archive);
    return search->name[0] == '\0'
               ? err_input(search->err, MISTAKE_AMBIGUOUS_IMAGE,
                           "it holds several images (%s). Select one with PATH:NAME", names)
               : err_input(search->err, MISTAKE_AMBIGUOUS_IMAGE,
                           "several images have this name (the names are %s)", names);
}

/* Sets `chosen` to the best descriptor of an index, or to NULL. `name` is NULL in a multi-platform
 * index, where the first of equal descriptors counts. */
static bool choose(const struct search *search, const char *index, const char *name,
                   const char **chosen)
{
    bool is_ambiguous = false;
    *chosen = NULL;
    for (const char *item = json_first(json_find(index, "manifests")); item != NULL;
         item = json_next(item)) {
        if (!is_image(item) || (name != NULL && !has_name(search, item, name))) {
            continue;
        }
        if (*chosen == NULL || rank_of(search, item) > rank_of(search, *chosen)) {
            *chosen = item;
            is_ambiguous = false;
        } else if (name != NULL && rank_of(search, item) == rank_of(search, *chosen)) {
            is_ambiguous |= strcmp(string_of(search->archive, json_find(item, "digest")),
                                   string_of(search->archive, json_find(*chosen, "digest"))) != 0;
        }
    }
    if (*chosen != NULL && rank_of(search, *chosen) == 0) {
        return err_input(search->err, MISTAKE_IMAGE_PLATFORM,
                         "it is built for %s, and has no variant for this machine's linux/%s",
                         platform_name(search->archive, json_find(*chosen, "platform")),
                         architecture_own()->image);
    }
    return !is_ambiguous || refuse_ambiguous(search);
}

/* Docker's containerd store saves the whole index, but only the platforms that it has pulled. */
static bool check_saved(const struct search *search, const char *index, const char *chosen)
{
    const char *saved = NULL;
    for (const char *item = json_first(json_find(index, "manifests")); item != NULL;
         item = json_next(item)) {
        const char *digest = string_of(search->archive, json_find(item, "digest"));
        if (is_image(item) && image_name_is_digest(digest) &&
            image_archive_has(search->archive, blob_name(search->archive, digest))) {
            if (item == chosen || rank_of(search, item) > 0) {
                return true;
            }
            saved = saved != NULL ? saved : item;
        }
    }
    return saved == NULL ||
           err_input(search->err, MISTAKE_IMAGE_PLATFORM,
                     "only its variant for %s was saved, but this machine runs only linux/%s. Pull "
                     "it with --platform linux/%s, and save it again",
                     platform_name(search->archive, json_find(saved, "platform")),
                     architecture_own()->image, architecture_own()->image);
}

/* `document` is an index or a manifest. NULL: reading it has failed. */
static bool descend(const struct search *search, const char *document)
{
    for (uint32_t depth = 0; json_find(document, "manifests") != NULL; depth++) {
        const char *chosen = NULL;
        if (!choose(search, document, NULL, &chosen)) {
            return false;
        }
        if (chosen == NULL || depth == INDEX_DEPTH_MAX) {
            return err_input(search->err, MISTAKE_INVALID_IMAGE, "its index leads to no image");
        }
        document = check_saved(search, document, chosen) ? read_blob(search, chosen) : NULL;
    }
    const char *config = document != NULL ? read_blob(search, json_find(document, "config")) : NULL;
    return config != NULL && read_image(search, config, json_find(document, "layers"));
}

static bool find_in_layout(const struct search *search)
{
    const char *pinned = image_name_digest(search->name);
    const char *chosen = NULL;
    if (pinned != NULL) {
        const char *member = blob_name(search->archive, pinned);
        return !image_archive_has(search->archive, member) ||
               descend(search, read_verified(search, member, pinned));
    }
    const char *index = image_archive_read_json(search->archive, OCI_INDEX, search->err);
    return index != NULL && choose(search, index, search->name, &chosen) &&
           (chosen == NULL || descend(search, read_blob(search, chosen)));
}

/* ------------------------------------------------------------------------------ Docker archives */

static bool has_repo_tag(const struct search *search, const char *item)
{
    const char *tag = json_first(json_find(item, "RepoTags"));
    while (tag != NULL && !image_name_matches(search->name, string_of(search->archive, tag))) {
        tag = json_next(tag);
    }
    return tag != NULL || search->name[0] == '\0';
}

/* A configuration is named after its digest, as in HEX.json, sha256:HEX or blobs/sha256/HEX. */
static const char *digest_in_name(struct image_archive *archive, const char *member)
{
    const size_t length = strlen(member) - (text_glob("*.json", member) ? strlen(".json") : 0);
    const char *digest =
        length >= 64 ? arena_printf(&archive->arena, "sha256:%.64s", member + length - 64) : "";
    return image_name_is_digest(digest) ? digest : NULL;
}

static bool find_in_archive(const struct search *search)
{
    const char *list = image_archive_read_json(search->archive, DOCKER_MANIFEST, search->err);
    const char *chosen = NULL;
    const char *member = NULL;
    for (const char *item = json_first(list); item != NULL; item = json_next(item)) {
        if (has_repo_tag(search, item)) {
            const char *own = string_of(search->archive, json_find(item, "Config"));
            if (member != NULL && strcmp(member, own) != 0) {
                return refuse_ambiguous(search);
            }
            chosen = item;
            member = own;
        }
    }
    if (chosen == NULL) {
        return list != NULL;
    }
    const char *config = read_verified(search, member, digest_in_name(search->archive, member));
    return config != NULL && read_image(search, config, json_find(chosen, "Layers"));
}

bool manifest_find(struct image_archive *archive, const char *name, bool may_be_tag,
                   struct manifest *manifest, struct err *err)
{
    const struct search search = {archive, name, false, manifest, err};
    const struct search by_tag = {archive, name, true, manifest, err};
    const bool is_layout = image_archive_has(archive, OCI_INDEX);
    const bool is_archive = image_archive_has(archive, DOCKER_MANIFEST);
    manifest->id = NULL;
    manifest->layer_count = 0;
    if (!is_layout && !is_archive) {
        return err_input(err, MISTAKE_INVALID_IMAGE,
                         "it has neither " OCI_INDEX " nor " DOCKER_MANIFEST ". Use an OCI "
                         "layout or the output of `docker save`, not of `docker export`");
    }
    return (!is_layout || find_in_layout(&search)) &&
           (manifest->id != NULL || !is_archive || find_in_archive(&search)) &&
           (manifest->id != NULL || !is_layout || !may_be_tag || find_in_layout(&by_tag));
}

static void add_name(struct text *names, const char *name)
{
    if (name[0] != '\0' && names->length < NAMES_BYTES_MAX) {
        text_add(names, names->length > 0 ? ", " : "");
        text_add_escaped(names, name, (const struct text_escape[]){{'\n', " "}, {0, NULL}});
        text_add(names, names->length >= NAMES_BYTES_MAX ? ", ..." : "");
    }
}

const char *manifest_list_names(struct image_archive *archive)
{
    const char *index = image_archive_read_json(archive, OCI_INDEX, NULL);
    struct text names;
    text_init(&names);
    for (const char *item = json_first(json_find(index, "manifests")); item != NULL;
         item = json_next(item)) {
        add_name(&names, name_of(archive, item, true));
    }
    const char *list =
        names.length == 0 ? image_archive_read_json(archive, DOCKER_MANIFEST, NULL) : NULL;
    for (const char *item = json_first(list); item != NULL; item = json_next(item)) {
        for (const char *tag = json_first(json_find(item, "RepoTags")); tag != NULL;
             tag = json_next(tag)) {
            add_name(&names, string_of(archive, tag));
        }
    }
    const char *copy =
        names.length > 0 ? arena_strdup(&archive->arena, text_of(&names)) : "none has a name";
    text_release(&names);
    return copy;
}

/* ------------------------------------------------------------------------------- configuration */

/* Takes a string, the items of a list, or the sorted keys of an object. False: one of them is no
 * string, or contains a NUL. */
static bool add_field(struct tree *tree, enum pack_field field, const char *value)
{
    struct vec strings; /* char * */
    bool is_valid = true;
    if (value == NULL || *value == 'n') {
        return true;
    }
    const bool is_object = *value == '{';
    const bool is_list = *value == '[';
    vec_init(&strings, sizeof(char *), UINT32_MAX);
    for (const char *item = is_object ? json_first_key(value)
                            : is_list ? json_first(value)
                                      : value;
         item != NULL && is_valid; item = is_object ? json_next(json_value_of(item))
                                          : is_list ? json_next(item)
                                                    : NULL) {
        char *string = json_string(item);
        vec_append(&strings, (const void *)&string);
        is_valid = string != NULL;
    }
    if (is_object && is_valid) {
        vec_sort(&strings, compare_strings);
    }
    for (uint32_t i = 0; i < strings.count; i++) {
        char *string = *(char **)vec_at(&strings, i);
        tree_add_to_field(tree, field, is_valid ? string : "");
        free(string);
    }
    vec_release(&strings);
    return is_valid;
}

static bool add_config(struct tree *tree, const char *config, struct err *err)
{
    static const char *const fields[PACK_FIELD_COUNT] = {[PACK_ENTRYPOINT] = "Entrypoint",
                                                         [PACK_COMMAND] = "Cmd",
                                                         [PACK_ENVIRONMENT] = "Env",
                                                         [PACK_VOLUMES] = "Volumes",
                                                         [PACK_PORTS] = "ExposedPorts",
                                                         [PACK_USER] = "User",
                                                         [PACK_WORKING_DIRECTORY] = "WorkingDir",
                                                         [PACK_STOP_SIGNAL] = "StopSignal",
                                                         [PACK_HEALTH_TEST] = "Test"};
    static const char *const numbers[PACK_NUMBER_COUNT] = {
        [PACK_HEALTH_INTERVAL] = "Interval",
        [PACK_HEALTH_TIMEOUT] = "Timeout",
        [PACK_HEALTH_START_PERIOD] = "StartPeriod",
        [PACK_HEALTH_START_INTERVAL] = "StartInterval",
        [PACK_HEALTH_RETRIES] = "Retries"};
    const char *health = json_find(config, "Healthcheck");
    for (uint32_t i = 0; i < PACK_FIELD_COUNT; i++) {
        if (!add_field(tree, (enum pack_field)i,
                       json_find(i == PACK_HEALTH_TEST ? health : config, fields[i]))) {
            return err_input(err, MISTAKE_INVALID_IMAGE, "its configuration has an invalid '%s'",
                             fields[i]);
        }
    }
    for (uint32_t i = 0; i < PACK_NUMBER_COUNT; i++) {
        const char *value = json_find(health, numbers[i]);
        uint64_t number = 0;
        if (value != NULL && *value != 'n' &&
            (!json_integer(value, &number) || number > INT64_MAX)) {
            return err_input(err, MISTAKE_INVALID_IMAGE, "its health check has an invalid '%s'",
                             numbers[i]);
        }
        tree->header.numbers[i] = (int64_t)number;
    }
    return true;
}

bool manifest_unpack(const struct manifest *manifest, struct image_archive *archive,
                     const char *name, struct tree *tree, struct err *err)
{
    struct import_meter meter = {.action = "importing", .name = name};
    (void)snprintf(tree->header.digest, PACK_DIGEST_SIZE, "%s", manifest->id);
    if (!add_config(tree, json_find(manifest->config, "config"), err)) {
        return false;
    }
    for (uint32_t i = 0; i < manifest->layer_count; i++) {
        struct image_archive_member member;
        if (!image_archive_open_member(archive, manifest->layers[i].member, &member, err)) {
            return err_wrap(err, "layer %u", i + 1);
        }
        meter.total_bytes += member.size;
        close(member.file);
    }
    for (uint32_t i = 0; i < manifest->layer_count; i++) {
        if (!layer_apply(&manifest->layers[i], archive, tree, &meter, err)) {
            return err_wrap(err, "layer %u", i + 1);
        }
    }
    return true;
}
