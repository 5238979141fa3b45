/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An identifier is a word with a digit. Requests that differ only in identifiers are the same step
 * of a program. The scene shows each step once before the fault, during it, and after it, so that
 * polling does not displace the rest. It also follows rare identifiers through the run, because a
 * retry or a redelivery can come much later. */
#include "sim/worker/story/scene.h"

#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/host/program/recurring.h"
#include "sim/worker/story/message_text.h"
#include "sim/worker/story/request_path.h"
#include "sim/worker/trace_format.h"

#include <ctype.h>
#include <string.h>

#define CUT_OFF_MAX    3
#define BEFORE_MAX     6
#define DURING_MAX     5
#define AFTER_MAX      5
#define HOPS_MAX       6
#define INSTEAD_MAX    3
#define TRAIL_MAX      14 /* requests that are shown for their identifiers */
#define RARE_MAX       24 /* requests that mention an identifier */
#define NODE_LINES_MAX 2  /* of one node's output, on each side of the fault */
#define LINES_MAX      4  /* of all nodes */
#define NEAR_NS        (2 * NS_PER_S)

static const struct exchange *at(const struct scene *scene, uint32_t index)
{
    return exchanges_at(scene->exchanges, index);
}

static uint32_t total(const struct scene *scene)
{
    return scene->exchanges->items.count;
}

static bool has(const struct scene *scene, const struct node_set *nodes, uint32_t who)
{
    return who < scene->exchanges->world->node_count && node_set_has(nodes, who);
}

static bool touches(const struct scene *scene, const struct node_set *nodes,
                    const struct exchange *exchange)
{
    return has(scene, nodes, exchange->caller) || has(scene, nodes, exchange->callee);
}

static bool is_telling(const struct exchange *exchange)
{
    return !exchange->is_connection || exchange_has_failed(exchange);
}

static bool is_chosen(const struct scene *scene, uint32_t index)
{
    uint32_t i = 0;
    while (i < scene->count && scene->items[i] != index) {
        i++;
    }
    return i < scene->count;
}

static void add(struct scene *scene, uint32_t index)
{
    if (!is_chosen(scene, index) && scene->count < SCENE_EXCHANGES_MAX) {
        scene->items[scene->count++] = index;
    }
}

/* --------------------------------------------------------------------------------- identifiers */

/* Moves to the next word, and returns its length. 0: there is none. */
static size_t find_word(const char **text)
{
    size_t length = 0;
    while (**text != '\0' && !isalnum((unsigned char)**text)) {
        (*text)++;
    }
    while (isalnum((unsigned char)(*text)[length])) {
        length++;
    }
    return length;
}

static bool is_identifier(const char *word, size_t length)
{
    return strcspn(word, "0123456789") < length;
}

static bool mentions(const struct exchange *exchange, const char *word)
{
    return message_text_has_word(exchange->request, word) ||
           message_text_has_word(exchange->response, word);
}

static bool is_about_scene(const struct scene *scene, const char *text)
{
    uint32_t i = 0;
    while (i < scene->word_count && !message_text_has_word(text, scene->words[i])) {
        i++;
    }
    return i < scene->word_count;
}

/* A count or an amount can equal an unrelated identifier, so the scene must already mention it. */
static bool is_worth_following(const struct scene *scene, const char *word)
{
    bool is_shown = node_set_is_empty(&scene->targets);
    uint32_t count = 0;
    for (uint32_t i = 0; i < scene->count; i++) {
        is_shown = is_shown || mentions(at(scene, scene->items[i]), word);
    }
    for (uint32_t i = 0; i < total(scene) && count <= RARE_MAX; i++) {
        const struct exchange *exchange = at(scene, i);
        if (mentions(exchange, word)) {
            count++;
            is_shown = is_shown ||
                       (exchange->end_ns >= scene->start_ns && exchange->start_ns <= scene->end_ns);
        }
    }
    return is_shown && count > 0 && count <= RARE_MAX && !is_about_scene(scene, word);
}

static void take_words(struct scene *scene, const char *text)
{
    for (size_t length; scene->word_count < SCENE_WORDS_MAX && (length = find_word(&text)) > 0;
         text += length) {
        char *word = scene->words[scene->word_count];
        (void)snprintf(word, SCENE_WORD_SIZE, "%.*s", (int)length, text);
        if (is_identifier(text, length) && is_worth_following(scene, word)) {
            scene->word_count++;
        }
    }
}

/* Each identifier gets all its requests before the next one gets any. */
static void add_trails(struct scene *scene)
{
    take_words(scene, scene->complaint);
    for (uint32_t i = 0; i < scene->count && i < CUT_OFF_MAX && scene->word_count == 0; i++) {
        take_words(scene, at(scene, scene->items[i])->request);
    }
    const uint32_t limit = scene->count + TRAIL_MAX;
    for (uint32_t k = 0; k < scene->word_count; k++) {
        for (uint32_t i = 0; i < total(scene) && scene->count < limit; i++) {
            if (mentions(at(scene, i), scene->words[k])) {
                add(scene, i);
            }
        }
    }
}

