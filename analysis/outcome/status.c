/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of exit statuses, in ascending order of precedence. */
#include "analysis/outcome/status.h"

#include "sim/base/base.h"

static const struct {
    int status;
    const char *word;
} rows[] = {
    {EXIT_HELD, "PASS"},
    {EXIT_UNKNOWN, "UNKNOWN"},
    {EXIT_THRESHOLD, "THRESHOLDS CROSSED"},
    {EXIT_CHECK_FAILED, "FAIL"},
    {EXIT_INTERRUPTED, "INTERRUPTED"},
    {EXIT_INTERNAL, "ERROR"},
    {EXIT_NONDETERMINISM, "NONDETERMINISM"},
    {EXIT_USAGE, "WRONG INPUT"},
};

/* Statuses that are none of ours are the worst. */
static uint32_t severity(int status)
{
    uint32_t i = 0;
    while (i < ARRAY_COUNT(rows) && rows[i].status != status) {
        i++;
    }
    return i;
}

int exit_worse(int left, int right)
{
    return severity(left) >= severity(right) ? left : right;
}

const char *exit_word(int status)
{
    const uint32_t row = severity(status);
    return row < ARRAY_COUNT(rows) ? rows[row].word : "ERROR";
}
