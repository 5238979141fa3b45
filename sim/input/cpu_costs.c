/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/cpu_costs.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/host_view.h"
#include "sim/base/outfile.h"
#include "sim/input/yaml_text.h"
#include "sim/spec/group_title.h"
#include "sim/spec/program.h"
#include "sim/spec/program_cost.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

#define BLOCK_BYTES 16384
#define BLOCKS_MAX  64 /* that are hashed of one file, because each cell of a sweep reads it */

static bool is_calibration;

void cpu_costs_begin_calibration(void)
{
    is_calibration = true;
}

bool cpu_costs_is_calibration(void)
{
    return is_calibration;
}

static const char *join(const char *folder, const char *path, struct arena *arena)
{
    if (path[0] == '/' || strcmp(folder, ".") == 0) {
        return path;
    }
    return arena_printf(arena, "%s/%s", folder, path + (text_glob("./*", path) ? 2 : 0));
}

const char *cpu_costs_path(const struct yaml_node *tree, const char *folder, struct arena *arena)
{
    const char *path = yaml_text_at(yaml_find(tree, "system"), CPU_COSTS_KEY);
    return *path == '\0' ? NULL : join(folder, path, arena);
}

/* -------------------------------------------------------------------------------------- groups */

/* A file next to the scenario counts by its content, because `extends` changes its path. */
static uint64_t hash_word(const char *word, const char *folder, struct arena *arena)
{
    const char *path = join(folder, word, arena);
    struct stat status;
    const bool is_file = (text_glob("./*", word) || text_glob("../*", word)) &&
                         stat(host_view_examine(path), &status) == 0 && S_ISREG(status.st_mode);
    FILE *file = is_file ? fopen(host_view_read(path), "rb") : NULL;
    if (file == NULL) {
        return hash_text(word);
    }
    char block[BLOCK_BYTES];
    uint64_t hash = (uint64_t)status.st_size;
    size_t size = sizeof(block);
    for (uint32_t i = 0; i < BLOCKS_MAX && size == sizeof(block); i++) {
        size = fread(block, 1, sizeof(block), file);
        hash = hash_mix(hash, hash_bytes(block, size));
    }
    (void)fclose(file);
    return hash;
}

/* An empty option counts as absent, so that defaults do not change the result. */
static const char *fingerprint(const struct yaml_node *options, bool is_measured,
                               const char *folder, struct arena *arena)
{
    static const char *const keys[] = {"image", "entrypoint", "command"};
    uint64_t hash = is_measured ? 1 : 0;
    for (uint32_t i = 0; i < ARRAY_COUNT(keys); i++) {
        const struct yaml_node *node = yaml_find(options, keys[i]);
        for (uint32_t k = 0; node != NULL && k < (node->kind == YAML_SCALAR ? 1 : node->count);
             k++) {
            const char *word = node->kind == YAML_SCALAR ? node->text : node->items[k]->text;
            if (word != NULL && *word != '\0') {
                hash = hash_mix(hash, hash_word(word, folder, arena));
            }
        }
    }
    return arena_printf(arena, "%016" PRIx64, hash);
}

const struct cpu_costs_group *cpu_costs_groups(const struct yaml_node *tree, const char *folder,
                                               struct arena *arena, uint32_t *count)
{
    const struct yaml_node *system = yaml_find(tree, "system");
    const struct yaml_node *list = yaml_find(system, "groups");
    const uint32_t total = list == NULL ? 1 : list->kind == YAML_SEQUENCE ? list->count : 0;
    struct cpu_costs_group *groups = arena_alloc_array(arena, total + 1, sizeof(*groups));
    const bool is_measured = strcasecmp(yaml_text_at(system, "cpuTime"), "measured") == 0;
    *count = 0;
    for (uint32_t i = 0; i < total; i++) {
        const struct yaml_node *node = list == NULL ? system : list->items[i];
        const struct yaml_node *options = yaml_find(node, "options");
        if (spec_is_process_model(yaml_text_at(node, "model")) && options != NULL &&
            options->kind == YAML_MAPPING &&
            strcmp(yaml_text_at(options, "protocol"), "client") != 0) {
            groups[(*count)++] = (struct cpu_costs_group){
                .name = list == NULL ? SPEC_UNNAMED_GROUP : yaml_text_at(node, "name"),
                .fingerprint = fingerprint(options, is_measured, folder, arena),
                .is_measured = is_measured,
                .index = i,
                .node = node};
        }
    }
    return groups;
}

/* ------------------------------------------------------------------------------------ the file */

static bool check_entry(const struct yaml_node *entry, struct diag *diag)
{
    bool is_fine = entry->kind == YAML_MAPPING ||
                   diag_error(diag, entry->place, entry->width, MISTAKE_WRONG_TYPE,
                              "expected a group's CPU costs, such as '{cpuPerRequest: 1ms}'");
    for (uint32_t i = 0; is_fine && i < entry->count; i++) {
        const struct yaml_node *key = entry->keys[i];
        is_fine = program_is_cost(key->text) || strcmp(key->text, CPU_COSTS_PROGRAM) == 0 ||
                  diag_error(diag, key->place, key->width, MISTAKE_UNKNOWN_KEY,
                             "'%s' is not a CPU cost such as 'cpuPerRequest'", key->text);
    }
    return is_fine;
}

const struct yaml_node *cpu_costs_load(const char *path, struct arena *arena, struct diag *diag)
{
    const struct yaml_node *file = yaml_load(path, arena, diag);
    bool is_fine = file != NULL &&
                   (file->kind == YAML_MAPPING ||
                    diag_error(diag, file->place, file->width, MISTAKE_WRONG_TYPE,
                               "expected CPU costs by group, such as 'db: {cpuPerRequest: 1ms}'"));
    for (uint32_t i = 0; is_fine && i < file->count; i++) {
        is_fine = check_entry(file->items[i], diag);
    }
    return is_fine ? file : NULL;
}

