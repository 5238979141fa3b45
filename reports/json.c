/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * JSON output: the complete outcome, for programs. docs/reference/output-formats.md documents each
 * member. A later version of format 1 may add members, but does not change existing ones. */
#include "reports/formats.h"

#include "analysis/outcome/tested.h"
#include "analysis/figures/downtime.h"
#include "analysis/outcome/findings.h"
#include "analysis/answer/question.h"
#include "analysis/outcome/reach.h"
#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/base/json_writer.h"

#include <math.h>
#include <stdlib.h>

/* The shortest text that reads as the same number. sim/base has no floating-point output. */
static void add_number(struct text *out, const char *name, double value)
{
    char digits[32];
    snprintf(digits, sizeof(digits), "%.15g", value);
    if (strtod(digits, NULL) != value) {
        snprintf(digits, sizeof(digits), "%.17g", value);
    }
    json_add_raw(out, name, isfinite(value) ? digits : "null");
}

static void add_range(struct text *out, const char *name, const struct outcome_range *range)
{
    json_add_raw(out, name, "{");
    add_number(out, "value", range->value);
    add_number(out, "low", range->low);
    add_number(out, "high", range->high);
    json_add_bool(out, "bound", range->is_bound);
    text_add(out, "}");
}

static void add_status(struct text *out, int status)
{
    json_add_integer(out, "status", status);
    json_add_string(out, "result", exit_word(status));
}

static void add_arms(struct text *out, const struct outcome_arms *arms)
{
    json_add_raw(out, "arms", "{");
    for (uint32_t i = 0; i < OUTCOME_VERDICT_COUNT; i++) {
        json_add_integer(out, outcome_verdict_name(i), arms->verdicts[i]);
    }
    json_add_integer(out, "stuck", arms->stuck);
    add_number(out, "goodput", arms->goodput);
    add_number(out, "attempts", arms->attempts);
    add_number(out, "useless", arms->useless);
    add_number(out, "recovery_s", arms->recovery_s);
    add_number(out, "censored_s", arms->censored_s);
    add_number(out, "probe_s", (double)arms->probe_ns / 1e9);
    add_number(out, "probes_extended", (double)arms->extended);
    json_add_string(out, "gate", arms->gate == NULL ? "" : arms->gate);
    json_add_count(out, "gate_needed", arms->gate_needed);
    text_add(out, "}");
}

static void add_gaps(struct text *out, const struct outcome_cell *cell)
{
    json_add_integer(out, "inconclusive", cell->inconclusive);
    json_add_raw(out, "gaps", "[");
    for (uint32_t i = 0; i < cell->gap_count; i++) {
        json_add_raw(out, NULL, "{");
        json_add_seed(out, "seed", cell->gaps[i].seed);
        json_add_string(out, "check", cell->gaps[i].check);
        json_add_string(out, "kind", cell->gaps[i].kind);
        text_add(out, "}");
    }
    text_add(out, "]");
}

static void add_writes(struct text *out, const struct outcome_writes *writes)
{
    json_add_raw(out, "writes", writes->acknowledged == 0 ? "null" : "{");
    if (writes->acknowledged > 0) {
        json_add_integer(out, "acknowledged", writes->acknowledged);
        json_add_integer(out, "kept", writes->kept);
        json_add_integer(out, "lost", writes->lost);
        json_add_integer(out, "missed", writes->missed);
        json_add_integer(out, "overwritten", writes->overwritten);
        json_add_integer(out, "overwritten_unread", writes->unread);
        json_add_integer(out, "unconfirmed", writes->unconfirmed);
        json_add_integer(out, "emptied_runs", writes->emptied_runs);
        json_add_integer(out, "corrupt_runs", writes->corrupt_runs);
        text_add(out, "}");
    }
}

static void add_nodes(struct text *out, const struct outcome_nodes *nodes)
{
    json_add_raw(out, "nodes", nodes->count == 0 ? "null" : "{");
    if (nodes->count > 0) {
        json_add_integer(out, "count", nodes->count);
        json_add_integer(out, "up", nodes->up);
        json_add_integer(out, "down_runs", nodes->down_runs);
        text_add(out, "}");
    }
}

