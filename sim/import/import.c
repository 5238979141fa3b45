/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The import pipeline: detects the kind of file, runs its reader, validates the draft, and lists
 * the values that were not used. */
#include "sim/import/import.h"

#include "sim/base/base.h"
#include "sim/import/document.h"
#include "sim/import/draft.h"
#include "sim/import/kinds.h"
#include "sim/import/script.h"
#include "sim/import/tools/columns.h"
#include "sim/input/kubernetes/manifests.h"
#include "sim/input/source.h"

#include <string.h>
#include <sys/stat.h>

#define CAUSES_MAX 3 /* lines that a refusal shows */

const struct import_kind import_kinds[] = {
    {"chaos-mesh", "Chaos Mesh manifests, including Schedule and Workflow",
     "NetworkChaos, PodChaos, IOChaos (latency, fault), BlockChaos, TimeChaos, StressChaos, "
     "DNSChaos and PhysicalMachineChaos, also in a Schedule or a Workflow",
     chaos_mesh_fits, chaos_mesh_read, NULL, NULL, NULL},
    {"compose", "a Docker Compose file, as the system under test", NULL, compose_fits, NULL, NULL,
     NULL, compose_write},
    {"kubernetes", "Kubernetes manifests or their directory, as the system under test", NULL, NULL,
     NULL, NULL, NULL, kubernetes_write},
    {"grpc", "a gRPC service config",
     "a method's timeout, retryPolicy, hedgingPolicy and waitForReady, and the load balancing",
     grpc_fits, grpc_read, NULL, NULL, NULL},
    {"k6", "k6 options: JSON, or the script that exports them",
     "the options scenarios, vus, duration, iterations, stages and thresholds", k6_fits, k6_read,
     NULL, NULL, NULL},
    {"envoy", "Envoy routes and clusters, as client policies",
     "the timeout and retry_policy of HTTP routes, and the lb_policy, circuit_breakers and "
     "outlier_detection of their clusters",
     envoy_fits, envoy_read, NULL, NULL, NULL},
    {"istio", "Istio's VirtualService and DestinationRule, as client policies",
     "the timeout, retries and delay of a VirtualService's HTTP routes, the loadBalancer, "
     "connectionPool limits and outlierDetection of a DestinationRule, and an EnvoyFilter's "
     "patches of clusters and routes",
     istio_fits, istio_read, NULL, NULL, NULL},
    {"resilience4j", "a Resilience4j application.yml or application.properties",
     "the instances and the default configuration of retry, circuitbreaker, timelimiter, bulkhead "
     "and thread-pool-bulkhead",
     resilience4j_fits, resilience4j_read, NULL, NULL, NULL},
    {"toxiproxy", "Toxiproxy proxies and their toxics",
     "disabled proxies and the toxics latency, bandwidth, timeout and reset_peer. A config file "
     "usually has no toxics: add them to the running proxy, and import the output of GET /proxies",
     toxiproxy_fits, toxiproxy_read, NULL, NULL, NULL},
    {"outages", "a CSV table of outages, for MTTF and MTTR", NULL, NULL, NULL, outages_fits,
     outages_read, NULL},
    {"latencies", "a CSV table of measured latencies, also of JMeter or k6", NULL, NULL, NULL,
     measured_fits, measured_read, NULL},
    {0},
};

static struct spec_place whole_file(const struct import *import)
{
    return (struct spec_place){import->path, 0, 0};
}

/* --------------------------------------------------------------------------------------- kinds */

static const struct import_kind *kind_named(const struct import *import, const char *name)
{
    const char *names[ARRAY_COUNT(import_kinds)];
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
    diag_error(import->diag, (struct spec_place){0}, 1, MISTAKE_UNKNOWN_VALUE,
               "unknown file kind '%s'; see `squall import --help`", name);
    return NULL;
}

/* `documents` is NULL for a table. */
static bool fits(const struct import *import, const struct import_kind *kind,
                 const struct yaml_node *documents)
{
    bool is_fit = documents == NULL && kind->fits_table != NULL && kind->fits_table(import->text);
    for (uint32_t i = 0; i < import_length(documents) && kind->fits != NULL && !is_fit; i++) {
        is_fit = kind->fits(documents->items[i]);
    }
    return is_fit;
}

