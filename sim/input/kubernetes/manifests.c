/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds and loads the files of manifests, and collects their objects. */
#include "sim/input/kubernetes/manifests.h"

#include "sim/base/host_view.h"
#include "sim/input/json_stream.h"
#include "sim/input/kubernetes/autoscalers.h"
#include "sim/input/kubernetes/fields.h"
#include "sim/input/kubernetes/value.h"
#include "sim/input/redaction.h"
#include "sim/input/source.h"
#include "sim/input/yaml_manifests.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>

#define DIRECTORY_DEPTH_MAX 32

struct reader {
    struct kubernetes_report report;
    const char *default_namespace;
    struct collection objects;
    struct collection by_name; /* the applied ones, by "KIND NAMESPACE/NAME" */
    struct collection owned;   /* those that a controller has created, which are skipped */
    size_t arena_start_bytes;
    uint32_t file_count; /* with directories */
    bool is_exhausted;
};

const char *kubernetes_annotation(const struct yaml_node *object, const char *name)
{
    return convert_text(yaml_find(convert_at(object, "metadata.annotations"), name), "");
}

enum kubernetes_phase kubernetes_phase_of(const struct yaml_node *object)
{
    const char *hooks = kubernetes_annotation(object, "helm.sh/hook");
    return *hooks == '\0'                              ? KUBERNETES_INSTALL
           : strcasestr(hooks, "pre-install") != NULL  ? KUBERNETES_PRE_INSTALL
           : strcasestr(hooks, "post-install") != NULL ? KUBERNETES_POST_INSTALL
                                                       : KUBERNETES_NEVER;
}

const struct yaml_node *kubernetes_template_of(const struct yaml_node *object)
{
    if (kubernetes_is_kind(object, "Deployment|StatefulSet|Job")) {
        return convert_at(object, "spec.template");
    }
    return kubernetes_is_kind(object, "Pod") ? object : NULL;
}

/* ------------------------------------------------------------------------------------- objects */

static const struct yaml_node *whole_file(struct reader *reader, const char *path)
{
    return yaml_scalar_new(reader->report.arena, (struct spec_place){path, 0, 0}, path);
}

static void refuse_template(struct reader *reader, const struct yaml_node *node)
{
    kubernetes_fail(&reader->report, node, MISTAKE_UNRENDERED_TEMPLATE,
                    "'{{' suggests that the file is a template. Render it first, for example with "
                    "`helm template RELEASE CHART >manifests.yaml`");
}

/* A template whose actions are all in quotes is valid YAML. Scripts and configuration files may
 * contain templates of their own. YAML_DEPTH_MAX limits the recursion. */
static void check_rendered(struct reader *reader, const struct yaml_node *node)
{
    for (uint32_t i = 0; i < node->count; i++) {
        const struct yaml_node *item = node->items[i];
        const char *key = node->kind == YAML_MAPPING ? node->keys[i]->text : "";
        if (item->kind != YAML_SCALAR) {
            if (!kubernetes_is_one_of(key, "data|stringData|annotations|managedFields")) {
                check_rendered(reader, item);
            }
        } else if (strstr(item->text, "{{") != NULL &&
                   (kubernetes_is_one_of(key, "name|namespace|image|replicas") ||
                    text_glob("*{{*.Values.*}}*", item->text) ||
                    text_glob("*{{*.Release.*}}*", item->text))) {
            refuse_template(reader, item);
        }
    }
}

/* Returns the object with its name and namespace, or NULL after a report. */
static const struct yaml_node *with_identity(struct reader *reader, const struct yaml_node *object)
{
    struct arena *arena = reader->report.arena;
    const struct yaml_node *metadata = yaml_find(object, "metadata");
    const struct yaml_node *prefix = yaml_find(metadata, "generateName");
    if (yaml_find(metadata, "name") == NULL && prefix != NULL) {
        const size_t length = strlen(prefix->text) - text_glob("?*-", prefix->text);
        const char *name = arena_strndup(arena, prefix->text, length);
        metadata = convert_with(arena, metadata, "name", convert_scalar(arena, prefix, name));
    }
    if (yaml_find(metadata, "name") == NULL) {
        return kubernetes_fail(&reader->report, object, MISTAKE_MISSING_KEY,
                               "this %s needs 'metadata.name'", convert_text(object, "kind"));
    }
    if (yaml_find(metadata, "namespace") == NULL) {
        metadata = convert_with(arena, metadata, "namespace",
                                convert_scalar(arena, metadata, reader->default_namespace));
    }
    return convert_with(arena, object, "metadata", metadata);
}

