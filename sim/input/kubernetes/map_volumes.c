/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns a container's volume mounts into options, with the files of ConfigMaps, Secrets and the
 * downward API. */
#include "sim/input/kubernetes/map.h"

#include "sim/input/kubernetes/value.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define TOKEN_DIRECTORY "/var/run/secrets/kubernetes.io/serviceaccount"

/* The options that are being built. */
struct mounts {
    const struct kubernetes_subject *subject;
    struct arena *arena;
    struct kubernetes_report *report;
    struct collection sources;
    struct collection options;
    struct collection read_only;
    struct collection files;
    struct collection file_options;
    struct collection exclusive; /* the names of claims */
};

/* What all mounts of a volume have in common. */
struct volume {
    const char *source;
    const char *options; /* "", or each ends with a comma */
    bool is_read_only;
};

/* Removes `.` and extra slashes. "": the path is the volume's root, or has been reported. */
static const char *path_within(struct mounts *mounts, const struct yaml_node *cause,
                               const char *path)
{
    if (*path == '/' || strstr(arena_printf(mounts->arena, "/%s/", path), "/../") != NULL) {
        kubernetes_fail(mounts->report, cause, MISTAKE_INVALID_VALUE,
                        "Kubernetes rejects this path: it must be relative, and without '..'");
        return "";
    }
    return convert_join(mounts->arena, "/", path) + 1;
}

/* --------------------------------------------------------------------------------------- files */

static const char *mode_of(struct arena *arena, const struct yaml_node *mode)
{
    return mode == NULL ? "" : arena_printf(arena, "mode=%04llo", strtoull(mode->text, NULL, 10));
}

/* `item` has the `path` and perhaps a `mode`. */
static void put_file(struct mounts *mounts, const char *volume, const struct yaml_node *item,
                     struct kubernetes_datum content)
{
    struct arena *arena = mounts->arena;
    const struct yaml_node *path = yaml_find(item, "path");
    const struct yaml_node *key = convert_scalar(
        arena, path, arena_printf(arena, "%s/%s", volume, path_within(mounts, path, path->text)));
    const char *mode = mode_of(arena, yaml_find(item, "mode"));
    const char *options = !content.is_base64 ? mode
                          : *mode == '\0'    ? "base64"
                                             : arena_printf(arena, "%s,base64", mode);
    collection_put(&mounts->files, key, content.node);
    collection_put(&mounts->file_options, key,
                   *options != '\0' ? convert_scalar(arena, path, options) : NULL);
}

/* Base64 keeps the braces in a file from being taken for placeholders. */
static struct kubernetes_datum content_of(struct arena *arena, struct kubernetes_datum datum)
{
    const char *text = datum.node->text;
    if (datum.is_base64) {
        text = kubernetes_without_blanks(arena, text);
    } else if (strstr(text, "{{") != NULL) {
        text = kubernetes_encode(arena, text);
        datum.is_base64 = true;
    }
    return (struct kubernetes_datum){convert_scalar(arena, datum.node, text), datum.is_base64};
}

static void put_data(struct mounts *mounts, const char *volume, const char *kind,
                     const struct yaml_node *reference)
{
    struct arena *arena = mounts->arena;
    const struct yaml_node *name = yaml_find(reference, "secretName");
    name = name != NULL ? name : yaml_find(reference, "name");
    const struct yaml_node *object = kubernetes_find(mounts->subject, kind, convert_text(name, ""));
    const bool is_needed = reference != NULL && !kubernetes_has(reference, "optional", "true");
    if (object == NULL && is_needed) {
        kubernetes_report_missing(mounts->subject, kind,
                                  name != NULL ? name : convert_scalar(arena, reference, ""));
    }
    if (object == NULL || !kubernetes_has_room(mounts->subject, reference, 0)) {
        return;
    }
    const struct yaml_node *items = yaml_find(reference, "items");
    const struct yaml_node *list = items != NULL ? items : kubernetes_data_keys(arena, object);
    for (uint32_t i = 0;
         i < kubernetes_count(list) && kubernetes_has_room(mounts->subject, list, 0); i++) {
        const struct yaml_node *item =
            items != NULL ? items->items[i] : convert_with(arena, NULL, "path", list->keys[i]);
        const char *key = convert_text(item, items != NULL ? "key" : "path");
        const struct kubernetes_datum datum = kubernetes_datum_of(object, key);
        if (datum.node != NULL) {
            put_file(mounts, volume, item, content_of(arena, datum));
        } else if (is_needed) {
            kubernetes_fail(mounts->report, item, MISTAKE_MISSING_OBJECT,
                            "the %s '%s' has no key '%s', so the pod never starts", kind,
                            convert_text(name, ""), key);
        }
    }
}

