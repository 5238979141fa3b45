/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A container's variables, the expansion of $(NAME), and the downward API. The rules follow
 * makeEnvironmentVariables in the kubelet's kubelet_pods.go. */
#include "sim/input/kubernetes/map.h"

#include "sim/base/base.h"
#include "sim/base/vec.h"
#include "sim/input/kubernetes/value.h"

#include <inttypes.h>
#include <string.h>

#define MARK              "\xff"
#define PLACEHOLDER(name) MARK "{{" name "}}"
#define VALUE_BYTES_MAX   ((size_t)1 << 20)
/* What a program sees without a limit. */
#define MACHINE_CPUS   "1"
#define MACHINE_MEMORY "4Gi"

/* ----------------------------------------------------------------------------------- templates */

bool kubernetes_has_room(const struct kubernetes_subject *subject, const struct yaml_node *cause,
                         size_t size)
{
    struct kubernetes_map *map = subject->map;
    const bool fits = size <= VALUE_BYTES_MAX &&
                      map->arena->used_bytes - map->arena_start_bytes <= CONVERT_ARENA_BYTES_MAX;
    if (!fits) {
        kubernetes_fail(&map->report, size > VALUE_BYTES_MAX ? cause : map->objects,
                        MISTAKE_FILE_TOO_LARGE,
                        "the manifests are too large after their variables and volumes are "
                        "expanded. One value can have 1 MiB");
    }
    return fits;
}

/* As in Kubernetes' expand.go, `$$` is one `$`, and an unknown name stays as it is. */
const char *kubernetes_substitute(const struct kubernetes_subject *subject,
                                  const struct yaml_node *text, const struct collection *variables)
{
    struct text out;
    struct text name;
    text_init(&out);
    text_init(&name);
    const char *last = strrchr(text->text, ')');
    for (const char *at = text->text; *at != '\0' && out.length <= VALUE_BYTES_MAX;) {
        if (at[0] != '$' || at[1] != '(' || last == NULL || last < at) {
            text_add_bytes(&out, at, 1);
            at += at[0] == '$' && at[1] == '$' ? 2 : 1;
            continue;
        }
        const size_t length = strcspn(at, ")") + 1;
        text_clear(&name);
        text_add_bytes(&name, at + 2, length - 3);
        const struct yaml_node *value = collection_find(variables, text_of(&name));
        text_add_bytes(&out, value != NULL ? value->text : at,
                       value != NULL ? strlen(value->text) : length);
        at += length;
    }
    if (!kubernetes_has_room(subject, text, out.length)) {
        text_clear(&out);
    }
    text_release(&name);
    return text_finish(&out, subject->map->arena);
}

const struct yaml_node *kubernetes_render(const struct kubernetes_subject *subject,
                                          const struct yaml_node *cause, const char *template)
{
    struct arena *arena = subject->map->arena;
    if (!kubernetes_has_room(subject, cause, 0)) {
        return convert_scalar(arena, cause, "");
    }
    if (strstr(template, "$" MARK) != NULL) {
        kubernetes_fail(&subject->map->report, cause, MISTAKE_INVALID_VALUE,
                        "squall cannot put a '$' directly before a value of the downward API");
    }
    const struct yaml_node *literal =
        convert_literal(arena, convert_scalar(arena, cause, template));
    char *text = arena_strdup(arena, literal->text);
    for (char *at = strstr(text, MARK); at != NULL; at = strstr(at, MARK)) {
        *at = '$';
    }
    return convert_scalar(arena, cause, text);
}

const struct yaml_node *kubernetes_arguments(const struct kubernetes_subject *subject,
                                             const struct yaml_node *list,
                                             const struct collection *variables)
{
    struct collection items;
    collection_init(&items, subject->map->arena, list);
    for (uint32_t i = 0; i < items.count; i++) {
        const char *template = kubernetes_substitute(subject, list->items[i], variables);
        items.values[i] = kubernetes_render(subject, list->items[i], template);
    }
    return list == NULL ? NULL : collection_sequence(&items, list);
}

/* -------------------------------------------------------------------------------- downward API */

