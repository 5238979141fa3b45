/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parsers of sim/host/traffic: conversations with known events, in random splits, and the same
 * conversations with random damage. */
#include "sim/base/base.h"
#include "sim/base/rng.h"
#include "sim/host/traffic/dialogue.h"
#include "tests/unit/harness.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TURNS_MAX  24
#define TURN_SIZE  4096
#define EVENTS_MAX 4096
#define TEXT_160                                                                                   \
    "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"             \
    "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
#define LONG_TEXT TEXT_160 TEXT_160 TEXT_160 TEXT_160 TEXT_160 TEXT_160 TEXT_160
static_assert(sizeof(LONG_TEXT) > DIALOGUE_HEAD_SIZE, "the parsers must not keep all of it");

/* A turn starts with '>' for the caller or '<' for the callee. The turns ">." and "<." close the
 * connection. In binary protocols, %XX is a byte, and the test adds the lengths:
 *     {payload}   a PostgreSQL length and its payload
 *     [Npayload]  a MySQL packet with the sequence number N
 * Events: Request, Success, Error, Broken, Abandoned, Untracked, reJected. */
struct conversation {
    const char *protocol; /* "": unknown */
    const char *events;
    bool is_parsed; /* to its last byte */
    const char *turns[TURNS_MAX];
};

#define GET      ">GET / HTTP/1.1\r\nHost: a\r\n\r\n"
#define OK       "<HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
#define PING     ">*1\r\n$4\r\nPING\r\n"
#define PG_START ">{%00%03%00%00user%00a%00%00}"
#define PG_READY "<R{%00%00%00%00}S{a%00b%00}K{12345678}Z{I}"
#define PG_RUN   "P{%00q%00%00%00}B{%00%00%00%00}D{P%00}E{%00%00%00%00%00}"
#define GREETING(high, mariadb)                                                                    \
    "<[0%0a8.0%00idid12345678%00%fe%ff%21%02%00" high "%15%00%00%00%00%00%00" mariadb "%00%00%00]"
#define LOGIN(low, high, mariadb)                                                                  \
    ">[1" low high "%00%00%00%01%210000000000000000000" mariadb "%00%00%00a%00]"
#define MY_OK      "%00%00%00%02%00%00%00]"
#define MY_EOF     "%fe%00%00%02%00]"
#define MY_CLASSIC GREETING("%ff%01", "%00"), LOGIN("%00%02", "%00%00", "%00"), "<[2" MY_OK
#define MY_MODERN  GREETING("%ff%01", "%11"), LOGIN("%00%02", "%00%01", "%11"), "<[2" MY_OK