/* `source` is a volume, or a source of a projected one. */
static void put_files(struct mounts *mounts, const char *volume, const struct yaml_node *source)
{
    put_data(mounts, volume, "ConfigMap", yaml_find(source, "configMap"));
    put_data(mounts, volume, "Secret", yaml_find(source, "secret"));
    const struct yaml_node *items = convert_at(source, "downwardAPI.items");
    for (uint32_t i = 0;
         i < kubernetes_count(items) && kubernetes_has_room(mounts->subject, items, 0); i++) {
        const struct yaml_node *item = items->items[i];
        const char *template = kubernetes_downward(mounts->subject, item);
        if (template == NULL) {
            kubernetes_fail(mounts->report, item, MISTAKE_MISSING_KEY,
                            "this item needs 'fieldRef' or 'resourceFieldRef'");
            continue;
        }
        put_file(
            mounts, volume, item,
            (struct kubernetes_datum){kubernetes_render(mounts->subject, item, template), false});
    }
}

/* ------------------------------------------------------------------------------------- volumes */

static const char *size_of(struct arena *arena, const struct yaml_node *node, const char *path)
{
    const int64_t bytes = kubernetes_units_at(node, path);
    return bytes > 0 ? arena_printf(arena, "size=%" PRId64 ",", bytes) : "";
}

static bool is_exclusive(const struct yaml_node *claim)
{
    const struct yaml_node *modes = convert_at(claim, "spec.accessModes");
    bool is_found = true;
    for (uint32_t i = 0; i < kubernetes_count(modes); i++) {
        is_found &= !text_glob("*Many", modes->items[i]->text);
    }
    return is_found;
}

static struct volume shared_claim_of(struct mounts *mounts, const struct yaml_node *reference)
{
    struct arena *arena = mounts->arena;
    const struct kubernetes_subject *subject = mounts->subject;
    const struct yaml_node *object = subject->workload->object;
    const struct yaml_node *name = yaml_find(reference, "claimName");
    const struct yaml_node *claim = kubernetes_find(subject, "PersistentVolumeClaim", name->text);
    const char *source = arena_printf(arena, "shared-claim:%s.%s", name->text,
                                      convert_text(object, "metadata.namespace"));
    const struct yaml_node *user = collection_find(&subject->map->claim_users, source);
    collection_put(&subject->map->claim_users, convert_scalar(arena, name, source), object);
    const bool is_shared = (user != NULL && user != object) ||
                           !kubernetes_has(kubernetes_replicas(arena, object), "", "1");
    const bool has_job =
        kubernetes_is_kind(object, "Job") || (user != NULL && kubernetes_is_kind(user, "Job"));
    if (claim == NULL) {
        kubernetes_report_missing(subject, "PersistentVolumeClaim", name);
    } else if (is_exclusive(claim) && is_shared && !has_job) {
        kubernetes_refuse(mounts->report, name, "accessModes",
                          "Several pods mount this claim, which only one machine can attach.");
    } else if (is_exclusive(claim) &&
               !convert_is_ignored(&mounts->report->ignored, "accessModes")) {
        const struct yaml_node *item = kubernetes_render(subject, name, strchr(source, ':') + 1);
        collection_put(&mounts->exclusive, item, item);
    }
    return (struct volume){source, size_of(arena, claim, "spec.resources.requests.storage"),
                           kubernetes_has(reference, "readOnly", "true")};
}

static bool matches_any(const char *const *patterns, const char *text)
{
    while (*patterns != NULL && !text_glob(*patterns, text)) {
        patterns++;
    }
    return *patterns != NULL;
}

