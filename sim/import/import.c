/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The import pipeline: detects the file format, runs its reader, reports unread keys, and adds the
 * remaining parts that a scenario needs.
 *
 * Kubernetes manifests have several documents in one file. Each is parsed separately, padded with
 * one empty line for each line before it, so that line numbers match the file. */
#include "sim/import/import.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/units.h"
#include "sim/import/kinds.h"
#include "sim/input/source.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define FILE_BYTES_MAX ((size_t)16 << 20)
#define DOCUMENTS_MAX  200
#define MISSED_MAX     200
#define USUAL_END_NS   (60 * NS_PER_S)
#define REST_NS        (30 * NS_PER_S) /* to see whether it comes back */

const struct import_kind import_kinds[] = {
    {"chaos-mesh", "Chaos Mesh manifests, including Schedule and Workflow", chaos_mesh_is,
     chaos_mesh_read, NULL, NULL},
    {"grpc", "a gRPC service config", grpc_is, grpc_read, NULL, NULL},
    {"k6", "k6 options: JSON, or the script that exports them", k6_is, k6_read, k6_is_script,
     k6_read_script},
    {"envoy", "Envoy routes and clusters, as client policies", envoy_is, envoy_read, NULL, NULL},
    {"resilience4j", "a Resilience4j application.yml", resilience4j_is, resilience4j_read, NULL,
     NULL},
    {"toxiproxy", "Toxiproxy proxies and their toxics", toxiproxy_is, toxiproxy_read, NULL, NULL},
    {"outages", "a CSV table of outages, for MTTF and MTTR", NULL, NULL, outages_is, outages_read},
    {"latencies", "a CSV table of measured latencies, for the network", NULL, NULL, latencies_is,
     latencies_read},
    {NULL, NULL, NULL, NULL, NULL, NULL},
};

/* ------------------------------------------------------------------------------- documents */

static bool is_separator(const char *line)
{
    return strncmp(line, "---", 3) == 0 && strchr(" \t\r\n", line[3]) != NULL;
}

/* Is there anything but blanks and remarks before `end`? */
static bool has_content(const char *at, const char *end)
{
    while (at < end) {
        const char *line = at + strspn(at, " \t\r");
        if (line < end && *line != '\n' && *line != '#') {
            return true;
        }
        at += strcspn(at, "\n");
        at += at < end ? 1 : 0;
    }
    return false;
}

/* The documents of the text; false after a report. */
static bool parse_documents(struct import *import, struct vec *documents)
{
    const char *at = import->text;
    uint32_t line = 0;
    while (*at != '\0') {
        const char *end = at;
        uint32_t lines = 0;
        do {
            end += strcspn(end, "\n");
            end += *end == '\n' ? 1 : 0;
            lines++;
        } while (*end != '\0' && !is_separator(end));
        if (documents->count == DOCUMENTS_MAX) {
            return diag_error(import->diag, (struct spec_place){import->path, line + 1, 1}, 1,
                              "more than %d documents in one file", DOCUMENTS_MAX);
        }
        if (has_content(is_separator(at) ? at + 3 : at, end)) {
            const size_t size = (size_t)(end - at);
            char *own = arena_alloc(import->arena, line + size + 1);
            memset(own, '\n', line);
            memcpy(own + line, at, size);
            const struct yaml_node *document =
                yaml_parse(import->path, own, line + size, import->arena, import->diag);
            if (document == NULL) {
                return false;
            }
            vec_append(documents, &document);
        }
        line += lines;
        at = end;
    }
    return documents->count > 0 || diag_error(import->diag, (struct spec_place){import->path, 0, 0},
                                              1, "the file is empty");
}

/* ------------------------------------------------------------------------------- kinds */

static const struct import_kind *kind_named(const struct import *import, const char *name)
{
    const char *names[16];
    uint32_t count = 0;
    for (const struct import_kind *kind = import_kinds; kind->name != NULL; kind++) {
        names[count++] = kind->name;
    }
    const char *nearest = text_nearest(name, names, count);
    for (const struct import_kind *kind = import_kinds; kind->name != NULL; kind++) {
        if (kind->name == nearest) {
            return kind;
        }
    }
    diag_error(import->diag, (struct spec_place){0}, 1,
               "unknown file kind '%s'; see `squall import --help`", name);
    return NULL;
}

static const struct import_kind *kind_of_text(const struct import *import)
{
    const struct import_kind *kind = import_kinds;
    while (kind->name != NULL && (kind->is_text == NULL || !kind->is_text(import->text))) {
        kind++;
    }
    return kind->name == NULL ? NULL : kind;
}

