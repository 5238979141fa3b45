/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of reference pages, and the pages on models, checks and example scenarios. A new row
 * is written by `make docs` and checked by tests/cli/commands/reference.sh. Pages contain no
 * library versions or paths of the host, so every build generates the same text. */
#include "sim/cli/help/reference.h"

#include "models/models.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/cli/help/doubts.h"
#include "sim/cli/help/examples.h"
#include "sim/cli/help/index.h"
#include "sim/input/build/build_program.h"
#include "sim/input/compose/system.h"
#include "sim/input/kernel_settings.h"
#include "sim/input/kubernetes/system.h"
#include "sim/input/option.h"
#include "sim/input/schema.h"
#include "sim/spec/model.h"
#include "sim/spec/status.h"
#include "sim/worker/catalog.h"
#include "sim/spec/program.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

/* ------------------------------------------------------------------------------- Markdown */

static void print_escaped(const char *text, bool is_code, bool is_cell)
{
    for (const char *at = text; *at != '\0'; at++) {
        is_code = *at == '`' ? !is_code && strchr(at + 1, '`') != NULL : is_code;
        if ((*at == '|' && is_cell) || (!is_code && strchr("*_<[\\", *at) != NULL)) {
            putchar('\\');
        }
        putchar(*at == '\n' ? ' ' : *at);
    }
}

void reference_text(const char *text)
{
    print_escaped(text, false, false);
}

void reference_cell(const char *text)
{
    printf(" ");
    print_escaped(text != NULL ? text : "", false, true);
    printf(" |");
}

void reference_code_cell(const char *code)
{
    const char *quote = code != NULL && *code != '\0' ? "`" : "";
    printf(" %s", quote);
    print_escaped(code != NULL ? code : "", true, true);
    printf("%s |", quote);
}

/* Prints a description with a capital letter and a full stop. Lowercase names keep their case. */
static void print_description_cell(const char *description)
{
    if (description == NULL || *description == '\0') {
        reference_cell("");
        return;
    }
    const bool is_name = text_glob("libraft *", description) || text_glob("fsync *", description);
    struct text text;
    text_init(&text);
    text_printf(&text, "%c%s%s", is_name ? *description : toupper((unsigned char)*description),
                description + 1, text_glob("*.", description) ? "" : ".");
    reference_cell(text_of(&text));
    text_release(&text);
}

/* `columns`: "Name | Description". */
static void print_table_head(const char *columns)
{
    printf("\n| %s |\n|---|", columns);
    for (const char *at = strchr(columns, '|'); at != NULL; at = strchr(at + 1, '|')) {
        printf("---|");
    }
    printf("\n");
}

/* ------------------------------------------------------------------------------- scenario keys */

static bool print_keys(struct err *)
{
    schema_page(stdout);
    return true;
}

/* ------------------------------------------------------------------------------- models */

/* A single range, such as "1ms.." or "1ms..<downPeriod", is written in words. */
static void add_range(struct text *type, const char *range)
{
    const char *dots = strstr(range, "..");
    if (dots == NULL || strchr(range, '|') != NULL) {
        text_printf(type, ", in `%s`", range);
        return;
    }
    if (dots > range) {
        text_printf(type, ", at least `%.*s`", (int)(dots - range), range);
    }
    const bool is_exclusive = dots[2] == '<';
    const char *end = dots + (is_exclusive ? 3 : 2);
    if (*end != '\0') {
        text_printf(type, ", %s %s`%s`", is_exclusive ? "less than" : "at most",
                    isalpha((unsigned char)*end) ? "the option " : "", end);
    }
}

/* `range` is that of a struct sq_option, or NULL. */
static void print_option(const char *name, const struct schema_key *key, const char *range)
{
    struct text type;
    text_init(&type);
    schema_add_type(&type, key);
    schema_add_range(&type, key, ", ");
    if (range != NULL) {
        add_range(&type, range);
    }
    printf("|");
    reference_code_cell(name);
    reference_cell(text_of(&type));
    reference_code_cell(key->initial);
    print_description_cell(key->description);
    printf("\n");
    text_release(&type);
}

