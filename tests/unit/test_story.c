/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The story of a real run and its output formats, read back by independent parsers. */
#include "tests/unit/planned.h"
#include "tests/unit/snapshot.h"

#include "analysis/story/moments.h"
#include "reports/story/write_story.h"
#include "sim/base/units.h"
#include "sim/run.h"
#include "sim/worker/story/recorder.h"

#include <sqlite3.h>
#include <stdlib.h>

static const char yaml[] =
    "squall: 2\n"
    "name: told\n"
    "time: {warmup: 100ms, limit: 3s}\n"
    "system: {model: primary-backup, nodes: 3}\n"
    "load: {writes: {rate: 40/s, workload: {updateProportion: 50%, recordCount: 3}}}\n"
    "faults:\n"
    "  - {name: blackout, kind: NodeChaos, action: power-loss, selector: {node: n1}, at: 1s, "
    "duration: "
    "500ms}\n"
    "  - {name: noise, kind: NetworkChaos, action: loss, loss: 20%, at: 500ms, duration: 1s}\n"
    "seeds: 1\n";

struct told {
    struct planned planned;
    struct world *world;
    struct story story;
    bool is_open;
};

/* Everything until then, or only what `focus` is about, of the scenario with an override. */
static void told_open_with(struct told *told, const char *set, const struct focus *focus,
                           int64_t until_ns)
{
    struct recorder recorder;
    const struct plan_options options = {.sets = &set, .set_count = set != NULL ? 1 : 0};
    *told = (struct told){.is_open = false};
    told->is_open = planned_open(&told->planned, yaml, &options, &planned_catalog);
    REQUIRE(told->is_open);
    told->world = world_new();
    told->world->heap_slot = focus != NULL; /* two of them may live side by side */
    story_init(&told->story);
    world_reset(told->world, &told->planned.plan.cells[0].spec, 1, NULL);
    recorder_begin(&recorder, told->world, &told->story, focus);
    recorder.until_ns = until_ns;
    world_run(told->world, INT64_MAX, UINT64_MAX);
    recorder_end(&recorder, told->world);
}

static void told_open(struct told *told, const struct focus *focus, int64_t until_ns)
{
    told_open_with(told, NULL, focus, until_ns);
}

static void told_close(struct told *told)
{
    if (told->is_open) {
        story_release(&told->story);
        world_free(told->world);
        planned_close(&told->planned);
    }
}

/* ------------------------------------------------------------------------------------ perfetto */

/* The first column of the first row, of a query about the trace `?1`. */
static int64_t ask(const char *sql, const struct text *trace)
{
    sqlite3 *db = NULL;
    sqlite3_stmt *statement = NULL;
    int64_t answer = -1;
    CHECK_EQUAL(sqlite3_open(":memory:", &db), SQLITE_OK);
    CHECK_EQUAL(sqlite3_prepare_v2(db, sql, -1, &statement, NULL), SQLITE_OK);
    sqlite3_bind_text(statement, 1, text_of(trace), (int)trace->length, SQLITE_STATIC);
    if (sqlite3_step(statement) == SQLITE_ROW) {
        answer = sqlite3_column_int64(statement, 0);
    }
    sqlite3_finalize(statement);
    sqlite3_close(db);
    return answer;
}

#define EVENTS                                                                                     \
    "WITH e AS (SELECT value ->> 'ph' ph, value ->> 'pid' pid, value ->> 'tid' tid, "              \
    "value ->> 'id' id, CAST(round((value ->> 'ts') * 1000) AS INTEGER) ts, "                      \
    "CAST(round((value ->> 'dur') * 1000) AS INTEGER) dur FROM json_each(?1, '$.traceEvents')) "