/* NOLINTBEGIN(bugprone-suspicious-missing-comma): turns are built from macros */
/* clang-format off */
static const struct conversation conversations[] = {
    {"http", "RSRE", true, {GET, OK, GET, "<HTTP/1.1 503 No\r\ncontent-length:0\r\n\r\n"}},
    {"http", "RRRRSSSE", true, {
        ">HEAD /" LONG_TEXT " HTTP/1.1\r\n\r\nGET / HTTP/1.1\nCookie: " LONG_TEXT "\n\n\r\n",
        ">POST / HTTP/1.1\r\nContent-Length: 18\r\n\r\nGET / HTTP/1.1\r\n\r\n", GET,
        "<HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\nHTTP/1.1 304 Same\r\nContent-Length: 9\r\n\r\n",
        "<HTTP/1.1 404 No\r\nContent-Length: 1\r\n\r\nxHTTP/1.1 429 Slow\r\nContent-Length: 0\r\n\r\n"}},
    {"http", "RSRS", true, {
        ">PUT / HTTP/1.1\r\nExpect: 100-continue\r\nTransfer-Encoding: gzip, Chunked\r\n\r\n",
        "<HTTP/1.1 100 Continue\r\n\r\n", ">A;x=y\r\n0\r\n\r\n56789\r\n0\r\nSum: 1\r\n\r\n",
        "<HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n", GET, OK}},
    {"http", "RS", true, {">GET / HTTP/1.0\r\n\r\n", "<HTTP/1.0 200 OK\r\n\r\nbody\n", "<."}},
    {"http", "RRAA", true, {GET, GET, ">."}},
    {"http", "RRBB", true, {GET, GET, "<HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nx", "<."}},
    {"http", "RE", true, {GET, "<HTTP/1.1 502 Bad\r\nContent-Length: 9\r\n\r\nx", ">."}},
    {"http", "RS", true, {GET, OK, "<HTTP/1.1 408 Idle\r\n\r\n", "<."}},
    {"http", "RS", true, {GET, "<HTTP/1.1 101 Go\r\nUpgrade: WebSocket\r\n\r\n%81%00", GET}},
    {"http", "RS", false, {GET, "<HTTP/1.1 101 Go\r\nUpgrade: h2c\r\n\r\n%00%00", GET}},
    {"http", "RS", false, {">CONNECT a:443 HTTP/1.1\r\n\r\n", "<HTTP/1.1 200 OK\r\n\r\n", GET}},
    {"http", "RU", false, {GET, "<no HTTP\r\n", GET, OK}},
    {"", "", false, {">PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"}},
    {"", "", false, {">%16%03%01%02%00%01", "<%16%03%03"}},
    {"", "", false, {"<SSH-2.0-OpenSSH\r\n"}},
    {"", "", false, {">%00%00%00%20%00%12%00%03kafka"}},
    {"", "RU", false, {">get memcached\r\n", "<END\r\n"}},

    {"redis", "RRRRRSSESS", true, {
        ">PING\r\n\r\nget a\n*3\r\n$3\r\nSET\r\n$0\r\n\r\n$1120\r\n" LONG_TEXT "\r\n", PING, PING,
        "<+PONG\r\n$-1\r\n-ERR no\r\n*2\r\n*1\r\n-ERR inner\r\n*0\r\n$7\r\n+\r\n-\r\n:\r\n"}},
    {"redis", "RERS", true, {">EXEC\r\n", "<*2\r\n:1\r\n-NOSCRIPT\r\n", ">EXEC\r\n", "<*1\r\n:1\r\n"}},
    {"redis", "RS", true, {">CLUSTER SLOTS\r\n", "<*0\r\n"}},
    {"redis", "RRRSSE", true, {PING, PING, PING,
        "<>2\r\n$10\r\ninvalidate\r\n_\r\n%251\r\n+a\r\n~2\r\n#t\r\n,1.5\r\n",
        "<|1\r\n+ttl\r\n:1\r\n=6\r\ntxt:ab\r\n!3\r\nERR\r\n"}},
    {"redis", "RSRSRSRS", true, {">SUBSCRIBE a b\r\n",
        "<*3\r\n$9\r\nsubscribe\r\n$1\r\na\r\n:1\r\n*3\r\n$9\r\nsubscribe\r\n$1\r\nb\r\n:2\r\n", PING,
        "<*3\r\n$7\r\nmessage\r\n$1\r\na\r\n$1\r\nx\r\n*2\r\n$4\r\npong\r\n$0\r\n\r\n",
        ">UNSUBSCRIBE\r\n",
        "<*3\r\n$11\r\nunsubscribe\r\n$1\r\na\r\n:1\r\n*3\r\n$11\r\nunsubscribe\r\n$1\r\nb\r\n:0\r\n",
        ">LRANGE l 0 1\r\n", "<*1\r\n$7\r\nmessage\r\n"}},
    {"redis", "RSRA", true, {">*2\r\n$9\r\nsubscribe\r\n$1\r\na\r\n",
        "<>3\r\n$9\r\nsubscribe\r\n$1\r\na\r\n:1\r\n", PING,
        "<>3\r\n$7\r\nmessage\r\n$1\r\na\r\n$1\r\nx\r\n", ">."}},
    {"redis", "RERS", true, {">PSYNC ? -1\r\n", "<-NOMASTERLINK\r\n", ">PSYNC ? -1\r\n",
        "<\n\n+FULLRESYNC a 0\r\n$5\r\nREDIS*1\r\n", ">REPLCONF ACK 0\r\n", ">."}},
    {"redis", "", false, {">*3\r\n$6\r\nCLIENT\r\n$5\r\nREPLY\r\n$3\r\nOFF\r\n", PING}},
    {"", "J", true, {"<-ERR max number of clients reached\r\n", "<."}},

    {"postgresql", "RSRE", true, {">{%04%d2%16%2f}", "<N", PG_START, "<R{%00%00%00%03}", ">p{x%00}",
        PG_READY, ">Q{a;b%00}", "<T{..}D{" LONG_TEXT "}C{.}N{.}C{.}Z{I}", ">Q{c%00}", "<E{.}Z{I}",
        ">X{}", ">."}},
    {"postgresql", "RRRRSEES", true, {PG_START, PG_READY,
        ">" PG_RUN PG_RUN PG_RUN "S{}" PG_RUN "S{}", "<1{}2{}n{}C{.}E{.}Z{I}1{}2{}n{}s{}Z{I}"}},
    {"postgresql", "RSRS", true, {PG_START, PG_READY, ">P{s%00q%00%00%00}S{}", "<1{}Z{I}", ">S{}",
        "<Z{I}", ">Q{copy%00}", "<G{...}", ">d{Q}d{}c{}", "<C{.}Z{I}"}},
    {"postgresql", "RSRE", true, {PG_START, PG_READY, ">" PG_RUN "S{}", "<1{}2{}G{...}",
        ">d{x}c{}S{}", "<C{.}Z{I}", ">Q{a%00}", "<E{.}Z{I}"}},
    {"postgresql", "RS", true, {PG_START, PG_READY, ">Q{START_REPLICATION%00}", "<W{...}d{w}",
        ">d{r}", ">."}},
    {"postgresql", "J", true, {PG_START, "<E{too many clients}", "<."}},
    {"postgresql", "", false, {">{%04%d2%16%2f}", "<S", ">%16%03%01"}},

    {"mysql", "RSRERS", true, {MY_CLASSIC, ">[0%03select]",
        "<[1%02][2def][3def][4" MY_EOF "[5%00%fb][6%fc%60%04" LONG_TEXT "][7" MY_EOF, ">[0%03bad]",
        "<[1%ff%28%04#42000]", ">[0%0e]", "<[1" MY_OK, ">[0%01]", ">."}},
    {"mysql", "RE", true, {MY_MODERN, ">[0%03call]",
        "<[1%01%01][2def][3%011][4%fe%00%00%0a%00%00%00][5%ff%ff%ffprogress]",
        "<[6%00%fc%01%01%00%0a%00%00%00][7%ff%28%04#42000]"}},
    {"mysql", "RSRSRS", true, {MY_CLASSIC, ">[0%16select ?]",
        "<[1%00idid%01%00%02%00%00%00%00][2def][3def][4" MY_EOF "[5def][6" MY_EOF,
        ">[0%18data][0%17idid]", "<[1%01][2def][3%fe%00%00%42%00]", ">[0%1cidid]",
        "<[1%00%00a][2" MY_EOF, ">[0%19idid]", ">."}},
    {"mysql", "RRSS", true, {MY_MODERN, ">[0%16select 1][0%17idid]",
        "<[1%00idid%01%00%00%00%00%00%00][2def][1%01%00][2%00%00a][3%fe%00%00%02%00%00%00]"}},
    {"mysql", "RS", true, {MY_CLASSIC, ">[0%03load]", "<[1%fbfile]", ">[2a][0%03b][1]",
        "<[2" MY_OK}},
    {"mysql", "RS", true, {MY_CLASSIC, ">[0%12binlog]", "<[1%00event][2%00event]"}},
    {"mysql", "J", true, {GREETING("%ff%01", "%00"), LOGIN("%00%02", "%00%00", "%00"),
        "<[2%feswitch]", ">[3secret]", "<[4%ff%15%04denied]"}},
    {"mysql", "", false, {GREETING("%ff%01", "%00"), LOGIN("%00%0a", "%00%00", "%00"), ">%16%03"}},
    {"mysql", "", false, {GREETING("%ff%01", "%00"), LOGIN("%20%02", "%00%00", "%00")}},
};