static const struct yaml_node *labels_of(const struct kubernetes_subject *subject)
{
    struct arena *arena = subject->map->arena;
    const struct yaml_node *object = subject->workload->object;
    const struct yaml_node *labels = subject->workload->labels;
    if (kubernetes_is_kind(object, "StatefulSet")) {
        labels = convert_with(arena, labels, KUBERNETES_POD_NAME_LABEL,
                              convert_scalar(arena, object, PLACEHOLDER("pod")));
        labels = convert_with(arena, labels, KUBERNETES_POD_INDEX_LABEL,
                              convert_scalar(arena, object, PLACEHOLDER("ordinal")));
    }
    return labels;
}

static int compare_keys(const void *left, const void *right)
{
    return strcmp((*(const struct yaml_node *const *)left)->text,
                  (*(const struct yaml_node *const *)right)->text);
}

/* Sorted lines of the form key="value". */
static const char *lines_of(struct arena *arena, const struct yaml_node *mapping)
{
    struct collection entries;
    collection_init(&entries, arena, mapping);
    sort_stable(entries.keys, entries.count, sizeof(const struct yaml_node *), compare_keys);
    struct text out;
    text_init(&out);
    for (uint32_t i = 0; i < entries.count; i++) {
        const char *value = yaml_find(mapping, entries.keys[i]->text)->text;
        text_printf(&out, "%s%s=", i > 0 ? "\n" : "", entries.keys[i]->text);
        if (value[0] == MARK[0]) {
            text_printf(&out, "\"%s\"", value);
        } else {
            text_add_json(&out, value);
        }
    }
    return text_finish(&out, arena);
}

/* For a path such as metadata.labels['app']. NULL: it is no such path. */
static const char *entry_of(const struct kubernetes_subject *subject, const struct yaml_node *path,
                            const char *field, const struct yaml_node *mapping)
{
    struct arena *arena = subject->map->arena;
    if (strcmp(path->text, field) == 0) {
        return lines_of(arena, mapping);
    }
    if (!text_glob(arena_printf(arena, "%s['*']", field), path->text)) {
        return NULL;
    }
    const char *start = path->text + strlen(field) + 2;
    const char *key = arena_strndup(arena, start, strlen(start) - 2);
    if (yaml_find(mapping, key) == NULL &&
        (text_glob("*controller-uid", key) ||
         kubernetes_is_one_of(key, "pod-template-hash|controller-revision-hash"))) {
        kubernetes_refuse(&subject->map->report, path, "fieldPath",
                          "squall's controllers do not add this label.");
    }
    return convert_text(yaml_find(mapping, key), "");
}

static const char *field_of(const struct kubernetes_subject *subject, const struct yaml_node *path)
{
    const struct kubernetes_workload *workload = subject->workload;
    const char *account = convert_text(workload->pod, "serviceAccountName");
    const char *const fields[][2] = {
        {"metadata.name", PLACEHOLDER("pod")},
        {"metadata.uid", PLACEHOLDER("podUid")},
        {"metadata.namespace", convert_text(workload->object, "metadata.namespace")},
        {"spec.nodeName", PLACEHOLDER("machine")},
        {"spec.serviceAccountName", *account != '\0' ? account : "default"},
        {"status.podIP|status.podIPs|status.hostIP|status.hostIPs", PLACEHOLDER("address")},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(fields); i++) {
        if (kubernetes_is_one_of(path->text, fields[i][0])) {
            return fields[i][1];
        }
    }
    const char *text = entry_of(subject, path, "metadata.labels", labels_of(subject));
    if (text == NULL) {
        text =
            entry_of(subject, path, "metadata.annotations",
                     convert_at(kubernetes_template_of(workload->object), "metadata.annotations"));
    }
    if (text == NULL) {
        kubernetes_fail(&subject->map->report, path, MISTAKE_UNKNOWN_VALUE,
                        "the downward API has no field '%s'", path->text);
    }
    return text != NULL ? text : "";
}

