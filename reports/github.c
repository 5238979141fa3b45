/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * GitHub Actions workflow commands: an annotation for each claim that did not pass, at the scenario
 * line that specifies it. GitHub keeps ten errors and ten warnings per step, so the tenth counts
 * the remainder. */
#include "reports/formats.h"

#include <stdlib.h>
#include <string.h>

#define ANNOTATIONS_MAX 10 /* of a level */

static const struct text_escape data_escapes[] = {
    {'%', "%25"}, {'\r', "%0D"}, {'\n', "%0A"}, {0, NULL}};
static const struct text_escape property_escapes[] = {{'%', "%25"}, {'\r', "%0D"}, {'\n', "%0A"},
                                                      {':', "%3A"}, {',', "%2C"},  {0, NULL}};

enum level { LEVEL_ERROR, LEVEL_WARNING, LEVEL_COUNT };
static const char *const levels[] = {[LEVEL_ERROR] = "error", [LEVEL_WARNING] = "warning"};

static enum level level_of(const struct outcome_claim *claim)
{
    return claim->status == EXIT_UNKNOWN ? LEVEL_WARNING : LEVEL_ERROR;
}

/* Adds the path from the root of the checkout, which is what GitHub knows files by. A file outside
 * of it, or one that is gone, keeps the name that it was given. */
static void add_path(struct text *out, const char *file)
{
    const char *workspace = getenv("GITHUB_WORKSPACE");
    char *root = workspace == NULL ? NULL : realpath(workspace, NULL);
    char *path = realpath(file, NULL);
    const size_t length = root == NULL ? 0 : strlen(root);
    const bool is_inside =
        length > 0 && path != NULL && strncmp(path, root, length) == 0 && path[length] == '/';
    text_add_escaped(out, is_inside ? path + length + 1 : file, property_escapes);
    free(root);
    free(path);
}

static void add_annotation(struct text *out, const struct outcome *outcome,
                           const struct outcome_claim *claim)
{
    struct text name;
    text_init(&name);
    format_claim_name(&name, outcome, claim);
    text_printf(out, "::%s ", levels[level_of(claim)]);
    if (outcome->file[0] != '\0') {
        text_add(out, "file=");
        add_path(out, outcome->file);
        text_printf(out, ",line=%u,", claim->line == 0 ? 1 : claim->line);
    }
    text_add(out, "title=");
    text_add_escaped(out, outcome->scenario, property_escapes);
    text_printf(out, "%%3A %s::", exit_word(claim->status));
    text_add_escaped(out, text_of(&name), data_escapes);
    text_add(out, ": ");
    text_add_escaped(out, claim->observed, data_escapes);
    text_add(out, claim->message[0] == '\0' ? "" : "%0A");
    text_add_escaped(out, claim->message, data_escapes);
    text_add(out, claim->replay[0] == '\0' ? "" : "%0A");
    text_add_escaped(out, claim->replay, data_escapes);
    text_add(out, "\n");
    text_release(&name);
}

static void add_level(struct text *out, const struct outcome *outcomes, uint32_t count,
                      enum level level)
{
    uint32_t found = 0;
    struct text last; /* the tenth, which is written only when it is the last one */
    text_init(&last);
    for (uint32_t i = 0; i < count; i++) {
        for (uint32_t c = 0; c < outcomes[i].claim_count; c++) {
            const struct outcome_claim *claim = &outcomes[i].claims[c];
            if (claim->status != EXIT_HELD && level_of(claim) == level) {
                found++;
                if (found <= ANNOTATIONS_MAX) {
                    add_annotation(found < ANNOTATIONS_MAX ? out : &last, &outcomes[i], claim);
                }
            }
        }
    }
    if (found > ANNOTATIONS_MAX) {
        text_printf(out, "::%s title=squall::and %u more\n", levels[level],
                    found - ANNOTATIONS_MAX + 1);
    } else {
        text_add(out, text_of(&last));
    }
    text_release(&last);
}

void github_write(struct text *out, const struct outcome *outcomes, uint32_t count)
{
    add_level(out, outcomes, count, LEVEL_ERROR);
    add_level(out, outcomes, count, LEVEL_WARNING);
}
