/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Programs are sorted by path, so the report does not depend on the order of the runs. */
#include "sim/process/host/coverage/report.h"

#include "sim/base/outfile.h"
#include "sim/process/host/coverage/functions.h"
#include "sim/process/host/stack/symbols.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#define SUMMARY_PROGRAMS 5

struct program {
    const char *path; /* as the node has seen it */
    const char *hits; /* the path of that file */
};

struct report {
    const char *directory;
    struct arena arena;
    struct text text;
    struct text json;
    struct text *summary;
    uint32_t program_count;
    bool has_inlined;
    bool has_gcov;
    bool has_go_cover;
};

/* An empty or missing file has the size 0. */
static char *map_file(const char *path, size_t *size)
{
    struct stat status;
    const int file = open(path, O_RDONLY | O_CLOEXEC);
    void *data =
        file >= 0 && fstat(file, &status) == 0
            ? mmap(NULL, (size_t)status.st_size, PROT_READ | PROT_WRITE, MAP_PRIVATE, file, 0)
            : MAP_FAILED;
    if (file >= 0) {
        close(file);
    }
    *size = data != MAP_FAILED ? (size_t)status.st_size : 0;
    return data != MAP_FAILED ? data : NULL;
}

static int compare_programs(const void *left, const void *right)
{
    return strcmp(((const struct program *)left)->path, ((const struct program *)right)->path);
}

static void list_programs(struct report *report, struct vec *programs)
{
    const char *work = arena_printf(&report->arena, "%s/work", report->directory);
    DIR *directory = opendir(work);
    vec_init(programs, sizeof(struct program), UINT32_MAX);
    if (directory == NULL) {
        return;
    }
    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;) {
        const char *hits = arena_printf(&report->arena, "%s/%s", work, entry->d_name);
        size_t size = 0;
        char *path = map_file(arena_printf(&report->arena, "%s.path", hits), &size);
        if (path != NULL) {
            vec_append(
                programs,
                &(struct program){symbols_keep(arena_strndup(&report->arena, path, size)), hits});
            munmap(path, size);
        }
    }
    closedir(directory);
    vec_sort(programs, compare_programs);
}

/* ------------------------------------------------------------------------------------- programs */

static void add_counts(struct text *text, const char *name,
                       const struct coverage_function *functions, uint32_t count)
{
    uint32_t counts[COVERAGE_REACHED + 1] = {0};
    for (uint32_t i = 0; i < count; i++) {
        counts[functions[i].state]++;
    }
    text_printf(text, "%s: %u of %u functions unreached", name, counts[COVERAGE_UNREACHED],
                counts[COVERAGE_UNREACHED] + counts[COVERAGE_REACHED]);
    if (counts[COVERAGE_INLINED] > 0) {
        text_printf(text, " (and %u inlined)", counts[COVERAGE_INLINED]);
    }
    text_add(text, "\n");
}

static void add_group(struct text *text, const struct coverage_function *functions, uint32_t count)
{
    text_add(text, "\n  ");
    add_counts(text, functions->group[0] != '\0' ? functions->group : "without debug information",
               functions, count);
    for (const struct coverage_function *at = functions; at < functions + count; at++) {
        const char *slash = strrchr(at->file, '/');
        const char *doubt = at->state == COVERAGE_INLINED ? "  (inlined, so it may have run)" : "";
        if (at->state != COVERAGE_REACHED && at->file[0] != '\0') {
            text_printf(text, "    %s  %s:%u%s\n", at->name, slash != NULL ? slash + 1 : at->file,
                        at->line, doubt);
        } else if (at->state != COVERAGE_REACHED) {
            text_printf(text, "    %s%s\n", at->name, doubt);
        }
    }
}

static void add_json(struct text *json, const char *program,
                     const struct coverage_function *function)
{
    static const char *const states[] = {"unreached", "inlined", "reached"};
    const char *const members[][2] = {{"program", program},
                                      {"group", function->group},
                                      {"function", function->name},
                                      {"file", function->file}};
    text_add(json, json->length > 1 ? ",\n{" : "\n{");
    for (size_t i = 0; i < sizeof(members) / sizeof(members[0]); i++) {
        text_printf(json, "\"%s\":", members[i][0]);
        text_add_json(json, members[i][1]);
        text_add(json, ",");
    }
    text_printf(json, "\"line\":%u,\"state\":\"%s\"}", function->line, states[function->state]);
}

