/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks model options against the scenario. For example, a quorum cannot exceed the replica count,
 * and a group to call must be a target of the calling group's clients. The schema cannot express
 * this, so it is checked once all groups are known.
 *
 * All these checks are demands (diag_demand). */
#include "sim/input/option.h"

#include "sim/base/base.h"
#include "sim/base/host_view.h"
#include "sim/base/placeholder.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/input/build/build_lifecycle.h"
#include "sim/input/build/build_pod.h"
#include "sim/input/build/build_program.h"
#include "sim/spec/node_names.h"
#include "sim/spec/program.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct schema_key option_key(const struct sq_option *option)
{
    static const enum schema_type types[] = {
        [SQ_OPTION_DURATION] = SCHEMA_DURATION, [SQ_OPTION_COUNT] = SCHEMA_COUNT,
        [SQ_OPTION_SIZE] = SCHEMA_SIZE,         [SQ_OPTION_PERCENT] = SCHEMA_PERCENT,
        [SQ_OPTION_BOOLEAN] = SCHEMA_BOOLEAN,   [SQ_OPTION_CHOICE] = SCHEMA_CHOICE,
        [SQ_OPTION_TEXT] = SCHEMA_TEXT,         [SQ_OPTION_GROUP] = SCHEMA_TEXT,
        [SQ_OPTION_RATE] = SCHEMA_RATE,         [SQ_OPTION_LIST] = SCHEMA_TEXT,
        [SQ_OPTION_MAP] = SCHEMA_TEXT,
    };
    ASSERT((size_t)option->type < ARRAY_COUNT(types));
    return (struct schema_key){.name = option->name,
                               .form = option->type == SQ_OPTION_LIST  ? SCHEMA_LIST
                                       : option->type == SQ_OPTION_MAP ? SCHEMA_MAP_OF_LISTS
                                                                       : SCHEMA_ONE,
                               .type = types[option->type],
                               .initial = option->initial,
                               .choices = option->choices,
                               .is_required = option->initial == NULL,
                               .description = option->description};
}

struct schema_key option_documented_key(const struct sq_model *model, uint32_t index)
{
    return model->options == spec_program_options ? build_program_key(index)
                                                  : option_key(&model->options[index]);
}

struct schema_object option_object(const struct sq_model *model, struct arena *arena)
{
    struct schema_key *keys = arena_alloc_array(arena, model->option_count, sizeof(*keys));
    for (uint32_t index = 0; index < model->option_count; index++) {
        keys[index] = option_key(&model->options[index]);
    }
    return (struct schema_object){
        .name = model->name, .keys = keys, .key_count = model->option_count};
}

/* The state for concatenating the values of a list or map. */
struct joining {
    struct text *joined;
    const char *folder; /* the scenario's directory, or NULL */
    struct arena *arena;
    int64_t count;
};

const char *option_resolve_file(const char *folder, const char *text, struct arena *arena)
{
    char joined[PATH_MAX];
    char path[PATH_MAX];
    const bool is_beside = strncmp(text, "./", 2) == 0 || strncmp(text, "../", 3) == 0;
    return is_beside && folder != NULL &&
                   snprintf(joined, PATH_MAX, "%s/%s", folder, text) < PATH_MAX &&
                   host_view_realpath(joined, path) != NULL
               ? arena_strdup(arena, path)
               : text;
}

/* Appends a scalar or a list's items, after the name if there is one. */
static void join(struct joining *joining, const struct yaml_node *name,
                 const struct yaml_node *node)
{
    const uint32_t items = node->kind == YAML_SCALAR ? 1 : node->count;
    struct text *joined = joining->joined;
    for (uint32_t i = 0; i < items; i++) {
        const char *text = option_resolve_file(
            joining->folder, node->kind == YAML_SCALAR ? node->text : node->items[i]->text,
            joining->arena);
        if (name != NULL) {
            text_add_bytes(joined, name->text, strlen(name->text) + 1);
        }
        text_add_bytes(joined, text, strlen(text) + 1);
        joining->count += name != NULL ? 2 : 1;
    }
}

bool option_has_image(const struct yaml_node *options)
{
    const struct yaml_node *image =
        options != NULL && options->kind == YAML_MAPPING ? yaml_find(options, "image") : NULL;
    return image != NULL && image->kind == YAML_SCALAR && image->text[0] != '\0';
}

