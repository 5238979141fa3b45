/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the names and descriptions of scenario files. The files are only parsed, so listing them
 * loads no plugin and needs no program that they name. */
#include "sim/cli/help/examples.h"

#include "sim/base/text.h"
#include "sim/campaign/open.h"
#include "sim/input/about.h"
#include "sim/base/order.h"

#include <dirent.h>
#include <glob.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define EXAMPLES_MAX 100000
#define DEPTH_MAX    2 /* depth of subdirectories */

/* The topics are in reading order. Other directories follow, with their names as headings. */
static const struct {
    const char *topic;
    const char *title;
} topics[] = {
    {"start", "Getting started"},
    {"storage", "Disks, crashes and durability"},
    {"replication", "Replication and failover"},
    {"consistency", "Consistency models"},
    {"metastable", "Overload, retry storms and metastable failures"},
    {"availability", "Availability and downtime"},
    {"merging", "CRDTs and eventual consistency"},
    {"defects", "Known bugs and unsafe configurations"},
    {"talk", "Stores across regions"},
    {"servers", "Real servers"},
    {"compose", "Docker Compose (run build.sh first)"},
    {"kubernetes", "Kubernetes (run build.sh first)"},
};

static uint32_t topic_index(const char *topic)
{
    uint32_t index = 0;
    while (index < ARRAY_COUNT(topics) && strcmp(topics[index].topic, topic) != 0) {
        index++;
    }
    return index;
}

const char *examples_title(const char *topic)
{
    const uint32_t index = topic_index(topic);
    return index < ARRAY_COUNT(topics) ? topics[index].title : topic;
}

/* The last component of the first `length` bytes of the path. */
static const char *last_component(const char *path, size_t length, struct arena *arena)
{
    size_t start = length;
    while (start > 0 && path[start - 1] != '/') {
        start--;
    }
    return arena_strndup(arena, path + start, length - start);
}

struct example example_read(const char *path, struct arena *arena)
{
    struct diag diag;
    diag_init(&diag);
    const struct yaml_node *tree = yaml_load(path, arena, &diag);
    const char *slash = strrchr(path, '/');
    const size_t ending = text_glob("*.yaml", path) ? strlen(".yaml") : 0;
    const char *recommended = about_text(yaml_find(tree, "labels"), "recommended");
    const struct example example = {
        .path = path,
        .name = last_component(path, strlen(path) - ending, arena),
        .topic = slash == NULL ? "" : last_component(path, (size_t)(slash - path), arena),
        .former_name = about_text(tree, "formerName"),
        .summary = about_summary(tree, arena),
        .description = about_text(tree, "description"),
        .is_summary_derived = *about_text(tree, "summary") == '\0',
        .is_recommended = strcmp(recommended, "yes") == 0,
        .runs_programs = strcmp(about_text(yaml_find(tree, "labels"), "tier"), "server") == 0 ||
                         strcmp(about_text(yaml_find(tree, "system"), "model"), "process") == 0,
    };
    diag_release(&diag);
    return example;
}

/* Recursive, to DEPTH_MAX. */
static void read_directory(const char *directory, uint32_t depth, struct vec *examples,
                           struct arena *arena)
{
    DIR *stream = opendir(directory);
    if (stream == NULL) {
        return;
    }
    struct vec paths;
    vec_init(&paths, sizeof(char *), EXAMPLES_MAX);
    for (struct dirent *entry = readdir(stream); entry != NULL; entry = readdir(stream)) {
        if (entry->d_name[0] != '.') {
            char *path = arena_printf(arena, "%s/%s", directory, entry->d_name);
            vec_append(&paths, &path);
        }
    }
    closedir(stream);
    vec_sort(&paths, compare_strings);
    for (uint32_t i = 0; i < paths.count; i++) {
        const char *path = *(char **)vec_at(&paths, i);
        struct stat status;
        const bool exists = stat(path, &status) == 0;
        if (exists && S_ISDIR(status.st_mode) && depth < DEPTH_MAX) {
            read_directory(path, depth + 1, examples, arena);
        } else if (exists && S_ISREG(status.st_mode) && text_glob("*.yaml", path)) {
            const struct example example = example_read(path, arena);
            vec_append(examples, &example);
        }
    }
    vec_release(&paths);
}

static const char *root_directory(void)
{
    return access("scenarios", R_OK) == 0 ? "scenarios" : installed_scenarios();
}

void examples_read(struct vec *examples, struct arena *arena)
{
    vec_init(examples, sizeof(struct example), EXAMPLES_MAX);
    read_directory(root_directory(), 0, examples, arena);
}

void examples_add_deployments(struct vec *examples, struct arena *arena)
{
    const char *root = root_directory();
    glob_t found;
    if (*root == '\0' ||
        glob(arena_printf(arena, "%s/*/*", root), GLOB_NOESCAPE, NULL, &found) != 0) {
        return;
    }
    for (size_t i = 0; i < found.gl_pathc; i++) {
        const char *directory = found.gl_pathv[i];
        const char *path = arena_printf(arena, "%s%s.yml", directory, strrchr(directory, '/'));
        if (access(path, R_OK) == 0) {
            struct example example = example_read(path, arena);
            example.name = path + strlen(root) + 1;
            example.topic = arena_strndup(arena, example.name, strcspn(example.name, "/"));
            vec_append(examples, &example);
        }
    }
    globfree(&found);
}

static int compare_topics(const void *left, const void *right)
{
    const char *one = ((const struct example *)left)->topic;
    const char *other = ((const struct example *)right)->topic;
    const int order = (int)topic_index(one) - (int)topic_index(other);
    return order != 0 ? order : strcmp(one, other);
}

void examples_sort_by_topic(struct vec *examples)
{
    vec_sort(examples, compare_topics);
}
