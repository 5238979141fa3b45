/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads regions: the locations of nodes and clients, and the latency between them. Measured
 * latencies belong in `network.links`. The default is twice the time of light in fibre along the
 * great circle. The factor is 1.8 in the median of 44 pairs of AWS regions, and 2.1 in Internet
 * measurements (Bozkurt et al., "Dissecting Latency in the Internet's Fiber Infrastructure",
 * 2018). */
#include "sim/input/build/build.h"

#include "sim/base/lookalike.h"
#include "sim/base/text.h"
#include "sim/input/build/cluster.h"
#include "sim/input/language.h"
#include "sim/spec/cluster.h"

#include <string.h>

#define REGIONS_MAX 64
#define DEGREE      INT64_C(1000000)

/* ------------------------------------------------------------------------------- the words */

static const struct schema_key region_keys[] = {
    {.name = "at",
     .form = SCHEMA_LIST,
     .type = SCHEMA_TEXT,
     .description = "Latitude and longitude in degrees. North and east are positive",
     .example = "[53.3, -6.3]"},
};
const struct schema_object region_object = OBJECT("region", region_keys);

/* ------------------------------------------------------------------------------- places */

/* Converts a text such as "-77.4" to millionths of a degree. */
static bool read_degrees(const char *text, int64_t limit, int64_t *millionths)
{
    char tidied[64];
    const char *at = lookalike_tidy(text, tidied, sizeof(tidied));
    const bool is_negative = *at == '-';
    int64_t unit = DEGREE;
    at += *at == '-' || *at == '+' ? 1 : 0;
    *millionths = 0;
    bool is_fine = *at >= '0' && *at <= '9';
    for (; *at >= '0' && *at <= '9' && *millionths <= limit; at++) {
        *millionths = *millionths * 10 + (*at - '0') * DEGREE;
    }
    at += *at == '.' ? 1 : 0;
    for (; *at >= '0' && *at <= '9'; at++) {
        unit /= 10;
        *millionths += (*at - '0') * unit;
    }
    is_fine = is_fine && *at == '\0' && *millionths <= limit;
    *millionths = is_negative ? -*millionths : *millionths;
    return is_fine;
}

/* Returns NULL if the coordinates are absent or invalid. */
static const struct globe_point *read_place(struct build *build, struct view region)
{
    if (!view_has(region, "at") || region.node->is_bad) {
        return NULL;
    }
    struct globe_point *place = arena_alloc(build->arena, sizeof(*place));
    if (view_count(region, "at") != 2 ||
        !read_degrees(view_item_text(region, "at", 0), 90 * DEGREE, &place->latitude) ||
        !read_degrees(view_item_text(region, "at", 1), 180 * DEGREE, &place->longitude)) {
        build_complain(build, region, "at", MISTAKE_INVALID_VALUE,
                       "expected a latitude from -90 to 90 and a longitude from -180 to 180: write "
                       "for example '[53.3, -6.3]'");
        return NULL;
    }
    return place;
}

int64_t build_region_floor(const struct build *build, uint32_t one, uint32_t other)
{
    const struct globe_point *from = build->places[one];
    const struct globe_point *to = build->places[other];
    return from == NULL || to == NULL ? 0 : globe_fibre_ns(globe_distance_m(from, to));
}

/* ------------------------------------------------------------------------------- names */

const char *build_region_name(const char *text)
{
    const char *equals = strchr(text, '=');
    return equals == NULL ? text : strncmp(text, "region=", 7) == 0 ? equals + 1 : NULL;
}

uint64_t build_region_bit(const struct run_spec *spec, const char *text)
{
    const char *name = build_region_name(text);
    for (uint32_t index = 0; name != NULL && index < spec->region_count; index++) {
        if (strcmp(spec->regions[index].name, name) == 0) {
            return UINT64_C(1) << index;
        }
    }
    return 0;
}

/* Returns a region's index, or UINT32_MAX after reporting an error at `node`. */
static uint32_t find_region(struct build *build, const struct yaml_node *node)
{
    const struct run_spec *spec = build->spec;
    const char *names[REGIONS_MAX];
    const uint64_t bit = build_region_bit(spec, node->text);
    if (bit != 0) {
        return (uint32_t)__builtin_ctzll(bit);
    }
    for (uint32_t index = 0; index < spec->region_count; index++) {
        names[index] = spec->regions[index].name;
    }
    const char *nearest = text_nearest(node->text, names, spec->region_count);
    diag_error(build->diag, node->place, node->width, err_suggest(MISTAKE_UNKNOWN_REGION, nearest),
               nearest != NULL           ? "unknown region '%s'; did you mean '%s'?"
               : spec->region_count == 0 ? "unknown region '%s': the scenario defines no 'regions'"
                                         : "unknown region '%s'",
               node->text, nearest);
    return UINT32_MAX;
}