/* Here, `events` lists the answered calls, each with its error. `~` is upkeep, `?` an empty reply
 * and `!` a failure. `>` is a push, and `+` and `-` begin and end a subscription. */
#define STATUS(code)     "<HTTP/1.1 " code " X\r\nContent-Length: 0\r\n\r\n"
#define PG_EXECUTE(name) ">B{%00" name "%00%00%00}E{%00%00%00%00%00}S{}", "<2{}C{.}Z{I}"
#define PG_QUERY(text)   ">Q{" text "%00}", "<C{.}Z{I}"
#define MY_PREPARED(id)  "<[1%00" id "%00%00%00%00%00%00%00]"
static const struct conversation namings[] = {
    {.events = "POST /orders/17|GET /!HTTP 401|GET /?HTTP 404|GET /|", .turns = {
        ">POST /orders/17?token=x HTTP/1.1\r\n\r\n", OK, GET, STATUS("401"), GET, STATUS("404"),
        GET, STATUS("304")}},
    {.events = "~|GET flags|BRPOP high?an empty reply|BRPOP high|EVAL lock!NOSCRIPT|EVAL|", .turns = {
        ">AUTH secret\r\n*2\r\n$3\r\nget\r\n$5\r\nflags\r\nBRPOP low high 5\r\nBRPOP high low 5\r\n",
        ">EVALSHA abc 1 lock\r\nEVAL script 0 value\r\n",
        "<+OK\r\n$-1\r\n*-1\r\n*1\r\n:1\r\n-NOSCRIPT No\r\n:1\r\n"}},
    {.events = "XREADGROUP orders?an empty reply|", .turns = {
        ">XREADGROUP GROUP g worker7 STREAMS orders >\r\n", "<_\r\n"}},
    {.events = "+SUBSCRIBE a*|~|>message a*|~|-SUBSCRIBE a*|~|", .turns = {
        ">PSUBSCRIBE a*\r\n", "<*3\r\n$10\r\npsubscribe\r\n$2\r\na*\r\n:1\r\n", PING,
        "<*4\r\n$8\r\npmessage\r\n$2\r\na*\r\n$2\r\nab\r\n$1\r\nx\r\n*2\r\n$4\r\npong\r\n$0\r\n\r\n",
        ">PUNSUBSCRIBE\r\n", "<*3\r\n$12\r\npunsubscribe\r\n$2\r\na*\r\n:0\r\n"}},
    {.events = "~|SELECT items|DELETE jobs|UPDATE t!SQLSTATE 25006|", .turns = {PG_START, PG_READY,
        ">P{x7%00select a" TEXT_160 " from items%00}P{k2%00delete from jobs%00}S{}", "<1{}1{}Z{I}",
        PG_EXECUTE("x7"), PG_EXECUTE("k2"), ">Q{update t%00}", "<E{SERROR%00C25006%00%00}Z{I}"}},
    {.events = "~|~|SELECT expire|INSERT log|", .turns = {PG_START, PG_READY, PG_QUERY("SELECT 1"),
        PG_QUERY("-- ping"), PG_QUERY("select expire()"), PG_QUERY("BEGIN; INSERT INTO log")}},
    {.events = "+LISTEN a|+LISTEN b|~|>message b|-LISTEN a|-|~|", .turns = {PG_START, PG_READY,
        PG_QUERY("LISTEN a; listen \"b\""), "<A{1234b%00text%00}",
        PG_QUERY("UNLISTEN a; UNLISTEN *")}},
    {.events = "~|~|UPDATE a|UPDATE b!error 1290|~|", .turns = {MY_CLASSIC,
        ">[0%16update a][0%16update b]", MY_PREPARED("1111"), MY_PREPARED("2222"),
        ">[0%171111]", "<[1" MY_OK, ">[0%17%ff%ff%ff%ff]", "<[1%ff%0a%05]", ">[0%0e]", "<[1" MY_OK}},
};
/* clang-format on */
/* NOLINTEND(bugprone-suspicious-missing-comma) */