bool option_is_in_container(const struct yaml_node *options, const char *name)
{
    for (uint32_t i = 0; i < SPEC_PROGRAM_OPTIONS; i++) {
        if ((spec_program_fields[i].traits & SPEC_IN_CONTAINER) != 0 &&
            strcmp(name, spec_program_options[i].name) == 0) {
            return option_has_image(options);
        }
    }
    return false;
}

bool option_read(const struct sq_option *option, const struct yaml_node *node, const char *folder,
                 struct arena *arena, struct sq_value *value)
{
    const struct schema_key key = option_key(option);
    struct text joined;
    *value = (struct sq_value){.text = node->text};
    if (key.form == SCHEMA_ONE) {
        return schema_read(&key, node->text, &value->number, NULL);
    }
    text_init(&joined);
    struct joining joining = {.joined = &joined, .folder = folder, .arena = arena};
    for (uint32_t i = 0; node->kind == YAML_MAPPING && i < node->count; i++) {
        join(&joining, node->keys[i], node->items[i]);
    }
    if (node->kind != YAML_MAPPING) {
        join(&joining, NULL, node);
    }
    char *text = arena_alloc(arena, joined.length + 1);
    memcpy(text, text_of(&joined), joined.length + 1);
    value->text = text;
    value->number = joining.count;
    text_release(&joined);
    return true;
}

/* The group option that is being checked. */
struct subject {
    struct build *build;
    struct view view; /* all options of the group */
    const struct spec_group *group;
    uint32_t option;
};

/* ------------------------------------------------------------------------------- ranges */

struct limit {
    int64_t value;
    const char *of; /* the limit's source, for messages; NULL: the range gives a literal value */
};

/* Returns the node count of a group or of its copies, or 0 if no group has this name. */
static uint32_t size_of(const struct build *build, const char *name)
{
    const struct build_entry groups = build_named_groups(build, name);
    return groups.count > 0 ? groups.count * build->spec->groups[groups.first].count : 0;
}

/* Evaluates one end of a range. Returns false if that end is open. */
static bool read_limit(const struct subject *subject, const char *text, struct limit *limit)
{
    const struct spec_group *group = subject->group;
    const struct sq_model *model = group->model;
    const struct schema_key key = option_key(&model->options[subject->option]);
    *limit = (struct limit){0};
    if (strcmp(text, "nodes") == 0) {
        *limit = (struct limit){group->count, "the number of nodes"};
        return true;
    }
    for (uint32_t index = 0; index < model->option_count; index++) {
        const struct sq_option *other = &model->options[index];
        if (strcmp(other->name, text) == 0) {
            const bool is_group = other->type == SQ_OPTION_GROUP;
            const struct sq_value *value = &group->options[index];
            limit->value = is_group ? size_of(subject->build, value->text) : value->number;
            limit->of = arena_printf(subject->build->arena,
                                     is_group ? "the number of nodes in '%s'" : "'%s'",
                                     is_group ? value->text : other->name);
            return limit->value != 0;
        }
    }
    return *text != '\0' && schema_read(&key, text, &limit->value, NULL);
}

/* For a literal limit, the option's description gives the reason. */
static const char *reason(const struct subject *subject, const struct limit *limit)
{
    const char *text = subject->group->model->options[subject->option].description;
    return limit->of != NULL || text == NULL || *text == '\0'
               ? ""
               : arena_printf(subject->build->arena, " (%s)", text);
}

static void complain(const struct subject *subject, const struct limit *limit, const char *why,
                     const char *advice, int64_t value)
{
    const struct sq_option *option = &subject->group->model->options[subject->option];
    const enum units_family family = option->type == SQ_OPTION_DURATION ? UNITS_DURATION
                                     : option->type == SQ_OPTION_SIZE   ? UNITS_SIZE
                                     : option->type == SQ_OPTION_RATE   ? UNITS_RATE
                                                                        : UNITS_COUNT;
    char number[64];
    build_report(subject->build, subject->view, option->name, diag_demand, MISTAKE_INVALID_OPTION,
                 "%s: '%s' is %s%s: write %s '%s'%s", option->name,
                 subject->group->options[subject->option].text, why,
                 limit->of == NULL ? "" : limit->of, advice,
                 units_format(family, value, number, sizeof(number)), reason(subject, limit));
}