static void check_base64(struct reader *reader, const struct yaml_node *values)
{
    for (uint32_t i = 0; values != NULL && i < values->count; i++) {
        size_t size = 0;
        if (kubernetes_decode(reader->report.arena, values->items[i]->text, &size) == NULL) {
            kubernetes_fail(&reader->report, values->keys[i], MISTAKE_INVALID_VALUE,
                            "the value of '%s' is not base64. A Secret takes plain text under "
                            "'stringData'",
                            values->keys[i]->text);
        }
    }
}

/* A volume's file may stand in a scenario as base64, without blanks. */
static void add_secrets(struct arena *arena, const struct yaml_node *object, const char *key)
{
    const struct yaml_node *values = yaml_find(object, key);
    const bool is_base64 = strcmp(key, "data") == 0;
    for (uint32_t i = 0; values != NULL && values->kind == YAML_MAPPING && i < values->count; i++) {
        const char *name = arena_printf(arena, "%s/%s", convert_text(object, "metadata.name"),
                                        values->keys[i]->text);
        const char *text = convert_text(values->items[i], "");
        size_t size = 0;
        const char *plain = is_base64 ? kubernetes_decode(arena, text, &size) : text;
        redaction_add(name, plain != NULL ? plain : text, arena);
        redaction_add(arena_printf(arena, "%s:base64", name),
                      is_base64 ? kubernetes_without_blanks(arena, text)
                                : kubernetes_encode(arena, text),
                      arena);
    }
}

static void add_applied(struct reader *reader, const struct yaml_node *object)
{
    struct kubernetes_report *report = &reader->report;
    if (kubernetes_is_kind(object, "Secret")) {
        add_secrets(report->arena, object, "stringData");
        add_secrets(report->arena, object, "data");
    }
    check_rendered(reader, object);
    object = kubernetes_normalize(report, object);
    object = report->has_failed ? NULL : with_identity(reader, object);
    if (object == NULL) {
        return;
    }
    const uint32_t before = report->diag->count;
    convert_check_entries(object, report->diag);
    report->has_failed |= report->diag->count != before;
    object = kubernetes_add_defaults(report->arena, object);
    if (kubernetes_is_kind(object, "Secret|ConfigMap")) {
        const bool is_secret = kubernetes_is_kind(object, "Secret");
        check_base64(reader, yaml_find(object, is_secret ? "data" : "binaryData"));
    }
    const struct yaml_node *name = convert_at(object, "metadata.name");
    const char *key = arena_printf(report->arena, "%s %s/%s", convert_text(object, "kind"),
                                   convert_text(object, "metadata.namespace"), name->text);
    const struct yaml_node *old = collection_find(&reader->by_name, key);
    if (old == NULL) {
        collection_put(&reader->by_name, convert_scalar(report->arena, name, key), object);
        collection_append(&reader->objects, object);
    } else if (!yaml_is_same(old, object)) {
        kubernetes_fail(report, name, MISTAKE_DUPLICATE_NAME,
                        "the %s is already defined differently in %s:%u", key, old->place.file,
                        old->place.line);
    }
}

static const char *namespace_of(const struct reader *reader, const struct yaml_node *object)
{
    const char *name = convert_text(object, "metadata.namespace");
    return *name != '\0' ? name : reader->default_namespace;
}

