/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Shows the main programs. JSON and the HTML report list all of them, and the libraries. */
#include "reports/text/software.h"

#include <string.h>

#define ROWS_MAX     6
#define WARNINGS_MAX 3
#define SHORT_DIGEST 19 /* "sha256:" and 12 digits, as `docker images` shows it */

static void end_row(const struct outcome *outcome, const struct software_item *item, FILE *out)
{
    if (item->cell_count < outcome->cell_count) {
        (void)fprintf(out, "  with %s", outcome->cells[item->cells[0]].name);
        if (item->cell_count > 1) {
            (void)fprintf(out, " and %u more", item->cell_count - 1);
        }
    }
    (void)fputc('\n', out);
}

static void print_row(const struct outcome *outcome, const struct software_item *item, int width,
                      FILE *out)
{
    (void)fprintf(out, "    %-*s  %s  (%s%s%s)", width, item->name, item->path,
                  item->package[0] != '\0' ? item->package : "version unknown",
                  item->version[0] != '\0' ? " " : "", item->version);
    end_row(outcome, item, out);
}

/* Groups often share an image, which gets one row. */
static bool is_repeated(const struct software_list *images, uint32_t index)
{
    const struct software_item *item = &images->items[index];
    for (const struct software_item *other = images->items; other < item; other++) {
        if (strcmp(other->path, item->path) == 0 && strcmp(other->version, item->version) == 0) {
            return true;
        }
    }
    return false;
}

static void print_images(const struct outcome *outcome, FILE *out)
{
    const struct software_list *images = &outcome->software.images;
    uint32_t count = 0;
    (void)fputs("\n  TESTED IMAGES\n", out);
    for (uint32_t i = 0; i < images->count; i++) {
        const struct software_item *item = &images->items[i];
        if (!is_repeated(images, i) && count++ < ROWS_MAX) {
            (void)fprintf(out, "    %.*s  %s", SHORT_DIGEST, item->version, item->path);
            end_row(outcome, item, out);
        }
    }
    if (count > ROWS_MAX) {
        (void)fprintf(out, "    and %u more; the report lists all\n", count - ROWS_MAX);
    }
}

static void print_rows(const struct outcome *outcome, FILE *out)
{
    const struct software_list *programs = &outcome->software.programs;
    const struct software_item *shown[ROWS_MAX];
    uint32_t count = 0;
    size_t width = 0;
    for (uint32_t i = 0; i < programs->count && count < ROWS_MAX; i++) {
        const struct software_item *item = &programs->items[i];
        if (item->is_main) {
            shown[count++] = item;
            width = strlen(item->name) > width ? strlen(item->name) : width;
        }
    }
    (void)fputs("\n  TESTED PROGRAMS", out);
    if (count < programs->count) {
        (void)fprintf(out, " (the report lists all %u)", programs->count);
    }
    (void)fputc('\n', out);
    for (uint32_t i = 0; i < count; i++) {
        print_row(outcome, shown[i], (int)width, out);
    }
}

static bool is_beside(const char *path, const char *other)
{
    const size_t length = (size_t)(strrchr(path, '/') + 1 - path);
    return strncmp(path, other, length) == 0 && strchr(other + length, '/') == NULL;
}

void text_software(const struct outcome *outcome, bool is_quiet, FILE *out)
{
    const struct software_list *programs = &outcome->software.programs;
    const char *latest = "";
    uint32_t warnings = 0;
    if (!is_quiet && outcome->software.images.count > 0) {
        print_images(outcome, out);
    }
    if (!is_quiet && programs->count > 0) {
        print_rows(outcome, out);
    }
    for (uint32_t i = 0; i < programs->count && warnings < WARNINGS_MAX; i++) {
        const struct software_item *item = &programs->items[i];
        /* The tools of a server are in its directory, and one setting selects them all. */
        if (item->warning[0] != '\0' && !is_beside(item->other, latest)) {
            (void)fprintf(out, "  warning: %s\n", item->warning);
            latest = item->other;
            warnings++;
        }
    }
}
