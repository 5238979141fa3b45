/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The store remembers each request, so a run only looks its packs up. */
#include "sim/process/host/images.h"

#include "models/models.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/image/store.h"
#include "sim/process/host/process.h"

#include <string.h>

#define SHARED "shared:"

static const char *next_string(const char *text)
{
    return text + strlen(text) + 1;
}

static bool has_image(const struct sq_value *options)
{
    return options[OPTION_IMAGE].text[0] != '\0';
}

static struct store_request request_of(const struct sq_value *options, enum process_option option)
{
    const struct sq_value *paths = &options[OPTION_IMAGE_PATH];
    return (struct store_request){options[option].text,
                                  {(uint32_t)paths->number, paths->text},
                                  options[OPTION_IMAGE_HINT].text};
}

/* Leaves `pack` NULL if the option is empty. False: the image is not available. */
static bool find_image(const struct sq_value *options, enum process_option option,
                       const struct pack **pack, struct err *err)
{
    const struct store_request request = request_of(options, option);
    const bool is_set = has_image(options) && request.image[0] != '\0';
    *pack = is_set ? store_image(&request, err) : NULL;
    return !is_set || *pack != NULL;
}

static const struct pack *require_image(const struct sq_value *options, enum process_option option)
{
    struct err err;
    const struct pack *pack = NULL;
    if (!find_image(options, option, &pack, &err)) {
        machine_refused("%s", err.text);
    }
    return pack;
}

/* NULL: the value in `mounts` names no host path. */
static const char *host_path(const char *source)
{
    source += strncmp(source, SHARED, strlen(SHARED)) == 0 ? strlen(SHARED) : 0;
    return store_is_path(source) ? source : NULL;
}

bool images_is_host_path(const char *source)
{
    return host_path(source) != NULL;
}

bool models_load_images(const struct sq_value *values, struct err *err)
{
    const char *target = values[OPTION_MOUNTS].text;
    const struct pack *pack = NULL;
    if (!find_image(values, OPTION_IMAGE, &pack, err) ||
        !find_image(values, OPTION_UPGRADE_IMAGE, &pack, err)) {
        return false;
    }
    for (int64_t i = 0; i < values[OPTION_MOUNTS].number && has_image(values); i += 2) {
        const char *path = host_path(next_string(target));
        if (path != NULL && store_host_files(path, err) == NULL) {
            return err_wrap(err, "mounts: '%.200s'", target);
        }
        target = next_string(next_string(target));
    }
    return true;
}

const struct pack *images_root(const struct sq_value *options)
{
    return require_image(options, OPTION_IMAGE);
}

const struct pack *images_upgrade(const struct sq_value *options)
{
    return require_image(options, OPTION_UPGRADE_IMAGE);
}

const struct pack *images_mount(const char *source)
{
    struct err err;
    const char *path = host_path(source);
    const struct pack *pack = path != NULL ? store_host_files(path, &err) : NULL;
    if (pack == NULL && path != NULL) {
        machine_refused("mounts: %s", err.text);
    }
    return pack;
}

void models_list_images(const struct sq_value *values,
                        void (*on_image)(void *context, const struct models_image *image),
                        void *context)
{
    const char *target = values[OPTION_MOUNTS].text;
    const struct store_request request = request_of(values, OPTION_IMAGE);
    const struct store_request upgrade = request_of(values, OPTION_UPGRADE_IMAGE);
    const struct pack *root = store_opened_image(&request);
    if (root == NULL) {
        return;
    }
    on_image(context, &(struct models_image){request.image, root->digest, false});
    const struct pack *next = upgrade.image[0] != '\0' ? store_opened_image(&upgrade) : NULL;
    if (next != NULL) {
        on_image(context, &(struct models_image){upgrade.image, next->digest, false});
    }
    for (int64_t i = 0; i < values[OPTION_MOUNTS].number; i += 2) {
        const char *path = host_path(next_string(target));
        const struct pack *pack = path != NULL ? store_opened_host_files(path) : NULL;
        if (pack != NULL) {
            on_image(context, &(struct models_image){target, pack->digest, true});
        }
        target = next_string(next_string(target));
    }
}

static void add_to_hash(void *context, const struct models_image *image)
{
    uint64_t *hash = context;
    *hash = hash_mix(*hash, hash_text(image->digest));
}

uint64_t images_hash(const struct sq_value *options, uint64_t hash)
{
    models_list_images(options, add_to_hash, &hash);
    return hash;
}
