/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The page: its head, its sections from top to bottom, its foot. Each section is one file,
 * section_*.c, which decides from the data whether it has something to show. Tables are asked from
 * the results file while the page is written; every text in them is escaped. */
#include "reports/html/html.h"

#include "reports/html/canonical.h"
#include "reports/html/page.h"
#include "reports/html/svg.h"
#include "reports/plot/experiment.h"
#include "reports/story/write_story.h"
#include "sim/base/base.h"

#include <inttypes.h>

#define LINE_BYTES_MAX 4000

static const char style[] =
    "body{margin:0 auto;max-width:68rem;padding:1rem;background:#fff;color:#1a1a1a;font:16px/1.5 "
    "'Liberation Sans',Arial,sans-serif}\n"
    "h1{font-size:1.2rem;margin:.4rem 0;overflow-wrap:anywhere}\n"
    "h2{font-size:1.1rem;margin:1.5rem 0 .5rem;border-bottom:1px solid #ccc}\n"
    "p{max-width:48rem;margin:.5rem 0}a{color:#0050a0}small{color:#555}\n"
    "summary{cursor:pointer;color:#0050a0;margin:.5rem 0}\n"
    ".outcome{margin-bottom:1rem;border-left:.4rem solid #777;padding:.4rem 1rem;"
    "background:#f5f5f5}\n"
    ".outcome.good{border-color:#009e73;background:#f0f8f5}\n"
    ".outcome.bad{border-color:#d55e00;background:#fdf3ec}\n"
    ".claims{list-style:none;margin:.5rem 0;padding:0}.claims li,.about{overflow-wrap:anywhere}\n"
    ".finding,.question,.answer,.code{max-width:none;overflow-wrap:anywhere}\n"
    ".finding{font-size:1.45rem;line-height:1.25;font-weight:bold}.answer{font-size:1.1rem}\n"
    ".word,.question,.code{color:#444}.word small{white-space:nowrap}.code{font-size:.9rem}\n"
    ".fold{border-top:1px solid #ccc}.fold>summary{font-size:1.1rem}\n"
    "#tested{font-size:.9rem;margin:.5rem 0}\n"
    "#tested dl{display:grid;grid-template-columns:auto 1fr;margin:0}\n"
    "#tested dt{color:#555}#tested dd{margin-left:1rem;overflow-wrap:anywhere}\n"
    "table{border-collapse:collapse;font-size:.9rem;margin:.5rem 0}\n"
    "th,td{text-align:left;padding:.25rem .6rem;border-bottom:1px solid #ddd;vertical-align:top}\n"
    "th{background:#f0f0f0;vertical-align:bottom}td{overflow-wrap:break-word}\n"
    "th.n,td.n{text-align:right}td.n{white-space:nowrap}td.long{min-width:14rem}\n"
    "td.wrap{white-space:normal}.scroll{overflow-x:auto}\n"
    "td.ok{color:#00704f;font-weight:bold}td.no,td.failed{color:#b03a00;font-weight:bold}\n"
    "td.open{color:#555;font-weight:bold}\n"
    ".verdicts td{border:2px solid #fff}.verdicts td.verdict{min-width:6.5rem}\n"
    ".verdicts td.name{min-width:8.5rem}\n"
    "code,pre{font:.85rem 'Liberation "
    "Mono',monospace;overflow-wrap:anywhere}code.run{user-select:all}\n"
    "pre{overflow-x:auto;background:#f5f5f5;padding:.7rem}\n"
    ".cause{font-size:.9rem;max-width:60rem;overflow-wrap:anywhere}\n"
    "figure{margin:1rem 0}img{max-width:100%;height:auto;border:1px solid "
    "#ddd;box-sizing:border-box}\n"
    "figcaption{font-size:.9rem;color:#333;max-width:60rem;overflow-wrap:anywhere}\n"
    ".pairs{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(100%,30rem),1fr));gap:"
    "1rem}\n"
    ".system{max-width:100%;height:auto}.system rect{fill:#fff;stroke:#888}\n"
    ".system rect.load{fill:#eaf3fa}.system .name{font-weight:bold}.system .what{fill:#444}\n"
    ".system .fault{fill:#a33a00}.system .call{fill:none;stroke-width:1.5}\n"
    ".system .from{fill:#00507c}.none{color:#666}\n"
    ".narrow{display:none}\n"
    "footer{margin-top:2rem;border-top:1px solid #ccc;font-size:.8rem;color:#444}\n"
    "footer{overflow-wrap:anywhere}\n"
    "@media(max-width:68rem){td.long{min-width:8rem}th,td{padding:.25rem .4rem}}\n"
    "@media(max-width:45rem){.finding{font-size:1.15rem}\n"
    ".answer{font-size:1rem}.outcome{padding:.2rem .7rem}\n"
    "body{padding:.8rem}thead{display:none}table,tbody{display:block}\n"
    "tr{display:flex;flex-wrap:wrap;gap:0 1.2rem;border-bottom:1px solid #bbb;padding:.5rem 0}\n"
    "td,td.n{display:block;white-space:normal;overflow-wrap:anywhere;border:0;padding:0;text-align:"
    "left;min-width:0}\n"
    "td[data-head]:before{content:attr(data-head)\": \";color:#666;font-weight:normal}\n"
    ".verdicts td.verdict{flex:1 1 0;min-width:5rem;padding:.3rem .4rem}\n"
    ".verdicts tr{gap:.3rem}.verdicts "
    "td.verdict:before{content:attr(data-head);display:block;color:#333}\n"
    "td.name,td.long{width:100%}.narrow{display:block}.wide{display:none}\n"
    "td.name:before,td.long:before,td.no:before,td.ok:before{content:none!important}td.name{font-"
    "weight:bold}}\n"
    /* One filter darkens all charts and diagrams, and keeps their hues. */
    "@media screen and (prefers-color-scheme:dark){:root{color-scheme:dark}\n"
    "body{background:#1a1a1a;color:#e6e6e6}a,summary{color:#8ec2ff}\n"
    "small,.word,.question,.code,#tested dt,figcaption,footer,.none,td.open{color:#b4b4b4}\n"
    "td[data-head]:before{color:#a0a0a0}h2,.fold,footer,th,td,tr{border-color:#444}\n"
    ".outcome,pre,th{background:#2a2a2a}.outcome.good{background:#15291f}\n"
    ".outcome.bad{background:#33211a}td.ok{color:#5fd3a6}td.no,td.failed{color:#ff9b66}\n"
    ".verdicts td{border-color:#1a1a1a}.verdicts td.verdict,b[style]{color:#1a1a1a}\n"
    "img,svg{filter:invert(.9) hue-rotate(180deg)}}\n"
    "@media print{body{max-width:none}figure,tr{break-inside:avoid}}\n";