struct turn {
    enum dialogue_side side;
    bool closes;
    size_t size;
    uint8_t data[TURN_SIZE];
};

struct script {
    uint32_t count;
    struct turn turns[TURNS_MAX];
};

struct played {
    const char *protocol;
    uint64_t unparsed;
    uint32_t count;
    int64_t pending; /* requests without an end, after both sides have closed */
    char events[EVENTS_MAX + 1];
    char calls[TURN_SIZE]; /* as in `namings` */
};

static void compile_turn(const char *text, struct turn *turn)
{
    size_t start = 0;
    *turn = (struct turn){.side = text[0] == '>' ? DIALOGUE_CALLER : DIALOGUE_CALLEE,
                          .closes = strcmp(text + 1, ".") == 0};
    for (const char *at = text + 1; *at != '\0' && !turn->closes; at++) {
        ASSERT(turn->size + 4 <= TURN_SIZE);
        if (*at == '{' || *at == '[') {
            start = turn->size;
            turn->size += 4;
            turn->data[start + 3] = *at == '[' ? (uint8_t)(*++at - '0') : 0;
        } else if (*at == '}') {
            turn->data[start + 3] = (uint8_t)(turn->size - start);
            turn->data[start + 2] = (uint8_t)((turn->size - start) >> 8);
        } else if (*at == ']') {
            turn->data[start] = (uint8_t)(turn->size - start - 4);
            turn->data[start + 1] = (uint8_t)((turn->size - start - 4) >> 8);
        } else if (*at == '%') {
            turn->data[turn->size++] = (uint8_t)strtoul((char[]){at[1], at[2], '\0'}, NULL, 16);
            at += 2;
        } else {
            turn->data[turn->size++] = (uint8_t)*at;
        }
    }
}