static void add_cell(struct text *out, const struct outcome_cell *cell)
{
    char id[24];
    snprintf(id, sizeof(id), "%lld", (long long)cell->id);
    json_add_line(out, NULL, "{");
    json_add_string(out, "id", id);
    json_add_string(out, "label", cell->label);
    json_add_string(out, "name", cell->plain_name);
    json_add_string(out, "because", cell->because == NULL ? "" : cell->because);
    add_status(out, cell->status);
    json_add_string(out, "withdrawn_by", cell->standing.doubt);
    json_add_count(out, "asked", cell->asked);
    json_add_count(out, "spared", cell->spared);
    json_add_count(out, "missing", cell->missing);
    json_add_integer(out, "runs", cell->runs);
    json_add_integer(out, "boots", cell->boots);
    json_add_integer(out, "boots_failed", cell->boots_failed);
    json_add_integer(out, "pass", cell->pass);
    json_add_integer(out, "fail", cell->fail);
    json_add_integer(out, "unknown", cell->unknown);
    json_add_integer(out, "error", cell->error);
    add_gaps(out, cell);
    json_add_integer(out, "offered", cell->offered);
    json_add_integer(out, "ok", cell->ok);
    json_add_integer(out, "attempts", cell->attempts);
    json_add_raw(out, "unanswered", "{");
    for (uint32_t i = 0; i < STATUS_FAILURE_COUNT; i++) {
        if (cell->unanswered[i] > 0) {
            json_add_integer(out, status_failure_name(i), cell->unanswered[i]);
        }
    }
    text_add(out, "}");
    json_add_integer(out, "dropped", cell->dropped);
    json_add_integer(out, "cut_off", cell->cut_off);
    json_add_integer(out, "conflicts", cell->conflicts);
    json_add_integer(out, "gone", cell->gone);
    add_range(out, "success", &cell->success);
    add_range(out, "availability", &cell->availability);
    add_range(out, "stuck", &cell->stuck);
    json_add_integer(out, "struck", cell->struck);
    json_add_integer(out, "recovered", cell->recovered);
    json_add_integer(out, "never_recovered", cell->struck - cell->recovered - cell->unclear);
    add_number(out, "recovery_s", cell->recovery_s);
    add_number(out, "recovery_s_max", cell->recovery_s_max);
    add_number(out, "median_s", cell->median_s);
    add_number(out, "p99_s", cell->p99_s);
    add_writes(out, &cell->writes);
    add_nodes(out, &cell->nodes);
    add_arms(out, &cell->arms);
    text_add(out, "}");
}

static void add_claim(struct text *out, const struct outcome_claim *claim)
{
    json_add_line(out, NULL, "{");
    json_add_string(out, "kind", outcome_kind_name(claim->kind));
    json_add_optional(out, "cell", claim->cell, OUTCOME_WHOLE);
    json_add_string(out, "name", claim->name);
    json_add_string(out, "topic", claim->topic);
    json_add_string(out, "observed", claim->observed);
    add_number(out, "value", claim->value);
    add_number(out, "low", claim->interval.low);
    add_number(out, "high", claim->interval.high);
    add_status(out, claim->status);
    json_add_bool(out, "expected", claim->is_expected);
    json_add_string(out, "withdrawn_by", claim->withdrawn_by);
    json_add_bool(out, "open", claim->is_open);
    json_add_count(out, "needed", claim->needed);
    json_add_optional(out, "line", claim->line, 0);
    json_add_string(out, "message", claim->message);
    json_add_string(out, "replay", claim->replay);
    json_add_string(out, "gap", claim->gap);
    text_add(out, "}");
}

static void add_check(struct text *out, const struct outcome_check *check)
{
    json_add_line(out, NULL, "{");
    json_add_string(out, "name", check->name);
    json_add_string(out, "topic", check->topic);
    json_add_integer(out, "runs", check->runs);
    json_add_integer(out, "fail", check->violated);
    json_add_integer(out, "known", check->known);
    json_add_integer(out, "unknown", check->unknown);
    json_add_integer(out, "observations", check->comparisons);
    json_add_string(out, "withdrawn_by", check->standing.doubt);
    text_add(out, "}");
}