static void add_functions(struct report *report, const char *path,
                          const struct coverage_functions *functions)
{
    const struct coverage_function *items = functions->list.items;
    const uint32_t count = functions->list.count;
    text_add(&report->text, report->text.length > 0 ? "\n" : "");
    add_counts(&report->text, path, items, count);
    if (!functions->has_sources) {
        text_add(&report->text, "The file has no debug information, so inlined functions may look "
                                "unreached. Build it with -g.\n");
    }
    if (functions->omitted_count > 0) {
        text_printf(&report->text, "Functions without debug information are left out: %u\n",
                    functions->omitted_count);
    }
    if (report->program_count++ < SUMMARY_PROGRAMS) {
        const char *slash = strrchr(path, '/');
        text_add(report->summary, "    ");
        add_counts(report->summary, slash != NULL ? slash + 1 : path, items, count);
    }
    for (uint32_t first = 0, end = 0; first < count; first = end) {
        while (end < count && strcmp(items[end].group, items[first].group) == 0) {
            report->has_inlined |= items[end].state == COVERAGE_INLINED;
            add_json(&report->json, path, &items[end++]);
        }
        add_group(&report->text, items + first, end - first);
    }
}

static void add_program(struct report *report, const struct program *program)
{
    struct coverage_input input;
    struct coverage_functions functions;
    char *hits = map_file(program->hits, &input.hits_size);
    input.hits = hits;
    input.code = map_file(arena_printf(&report->arena, "%s.elf", program->hits), &input.code_size);
    coverage_functions_init(&functions, &input);
    add_functions(report, program->path, &functions);
    report->has_gcov |= functions.has_gcov;
    report->has_go_cover |= functions.has_go_cover;
    coverage_functions_release(&functions);
    munmap(input.code, input.code_size);
    munmap(hits, input.hits_size);
}

/* --------------------------------------------------------------------------------------- report */

/* `missing` is NULL if no program is known to be instrumented. */
static void mention(struct report *report, const char *name, const char *tool, const char *missing)
{
    const char *path = arena_printf(&report->arena, "%s/%s", report->directory, name);
    if (access(path, F_OK) == 0) {
        text_printf(report->summary, "    files for %s: %s\n", tool, path);
    } else if (missing != NULL) {
        text_printf(report->summary, "    no files for %s: %s\n", tool, missing);
    }
}

static bool save(struct report *report, const char *name, const struct text *text, struct err *err)
{
    return outfile_write(arena_printf(&report->arena, "%s/%s", report->directory, name),
                         OUTFILE_OUTPUT, text_of(text), text->length, err);
}

bool coverage_report_write(const char *directory, struct text *summary, struct err *err)
{
    struct report report = {.directory = directory, .summary = summary};
    struct vec programs;
    arena_init(&report.arena);
    text_init(&report.text);
    text_init(&report.json);
    list_programs(&report, &programs);
    text_printf(summary, "  coverage  %s/functions.txt\n", directory);
    text_add(&report.json, "[");
    for (uint32_t i = 0; i < programs.count; i++) {
        add_program(&report, vec_at(&programs, i));
    }
    text_add(&report.json, "\n]\n");
    if (programs.count == 0) {
        text_add(summary, "    nothing was measured: squall skips the system's libraries, and its "
                          "programs without symbols\n");
    } else if (programs.count > SUMMARY_PROGRAMS) {
        text_printf(summary, "    and %u more files\n", programs.count - SUMMARY_PROGRAMS);
    }
    if (report.has_inlined) {
        text_add(summary, "    to measure inlined functions, build with -fno-inline, or with "
                          "-gcflags=all=-l in Go\n");
    }
    mention(&report, "gcov", "gcov",
            report.has_gcov ? "a program writes them when it exits, or calls __gcov_dump" : NULL);
    mention(&report, "go", "go tool covdata",
            report.has_go_cover ? "a program writes them when it exits. Add `GOCOVERDIR: /tmp` to "
                                  "the option 'environment'"
                                : NULL);
    const bool is_saved = save(&report, "functions.txt", &report.text, err) &&
                          save(&report, "functions.json", &report.json, err);
    vec_release(&programs);
    text_release(&report.json);
    text_release(&report.text);
    arena_release(&report.arena);
    return is_saved;
}