static void compile(const struct conversation *conversation, struct script *script)
{
    for (script->count = 0; conversation->turns[script->count] != NULL; script->count++) {
        compile_turn(conversation->turns[script->count], &script->turns[script->count]);
    }
}

static void add_texts(struct played *played, const char *first, const char *second,
                      const char *third)
{
    const size_t used = strlen(played->calls);
    (void)snprintf(played->calls + used, sizeof(played->calls) - used, "%s%s%s|", first, second,
                   third);
}

static void on_notice(struct dialogue *dialogue, enum dialogue_notice notice,
                      const struct call_name *name)
{
    add_texts(dialogue->origin.owner, (char[]){">+-"[notice], '\0'}, name != NULL ? name->text : "",
              "");
}

static void on_event(struct dialogue *dialogue, enum dialogue_event event,
                     const struct dialogue_origin *origin)
{
    struct played *played = origin->owner;
    if (event == DIALOGUE_SUCCESS || event == DIALOGUE_ERROR) {
        const struct call_name *name = &origin->name;
        const bool has_failed = event == DIALOGUE_ERROR || dialogue->reply == CALL_FAILED;
        add_texts(played,
                  name->purpose == PURPOSE_UPKEEP || name->is_preparation ? "~" : name->text,
                  has_failed                      ? "!"
                  : dialogue->reply == CALL_EMPTY ? "?"
                                                  : "",
                  dialogue->error);
    }
    played->pending += event == DIALOGUE_REQUEST ? 1 : event == DIALOGUE_REJECTED ? 0 : -1;
    if (played->count < EVENTS_MAX) {
        played->events[played->count++] = "RSEBAUJ"[event];
    }
}