void html_begin(struct text *text, const char *title, uint32_t refresh_s)
{
    text_add(text, "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\n"
                   "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n");
    if (refresh_s > 0) {
        text_printf(text, "<meta http-equiv=\"refresh\" content=\"%" PRIu32 "\">\n", refresh_s);
    }
    text_add(text, "<title>");
    html_escape(text, title);
    text_add(text, " \xe2\x80\x93 squall report</title>\n<style>\n");
    text_add(text, style);
    text_add(text, svg_style);
    text_add(text, story_style);
    text_add(text, "</style></head><body>\n<h1>");
    html_escape(text, title);
    text_add(text, "</h1>\n");
}

static void add_description(struct page *page)
{
    const char *description = canonical_text(page->scenario, "description");
    if (*description != '\0') {
        text_add(&page->text, "<p class=\"about\">");
        html_escape(&page->text, description);
        text_add(&page->text, "</p>\n");
    }
}

/* An access log is a line of megabytes, which nobody reads. */
static void add_scenario(struct page *page, const char *yaml)
{
    while (*yaml != '\0') {
        const size_t length = strcspn(yaml, "\n");
        size_t shown = length < LINE_BYTES_MAX ? length : LINE_BYTES_MAX;
        while (shown < length && shown > 0 && ((unsigned char)yaml[shown] & 0xc0) == 0x80) {
            shown--;
        }
        html_escape(&page->text, arena_printf(page->arena, "%.*s%s\n", (int)shown, yaml,
                                              shown < length ? " …" : ""));
        yaml += length + (yaml[length] == '\n' ? 1 : 0);
    }
}

static bool section_scenario(struct page *page, struct err *err)
{
    (void)err;
    text_add(&page->text, "<h2 id=\"scenario\">Scenario</h2>\n");
    add_description(page);
    text_add(&page->text, "<details><summary>Full scenario, including defaults</summary><pre>");
    add_scenario(page, page->data->yaml);
    text_add(&page->text, "</pre></details>\n");
    return true;
}

static void add_foot(struct page *page, const struct html_options *options)
{
    struct text *text = &page->text;
    struct report_data *data = page->data;
    text_add(text, "<footer><p>");
    for (uint32_t i = 0; i < page->context->notes.count; i++) {
        html_escape(text, *(const char **)vec_at(&page->context->notes, i));
        text_add(text, "<br>");
    }
    if (data->others > 0) {
        text_printf(text,
                    "This report covers the newest build and scenario version. It omits %s other "
                    "configurations in the same results file.<br>",
                    number_grouped(page->arena, data->others));
    }
    text_add(text, page->is_single ? "</p>\n<p>squall "
                                   : "To redraw a chart from the files in data/, run <code>gnuplot "
                                     "-d plot/NAME.gp</code> in this directory.</p>\n"
                                     "<p>squall ");
    html_escape(text, data->version);
    text_add(text, " \xc2\xb7 commit ");
    html_escape(text, data->commit[0] == '\0' ? "unknown" : data->commit);
    text_add(text, " \xc2\xb7 ");
    html_escape(text, data->compiler);
    text_add(text, " \xc2\xb7 models ");
    html_escape(text, data->models);
    for (uint32_t i = 0; page->outcome != NULL && i < page->outcome->software.host.count; i++) {
        const struct software_item *item = &page->outcome->software.host.items[i];
        text_add(text, i == 0 ? "<br>" : " \xc2\xb7 ");
        html_escape(text, arena_printf(page->arena, "%s %s", item->name, item->version));
    }
    text_add(text, "<br>scenario sha256 ");
    html_escape(text, data->sha256);
    text_printf(text, "<br>results digest %s \xc2\xb7 ", data->digest);
    html_escape(text, options->gnuplot[0] == '\0' ? "gnuplot not found" : options->gnuplot);
    text_add(text, "</p></footer>\n</body></html>\n");
}

