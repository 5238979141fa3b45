/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs gnuplot as a child process.
 *
 * No shell is involved: the child is started by execvp with a fixed argument list. `-d` ignores the
 * user's ~/.gnuplot, and LC_ALL=C avoids a decimal comma. The script is a file and not a pipe, so
 * that it can be rerun by hand and gives the same chart.
 *
 * gnuplot does not notice a full disk: it exits with status 0 and leaves a truncated image. Each
 * chart is therefore drawn under a temporary name, passed in the variable `picture`. It is renamed
 * only if it has the ending that its file format requires. */
#include "reports/plot/draw.h"

#include "sim/base/base.h"
#include "sim/base/host_cpus.h"
#include "sim/base/mistakes.h"
#include "sim/base/outfile.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define WORDS_SIZE   600 /* bytes of gnuplot's complaint that go into an error */
#define CHILDREN_MAX 64
#define TRAILER_SIZE 32 /* bytes checked at the end of a chart */
#define PICTURE_SIZE 300

struct child {
    const char *name; /* of the figure */
    pid_t pid;
    int output; /* the child's output */
    int reason; /* an errno when exec has failed, else nothing */
};

/* Finds the program. A relative path is made absolute, because the child changes its directory. */
static void find_program(char path[PATH_MAX])
{
    const char *named = getenv("GNUPLOT");
    char folder[PATH_MAX / 2];
    named = named != NULL && *named != '\0' ? named : "gnuplot";
    bool is_relative = named[0] != '/' && strchr(named, '/') != NULL;
    if (is_relative && getcwd(folder, sizeof(folder)) != NULL) {
        snprintf(path, PATH_MAX, "%s/%.2000s", folder, named);
    } else {
        snprintf(path, PATH_MAX, "%.4000s", named);
    }
}

/* In the child: never returns. */
[[noreturn]] static void become_gnuplot(const char *folder, char *const *arguments, int output,
                                        int reason)
{
    int null = open("/dev/null", O_RDONLY | O_CLOEXEC);
    bool is_ready = null >= 0 && dup2(null, STDIN_FILENO) >= 0 &&
                    dup2(output, STDOUT_FILENO) >= 0 && dup2(output, STDERR_FILENO) >= 0 &&
                    setenv("LC_ALL", "C", 1) == 0 && unsetenv("GNUTERM") == 0 &&
                    (folder == NULL || chdir(folder) == 0);
    if (is_ready) {
        execvp(arguments[0], arguments);
    }
    int error = errno;
    ssize_t ignored = write(reason, &error, sizeof(error));
    (void)ignored;
    _exit(127);
}

static bool start(struct child *child, const char *folder, char *const *arguments, struct err *err)
{
    int output[2];
    int reason[2];
    if (pipe2(output, O_CLOEXEC) != 0) {
        return err_set(err, ERR_SYSTEM, "starting '%.200s': %s", arguments[0], strerror(errno));
    }
    if (pipe2(reason, O_CLOEXEC) != 0) {
        err_set(err, ERR_SYSTEM, "starting '%.200s': %s", arguments[0], strerror(errno));
        close(output[0]);
        close(output[1]);
        return false;
    }
    fflush(NULL);
    child->pid = fork();
    if (child->pid == 0) {
        become_gnuplot(folder, arguments, output[1], reason[1]);
    }
    if (child->pid < 0) {
        err_set(err, ERR_SYSTEM, "starting '%.200s': %s", arguments[0], strerror(errno));
        close(output[0]);
        close(reason[0]);
    }
    close(output[1]);
    close(reason[1]);
    child->output = output[0];
    child->reason = reason[0];
    return child->pid > 0;
}