/* Without `rng`, each turn is one piece. Each piece has its own allocation, for the sanitizers. */
static void play(const struct script *script, struct rng *rng, struct played *played)
{
    struct arena arena;
    struct dialogue_pool pool = {.arena = &arena, .on_event = on_event, .on_notice = on_notice};
    struct dialogue dialogue;
    const uint64_t piece_max = rng != NULL ? 1 + rng_below(rng, 40) : 0;
    *played = (struct played){0};
    arena_init(&arena);
    dialogue_init(&dialogue, &pool);
    dialogue.origin.owner = played;
    for (const struct turn *turn = script->turns; turn < script->turns + script->count; turn++) {
        for (size_t at = 0, size = 0; at < turn->size; at += size) {
            size = rng != NULL ? 1 + rng_below(rng, piece_max) : TURN_SIZE;
            size = size < turn->size - at ? size : turn->size - at;
            void *piece = malloc(size);
            ASSERT(piece != NULL);
            played->unparsed +=
                dialogue_feed(&dialogue, turn->side, memcpy(piece, turn->data + at, size), size);
            free(piece);
        }
        if (turn->closes) {
            dialogue_close(&dialogue, turn->side);
        }
    }
    dialogue_break(&dialogue);
    played->protocol = dialogue.protocol != NULL ? dialogue.protocol : "";
    arena_release(&arena);
}

static bool is_same_in_pieces(const struct script *script, struct rng *rng)
{
    struct played whole;
    struct played split;
    play(script, NULL, &whole);
    play(script, rng, &split);
    return strcmp(whole.events, split.events) == 0 && whole.unparsed == split.unparsed &&
           strcmp(whole.protocol, split.protocol) == 0 && whole.pending == 0 &&
           strcmp(whole.calls, split.calls) == 0;
}

TEST(dialogue, conversations_have_their_events_in_any_split)
{
    struct rng rng = rng_keyed(1, 0, 0, 0);
    struct script script;
    struct played played;
    for (uint32_t i = 0; i < ARRAY_COUNT(conversations); i++) {
        compile(&conversations[i], &script);
        play(&script, NULL, &played);
        CHECK_TEXT(played.events, conversations[i].events);
        CHECK_TEXT(played.protocol, conversations[i].protocol);
        CHECK_EQUAL(played.unparsed == 0, conversations[i].is_parsed);
        for (uint32_t k = 0; k < 50; k++) {
            REQUIRE(is_same_in_pieces(&script, &rng));
        }
    }
}

TEST(dialogue, calls_have_their_names_and_replies_in_any_split)
{
    struct rng rng = rng_keyed(1, 0, 0, 0);
    struct script script;
    struct played played;
    for (uint32_t i = 0; i < ARRAY_COUNT(namings); i++) {
        compile(&namings[i], &script);
        play(&script, NULL, &played);
        CHECK_TEXT(played.calls, namings[i].events);
        CHECK(is_same_in_pieces(&script, &rng));
    }
}

/* The words are separated by one space. */
static uint32_t expiry_ms_of_redis(const char *command)
{
    struct call_name name = {0};
    for (uint64_t i = 0; *command != '\0'; i++) {
        const char *word = command;
        command += strcspn(command, " ");
        call_name_add_redis(&name, (struct call_argument){word, i, *command == '\0'});
        command += strspn(command, " ");
    }
    return name.expiry_ms;
}

TEST(dialogue, calls_have_their_expiry_times_of_up_to_2_minutes)
{
    CHECK_EQUAL(expiry_ms_of_redis("SET lock 7 NX EX 30"), 30000);
    CHECK_EQUAL(expiry_ms_of_redis("set lock 7 px 1500 nx"), 1500);
    CHECK_EQUAL(expiry_ms_of_redis("SETEX lock 120 7"), 120000);
    CHECK_EQUAL(expiry_ms_of_redis("PEXPIRE lock 250"), 250);
    CHECK_EQUAL(expiry_ms_of_redis("SET page 7 EX 121"), 0);
    CHECK_EQUAL(expiry_ms_of_redis("SET page 7 EXAT 30"), 0);
    CHECK_EQUAL(expiry_ms_of_redis("RPUSH words a EX 30"), 0);
    CHECK_EQUAL(call_name_of_sql("UPDATE l SET until = now() + interval '10 seconds'").expiry_ms,
                10000);
    CHECK_EQUAL(call_name_of_sql("DELETE FROM l WHERE at < NOW() - INTERVAL 1 MINUTE").expiry_ms,
                60000);
    CHECK_EQUAL(call_name_of_sql("SELECT now() - interval '1 day'").expiry_ms, 0);
    CHECK_EQUAL(call_name_of_sql("SELECT a->>'b' FROM t").purpose, PURPOSE_WORK);
    CHECK_EQUAL(call_name_of_sql("BEGIN; SET LOCAL a=1; UPDATE t").purpose, PURPOSE_WORK);
    CHECK_EQUAL(call_name_of_sql("# poll\nSELECT a FROM t").purpose, PURPOSE_WORK);
}