/* A range is "FROM..TO" or "FROM..<TO". Either end may be missing. */
static void check_range(const struct subject *subject, char *range)
{
    const int64_t number = subject->group->options[subject->option].number;
    char *dots = strstr(range, "..");
    ASSERT(dots != NULL);
    const bool is_open = dots[2] == '<';
    *dots = '\0';
    struct limit limit;
    if (read_limit(subject, range, &limit) && number < limit.value) {
        limit.of = NULL;
        complain(subject, &limit, "too small", "at least", limit.value);
    }
    if (read_limit(subject, dots + (is_open ? 3 : 2), &limit) &&
        number >= limit.value + (is_open ? 0 : 1)) {
        complain(subject, &limit,
                 limit.of == NULL ? "too large"
                 : is_open        ? "not less than "
                                  : "more than ",
                 is_open ? "for example" : "at most", is_open ? limit.value / 2 : limit.value);
    }
}

static void check_ranges(const struct subject *subject)
{
    const struct sq_option *option = &subject->group->model->options[subject->option];
    const char *ranges = option->type == SQ_OPTION_CHOICE ? NULL : option->choices;
    while (ranges != NULL) {
        const char *bar = strchr(ranges, '|');
        const size_t length = bar == NULL ? strlen(ranges) : (size_t)(bar - ranges);
        check_range(subject, arena_strndup(subject->build->arena, ranges, length));
        ranges = bar == NULL ? NULL : bar + 1;
    }
}

/* ------------------------------------------------------------------------------- groups */

/* Reports an option that names a group to call, if its own group has no client for that
 * target. */
static void check_target(const struct subject *subject)
{
    struct build *build = subject->build;
    const struct spec_group *group = subject->group;
    const char *name = group->model->options[subject->option].name;
    const char *target = group->options[subject->option].text;
    const char **names = arena_alloc_array(build->arena, group->client_count + 1, sizeof(*names));
    bool has_client = false;
    for (uint32_t index = 0; index < group->client_count; index++) {
        names[index] = group->clients[index].target;
        has_client = has_client || strcmp(names[index], target) == 0;
    }
    const char *nearest = text_nearest(target, names, group->client_count);
    nearest = nearest == NULL && group->client_count == 1 ? names[0] : nearest;
    if (has_client || (*target == '\0' && nearest == NULL)) {
        return;
    }
    if (*target == '\0') {
        build_report(build, subject->view, name, diag_demand, MISTAKE_UNCALLED_GROUP,
                     "%s: '%s' has a client for '%s' but never calls it: write 'options: {%s: %s}'",
                     name, group->name, nearest, name, nearest);
    } else if (nearest != NULL) {
        build_report(build, subject->view, name, diag_demand,
                     err_suggest(MISTAKE_MISSING_CLIENT, nearest),
                     "%s: '%s' has no client for '%s'; did you mean '%s'?", name, group->name,
                     target, nearest);
    } else {
        build_report(build, subject->view, name, diag_demand, MISTAKE_MISSING_CLIENT,
                     "%s: '%s' has no client for '%s'%s", name, group->name, target,
                     size_of(build, target) == 0 ? ", which is not a group" : "");
    }
}

/* ------------------------------------------------------------------------------- queues */

/* Returns a group's option, or NULL if the model has no option of this name. */
static const struct sq_value *find_option(const struct spec_group *group, const char *name)
{
    uint32_t index = 0;
    while (index < group->model->option_count &&
           strcmp(group->model->options[index].name, name) != 0) {
        index++;
    }
    return index < group->model->option_count ? &group->options[index] : NULL;
}

static bool has_text(const struct spec_group *group, const char *name, const char *text)
{
    const struct sq_value *value = find_option(group, name);
    return value != NULL && value->text != NULL && strcmp(value->text, text) == 0;
}

static int64_t number_of(const struct spec_group *group, const char *name)
{
    const struct sq_value *value = find_option(group, name);
    return value != NULL ? value->number : 0;
}

/* Returns true if requests in service can occupy all CPUs. New requests then wait for a CPU
 * before the model sees them, so the model's queue stays empty under any load. */