uint32_t build_find_region(struct build *build, struct view view, const char *key)
{
    const struct yaml_node *node = view_node(view, key);
    return node == NULL || node->is_bad ? UINT32_MAX : find_region(build, node);
}

/* ------------------------------------------------------------------------------- nodes */

/* Distributes a group's nodes over the regions that it names, or else over all regions. Its
 * spares take turns, so that they move no member. */
static void place_group(struct build *build, struct view view, const struct spec_group *group)
{
    struct run_spec *spec = build->spec;
    const bool has_names = view_has(view, "region");
    const uint32_t count = has_names ? view_count(view, "region") : spec->region_count;
    const struct yaml_node *names = view_node(view, "region");
    sq_node node = group->first;
    uint32_t rest = group->count - group->spare_count;
    for (uint32_t index = 0; index < count; index++) {
        const uint32_t region = has_names ? find_region(build, names->items[index]) : index;
        const uint32_t open = count - index;
        const uint32_t share = (rest + open - 1) / open;
        for (uint32_t i = 0; i < share && region != UINT32_MAX; i++) {
            node_set_add(&spec->regions[region].nodes, node + i);
        }
        for (uint32_t i = index; i < group->spare_count && region != UINT32_MAX; i += count) {
            node_set_add(&spec->regions[region].nodes,
                         group->first + group->count - group->spare_count + i);
        }
        node += share;
        rest -= share;
    }
}

void build_regions(struct build *build)
{
    struct run_spec *spec = build->spec;
    const uint32_t count = view_count(build->root, "regions");
    if (count > REGIONS_MAX) {
        build_complain(build, build->root, "regions", MISTAKE_TOO_MANY, "more than %d regions",
                       REGIONS_MAX);
        return;
    }
    spec->regions = arena_alloc_array(build->arena, count + 1, sizeof(*spec->regions));
    spec->region_count = count;
    build->places = arena_alloc_array(build->arena, count + 1, sizeof(const struct globe_point *));
    for (uint32_t index = 0; index < count; index++) {
        spec->regions[index].name = view_node(build->root, "regions")->keys[index]->text;
        build->places[index] = read_place(build, view_item(build->root, "regions", index));
    }
    for (uint32_t index = 0; index < build->entry_count; index++) {
        const struct build_entry *entry = &build->entries[index];
        const bool is_placed = view_has(cluster_view_with(build, index, "region"), "region");
        for (uint32_t i = 0; i < entry->count; i++) {
            const struct spec_group *group = &spec->groups[entry->first + i];
            for (uint32_t part = 0; part < (is_placed ? spec_part_count(group) : 1); part++) {
                place_group(build, build_part_view(build, index, part),
                            is_placed ? spec_part(group, part) : group);
            }
        }
    }
}

/* ------------------------------------------------------------------------------- faults */

bool build_has_clients(const struct run_spec *spec, uint64_t regions)
{
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const uint32_t region = spec->loads[i].region;
        if (region > 0 && (regions >> (region - 1) & 1) != 0) {
            return true;
        }
    }
    return false;
}

bool build_meets_clients(const struct run_spec *spec, const struct spec_fault *fault)
{
    const uint64_t own = fault->selector.regions;
    return build_has_clients(spec, fault->has_target ? fault->target.regions : own != 0 ? ~own : 0);
}

void build_turn_round(const struct node_set *all, struct spec_fault *fault)
{
    static const enum spec_direction turned[] = {[SPEC_DIRECTION_BOTH] = SPEC_DIRECTION_BOTH,
                                                 [SPEC_DIRECTION_TO] = SPEC_DIRECTION_FROM,
                                                 [SPEC_DIRECTION_FROM] = SPEC_DIRECTION_TO};
    const struct spec_selector clients = fault->selector;
    if (!node_set_meets(&clients.nodes, all) && clients.regions != 0 &&
        fault->shape == SPEC_SHAPE_NONE) {
        fault->selector = fault->has_target ? fault->target
                                            : (struct spec_selector){.nodes = node_set_all(),
                                                                     .role = SQ_ROLE_NONE};
        fault->selector.regions = 0;
        fault->target = clients;
        fault->has_target = true;
        fault->mode = SPEC_MODE_ALL;
        fault->direction = turned[fault->direction];
    }
}