static const char *resource_of(const struct kubernetes_subject *subject,
                               const struct yaml_node *reference)
{
    struct kubernetes_map *map = subject->map;
    const char *name = convert_text(reference, "containerName");
    const char *resource = convert_text(reference, "resource");
    const struct yaml_node *container = *name == '\0' ? subject->container->spec : NULL;
    for (uint32_t i = 0; i < subject->workload->container_count; i++) {
        const struct yaml_node *other = subject->workload->containers[i].spec;
        container = kubernetes_has(other, "name", name) ? other : container;
    }
    if (container == NULL || !kubernetes_is_one_of(resource, "limits.cpu|limits.memory|"
                                                             "requests.cpu|requests.memory")) {
        kubernetes_refuse(&map->report, reference, "resourceFieldRef",
                          "It must name the CPU or the memory of a container of this pod.");
        return "0";
    }
    const struct yaml_node *resources = yaml_find(container, "resources");
    const char *kind = strchr(resource, '.') + 1;
    const char *text = convert_text(resources, resource);
    text = *text != '\0' ? text : convert_text(yaml_find(resources, "limits"), kind);
    int64_t amount = 0;
    int64_t divisor = 0;
    (void)kubernetes_quantity(text, &amount);
    (void)kubernetes_quantity(convert_text(reference, "divisor"), &divisor);
    if (amount == 0 && text_glob("limits.*", resource)) {
        (void)kubernetes_quantity(strcmp(kind, "cpu") == 0 ? MACHINE_CPUS : MACHINE_MEMORY,
                                  &amount);
    }
    divisor = divisor > 0 ? divisor : 1000;
    return arena_printf(map->arena, "%" PRId64, amount / divisor + (amount % divisor != 0));
}

const char *kubernetes_downward(const struct kubernetes_subject *subject,
                                const struct yaml_node *source)
{
    const struct yaml_node *path = convert_at(source, "fieldRef.fieldPath");
    const struct yaml_node *resource = yaml_find(source, "resourceFieldRef");
    return path != NULL       ? field_of(subject, path)
           : resource != NULL ? resource_of(subject, resource)
                              : NULL;
}

/* ---------------------------------------------------------------------- ConfigMaps and Secrets */

const struct yaml_node *kubernetes_data_keys(struct arena *arena, const struct yaml_node *object)
{
    const char *second = kubernetes_is_kind(object, "Secret") ? "stringData" : "binaryData";
    return yaml_overlay(arena, yaml_find(object, "data"), yaml_find(object, second), NULL);
}

struct kubernetes_datum kubernetes_datum_of(const struct yaml_node *object, const char *key)
{
    const bool is_secret = kubernetes_is_kind(object, "Secret");
    const struct yaml_node *second =
        yaml_find(yaml_find(object, is_secret ? "stringData" : "binaryData"), key);
    return second != NULL
               ? (struct kubernetes_datum){second, !is_secret}
               : (struct kubernetes_datum){yaml_find(yaml_find(object, "data"), key), is_secret};
}

/* NULL: there is no such variable. A ConfigMap's `binaryData` gives none. */
static const char *variable_of(const struct kubernetes_subject *subject,
                               const struct yaml_node *object, const char *key)
{
    const struct kubernetes_datum datum = kubernetes_datum_of(object, key);
    if (datum.node == NULL || !datum.is_base64) {
        return datum.node != NULL ? datum.node->text : NULL;
    }
    if (!kubernetes_is_kind(object, "Secret")) {
        return NULL;
    }
    size_t size = 0;
    const char *bytes = kubernetes_has_room(subject, datum.node, 0)
                            ? kubernetes_decode(subject->map->arena, datum.node->text, &size)
                            : "";
    const char *end = bytes;
    while (*end != '\0' && text_character(end) > 0) {
        end += text_character(end);
    }
    if (end != bytes + size) {
        kubernetes_fail(&subject->map->report, datum.node, MISTAKE_INVALID_ENCODING,
                        "the Secret's key '%s' cannot be a variable, because it is not UTF-8 text",
                        key);
        return "";
    }
    return bytes;
}

/* The object that a reference names. NULL: it is missing, which is reported unless it is optional.
 */