static const struct import_kind *kind_of_documents(const struct import *import,
                                                   const struct vec *documents)
{
    for (uint32_t i = 0; i < documents->count; i++) {
        const struct yaml_node *document = *(const struct yaml_node *const *)vec_at(documents, i);
        for (const struct import_kind *kind = import_kinds; kind->name != NULL; kind++) {
            if (kind->is_mine != NULL && kind->is_mine(document)) {
                return kind;
            }
        }
    }
    diag_error(import->diag, (struct spec_place){import->path, 0, 0}, 1,
               "cannot detect the kind of this file. Specify it before the file name, as in "
               "`squall import envoy FILE`; `squall import --help` lists the kinds");
    return NULL;
}

/* Reads the file as what it is; false after a report. */
static bool read_source(struct import *import, const char *name)
{
    const struct import_kind *kind = name == NULL ? NULL : kind_named(import, name);
    if (name != NULL && kind == NULL) {
        return false;
    }
    const struct import_kind *of_text = kind_of_text(import);
    const bool is_text =
        kind == NULL ? of_text != NULL : kind->read == NULL || (of_text == kind && of_text != NULL);
    if (is_text) {
        kind = kind == NULL ? of_text : kind;
        kind->read_text(import);
        return import->diag->count == 0;
    }
    struct vec documents;
    vec_init(&documents, sizeof(const struct yaml_node *), DOCUMENTS_MAX);
    bool is_fine = parse_documents(import, &documents);
    kind = is_fine && kind == NULL ? kind_of_documents(import, &documents) : kind;
    for (uint32_t i = 0; i < documents.count && is_fine && kind != NULL; i++) {
        kind->read(import, *(const struct yaml_node *const *)vec_at(&documents, i));
    }
    vec_release(&documents);
    return is_fine && kind != NULL && import->diag->count == 0;
}

/* ------------------------------------------------------------------------------- what is left */

static void name_unread(struct import *import, const struct yaml_node *node)
{
    for (uint32_t i = 0; i < node->count; i++) {
        const struct yaml_node *item = node->items[i];
        if (node->kind == YAML_MAPPING && map_find(&import->taken, (uintptr_t)item) == NULL) {
            import_miss(import, item, "%s", node->keys[i]->text);
        } else if (item->kind != YAML_SCALAR) {
            name_unread(import, item);
        }
    }
}

static void name_all_unread(struct import *import)
{
    for (uint32_t i = 0; i < import->watched.count; i++) {
        name_unread(import, *(const struct yaml_node *const *)vec_at(&import->watched, i));
    }
}

/* ------------------------------------------------------------------------------- the scenario */

static void add_loads(struct import *import)
{
    static const char *const rates[] = {"rate", "stages", "vus", "operations"};
    struct outline *loads = outline_at(import->draft, "load");
    if (loads->first == NULL) {
        outline_at(loads, "application");
    }
    for (struct outline *load = loads->first; load != NULL; load = load->next) {
        bool has_rate = false;
        for (uint32_t i = 0; i < ARRAY_COUNT(rates); i++) {
            has_rate = has_rate || outline_find(load, rates[i]) != NULL;
        }
        if (!has_rate) {
            outline_put(load, "rate", "100/s", "placeholder");
        }
    }
}

static void add_system(struct import *import)
{
    struct outline *system = outline_at(import->draft, "system");
    const uint32_t nodes = import->nodes > 3 ? import->nodes : 3;
    outline_put(system, "model", import->has_policies ? "server" : "raft-sqlite",
                "placeholder: see squall list models");
    outline_put(system, "nodes", arena_printf(import->arena, "%" PRIu32, nodes), NULL);
}

static void add_judgement(struct import *import)
{
    if (import->is_judged) {
        return;
    }
    if (!import->has_policies) {
        struct outline *check = outline_item(outline_list(import->draft, "checks"));
        outline_put(outline_at(check, "always"), "invariant", "no-lost-acked-write", NULL);
    }
    outline_put(outline_at(import->draft, "thresholds"), "success", "[\"rate > 50%\"]",
                "placeholder");
}

