/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Converts one Compose document to the long syntax, checks the types that later steps rely on, and
 * makes paths absolute. Each key then has one form, which keeps the merge rules short. */
#include "sim/input/compose/read.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* ------------------------------------------------------------------------------- types */

/* A null value is removed. */
static const struct yaml_node *expect(struct reading *reading, const struct yaml_node *node,
                                      enum yaml_kind kind)
{
    static const char *const names[] = {
        [YAML_SCALAR] = "a single value", [YAML_SEQUENCE] = "a list", [YAML_MAPPING] = "a mapping"};
    if (yaml_is_null(node)) {
        return NULL;
    }
    return node->kind == kind ? node
                              : reading_fail(reading, node, MISTAKE_WRONG_TYPE, "%s must be %s",
                                             reading_path(reading), names[kind]);
}

static const struct yaml_node *scalar(struct reading *reading, const struct yaml_node *node)
{
    return expect(reading, node, YAML_SCALAR);
}

static const struct yaml_node *list(struct reading *reading, const struct yaml_node *node)
{
    return expect(reading, node, YAML_SEQUENCE);
}

static const struct yaml_node *mapping(struct reading *reading, const struct yaml_node *node)
{
    return expect(reading, node, YAML_MAPPING);
}

static const struct yaml_node *list_or_null(struct reading *reading, const struct yaml_node *node)
{
    return yaml_is_null(node) ? node : list(reading, node);
}

static const struct yaml_node *mapping_or_null(struct reading *reading,
                                               const struct yaml_node *node)
{
    return yaml_is_null(node) ? node : mapping(reading, node);
}

static const struct yaml_node *scalar_or_null(struct reading *reading, const struct yaml_node *node)
{
    return yaml_is_null(node) ? node : scalar(reading, node);
}

static const struct yaml_node *mapping_or_empty(struct reading *reading,
                                                const struct yaml_node *node)
{
    const struct collection empty = {.arena = reading->arena};
    return yaml_is_null(node) ? collection_mapping(&empty, node) : mapping(reading, node);
}

static const struct yaml_node *boolean(struct reading *reading, const struct yaml_node *node)
{
    static const char *const words[] = {"true", "false", "yes", "no", "y", "n", "on", "off"};
    if (scalar(reading, node) == NULL) {
        return NULL;
    }
    for (size_t index = 0; index < sizeof(words) / sizeof(words[0]); index++) {
        if (strcasecmp(node->text, words[index]) == 0) {
            return reading_string(reading, node, words[index % 2]);
        }
    }
    return reading_fail(reading, node, MISTAKE_INVALID_VALUE, "%s must be true or false",
                        reading_path(reading));
}

/* A quoted mode is octal. An unquoted one is a YAML integer, which is decimal by now. */
static const struct yaml_node *file_mode(struct reading *reading, const struct yaml_node *node)
{
    if (scalar(reading, node) == NULL) {
        return NULL;
    }
    char *end = NULL;
    const unsigned long mode = strtoul(node->text, &end, node->is_plain ? 10 : 8);
    if (end == node->text || *end != '\0' || mode > 07777) {
        return reading_fail(reading, node, MISTAKE_INVALID_VALUE,
                            "%s must be a file mode such as 0440", reading_path(reading));
    }
    return reading_string(reading, node, arena_printf(reading->arena, "0%lo", mode));
}

/* The keys of these mappings are names, so the prefix `x-` has no meaning there. */
static bool has_names_as_keys(const struct reading *reading)
{
    return reading_is_at(reading, "services|networks|volumes|configs|secrets") ||
           reading_is_at(reading, "services.*.depends_on|networks|environment|extra_hosts|labels");
}

static const struct yaml_node *drop_extensions(struct reading *reading,
                                               const struct yaml_node *node)
{
    if (reading->depth == 0 || strncmp(reading->path[reading->depth - 1], "x-", 2) != 0) {
        return node;
    }
    reading->depth--;
    const bool is_name = has_names_as_keys(reading);
    reading->depth++;
    return is_name ? node : NULL;
}

static const struct yaml_node *drop(struct reading *, const struct yaml_node *)
{
    return NULL;
}

static const struct yaml_node *drop_empty(struct reading *, const struct yaml_node *node)
{
    return node->kind == YAML_SCALAR && node->text[0] == '\0' ? NULL : node;
}

/* ------------------------------------------------------------------------------- short forms */