static const struct yaml_node *source_of(const struct kubernetes_subject *subject, const char *kind,
                                         const struct yaml_node *reference)
{
    const struct yaml_node *name = yaml_find(reference, "name");
    const struct yaml_node *object = kubernetes_find(subject, kind, convert_text(name, ""));
    if (reference != NULL && object == NULL && !kubernetes_has(reference, "optional", "true")) {
        kubernetes_report_missing(
            subject, kind,
            name != NULL ? name : convert_scalar(subject->map->arena, reference, ""));
    }
    return object;
}

/* ----------------------------------------------------------------------------------- variables */

static void put_all(struct kubernetes_subject *subject, const struct yaml_node *entry)
{
    struct arena *arena = subject->map->arena;
    const struct yaml_node *secret = yaml_find(entry, "secretRef");
    const struct yaml_node *object =
        secret != NULL ? source_of(subject, "Secret", secret)
                       : source_of(subject, "ConfigMap", yaml_find(entry, "configMapRef"));
    const struct yaml_node *data =
        kubernetes_has_room(subject, entry, 0) ? kubernetes_data_keys(arena, object) : NULL;
    for (uint32_t i = 0; i < kubernetes_count(data) && kubernetes_has_room(subject, entry, 0);
         i++) {
        const char *key = data->keys[i]->text;
        const char *value = variable_of(subject, object, key);
        if (value != NULL) {
            collection_put_text(&subject->variables, data->items[i],
                                arena_printf(arena, "%s%s", convert_text(entry, "prefix"), key),
                                value);
        }
    }
}

/* NULL: the variable is not set. */
static const char *value_of(const struct kubernetes_subject *subject, const struct yaml_node *entry)
{
    const struct yaml_node *value = yaml_find(entry, "value");
    const struct yaml_node *from = yaml_find(entry, "valueFrom");
    if (value != NULL && from != NULL) {
        kubernetes_fail(&subject->map->report, entry, MISTAKE_CONFLICTING_KEYS,
                        "Kubernetes rejects a variable that has both 'value' and 'valueFrom'");
    }
    if (from == NULL) {
        return value != NULL ? kubernetes_substitute(subject, value, &subject->variables) : "";
    }
    const struct yaml_node *secret = yaml_find(from, "secretKeyRef");
    const struct yaml_node *reference =
        secret != NULL ? secret : yaml_find(from, "configMapKeyRef");
    if (reference == NULL) {
        return kubernetes_downward(subject, from);
    }
    const char *kind = secret != NULL ? "Secret" : "ConfigMap";
    const struct yaml_node *object = source_of(subject, kind, reference);
    const struct yaml_node *key = yaml_find(reference, "key");
    const char *text = variable_of(subject, object, key->text);
    if (object != NULL && text == NULL && !kubernetes_has(reference, "optional", "true")) {
        kubernetes_fail(&subject->map->report, key, MISTAKE_MISSING_OBJECT,
                        "the %s '%s' has no key '%s', so the container never starts", kind,
                        convert_text(reference, "name"), key->text);
    }
    return text;
}

void kubernetes_collect_variables(struct kubernetes_subject *subject)
{
    const struct yaml_node *sources = yaml_find(subject->container->spec, "envFrom");
    const struct yaml_node *entries = yaml_find(subject->container->spec, "env");
    collection_init(&subject->variables, subject->map->arena, NULL);
    if (kubernetes_has_room(subject, subject->container->spec, 0)) {
        kubernetes_put_service_variables(subject, &subject->variables);
    }
    for (uint32_t i = 0; i < kubernetes_count(sources); i++) {
        put_all(subject, sources->items[i]);
    }
    for (uint32_t i = 0; i < kubernetes_count(entries); i++) {
        const struct yaml_node *name = yaml_find(entries->items[i], "name");
        const char *value =
            kubernetes_has_room(subject, name, 0) ? value_of(subject, entries->items[i]) : NULL;
        if (value != NULL) {
            collection_put_text(&subject->variables, name, name->text, value);
        }
    }
}