/* --------------------------------------------------------------------------------------- steps */

static uint64_t hash_words(uint64_t hash, const char *text)
{
    for (size_t length; (length = find_word(&text)) > 0; text += length) {
        hash = is_identifier(text, length) ? hash : hash_mix(hash, hash_bytes(text, length));
    }
    return hash;
}

static uint64_t hop_of(const struct exchange *exchange)
{
    return (uint64_t)exchange->caller << 32 | exchange->callee;
}

static uint64_t step_of(const struct exchange *exchange)
{
    return hash_words(hash_words(hash_mix(hop_of(exchange), exchange->result), exchange->request),
                      exchange->response);
}

/* A walk through the exchanges of some nodes, which adds the first one with each key. */
struct walk {
    uint32_t first;
    bool is_backward; /* it starts before `first` */
    int64_t limit_ns;
    const struct node_set *nodes;
    uint64_t (*key_of)(const struct exchange *exchange);
    uint32_t count_max;
};

static void add_distinct(struct scene *scene, struct walk walk)
{
    struct map seen;
    map_init(&seen);
    for (uint32_t i = walk.first - walk.is_backward;
         i < total(scene) && seen.count < walk.count_max; i = walk.is_backward ? i - 1 : i + 1) {
        const struct exchange *exchange = at(scene, i);
        if (walk.is_backward ? exchange->start_ns < walk.limit_ns
                             : exchange->start_ns > walk.limit_ns) {
            break;
        }
        if (is_telling(exchange) && touches(scene, walk.nodes, exchange) &&
            map_find(&seen, walk.key_of(exchange)) == NULL) {
            map_put(&seen, walk.key_of(exchange), 0);
            add(scene, i);
        }
    }
    map_release(&seen);
}

/* NULL: the exchange is no attempt of a load. */
static const struct sq_operation *operation_of(const struct scene *scene,
                                               const struct exchange *exchange)
{
    return exchange->operation != EXCHANGE_NONE
               ? vec_at(&scene->exchanges->world->history.operations, exchange->operation)
               : NULL;
}

/* An attempt stays open if its client has given up. */
static bool is_in_flight(const struct scene *scene, const struct exchange *exchange)
{
    const struct sq_operation *operation = operation_of(scene, exchange);
    return exchange->order < scene->order && exchange->end_order >= scene->order &&
           is_telling(exchange) && touches(scene, &scene->targets, exchange) &&
           (operation == NULL || operation->completed >= scene->start_ns);
}

/* Follows the first request of a load that fails or is repeated during the fault. */
static void add_troubled(struct scene *scene)
{
    struct request_path path = {.exchanges = scene->exchanges};
    for (uint32_t i = 0; i < total(scene) && path.count == 0; i++) {
        const struct sq_operation *operation = operation_of(scene, at(scene, i));
        if (operation != NULL && operation->completed >= scene->start_ns &&
            operation->invoked <= scene->end_ns &&
            (operation->attempts > 1 || !sq_is_answered(operation))) {
            request_path_add_operation(&path, at(scene, i)->operation);
        }
    }
    for (uint32_t i = 0; i < path.count && scene->count < TRAIL_MAX; i++) {
        if (is_telling(at(scene, path.items[i]))) {
            add(scene, path.items[i]);
        }
    }
}

/* The actors are the targets, and the callers of those that make no calls themselves. */
static void find_actors(struct scene *scene)
{
    const uint32_t node_count = scene->exchanges->world->node_count;
    struct node_set servers = scene->targets;
    scene->actors = scene->targets;
    for (uint32_t i = 0; i < total(scene); i++) {
        if (at(scene, i)->caller < node_count && at(scene, i)->start_ns <= scene->end_ns) {
            node_set_add(&scene->callers, at(scene, i)->caller);
        }
    }
    node_set_take(&servers, &scene->callers);
    for (uint32_t i = 0; i < total(scene); i++) {
        const struct exchange *exchange = at(scene, i);
        if (exchange->caller < node_count && exchange->start_ns <= scene->end_ns &&
            has(scene, &servers, exchange->callee)) {
            node_set_add(&scene->actors, exchange->caller);
        }
    }
}

/* Another member of an actor's group may take over its work. */
static struct node_set peers_of(const struct scene *scene)
{
    const struct world *world = scene->exchanges->world;
    struct node_set peers = {{0}};
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct spec_group *group = world->nodes[i].group;
        const struct node_set members = node_set_range(group->first, group->count);
        if (node_set_has(&scene->actors, i)) {
            node_set_join(&peers, &members);
        }
    }
    return peers;
}

static uint32_t first_during(const struct scene *scene)
{
    uint32_t index = 0;
    while (index < total(scene) && at(scene, index)->order < scene->order) {
        index++;
    }
    return index;
}