static void print_option_at(const struct sq_model *model, uint32_t index)
{
    const struct sq_option *option = &model->options[index];
    const struct schema_key key = option_documented_key(model, index);
    print_option(key.name, &key, option->type != SQ_OPTION_CHOICE ? option->choices : NULL);
    for (uint32_t k = 0; key.object != NULL && k < key.object->key_count; k++) {
        char name[128];
        snprintf(name, sizeof(name), "%s.%s", key.name, key.object->keys[k].name);
        print_option(name, &key.object->keys[k], NULL);
    }
}

static bool is_common_option(const struct sq_model *model, uint32_t index)
{
    static const char *const common[] = {"command", "arguments", "environment", "files",
                                         "setup",   "protocol",  "port",        "ready",
                                         "roles",   "compare",   "commands",    "expectedExit"};
    bool is_common = false;
    for (uint32_t i = 0; i < ARRAY_COUNT(common); i++) {
        is_common |= strcmp(model->options[index].name, common[i]) == 0;
    }
    return is_common && spec_is_process_model(model->name);
}

static void print_option_table(const struct sq_model *model, bool is_common)
{
    print_table_head("Option | Type | Default | Description");
    for (uint32_t i = 0; i < model->option_count; i++) {
        if (is_common_option(model, i) == is_common) {
            print_option_at(model, i);
        }
    }
}

static void print_options(const struct sq_model *model)
{
    if (spec_is_process_model(model->name)) {
        printf("\nMost scenarios need only these options:\n");
        print_option_table(model, true);
        printf("\nThese are the other options:\n");
    }
    if (model->option_count > 0) {
        print_option_table(model, false);
    }
}

static void print_signals(const struct sq_model *model)
{
    if (model->signal_count > 0) {
        print_table_head("Signal | Description | Requires");
    }
    for (uint32_t i = 0; i < model->signal_count; i++) {
        const struct sq_signal *signal = &model->signals[i];
        char setting[128] = "";
        if (signal->option != NULL) {
            snprintf(setting, sizeof(setting), "%s: %s", signal->option, signal->choice);
        }
        printf("|");
        reference_code_cell(signal->name);
        print_description_cell(signal->description);
        reference_code_cell(setting);
        printf("\n");
    }
}

/* Prints an item of a bullet list word by word. `*count` words were printed before. */
static void print_word(const char *title, const char *word, uint32_t *count)
{
    if ((*count)++ == 0) {
        printf("\n* %s: `%s`", title, word);
    } else {
        printf(", `%s`", word);
    }
}

static void print_properties(const struct sq_model *model)
{
    static const char *const roles[] = {[SQ_ROLE_FOLLOWER] = "follower",
                                        [SQ_ROLE_CANDIDATE] = "candidate",
                                        [SQ_ROLE_LEADER] = "leader"};
    static const char *const reported[] = {[SQ_NAME_GAUGE] = "Gauges",
                                           [SQ_NAME_COUNTER] = "Counters",
                                           [SQ_NAME_PROBE] = "Coverage probes",
                                           [SQ_NAME_INVARIANT] = "Invariants"};
    uint32_t count = 0;
    for (uint32_t role = SQ_ROLE_FOLLOWER; role < ARRAY_COUNT(roles); role++) {
        if ((model->roles >> role & 1) != 0) {
            print_word("Roles", roles[role], &count);
        }
    }
    printf("%s", count == 0 ? "\n* Roles: none" : "");
    count = 0;
    for (uint32_t type = 0; type < SPEC_WORKLOAD_COUNT; type++) {
        if ((spec_workload_steps((enum spec_workload)type) & ~model->steps) == 0) {
            print_word("Workloads", spec_workload_row((enum spec_workload)type)->word, &count);
        }
    }
    for (uint32_t kind = 0; kind < ARRAY_COUNT(reported); kind++) {
        count = 0;
        for (uint32_t i = 0; i < model->name_count; i++) {
            if (model->names[i].kind == (enum sq_name_kind)kind) {
                print_word(reported[kind], model->names[i].name, &count);
            }
        }
    }
    printf("\n");
}

static void print_kernel_costs(void)
{
    printf("\n## Kernel costs\n\nWith [measured CPU time](cpu-time.md#measured-cpu-time), these "
           "options of the model `process` have other defaults.\n");
    print_table_head("Option | Default");
    for (int cost = 0; cost < COST_COUNT; cost++) {
        char time[UNITS_BYTES];
        if (build_program_kernel_ns[cost] > 0) {
            printf("| `%s` | `%s` |\n", program_cost_name(cost),
                   units_format_duration(build_program_kernel_ns[cost], time, sizeof(time)));
        }
    }
}

