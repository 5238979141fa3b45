/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Nothing that is not ours is ever removed: a file that --restart would throw away must be a
 * results file, or the beginning of one.
 *
 * The lock is one of fcntl on a file of its own: the system takes it back from a process however it
 * ends, workers do not inherit it, and readers of the results never meet it. */
#include "sim/campaign/folder.h"

#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/base/directory.h"
#include "sim/base/mistakes.h"
#include "sim/campaign/campaign.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

bool folder_exists(const char *path)
{
    struct stat status;
    return stat(path, &status) == 0 && S_ISDIR(status.st_mode);
}

/* Is this file, which is to be thrown away, one of ours? An empty one is, and one that is cut
 * short: the header of a SQLite file says whose it is (https://sqlite.org/fileformat.html, section
 * 1.3). */
static bool is_ours(const char *path)
{
    unsigned char header[100];
    FILE *file = fopen(path, "rb");
    if (file == NULL) {
        return errno == ENOENT;
    }
    size_t size = fread(header, 1, sizeof(header), file);
    fclose(file);
    uint32_t application = (uint32_t)header[68] << 24 | (uint32_t)header[69] << 16 |
                           (uint32_t)header[70] << 8 | header[71];
    bool is_database = size >= 16 && memcmp(header, "SQLite format 3", 16) == 0;
    return size == 0 ||
           (is_database && (size < sizeof(header) || application == RESULTS_APPLICATION_ID));
}

static bool check_ours(const char *path, struct err *err)
{
    return is_ours(path) ||
           err_input(err, MISTAKE_NOT_RESULTS,
                     "'%s' is not a squall results file. Remove it manually", path);
}

/* A journal that a killed process left would be rolled back into the next file of this name. */
static bool remove_journal(const char *path, struct err *err)
{
    char journal[4200];
    snprintf(journal, sizeof(journal), "%s-journal", path);
    return unlink(journal) == 0 || errno == ENOENT ||
           err_system(err, MISTAKE_UNWRITABLE_FILE, "cannot remove '%s': %s", journal,
                      strerror(errno));
}

static bool throw_away(const char *path, struct err *err)
{
    if (!check_ours(path, err)) {
        return false;
    }
    if (unlink(path) != 0 && errno != ENOENT) {
        return err_system(err, MISTAKE_UNWRITABLE_FILE, "cannot remove '%s': %s", path,
                          strerror(errno));
    }
    return remove_journal(path, err);
}

static void drop_lock(struct folder *folder)
{
    if (folder->lock >= 0) {
        close(folder->lock);
    }
    folder->lock = -1;
}

/* False: another process has it. */
static bool take_lock(struct folder *folder, struct err *err)
{
    char path[4200];
    snprintf(path, sizeof(path), "%s/.lock", folder->name);
    folder->lock = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0666);
    const struct flock whole = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    if (folder->lock < 0 || fcntl(folder->lock, F_SETLK, &whole) == 0 ||
        (errno != EACCES && errno != EAGAIN)) {
        return true;
    }
    drop_lock(folder);
    return err_system(
        err, MISTAKE_RESULTS_IN_USE,
        "another campaign is using the directory '%s'. Wait for it to finish, or choose "
        "another directory with --out",
        folder->name);
}

static bool keep_complaint(void *context, const struct results_row *row)
{
    char *complaint = context;
    snprintf(complaint, 256, "%s", row->values[0].text);
    return false;
}

/* Nothing is added to a file whose structure is damaged. */
static bool check_structure(const struct folder *folder, struct err *err)
{
    struct stat status;
    char complaint[256] = "";
    if (stat(folder->path, &status) != 0 || status.st_size > FOLDER_CHECKED_BYTES) {
        return true;
    }
    const char *sql = status.st_size <= FOLDER_COMPARED_BYTES ? "PRAGMA integrity_check(1)"
                                                              : "PRAGMA quick_check(1)";
    return results_query(folder->results, sql, NULL, 0, keep_complaint, complaint, err) &&
           (strcmp(complaint, "ok") == 0 ||
            err_input(err, MISTAKE_CORRUPT_RESULTS,
                      "'%s' is corrupt. Keep a copy, then start a new file with --restart (%s)",
                      folder->path, complaint));
}

/* The folder out/NAME. A scenario named 'latest' gets a folder of its own, too: the link of that
 * name leads to the results of another one. */