void scene_choose(struct scene *scene)
{
    const struct node_set all = node_set_range(0, scene->exchanges->world->node_count);
    const uint32_t during = first_during(scene);
    uint32_t after = during;
    while (after < total(scene) && at(scene, after)->start_ns < scene->end_ns) {
        after++;
    }
    add_troubled(scene);
    for (uint32_t i = during, count = 0; i-- > 0 && count < CUT_OFF_MAX;) {
        if (is_in_flight(scene, at(scene, i))) {
            count++;
            add(scene, i);
        }
    }
    find_actors(scene);
    const struct node_set peers = peers_of(scene);
    const struct node_set *actors = &scene->actors;
    add_distinct(scene, (struct walk){during, true, 0, actors, step_of, BEFORE_MAX});
    add_distinct(scene,
                 (struct walk){during, false, scene->end_ns - 1, &peers, step_of, DURING_MAX});
    /* The end of the run cuts off requests too. */
    const int64_t until_ns =
        min_i64(scene->end_ns + NEAR_NS, scene->exchanges->world->limit_ns - 1);
    add_distinct(scene, (struct walk){after, false, until_ns, actors, step_of, AFTER_MAX});
    add_distinct(scene, (struct walk){during, true, 0, &all, hop_of, HOPS_MAX});
    add_trails(scene);
}

/* --------------------------------------------------------------------------------------- story */

/* Adds the lines that are nearest to the fault on one side, and those with an identifier. */
static void write_output(const struct scene *scene, bool is_before, struct story *story)
{
    const struct story *output = scene->output;
    uint8_t counts[NODE_SET_MAX] = {0};
    uint32_t near_count = 0;
    uint32_t named_count = 0;
    for (uint32_t i = 0; i < output->events.count; i++) {
        const struct story_event *line =
            story_at(output, is_before ? output->events.count - 1 - i : i);
        const bool is_near = node_set_has(&scene->actors, line->who) &&
                             line->start_ns >= scene->start_ns - NEAR_NS &&
                             line->start_ns <= scene->end_ns + NEAR_NS &&
                             counts[line->who] < NODE_LINES_MAX && near_count < LINES_MAX;
        const bool is_named = named_count < LINES_MAX && node_set_has(&scene->callers, line->who) &&
                              is_about_scene(scene, story_text(output, line));
        if ((line->start_order < scene->order) == is_before && (is_near || is_named)) {
            counts[line->who]++;
            near_count += is_near;
            named_count += !is_near;
            struct story_event own = *line;
            const char *text = story_text(output, line);
            own.relevance = is_named || recurring_is_error(text) ? STORY_CONTEXT : STORY_DETAIL;
            story_pin(story, &own, text);
        }
    }
}

/* A scene that follows identifiers has all steps of their requests, so other requests add little.
 */
static enum story_relevance relevance_of(const struct scene *scene, const struct exchange *exchange)
{
    return scene->word_count == 0 || is_in_flight(scene, exchange) ||
                   is_about_scene(scene, exchange->request) ||
                   is_about_scene(scene, exchange->response)
               ? STORY_CONTEXT
               : STORY_DETAIL;
}

void scene_write(const struct scene *scene, struct story *story)
{
    struct text words;
    text_init(&words);
    write_output(scene, true, story);
    write_output(scene, false, story);
    for (uint32_t i = 0, shown = 0; shown < scene->count; i++) {
        const struct exchange *exchange = at(scene, i);
        if (!is_chosen(scene, i)) {
            story->left_out[STORY_MESSAGE] += shown > 0 && is_telling(exchange);
            continue;
        }
        shown++;
        text_clear(&words);
        text_add(&words, is_in_flight(scene, exchange) ? "[in flight at the fault] " : "");
        request_path_describe(scene->exchanges, i, &words);
        request_path_pin(exchange, text_of(&words), story);
        story_at(story, story->events.count - 1)->relevance = relevance_of(scene, exchange);
    }
    text_release(&words);
}

/* The first call of an actor from this index on. */
static uint32_t find_call(const struct scene *scene, const struct exchanges *exchanges,
                          uint32_t index)
{
    while (index < exchanges->items.count &&
           (exchanges_at(exchanges, index)->is_connection ||
            !has(scene, &scene->actors, exchanges_at(exchanges, index)->caller))) {
        index++;
    }
    return index;
}

static bool is_same(const struct exchange *one, const struct exchange *other)
{
    return hop_of(one) == hop_of(other) && one->result == other->result &&
           strcmp(one->request, other->request) == 0;
}

void scene_explain_instead(const struct scene *scene, const struct exchanges *instead,
                           struct text *out)
{
    const struct world *world = scene->exchanges->world;
    uint32_t own = find_call(scene, scene->exchanges, first_during(scene));
    uint32_t count = 0;
    for (uint32_t i = 0;
         count < INSTEAD_MAX && (i = find_call(scene, instead, i)) < instead->items.count; i++) {
        const struct exchange *exchange = exchanges_at(instead, i);
        if (count == 0 && own < total(scene) && is_same(exchange, at(scene, own))) {
            own = find_call(scene, scene->exchanges, own + 1);
            continue;
        }
        text_printf(out, "%s%s > %s: ",
                    count++ == 0 ? "Without the guilty fault, the requests continue as follows:\n"
                                 : "",
                    trace_who(world, exchange->caller), trace_who(world, exchange->callee));
        request_path_describe(instead, i, out);
        text_add(out, "\n");
    }
}