static void add_fault(struct text *out, const struct outcome_fault *fault)
{
    json_add_line(out, NULL, "{");
    json_add_string(out, "name", fault->name);
    json_add_string(out, "action", fault->action);
    json_add_integer(out, "line", fault->line);
    json_add_integer(out, "strikes", fault->strikes);
    add_number(out, "mean_s", fault->mean_s);
    add_number(out, "batch_mean_s", fault->batch_mean_s);
    json_add_count(out, "passed", fault->passed);
    json_add_count(out, "changed", fault->changed);
    add_number(out, "asked", fault->asked);
    add_number(out, "asked_most", fault->asked_most);
    json_add_string(out, "effect", fault->effect);
    const bool is_counted = fault->power.counted > 0;
    add_number(out, "unsynced", is_counted ? (double)fault->power.unsynced : NAN);
    add_number(out, "discarded", is_counted ? (double)fault->power.discarded : NAN);
    text_add(out, "}");
}

static void add_value(struct text *out, const struct table_column *column,
                      const union table_value *value)
{
    switch (column->type) {
    case COLUMN_NAME:
    case COLUMN_TEXT:
        json_add_string(out, column->json_key, value->text);
        break;
    case COLUMN_COUNT:
        if (value->count < 0) {
            add_number(out, column->json_key, NAN);
        } else {
            json_add_integer(out, column->json_key, value->count);
        }
        break;
    case COLUMN_PART:
        json_add_integer(out, column->json_key, value->part.count);
        break;
    case COLUMN_RATIO:
    case COLUMN_RATE:
    case COLUMN_SHARE:
    case COLUMN_SECONDS:
        add_number(out, column->json_key, value->number);
        break;
    case COLUMN_RECOVERY:
        json_add_integer(out, "struck", value->recovery.struck);
        json_add_integer(out, "recovered", value->recovery.recovered);
        json_add_integer(out, "never_recovered",
                         value->recovery.struck - value->recovery.recovered -
                             value->recovery.unclear);
        add_number(out, column->json_key, value->recovery.mean_s);
        break;
    case COLUMN_WORST:
        add_number(out, column->json_key, value->worst.share);
        json_add_string(out, "name", value->worst.name);
        json_add_seed(out, "seed", value->worst.seed);
        break;
    }
}

static void add_rows(struct text *out, const struct outcome_table *table)
{
    for (const struct table_row *row = table->first; row != NULL; row = row->next) {
        json_add_line(out, NULL, "{");
        json_add_optional(out, "cell", row->cell, OUTCOME_WHOLE);
        for (uint32_t i = 0; i < table->schema->column_count; i++) {
            if (table->schema->columns[i].json_key != NULL) {
                add_value(out, &table->schema->columns[i], &row->values[i]);
            }
        }
        text_add(out, "}");
    }
}

static void add_failure(struct text *out, const char *name, const struct outcome_failure *failure)
{
    json_add_line(out, name, "{");
    json_add_integer(out, "cell", failure->cell);
    json_add_seed(out, "seed", failure->seed);
    json_add_string(out, "verdict", failure->verdict);
    json_add_string(out, "reason", failure->reason);
    json_add_string(out, "message", failure->message);
    json_add_string(out, "replay", failure->replay);
    json_add_string(out, "struck", failure->struck);
    json_add_string(out, "filesystem", failure->filesystem);
    add_number(out, "at_s", failure->at_s);
    json_add_integer(out, "events", failure->events);
    json_add_bool(out, "expected", standing_is_expected(failure->standing));
    json_add_string(out, "withdrawn_by", failure->standing.doubt);
    text_add(out, "}");
}

static void add_groups(struct text *out, const struct outcome_finding *finding)
{
    json_add_line(out, "groups", "[");
    for (enum finding_cause cause = 0; cause < FINDING_CAUSES; cause++) {
        const struct finding_group *group = &finding->groups[cause];
        if (group->runs > 0) {
            json_add_line(out, NULL, "{");
            json_add_string(out, "after", finding_cause_name(cause));
            json_add_integer(out, "runs", group->runs);
            json_add_integer(out, "cell", group->example.cell);
            json_add_seed(out, "seed", group->example.seed);
            json_add_string(out, "replay", group->example.replay);
            text_add(out, "}");
        }
    }
    text_add(out, "]");
}