static void damage(struct script *script, struct rng *rng)
{
    static const uint8_t special[] = "\0\xff\xfe\xfb\r\n*$-09:ZE";
    struct turn *turn = &script->turns[rng_below(rng, script->count)];
    const struct turn *other = &script->turns[rng_below(rng, script->count)];
    const size_t at = rng_below(rng, turn->size + 1) % TURN_SIZE;
    const uint64_t how = rng_below(rng, 8);
    if (how == 0) {
        turn->size = at;
    } else if (how == 1) {
        *turn = *other;
    } else if (how == 2) {
        turn->side = turn->side == DIALOGUE_CALLER ? DIALOGUE_CALLEE : DIALOGUE_CALLER;
    } else if (how == 3) {
        turn->size = at + rng_below(rng, TURN_SIZE - at);
        for (size_t i = at; i < turn->size; i++) {
            turn->data[i] = (uint8_t)rng_u64(rng);
        }
    } else {
        turn->data[at] = how < 6 ? special[rng_below(rng, sizeof(special))] : (uint8_t)rng_u64(rng);
    }
}

TEST(dialogue, damaged_conversations_end_each_request_once_in_any_split)
{
    struct script script;
    for (uint64_t seed = 0; seed < 20000; seed++) {
        struct rng rng = rng_keyed(seed, 0, 0, 0);
        const size_t index = seed % (ARRAY_COUNT(conversations) + ARRAY_COUNT(namings));
        compile(index < ARRAY_COUNT(namings) ? &namings[index]
                                             : &conversations[index - ARRAY_COUNT(namings)],
                &script);
        for (uint64_t left = 1 + rng_below(&rng, 4); left > 0; left--) {
            damage(&script, &rng);
        }
        if (!is_same_in_pieces(&script, &rng)) {
            CHECK_EQUAL((int64_t)seed, -1);
            return;
        }
    }
}

TEST(dialogue, a_mysql_packet_of_16_mib_continues_in_the_next)
{
    static const struct conversation start = {.turns = {MY_CLASSIC, ">%ff%ff%ff%00%03"}};
    static const struct conversation end = {.turns = {">[0%03rest]", "<[2" MY_OK}};
    static const char filler[4096] = {0};
    struct arena arena;
    struct dialogue_pool pool = {.arena = &arena, .on_event = on_event};
    struct dialogue dialogue;
    struct played played = {0};
    struct script script;
    arena_init(&arena);
    dialogue_init(&dialogue, &pool);
    dialogue.origin.owner = &played;
    for (uint32_t part = 0; part < 2; part++) {
        compile(part == 0 ? &start : &end, &script);
        for (const struct turn *turn = script.turns; turn < script.turns + script.count; turn++) {
            dialogue_feed(&dialogue, turn->side, turn->data, turn->size);
        }
        for (size_t left = part == 0 ? 0xfffffe : 0, size = 0; left > 0; left -= size) {
            size = left < sizeof(filler) ? left : sizeof(filler);
            dialogue_feed(&dialogue, DIALOGUE_CALLER, filler, size);
        }
    }
    CHECK_TEXT(played.events, "RS");
    arena_release(&arena);
}

TEST(dialogue, a_full_pool_stops_the_parser)
{
    struct arena arena;
    struct dialogue_pool pool = {&arena, on_event, .count = DIALOGUE_PENDING_MAX - 2};
    struct dialogue dialogue;
    struct played played = {0};
    arena_init(&arena);
    dialogue_init(&dialogue, &pool);
    dialogue.origin.owner = &played;
    CHECK_EQUAL((int64_t)dialogue_feed(&dialogue, DIALOGUE_CALLER, "PING\nPING\nPING\n", 15), 5);
    CHECK_TEXT(played.events, "RRUU");
    arena_release(&arena);
}
