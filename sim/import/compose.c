/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes a scenario that refers to a Compose file. Nothing is copied from the file, so it stays the
 * only description of the deployment. The scenario adds faults, and a load and a check if squall
 * has a client for one of the services. */
#include "sim/import/kinds.h"

#include "sim/base/base.h"
#include "sim/input/compose/system.h"

#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Servers that squall has a client for, by the last part of their image's name. */
static const struct server {
    const char *image;
    const char *protocol;
    const char *workload;
    const char *check;
} servers[] = {
    {"etcd", "etcd", "{type: register, recordCount: 5}", "{consistency: linearizable}"},
    {"redis", "redis", "{recordCount: 20}", "{invariant: no-lost-acked-write}"},
    {"valkey", "redis", "{recordCount: 20}", "{invariant: no-lost-acked-write}"},
};

bool compose_fits(const struct yaml_node *document)
{
    const struct yaml_node *services = yaml_find(document, "services");
    return yaml_find(document, "apiVersion") == NULL &&
           (services != NULL ? services->kind == YAML_MAPPING
                             : yaml_find(document, "include") != NULL);
}

static const char *quoted_path(struct import *import, const char *path)
{
    const bool has_prefix = path[0] == '/' || text_glob("./*", path) || text_glob("../*", path);
    return outline_quote(import->arena,
                         arena_printf(import->arena, "%s%s", has_prefix ? "" : "./", path));
}

/* The value of `system.compose`. It includes the override file that Compose would read. */
static const char *files_of(struct import *import)
{
    static const char *const stems[] = {"compose", "docker-compose"};
    const char *slash = strrchr(import->path, '/');
    const char *base = slash == NULL ? import->path : slash + 1;
    for (uint32_t i = 0; i < 2 * ARRAY_COUNT(stems); i++) {
        const char *override =
            arena_printf(import->arena, "%.*s%s.override.%s", (int)(base - import->path),
                         import->path, stems[i / 2], i % 2 == 0 ? "yml" : "yaml");
        if (text_glob(arena_printf(import->arena, "%s.y*", stems[i / 2]), base) &&
            access(override, F_OK) == 0) {
            return arena_printf(import->arena, "{files: [%s, %s]}",
                                quoted_path(import, import->path), quoted_path(import, override));
        }
    }
    return quoted_path(import, import->path);
}

static const char *target_of(const struct yaml_node *group)
{
    const struct yaml_node *cluster = yaml_find(group, "cluster");
    return (cluster != NULL ? cluster : yaml_find(group, "name"))->text;
}

static const struct server *server_of(struct import *import, const struct yaml_node *group)
{
    const char *image = yaml_find(yaml_find(group, "options"), "image")->text;
    image = arena_strndup(import->arena, image, strcspn(image, "@"));
    image = strrchr(image, '/') != NULL ? strrchr(image, '/') + 1 : image;
    image = arena_strndup(import->arena, image, strcspn(image, ":"));
    for (uint32_t i = 0; i < ARRAY_COUNT(servers); i++) {
        if (strcmp(image, servers[i].image) == 0) {
            return &servers[i];
        }
    }
    return NULL;
}

static void add_workload(struct import *import, struct outline *scenario,
                         const struct yaml_node *groups)
{
    for (uint32_t i = 0; groups != NULL && i < groups->count; i++) {
        const struct server *server = server_of(import, groups->items[i]);
        if (server == NULL) {
            continue;
        }
        const char *target = outline_quote(import->arena, target_of(groups->items[i]));
        struct outline *group =
            outline_at(outline_at(outline_at(scenario, "system"), "groups"), target);
        struct outline *load = outline_at(outline_at(scenario, "load"), "clients");
        outline_put(outline_at(group, "options"), "protocol", server->protocol,
                    "squall's built-in client");
        outline_put(load, "target", target, NULL);
        outline_put(load, "rate", "20/s", NULL);
        outline_put(load, "workload", server->workload, NULL);
        outline_put(scenario, "client", "{timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}",
                    NULL);
        outline_put(outline_item(outline_list(scenario, "checks")), "always", server->check,
                    "remove this check if the service may lose data, as a cache may");
        return;
    }
    import_note(import, "The verdict is UNKNOWN until something is checked. Antithesis test "
                        "templates and assertions in the images are found automatically.");
    import_note(import, "Otherwise, mark a test service with 'groups: {NAME: {options: {oneShot: "
                        "true}}}', or add a command under 'checks'.");
}

