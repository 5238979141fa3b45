/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The tables of program.def, and the operations that apply to every option. */
#include "sim/spec/program.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/spec/cluster.h"
#include "sim/spec/cpu_cost.h"
#include "sim/spec/program_pod.h"

/* "|first|second|...": the choices begin after the first bar. */
static const char protocol_names[] =
#define PROTOCOL(id, name, ...) "|" #name
#include "sim/spec/protocols.def"
    ;
#define PROTOCOL_CHOICES (&protocol_names[1])

const struct protocol_traits protocol_traits[] = {
#define PROTOCOL(id, name, port, repeats, roles, sockets, pods, coordinates)                       \
    {port, repeats, roles, sockets, pods, coordinates},
#include "sim/spec/protocols.def"
};
const uint32_t protocol_traits_count = ARRAY_COUNT(protocol_traits);

#define PLUGIN_TYPE(name, member, plugin) PLUGIN_##name = (plugin),
enum { SPEC_OPTION_TYPES(PLUGIN_TYPE) };

const struct sq_option spec_program_options[] = {
#define OPTION(type, member, name, initial, choices, traits, text)                                 \
    {name, (enum sq_option_type)PLUGIN_##type, initial, choices, text},
#include "sim/spec/program.def"
#define COST(id, name, text)                                                                       \
    {name, SQ_OPTION_DURATION, "0s", COST_##id == COST_START ? "0s..10m" : "0s..1s", text},
#include "sim/spec/program_cost.def"
};

const struct spec_program_field spec_program_fields[] = {
#define OPTION(type, member, name, initial, choices, traits, text)                                 \
    {SPEC_OPTION_##type, traits, offsetof(struct spec_program, member)},
#include "sim/spec/program.def"
#define COST(id, name, text)                                                                       \
    {SPEC_OPTION_DURATION, SPEC_RUN_ONLY, offsetof(struct spec_program, cost_ns[COST_##id])},
#include "sim/spec/program_cost.def"
};

/* The address of an option's member, in the one pointer that has its type. */
struct member {
    int64_t *duration; /* or a size */
    uint32_t *count;
    bool *flag;
    const char **word; /* it has no placeholders */
    const char **text;
    struct spec_texts *list; /* or the test of a health check */
    struct spec_health *health;
    struct spec_entries *map;
};

static struct member member_of(const struct spec_program *program, uint32_t option)
{
    const struct spec_program_field *field = &spec_program_fields[option];
    void *at = (char *)(uintptr_t)program + field->offset;
    const enum spec_option_type type = field->type;
    struct spec_health *health = type == SPEC_OPTION_HEALTH ? at : NULL;
    return (struct member){
        .duration = type == SPEC_OPTION_DURATION || type == SPEC_OPTION_SIZE ? at : NULL,
        .count = type == SPEC_OPTION_COUNT || type == SPEC_OPTION_CHOICE ? at : NULL,
        .flag = type == SPEC_OPTION_BOOLEAN ? at : NULL,
        .word = type == SPEC_OPTION_WORD || type == SPEC_OPTION_GROUP ? at : NULL,
        .text = type == SPEC_OPTION_TEXT ? at : NULL,
        .list = health != NULL             ? &health->test
                : type == SPEC_OPTION_LIST ? at
                                           : NULL,
        .health = health,
        .map = type >= SPEC_OPTION_MAP ? at : NULL,
    };
}

/* The single number of an option, or the length of its list or map. */
static int64_t number_of(struct member member)
{
    return member.duration != NULL ? *member.duration
           : member.count != NULL  ? *member.count
           : member.flag != NULL   ? *member.flag
           : member.health != NULL ? member.health->is_declared
           : member.list != NULL   ? member.list->count
           : member.map != NULL    ? member.map->count
                                   : 0;
}

/* The index-th text that may have placeholders. NULL: there are no more. */
static const char **text_at(struct member member, uint32_t index)
{
    if (member.map != NULL && index / 2 < member.map->count) {
        struct spec_entry *entry = &member.map->items[index / 2];
        return index % 2 == 0 ? &entry->name : &entry->text;
    }
    if (member.list != NULL && index < member.list->count) {
        return &member.list->items[index];
    }
    return index == 0 ? member.text : NULL;
}

static void set_single(struct member member, const char *text, int64_t number)
{
    if (member.duration != NULL) {
        *member.duration = number;
    } else if (member.count != NULL) {
        *member.count = (uint32_t)number;
    } else if (member.flag != NULL) {
        *member.flag = number != 0;
    } else {
        const char **place = member.word != NULL ? member.word : member.text;
        ASSERT(place != NULL);
        *place = text;
    }
}

static void clear(struct member member)
{
    if (member.health != NULL) {
        *member.health = (struct spec_health){0};
    } else if (member.list != NULL) {
        *member.list = (struct spec_texts){0};
    } else if (member.map != NULL) {
        *member.map = (struct spec_entries){0};
    } else {
        set_single(member, "", 0);
    }
}

/* Gives a list or map its own array, with room for further items. */
static void detach(struct member member, uint32_t room, struct arena *arena)
{
    if (member.list != NULL && member.list->count + room > 0) {
        const char **items =
            arena_alloc_array(arena, member.list->count + room + 1, sizeof(*items));
        for (uint32_t i = 0; i < member.list->count; i++) {
            items[i] = member.list->items[i];
        }
        member.list->items = items;
    } else if (member.map != NULL && member.map->count + room > 0) {
        struct spec_entry *items =
            arena_alloc_array(arena, member.map->count + room, sizeof(*items));
        for (uint32_t i = 0; i < member.map->count; i++) {
            items[i] = member.map->items[i];
        }
        member.map->items = items;
    }
}

const struct spec_program *spec_program_of(const struct spec_group *group)
{
    static thread_local struct spec_program empty;
    if (group->program == NULL && empty.image == NULL) {
        for (uint32_t i = 0; i < SPEC_PROGRAM_OPTIONS; i++) {
            clear(member_of(&empty, i));
        }
        empty.protocol = SPEC_PROTOCOL_NONE;
    }
    return group->program != NULL ? group->program : &empty;
}

int64_t spec_cost_ns(const struct spec_program *program, int cost)
{
    const int64_t ns = program->cost_ns[cost];
    return program->cpu_speed > 0 ? (int64_t)((__int128)ns * SPEC_SPEED_ONE / program->cpu_speed)
                                  : ns;
}

bool spec_measures_cpu(const struct run_spec *spec)
{
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        if (spec_program_of(at.part)->measures_cpu) {
            return true;
        }
    }
    return false;
}

bool spec_has_derived_costs(const struct run_spec *spec)
{
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        if (spec_program_of(at.part)->has_derived_costs) {
            return true;
        }
    }
    return false;
}

bool spec_has_cpu_costs(const struct spec_program *program)
{
    bool has_costs = program->measures_cpu;
    for (int cost = 0; cost < COST_COUNT; cost++) {
        has_costs = has_costs || program->cost_ns[cost] > 0;
    }
    return has_costs;
}

bool spec_charges_cpu(const struct run_spec *spec)
{
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        if (spec_has_cpu_costs(spec_program_of(at.part))) {
            return true;
        }
    }
    return false;
}

uint32_t spec_written_costs(const struct spec_group *group)
{
    uint32_t costs = group->host.written_costs;
    for (int cost = 0; cost < COST_COUNT && !spec_program_of(group)->has_derived_costs; cost++) {
        costs |= spec_program_of(group)->cost_ns[cost] > 0 ? cpu_cost_bit(cost) : 0;
    }
    return costs;
}

const char *spec_find_entry(struct spec_entries entries, const char *name)
{
    for (uint32_t i = 0; i < entries.count; i++) {
        if (strcmp(entries.items[i].name, name) == 0) {
            return entries.items[i].text;
        }
    }
    return NULL;
}

void spec_program_add(struct spec_program *program, uint32_t option, struct spec_entries values,
                      struct arena *arena)
{
    const struct member member = member_of(program, option);
    detach(member, values.count, arena);
    for (uint32_t i = 0; i < values.count; i++) {
        const struct spec_entry *value = &values.items[i];
        if (member.health != NULL && value->kind != SPEC_HEALTH_TEST) {
            member.health->numbers[value->kind] = value->number;
        } else if (member.list != NULL) {
            member.list->items[member.list->count++] = value->text;
        } else if (member.map != NULL) {
            member.map->items[member.map->count++] = *value;
        } else {
            set_single(member, value->text, value->number);
        }
    }
    if (member.health != NULL && values.count > 0) {
        member.health->is_declared = true;
    }
}

bool spec_program_has(const struct spec_program *program, uint32_t option)
{
    const struct member member = member_of(program, option);
    const char **text = member.word != NULL ? member.word : member.text;
    return text != NULL ? (*text)[0] != '\0' : number_of(member) != 0;
}

const char *spec_option_text(const struct spec_group *group, uint32_t option, uint32_t index)
{
    if (group->program != NULL) {
        const char **text = text_at(member_of(group->program, option), index);
        return text != NULL ? *text : NULL;
    }
    const enum sq_option_type type = group->model->options[option].type;
    const char *text = group->options[option].text;
    if ((type != SQ_OPTION_LIST && type != SQ_OPTION_MAP) ||
        index >= group->options[option].number) {
        return NULL;
    }
    for (; index > 0; index--) {
        text += strlen(text) + 1;
    }
    return text;
}

struct spec_program *spec_program_expand_in_pod(const struct spec_program *program,
                                                const struct placeholder_scope *scope,
                                                const struct placeholder_pod *pod,
                                                struct arena *arena)
{
    struct spec_program *copy = arena_memdup(arena, program, sizeof(*copy));
    struct placeholder_report report = {0}; /* the parser has reported malformed placeholders */
    struct text expanded;
    text_init(&expanded);
    for (uint32_t i = 0; i < SPEC_PROGRAM_OPTIONS; i++) {
        const struct member member = member_of(copy, i);
        const char **text = NULL;
        detach(member, 0, arena);
        for (uint32_t k = 0; (text = text_at(member, k)) != NULL; k++) {
            text_clear(&expanded);
            placeholder_expand_in_pod(*text, scope, pod, &expanded, &report);
            *text = arena_strdup(arena, text_of(&expanded));
        }
    }
    text_release(&expanded);
    return copy;
}

struct spec_program *spec_program_for_setup(const struct spec_program *program, struct arena *arena)
{
    const uint32_t unused = SPEC_RUN_ONLY | (program->setup.count > 0 ? SPEC_NOT_IN_SETUP : 0);
    struct spec_program *copy = arena_memdup(arena, program, sizeof(*copy));
    for (uint32_t i = 0; i < SPEC_PROGRAM_OPTIONS; i++) {
        if ((spec_program_fields[i].traits & unused) != 0) {
            clear(member_of(copy, i));
        }
    }
    copy->settle_ns = 0;
    copy->tolerates_healed_exits = false;
    copy->measures_cpu = false;
    return copy;
}

uint64_t spec_program_hash(const struct spec_program *program)
{
    uint64_t hash = 0;
    for (uint32_t i = 0; i < SPEC_PROGRAM_OPTIONS; i++) {
        const struct member member = member_of(program, i);
        const char **text = NULL;
        hash = hash_mix(hash, member.word != NULL ? hash_text(*member.word)
                                                  : (uint64_t)number_of(member));
        for (uint32_t k = 0; (text = text_at(member, k)) != NULL; k++) {
            hash = hash_mix(hash, hash_text(*text));
        }
        if (member.health != NULL) {
            const struct spec_health *health = member.health;
            hash = hash_mix(hash, hash_bytes(health->numbers, sizeof(health->numbers)));
        }
    }
    return hash;
}
