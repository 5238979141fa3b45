/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Prints squall's reading of a Compose project as one JSON object, for tests/compose/compare.py.
 * The object has the `project` or null, and the identifiers and lines of `errors` and `warnings`.
 *
 *   compose-print [-f FILE]... [--profile NAME]... [--env-file FILE]... [NAME=VALUE]...
 *   compose-print --manifests -f FILE...
 *
 * With --manifests, the files are Kubernetes manifests, and `project` is the list of their objects.
 */
#include "sim/input/compose/compose.h"
#include "sim/input/kubernetes/manifests.h"

#include <inttypes.h>
#include <string.h>

#define ARGUMENTS_MAX 64

/* Every scalar but null is a string. The reader limits the depth of the recursion. */
static void add_node(struct text *out, const struct yaml_node *node)
{
    if (node == NULL || yaml_is_null(node)) {
        text_add(out, "null");
    } else if (node->kind == YAML_SCALAR) {
        text_add_json(out, node->text);
    } else {
        text_add(out, node->kind == YAML_MAPPING ? "{" : "[");
        for (uint32_t index = 0; index < node->count; index++) {
            text_add(out, index > 0 ? "," : "");
            if (node->kind == YAML_MAPPING) {
                text_add_json(out, node->keys[index]->text);
                text_add(out, ":");
            }
            add_node(out, node->items[index]);
        }
        text_add(out, node->kind == YAML_MAPPING ? "}" : "]");
    }
}

static void add_messages(struct text *out, const char *key, const struct diag_entry *entries,
                         uint32_t count)
{
    text_printf(out, ",\"%s\":[", key);
    for (uint32_t index = 0; index < count; index++) {
        const struct diag_entry *entry = &entries[index];
        text_printf(out, "%s{\"id\":\"%s\",\"line\":%" PRIu32 ",\"file\":", index > 0 ? "," : "",
                    entry->kind.id, entry->place.line);
        text_add_json(out, entry->place.file == NULL ? "" : entry->place.file);
        text_add(out, "}");
    }
    text_add(out, "]");
}

int main(int argc, char **argv)
{
    const char *files[ARGUMENTS_MAX];
    const char *profiles[ARGUMENTS_MAX];
    const char *env_files[ARGUMENTS_MAX];
    struct compose_request request = {.files = files, .profiles = profiles, .env_files = env_files};
    bool has_manifests = false;
    struct arena arena;
    struct diag diag;
    arena_init(&arena);
    diag_init(&diag);
    for (int index = 1; index < argc && index < ARGUMENTS_MAX; index++) {
        char *equals = strchr(argv[index], '=');
        if (equals != NULL) {
            const struct spec_place nowhere = {0};
            *equals = '\0';
            request.variables =
                yaml_with(&arena, request.variables, yaml_scalar_new(&arena, nowhere, argv[index]),
                          yaml_scalar_new(&arena, nowhere, equals + 1));
        } else if (strcmp(argv[index], "--manifests") == 0) {
            has_manifests = true;
        } else if (index + 1 < argc && strcmp(argv[index], "-f") == 0) {
            files[request.file_count++] = argv[++index];
        } else if (index + 1 < argc && strcmp(argv[index], "--profile") == 0) {
            profiles[request.profile_count++] = argv[++index];
        } else if (index + 1 < argc && strcmp(argv[index], "--env-file") == 0) {
            env_files[request.env_file_count++] = argv[++index];
        } else {
            fprintf(stderr, "compose-print: unknown argument '%s'\n", argv[index]);
            return 2;
        }
    }
    if (request.file_count == 0) {
        files[request.file_count++] = ".";
    }
    struct text out;
    text_init(&out);
    text_add(&out, "{\"project\":");
    const struct kubernetes_request manifests = {files, request.file_count, "default"};
    add_node(&out, has_manifests ? kubernetes_read(&manifests, &arena, &diag)
                                 : compose_read(&request, &arena, &diag));
    add_messages(&out, "errors", diag.entries, diag.kept);
    add_messages(&out, "warnings", diag.warnings, diag.warnings_kept);
    printf("%s}\n", text_of(&out));
    diag_print(&diag, stderr);
    text_release(&out);
    diag_release(&diag);
    arena_release(&arena);
    return 0;
}