static bool is_queue_bypassed(const struct spec_group *group)
{
    return has_text(group, "uses", "processor") && number_of(group, "holdTime") == 0 &&
           (group->host.per_message_ns > 0 || group->host.per_byte_ps > 0) &&
           has_text(group, "target", "") && number_of(group, "servers") >= group->host.cores;
}

/* Checks an option that configures the queue. `size` names the option with the number of
 * requests. */
static void check_queue(const struct subject *subject, const char *name)
{
    static const struct {
        const char *name;
        const char *size;
    } heeding[] = {{"queueLimit", "queueLimit"}, {"shedFrom", "shedFrom"}, {"limiter", "limit"}};
    const struct spec_group *group = subject->group;
    const int64_t servers = number_of(group, "servers");
    uint32_t index = 0;
    while (index < ARRAY_COUNT(heeding) && strcmp(heeding[index].name, name) != 0) {
        index++;
    }
    if (index < ARRAY_COUNT(heeding) && is_queue_bypassed(group) &&
        number_of(group, heeding[index].size) >= servers) {
        build_report(
            subject->build, subject->view, name, diag_demand, MISTAKE_TOO_FEW_CORES,
            "%s: requests in service occupy every core, so new requests wait for a CPU instead of "
            "in the server's queue: write 'host: {cores: %lld}' or 'uses: time'",
            name, (long long)servers + 1);
    }
}

/* ------------------------------------------------------------------------------- effects */

/* Reports an option that has no effect because another option is off by default. */
static void check_switch(const struct subject *subject, const char *name)
{
    static const struct {
        const char *name;
        const char *other;
        const char *off;
        const char *on;
    } switches[] = {
        {"burst", "rate", "0/s", "100/s"},
        {"ratePerClient", "rate", "0/s", "100/s"},
        {"shedFrom", "shedUntil", "0", "200"},
        {"shedLaw", "shedUntil", "0", "200"},
        {"retryAfter", "pushback", "none", "wait"},
        {"checkpointInterval", "checkpointers", "0", "1"},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(switches); i++) {
        if (strcmp(switches[i].name, name) == 0 &&
            has_text(subject->group, switches[i].other, switches[i].off)) {
            build_report(subject->build, subject->view, name, diag_demand, MISTAKE_NO_EFFECT,
                         "'%s' has no effect without '%s: %s'", name, switches[i].other,
                         switches[i].on);
        }
    }
}

/* The value is in normal form, but the model may spell its default in another way. */
static bool has_default(const struct subject *subject)
{
    const struct schema_key key = option_key(&subject->group->model->options[subject->option]);
    const struct sq_value *value = &subject->group->options[subject->option];
    int64_t number = 0;
    return key.initial != NULL &&
           (strcmp(value->text, key.initial) == 0 ||
            (key.type != SCHEMA_TEXT && schema_read(&key, key.initial, &number, NULL) &&
             number == value->number));
}

/* Checks that an option with a non-default value can have an effect. */
static void check_effect(const struct subject *subject)
{
    const struct sq_option *option = &subject->group->model->options[subject->option];
    if (has_default(subject)) {
        return;
    }
    struct diag *diag = subject->build->diag;
    struct diag_thing *outer = diag_begin(diag, view_node(subject->view, option->name)->place);
    check_switch(subject, option->name);
    check_queue(subject, option->name);
    diag_end(diag, outer);
}

/* -------------------------------------------------------------------------------- files */

/* Without an image, the names of the option `files` are relative to the node's directory. */
static void check_file_names(const struct subject *subject)
{
    struct build *build = subject->build;
    const struct sq_option *option = &subject->group->model->options[subject->option];
    const struct yaml_node *files = view_node(subject->view, option->name);
    if (option->type != SQ_OPTION_MAP || strcmp(option->name, "files") != 0 || files == NULL ||
        files->kind != YAML_MAPPING || build->diag->ignores_demands) {
        return;
    }
    for (uint32_t i = 0; i < files->count; i++) {
        const struct yaml_node *name = files->keys[i];
        if (strstr(arena_printf(build->arena, "/%s/", name->text), "/../") != NULL) {
            diag_error(
                build->diag, name->place, 1, MISTAKE_INVALID_OPTION,
                "files: '%s' could point outside the node's directory; write a name without '..'",
                name->text);
        } else if (name->text[0] == '/' && !option_has_image(subject->view.node)) {
            diag_warn(build->diag, name->place, 1, MISTAKE_INVALID_OPTION,
                      "files: the program cannot read '%s', because files are created in the "
                      "node's directory; write a relative name",
                      name->text);
        }
    }
}

