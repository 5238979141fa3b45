/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/check/probes.h"

#include "sim/base/base.h"
#include "sim/spec/templates.h"

#include <string.h>

void probes_init(struct probes *probes)
{
    ASSERT(probes != NULL);
    vec_init(&probes->rows, sizeof(struct result_probe), RESULT_PROBES_MAX);
    vec_init(&probes->first_hits, sizeof(sq_time), RESULT_PROBES_MAX);
}

void probes_release(struct probes *probes)
{
    ASSERT(probes != NULL);
    vec_release(&probes->rows);
    vec_release(&probes->first_hits);
}

void probes_begin(struct probes *probes)
{
    vec_clear(&probes->rows);
    vec_clear(&probes->first_hits);
}

static struct result_probe *find(const struct probes *probes, const char *name)
{
    for (uint32_t i = 0; i < probes->rows.count; i++) {
        struct result_probe *row = vec_at(&probes->rows, i);
        if (strcmp(row->name, name) == 0) {
            return row;
        }
    }
    return NULL;
}

/* NULL: there is no room for another one. */
static struct result_probe *row_of(struct probes *probes, const char *name)
{
    struct result_probe *known = find(probes, name);
    if (known != NULL) {
        return known;
    }
    char cut[RESULT_NAME_SIZE];
    result_copy_text(cut, sizeof(cut), name);
    known = find(probes, cut);
    if (known != NULL) {
        return known;
    }
    if (probes->rows.count == RESULT_PROBES_MAX) {
        return NULL;
    }
    struct result_probe *made = vec_push(&probes->rows);
    memcpy(made->name, cut, sizeof(cut));
    *(sq_time *)vec_add(&probes->first_hits) = INT64_MAX;
    return made;
}

static sq_time *first_hit(const struct probes *probes, const struct result_probe *row)
{
    return vec_at(&probes->first_hits,
                  (uint32_t)(row - (const struct result_probe *)probes->rows.items));
}

void probes_ask(struct probes *probes, const char *name)
{
    struct result_probe *row = row_of(probes, name);
    ASSERT(row != NULL);
    row->is_asked = true;
}

void probes_declare(struct probes *probes, const char *name)
{
    (void)row_of(probes, name);
}

void probes_hit(struct probes *probes, const char *name, sq_time time)
{
    struct result_probe *row = row_of(probes, name);
    if (row != NULL && row->hits++ == 0) {
        *first_hit(probes, row) = time;
    }
}

bool probes_was_hit(const struct probes *probes, const char *name, sq_time time)
{
    char cut[RESULT_NAME_SIZE];
    result_copy_text(cut, sizeof(cut), name);
    const struct result_probe *row = find(probes, cut);
    return row != NULL && row->hits > 0 && *first_hit(probes, row) <= time;
}

static int compare_names(const void *left, const void *right)
{
    const struct result_probe *a = left;
    const struct result_probe *b = right;
    return strcmp(a->name, b->name);
}

void probes_finish(struct probes *probes, struct run_result *result)
{
    vec_sort(&probes->rows, compare_names);
    for (uint32_t i = 0; i < probes->rows.count; i++) {
        const struct result_probe *row = vec_at(&probes->rows, i);
        vec_append(&result->probes, row);
        if (strncmp(row->name, SPEC_TEMPLATES_COMMAND, strlen(SPEC_TEMPLATES_COMMAND)) == 0) {
            result_add_metric(result, row->name, (double)row->hits);
        }
    }
}
