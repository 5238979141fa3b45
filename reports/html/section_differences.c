/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Variants that were run on the same seeds, compared seed by seed. */
#include "reports/html/page.h"

#include "analysis/figures/compare.h"
#include "analysis/statistics/statistics.h"
#include "sim/base/base.h"

#include <math.h>

struct differences {
    struct page *page;
    struct text csv;
};

static void on_difference(void *context, const struct compare_pair *pair)
{
    struct differences *differences = context;
    struct page *page = differences->page;
    const struct mean *mean = &pair->paired.difference;
    const bool is_fleet = pair->service[0] != '\0';
    const bool has_year = is_fleet && !page->context->fleet.is_loss;
    const char *left = page->data->cells[pair->left].title;
    const char *right = page->data->cells[pair->right].title;
    struct arena *arena = page->arena;
    const char *year = fleet_downtime(page->data, fabs(downtime_s_per_year(mean->mean)));
    if (differences->csv.length == 0) {
        text_add(&differences->csv, "difference,low,high,seeds,gain,service,cell,less_cell\n");
        table_begin(
            page, "<h2 id=\"differences\">Differences between configurations</h2>\n",
            page->context->fleet.is_loss
                ? "configuration|minus configuration|placement|#difference in loss "
                  "probability|#95% CI|#downtime per year|#seeds|#variance reduction"
                : arena_printf(arena,
                               "configuration|minus configuration|service|#difference in "
                               "unavailability|#95%% CI|#downtime per year|#%s|#variance reduction",
                               page->data->shares_boots ? "boots" : "seeds"));
    }
    const double numbers[] = {mean->mean, mean->interval.low, mean->interval.high};
    for (uint32_t i = 0; i < ARRAY_COUNT(numbers); i++) {
        csv_scientific(&differences->csv, numbers[i]);
        text_add(&differences->csv, ",");
    }
    text_printf(&differences->csv, "%llu,", (unsigned long long)mean->count);
    csv_scientific(&differences->csv, pair->paired.gain);
    text_add(&differences->csv, ",");
    csv_field(&differences->csv, is_fleet ? pair->service : "clients");
    text_add(&differences->csv, ",");
    csv_field(&differences->csv, left);
    text_add(&differences->csv, ",");
    csv_field(&differences->csv, right);
    text_add(&differences->csv, "\n");
    if (page->table.rows >= ROWS_SHOWN) {
        return;
    }
    table_row_begin(page);
    table_field(page, "name", page->data->cells[pair->left].name);
    table_field(page, "name", page->data->cells[pair->right].name);
    table_field(page, "name", is_fleet ? pair->service : "clients");
    table_digits(page, 4, mean->mean);
    table_field(
        page, "n",
        arena_printf(arena, "%.4g \xe2\x80\xa6 %.4g", mean->interval.low, mean->interval.high));
    table_field(page, "n",
                has_year ? arena_printf(arena, "%s%s", mean->mean < 0 ? "-" : "", year) : DASH);
    table_number(page, (int64_t)mean->count);
    table_field(page, "n",
                isnan(pair->paired.gain) ? DASH
                : pair->paired.gain < 99 ? arena_printf(arena, "%.2g", pair->paired.gain)
                                         : number_about(arena, llround(pair->paired.gain)));
    table_row_end(page);
}

/* Also as data/differences.csv. Nothing when no cells are variants of each other. */
bool section_differences(struct page *page, struct err *err)
{
    if (page->has_experiment) {
        return true;
    }
    struct differences differences = {.page = page};
    const uint32_t count = page->data->cell_count;
    int64_t *ids = arena_alloc_array(page->arena, count + 1, sizeof(*ids));
    text_init(&differences.csv);
    for (uint32_t i = 0; i < count; i++) {
        ids[i] = page->data->cells[i].cell_id;
    }
    bool is_fine = compare_cells(page->data->results, ids, count, on_difference, &differences, err);
    if (is_fine && differences.csv.length > 0) {
        table_end(page);
        text_printf(
            &page->text,
            "<p>Configurations that differ in one setting are compared %s. The "
            "confidence interval (CI) is that of the paired differences (Student's t). Variance "
            "reduction is the factor by which independent seeds would need more runs for the same "
            "CI. For clients, unavailability is a fraction of the measured time.</p>\n",
            page->data->shares_boots ? "boot by boot" : "seed by seed");
        is_fine = report_file_write(page->context->folder, "data/differences.csv",
                                    text_of(&differences.csv), differences.csv.length, err);
    }
    text_release(&differences.csv);
    return is_fine;
}