/* The item of `ownerReferences` that names the object's controller, or NULL. */
static const struct yaml_node *owner_of(const struct yaml_node *object)
{
    const struct yaml_node *owners = convert_at(object, "metadata.ownerReferences");
    for (uint32_t i = 0; owners != NULL && i < owners->count; i++) {
        if (strcmp(convert_text(owners->items[i], "controller"), "true") == 0) {
            return owners->items[i];
        }
    }
    return NULL;
}

static bool is_owned(const struct yaml_node *object)
{
    return kubernetes_is_kind(object, "Pod|ReplicaSet|Job") && owner_of(object) != NULL;
}

static bool is_api_service(const struct reader *reader, const struct yaml_node *object)
{
    return kubernetes_is_kind(object, "Service") &&
           strcmp(convert_text(object, "metadata.name"), "kubernetes") == 0 &&
           strcmp(namespace_of(reader, object), "default") == 0;
}

/* `named` has the `kind`, and `path` leads to its name. */
static const char *key_of(struct reader *reader, const struct yaml_node *object,
                          const struct yaml_node *named, const char *path)
{
    return arena_printf(reader->report.arena, "%s %s/%s", convert_text(named, "kind"),
                        namespace_of(reader, object), convert_text(named, path));
}

/* Warns of each skipped object whose controller is not in the manifests. */
static void check_owners(struct reader *reader, const struct yaml_node *objects)
{
    struct arena *arena = reader->report.arena;
    const struct yaml_node *owned = collection_sequence(&reader->owned, objects);
    struct collection known;
    collection_init(&known, arena, NULL);
    for (uint32_t i = 0; owned->count > 0 && i < objects->count + owned->count; i++) {
        const struct yaml_node *object =
            i < objects->count ? objects->items[i] : owned->items[i - objects->count];
        const char *key = key_of(reader, object, object, "metadata.name");
        collection_put(&known, convert_scalar(arena, object, key), object);
    }
    for (uint32_t i = 0; i < owned->count; i++) {
        const struct yaml_node *object = owned->items[i];
        const struct yaml_node *owner = owner_of(object);
        const char *key = key_of(reader, object, owner, "name");
        if (collection_find(&known, key) == NULL) {
            diag_warn(reader->report.diag, owner->place, 1, MISTAKE_MISSING_OBJECT,
                      "squall skips the %s, because a controller has created it. The manifests "
                      "lack its owner, the %s: add that, or remove 'ownerReferences'",
                      key_of(reader, object, object, "metadata.name"), key);
        }
    }
}

/* Lists can be nested. YAML_DEPTH_MAX limits the recursion. */
static void add_object(struct reader *reader, const struct yaml_node *object)
{
    const char *kind = convert_text(object, "kind");
    const struct yaml_node *items = yaml_find(object, "items");
    if (*kind == '\0' || *convert_text(object, "apiVersion") == '\0') {
        kubernetes_fail(&reader->report, object, MISTAKE_WRONG_FILE_KIND,
                        "this is no Kubernetes object, because it lacks 'apiVersion' or 'kind'%s",
                        yaml_find(object, "services") != NULL
                            ? ". For a Compose file, use 'system.compose'"
                            : "");
    } else if (text_glob("*List", kind) && items != NULL) {
        for (uint32_t i = 0; i < items->count; i++) {
            add_object(reader, items->items[i]);
        }
    } else if (strcmp(kind, "Kustomization") == 0) {
        kubernetes_fail(&reader->report, object, MISTAKE_UNRENDERED_TEMPLATE,
                        "this is a kustomization. Render it first, with `kubectl kustomize "
                        "DIRECTORY >manifests.yaml`");
    } else if (kubernetes_phase_of(object) == KUBERNETES_NEVER || is_api_service(reader, object)) {
        return;
    } else if (is_owned(object)) {
        collection_append(&reader->owned, object);
    } else if (kubernetes_is_applied(object)) {
        add_applied(reader, object);
    } else {
        collection_append(&reader->objects, object);
    }
}

/* --------------------------------------------------------------------------------------- files */