static void explain_unknown(struct import *import, const struct yaml_node *documents)
{
    if (documents == NULL) {
        columns_refuse(import);
        return;
    }
    const struct yaml_node *first = documents->items[0];
    /* A custom kind explains the lack of workloads better than the Secret before it. */
    for (uint32_t i = documents->count; i-- > 0;) {
        const struct yaml_node *object = documents->items[i];
        if (*import_peek(object, "apiVersion") != '\0' &&
            !kubernetes_is_kind(object, import_peek(object, "kind"))) {
            first = object;
        }
    }
    if (import_find(first, "squall") != NULL) {
        diag_error(import->diag, whole_file(import), 1, MISTAKE_WRONG_FILE_KIND,
                   "this file is already a scenario: run it with `squall run`");
    } else if (*import_peek(first, "apiVersion") != '\0') {
        diag_error(import->diag, whole_file(import), 1, MISTAKE_UNSUPPORTED_FORMAT,
                   "squall does not import the Kubernetes kind '%s' of '%s'. It imports "
                   "workloads, and the manifests of Chaos Mesh and of Istio's networking.istio.io. "
                   "It simulates no operator",
                   import_peek(first, "kind"), import_peek(first, "apiVersion"));
    } else {
        diag_error(import->diag, whole_file(import), 1, MISTAKE_UNKNOWN_FILE_KIND,
                   "cannot detect the kind of this file, because its structure fits none of the "
                   "kinds in `squall import --help`. For a fragment, specify the kind before the "
                   "file name, as in `squall import envoy FILE`");
    }
}

/* The only kind that fits. A named kind wins, unless the file is clearly of another kind. */
static const struct import_kind *choose_kind(struct import *import, const struct import_kind *named,
                                             const struct yaml_node *documents)
{
    const struct import_kind *found = NULL;
    if (named != NULL && (documents == NULL || fits(import, named, documents))) {
        return named;
    }
    for (const struct import_kind *kind = import_kinds; kind->name != NULL; kind++) {
        if (!fits(import, kind, documents)) {
            continue;
        }
        if (named != NULL) {
            diag_error(import->diag, whole_file(import), 1, MISTAKE_WRONG_FILE_KIND,
                       "this file is of the kind '%s', not '%s': run `squall import %s FILE`",
                       kind->name, named->name, kind->name);
            return NULL;
        }
        if (found != NULL) {
            diag_error(import->diag, whole_file(import), 1, MISTAKE_AMBIGUOUS_FILE_KIND,
                       "this file fits the kinds '%s' and '%s'. Specify one before the file name, "
                       "as in `squall import %s FILE`",
                       found->name, kind->name, found->name);
            return NULL;
        }
        found = kind;
    }
    if (named == NULL && found == NULL) {
        explain_unknown(import, documents);
    }
    return named != NULL ? named : found;
}

/* Manifests have their own reader. A file that also fits another kind, as one with workloads and
 * Istio's routes does, is of that kind. */
static bool has_only_workloads(struct import *import)
{
    if (strstr(import->text, "apiVersion") == NULL) {
        return false;
    }
    struct text content;
    struct diag unread;
    text_init(&content);
    diag_init(&unread);
    text_add(&content, import->text);
    const struct yaml_node *documents =
        kubernetes_parse(import->path, &content, import->arena, &unread);
    diag_release(&unread);
    text_release(&content);
    documents = documents != NULL ? document_unwrap(documents, import->arena) : NULL;
    bool is_found = false;
    for (uint32_t i = 0; documents != NULL && i < import_length(documents); i++) {
        is_found |= kubernetes_fits(documents->items[i]);
    }
    for (const struct import_kind *kind = import_kinds; kind->name != NULL && is_found; kind++) {
        is_found = !fits(import, kind, documents);
    }
    return is_found;
}

/* Reads the file into the draft. NULL: `diag` has the reason. */
static const struct import_kind *read_source(struct import *import, const char *name,
                                             const struct yaml_node **documents)
{
    name = name == NULL && has_only_workloads(import) ? "kubernetes" : name;
    const struct import_kind *named = name == NULL ? NULL : kind_named(import, name);
    const struct yaml_node *unwrapped = NULL;
    if (name != NULL && (named == NULL || named->write == kubernetes_write)) {
        return named;
    }
    if (named != NULL ? named->fits != NULL : !document_is_table(import->path, import->text)) {
        *documents = document_parse(import->path, import->text, import->is_http, import->arena,
                                    import->diag);
        if (*documents == NULL) {
            return NULL;
        }
        unwrapped = document_unwrap(*documents, import->arena);
    }
    const struct import_kind *kind = choose_kind(import, named, unwrapped);
    if (kind != NULL && kind->read != NULL) {
        kind->read(import, unwrapped);
    } else if (kind != NULL && kind->read_table != NULL) {
        kind->read_table(import);
    }
    return import->diag->count == 0 ? kind : NULL;
}

/* -------------------------------------------------------------------------------------- output */

static const char *text_of_entry(struct import *import, const struct account_entry *entry)
{
    const bool has_both = entry->reason != NULL && *entry->key != '\0';
    return arena_printf(import->arena, "%s%s%s", entry->key, has_both ? ": " : "",
                        entry->reason == NULL ? "" : entry->reason);
}