static void add_finding(struct text *out, const struct outcome_finding *finding)
{
    const struct outcome_failure *example = &finding->example;
    json_add_line(out, NULL, "{");
    json_add_string(out, "signature", finding->signature);
    json_add_string(out, "check", example->reason);
    json_add_bool(out, "accepted", finding->is_accepted);
    json_add_bool(out, "corruption", finding->is_corruption);
    json_add_bool(out, "expected", standing_is_expected(example->standing));
    json_add_string(out, "withdrawn_by", example->standing.doubt);
    json_add_string(out, "reason", finding->reason);
    json_add_string(out, "conditions", finding->conditions);
    json_add_integer(out, "runs", finding->runs);
    json_add_integer(out, "first_in", finding->first_in);
    json_add_integer(out, "spoiled_runs", finding->spoiled_runs);
    json_add_integer(out, "cell", example->cell);
    json_add_seed(out, "seed", example->seed);
    json_add_integer(out, "events", example->events);
    add_number(out, "at_s", example->at_s);
    json_add_string(out, "message", example->message);
    json_add_string(out, "stack", finding->stack);
    json_add_string(out, "replay", example->replay);
    json_add_string(out, "struck", example->struck);
    json_add_string(out, "filesystem", example->filesystem);
    add_groups(out, finding);
    text_add(out, "}");
}

static void add_findings(struct text *out, const struct outcome_findings *findings)
{
    json_add_line(out, "findings", "[");
    for (uint32_t i = 0; findings != NULL && i < findings->count; i++) {
        add_finding(out, &findings->items[i]);
    }
    text_add(out, "],\n\"unmatched_signatures\":[");
    for (uint32_t i = 0; findings != NULL && i < findings->unmatched_count; i++) {
        json_add_string(out, NULL, findings->unmatched[i]);
    }
    text_add(out, "]");
}

static void add_reach(struct text *out, const struct outcome_reach *reach)
{
    text_add(out, reach == NULL ? ",\n\"coverage\":null" : ",\n\"coverage\":{\"probes\":[");
    if (reach == NULL) {
        return;
    }
    for (uint32_t i = 0; i < reach->probe_count; i++) {
        json_add_line(out, NULL, "{");
        json_add_string(out, "name", reach->probes[i].name);
        json_add_integer(out, "runs", reach->probes[i].runs);
        text_add(out, "}");
    }
    text_add(out, "],\n\"commands\":[");
    for (uint32_t i = 0; i < reach->command_count; i++) {
        json_add_line(out, NULL, "{");
        json_add_string(out, "name", reach->commands[i].name);
        json_add_integer(out, "runs", reach->commands[i].runs);
        json_add_integer(out, "starts", reach->commands[i].starts);
        json_add_bool(out, "ignored", reach->commands[i].is_ignored);
        text_add(out, "}");
    }
    text_add(out, "],\n\"functions_missed\":[");
    for (uint32_t i = 0; i < reach->functions_missed_count; i++) {
        json_add_string(out, NULL, reach->functions_missed[i]);
    }
    text_add(out, "]");
    json_add_integer(out, "functions", reach->function_count);
    add_number(out, "novelty", reach->novelty);
    json_add_string(out, "warning", reach->warning);
    json_add_string(out, "weakness", reach->weakness);
    text_add(out, "}");
}

static void end_with_cells(struct text *out, const struct software_item *item)
{
    text_add(out, ",\"cells\":[");
    for (uint32_t k = 0; k < item->cell_count; k++) {
        json_add_integer(out, NULL, item->cells[k]);
    }
    text_add(out, "]}");
}

static void add_files(struct text *out, const char *name, const struct software_list *list,
                      bool are_programs)
{
    json_add_line(out, name, "[");
    for (uint32_t i = 0; i < list->count; i++) {
        const struct software_item *item = &list->items[i];
        json_add_line(out, NULL, "{");
        json_add_string(out, "name", item->name);
        json_add_string(out, "path", item->path);
        json_add_string(out, "package", item->package);
        json_add_string(out, "version", item->version);
        if (are_programs) {
            json_add_bool(out, "main", item->is_main);
            json_add_string(out, "other", item->other);
        }
        end_with_cells(out, item);
    }
    text_add(out, "]");
}