TEST(story, perfetto_gets_slices_that_nest_and_flows_with_both_ends)
{
    struct told told;
    struct text trace;
    told_open(&told, NULL, 3 * NS_PER_S);
    text_init(&trace);
    story_write_perfetto(&told.story, &trace);
    CHECK_EQUAL(ask("SELECT json_valid(?1)", &trace), 1);
    CHECK(ask(EVENTS "SELECT count(*) FROM e WHERE ph = 'X'", &trace) > 500);
    CHECK_EQUAL(ask(EVENTS "SELECT count(*) FROM (SELECT ts, max(ts + dur) OVER (PARTITION BY pid, "
                           "tid ORDER BY ts, dur ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) "
                           "last FROM e WHERE ph = 'X') WHERE ts < last",
                    &trace),
                0);
    CHECK(ask(EVENTS "SELECT count(*) FROM e WHERE ph = 's'", &trace) > 100);
    CHECK_EQUAL(ask(EVENTS "SELECT count(*) FROM (SELECT id FROM e WHERE ph IN ('s', 'f') GROUP BY "
                           "id HAVING sum(ph = 's') <> 1 OR sum(ph = 'f') <> 1)",
                    &trace),
                0);
    CHECK_EQUAL(ask(EVENTS "SELECT count(*) FROM e f WHERE ph IN ('s', 'f') AND NOT EXISTS (SELECT "
                           "1 FROM e x WHERE x.ph = 'X' AND x.pid = f.pid AND x.tid = f.tid AND "
                           "x.ts = f.ts)",
                    &trace),
                0);
    CHECK_EQUAL(ask(EVENTS "SELECT count(DISTINCT ph) FROM e WHERE ph IN ('i', 'C', 'M')", &trace),
                3);
    text_release(&trace);
    told_close(&told);
}

/* -------------------------------------------------------------------------------------- shiviz */

#define HOSTS 8

struct line {
    uint32_t host;
    uint32_t clock[HOSTS];
    char text[160];
};

/* Which host has this name? `names` grows. */
static uint32_t host_of(char names[HOSTS][32], const char *name, size_t length)
{
    uint32_t i = 0;
    while (i < HOSTS && names[i][0] != '\0' &&
           (strlen(names[i]) != length || strncmp(names[i], name, length) != 0)) {
        i++;
    }
    ASSERT(i < HOSTS);
    (void)snprintf(names[i], sizeof(names[i]), "%.*s", (int)length, name);
    return i;
}

/* The events of a log: a line with host and clock, and one with the text. */
static uint32_t read_log(const char *log, struct line *lines, uint32_t most)
{
    static char names[HOSTS][32];
    uint32_t count = 0;
    memset(names, 0, sizeof(names));
    const char *at = strstr(log, "\n\n") + 2; /* behind the two lines that say how to read it */
    while (*at != '\0' && count < most) {
        struct line *line = &lines[count++];
        *line = (struct line){.host = host_of(names, at, strcspn(at, " "))};
        const char *end = strchr(at, '\n');
        for (const char *quote = strchr(at, '"'); quote != NULL && quote < end;) {
            const size_t length = strcspn(quote + 1, "\"");
            line->clock[host_of(names, quote + 1, length)] =
                (uint32_t)strtoul(quote + 1 + length + 2, NULL, 10);
            quote = strchr(quote + 1 + length + 1, '"');
        }
        (void)snprintf(line->text, sizeof(line->text), "%.*s", (int)strcspn(end + 1, "\n"),
                       end + 1);
        at = end + 1 + strcspn(end + 1, "\n") + 1;
    }
    return count;
}

static bool is_before(const struct line *left, const struct line *right)
{
    bool is_less = false;
    for (uint32_t i = 0; i < HOSTS; i++) {
        if (left->clock[i] > right->clock[i]) {
            return false;
        }
        is_less = is_less || left->clock[i] < right->clock[i];
    }
    return is_less;
}

/* What happened before what, from the story alone: the order of each host, messages, and what
 * follows from both. `before[i * count + k]`: i before k. Lines are in the order of the story's
 * beginnings and ends. */
static uint32_t find_order(const struct story *story, uint32_t count, bool *before)
{
    uint32_t *host = calloc(count + 1, sizeof(*host));
    uint32_t found = 0;
    uint32_t *sent = calloc(story->events.count + 1, sizeof(*sent));
    for (uint64_t order = 0; found < count && order < UINT32_MAX; order++) {
        for (uint32_t i = 0; i < story->events.count && found < count; i++) {
            const struct story_event *event = story_at(story, i);
            const bool is_message = event->kind == STORY_MESSAGE;
            const bool is_told = is_message || event->kind == STORY_OPERATION ||
                                 event->kind == STORY_LIFE || event->kind == STORY_NOTE;
            const bool has_end = event->end_ns != STORY_OPEN && !event->is_lost &&
                                 (is_message || event->kind == STORY_OPERATION);
            if (is_told && event->start_order == order) {
                host[found] = event->who;
                sent[i] = found++;
            } else if (is_told && has_end && event->end_order == order) {
                host[found] = is_message ? event->whom : event->who;
                if (is_message) {
                    before[(size_t)sent[i] * count + found] = true;
                }
                found++;
            }
        }
    }
    for (uint32_t i = 0; i < count; i++) {
        for (uint32_t k = i + 1; k < count; k++) {
            before[(size_t)i * count + k] |= host[i] == host[k];
        }
    }
    for (uint32_t middle = 0; middle < count; middle++) {
        for (uint32_t i = 0; i < middle; i++) {
            for (uint32_t k = middle + 1; k < count; k++) {
                before[(size_t)i * count + k] |=
                    before[(size_t)i * count + middle] && before[(size_t)middle * count + k];
            }
        }
    }
    free(host);
    free(sent);
    return found;
}