/* Counts a file or directory. False, after a report, if the manifests exceed a limit. */
static bool spend(struct reader *reader, const char *path)
{
    const size_t used = reader->report.arena->used_bytes - reader->arena_start_bytes;
    if (!reader->is_exhausted &&
        (++reader->file_count > CONVERT_FILES_MAX || used > CONVERT_ARENA_BYTES_MAX)) {
        kubernetes_fail(&reader->report, whole_file(reader, path), MISTAKE_TOO_MANY,
                        "the manifests have more than %d files and directories, or need more than "
                        "%zu MiB of memory. Export fewer namespaces or kinds",
                        CONVERT_FILES_MAX, CONVERT_ARENA_BYTES_MAX >> 20);
        reader->is_exhausted = true;
    }
    return !reader->is_exhausted;
}

static bool is_skipped(const struct yaml_node *head)
{
    return is_owned(head) || kubernetes_phase_of(head) == KUBERNETES_NEVER ||
           kubernetes_is_kind(head, "CustomResourceDefinition|Role|RoleBinding|ClusterRole|"
                                    "ClusterRoleBinding|ServiceMonitor|PodMonitor|PrometheusRule");
}

/* Files that were joined may each begin with a byte order mark. */
static void remove_marks(struct text *content)
{
    static const char mark[] = "\n\xef\xbb\xbf";
    size_t length = 0;
    for (size_t at = 0; at < content->length;) {
        const char byte = content->data[at];
        at += strncmp(content->data + at, mark, strlen(mark)) == 0 ? strlen(mark) : 1;
        content->data[length++] = byte;
    }
    if (length < content->length) {
        content->data[length] = '\0';
        content->length = length;
    }
}

const struct yaml_node *kubernetes_parse(const char *file, struct text *content,
                                         struct arena *arena, struct diag *diag)
{
    struct text yaml;
    text_init(&yaml);
    remove_marks(content);
    const bool is_text = strlen(text_of(content)) == content->length;
    const uint32_t objects = is_text ? json_stream_to_yaml(text_of(content), &yaml) : 0;
    const struct yaml_node *documents =
        yaml_parse_manifests(file, objects > 0 ? &yaml : content, is_skipped, arena, diag);
    text_release(&yaml);
    return documents != NULL && objects > 1 ? documents->items[0] : documents;
}

/* A directory may also hold scenarios and other files, which are not manifests. */
static bool is_other_file(struct reader *reader, const struct yaml_node *document)
{
    if (yaml_find(document, "apiVersion") != NULL || yaml_find(document, "kind") != NULL) {
        return false;
    }
    if (yaml_find(document, "squall") == NULL) {
        diag_warn(reader->report.diag, document->place, 1, MISTAKE_WRONG_FILE_KIND,
                  "squall skips this document, because it has no 'apiVersion' and no 'kind'");
    }
    return true;
}

static void read_file(struct reader *reader, const char *path, bool is_named)
{
    struct kubernetes_report *report = &reader->report;
    const struct yaml_node *documents = NULL;
    struct text content;
    text_init(&content);
    if (source_load(path, SOURCE_BYTES_MAX, &content, report->diag)) {
        documents = kubernetes_parse(path, &content, report->arena, report->diag);
        const char *braces = strstr(text_of(&content), "{{");
        if (documents == NULL && braces != NULL && strstr(braces, "}}") != NULL) {
            refuse_template(reader, whole_file(reader, path));
        }
    }
    text_release(&content);
    report->has_failed |= documents == NULL;
    for (uint32_t i = 0; documents != NULL && i < documents->count; i++) {
        const struct yaml_node *document = documents->items[i];
        if (!yaml_is_null(document) && (is_named || !is_other_file(reader, document))) {
            add_object(reader, document);
        }
    }
}