/* True for a directory that the pod fills itself. The replicas of a StatefulSet need one each. */
static bool is_for_data(const struct mounts *mounts, const struct yaml_node *host,
                        const struct yaml_node *mount)
{
    static const char *const system[] = {"//",
                                         "/proc/*",
                                         "/sys/*",
                                         "/dev/*",
                                         "/etc/*",
                                         "/run/*",
                                         "/var/run/*",
                                         "/var/log/*",
                                         "/var/lib/",
                                         "/var/lib/docker/*",
                                         "/var/lib/container*",
                                         "/var/lib/kubelet/*",
                                         NULL};
    static const char *const data[] = {"/var/lib/*", "/bitnami/*",  "*data/*",
                                       "*/db/*",     "*/uploads/*", NULL};
    struct arena *arena = mounts->arena;
    const struct yaml_node *object = mounts->subject->workload->object;
    const char *source = convert_join(arena, "/", convert_text(host, "path"));
    return !kubernetes_has(mount, "readOnly", "true") &&
           !matches_any(system, arena_printf(arena, "%s/", source)) &&
           (!kubernetes_is_kind(object, "StatefulSet") ||
            kubernetes_has(object, "spec.replicas", "1")) &&
           (kubernetes_has(host, "type", "DirectoryOrCreate") ||
            (kubernetes_is_one_of(convert_text(host, "type"), "|Directory") &&
             matches_any(data, arena_printf(arena, "%s/", convert_text(mount, "mountPath")))));
}

/* No claim of Kubernetes has an underscore in its name. */
static struct volume host_path_of(struct mounts *mounts, const struct yaml_node *host)
{
    const struct yaml_node *path = yaml_find(host, "path");
    diag_warn(
        mounts->report->diag, path->place, path->width, MISTAKE_UNENFORCED_MANIFEST_KEY,
        "this directory starts empty, and all pods see the same files, as in a cluster of one "
        "machine. A pod that moves to another machine would lose them, so prefer a claim");
    char *name = arena_strdup(mounts->arena, convert_join(mounts->arena, "/", path->text));
    for (char *at = name; *at != '\0'; at++) {
        *at = (char)(*at == '/' ? '_' : isalnum((unsigned char)*at) ? *at : '-');
    }
    return (struct volume){arena_printf(mounts->arena, "shared-claim:host%s", name), "", false};
}

/* A volume whose source the scenario ignores is empty. */
static struct volume volume_of(struct mounts *mounts, const struct yaml_node *volume,
                               const struct yaml_node *mount)
{
    static const char *const keys[] = {"configMap", "secret", "downwardAPI", "projected", NULL};
    struct arena *arena = mounts->arena;
    const char *name = convert_text(volume, "name");
    kubernetes_check_part(mounts->report, "volume", volume);
    for (const char *const *key = keys; *key != NULL; key++) {
        const struct yaml_node *mode = yaml_find(yaml_find(volume, *key), "defaultMode");
        if (mode != NULL) {
            const struct yaml_node *sources = convert_at(volume, "projected.sources");
            collection_put_text(&mounts->file_options, mode, name, mode_of(arena, mode));
            put_files(mounts, name, volume);
            for (uint32_t i = 0; i < kubernetes_count(sources); i++) {
                put_files(mounts, name, sources->items[i]);
            }
            return (struct volume){arena_printf(arena, "projected:%s", name), "", false};
        }
    }
    if (yaml_find(volume, "persistentVolumeClaim") != NULL) {
        return shared_claim_of(mounts, yaml_find(volume, "persistentVolumeClaim"));
    }
    const struct yaml_node *host = yaml_find(volume, "hostPath");
    if (host != NULL && !convert_is_ignored(&mounts->report->ignored, "hostPath")) {
        if (is_for_data(mounts, host, mount)) {
            return host_path_of(mounts, host);
        }
        kubernetes_refuse(mounts->report, yaml_find_key(volume, "hostPath"), "hostPath",
                          "A pod has no access to the files of its machine.");
    }
    const struct yaml_node *claim = convert_at(volume, "ephemeral.volumeClaimTemplate");
    if (claim != NULL) {
        const char *size = size_of(arena, claim, "spec.resources.requests.storage");
        return (struct volume){arena_printf(arena, "pod:%s", name),
                               arena_printf(arena, "mode=0755,%s", size), false};
    }
    const struct yaml_node *limit = convert_at(volume, "emptyDir.sizeLimit");
    const bool is_tmpfs = convert_at(volume, "emptyDir.medium") != NULL;
    if (limit != NULL && !is_tmpfs) {
        kubernetes_warn(mounts->report, limit, "sizeLimit",
                        "A pod that writes more is not evicted.");
    }
    return (struct volume){
        arena_printf(arena, "pod:%s", name),
        is_tmpfs ? arena_printf(arena, "tmpfs,%s", size_of(arena, limit, "")) : "", false};
}