static const struct yaml_node *one_or_list(struct reading *reading, const struct yaml_node *node)
{
    if (node->kind != YAML_SCALAR || yaml_is_null(node)) {
        return list(reading, node);
    }
    struct collection items;
    collection_init(&items, reading->arena, NULL);
    collection_append(&items, reading_string(reading, node, node->text));
    return collection_sequence(&items, node);
}

/* A scalar is short for a mapping with this one key. */
static const struct yaml_node *wrap(struct reading *reading, const struct yaml_node *node,
                                    const char *key)
{
    if (node->kind != YAML_SCALAR || yaml_is_null(node)) {
        return mapping(reading, node);
    }
    struct collection entries;
    collection_init(&entries, reading->arena, NULL);
    collection_put_text(&entries, node, key, node->text);
    return collection_mapping(&entries, node);
}

static const struct yaml_node *require(struct reading *reading, const struct yaml_node *node,
                                       const char *key)
{
    const struct yaml_node *value = yaml_find(node, key);
    if (node != NULL && (value == NULL || yaml_is_null(value) || value->tag == YAML_TAG_RESET)) {
        return reading_fail(reading, node, MISTAKE_MISSING_KEY, "%s needs '%s'",
                            reading_path(reading), key);
    }
    return node;
}

static const struct yaml_node *with_context(struct reading *reading, const struct yaml_node *node)
{
    return wrap(reading, node, "context");
}

static const struct yaml_node *with_service(struct reading *reading, const struct yaml_node *node)
{
    return require(reading, wrap(reading, node, "service"), "service");
}

static const struct yaml_node *with_source(struct reading *reading, const struct yaml_node *node)
{
    return require(reading, wrap(reading, node, "source"), "source");
}

static const struct yaml_node *with_path(struct reading *reading, const struct yaml_node *node)
{
    return require(reading, wrap(reading, node, "path"), "path");
}

static const struct yaml_node *with_target(struct reading *reading, const struct yaml_node *node)
{
    return require(reading, mapping(reading, node), "target");
}

/* Converts a list of `NAME` or `NAME=VALUE` to a mapping. A name alone gets `fallback`, or null. */
static const struct yaml_node *to_mapping(struct reading *reading, const struct yaml_node *node,
                                          const struct yaml_node *fallback)
{
    if (node->kind != YAML_SEQUENCE) {
        return mapping(reading, node);
    }
    struct collection entries;
    collection_init(&entries, reading->arena, NULL);
    for (uint32_t index = 0; index < node->count; index++) {
        const struct yaml_node *item = node->items[index];
        if (item->tag == YAML_TAG_RESET || yaml_is_null(item)) {
            continue;
        }
        if (item->kind != YAML_SCALAR) {
            return reading_fail(reading, item, MISTAKE_WRONG_TYPE,
                                "each item of %s must be a string", reading_path(reading));
        }
        const char *equals = fallback != NULL ? NULL : strchr(item->text, '=');
        const char *name = equals == NULL ? item->text
                                          : arena_strndup(reading->arena, item->text,
                                                          (size_t)(equals - item->text));
        struct yaml_node *value = arena_memdup(
            reading->arena,
            fallback != NULL ? fallback
                             : reading_string(reading, item, equals == NULL ? NULL : equals + 1),
            sizeof(*value));
        value->place = item->place;
        value->tag = YAML_TAG_NONE;
        collection_put(&entries, reading_string(reading, item, name), value);
    }
    return collection_mapping(&entries, node);
}

static const struct yaml_node *pairs(struct reading *reading, const struct yaml_node *node)
{
    return to_mapping(reading, node, NULL);
}

static const struct yaml_node *dependencies(struct reading *reading, const struct yaml_node *node)
{
    struct collection entries;
    collection_init(&entries, reading->arena, NULL);
    collection_put_text(&entries, node, "condition", "service_started");
    collection_put_text(&entries, node, "required", "true");
    return to_mapping(reading, node, collection_mapping(&entries, node));
}

static const struct yaml_node *health_test(struct reading *reading, const struct yaml_node *node)
{
    if (node->kind != YAML_SCALAR || yaml_is_null(node)) {
        return list(reading, node);
    }
    struct collection words;
    collection_init(&words, reading->arena, NULL);
    collection_append(&words, reading_string(reading, node, "CMD-SHELL"));
    collection_append(&words, reading_string(reading, node, node->text));
    return collection_sequence(&words, node);
}