/* Keeps the start of the output and reads the rest, so that the child never blocks. */
static void read_words(int from, char words[WORDS_SIZE])
{
    size_t used = 0;
    for (;;) {
        char buffer[512];
        ssize_t got = read(from, buffer, sizeof(buffer));
        if (got < 0 && errno == EINTR) {
            continue;
        }
        if (got <= 0) {
            break;
        }
        size_t kept = (size_t)got < WORDS_SIZE - 1 - used ? (size_t)got : WORDS_SIZE - 1 - used;
        memcpy(words + used, buffer, kept);
        used += kept;
    }
    words[used] = '\0';
}

/* Waits for the end of the child. False: `program` could not be executed. */
static bool finish(struct child *child, const char *program, char words[WORDS_SIZE], int *status,
                   struct err *err)
{
    int error = 0;
    read_words(child->output, words);
    bool is_executed = read(child->reason, &error, sizeof(error)) != (ssize_t)sizeof(error);
    close(child->output);
    close(child->reason);
    while (waitpid(child->pid, status, 0) < 0 && errno == EINTR) {
    }
    return is_executed ||
           err_system(err, MISTAKE_MISSING_TOOL,
                      "starting '%.200s': %s; install gnuplot (Debian: gnuplot-nox), or name the "
                      "program in GNUPLOT",
                      program, strerror(error));
}

bool gnuplot_version(char *version, size_t size, struct err *err)
{
    ASSERT(version != NULL);
    ASSERT(size > 0);
    char words[WORDS_SIZE];
    char program[PATH_MAX];
    char option[] = "--version";
    char *arguments[] = {program, option, NULL};
    struct child child = {.name = "version"};
    int status = 0;
    version[0] = '\0';
    find_program(program);
    if (!start(&child, NULL, arguments, err) || !finish(&child, program, words, &status, err)) {
        return false;
    }
    words[strcspn(words, "\r\n")] = '\0';
    if (status != 0 || strncmp(words, "gnuplot ", 8) != 0) {
        return err_system(err, MISTAKE_MISSING_TOOL,
                          "'%.200s --version' printed no gnuplot version: '%.200s'", program,
                          words);
    }
    snprintf(version, size, "%.60s", words);
    return true;
}

/* -------------------------------------------------------------- charts */

struct drawing {
    const char *folder;
    enum report_format format;
    char program[PATH_MAX];
};

static void name_picture(const struct drawing *drawing, const char *name, const char *after,
                         char path[PICTURE_SIZE])
{
    snprintf(path, PICTURE_SIZE, "img/%.200s.%s%s", name, gnuplot_ending(drawing->format), after);
}

static bool start_picture(const struct drawing *drawing, struct child *child, const char *name,
                          struct err *err)
{
    char program[PATH_MAX];
    char no_settings[] = "-d";
    char execute[] = "-e";
    char picture[PICTURE_SIZE];
    char variable[PICTURE_SIZE + 16];
    char script[PICTURE_SIZE];
    char *arguments[] = {program, no_settings, execute, variable, script, NULL};
    memcpy(program, drawing->program, sizeof(program));
    name_picture(drawing, name, ".new", picture);
    snprintf(variable, sizeof(variable), "picture='%s'", picture);
    snprintf(script, sizeof(script), "plot/%.200s.gp", name);
    child->name = name;
    return start(child, drawing->folder, arguments, err);
}

/* Does the file end as one of its format does? */
static bool is_whole(int folder, const char *path, enum report_format format)
{
    static const char *const trailers[] = {
        [REPORT_SVG] = "</svg>", [REPORT_PNG] = "IEND", [REPORT_PDF] = "%%EOF"};
    char last[TRAILER_SIZE];
    int file = openat(folder, path, O_RDONLY | O_CLOEXEC);
    off_t size = file < 0 ? 0 : lseek(file, 0, SEEK_END);
    off_t from = size < TRAILER_SIZE ? 0 : size - TRAILER_SIZE;
    ssize_t got = file < 0 ? 0 : pread(file, last, sizeof(last), from);
    if (file >= 0) {
        close(file);
    }
    return got > 0 && memmem(last, (size_t)got, trailers[format], strlen(trailers[format])) != NULL;
}