static void add_services(struct import *import, const struct yaml_node *groups)
{
    for (uint32_t i = 0; groups != NULL && i < groups->count; i++) {
        const struct yaml_node *group = groups->items[i];
        const struct yaml_node *cluster = yaml_find(group, "cluster");
        import_note(import, "Service %s: image %s%s%s", yaml_find(group, "name")->text,
                    yaml_find(yaml_find(group, "options"), "image")->text,
                    cluster != NULL ? ", in the cluster " : "",
                    cluster != NULL ? cluster->text : "");
    }
}

/* Refused keys become comments, since the scenario is where the user deals with them. Returns false
 * if the Compose file has any other error. */
static bool move_messages(struct import *import, const struct diag *from, uint32_t *missed)
{
    for (uint32_t i = 0; i < from->source_count; i++) {
        diag_add_source(import->diag, from->sources[i].file, from->sources[i].text,
                        from->sources[i].size);
    }
    for (uint32_t i = 0; i < from->kept + from->warnings_kept; i++) {
        const bool is_error = i < from->kept;
        const struct diag_entry *entry =
            is_error ? &from->entries[i] : &from->warnings[i - from->kept];
        if (strcmp(entry->kind.id, MISTAKE_UNSUPPORTED_COMPOSE_KEY.id) == 0) {
            const char *slash = strrchr(entry->place.file, '/');
            import_note(import, "%s:%u: %s.", slash != NULL ? slash + 1 : entry->place.file,
                        entry->place.line, entry->text);
            ++*missed;
        } else {
            (is_error ? diag_error : diag_warn)(import->diag, entry->place, entry->width,
                                                entry->kind, "%s", entry->text);
        }
    }
    return import->diag->count == 0;
}

bool compose_write(struct import *import, bool is_part, struct text *out, uint32_t *missed)
{
    struct arena *arena = import->arena;
    const char *files = files_of(import);
    const char *text = arena_printf(arena, "system: {compose: %s}", files);
    struct diag diag;
    diag_init(&diag);
    const struct yaml_node *tree =
        yaml_parse(import->path, text, strlen(text), arena, import->diag);
    tree = tree == NULL ? NULL : compose_expand(tree, ".", arena, &diag);
    const bool is_fine = move_messages(import, &diag, missed);
    diag_release(&diag);
    if (!is_fine) {
        return false;
    }
    const struct yaml_node *groups = yaml_find(yaml_find(tree, "system"), "groups");
    struct outline *scenario = outline_new(arena);
    if (!is_part) {
        char folder[PATH_MAX];
        const char *real = realpath(import->path, folder) != NULL ? basename(dirname(folder)) : "";
        outline_put(scenario, "squall", "2", NULL);
        outline_put(scenario, "name", outline_name(arena, real, "compose"), NULL);
        outline_put(outline_at(scenario, "time"), "limit", "30s", NULL);
    }
    outline_put(outline_at(scenario, "system"), "compose", files, "relative to this scenario");
    if (!is_part) {
        import_note(import,
                    "Run this with 'squall run FILE --allow-processes'. Images come from Docker or "
                    "Podman, or from 'compose: {files: ..., imagePath: ./images.tar}'.");
        add_services(import, groups);
        add_workload(import, scenario, groups);
        outline_put(scenario, "faultMix", "true", "random crashes, pauses and network faults");
        outline_put(scenario, "seeds", "1..20", NULL);
    }
    text_add(out, text_of(&import->notes));
    outline_write(scenario, out);
    return true;
}