/* The state of a client policy cannot be carried over to time 0 (sim/host/program/startup.c). */
static void check_ready(const struct subject *subject)
{
    struct build *build = subject->build;
    const struct spec_group *group = subject->group;
    const uint32_t option = subject->option;
    const char *name = group->model->options[option].name;
    if (group->program != NULL && group->client_count > 0 &&
        (option == SPEC_ROW_ready || option == SPEC_ROW_initial_copies) &&
        spec_program_has(group->program, option)) {
        build_complain(build, subject->view, name, MISTAKE_CONFLICTING_KEYS,
                       "a group with a 'client' policy boots at time 0 and cannot have '%s'; "
                       "remove '%s', and delay the load with 'start'",
                       name, name);
    }
}

/* ------------------------------------------------------------------------- placeholders */

/* Checks the scalars in and below `node`. The YAML parser limits the depth. */
static void check_placeholders_in(struct diag *diag, const char *option,
                                  const struct placeholder_scope *scope,
                                  const struct yaml_node *node)
{
    struct placeholder_report report = {0};
    struct text expanded;
    for (uint32_t i = 0; node->kind != YAML_SCALAR && i < node->count; i++) {
        if (node->kind == YAML_MAPPING) {
            check_placeholders_in(diag, option, scope, node->keys[i]);
        }
        check_placeholders_in(diag, option, scope, node->items[i]);
    }
    text_init(&expanded);
    placeholder_expand(node->kind == YAML_SCALAR ? node->text : "", scope, &expanded, &report);
    text_release(&expanded);
    if (report.error[0] != '\0') {
        diag_error(diag, node->place, 1, MISTAKE_INVALID_OPTION, "%s: %s", option, report.error);
    } else if (report.warning[0] != '\0') {
        diag_warn(diag, node->place, 1, MISTAKE_INVALID_OPTION, "%s: %s", option, report.warning);
    } else if (report.depends_on_node && strcmp(option, "setup") == 0) {
        diag_error(diag, node->place, 1, MISTAKE_INVALID_OPTION,
                   "setup: this placeholder differs between nodes, but setup runs once for all "
                   "nodes; move the step to 'command' or 'files'");
    }
}

void option_check_placeholders(struct build *build, const struct spec_group *group, const char *key,
                               const struct yaml_node *node)
{
    const struct run_spec *spec = build->spec;
    if (node == NULL || build->diag->ignores_demands || build->catalog->is_program == NULL ||
        !build->catalog->is_program(group->model)) {
        return;
    }
    struct placeholder_scope scope = {.groups = spec_placeholder_groups(spec, build->arena),
                                      .group_count = spec->group_count};
    while (scope.group + 1 < spec->group_count &&
           spec->groups[scope.group + 1].first <= group->first) {
        scope.group++;
    }
    check_placeholders_in(build->diag, key, &scope, node);
}

void option_check_range(struct build *build, struct view view, const struct spec_group *group,
                        uint32_t option)
{
    const struct schema_object object = option_object(group->model, build->arena);
    check_ranges(
        &(struct subject){build, view_of(&object, view_node(view, "options")), group, option});
}

void option_check(struct build *build, struct view view, const struct spec_group *group)
{
    const struct sq_model *model = group->model;
    if (model == NULL || group->options == NULL || view_node(view, "options") == NULL) {
        return;
    }
    const struct schema_object object = option_object(model, build->arena);
    struct subject subject = {
        .build = build, .view = view_of(&object, view_node(view, "options")), .group = group};
    for (uint32_t index = 0; index < model->option_count; index++) {
        subject.option = index;
        if (group->options[index].text == NULL) {
            continue; /* a missing option was already reported */
        }
        check_ranges(&subject);
        check_effect(&subject);
        check_file_names(&subject);
        const char *name = model->options[index].name;
        option_check_placeholders(build, group, name, view_node(subject.view, name));
        check_ready(&subject);
        if (model->options[index].type == SQ_OPTION_GROUP) {
            check_target(&subject);
        }
    }
    build_check_lifecycle(build, subject.view, group);
    build_check_pod(build, view, subject.view, group);
}
