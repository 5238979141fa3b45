/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The store remembers each request, so a run only looks its packs up. */
#include "sim/process/host/images.h"

#include "models/models.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/image/store.h"
#include "sim/process/host/process.h"
#include "sim/process/host/root.h"
#include "sim/process/shm/shm_device.h"

#include <string.h>

#define SHARED "shared:"

static struct store_request request_of(const struct spec_program *options, const char *image)
{
    return (struct store_request){image, options->image_path.items, options->image_path.count,
                                  options->image_hint};
}

/* Leaves `pack` NULL if the name is empty. False: the image is not available. */
static bool find_image(const struct spec_program *options, const char *image,
                       const struct pack **pack, struct err *err)
{
    const struct store_request request = request_of(options, image);
    const bool is_set = spec_has_image(options) && request.image[0] != '\0';
    *pack = is_set ? store_image(&request, err) : NULL;
    return !is_set || *pack != NULL;
}

static const struct pack *require_image(const struct spec_program *options, const char *image)
{
    struct err err;
    const struct pack *pack = NULL;
    if (!find_image(options, image, &pack, &err)) {
        machine_refused("%s", err.text);
    }
    return pack;
}

uint32_t images_device(const char *source)
{
    for (size_t i = 0; i < sizeof(shm_devices) / sizeof(shm_devices[0]); i++) {
        if (strcmp(shm_devices[i].path, source) == 0) {
            return shm_devices[i].number;
        }
    }
    return 0;
}

/* NULL: the value in `mounts` names no host path. */
static const char *host_path(const char *source)
{
    if (images_device(source) != 0) {
        return NULL;
    }
    source += strncmp(source, SHARED, strlen(SHARED)) == 0 ? strlen(SHARED) : 0;
    return store_is_path(source) ? source : NULL;
}

bool images_is_host_path(const char *source)
{
    return host_path(source) != NULL;
}

bool models_load_images(const struct spec_program *options, struct err *err)
{
    const struct pack *pack = NULL;
    if (!find_image(options, options->image, &pack, err) ||
        !find_image(options, options->upgrade_image, &pack, err)) {
        return false;
    }
    for (uint32_t i = 0; i < options->mounts.count && spec_has_image(options); i++) {
        const char *target = options->mounts.items[i].name;
        const char *path = host_path(options->mounts.items[i].text);
        if (path != NULL && store_host_files(path, options->has_host_permissions, err) == NULL) {
            return err_wrap(err, "mounts: '%.200s'", target);
        }
    }
    root_warn(options);
    return true;
}

const struct pack *images_root(const struct spec_program *options)
{
    return require_image(options, options->image);
}

const struct pack *images_upgrade(const struct spec_program *options)
{
    return require_image(options, options->upgrade_image);
}

const struct pack *images_mount(const char *source, bool keeps_permissions)
{
    struct err err;
    const char *path = host_path(source);
    const struct pack *pack = path != NULL ? store_host_files(path, keeps_permissions, &err) : NULL;
    if (pack == NULL && path != NULL) {
        machine_refused("mounts: %s", err.text);
    }
    return pack;
}

void models_list_images(const struct spec_program *options,
                        void (*on_image)(void *context, const struct models_image *image),
                        void *context)
{
    const struct store_request request = request_of(options, options->image);
    const struct store_request upgrade = request_of(options, options->upgrade_image);
    const struct pack *root = store_opened_image(&request);
    if (root == NULL) {
        return;
    }
    on_image(context, &(struct models_image){request.image, root->digest, false});
    const struct pack *next = upgrade.image[0] != '\0' ? store_opened_image(&upgrade) : NULL;
    if (next != NULL) {
        on_image(context, &(struct models_image){upgrade.image, next->digest, false});
    }
    for (uint32_t i = 0; i < options->mounts.count; i++) {
        const char *target = options->mounts.items[i].name;
        const char *path = host_path(options->mounts.items[i].text);
        const struct pack *pack =
            path != NULL ? store_opened_host_files(path, options->has_host_permissions) : NULL;
        if (pack != NULL) {
            on_image(context, &(struct models_image){target, pack->digest, true});
        }
    }
}

static void add_to_hash(void *context, const struct models_image *image)
{
    uint64_t *hash = context;
    *hash = hash_mix(*hash, hash_text(image->digest));
}

uint64_t images_hash(const struct spec_program *options, uint64_t hash)
{
    models_list_images(options, add_to_hash, &hash);
    return hash;
}