/* The order of the page: the finding, the picture that shows it, and the rest of the answer. All
 * else is folded. A section with a `fold` begins a new one. */
static const struct {
    const char *name;
    bool (*write)(struct page *page, struct err *err);
    const char *fold;
} sections[] = {
    {.name = "finding", .write = section_finding},
    {.name = "lead", .write = section_lead},
    {.name = "answer", .write = section_answer},
    {.name = "experiment", .write = section_experiment},
    {.name = "real code", .write = section_real_code},
    {.name = "caveats", .write = section_caveats},
    {.name = "failures", .write = section_failures, .fold = "Failed runs and replay commands"},
    {.name = "comparison", .write = section_comparison, .fold = "Measurements"},
    {.name = "fleet", .write = section_fleet},
    {.name = "metastability", .write = section_metastability},
    {.name = "prominent tables", .write = section_prominent_tables},
    {.name = "cells", .write = section_cells},
    {.name = "other tables", .write = section_other_tables},
    {.name = "differences", .write = section_differences},
    {.name = "clients", .write = section_clients, .fold = "More charts"},
    {.name = "plots", .write = section_plots},
    {.name = "timelines", .write = section_timelines},
    {.name = "tested", .write = section_tested, .fold = "What was tested"},
    {.name = "crashes", .write = section_crashes},
    {.name = "checks", .write = section_checks},
    {.name = "faults", .write = section_faults},
    {.name = "coverage", .write = section_reach},
    {.name = "system", .write = section_system, .fold = "System and scenario"},
    {.name = "programs", .write = section_software},
    {.name = "scenario", .write = section_scenario},
};

/* Writes the sections from `*index` up to the next fold. An empty fold is left out. */
static bool add_part(struct page *page, uint32_t *index, struct err *err)
{
    const char *fold = sections[*index].fold;
    struct text before = page->text;
    bool is_fine = true;
    text_init(&page->text);
    do {
        is_fine = sections[*index].write(page, err) ||
                  err_wrap(err, "section '%s' of the page", sections[*index].name);
    } while (++*index < ARRAY_COUNT(sections) && sections[*index].fold == NULL && is_fine);
    const bool is_folded = fold != NULL && page->text.length > 0;
    if (is_folded) {
        text_printf(&before, "<details class=\"fold\"><summary>%s</summary>\n", fold);
    }
    text_add(&before, text_of(&page->text));
    text_add(&before, is_folded ? "</details>\n" : "");
    text_release(&page->text);
    page->text = before;
    return is_fine;
}

static const char *cell_list(struct report_data *data)
{
    struct text list;
    text_init(&list);
    for (uint32_t i = 0; i < data->cell_count; i++) {
        text_printf(&list, "%s%lld", i == 0 ? "(" : ",", (long long)data->cells[i].cell_id);
    }
    text_add(&list, data->cell_count == 0 ? "()" : ")");
    return text_finish(&list, &data->arena);
}

bool html_write(struct plot_context *context, const struct html_options *options, struct err *err)
{
    ASSERT(context->data != NULL);
    struct page page = {.context = context,
                        .data = context->data,
                        .outcome = options->outcome,
                        .arena = &context->data->arena,
                        .is_single = options->is_single,
                        .is_whole = true,
                        .err = err};
    text_init(&page.text);
    page.cell_ids = cell_list(context->data);
    page.scenario = canonical_read(page.arena, context->data->yaml);
    page.has_runs = context->fleet.point_count == 0 || !context->fleet.is_alone;
    bool is_fine = report_has_experiment(page.data, &page.has_experiment, err);
    html_begin(&page.text, options->title, options->refresh_s);
    for (uint32_t i = 0; is_fine && i < ARRAY_COUNT(sections);) {
        is_fine = add_part(&page, &i, err);
    }
    add_foot(&page, options);
    is_fine =
        is_fine && page.is_whole && first_picture_write(&page.first, context, err) &&
        report_file_write(context->folder, "index.html", page.text.data, page.text.length, err);
    text_release(&page.text);
    return is_fine;
}