TEST(story, clocks_for_shiviz_say_what_happened_before_what)
{
    enum { MOST = 300 };
    static struct line lines[MOST];
    static bool before[MOST * MOST];
    struct told told;
    struct text log;
    told_open(&told, NULL, NS_PER_S / 2);
    text_init(&log);
    story_write_shiviz(&told.story, &log);
    const uint32_t count = read_log(text_of(&log), lines, MOST);
    CHECK(count > 100);
    memset(before, 0, sizeof(before));
    CHECK_EQUAL(find_order(&told.story, count, before), count);
    uint32_t wrong = 0;
    uint32_t apart = 0;
    for (uint32_t i = 0; i < count; i++) {
        for (uint32_t k = i + 1; k < count; k++) {
            wrong += is_before(&lines[i], &lines[k]) != before[(size_t)i * count + k] ? 1 : 0;
            wrong += is_before(&lines[k], &lines[i]) ? 1 : 0;
            apart += before[(size_t)i * count + k] ? 0 : 1;
        }
    }
    CHECK_EQUAL(wrong, 0);
    CHECK(apart > 0); /* some know nothing of each other */
    text_release(&log);
    told_close(&told);
}

/* ------------------------------------------------------------------------------------ choosing */

/* An update of key 1, and a read of it that the finding is about. */
static void find_pair(const struct told *told, struct result_violation *violation)
{
    const struct vec *operations = &told->world->history.operations;
    *violation = (struct result_violation){.node = SQ_NODE_NONE, .operation_count = 2};
    for (uint32_t i = 0; i < operations->count; i++) {
        const struct sq_operation *operation = vec_at(operations, i);
        const bool is_update = operation->kind == SQ_KV_UPDATE;
        if (operation->key == 1 && operation->outcome == SQ_OUTCOME_OK) {
            violation->operations[is_update ? 0 : 1] = i;
            violation->time_ns = operation->completed;
        }
    }
}

/* How often the story tells this of faults. */
static uint32_t count_faults(const struct story *story, const char *words)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < story->events.count; i++) {
        const struct story_event *event = story_at(story, i);
        count += event->kind == STORY_FAULT && event->weight != STORY_ASIDE &&
                         snapshot_mentions(story_text(story, event), words)
                     ? 1
                     : 0;
    }
    return count;
}

TEST(story, of_a_shard_leaves_out_what_becomes_of_the_others)
{
    struct planned planned;
    struct focus focus;
    struct story story;
    struct recorder recorder;
    const struct result_violation violation = {.node = 5, .time_ns = NS_PER_S};
    REQUIRE(planned_open(&planned,
                         "squall: 2\nname: told\nload: {users: {rate: 1/s, target: shard}}\n"
                         "system: {groups: [{name: front, model: server, nodes: 1, client: "
                         "{target: shard-2}, options: {target: shard-2}}, {name: shard, model: "
                         "server, nodes: 2, copies: 3}]}\nfaults:\n"
                         "  - {name: a, kind: NodeChaos, action: restart, mode: all, at: 100ms}\n"
                         "  - {name: b, kind: NodeChaos, action: restart, mode: all, at: 200ms, "
                         "selector: {group: shard-2}}\n"
                         "  - {name: c, kind: NetworkChaos, action: partition, at: 1s, selector: "
                         "{node: [shard-1-1, shard-3-1]}, target: {group: shard-2}, mode: all, "
                         "duration: 1s}\n"
                         "  - {name: d, kind: NetworkChaos, action: partition, at: 1s, shape: "
                         "majorities-ring, mode: all, duration: 1s}\n",
                         NULL, &planned_catalog));
    struct world *world = world_new();
    world_reset(world, &planned.plan.cells[0].spec, 1, NULL);
    focus_init(&focus, world, &violation);
    CHECK_EQUAL(node_set_word(&focus.others), 0x1e); /* not front-1, nor the nodes of shard-3 */
    story_init(&story);
    recorder_begin(&recorder, world, &story, &focus);
    recorder.from_ns = 0;
    world_run(world, INT64_MAX, UINT64_MAX);
    recorder_end(&recorder, world);
    CHECK_EQUAL(count_faults(&story, ""), 3);
    CHECK_EQUAL(count_faults(&story, "a: restart ... front-1,shard-3-1,shard-3-2 ... 4"), 1);
    CHECK_EQUAL(count_faults(&story, "c: partition ... shard-3-1 ... 1 ... | 2"), 1);
    CHECK_EQUAL(count_faults(&story, " 4 "), 2); /* a ring has an order of its own */
    story_release(&story);
    world_free(world);
    planned_close(&planned);
}

