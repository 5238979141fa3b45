/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Report section: the topology diagram with the measured calls. Without them it has no numbers. */
#include "reports/html/page.h"
#include "reports/html/system.h"

/* is_load, caller, callee, sent, seconds */
static bool on_call(void *context, const struct results_row *row)
{
    const struct results_value *values = row->values;
    const struct system_call call = {
        .is_load = values[0].integer != 0,
        .caller = values[1].text,
        .callee = values[2].text,
        .sent = values[3].real,
        .measured_s = values[4].real,
    };
    system_count(context, &call);
    return true;
}

static bool count_calls(struct page *page, struct system *system, bool *is_known, struct err *err)
{
    int64_t has_rows = 0;
    if (!results_query_integer(page->data->results, "SELECT EXISTS(SELECT 1 FROM call_count)", 0,
                               &has_rows, err)) {
        return false;
    }
    *is_known = has_rows != 0;
    const char *sql = arena_printf(page->arena,
                                   "SELECT is_load, caller, callee, sum(sent), "
                                   "sum(measured_us) / 1e6 FROM call_count WHERE cell_id IN %s "
                                   "GROUP BY is_load, caller, callee",
                                   page->cell_ids);
    return results_query(page->data->results, sql, NULL, 0, on_call, system, err);
}

struct hops {
    struct arena *arena;
    struct vec calls; /* struct system_call */
    bool has_uncounted;
};

/* caller, callee, requests, seconds, bytes, runs in which the requests were not counted */
static bool on_hop(void *context, const struct results_row *row)
{
    struct hops *hops = context;
    const struct results_value *values = row->values;
    const struct system_call call = {
        .caller = arena_strdup(hops->arena, values[0].text),
        .callee = arena_strdup(hops->arena, values[1].text),
        .sent = values[2].real,
        .measured_s = values[3].real,
        .bytes = values[4].real,
        .is_uncounted = values[5].integer > 0,
    };
    vec_append(&hops->calls, &call);
    hops->has_uncounted |= call.is_uncounted;
    return hops->calls.count < SYSTEM_ARROWS_MAX;
}

static bool load_hops(struct page *page, struct hops *hops, struct err *err)
{
    const char *sql = arena_printf(
        page->arena,
        "SELECT caller, callee, total(requests), total(dur_ns) / 1e9, total(bytes_sent + "
        "bytes_received), count(*) - count(requests) FROM hop JOIN run USING(run_id) WHERE cell_id "
        "IN %s AND NOT is_load AND caller <> callee GROUP BY caller, callee, port",
        page->cell_ids);
    return !page->data->has_hops ||
           results_query(page->data->results, sql, NULL, 0, on_hop, hops, err);
}

bool section_system(struct page *page, struct err *err)
{
    struct system system;
    bool is_known = false;
    if (!page->has_runs || canonical_at(page->scenario, "system") == NULL) {
        return true;
    }
    struct hops hops = {.arena = page->arena};
    vec_init(&hops.calls, sizeof(struct system_call), SYSTEM_ARROWS_MAX);
    bool is_fine = load_hops(page, &hops, err);
    system_read_hops(&system, page->arena, page->scenario, &hops.calls);
    vec_release(&hops.calls);
    is_fine = is_fine && count_calls(page, &system, &is_known, err);
    text_add(&page->text, "<h2 id=\"system\">Topology</h2>\n"
                          "<figure>");
    system_draw(&system, &page->text);
    text_add(&page->text,
             "<figcaption>Boxes are loads and node groups, with the faults that target them.");
    text_add(&page->text, is_known ? " Arrows give attempts per second, including retries, "
                                     "averaged over all runs."
                                   : "");
    text_add(&page->text, hops.has_uncounted
                              ? " An arrow gives kB/s if its requests could not be counted."
                              : "");
    text_add(&page->text, "</figcaption></figure>\n");
    system_release(&system);
    return is_fine;
}