static bool print_models(struct err *)
{
    struct index index;
    const struct index_entry *entry = NULL;
    printf("A model is the code that a node runs. Select it with `system.model` and configure it "
           "with `system.options`. Faults can select nodes by role and send them signals. A signal "
           "is not a Unix signal, but a command that the model defines, with an integer argument "
           "`value`. [checks.md](checks.md) describes the workloads, invariants, probes, gauges "
           "and counters. `squall explain model.NAME` prints one model.\n");
    print_table_head("Model | Description");
    index_init(&index);
    for (uint32_t at = 0; (entry = index_next(&index, INDEX_MODEL, &at)) != NULL;) {
        printf("| [`%s`](#%s) |", entry->name, entry->name);
        print_description_cell(entry->description);
        printf("\n");
    }
    index_release(&index);
    for (uint32_t i = 0; models_builtin[i] != NULL; i++) {
        const struct sq_model *model = models_builtin[i];
        printf("\n## %s\n\n%c", model->name, toupper((unsigned char)model->description[0]));
        reference_text(model->description + 1);
        printf("%s\n", text_glob("*.", model->description) ? "" : ".");
        print_properties(model);
        print_options(model);
        print_signals(model);
    }
    print_kernel_costs();
    return true;
}

/* ------------------------------------------------------------------------------- checks */

static const struct section {
    enum index_kind kind;
    const char *title;
    const char *introduction;
    const char *detail; /* headings of the optional columns, or NULL */
    const char *owner;
} sections[] = {
    {INDEX_CHECK, "Checks",
     "Name a check in `checks` as `always: {invariant: NAME}` or `always: {consistency: NAME}`. "
     "A check passes only if the runs provide its evidence.",
     "Evidence", "Only with"},
    {INDEX_PROBE, "Coverage probes",
     "`sometimes: {probe: NAME}` requires that the event occurs in at least one run.", NULL,
     "Reported by the models"},
    {INDEX_METRIC, "Threshold metrics",
     "`thresholds` maps a metric to conditions, such as `latency: [\"p(99) < 250ms\"]`.",
     "Aggregations", NULL},
    {INDEX_GAUGE, "Gauges", "A threshold on `gauge{name:NAME}` limits a gauge.", NULL,
     "Reported by the models"},
    {INDEX_COUNTER, "Counters", "A threshold on `counter{name:NAME}` limits a counter.", NULL,
     "Reported by the models"},
    {INDEX_FAULT, "Faults",
     "These are the values of `action` in `faults`. [scenario.md](scenario.md) describes their "
     "keys, and the keys that choose the time and the nodes.",
     "Keys", "Kind"},
    {INDEX_WORKLOAD, "Workloads", "These are the values of `workload.type` in a load.", "Check",
     NULL},
};

static void print_section(const struct index *index, const struct section *section)
{
    char columns[128];
    snprintf(columns, sizeof(columns), "Name | Description%s%s%s%s",
             section->owner != NULL ? " | " : "", section->owner != NULL ? section->owner : "",
             section->detail != NULL ? " | " : "", section->detail != NULL ? section->detail : "");
    printf("\n## %s\n\n%s\n", section->title, section->introduction);
    print_table_head(columns);
    const struct index_entry *entry = NULL;
    for (uint32_t at = 0; (entry = index_next(index, section->kind, &at)) != NULL;) {
        printf("|");
        reference_code_cell(entry->name);
        print_description_cell(entry->description);
        if (section->owner != NULL) {
            reference_cell(entry->owner);
        }
        if (section->detail != NULL) {
            reference_cell(entry->detail);
        }
        printf("\n");
    }
}

/* The unassigned status x99 stands for the rest of its class. */
static void print_http_errors(void)
{
    printf("\n### HTTP errors\n\n[Client policies](clients.md#errors-and-retries) treat a failed "
           "response as the error of the first matching row.\n");
    print_table_head("Status | Error");
    for (uint32_t code = 200; code < SPEC_HTTP_STATUS_END; code++) {
        const uint32_t last = code - (code % 100) + 99;
        const enum sq_status status = spec_http_error(code);
        if (code == last) {
            printf("| %uxx | `%s` |\n", code / 100, status_failure_name(status));
        } else if (status != spec_http_error(last)) {
            printf("| %u | `%s` |\n", code, status_failure_name(status));
        }
    }
}

