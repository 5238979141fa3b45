/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds a results file by its path, its directory, or the scenario that was run. */
#include "sim/base/text.h"
#include "sim/campaign/folder.h"
#include "sim/cli/cli.h"
#include "sim/cli/open_bundle.h"

#include <glob.h>
#include <string.h>
#include <sys/stat.h>

static bool is_file(const char *path)
{
    struct stat status;
    return stat(path, &status) == 0 && S_ISREG(status.st_mode);
}

bool is_same_file(const char *one, const char *other)
{
    struct stat left;
    struct stat right;
    return stat(one, &left) == 0 && stat(other, &right) == 0 && left.st_dev == right.st_dev &&
           left.st_ino == right.st_ino;
}

/* "retry-storm" from "scenarios/metastable/retry-storm.yaml". */
static void add_base(struct text *out, const char *name)
{
    const char *slash = strrchr(name, '/');
    const char *base = slash == NULL ? name : slash + 1;
    size_t length = strlen(base);
    bool is_yaml = length > 5 && strcmp(base + length - 5, ".yaml") == 0;
    text_add_bytes(out, base, is_yaml ? length - 5 : length);
}

static bool is_database(const char *name)
{
    const size_t length = strlen(name);
    return length > 7 && strcmp(name + length - 7, ".sqlite") == 0;
}

bool are_only_results(const char *name)
{
    char room[4096];
    struct text path;
    text_init(&path);
    const bool are =
        is_database(name) || (find_scenario(name, room, sizeof(room)) == NULL &&
                              (folder_exists(name) || find_results(name, &path, NULL)));
    text_release(&path);
    return are;
}

bool are_results(const char *name)
{
    return folder_exists(name) || are_only_results(name);
}

bool find_results(const char *name, struct text *path, struct err *err)
{
    size_t length = strlen(name);
    bool is_scenario = length > 5 && strcmp(name + length - 5, ".yaml") == 0;
    text_clear(path);
    if (!is_scenario && folder_exists(name)) {
        text_printf(path, "%s%sresults.sqlite", name,
                    length > 0 && name[length - 1] == '/' ? "" : "/");
        if (is_file(text_of(path))) {
            return true;
        }
    } else if (is_bundle(name)) {
        return err_input(err, MISTAKE_WRONG_FILE_KIND,
                         "'%.200s' is a bundle or another compressed file, and has no results. "
                         "`squall run` creates results from a bundle",
                         name);
    } else if (!is_scenario && is_file(name)) {
        text_add(path, name);
        return true;
    }
    text_clear(path);
    text_add(path, "out/");
    add_base(path, name);
    text_add(path, "/results.sqlite");
    if (is_file(text_of(path))) {
        return true;
    }
    if (is_scenario) {
        return err_input(
            err, MISTAKE_MISSING_RESULTS,
            "no results for '%.200s': '%.200s' does not exist. Name the directory that "
            "`squall run` has printed, which is out/NAME with the scenario's name",
            name, text_of(path));
    }
    return err_input(
        err, MISTAKE_MISSING_RESULTS,
        "no results for '%.200s': it is not a file or a directory with a results.sqlite, and "
        "'%.200s' does not exist. Use `squall run` to create results",
        name, text_of(path));
}

const char *find_origin(const char *path, const char *file, struct arena *arena)
{
    size_t length = strlen(path);
    size_t end = length;
    for (uint32_t i = 0; i < 3; i++) { /* out/NAME/results.sqlite */
        end = length;
        while (length > 0 && path[length - 1] != '/') {
            length--;
        }
        if (i < 2 && length > 0) {
            length--;
        }
    }
    if (end - length != 3 || strncmp(path + length, "out", 3) != 0 || file[0] == '/') {
        return file;
    }
    const char *there = arena_printf(arena, "%.*s%s", (int)length, path, file);
    return is_file(there) ? there : file;
}

bool find_results_of(const struct plan *plan, const char *out, struct text *path)
{
    char usual[4096];
    (void)snprintf(usual, sizeof(usual), "out/%s", plan->name);
    return find_results(out != NULL ? out : usual, path, NULL);
}

/* Does the directory have subdirectories with results, as out/ does? */
static bool holds_results(const char *folder)
{
    glob_t found;
    struct text pattern;
    text_init(&pattern);
    text_printf(&pattern, "%s/*/results.sqlite", folder);
    const bool holds = glob(text_of(&pattern), GLOB_NOESCAPE, NULL, &found) == 0;
    globfree(&found);
    text_release(&pattern);
    return holds;
}

bool open_baseline(struct baseline *baseline, const char *name, bool is_chosen, struct plan *plan,
                   struct err *err)
{
    struct text path;
    struct baseline_load_options asked = {.name = name, .is_chosen = is_chosen};
    bool is_found = true;
    text_init(&path);
    text_printf(&path, "%s/results.sqlite", name);
    if (is_bundle(name)) {
        is_found = find_results(name, &path, err);
    } else if (is_file(text_of(&path)) || !holds_results(name)) {
        is_found =
            find_results(name, &path, NULL) ||
            err_input(
                err, MISTAKE_MISSING_BASELINE,
                "the baseline '%.300s' has no results: it is not a results file, a directory with "
                "a results.sqlite, or the name of a scenario in out/. If this is the first run, "
                "omit --baseline and keep the output directory as the baseline for later runs",
                name);
        asked.path = text_of(&path);
    } else {
        text_clear(&path);
        text_printf(&path, "%s/%s/results.sqlite", name, plan->name);
        const char *former = scenario_former_name(plan->scenario);
        if (!is_file(text_of(&path)) && *former != '\0') {
            text_clear(&path);
            text_printf(&path, "%s/%s/results.sqlite", name, former);
        }
        asked.path = is_file(text_of(&path)) ? text_of(&path) : NULL;
    }
    const bool is_fine = is_found && baseline_load_open(baseline, &asked, plan, err);
    text_release(&path);
    return is_fine;
}
