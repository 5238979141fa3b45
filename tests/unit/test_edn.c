/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The EDN and JSON parser: accepted input, errors and their positions, and arbitrary bytes. */
#include "analysis/history/edn.h"
#include "sim/base/rng.h"
#include "tests/unit/harness.h"
#include "tests/unit/snapshot.h"

#include <inttypes.h>
#include <stdlib.h>

/* All records in EDN, a line each; behind them, where reading stopped and why. */
static void retell(const char *text, size_t size, struct text *out)
{
    struct edn_reader reader;
    struct err err = {0};
    const struct edn *record;
    text_clear(out);
    CHECK(edn_open(&reader, text, size, &err));
    while ((record = edn_next(&reader, &err)) != NULL) {
        edn_print(out, record);
        text_add(out, "\n");
    }
    if (err.code != ERR_NONE) {
        const struct edn_place place = edn_place_of(text, reader.at);
        text_printf(out, "%" PRIu32 ":%" PRIu32 ": %s", place.line, place.column, err.text);
    }
    edn_release(&reader);
}

TEST(edn, values_are_read_as_clojure_and_json_write_them)
{
    static const char *const cases[][2] = {
        {"", ""},
        {" ; nothing\n , #_ {:a 1}", ""},
        {"{:f :read, :value nil}\n{}", "{:f :read :value nil}\n{}\n"},
        {"[{:a 1} {:b 2}] ; end", "{:a 1}\n{:b 2}\n"},
        {"({:a (1 2)} #_#_ 3 4 {:b #{}})\n", "{:a [1 2]}\n{:b []}\n"},
        {"#jepsen.history.Op{:index 0, :value #inst \"2026\"}", "{:index 0 :value \"2026\"}\n"},
        {"{:a [-7 +7 7N 007 1.5 9223372036854775808 -9223372036854775808]}",
         "{:a [-7 7 7 007 1.5 9223372036854775808 -9223372036854775808]}\n"},
        {"{:a [\\( \\newline ##Inf true x/y]}", "{:a [\\( \\newline ##Inf true x/y]}\n"},
        {"{:a \"\\u00e4\\ud83d\\ude00\\t;\\\\\"}",
         "{:a \"\xc3\xa4\xf0\x9f\x98\x80\\u0009;\\\\\"}\n"},
        {"{\"a\":[1,null,true,-0.5e3,\"x:\\/\"]}\r\n{\"b\":{}}",
         "{\"a\" [1 nil true -500 \"x:/\"]}\n{\"b\" {}}\n"},
        {"[ { \"a\" : 1 } , { } ]", "{\"a\" 1}\n{}\n"},
    };
    struct text out;
    text_init(&out);
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        retell(cases[i][0], strlen(cases[i][0]), &out);
        CHECK_TEXT(text_of(&out), cases[i][1]);
    }
    text_release(&out);
}

TEST(edn, what_cannot_be_read_is_named_with_its_place)
{
    static const char *const cases[][2] = {
        {"{:a 1}\n{:b", "{:a 1} ... 2:1 ... '}'"},
        {"[{:a 1}", "{:a 1} ... 1:8"},
        {"{:a 1} #_", "{:a 1} ... 1:10"},
        {"{:a [1 2}}", "1:9 ... '}' ... ']'"},
        {"{:a}", "1:4"},
        {"{:a 1}]", "{:a 1} ... 1:7 ... ']'"},
        {"[{}] {}", "{} ... 1:6"},
        {"{:\xc3\xa4 \"x}", "1:5 ... '\"'"},
        {"{:a \"\\q\"}", "1:6"},
        {"{:a \"\\ud800\"}", "1:6"},
        {"{:a # b}", "1:5 ... '#'"},
        {"{:a #b}", "1:7 ... '}'"},
        {"{\"a\" 1}", "1:6 ... ':'"},
        {"{\"a\":1, b:2}", "1:9 ... 'b' ... JSON"},
        {"{\"a\":1, 2:2}", "1:9"},
        {"{\"a\":}", "1:6 ... '}'"},
        {"{\"a\"::1}", "1:6 ... ':'"},
    };
    struct text out;
    text_init(&out);
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        retell(cases[i][0], strlen(cases[i][0]), &out);
        CHECK_SNAPSHOT(text_of(&out), cases[i][1]);
    }
    char deep[200];
    memset(deep, '(', sizeof(deep));
    retell(deep, sizeof(deep), &out);
    CHECK_SNAPSHOT(text_of(&out), "1:66 ... 64");
    text_release(&out);
}