static const struct yaml_node *all_gpus(struct reading *reading, const struct yaml_node *node)
{
    if (node->kind != YAML_SCALAR || yaml_is_null(node)) {
        return list(reading, node);
    }
    struct collection requests;
    collection_init(&requests, reading->arena, NULL);
    collection_append(&requests, wrap(reading, node, "count"));
    return collection_sequence(&requests, node);
}

/* `external: {name: NAME}` is the former spelling of `external: true` with `name`. */
static const struct yaml_node *external(struct reading *reading, const struct yaml_node *node)
{
    const struct yaml_node *old = yaml_find(node, "external");
    if (old == NULL || old->kind != YAML_MAPPING) {
        return node;
    }
    const char *name = reading_text(old, "name");
    const char *own = reading_text(node, "name");
    if (name != NULL && own != NULL && strcmp(name, own) != 0) {
        return reading_fail(reading, old, MISTAKE_CONFLICTING_KEYS,
                            "'name' and 'external.name' differ: keep only 'name'");
    }
    node = reading_with(reading, node, "external", reading_string(reading, old, "true"));
    return name == NULL ? node : reading_default(reading, node, "name", name);
}

/* ------------------------------------------------------------------------------- paths */

static const struct yaml_node *host_path(struct reading *reading, const struct yaml_node *node)
{
    if (scalar(reading, node) == NULL) {
        return NULL;
    }
    const char *path = node->text;
    const char *home = reading_variable(reading->scope, "HOME");
    if (path[0] == '~' && home == NULL) {
        diag_warn(reading->diag, node->place, node->width, MISTAKE_MISSING_VALUE,
                  "'~' is not expanded, because the variable 'HOME' is not set: set it in .env or "
                  "in the scenario");
        return node;
    }
    if (path[0] == '/' || (path[0] != '\0' && path[1] == ':')) {
        return reading_unfix(reading, node);
    }
    path = path[0] == '~' ? arena_printf(reading->arena, "%s/%s", home, path + 1) : path;
    return reading_unfix(
        reading,
        reading_string(reading, node, convert_join(reading->arena, reading->directory, path)));
}

static const struct yaml_node *build_context(struct reading *reading, const struct yaml_node *node)
{
    const char *text = node->kind == YAML_SCALAR ? node->text : "";
    const bool is_remote = strstr(text, "://") != NULL || text_glob("service:*", text) ||
                           text_glob("github.com/*", text) || text_glob("git@*", text);
    return is_remote ? node : host_path(reading, node);
}

static const struct yaml_node *local_file(struct reading *reading, const struct yaml_node *node)
{
    if (node->kind == YAML_SCALAR &&
        (strstr(node->text, "://") != NULL || text_glob("git@*", node->text))) {
        return reading_fail(reading, node, MISTAKE_UNREADABLE_FILE,
                            "squall does not download '%s': save the file and give its path",
                            node->text);
    }
    return host_path(reading, node);
}

static const struct yaml_node *volume_paths(struct reading *reading, const struct yaml_node *node)
{
    if (require(reading, node, "type") == NULL) {
        return NULL;
    }
    const char *type = reading_text(node, "type");
    const struct yaml_node *target = yaml_find(node, "target");
    if (target->kind == YAML_SCALAR && target->text[0] == '/') {
        const char *clean = convert_join(reading->arena, "/", target->text);
        node = reading_with(reading, node, "target", reading_string(reading, target, clean));
    }
    if (type == NULL || strcmp(type, "bind") != 0) {
        return node;
    }
    const char *source = reading_text(node, "source");
    if (source == NULL || source[0] == '\0') {
        return reading_fail(reading, node, MISTAKE_MISSING_KEY, "a bind mount needs 'source'");
    }
    return reading_with(reading, node, "source", host_path(reading, yaml_find(node, "source")));
}

/* ------------------------------------------------------------------------------- the rules */

#define RESOURCES    "networks|volumes|configs|secrets"
#define HOOKS        "pre_start|post_start|pre_stop"
#define PAIRS        "environment|labels|annotations|sysctls"
#define ONE_OR_LIST  "dns|dns_search|tmpfs|env_file|label_file"
#define STRING_LISTS "cap_add|cap_drop|dns_opt|expose|external_links|group_add|links|profiles"