/* gnuplot does not escape ">", although XML forbids "]]>" in text. Its charts have no CDATA. */
static bool escape_brackets(const struct drawing *drawing, const char *picture)
{
    char path[PATH_MAX + PICTURE_SIZE];
    (void)snprintf(path, sizeof(path), "%s/%s", drawing->folder, picture);
    FILE *file = fopen(path, "re");
    char *svg = NULL;
    size_t room = 0;
    bool is_fine = file != NULL && getdelim(&svg, &room, '\0', file) > 0;
    if (is_fine && strstr(svg, "]]>") != NULL) {
        struct text escaped;
        struct err ignored = {0};
        const char *rest = svg;
        text_init(&escaped);
        for (const char *at = NULL; (at = strstr(rest, "]]>")) != NULL; rest = at + 3) {
            text_printf(&escaped, "%.*s]]&gt;", (int)(at - rest), rest);
        }
        text_add(&escaped, rest);
        is_fine = outfile_write(path, OUTFILE_OUTPUT, text_of(&escaped), escaped.length, &ignored);
        text_release(&escaped);
    }
    free(svg);
    return (file == NULL || fclose(file) == 0) && is_fine;
}

/* Renames the chart to its final name, or removes its partial file. */
static bool keep_picture(const struct drawing *drawing, const char *name, bool is_wanted,
                         struct err *err)
{
    char drawn[PICTURE_SIZE];
    char path[PICTURE_SIZE];
    name_picture(drawing, name, ".new", drawn);
    name_picture(drawing, name, "", path);
    int folder = open(drawing->folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    bool is_kept = folder >= 0 && is_wanted && is_whole(folder, drawn, drawing->format) &&
                   (drawing->format != REPORT_SVG || escape_brackets(drawing, drawn)) &&
                   renameat(folder, drawn, folder, path) == 0;
    if (folder >= 0) {
        if (!is_kept) {
            unlinkat(folder, drawn, 0);
        }
        close(folder);
    }
    return is_kept || !is_wanted ||
           err_system(
               err, MISTAKE_UNWRITABLE_FILE,
               "gnuplot could not write the whole chart '%.300s/%s': check the free disk space "
               "and the file size limit",
               drawing->folder, path);
}

static bool finish_picture(const struct drawing *drawing, struct child *child, struct err *err)
{
    char words[WORDS_SIZE];
    int status = 0;
    bool is_fine = finish(child, drawing->program, words, &status, err);
    bool is_drawn = keep_picture(drawing, child->name, is_fine && status == 0, err);
    if (!is_fine || status == 0) {
        return is_fine && is_drawn;
    }
    for (char *at = strchr(words, '\n'); at != NULL; at = strchr(at, '\n')) {
        *at = ' ';
    }
    return err_system(err, MISTAKE_TOOL_FAILED, "gnuplot -d plot/%s.gp failed in '%.300s': %s",
                      child->name, drawing->folder, words);
}

bool gnuplot_draw(const char *folder, enum report_format format, const char *const *names,
                  uint32_t count, struct err *err)
{
    ASSERT(folder != NULL);
    ASSERT(names != NULL || count == 0);
    struct drawing drawing = {.folder = folder, .format = format};
    struct child children[CHILDREN_MAX];
    const uint32_t room = host_cpus_usable(CHILDREN_MAX);
    bool is_fine = true;
    uint32_t started = 0;
    find_program(drawing.program);
    for (uint32_t i = 0; i < count + room; i++) {
        struct child *child = &children[i % room];
        if (i >= room && i - room < started) {
            is_fine &= finish_picture(&drawing, child, is_fine ? err : NULL);
        }
        if (i < count && i == started) {
            bool is_started = start_picture(&drawing, child, names[i], is_fine ? err : NULL);
            is_fine &= is_started;
            started += is_started ? 1 : 0;
        }
    }
    return is_fine;
}