static void add_digests(struct text *out, const char *name, const struct software_list *list,
                        const char *path_member)
{
    json_add_line(out, name, "[");
    for (uint32_t i = 0; i < list->count; i++) {
        json_add_line(out, NULL, "{");
        json_add_string(out, "group", list->items[i].name);
        json_add_string(out, path_member, list->items[i].path);
        json_add_string(out, "digest", list->items[i].version);
        end_with_cells(out, &list->items[i]);
    }
    text_add(out, "]");
}

static void add_software(struct text *out, const struct outcome_software *software)
{
    add_files(out, "programs", &software->programs, true);
    add_files(out, "libraries", &software->libraries, false);
    add_digests(out, "images", &software->images, "name");
    add_digests(out, "mounts", &software->mounts, "path");
    json_add_line(out, "host", "[");
    for (uint32_t i = 0; i < software->host.count; i++) {
        json_add_raw(out, NULL, "{");
        json_add_string(out, "name", software->host.items[i].name);
        json_add_string(out, "version", software->host.items[i].version);
        text_add(out, "}");
    }
    text_add(out, "]");
}

static void add_filesystems(struct text *out, const struct outcome_filesystems *all)
{
    json_add_line(out, "filesystems", "[");
    for (uint32_t i = 0; i < all->count; i++) {
        json_add_raw(out, NULL, "{");
        json_add_string(out, "name", all->items[i].name);
        json_add_integer(out, "runs", all->items[i].runs);
        json_add_integer(out, "failed", all->items[i].failed);
        json_add_bool(out, "needed", all->needed != NULL && all->items[i].failed > 0);
        text_add(out, "}");
    }
    text_add(out, "]");
}

static void add_tested(struct text *out, const struct outcome_tested *tested)
{
    json_add_line(out, "tested", "[");
    for (uint32_t i = 0; tested != NULL && i < tested->line_count; i++) {
        json_add_raw(out, NULL, "{");
        json_add_string(out, "topic", tested->lines[i].topic);
        json_add_string(out, "text", tested->lines[i].text);
        text_add(out, "}");
    }
    text_add(out, "]");
    json_add_line(out, "parts", "[");
    for (uint32_t i = 0; tested != NULL && i < tested->part_count; i++) {
        json_add_raw(out, NULL, "{");
        json_add_string(out, "kind", tested->parts[i].kind);
        json_add_string(out, "name", tested->parts[i].name);
        json_add_bool(out, "tested", tested->parts[i].is_tested);
        text_add(out, "}");
    }
    text_add(out, "]");
}

static void add_figure(struct text *out, const char *name, const struct question *question,
                       const struct question_metric *metric, uint32_t point)
{
    const struct question_figure *figure = &metric->figures[point];
    json_add_raw(out, name, "{");
    json_add_string(out, "metric", metric->title);
    json_add_string(out, "position", question->positions[point % question->position_count]);
    json_add_string(out, "variant", question->variants[point / question->position_count]);
    json_add_count(out, "cell", figure->cell);
    add_number(out, "value", figure->value);
    json_add_string(out, "text", figure->text);
    text_add(out, "}");
}

static void add_figures(struct text *out, const struct question *question)
{
    json_add_raw(out, "figures", "[");
    for (const struct question_metric *metric = question->metrics; metric != NULL;
         metric = metric->next) {
        for (uint32_t point = 0; point < question_point_count(question); point++) {
            if (metric->figures[point].text != NULL && metric->source != QUESTION_DETAIL) {
                add_figure(out, NULL, question, metric, point);
            }
        }
    }
    text_add(out, "]");
}

static void add_statements(struct text *out, const struct question *question)
{
    json_add_raw(out, "statements", "[");
    for (const struct question_statement *at = question->statements; at != NULL; at = at->next) {
        json_add_raw(out, NULL, "{");
        json_add_string(out, "kind", question_statement_name(at->kind));
        json_add_string(out, "name", at->name);
        add_figure(out, "figure", question, at->metric, at->point);
        if (at->kind == STATEMENT_MORE || at->kind == STATEMENT_FACTOR ||
            at->kind == STATEMENT_OPEN) {
            add_figure(out, "other", question, at->metric, at->other);
        } else {
            json_add_raw(out, "other", "null");
        }
        text_add(out, "}");
    }
    text_add(out, "]");
}