static void print_server_error(const char *code, enum sq_status status, const char *meaning)
{
    printf("| `%s` | `%s` |", code, status_failure_name(status));
    print_description_cell(meaning);
    printf("\n");
}

static void print_server_errors(void)
{
#define SERVER_ERROR(code, status, meaning) print_server_error(code, status, meaning);
    printf("\n### PostgreSQL errors\n\n[The client](clients.md#postgresql) has further rules, "
           "such as for errors after a `COMMIT`.\n");
    print_table_head("SQLSTATE or class | Error | Meaning");
#include "sim/process/protocol/postgres_errors.def"
    printf("\n### Redis errors\n\n[The client](clients.md#redis) has further rules for "
           "redirections, `WAIT` and other replies.\n");
    print_table_head("Reply | Error | Meaning");
#include "sim/process/protocol/redis_errors.def"
#undef SERVER_ERROR
}

static bool print_checks(struct err *)
{
    struct index index;
    index_init(&index);
    printf("This page lists the names that a scenario can use. The retry presets are in "
           "[scenario.md](scenario.md#retry-presets). `squall explain WORD` searches all of "
           "them.\n");
    for (uint32_t i = 0; i < ARRAY_COUNT(sections); i++) {
        print_section(&index, &sections[i]);
    }
    index_release(&index);
    printf("\n## Errors\n\nAn operation fails with one of these errors. `retryOn` and "
           "`failures{status:NAME}` use their names.\n\n");
    for (uint32_t i = 0; i < SQ_STATUS_COUNT; i++) {
        printf("%s`%s`", i == 0 ? "" : ", ", status_failure_name(i));
    }
    printf(
        "\n\nSummaries call `crash` an unknown outcome. With [`protocol: http`](clients.md#http), "
        "`failures` also accepts `wrong-content`, `changed-content` and names such as "
        "`http-503`.\n");
    print_http_errors();
    print_server_errors();
    return true;
}

/* ------------------------------------------------------------------------------- examples */

static void print_list(const struct vec *examples)
{
    const char *topic = NULL;
    printf("Start with the [gallery](gallery.md). `squall run NAME` runs an example, and `squall "
           "explain NAME` prints its description and its path. `squall list scenarios WORD` "
           "searches the examples.\n");
    for (uint32_t i = 0; i < examples->count; i++) {
        const struct example *example = vec_at(examples, i);
        if (topic == NULL || strcmp(example->topic, topic) != 0) {
            topic = example->topic;
            printf("\n## %s\n\nThe files are in `scenarios/%s/`.\n", examples_title(topic), topic);
            print_table_head("Scenario | Summary");
        }
        printf("| `%s` |", example->name);
        reference_cell(example->summary);
        printf("\n");
    }
}

/* A description begins with its question, which becomes the heading. */
static void print_exhibit(const struct example *example, struct arena *arena)
{
    const char *mark = strchr(example->description, '?');
    const size_t length = mark == NULL ? 0 : (size_t)(mark + 1 - example->description);
    const char *answer = example->description + length + strspn(example->description + length, " ");
    printf("\n### ");
    print_escaped(length > 0 ? arena_strndup(arena, example->description, length) : example->name,
                  false, false);
    printf("\n\n");
    print_escaped(arena_strndup(arena, answer, strcspn(answer, "\n")), false, false);
    printf("\n\n    squall run %s%s\n\n![Chart of %s](../img/gallery/%s.svg)\n", example->name,
           example->runs_programs ? " --allow-processes" : "", example->name, example->name);
}

static void print_exhibits(const struct vec *examples)
{
    struct arena arena;
    const char *topic = NULL;
    arena_init(&arena);
    printf(
        "Each of these examples takes [up to about 10 CPU seconds](../benchmarks.md#the-gallery). "
        "Its picture is the first one in its report, which `squall report NAME` writes after "
        "the run. Examples with `--allow-processes` run [real servers](../install.md). All "
        "others run [built-in models](models.md). See also [all examples](scenarios.md).\n");
    for (uint32_t i = 0; i < examples->count; i++) {
        const struct example *example = vec_at(examples, i);
        if (!example->is_recommended) {
            continue;
        }
        if (topic == NULL || strcmp(example->topic, topic) != 0) {
            topic = example->topic;
            printf("\n## %s\n", examples_title(topic));
        }
        print_exhibit(example, &arena);
    }
    arena_release(&arena);
}