/* Adds a random value to both texts, as EDN and as JSON. */
static void add_value(struct rng *rng, uint32_t depth, struct text *edn, struct text *json)
{
    static const char *const scalars[][2] = {{"nil", "null"},
                                             {"true", "true"},
                                             {"1.25", "1.25"},
                                             {"\"\"", "\"\""},
                                             {"\"a b\\\\\"", "\"a b\\\\\""}};
    const uint64_t kind = rng_below(rng, depth < 4 ? 9 : 7);
    if (kind < 5) {
        text_add(edn, scalars[kind][0]);
        text_add(json, scalars[kind][1]);
        return;
    }
    if (kind < 7) {
        const uint64_t bits = rng_below(rng, 64);
        const int64_t number = (int64_t)rng_u64(rng) >> bits;
        text_printf(edn, "%" PRId64, number);
        text_printf(json, "%" PRId64, number);
        return;
    }
    const uint64_t count = rng_below(rng, 4);
    text_add(edn, kind == 7 ? "[" : "{");
    text_add(json, kind == 7 ? "[" : "{");
    for (uint64_t i = 0; i < count; i++) {
        text_add(edn, i > 0 ? " " : "");
        text_add(json, i > 0 ? "," : "");
        if (kind == 8) {
            text_printf(edn, "\"k%" PRIu64 "\" ", i);
            text_printf(json, "\"k%" PRIu64 "\":", i);
        }
        add_value(rng, depth + 1, edn, json);
    }
    text_add(edn, kind == 7 ? "]" : "}");
    text_add(json, kind == 7 ? "]" : "}");
}

/* A random record in both notations. */
static void add_record(struct rng *rng, struct text *edn, struct text *json)
{
    text_add(edn, edn->length == 0 ? "{}\n" : ""); /* it is no JSON, though its keys are strings */
    text_add(edn, "{\"v\" ");
    text_add(json, "{\"v\":");
    add_value(rng, 0, edn, json);
    text_add(edn, "}\n");
    text_add(json, "}\n");
}

TEST(edn, what_is_printed_is_read_as_the_same)
{
    struct text edn;
    struct text json;
    struct text out;
    text_init(&edn);
    text_init(&json);
    text_init(&out);
    for (uint32_t i = 0; i < 2000; i++) {
        struct rng rng = rng_stream(i, "", 0, "edn");
        text_clear(&edn);
        text_clear(&json);
        add_record(&rng, &edn, &json);
        add_record(&rng, &edn, &json);
        retell(text_of(&edn), edn.length, &out);
        CHECK_TEXT(text_of(&out), text_of(&edn));
        retell(text_of(&json), json.length, &out);
        CHECK_TEXT(text_of(&out), text_of(&edn) + 3);
    }
    text_release(&out);
    text_release(&json);
    text_release(&edn);
}

TEST(edn, changed_and_cut_texts_are_read_or_refused)
{
    static const char signs[] = "{}[]()#_:\"\\;,\n\0\xff 0-n";
    struct text edn;
    struct text json;
    struct text out;
    text_init(&edn);
    text_init(&json);
    text_init(&out);
    for (uint32_t i = 0; i < 20000; i++) {
        struct rng rng = rng_stream(i, "", 0, "damage");
        text_clear(&edn);
        text_clear(&json);
        add_record(&rng, &edn, &json);
        struct text *chosen = i % 2 == 0 ? &edn : &json;
        const uint64_t changes = rng_below(&rng, 4);
        for (uint64_t k = 0; k < changes; k++) {
            const uint64_t at = rng_below(&rng, chosen->length);
            chosen->data[at] = signs[rng_below(&rng, sizeof(signs) - 1)];
        }
        /* A copy of its own size, so that a sanitizer sees what is read behind it. */
        const size_t size = rng_below(&rng, chosen->length + 1);
        char *copy = malloc(size + 1);
        REQUIRE(copy != NULL);
        memcpy(copy + 1, chosen->data, size);
        retell(copy + 1, size, &out);
        CHECK(out.length < 100 * (size + 2) + 1100);
        free(copy);
    }
    text_release(&out);
    text_release(&json);
    text_release(&edn);
}

TEST(edn, equal_values_have_one_text)
{
    static const struct {
        const char *record;
        bool is_equal;
    } cases[] = {
        {"{:a {:x 1 :y {:p 2 :q 3}} :b {:y {:q 3 :p 2} :x 1}}", true},
        {"{:a {:x 1 :y 2} :b {:x 2 :y 1}}", false},
        {"{:a [#{1 20 3}] :b [#{3 1 20}]}", true},
        {"{:a [1 2] :b [2 1]}", false},
        {"{:a 1 :b 1.0}", false},
        {"{:a 1.50 :b 15e-1}", true},
        {"{\"a\":1,\"b\":1.0}", true},
        {"{\"a\":[100,0],\"b\":[1E+2,-0.0]}", true},
        {"{\"a\":0.00125,\"b\":12.50e-4}", true},
        {"{\"a\":1e30,\"b\":1000000000000000000000000000000}", true},
        {"{\"a\":9007199254740993,\"b\":9007199254740992.0}", false},
        {"{\"a\":0.1,\"b\":-0.1}", false},
        {"{\"a\":1,\"b\":\"1\"}", false},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct edn_reader reader;
        struct err err = {0};
        REQUIRE(edn_open(&reader, cases[i].record, strlen(cases[i].record), &err));
        const struct edn *record = edn_next(&reader, &err);
        REQUIRE(record != NULL);
        unit_check_equal(edn_equal(edn_member(record, "a"), edn_member(record, "b")),
                         cases[i].is_equal, cases[i].record, __FILE__, __LINE__);
        edn_release(&reader);
    }
}