/* A scenario of nothing but placeholders and defaults would pass, and mean nothing. */
static void refuse_empty(struct import *import, const struct import_kind *kind,
                         const struct vec *entries)
{
    uint32_t shown = 0;
    diag_error(import->diag, whole_file(import), 1, MISTAKE_NOTHING_TO_IMPORT,
               "the file contains nothing that can be imported. From the kind '%s', squall imports "
               "%s",
               kind->name, kind->wanted);
    for (uint32_t i = 0; i < entries->count && shown < CAUSES_MAX; i++) {
        const struct account_entry *entry = vec_at(entries, i);
        if (entry->reason != NULL) {
            diag_error(import->diag, (struct spec_place){entry->file, entry->line, 1}, 1,
                       MISTAKE_NOT_IMPORTED, "%s", text_of_entry(import, entry));
            shown++;
        }
    }
}

static uint32_t write_entries(struct import *import, const struct vec *entries, bool is_ignored,
                              struct text *out)
{
    uint32_t count = 0;
    const char *file = NULL;
    for (uint32_t i = 0; i < entries->count; i++) {
        const struct account_entry *entry = vec_at(entries, i);
        if (entry->is_ignored != is_ignored) {
            continue;
        }
        if (count++ == 0 || strcmp(file, entry->file) != 0) {
            file = entry->file;
            text_add(out,
                     is_ignored ? "# Not needed for a simulation, in " : "# Not imported from ");
            outline_add_remark(out, file);
            text_add(out, ":\n");
        }
        text_printf(out, "#   %s: ", entry->lines);
        outline_add_remark(out, text_of_entry(import, entry));
        text_add(out, "\n");
    }
    return count;
}

/* NULL: the path is no directory, or the named kind takes none. */
static const char *kind_of_directory(const struct import_options *options, struct arena *arena)
{
    static const char *const names[] = {"compose.yaml", "compose.yml", "docker-compose.yaml",
                                        "docker-compose.yml"};
    struct stat status;
    if (options->text != NULL || stat(options->path, &status) != 0 || !S_ISDIR(status.st_mode)) {
        return NULL;
    }
    if (options->kind != NULL) {
        return text_is_same_word(options->kind, "kubernetes") ||
                       text_is_same_word(options->kind, "compose")
                   ? options->kind
                   : NULL;
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(names); i++) {
        if (stat(arena_printf(arena, "%s/%s", options->path, names[i]), &status) == 0) {
            return "compose";
        }
    }
    return "kubernetes";
}

static const char *with_plain_line_ends(struct arena *arena, const char *text)
{
    char *copy = arena_strdup(arena, text);
    char *to = copy;
    for (const char *at = text; *at != '\0'; at++) {
        if (*at != '\r' || at[1] != '\n') {
            *to++ = (char)(*at == '\r' ? '\n' : *at);
        }
    }
    *to = '\0';
    return copy;
}

/* NULL: `diag` has the reason. */
static const char *load(const struct import_options *options, struct arena *arena,
                        struct diag *diag)
{
    struct text content;
    text_init(&content);
    bool is_fine =
        options->text != NULL || source_load(options->path, SOURCE_BYTES_MAX, &content, diag);
    if (is_fine && strlen(text_of(&content)) != content.length) {
        is_fine = diag_error(diag, (struct spec_place){options->path, 0, 0}, 1, MISTAKE_NOT_TEXT,
                             "the file is not text in UTF-8 or UTF-16. If it is a spreadsheet, "
                             "export it as CSV; if it is compressed, unpack it");
    }
    const char *text = options->text != NULL ? options->text : text_of(&content);
    text = is_fine ? with_plain_line_ends(arena, text) : NULL;
    text_release(&content);
    return text;
}

/* The documents of all files, if they are Istio's. NULL: they are not, or `diag` has the reason. */
static const struct yaml_node *
parse_policies(struct import *import, const struct import_options *options, struct diag *diag)
{
    const uint32_t file_count = options->further_path_count + 1;
    const struct yaml_node **files = arena_alloc_array(import->arena, file_count, sizeof(*files));
    uint32_t count = 0;
    for (uint32_t i = 0; i < file_count; i++) {
        const char *path = i > 0 ? options->further_paths[i - 1] : import->path;
        const char *text = i > 0 ? load(&(struct import_options){.path = path}, import->arena, diag)
                                 : import->text;
        const struct yaml_node *own =
            text != NULL ? document_parse(path, text, false, import->arena, diag) : NULL;
        if (own == NULL) {
            return NULL;
        }
        files[i] = document_unwrap(own, import->arena);
        count += files[i]->count;
    }
    const struct yaml_node **items = arena_alloc_array(import->arena, count + 1, sizeof(*items));
    bool has_policy = false;
    bool has_workload = false;
    for (uint32_t i = 0, at = 0; i < file_count; i++) {
        for (uint32_t k = 0; k < files[i]->count; k++) {
            items[at++] = files[i]->items[k];
            has_policy |= istio_fits(files[i]->items[k]);
            has_workload |= kubernetes_fits(files[i]->items[k]);
        }
    }
    return options->kind != NULL || (has_policy && !has_workload)
               ? yaml_sequence_new(import->arena, whole_file(import), items, count)
               : NULL;
}