TEST(story, around_a_violation_stand_its_operations_and_what_carried_them)
{
    struct told told;
    struct told again;
    struct result_violation violation;
    struct focus focus;
    told_open(&told, NULL, 2 * NS_PER_S);
    REQUIRE(told.is_open);
    find_pair(&told, &violation);
    focus_init(&focus, told.world, &violation);
    CHECK_EQUAL(focus.operation_count, 2);
    told_open(&again, &focus, focus.until_ns);
    struct story chosen;
    story_init(&chosen);
    story_choose(&again.story, 20, &chosen);
    CHECK(chosen.events.count > 4);
    CHECK(chosen.events.count <= 20);
    uint32_t shown = 0;
    uint32_t shipped = 0;
    for (uint32_t i = 0; i < chosen.events.count; i++) {
        const struct story_event *event = story_at(&chosen, i);
        const char *text = story_text(&chosen, event);
        const bool shows = event->weight == STORY_SHOWS; /* the answer tells what it was about */
        CHECK(!shows || event->kind == STORY_MESSAGE);
        CHECK((!shows && event->kind != STORY_OPERATION) || strstr(text, "key 1") != NULL);
        shown += shows && strstr(text, " -> ") != NULL ? 1 : 0;
        shipped += event->kind == STORY_MESSAGE && strncmp(text, "Append", 6) == 0 ? 1 : 0;
        CHECK(event->kind != STORY_HANDLING);
    }
    CHECK_EQUAL(shown, 2);
    CHECK(shipped > 0); /* the primary has told its backups of it */
    story_release(&chosen);
    told_close(&again);
    told_close(&told);
}

/* The first update that was answered is what it is about, until the end. */
static void find_first(const struct told *told, struct result_violation *violation)
{
    const struct vec *operations = &told->world->history.operations;
    uint32_t first = 0;
    const struct sq_operation *operation = vec_at(operations, 0);
    while (operation->kind != SQ_KV_UPDATE || operation->outcome != SQ_OUTCOME_OK) {
        operation = vec_at(operations, ++first);
    }
    *violation = (struct result_violation){
        .node = SQ_NODE_NONE, .operations = {first}, .operation_count = 1, .time_ns = 3 * NS_PER_S};
}

/* The text of the story of a violation between two instants, with one override of the scenario. */
static void tell_between(const char *set, int64_t from_ns, int64_t until_ns, struct text *out)
{
    const struct focus focus = {.from_ns = from_ns, .until_ns = until_ns, .node = SQ_NODE_NONE};
    struct told told;
    struct story chosen;
    told_open_with(&told, set, &focus, until_ns);
    REQUIRE(told.is_open);
    story_init(&chosen);
    story_choose(&told.story, 32, &chosen);
    story_write_text(&chosen, out);
    story_release(&chosen);
    told_close(&told);
}

TEST(story, keeps_the_last_faults_and_leader_changes_before_the_first_operation)
{
    struct text out;
    text_init(&out);
    tell_between(NULL, 2900 * NS_PER_MS, 2950 * NS_PER_MS, &out);
    CHECK_EXCERPT(text_of(&out), "blackout: power-loss ... n1 ... 1.5s\n");
    CHECK(strstr(text_of(&out), "leader") != NULL);
    CHECK(strstr(text_of(&out), "lost power") == NULL);
    text_clear(&out);
    tell_between(NULL, 400 * NS_PER_MS, 450 * NS_PER_MS, &out);
    CHECK_TEXT(text_of(&out), ""); /* the first election follows no fault */
    text_release(&out);
}