/* In a sweep, a warning appears only if it holds for every configuration. */
static void check_group(const struct cpu_costs_group *group, const struct yaml_node *entry,
                        const struct yaml_node *name, struct arena *arena, struct diag *diag)
{
    const char *measured = yaml_text_at(entry, CPU_COSTS_PROGRAM);
    const char *problem = NULL;
    bool has_costs = entry != NULL || group->is_measured;
    for (int cost = 0; cost < COST_COUNT; cost++) {
        has_costs |= yaml_find(yaml_find(group->node, "options"), program_cost_name(cost)) != NULL;
    }
    if (!has_costs) {
        problem = arena_printf(arena,
                               "'%s' has no entry for the group '%s', whose program therefore "
                               "uses no CPU time. Run 'squall calibrate' again",
                               name->text, group->name);
    } else if (*measured != '\0' && strcmp(measured, group->fingerprint) != 0) {
        problem =
            arena_printf(arena,
                         "the CPU costs of the group '%s' are stale, because its command, "
                         "image, program or 'cpuTime' has changed. Run 'squall calibrate' again",
                         group->name);
    }
    const struct yaml_node *at = *measured != '\0' ? yaml_find(entry, CPU_COSTS_PROGRAM) : name;
    diag_effect(diag, at->place, at->width, MISTAKE_STALE_CPU_COSTS, group->name, problem);
}

static void check_unused(const struct yaml_node *file, const struct cpu_costs_group *groups,
                         uint32_t count, struct arena *arena, struct diag *diag)
{
    for (uint32_t i = 0; i < file->count; i++) {
        const struct yaml_node *key = file->keys[i];
        bool is_used = false;
        for (uint32_t k = 0; k < count; k++) {
            is_used = is_used || strcmp(groups[k].name, key->text) == 0;
        }
        diag_effect(diag, key->place, key->width, MISTAKE_STALE_CPU_COSTS, "unused",
                    is_used ? NULL
                            : arena_printf(arena,
                                           "these CPU costs have no effect, because no group "
                                           "'%s' runs a server. Run 'squall calibrate' again",
                                           key->text));
    }
}

/* These calibrated costs stand for the program's own code, so a measurement replaces them. */
static bool is_replaced(const struct cpu_costs_group *group, const struct yaml_node *entry,
                        const char *cost)
{
    return group->is_measured && yaml_find(entry, CPU_COSTS_PROGRAM) != NULL &&
           (strcmp(cost, program_cost_name(COST_REQUEST)) == 0 ||
            strcmp(cost, program_cost_name(COST_PROCESS)) == 0 ||
            strcmp(cost, program_cost_name(COST_START)) == 0);
}

static const struct yaml_node *with_costs(const struct cpu_costs_group *group,
                                          const struct yaml_node *entry, struct arena *arena)
{
    const struct yaml_node *options = yaml_find(group->node, "options");
    for (uint32_t i = 0; entry != NULL && i < entry->count; i++) {
        const struct yaml_node *key = entry->keys[i];
        if (program_is_cost(key->text) && yaml_find(options, key->text) == NULL &&
            !is_replaced(group, entry, key->text)) {
            options = yaml_with(arena, options, key, entry->items[i]);
        }
    }
    return yaml_with(arena, group->node, yaml_find_key(group->node, "options"), options);
}

const struct yaml_node *cpu_costs_expand(const struct yaml_node *tree, const char *folder,
                                         struct arena *arena, struct diag *diag)
{
    const struct yaml_node *system = yaml_find(tree, "system");
    const struct yaml_node *name = yaml_find(system, CPU_COSTS_KEY);
    const char *path = cpu_costs_path(tree, folder, arena);
    if (path == NULL || is_calibration) {
        return tree; /* the schema reports a value that is no path */
    }
    uint32_t count = 0;
    const struct cpu_costs_group *groups = cpu_costs_groups(tree, folder, arena, &count);
    if (count == 0) {
        diag_error(diag, name->place, name->width, MISTAKE_MISSING_PREREQUISITE,
                   "'" CPU_COSTS_KEY "' needs a server with 'model: process'");
        return NULL;
    }
    if (access(host_view_examine(path), F_OK) != 0) {
        diag_error(diag, name->place, name->width, MISTAKE_UNREADABLE_FILE,
                   "the file of CPU costs '%s' does not exist. Create it with 'squall calibrate "
                   "SCENARIO --allow-processes'",
                   path);
        return NULL;
    }
    outfile_protect(path);
    const struct yaml_node *file = cpu_costs_load(path, arena, diag);
    if (file == NULL) {
        return NULL;
    }
    check_unused(file, groups, count, arena, diag);
    for (uint32_t i = 0; i < count; i++) {
        const struct yaml_node *entry = yaml_find(file, groups[i].name);
        const struct yaml_node *node = with_costs(&groups[i], entry, arena);
        const struct yaml_node *list = yaml_find(system, "groups");
        check_group(&groups[i], entry, name, arena, diag);
        system = list == NULL ? node
                              : yaml_with(arena, system, yaml_find_key(system, "groups"),
                                          yaml_with_item(arena, list, groups[i].index, node));
    }
    system = yaml_with(arena, system, yaml_find_key(system, CPU_COSTS_KEY), NULL);
    return yaml_with(arena, tree, yaml_find_key(tree, "system"), system);
}
