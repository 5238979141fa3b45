/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/host/coverage/coverage.h"

#include "sim/base/directory.h"
#include "sim/base/mistakes.h"
#include "sim/process/host/coverage/report.h"
#include "sim/process/shm/shm_coverage.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static char absolute[PATH_MAX];
static const char *given;

bool coverage_begin(const char *directory, struct err *err)
{
    char work[PATH_MAX];
    char report[PATH_MAX];
    (void)snprintf(work, sizeof(work), "%s/work", directory);
    (void)snprintf(report, sizeof(report), "%s/functions.json", directory);
    if (access(directory, F_OK) == 0 && access(work, F_OK) != 0 && access(report, F_OK) != 0) {
        return err_input(err, MISTAKE_UNWRITABLE_FILE,
                         "'%s' exists, and is no coverage of squall. Move it, or use another --out",
                         directory);
    }
    directory_remove(directory);
    if (!directory_create(work, 0777, err)) {
        return false;
    }
    const bool is_found = realpath(directory, absolute) != NULL;
    if (!is_found || strlen(absolute) + sizeof("/work/") > SHM_COVERAGE_PATH) {
        return err_system(err, MISTAKE_UNWRITABLE_FILE, "cannot write the coverage to '%s': %s",
                          directory, strerror(is_found ? ENAMETOOLONG : errno));
    }
    given = directory;
    return true;
}

const char *coverage_directory(void)
{
    return given != NULL ? absolute : NULL;
}

bool coverage_end(struct text *summary, struct err *err)
{
    char work[PATH_MAX];
    const bool is_written = coverage_report_write(given, summary, err);
    (void)snprintf(work, sizeof(work), "%s/work", given);
    directory_remove(work);
    given = NULL;
    return is_written;
}
