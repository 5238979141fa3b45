/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "reports/plot/outage_bars.h"

#include <math.h>
#include <string.h>

#define COLOUR_FINE    "#56B4E9"
#define COLOUR_SLOW    "#F0E442"
#define COLOUR_PARTIAL "#E69F00"
#define COLOUR_DOWN    "#B03A00"
#define COLOUR_UNKNOWN "#FFFFFF"
#define COLOUR_AWAY    "#D0D0D0"

const struct outage_meaning outage_legend[OUTAGE_LEGEND] = {
    {COLOUR_AWAY, "service away"},
    {COLOUR_FINE, "requests succeed"},
    {COLOUR_SLOW, "slower"},
    {COLOUR_PARTIAL, "some fail"},
    {COLOUR_DOWN, "all fail, or all of one kind"},
    {COLOUR_UNKNOWN, "unknown"}};

static bool has_word(const struct table_row *row, enum outage_load_column column, const char *word)
{
    return strcmp(row->values[column].text, word) == 0;
}

static double number_of(const struct table_row *row, enum outage_load_column column)
{
    return row->values[column].number;
}

static bool is_affected(const struct table_row *row)
{
    return !has_word(row, OUTAGE_LOAD_IMPACT, "none") ||
           number_of(row, OUTAGE_LOAD_RECOVERY_S) != 0;
}

static void add_piece(struct outage_bar *bar, struct outage_piece piece)
{
    if (piece.until_s > piece.from_s) {
        bar->pieces[bar->piece_count++] = piece;
    }
}

static void add_pieces(struct outage_bar *bar, const struct table_row *row)
{
    const double half = 0.24;
    const double away_s = number_of(row, OUTAGE_LOAD_AWAY_S);
    const double end_s = away_s + number_of(row, OUTAGE_LOAD_OBSERVED_S);
    const double first_s = number_of(row, OUTAGE_LOAD_FIRST_FAILURE_S);
    const double recovery_s = number_of(row, OUTAGE_LOAD_RECOVERY_S);
    const bool is_down = has_word(row, OUTAGE_LOAD_IMPACT, "down");
    const bool is_unknown = has_word(row, OUTAGE_LOAD_IMPACT, "unknown");
    add_piece(bar, (struct outage_piece){0, away_s, 0.46, COLOUR_AWAY});
    add_piece(bar, (struct outage_piece){OUTAGE_START_S, end_s, half,
                                         is_unknown ? COLOUR_UNKNOWN : COLOUR_FINE});
    if (has_word(row, OUTAGE_LOAD_IMPACT, "slower")) {
        add_piece(bar, (struct outage_piece){0, away_s, half, COLOUR_SLOW});
    } else if (has_word(row, OUTAGE_LOAD_IMPACT, "failover")) {
        add_piece(bar, (struct outage_piece){first_s, number_of(row, OUTAGE_LOAD_FAILOVER_S), half,
                                             COLOUR_PARTIAL});
    } else if (is_down || has_word(row, OUTAGE_LOAD_IMPACT, "partial")) {
        add_piece(bar, (struct outage_piece){first_s, away_s, half,
                                             is_down ? COLOUR_DOWN : COLOUR_PARTIAL});
    }
    const bool is_decided = !isnan(recovery_s) || has_word(row, OUTAGE_LOAD_RECOVERY, "never");
    add_piece(bar, (struct outage_piece){fmax(away_s, first_s),
                                         isnan(recovery_s) ? end_s : away_s + recovery_s, half,
                                         !is_decided ? COLOUR_UNKNOWN
                                         : is_down   ? COLOUR_DOWN
                                                     : COLOUR_PARTIAL});
}

static void add_bar(struct outage_bars *bars, const struct table_row *row, const char *name,
                    bool is_calm)
{
    if (bars->count == OUTAGE_BARS_MAX) {
        bars->left_out++;
        return;
    }
    const double recovery_s = number_of(row, OUTAGE_LOAD_RECOVERY_S);
    const double after_s =
        isnan(recovery_s) ? number_of(row, OUTAGE_LOAD_OBSERVED_S) : 1.2 * recovery_s + 10;
    struct outage_bar *bar = &bars->items[bars->count++];
    bars->end_s = fmax(bars->end_s, number_of(row, OUTAGE_LOAD_AWAY_S) + after_s);
    *bar = (struct outage_bar){.values = row->values,
                               .name = name,
                               .is_calm = is_calm,
                               .has_lost_data = has_word(row, OUTAGE_LOAD_DATA, "lost") ||
                                                has_word(row, OUTAGE_LOAD_DATA, "damaged")};
    add_pieces(bar, row);
}

static const char *name_of(const struct outcome *outcome, const struct table_row *row)
{
    const char *name = outcome->cells[row->cell].name;
    name += strncmp(name, "outage=", strlen("outage=")) == 0 ? strlen("outage=") : 0;
    return *name != '\0' ? name : row->values[OUTAGE_LOAD_CASE].text;
}

/* Random faults have no single outage that a bar could show. */
void outage_bars_init(struct outage_bars *bars, const struct outcome *outcome)
{
    const struct table_row *row =
        outcome != NULL ? outcome_table_of(outcome, &outage_loads_table)->first : NULL;
    *bars = (struct outage_bars){.count = 0};
    while (row != NULL) {
        const struct table_row *first = row;
        const bool is_drawn = !has_word(row, OUTAGE_LOAD_KIND, "random");
        uint32_t affected = 0;
        for (; row != NULL && row->cell == first->cell; row = row->next) {
            if (is_drawn && is_affected(row)) {
                add_bar(bars, row, affected++ == 0 ? name_of(outcome, row) : NULL, false);
            }
        }
        if (is_drawn && affected == 0) {
            add_bar(bars, first, name_of(outcome, first), true);
        }
    }
}