static void add_meeting(struct text *out, const struct outcome *outcome)
{
    const struct question *question = outcome->answer.data;
    if (question == NULL || question->is_meeting == NULL) {
        json_add_raw(out, "meeting", "null");
        return;
    }
    json_add_raw(out, "meeting", "[");
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        if (question->is_meeting[i]) {
            json_add_count(out, NULL, i);
        }
    }
    text_add(out, "]");
}

static void add_facts(struct text *out, const struct outcome_answer *answer)
{
    const struct outcome_goodput *goodput = &answer->goodput;
    json_add_raw(out, "rows", "[");
    for (enum outcome_topic topic = 0; topic < TOPIC_COUNT; topic++) {
        if (answer->rows[topic] != NULL) {
            json_add_raw(out, NULL, "{");
            json_add_string(out, "topic", outcome_topic_name(topic));
            json_add_string(out, "text", answer->rows[topic]);
            text_add(out, "}");
        }
    }
    text_add(out, "]");
    json_add_raw(out, "goodput", goodput->step_count == 0 ? "null" : "{");
    if (goodput->step_count > 0) {
        json_add_integer(out, "cell", goodput->cell);
        json_add_seed(out, "seed", goodput->seed);
        add_number(out, "step_s", goodput->step_s);
        json_add_raw(out, "per_second", "[");
        for (uint32_t i = 0; i < goodput->step_count; i++) {
            add_number(out, NULL, goodput->per_second[i]);
        }
        text_add(out, "]}");
    }
    if (answer->failure != NULL) {
        add_failure(out, "failure", answer->failure);
    } else {
        json_add_raw(out, "failure", "null");
    }
}

static void add_answer(struct text *out, const struct outcome *outcome)
{
    const struct outcome_answer *answer = &outcome->answer;
    const uint32_t claim =
        answer->claim == NULL ? UINT32_MAX : (uint32_t)(answer->claim - outcome->claims);
    ASSERT(answer->claim == NULL || claim < outcome->claim_count);
    json_add_raw(out, "answer", "{");
    json_add_string(out, "text", answer->text);
    json_add_string(out, "headline", answer->headline);
    json_add_string(out, "question", outcome_question_name(answer->question));
    json_add_optional(out, "cell", answer->cell, OUTCOME_WHOLE);
    json_add_string(out, "remark", answer->remark);
    json_add_optional(out, "claim", claim, UINT32_MAX);
    json_add_string(out, "decision", answer->decision);
    add_meeting(out, outcome);
    const struct question none = {0};
    add_figures(out, answer->data != NULL ? answer->data : &none);
    add_statements(out, answer->data != NULL ? answer->data : &none);
    add_facts(out, answer);
    text_add(out, "}");
}

static void add_causes(struct text *out, const struct outcome_downtime *row)
{
    json_add_raw(out, "causes", "[");
    for (uint32_t i = 0; i < row->cause_count; i++) {
        const struct downtime_cause *cause = &row->causes[i];
        json_add_raw(out, NULL, "{");
        json_add_string(out, "cause", cause_name(cause->kind));
        json_add_string(out, "group", cause->group == NULL ? "" : cause->group);
        add_number(out, "share", cause->share);
        add_number(out, "seconds_per_year", cause->seconds);
        text_add(out, "}");
    }
    text_add(out, "]");
}