/* Reports a file that marks its directory as the source of a renderer. */
static bool is_source(struct reader *reader, const char *path, const char *name)
{
    const bool is_chart = strcmp(name, "Chart.yaml") == 0;
    if (!is_chart &&
        !kubernetes_is_one_of(name, "kustomization.yaml|kustomization.yml|Kustomization")) {
        return false;
    }
    const size_t length = strlen(path) - strlen(name);
    const char *directory =
        length > 1 ? arena_strndup(reader->report.arena, path, length - 1) : ".";
    kubernetes_fail(&reader->report, whole_file(reader, path), MISTAKE_UNRENDERED_TEMPLATE,
                    "'%s' is a %s. Render it first, with `%s %s >manifests.yaml`", directory,
                    is_chart ? "Helm chart" : "kustomization",
                    is_chart ? "helm template RELEASE" : "kubectl kustomize", directory);
    return true;
}

static int is_visible(const struct dirent *entry)
{
    return entry->d_name[0] != '.';
}

static int compare_entries(const struct dirent **left, const struct dirent **right)
{
    return strcmp((*left)->d_name, (*right)->d_name);
}

static bool is_directory(const char *path)
{
    struct stat status;
    return stat(host_view_examine(path), &status) == 0 && S_ISDIR(status.st_mode);
}

static bool has_manifest_suffix(const char *name)
{
    const char *dot = strrchr(name, '.');
    return dot != NULL && (strcasecmp(dot, ".yaml") == 0 || strcasecmp(dot, ".yml") == 0 ||
                           strcasecmp(dot, ".json") == 0);
}

/* DIRECTORY_DEPTH_MAX limits the recursion. */
static void read_directory(struct reader *reader, const char *path, uint32_t depth)
{
    struct arena *arena = reader->report.arena;
    struct dirent **entries = NULL;
    host_view_note(HOST_LISTED, path);
    const int count = depth < DIRECTORY_DEPTH_MAX
                          ? scandir(host_view_examine(path), &entries, is_visible, compare_entries)
                          : -1;
    if (count < 0) {
        kubernetes_fail(&reader->report, whole_file(reader, path), MISTAKE_UNREADABLE_FILE,
                        "cannot list the directory: %s",
                        strerror(depth < DIRECTORY_DEPTH_MAX ? errno : ELOOP));
        return;
    }
    const char *prefix = arena_printf(arena, "%s%s", path, text_glob("*/", path) ? "" : "/");
    bool is_rendered = true;
    for (int i = 0; i < count && is_rendered; i++) {
        const char *name = entries[i]->d_name;
        is_rendered = !is_source(reader, arena_printf(arena, "%s%s", prefix, name), name);
    }
    for (int i = 0; i < count; i++) {
        const char *child = arena_printf(arena, "%s%s", prefix, entries[i]->d_name);
        const bool descends = is_rendered && is_directory(child);
        if (descends && spend(reader, child)) {
            read_directory(reader, child, depth + 1);
        } else if (is_rendered && has_manifest_suffix(child) && spend(reader, child)) {
            read_file(reader, child, false);
        }
        free(entries[i]);
    }
    free((void *)entries);
}

const struct yaml_node *kubernetes_read(const struct kubernetes_request *request,
                                        struct arena *arena, struct diag *diag)
{
    struct reader reader = {.report = {.arena = arena, .diag = diag},
                            .default_namespace = request->default_namespace,
                            .arena_start_bytes = arena->used_bytes};
    collection_init(&reader.objects, arena, NULL);
    collection_init(&reader.by_name, arena, NULL);
    collection_init(&reader.owned, arena, NULL);
    for (uint32_t i = 0; i < request->file_count && spend(&reader, request->files[i]); i++) {
        const char *path = request->files[i];
        const char *slash = strrchr(path, '/');
        if (is_directory(path)) {
            read_directory(&reader, path, 0);
        } else if (!is_source(&reader, path, slash != NULL ? slash + 1 : path)) {
            read_file(&reader, path, true);
        }
    }
    if (reader.report.has_failed) {
        return NULL;
    }
    const struct yaml_node *objects =
        collection_sequence(&reader.objects, whole_file(&reader, request->files[0]));
    check_owners(&reader, objects);
    objects = kubernetes_autoscale(&reader.report, objects, request->default_namespace);
    return reader.report.has_failed ? NULL : objects;
}