static void name_usual(struct folder *folder, const char *name)
{
    struct stat status;
    snprintf(folder->name, sizeof(folder->name), "out/%s", name);
    if (strcmp(name, "latest") == 0 && lstat(folder->name, &status) == 0 &&
        S_ISLNK(status.st_mode)) {
        unlink(folder->name);
    }
}

static bool enter(struct folder *folder, const struct folder_options *options, struct err *err)
{
    ASSERT(options->name != NULL);
    *folder = (struct folder){.lock = -1};
    if (options->out != NULL) {
        snprintf(folder->name, sizeof(folder->name), "%s", options->out);
    } else {
        name_usual(folder, options->name);
    }
    snprintf(folder->path, sizeof(folder->path), "%s/results.sqlite", folder->name);
    return directory_create(folder->name, 0777, err) && take_lock(folder, err);
}

bool folder_open(struct folder *folder, const struct folder_options *options, struct err *err)
{
    if (!enter(folder, options, err)) {
        return false;
    }
    if (!options->is_restart || throw_away(folder->path, err)) {
        folder->results = results_open_waiting(folder->path, campaign_waits, err);
    }
    if (folder->results != NULL && check_structure(folder, err)) {
        return true;
    }
    results_close(folder->results, NULL);
    folder->results = NULL;
    drop_lock(folder);
    return false;
}

bool folder_close(struct folder *folder, struct err *err)
{
    ASSERT(folder->results != NULL);
    bool is_fine = results_close(folder->results, err);
    folder->results = NULL;
    drop_lock(folder);
    return is_fine;
}

static bool copy_results(const char *path, FILE *to, struct err *err)
{
    struct stat status;
    if (stat(path, &status) != 0 || status.st_size == 0) {
        return true;
    }
    /* Opening validates the file and rolls back the journal of a killed writer. */
    struct results *results = results_open(path, RESULTS_READ, err);
    if (results == NULL) {
        return false;
    }
    results_close(results, NULL); /* nothing was written */
    char chunk[65536];
    FILE *from = fopen(path, "rbe");
    for (size_t got = 1; from != NULL && got > 0 && ferror(to) == 0;) {
        got = fread(chunk, 1, sizeof(chunk), from);
        (void)fwrite(chunk, 1, got, to);
    }
    bool is_read = from != NULL && ferror(from) == 0;
    is_read = from != NULL && fclose(from) == 0 && is_read;
    return (is_read || err_system(err, MISTAKE_UNREADABLE_FILE, "cannot read '%s': %s", path,
                                  strerror(errno))) &&
           (ferror(to) == 0 || err_system(err, MISTAKE_UNWRITABLE_FILE, "cannot copy '%s': %s",
                                          path, strerror(errno)));
}

bool folder_open_draft(struct folder *folder, const struct folder_options *options, struct err *err)
{
    if (!enter(folder, options, err)) {
        return false;
    }
    const bool is_ready =
        outfile_open(&folder->draft, folder->path, OUTFILE_RESULTS, err) &&
        (options->is_restart ? check_ours(folder->path, err)
                             : copy_results(folder->path, folder->draft.stream, err));
    const char *draft = is_ready ? outfile_expose(&folder->draft, err) : NULL;
    if (draft != NULL && remove_journal(draft, err)) {
        folder->results = results_open(draft, RESULTS_APPEND, err);
    }
    if (folder->results != NULL && (options->is_restart || check_structure(folder, err))) {
        return true;
    }
    folder_close_draft(folder, false, NULL);
    return false;
}

bool folder_close_draft(struct folder *folder, bool is_kept, struct err *err)
{
    bool is_fine = results_close(folder->results, err);
    folder->results = NULL;
    if (is_kept && is_fine) {
        is_fine = remove_journal(text_of(&folder->draft.target), err) &&
                  outfile_commit(&folder->draft, err);
    }
    outfile_discard(&folder->draft);
    drop_lock(folder);
    return is_fine;
}

/* A scenario of that name has a folder there: then there is no link. */
void folder_link_latest(const char *name)
{
    ASSERT(name != NULL);
    struct stat status;
    if (lstat("out/latest", &status) == 0 && S_ISLNK(status.st_mode)) {
        unlink("out/latest");
    }
    if (symlink(name, "out/latest") != 0 && errno != EEXIST) {
        diagnostics_warn(MISTAKE_UNWRITABLE_FILE, "cannot point out/latest at '%s': %s", name,
                         strerror(errno));
    }
}