static void add_downtime(struct text *out, const struct outcome_downtime *row)
{
    json_add_line(out, NULL, "{");
    json_add_integer(out, "cell", row->cell);
    json_add_string(out, "service", row->service);
    json_add_integer(out, "replicas", row->replicas);
    json_add_string(out, "method", estimate_method_name(row->sums->method));
    add_number(out, "confidence", row->confidence);
    add_range(out, "seconds_per_year", &row->seconds);
    const struct outcome_range observed = downtime_sampled(row);
    add_range(out, "observed_seconds_per_year", &observed);
    add_range(out, "failed_seconds_per_year", &row->failed);
    add_number(out, "events_per_year", row->estimate.outages_per_h * downtime_s_per_year(1) / 3600);
    add_causes(out, row);
    json_add_string(out, "cause_note", row->cause_note);
    json_add_string(out, "advice", row->advice);
    json_add_raw(out, "precision_advice", *row->precision_note == '\0' ? "null" : "{");
    if (*row->precision_note != '\0') {
        const struct precision_advice *advice = &row->precision;
        add_number(out, "episodes_count", advice->count > 0 ? advice->count : (double)NAN);
        add_number(out, "seeds", advice->count > 0 ? (double)advice->seeds : (double)NAN);
        add_number(out, "window_seconds",
                   advice->window_ns > 0 ? (double)advice->window_ns / 1e9 : (double)NAN);
        text_add(out, "}");
    }
    json_add_raw(out, "gain", row->fewer == NULL ? "null" : "{");
    if (row->fewer != NULL) {
        json_add_integer(out, "from_cell", row->fewer->cell);
        json_add_integer(out, "from_replicas", row->fewer->replicas);
        add_range(out, "seconds_per_year", &row->gain);
        text_add(out, "}");
    }
    text_add(out, "}");
}

static void add_outcome(struct text *out, const struct outcome *outcome)
{
    json_add_line(out, NULL, "{");
    json_add_string(out, "scenario", outcome->scenario);
    json_add_string(out, "file", outcome->file);
    json_add_string(out, "summary", outcome->summary);
    json_add_string(out, "description", outcome->description);
    json_add_string(out, "seeds", outcome->seeds);
    json_add_string(out, "digest", outcome->digest);
    add_status(out, outcome->status);
    json_add_bool(out, "skipped", format_is_skipped(outcome));
    json_add_count(out, "asked", outcome->asked);
    json_add_count(out, "missing", outcome->missing);
    json_add_count(out, "spared", outcome->spared);
    json_add_integer(out, "runs", outcome->runs);
    json_add_integer(out, "boots", outcome->boots);
    json_add_integer(out, "failing", outcome->failing);
    json_add_integer(out, "nondeterministic", outcome->nondeterministic);
    json_add_bool(out, "estimate", outcome->is_estimate);
    add_answer(out, outcome);
    add_tested(out, outcome->tested);
    add_findings(out, outcome->findings);
    add_reach(out, outcome->reach);
    add_software(out, &outcome->software);
    add_filesystems(out, &outcome->filesystems);
    json_add_line(out, "cells", "[");
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        add_cell(out, &outcome->cells[i]);
    }
    for (uint32_t i = 0; i < outcome->table_count; i++) {
        text_printf(out, "],\n\"%s\":[", outcome->tables[i].schema->name);
        add_rows(out, &outcome->tables[i]);
    }
    text_add(out, "],\n\"downtime\":[");
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        if (!outcome->downtimes[i].is_loss) {
            add_downtime(out, &outcome->downtimes[i]);
        }
    }
    text_add(out, "],\n\"claims\":[");
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        add_claim(out, &outcome->claims[i]);
    }
    text_add(out, "],\n\"checks\":[");
    for (uint32_t i = 0; i < outcome->check_count; i++) {
        add_check(out, &outcome->checks[i]);
    }
    text_add(out, "],\n\"faults\":[");
    for (uint32_t i = 0; i < outcome->fault_count; i++) {
        add_fault(out, &outcome->faults[i]);
    }
    text_add(out, "],\n\"failures\":[");
    for (uint32_t i = 0; i < outcome->failure_count; i++) {
        add_failure(out, NULL, &outcome->failures[i]);
    }
    text_add(out, "]}");
}

void json_write(struct text *out, const struct outcome *outcomes, uint32_t count)
{
    int status = EXIT_HELD;
    for (uint32_t i = 0; i < count; i++) {
        status = exit_worse(status, outcomes[i].status);
    }
    text_add(out, "{\"format\":1");
    add_status(out, status);
    text_add(out, ",\"outcomes\":[");
    for (uint32_t i = 0; i < count; i++) {
        add_outcome(out, &outcomes[i]);
    }
    text_printf(out, "],\n\"diagnostics\":%s}\n", diagnostics_json());
}