static void complete(struct import *import)
{
    char limit[32];
    const int64_t end_ns = import->end_ns > 0 ? import->end_ns + REST_NS : USUAL_END_NS;
    units_format_duration(end_ns, limit, sizeof(limit));
    const char *slash = strrchr(import->path, '/');
    const char *base = slash == NULL ? import->path : slash + 1;
    const char *stem = arena_strndup(import->arena, base, strcspn(base, "."));
    outline_put(import->draft, "squall", "2", NULL);
    outline_put(import->draft, "name", outline_name(import->arena, stem, "imported"), NULL);
    outline_put_text(import->draft, "description", arena_printf(import->arena, "from %s", base));
    outline_put(outline_at(import->draft, "time"), "limit", limit, NULL);
    add_system(import);
    add_loads(import);
    add_judgement(import);
    outline_put(import->draft, "seeds", "1..20", NULL);
}

/* A scenario of nothing but our own words would say that all is well. */
static bool has_any(struct import *import)
{
    return !outline_is_empty(import->draft) ||
           diag_error(import->diag, (struct spec_place){import->path, 0, 0}, 1,
                      "the file contains nothing that can be imported%s%.*s",
                      import->missed_count > 0 ? ";" : "",
                      (int)strcspn(text_of(&import->missed) + 1, "\n"),
                      import->missed_count > 0 ? text_of(&import->missed) + 3 : "");
}

/* The order in which people write them. */
static struct outline *new_scenario(struct arena *arena)
{
    static const char *const keys[] = {
        "squall", "name",   "description",  "time",   "system",     "network", "load",
        "client", "faults", "availability", "checks", "thresholds", "sweep",   "seeds"};
    struct outline *draft = outline_new(arena);
    for (uint32_t i = 0; i < ARRAY_COUNT(keys); i++) {
        outline_at(draft, keys[i]);
    }
    return draft;
}

static void write_all(struct import *import, struct text *out)
{
    if (import->missed_count > 0) {
        text_add(out, "# Not imported from ");
        outline_add_remark(out, import->path);
        text_printf(out, ":\n%s", text_of(&import->missed));
        if (import->missed_count > MISSED_MAX) {
            text_printf(out, "#   ... and %" PRIu32 " more\n", import->missed_count - MISSED_MAX);
        }
    }
    outline_write(import->draft, out);
}

bool import_file(const char *kind, const char *path, bool is_part, struct text *out,
                 uint32_t *missed, struct diag *diag)
{
    struct arena arena;
    struct text content;
    arena_init(&arena);
    text_init(&content);
    struct import import = {.arena = &arena, .diag = diag, .path = path};
    map_init(&import.taken);
    map_init(&import.names);
    vec_init(&import.watched, sizeof(const struct yaml_node *), UINT32_MAX);
    text_init(&import.missed);
    import.draft = new_scenario(&arena);
    bool is_fine = source_load(path, FILE_BYTES_MAX, &content, diag);
    if (is_fine) {
        diag_add_source(diag, path, text_of(&content), content.length);
        import.text = text_of(&content);
        is_fine = read_source(&import, kind);
    }
    if (is_fine) {
        name_all_unread(&import);
        is_fine = has_any(&import);
    }
    if (is_fine) {
        if (!is_part) {
            complete(&import);
        }
        write_all(&import, out);
    }
    *missed = import.missed_count;
    text_release(&import.missed);
    vec_release(&import.watched);
    map_release(&import.names);
    map_release(&import.taken);
    text_release(&content);
    arena_release(&arena);
    return is_fine;
}

/* ------------------------------------------------------------------------------- for the kinds */

void import_miss(struct import *import, const struct yaml_node *node, const char *format, ...)
{
    import_mark(import, node);
    if (++import->missed_count > MISSED_MAX) {
        return;
    }
    va_list arguments;
    va_start(arguments, format);
    char text[512];
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    text_printf(&import->missed, "#   line %" PRIu32 ": ", node->place.line);
    outline_add_remark(&import->missed, text);
    text_add(&import->missed, "\n");
}

const char *import_name(struct import *import, const char *text, const char *otherwise)
{
    const char *base = outline_name(import->arena, text == NULL ? "" : text, otherwise);
    const char *name = base;
    for (uint32_t i = 2; map_find(&import->names, hash_text(name)) != NULL; i++) {
        name = arena_printf(import->arena, "%s-%" PRIu32, base, i);
    }
    map_put(&import->names, hash_text(name), 1);
    return name;
}

void import_until(struct import *import, int64_t end_ns)
{
    import->end_ns = end_ns > import->end_ns ? end_ns : import->end_ns;
}

struct outline *import_client(struct import *import, const char *name)
{
    import->has_policies = true;
    return name == NULL ? outline_at(import->draft, "client")
                        : outline_at(outline_at(outline_at(import->draft, "load"), name), "client");
}