TEST(story, a_fault_that_outlasts_the_story_is_not_said_to_last_to_the_end)
{
    struct text out;
    text_init(&out);
    tell_between("faults.blackout.action=wipe", 900 * NS_PER_MS, 1200 * NS_PER_MS, &out);
    CHECK_EXCERPT(text_of(&out), "blackout: wipe ... n1 ... \n");
    CHECK(!snapshot_has_excerpt(text_of(&out), "blackout: wipe ... n1 ... 1.5s"));
    CHECK(strstr(text_of(&out), "wiped") != NULL);
    text_clear(&out);
    tell_between("faults.blackout.action=wipe", 900 * NS_PER_MS, 1600 * NS_PER_MS, &out);
    CHECK_EXCERPT(text_of(&out), "blackout: wipe ... n1 ... 1.5s\n");
    text_release(&out);
}

TEST(story, a_fault_is_kept_among_many_lifecycle_events)
{
    struct story whole;
    struct story chosen;
    story_init(&whole);
    story_init(&chosen);
    story_add_lane(&whole, "n1", false);
    for (int64_t i = 0; i < 201; i++) {
        struct story_event *event = story_add(&whole, i == 100 ? STORY_FAULT : STORY_LIFE, 0, i);
        event->weight = i == 100 ? STORY_CAUSE : STORY_AROUND;
    }
    story_choose(&whole, 32, &chosen);
    CHECK_EQUAL(count_faults(&chosen, ""), 1);
    CHECK(chosen.left_out[STORY_LIFE] > 0);
    story_release(&chosen);
    story_release(&whole);
}

TEST(story, tells_when_the_file_goes_that_had_the_write)
{
    static const char raft[] = "system={model: raft, nodes: 3, options: {snapshotThreshold: 10, "
                               "snapshotTrailing: 1, segmentSize: 4KiB}}";
    struct told told;
    struct told again;
    struct result_violation violation;
    struct focus focus;
    told_open_with(&told, raft, NULL, 3 * NS_PER_S);
    REQUIRE(told.is_open);
    find_first(&told, &violation);
    focus_init(&focus, told.world, &violation);
    told_open_with(&again, raft, &focus, focus.until_ns);
    uint32_t gone = 0;
    for (uint32_t i = 0; i < again.story.events.count; i++) {
        const struct story_event *event = story_at(&again.story, i);
        gone += event->kind == STORY_DISK && event->weight == STORY_AROUND ? 1 : 0;
        CHECK(event->kind != STORY_DISK || event->weight != STORY_AROUND ||
              strncmp(story_text(&again.story, event), "remove ", 7) == 0);
    }
    CHECK_EQUAL(gone, 1); /* and nothing of the many other segments */
    told_close(&again);
    told_close(&told);
}

TEST(story, what_a_transaction_asks_stands_at_its_beginning)
{
    struct told told;
    uint32_t asked = 0;
    told_open_with(&told, "load.writes.workload.type=list-append", NULL, NS_PER_S / 2);
    REQUIRE(told.is_open);
    for (uint32_t i = 0; i < told.story.events.count; i++) {
        const struct story_event *event = story_at(&told.story, i);
        const char *text = story_text(&told.story, event);
        const bool is_request =
            event->kind == STORY_MESSAGE && event->operation != STORY_NOBODY && event->who > 2;
        CHECK(!is_request || strncmp(text, "request: #", 10) == 0);
        CHECK(!is_request || strstr(text, "->") == NULL); /* nobody knows that yet */
        asked += is_request ? 1 : 0;
    }
    CHECK(asked > 5);
    told_close(&told);
}

/* --------------------------------------------------------------------------- texts of others */

static void make_hostile(struct story *story)
{
    static const char name[] = "</svg><script>\";end\n\x1b[2J#";
    story_init(story);
    story_add_lane(story, name, false);
    story_add_lane(story, "clients", true);
    struct story_event *event = story_add(story, STORY_MESSAGE, 0, 5);
    event->whom = 1;
    event->end_ns = 7;
    event->end_order = 1;
    story_set_text(story, event, name);
}

TEST(story, texts_of_others_stay_texts_in_every_form)
{
    struct story story;
    struct text out;
    make_hostile(&story);
    text_init(&out);
    story_write_svg(&story, &out);
    CHECK(strstr(text_of(&out), "<script>") == NULL);
    CHECK(strstr(text_of(&out), "&lt;/svg&gt;") != NULL);
    text_clear(&out);
    story_write_mermaid(&story, &out);
    CHECK(strpbrk(text_of(&out), "<\"\x1b") == NULL);
    CHECK(strstr(text_of(&out), "\nend") == NULL);
    text_clear(&out);
    story_write_text(&story, &out);
    CHECK(strchr(text_of(&out), '\x1b') == NULL);
    text_clear(&out);
    story_write_perfetto(&story, &out);
    CHECK_EQUAL(ask("SELECT json_valid(?1)", &out), 1);
    text_clear(&out);
    story_write_shiviz(&story, &out);
    CHECK(strstr(text_of(&out), "\n__svg") != NULL);
    text_release(&out);
    story_release(&story);
}