static const struct reading_rule rules[] = {
    {"**", drop_extensions},
    {"version", drop},
    {"name", scalar},
    {"include", list},
    {"include.*", with_path},
    {"include.*.path|env_file", one_or_list},
    {"include.*.path.*", local_file},
    {"include.*.env_file.*", host_path},
    {"include.*.project_directory", host_path},

    {"services|" RESOURCES, mapping},
    {"services|" RESOURCES ".*", mapping_or_empty},
    {RESOURCES ".*", external},
    {RESOURCES ".*.name|driver|environment|content", scalar},
    {RESOURCES ".*.labels", pairs},
    {RESOURCES ".*.driver_opts|ipam", mapping},
    {RESOURCES ".*.external|internal|attachable|enable_ipv4|enable_ipv6", boolean},
    {"configs|secrets.*.file", host_path},
    {"networks.*.ipam.config", list},
    {"networks.*.ipam.config.*", mapping},

    {"services.*.image|container_name|hostname|network_mode|ipc|pid|uts|cgroup|scale", scalar},
    {"services.*.init|privileged|read_only|stdin_open|tty|oom_kill_disable|attach", boolean},
    {"services.*.healthcheck|deploy|logging|ulimits|develop", mapping},
    {"services.*.ports|volumes|devices|configs|secrets|volumes_from|security_opt|" HOOKS, list},
    {"services.*." STRING_LISTS, list},
    {"services.*." ONE_OR_LIST, one_or_list},
    {"services.*." PAIRS "|networks|models", pairs},
    {"services.*." PAIRS ".*", scalar_or_null},
    {"services.*.command|entrypoint", reading_expand_command},
    {"services.*.command|entrypoint", list_or_null},
    {"services.*.command|entrypoint|dns|dns_search|tmpfs|volumes_from|security_opt.*", scalar},
    {"services.*." STRING_LISTS ".*", scalar},
    {"services.*.dns.*", drop_empty},
    {"services.*." HOOKS ".*.command", reading_expand_command},
    {"services.*." HOOKS ".*.environment", pairs},
    {"services.*." HOOKS ".*.privileged", boolean},
    {"services.*.extends", with_service},
    {"services.*.extends.service", scalar},
    {"services.*.extends.file", local_file},
    {"services.*.env_file.*", with_path},
    {"services.*.env_file.*.path", host_path},
    {"services.*.env_file.*.required", boolean},
    {"services.*.label_file.*", host_path},
    {"services.*.depends_on", dependencies},
    {"services.*.depends_on.*", mapping_or_empty},
    {"services.*.depends_on.*.condition", scalar},
    {"services.*.depends_on.*.required|restart", boolean},
    {"services.*.networks.*", mapping_or_null},
    {"services.*.networks.*.aliases|link_local_ips", list},
    {"services.*.networks.*.aliases|link_local_ips.*", scalar},
    {"services.*.healthcheck.test", health_test},
    {"services.*.healthcheck.test.*", scalar},
    {"services.*.healthcheck.disable", boolean},
    {"services.*.extra_hosts", reading_expand_hosts},
    {"services.*.extra_hosts", list},
    {"services.*.gpus", all_gpus},
    {"services.*.ports", reading_expand_ports},
    {"services.*.volumes.*", reading_expand_volume},
    {"services.*.devices.*", reading_expand_device},
    {"services.*.ports|volumes.*", with_target},
    {"services.*.devices|configs|secrets.*", with_source},
    {"services.*.volumes.*", volume_paths},
    {"services.*.ports|volumes|devices|configs|secrets.*.type|source|target", scalar},
    {"services.*.volumes.*.read_only", boolean},
    {"services.*.volumes.*.bind|volume|tmpfs", mapping},
    {"services.*.volumes.*.bind|volume.create_host_path|nocopy", boolean},
    {"services.*.volumes.*.volume.labels", pairs},
    {"services.*.configs|secrets.*.mode", file_mode},
    {"services.*.deploy.replicas", scalar},
    {"services.*.deploy.labels", pairs},
    {"services.*.develop.watch.*.path", host_path},
    {"services.*.develop.watch.*.ignore|include", one_or_list},
    {"services.*.develop.watch.*.exec.command", reading_expand_command},

    {"services.*.build", with_context},
    {"services.*.build.args|labels|additional_contexts|ssh", pairs},
    {"services.*.build.args|labels.*", scalar_or_null},
    {"services.*.build.context", build_context},
    {"services.*.build.additional_contexts.*", build_context},
    {"services.*.build.extra_hosts", reading_expand_hosts},
    {"services.*.build.secrets", list},
    {"services.*.build.secrets.*", with_source},
    {NULL, NULL},
};

const struct yaml_node *reading_expand(struct reading *reading, const struct yaml_node *document)
{
    return reading_rewrite(reading, document, rules);
}