static bool print_examples(void (*print)(const struct vec *examples), struct err *err)
{
    struct arena arena;
    struct vec examples;
    arena_init(&arena);
    examples_read(&examples, &arena);
    examples_sort_by_topic(&examples);
    print(&examples);
    const bool has_any = examples.count > 0;
    vec_release(&examples);
    arena_release(&arena);
    return has_any || err_input(err, MISTAKE_NO_MATCH, "no example scenarios were found");
}

static bool print_scenarios(struct err *err)
{
    return print_examples(print_list, err);
}

static bool print_gallery(struct err *err)
{
    return print_examples(print_exhibits, err);
}

/* ------------------------------------------------------------------------------- system calls */

static bool print_system_calls(struct err *err)
{
    if (!catalog_check_built(model_process.name, err)) {
        return false;
    }
    models_print_system_calls(stdout);
    return true;
}

static bool print_errors(struct err *)
{
    static const struct {
        const char *id; /* NULL: `text` is a heading */
        const char *text;
    } rows[] = {
#define MISTAKE_GROUP(title)       {NULL, (title)},
#define MISTAKE(name, id, meaning) {(id), (meaning)},
#include "sim/base/mistakes.def"
    };
    printf("Each error and warning has an identifier. Messages may change between releases, but an "
           "identifier is never removed or renamed. `squall check --format json` and other JSON "
           "output list the messages in the array `diagnostics`, with at most 20 errors and 20 "
           "warnings per scenario.\n\n"
           "| Member | Value |\n|---|---|\n"
           "| `severity` | `error` or `warning` |\n"
           "| `id` | One of the identifiers below |\n"
           "| `message` | The text that squall prints |\n"
           "| `file`, `line`, `column` | The location, counted from 1, or null |\n"
           "| `suggestion` | The name or value that was probably meant, or null |\n"
           "\nEvery command also writes this array to the file that the environment variable "
           "`SQUALL_DIAGNOSTICS` names, even if the command line is invalid. That JSON document "
           "has the members `format` (always 1), `status` (the exit status) and `diagnostics`.\n");
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        if (rows[i].id == NULL) {
            printf("\n## %s\n\n| Identifier | Meaning |\n|---|---|\n", rows[i].text);
        } else {
            printf("| `%s` | %s |\n", rows[i].id, rows[i].text);
        }
    }
    return true;
}

static bool print_compose_keys(struct err *)
{
    compose_keys_page(stdout);
    return true;
}

static bool print_kubernetes_keys(struct err *)
{
    kubernetes_keys_page(stdout);
    return true;
}

static bool print_kernel_settings(struct err *)
{
    kernel_settings_page(stdout);
    return true;
}

/* ------------------------------------------------------------------------------- the pages */

static const struct reference_page pages[] = {
    {"commands", "Commands", reference_commands},
    {"scenario", "Scenario format", print_keys},
    {"models", "Models", print_models},
    {"checks", "Checks, metrics, faults and workloads", print_checks},
    {"scenarios", "Example scenarios", print_scenarios},
    {"gallery", "Gallery of examples", print_gallery},
    {"compose-keys", "Compose keys", print_compose_keys},
    {"kubernetes-keys", "Kubernetes kinds and fields", print_kubernetes_keys},
    {"kernel-settings", "Kernel settings", print_kernel_settings},
    {"doubts", "Kinds of doubt", doubts_print_page},
    {"errors", "Error identifiers", print_errors},
    {"system-calls", "System calls", print_system_calls},
};

const struct reference_page *reference_page_at(uint32_t index)
{
    return index < ARRAY_COUNT(pages) ? &pages[index] : NULL;
}

bool reference_print(const char *name, struct err *err)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(pages); i++) {
        if (strcmp(pages[i].name, name) == 0) {
            printf("# %s\n\n*This page is generated by `make docs` (`squall explain --page %s`). "
                   "Do not edit it.*\n\n",
                   pages[i].title, name);
            return pages[i].print(err);
        }
    }
    return err_input(err, MISTAKE_UNKNOWN_VALUE,
                     "unknown page '%.200s'; `squall list pages` lists the pages", name);
}