TEST(story, chosen_events_stand_in_the_order_of_their_times)
{
    struct story whole;
    struct story chosen;
    story_init(&whole);
    story_init(&chosen);
    story_add_lane(&whole, "n1", false);
    for (uint32_t i = 0; i < 3; i++) { /* a sync is heard of when it is over */
        struct story_event *event = story_add(&whole, STORY_DISK, 0, i == 2 ? 50 : 100 * i);
        event->weight = STORY_NEAR;
        event->start_order = i;
        event->end_order = i;
    }
    story_choose(&whole, 10, &chosen);
    REQUIRE(chosen.events.count == 3);
    CHECK_EQUAL(story_at(&chosen, 0)->start_ns, 0);
    CHECK_EQUAL(story_at(&chosen, 1)->start_ns, 50);
    CHECK_EQUAL(story_at(&chosen, 2)->start_ns, 100);
    story_release(&chosen);
    story_release(&whole);
}

/* A write whose text needs several rows, a fault of the leader n2, and a note of n1. */
static void make_failure(struct story *story, const char *text)
{
    story_init(story);
    story_add_lane(story, "n1", false);
    story_add_lane(story, "n2", false);
    story_add_lane(story, "users", true);
    struct story_event *event = story_add(story, STORY_OPERATION, 2, 1);
    event->relevance = STORY_PROOF;
    event->cycle_place = 2;
    story_set_text(story, event, text);
    event = story_add(story, STORY_FAULT, STORY_NOBODY, 2);
    event->targets[event->target_count++] = 1;
    event->hits_leader = true;
    story_add(story, STORY_NOTE, 0, 3)->relevance = STORY_DETAIL;
    story_add(story, STORY_FINDING, STORY_NOBODY, 4);
}

TEST(story, a_stored_story_keeps_its_proof_and_loses_its_details_in_a_diagram)
{
    char text[601] = "";
    struct story story;
    struct story again;
    struct story drawn;
    struct vec moments;
    for (size_t i = 0; i + 2 < sizeof(text); i += 2) {
        memcpy(text + i, "\xc3\xa9", 3);
    }
    make_failure(&story, text);
    story_init(&again);
    story_init(&drawn);
    vec_init(&moments, sizeof(struct result_moment), RESULT_MOMENTS_MAX);
    moments_of(&story, &moments);
    moments_read(&moments, &again);
    story_condense(&again, &drawn);
    REQUIRE(drawn.events.count == 3 && drawn.lanes.count == 2);
    CHECK_TEXT(story_text(&drawn, story_at(&drawn, 0)), text);
    CHECK_EQUAL(story_at(&drawn, 0)->relevance, STORY_PROOF);
    CHECK_EQUAL(story_at(&drawn, 0)->cycle_place, 2);
    CHECK(story_at(&drawn, 1)->hits_leader && story_at(&drawn, 1)->target_count == 1);
    CHECK_TEXT(story_lane_name(&drawn, story_at(&drawn, 1)->targets[0]), "n2");
    CHECK_EQUAL(drawn.left_out[STORY_NOTE], 1);
    vec_release(&moments);
    story_release(&drawn);
    story_release(&again);
    story_release(&story);
}

TEST(story, rows_are_the_same_story)
{
    struct told told;
    struct story again;
    struct vec moments;
    struct text left;
    struct text right;
    told_open(&told, NULL, NS_PER_S);
    struct story chosen;
    story_init(&chosen);
    story_choose(&told.story, 30, &chosen);
    story_init(&again);
    vec_init(&moments, sizeof(struct result_moment), RESULT_MOMENTS_MAX);
    moments_of(&chosen, &moments);
    moments_read(&moments, &again);
    text_init(&left);
    text_init(&right);
    story_write_text(&chosen, &left);
    story_write_text(&again, &right);
    CHECK(left.length > 100);
    CHECK_TEXT(text_of(&left), text_of(&right));
    text_release(&left);
    text_release(&right);
    vec_release(&moments);
    story_release(&again);
    story_release(&chosen);
    told_close(&told);
}
