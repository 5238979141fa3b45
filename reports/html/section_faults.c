/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Report section: injected faults by name, with their count, duration and number of targets. */
#include "reports/html/page.h"

#include "sim/base/hash.h"
#include "sim/base/map.h"

#include <string.h>

#define TARGET_BYTES 127 /* bytes of an injection's stored target names */

/* The victims of a fault. */
struct victims {
    struct arena *arena;
    struct map strikes;    /* hash of a target's name -> number of injections */
    const char *most_name; /* the first of the most frequent targets */
    uint64_t most;
    bool is_tied; /* other targets were as frequent */
    bool is_cut;  /* the stored list of targets is truncated */
};

static void strike(struct victims *victims, const char *name, uint64_t times)
{
    const uint64_t key = hash_text(name);
    const uint64_t *known = map_find(&victims->strikes, key);
    const uint64_t count = (known == NULL ? 0 : *known) + times;
    map_put(&victims->strikes, key, count);
    if (count > victims->most) {
        victims->is_tied = false;
        victims->most = count;
        victims->most_name = name;
    } else if (count == victims->most) {
        victims->is_tied = true;
    }
}

/* target ("n1,n2" or, for links, "n1 | n2,n3"), times */
static bool on_target(void *context, const struct results_row *row)
{
    struct victims *victims = context;
    victims->is_cut |= strlen(row->values[0].text) >= TARGET_BYTES;
    for (const char *at = row->values[0].text + strspn(row->values[0].text, " ,|"); *at != '\0';) {
        const size_t length = strcspn(at, " ,|");
        strike(victims, arena_strndup(victims->arena, at, length),
               (uint64_t)row->values[1].integer);
        at += length;
        at += strspn(at, " ,|");
    }
    return true;
}

/* "n2", "5", "5, n1 the most often" */
static const char *victims_text(struct page *page, const struct results_value *fault)
{
    const char *sql = arena_printf(page->arena,
                                   "SELECT f.target, count(*) FROM fault f JOIN run r "
                                   "USING(run_id) WHERE f.name=?1 AND f.kind=?2 AND f.action=?3 "
                                   "AND r.cell_id IN %s GROUP BY f.target ORDER BY f.target",
                                   page->cell_ids);
    const char *const parameters[] = {fault[0].text, fault[1].text, fault[2].text};
    struct victims victims = {.arena = page->arena, .most_name = ""};
    map_init(&victims.strikes);
    const bool is_fine =
        results_query(page->data->results, sql, parameters, 3, on_target, &victims, NULL);
    const uint32_t count = victims.strikes.count;
    map_release(&victims.strikes);
    if (!is_fine || count == 0) {
        return DASH;
    }
    if (victims.is_cut) {
        return arena_printf(page->arena, "more than %u", count - 1); /* the last name is cut, too */
    }
    return count == 1 ? victims.most_name
           : victims.is_tied
               ? arena_printf(page->arena, "%u", count)
               : arena_printf(page->arena, "%u, most often %s", count, victims.most_name);
}

/* Describes the fault's effect. A load that acts as a fault has no such row. */
static const char *effect_text(const struct page *page, const char *name, const char *action)
{
    const struct outcome *outcome = page->outcome;
    for (uint32_t i = 0; outcome != NULL && i < outcome->fault_count; i++) {
        const struct outcome_fault *fault = &outcome->faults[i];
        if (strcmp(fault->name, name) == 0 && strcmp(fault->action, action) == 0) {
            return fault->effect;
        }
    }
    return DASH;
}

/* name, kind, action, runs, injections, mean duration, still active at the end */
static bool on_fault(void *context, const struct results_row *row)
{
    struct page *page = context;
    const struct results_value *values = row->values;
    table_row_begin(page);
    table_field(page, "name", values[0].text);
    table_field(page, "", arena_printf(page->arena, "%s %s", values[1].text, values[2].text));
    table_field(page, "", victims_text(page, values));
    table_field(page, "n",
                arena_printf(page->arena, "%s in %s run%s",
                             number_grouped(page->arena, values[4].integer),
                             number_grouped(page->arena, values[3].integer),
                             values[3].integer == 1 ? "" : "s"));
    table_field(page, "n",
                values[5].type == RESULTS_NULL ? "until the end"
                                               : number_seconds(page->arena, values[5].real));
    table_field(page, "", effect_text(page, values[0].text, values[2].text));
    table_row_end(page);
    return true;
}

bool section_faults(struct page *page, struct err *err)
{
    static const char sql[] =
        "SELECT f.name, f.kind, f.action, count(DISTINCT f.run_id), count(*),"
        " avg(f.end_ns - f.start_ns) / 1e9, sum(f.end_ns IS NULL)"
        " FROM fault f JOIN run r ON r.run_id = f.run_id WHERE r.cell_id IN %s GROUP BY 1, 2, 3 "
        "ORDER BY 5 DESC, 1";
    if (!page->has_runs) {
        return true;
    }
    table_begin(page, "<h2 id=\"faults\">Injected faults</h2>\n",
                "fault|kind|affected nodes|#injections|#mean duration|effect");
    const bool is_fine = page_ask(page, sql, on_fault, err);
    table_end(page);
    return is_fine;
}