/* A claim template replaces the volume of the same name. The source is NULL after a report. */
static struct volume find_volume(struct mounts *mounts, const struct yaml_node *mount)
{
    const struct yaml_node *name = yaml_find(mount, "name");
    const struct kubernetes_workload *workload = mounts->subject->workload;
    const struct yaml_node *templates =
        kubernetes_is_kind(workload->object, "StatefulSet")
            ? convert_at(workload->object, "spec.volumeClaimTemplates")
            : NULL;
    for (uint32_t i = 0; i < kubernetes_count(templates); i++) {
        if (kubernetes_has(templates->items[i], "metadata.name", name->text)) {
            return (struct volume){
                arena_printf(mounts->arena, "claim:%s", name->text),
                size_of(mounts->arena, templates->items[i], "spec.resources.requests.storage"),
                false};
        }
    }
    const struct yaml_node *volume =
        kubernetes_named(yaml_find(workload->pod, "volumes"), name->text);
    if (volume == NULL) {
        kubernetes_fail(mounts->report, name, MISTAKE_UNKNOWN_VALUE,
                        "the pod has no volume named '%s'", name->text);
        return (struct volume){0};
    }
    return volume_of(mounts, volume, mount);
}

/* -------------------------------------------------------------------------------------- mounts */

static void add_mount(struct mounts *mounts, const struct yaml_node *mount)
{
    struct arena *arena = mounts->arena;
    const struct kubernetes_subject *subject = mounts->subject;
    const struct yaml_node *path = yaml_find(mount, "mountPath");
    path = convert_scalar(arena, path, convert_join(arena, "/", path->text));
    const struct volume volume = find_volume(mounts, mount);
    if (collection_find(&mounts->sources, path->text) != NULL) {
        kubernetes_fail(mounts->report, path, MISTAKE_DUPLICATE_NAME,
                        "the container already has a mount at '%s'", path->text);
    }
    if (volume.source == NULL) {
        return;
    }
    const struct yaml_node *expression = yaml_find(mount, "subPathExpr");
    const char *part = path_within(
        mounts, mount,
        expression != NULL ? kubernetes_substitute(subject, expression, &subject->variables)
                           : convert_text(mount, "subPath"));
    const char *options = *part != '\0'
                              ? arena_printf(arena, "%ssubpath=%s", volume.options, part)
                              : arena_strndup(arena, volume.options,
                                              strlen(volume.options) - (*volume.options != '\0'));
    collection_put(&mounts->sources, path, kubernetes_render(subject, mount, volume.source));
    if (*options != '\0') {
        collection_put(&mounts->options, path, kubernetes_render(subject, mount, options));
    }
    if (volume.is_read_only || kubernetes_has(mount, "readOnly", "true")) {
        collection_append(&mounts->read_only, path);
    }
}

static const struct yaml_node *with_entries(const struct yaml_node *options, const char *key,
                                            const struct collection *entries)
{
    const struct yaml_node *mapping = collection_mapping(entries, options);
    return convert_with(entries->arena, options, key, mapping->count > 0 ? mapping : NULL);
}

const struct yaml_node *kubernetes_add_mounts(const struct kubernetes_subject *subject,
                                              const struct yaml_node *options)
{
    struct arena *arena = subject->map->arena;
    const struct yaml_node *spec = subject->container->spec;
    const struct yaml_node *list = yaml_find(spec, "volumeMounts");
    struct collection empty;
    collection_init(&empty, arena, NULL);
    struct mounts mounts = {subject, arena, &subject->map->report, empty, empty, empty, empty,
                            empty,   empty};
    if (kubernetes_has(spec, "securityContext.readOnlyRootFilesystem", "true")) {
        collection_append(&mounts.read_only, convert_scalar(arena, spec, "/"));
    }
    for (uint32_t i = 0; i < kubernetes_count(list) && kubernetes_has_room(subject, list, 0); i++) {
        add_mount(&mounts, list->items[i]);
    }
    if (collection_find(&mounts.sources, TOKEN_DIRECTORY) != NULL) {
        options = yaml_with(arena, options, convert_scalar(arena, spec, "serviceAccount"), NULL);
    }
    options = with_entries(options, "mounts", &mounts.sources);
    options = with_entries(options, "mountOptions", &mounts.options);
    options = with_entries(options, "volumeFiles", &mounts.files);
    options = with_entries(options, "volumeFileOptions", &mounts.file_options);
    if (mounts.exclusive.count > 0) {
        options = convert_with(arena, options, "exclusiveClaims",
                               collection_sequence(&mounts.exclusive, spec));
    }
    return convert_with(arena, options, "readOnly",
                        mounts.read_only.count > 0 ? collection_sequence(&mounts.read_only, spec)
                                                   : NULL);
}