static const struct import_kind *read_any(struct import *import,
                                          const struct import_options *options,
                                          const struct yaml_node **documents)
{
    const char *name = kind_of_directory(options, import->arena);
    if (name != NULL) {
        return kind_named(import, name);
    }
    if (options->further_path_count > 0 &&
        (options->kind == NULL || text_is_same_word(options->kind, "istio"))) {
        struct diag unread;
        diag_init(&unread);
        *documents =
            parse_policies(import, options, options->kind != NULL ? import->diag : &unread);
        diag_release(&unread);
        if (*documents != NULL) {
            istio_read(import, *documents);
        }
        if (*documents != NULL || options->kind != NULL) {
            return import->diag->count == 0 ? kind_named(import, "istio") : NULL;
        }
    }
    /* The first of several manifests may have no workload. */
    const bool are_manifests =
        options->kind == NULL && options->further_path_count > 0 &&
        (text_glob("apiVersion:*", import->text) || strstr(import->text, "\napiVersion:") != NULL);
    return read_source(import, are_manifests ? "kubernetes" : options->kind, documents);
}

static bool convert(struct import *import, const struct import_options *options, struct text *out,
                    uint32_t *missed)
{
    const struct yaml_node *documents = NULL;
    const struct import_kind *kind = read_any(import, options, &documents);
    if (kind != NULL && import->is_http &&
        (import_length(documents) == 0 || !script_is_tree(documents->items[0]))) {
        return diag_error(import->diag, whole_file(import), 1, MISTAKE_UNSUPPORTED_FORMAT,
                          "--http needs a k6 script, because only a script has requests");
    }
    if (kind != NULL && kind->write != NULL) {
        return kind->write(import, options, out, missed);
    }
    if (kind != NULL && kind->read != istio_read && options->further_path_count > 0) {
        return diag_error(import->diag, whole_file(import), 1, MISTAKE_TOO_MANY_ARGUMENTS,
                          "only one file of the kind '%s' can be imported at a time", kind->name);
    }
    if (kind != NULL && (options->image_path_count > 0 || options->variable_count > 0 ||
                         options->run_survey != NULL || options->curve != NULL)) {
        return diag_error(import->diag, whole_file(import), 1, MISTAKE_UNSUPPORTED_FORMAT,
                          "--image-path, --variable, --curve and --allow-processes need a Compose "
                          "file or Kubernetes manifests. For workloads beside other settings, run "
                          "`squall import kubernetes FILE`");
    }
    if (kind == NULL || (options->catalog != NULL && !draft_validate(import, options->catalog))) {
        return false;
    }
    struct vec entries;
    vec_init(&entries, sizeof(struct account_entry), UINT32_MAX);
    if (documents != NULL) {
        account_list(&import->account, documents, &entries);
    }
    const bool has_any = documents == NULL || outline_has_origin(import->draft);
    if (has_any) {
        *missed = write_entries(import, &entries, false, out);
        text_add(out, text_of(&import->notes));
        outline_write(options->is_part ? import->draft : draft_complete(import), out);
        (void)write_entries(import, &entries, true, out);
    } else {
        refuse_empty(import, kind, &entries);
    }
    vec_release(&entries);
    return has_any;
}

bool import_file(const struct import_options *options, struct text *out, uint32_t *missed,
                 struct diag *diag)
{
    struct arena arena;
    arena_init(&arena);
    struct import import = {
        .arena = &arena,
        .diag = diag,
        .path = options->path,
        .text = kind_of_directory(options, &arena) != NULL ? "" : load(options, &arena, diag),
        .draft = draft_new(&arena),
        .is_http = options->is_http};
    account_init(&import.account, &arena);
    text_init(&import.notes);
    map_init(&import.names);
    *missed = 0;
    if (import.text != NULL) {
        diag_add_source(diag, options->path, import.text, strlen(import.text));
    }
    const bool is_fine = import.text != NULL && convert(&import, options, out, missed);
    map_release(&import.names);
    text_release(&import.notes);
    account_release(&import.account);
    arena_release(&arena);
    return is_fine;
}
