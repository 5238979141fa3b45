/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Trees: what is read, what is refused and where, and that what is written reads back the same. */
#include "sim/input/yaml.h"

#include "sim/base/diagnostics.h"
#include "tests/unit/harness.h"
#include "tests/unit/mistake.h"
#include "tests/unit/snapshot.h"

#include <stdio.h>
#include <stdlib.h>

static struct arena arena;
static struct diag diag;

static const struct yaml_node *parse_bytes(const char *text, size_t size)
{
    arena_init(&arena);
    diag_init(&diag);
    return yaml_parse("t.yaml", text, size, &arena, &diag);
}

static const struct yaml_node *parse(const char *text)
{
    return parse_bytes(text, strlen(text));
}

static void release(void)
{
    arena_release(&arena);
    diag_release(&diag);
}

/* Checks that the text is refused at a place with an error that contains `part`. */
static void check_refused(const char *text, size_t size, const char *expected)
{
    CHECK(parse_bytes(text, size) == NULL);
    CHECK_ERROR(&diag, expected);
    release();
}

static void check_refused_text(const char *text, const char *expected)
{
    check_refused(text, strlen(text), expected);
}

TEST(yaml, every_node_knows_its_place)
{
    const struct yaml_node *root = parse("a: 1\nb:\n  - x\n  - {c: 'quoted text'}\n");
    REQUIRE(root != NULL);
    CHECK_EQUAL(root->kind, YAML_MAPPING);
    CHECK_EQUAL(root->count, 2);
    const struct yaml_node *list = yaml_find(root, "b");
    REQUIRE(list != NULL && list->kind == YAML_SEQUENCE && list->count == 2);
    CHECK_EQUAL(list->items[0]->place.line, 3);
    CHECK_EQUAL(list->items[0]->place.column, 5);
    CHECK_TEXT(list->items[0]->place.file, "t.yaml");
    const struct yaml_node *quoted = yaml_find(list->items[1], "c");
    REQUIRE(quoted != NULL);
    CHECK_TEXT(quoted->text, "quoted text");
    CHECK_EQUAL(quoted->width, 13);
    CHECK(!quoted->is_plain);
    CHECK_EQUAL(yaml_find_key(root, "b")->place.line, 2);
    CHECK(yaml_find(root, "absent") == NULL);
    CHECK(yaml_find(NULL, "a") == NULL);
    release();
}

TEST(yaml, columns_count_characters_not_bytes)
{
    const struct yaml_node *root = parse("{\"\xc3\xa4\xc3\xb6\": x, b: y}");
    REQUIRE(root != NULL);
    CHECK_EQUAL(yaml_find_key(root, "b")->place.column, 11);
    release();
}

TEST(yaml, null_values_are_seen)
{
    const struct yaml_node *root = parse("{a: , b: ~, c: null, d: '', e: 'null', f: x}");
    REQUIRE(root != NULL);
    CHECK(yaml_is_null(yaml_find(root, "a")));
    CHECK(yaml_is_null(yaml_find(root, "b")));
    CHECK(yaml_is_null(yaml_find(root, "c")));
    CHECK(!yaml_is_null(yaml_find(root, "d")));
    CHECK(!yaml_is_null(yaml_find(root, "e")));
    CHECK(!yaml_is_null(yaml_find(root, "f")));
    release();
}

TEST(yaml, duplicate_keys_are_refused_with_both_lines)
{
    check_refused_text("a: 1\nb: 2\na: 3\n", "duplicate-key 3:1 | 'a' | 1");
    check_refused_text("x:\n  k: 1\n  k: 2\n", "duplicate-key 3:3 | 'k' | 2");
}

TEST(yaml, all_duplicate_keys_are_reported_at_once)
{
    CHECK(parse("{a: 1, a: 2, b: 1, b: 2, b: 3}") == NULL);
    CHECK_EQUAL(diag.count, 3);
    release();
}

static void check_flow(const char *text, const char *flow)
{
    const struct yaml_node *root = parse(text);
    struct text written;
    text_init(&written);
    CHECK(root != NULL);
    if (root != NULL) {
        yaml_write_flow(root, &written);
    }
    CHECK_TEXT(text_of(&written), flow);
    text_release(&written);
    release();
}

TEST(yaml, merge_keys_bring_what_is_not_written)
{
    check_flow("a: &a {x: 1, y: 2}\nb: {<<: *a, y: 3, z: 4}\n",
               "{a: {x: 1, y: 2}, b: {y: 3, z: 4, x: 1}}");
    check_flow("a: &a {x: 1}\nb: &b {x: 2, y: 2}\nc: {<<: [*a, *b], z: 3}\n",
               "{a: {x: 1}, b: {x: 2, y: 2}, c: {z: 3, x: 1, y: 2}}");
    check_flow("a: &a {x: 1}\nb: &b {<<: *a, y: 2}\nc: {<<: *b}\n",
               "{a: {x: 1}, b: {y: 2, x: 1}, c: {y: 2, x: 1}}");
    check_flow("a: {'<<': 1}\n", "{a: {\"<<\": 1}}");
    check_flow("a: {<<: {}}\n", "{a: {}}");
    check_refused_text("a: {<<: 5}\n", "invalid-yaml 1:9");
    check_refused_text("a: {<<: [{b: 1}, 5]}\n", "invalid-yaml 1:9");
    check_refused_text("a: &a {<<: *a}\n", "too-many 1:8");
}

/* The text in UTF-16, behind a byte order mark. */
static size_t encode_utf16(const char *text, bool is_little, char *out)
{
    size_t size = 0;
    for (const char *at = text - 1; at < text || *at != '\0'; at++) {
        const unsigned code = at < text ? 0xfeff : (unsigned char)*at;
        out[size + (is_little ? 0 : 1)] = (char)(code & 0xff);
        out[size + (is_little ? 1 : 0)] = (char)(code >> 8);
        size += 2;
    }
    return size;
}

TEST(yaml, encodings_of_windows_are_read)
{
    check_flow("\xef\xbb\xbf"
               "a: 1\r\nb: 2\r\n",
               "{a: 1, b: 2}");
    check_flow("\xef\xbb\xbf# text\n---\na: 1\n", "{a: 1}");
    for (int kind = 0; kind < 2; kind++) {
        static const char text[] = "\0a: caf\xe9\r\nb: 2\n";
        char bytes[64];
        size_t size = encode_utf16(text + 1, kind != 0, bytes);
        const struct yaml_node *root = parse_bytes(bytes, size);
        REQUIRE(root != NULL);
        CHECK_TEXT(yaml_find(root, "a")->text, "caf\xc3\xa9");
        CHECK_EQUAL(yaml_find_key(root, "b")->place.line, 2);
        release();
        CHECK(parse_bytes(bytes, size - 1) == NULL);
        CHECK_EQUAL(diag.entries[0].place.line, 2);
        release();
    }
    const char pair[] = "\xff\xfe"
                        "a\0:\0 \0\x3d\xd8\x00\xde"; /* U+1F600 */
    const struct yaml_node *root = parse_bytes(pair, 12);
    REQUIRE(root != NULL);
    CHECK_TEXT(yaml_find(root, "a")->text, "\xf0\x9f\x98\x80");
    release();
    check_refused(pair, 10, "invalid-encoding 1:4 | UTF-16");
    check_refused(pair + 2, 10, "invalid-encoding 1:1 | UTF-8");
    check_refused("a: \xe9\n", 5, "invalid-encoding 1:4 | 0xe9 | UTF-8");
}

TEST(yaml, characters_that_only_look_right_are_named_where_they_stand)
{
    check_refused_text("a:\n\t- b\n", "tab-indentation 2:1");
    check_refused_text("a:\n  b: 1\n \tc: 2\n", "tab-indentation 3:2");
    check_refused_text("a: 1\nb:\xc2\xa0x\nc: 3\n", "lookalike-character 2:3 | U+00A0");
    check_refused_text("a: \xe2\x80\x9cx: y\xe2\x80\x9d\n", "lookalike-character 1:4 | U+201C");
    check_refused_text("a\xef\xbc\x9a"
                       "5\nb: 1\n",
                       "lookalike-character 1:2 | U+FF1A | ':'");
    check_refused_text("a: 'it \xe2\x80\x9cis\xe2\x80\x9d' # \xc2\xa0text\nb: c: d\n",
                       "invalid-yaml 2:5");
    check_refused_text("a: '1' \xc2\xa0# text\nb: 1\n", "lookalike-character 1:8 | U+00A0");
    check_refused_text("a: \xe2\x80\x93 text\nb: c: d\n", "invalid-yaml 2:5");
    check_refused_text("every: @every 30s\n", "missing-quotes 1:8 | '@'");
    check_refused_text("a:\n\xc2\xa0 b: 1\n", "lookalike-character 2:1 | U+00A0");
    check_refused_text("{a: 1, \xe2\x80\x8b"
                       "b: 2}\n",
                       "lookalike-character 1:8 | U+200B");
    check_refused_text("{rate\xef\xbc\x9a 5}\n", "lookalike-character 1:6 | U+FF1A | ':'");
    check_refused_text("x: 1\na:{b: {c: 1}}\n", "missing-space 2:2");
    check_refused_text("x: 1\nseeds:5\ny: 1\n", "missing-space 2:6");
    check_refused_text("```yaml\na: 1\n```\n", "code-fence 1:1");
}

TEST(yaml, a_comma_inside_a_number_of_a_list_is_doubted)
{
    CHECK(parse("a: [1,000, 2,050/s, 100,200, 5, 000, '1','000']\n") != NULL);
    CHECK_EQUAL(diag.count, 0);
    CHECK_EQUAL(diag.warning_count, 2);
    CHECK_WARNING(&diag, "comma-in-number 1:5 | '1,000' | '1000'");
    CHECK_TEXT(diag.warnings[1].kind.id, "comma-in-number");
    CHECK_MENTIONS(diag.warnings[1].text, "'2,050/s'", "'2050/s'");
    release();
}

TEST(yaml, tags_and_odd_keys_are_refused)
{
    check_refused_text("a: !!python/object x\n", "unsupported-yaml 1:4");
    check_refused_text("a: !!int 5\n", "unsupported-yaml 1:4");
    check_refused_text("? [a, b]\n: c\n", "unsupported-yaml 1:3");
}

TEST(yaml, several_documents_and_empty_files_are_refused)
{
    check_refused_text("a: 1\n---\nb: 2\n", "several-documents 3:1");
    check_refused_text("", "empty-file");
    check_refused_text("# only a comment\n", "empty-file");
}

TEST(yaml, syntax_errors_have_a_place)
{
    check_refused_text("a: [1, 2\nb: 3\n", "invalid-yaml 2:2");
    check_refused_text("a: 'open\n", "invalid-yaml 2:1");
    check_refused_text("a: \"\\q\"\n", "invalid-yaml 1:5");
    check_refused_text("a: *unknown\n", "invalid-yaml 1:4");
}

TEST(yaml, bytes_that_are_no_text_are_refused_at_their_place)
{
    check_refused_text("a: 1\nb: \xff\n", "invalid-encoding 2:4 | 0xff | UTF-8");
    check_refused_text("a: \xc3(\n", "invalid-encoding 1:4 | 0xc3 | UTF-8");
    check_refused_text("a: \xed\xa0\x80\n", "invalid-encoding 1:4 | UTF-8"); /* a surrogate */
    check_refused_text("a: \xc0\xaf\n", "invalid-encoding 1:4 | UTF-8");     /* overlong */
    check_refused_text("a: \xf4\x90\x80\x80\n", "invalid-encoding 1:4 | UTF-8");
    check_refused_text("a: \xe2\x82", "invalid-encoding 1:4 | UTF-8"); /* cut */
    check_refused("a: \0\n", 5, "invalid-encoding 1:4 | 0x00");
    check_refused_text("a: \x1b[31m\n", "invalid-encoding 1:4 | 0x1b");
}

TEST(yaml, an_escaped_nul_is_refused)
{
    check_refused_text("a: \"x\\0y\"\n", "unsupported-yaml 1:4 | NUL");
}

TEST(yaml, aliases_become_copies)
{
    const struct yaml_node *root = parse("a: &x {k: 1}\nb: *x\n");
    REQUIRE(root != NULL);
    CHECK_TEXT(yaml_find(yaml_find(root, "b"), "k")->text, "1");
    release();
}

TEST(yaml, an_alias_bomb_is_refused)
{
    char text[4096] = "a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n";
    for (int level = 1; level < 10; level++) {
        size_t at = strlen(text);
        snprintf(text + at, sizeof(text) - at,
                 "a%d: &a%d [*a%d, *a%d, *a%d, *a%d, *a%d, *a%d, *a%d, *a%d, *a%d, *a%d]\n", level,
                 level, level - 1, level - 1, level - 1, level - 1, level - 1, level - 1, level - 1,
                 level - 1, level - 1, level - 1);
    }
    CHECK(parse(text) == NULL);
    REQUIRE(diag.kept == 1);
    CHECK_ERROR(&diag, "file-too-large 1:19");
    CHECK(arena.used_bytes < 32u << 20);
    release();
}

TEST(yaml, many_values_are_refused_before_they_are_kept)
{
    struct text text;
    text_init(&text);
    for (uint32_t i = 0; i < YAML_NODES_MAX; i++) {
        text_add(&text, "- a\n");
    }
    text_add(&text, "]"); /* no YAML, but behind the last value that is looked at */
    CHECK(parse_bytes(text_of(&text), text.length) == NULL);
    CHECK_ERROR(&diag, "file-too-large 50000:3");
    CHECK_EQUAL(diag.entries[0].place.line, YAML_NODES_MAX);
    release();
    text_release(&text);
}

TEST(yaml, an_alias_inside_its_own_anchor_is_refused)
{
    CHECK(parse("a: &x [1, *x]\n") == NULL);
    CHECK(diag.count >= 1);
    release();
}

/* Refused, with the place of the first node that is too deep? */
static void check_too_deep(const char *part, uint32_t count, uint32_t column)
{
    struct text text;
    text_init(&text);
    for (uint32_t i = 0; i < count; i++) {
        text_add(&text, part);
    }
    CHECK(parse_bytes(text_of(&text), text.length) == NULL);
    CHECK_EQUAL(diag.count, 1);
    CHECK_ERROR(&diag, "too-many");
    CHECK_EQUAL(diag.entries[0].place.column, column);
    release();
    text_release(&text);
}

/* Each of these texts would keep libyaml's loader busy for minutes. */
TEST(yaml, text_that_is_nested_without_end_is_refused_at_once)
{
    check_too_deep("[", 1000000, YAML_DEPTH_MAX + 1);
    check_too_deep("{a: ", 250000, 4 * YAML_DEPTH_MAX - 2); /* the key */
    check_too_deep("- ", 500000, 2 * YAML_DEPTH_MAX + 1);
    check_too_deep("? ", 500000, 2 * YAML_DEPTH_MAX + 1);
}

TEST(yaml, brackets_in_quotes_texts_and_comments_nest_nothing)
{
    char brackets[101] = "";
    memset(brackets, '[', 100);
    char text[1024];
    snprintf(text, sizeof(text), "a: \"%s\" # %s\nb: '%s'\nc: x%s\nd: |\n  %s\n", brackets,
             brackets, brackets, brackets, brackets);
    const struct yaml_node *tree = parse(text);
    REQUIRE(tree != NULL);
    CHECK_TEXT(yaml_find(tree, "a")->text, brackets);
    CHECK_TEXT(yaml_find(tree, "b")->text, brackets);
    CHECK_EQUAL(strlen(yaml_find(tree, "c")->text), 101);
    CHECK_EQUAL(strlen(yaml_find(tree, "d")->text), 101);
    release();
}

TEST(yaml, depth_size_and_anchors_have_limits)
{
    char deep[256] = "a: ";
    for (int level = 0; level < 60; level++) {
        strcat(deep, "[");
    }
    for (int level = 0; level < 60; level++) {
        strcat(deep, "]");
    }
    CHECK(parse(deep) == NULL);
    REQUIRE(diag.kept == 1);
    CHECK_ERROR(&diag, "too-many 1:27");
    release();
    size_t size = SOURCE_BYTES_MAX + 1;
    char *large = malloc(size);
    REQUIRE(large != NULL);
    memset(large, '#', size);
    CHECK(parse_bytes(large, size) == NULL);
    CHECK_EQUAL(diag.entries[0].place.line, 0);
    release();
    const size_t anchors_size = 3 * ((size_t)SOURCE_ANCHORS_MAX + 1);
    for (size_t at = 0; at < anchors_size; at++) {
        large[at] = "&a "[at % 3];
    }
    CHECK(parse_bytes(large, anchors_size) == NULL);
    CHECK_ERROR(&diag, "file-too-large | '&'");
    release();
    free(large);
}

TEST(yaml, a_file_that_cannot_be_read_is_an_error_of_the_file)
{
    arena_init(&arena);
    diag_init(&diag);
    CHECK(yaml_load("/nonexistent/x.yaml", &arena, &diag) == NULL);
    REQUIRE(diag.kept == 1);
    CHECK_ERROR(&diag, "unreadable-file");
    CHECK_EQUAL(diag.entries[0].place.line, 0);
    CHECK(yaml_load("/", &arena, &diag) == NULL);
    REQUIRE(diag.kept == 2);
    CHECK_TEXT(diag.entries[1].kind.id, "not-a-file");
    release();
}

TEST(yaml, an_overlay_joins_mappings_and_replaces_the_rest)
{
    const struct yaml_node *root = parse(
        "base: {a: {x: 1, y: 2}, l: [1, 2], s: old}\nover: {a: {y: 3, z: 4}, l: [9], n: 5}\n");
    REQUIRE(root != NULL);
    const struct yaml_node *joined =
        yaml_overlay(&arena, yaml_find(root, "base"), yaml_find(root, "over"), NULL);
    struct text text;
    text_init(&text);
    yaml_write_flow(joined, &text);
    CHECK_TEXT(text_of(&text), "{a: {x: 1, y: 3, z: 4}, l: [9], s: old, n: 5}");
    text_release(&text);
    CHECK(yaml_overlay(&arena, NULL, root, NULL) == root);
    CHECK(yaml_overlay(&arena, root, NULL, NULL) == root);
    release();
}

TEST(yaml, an_overlay_restarts_where_it_is_told)
{
    static const struct yaml_restart restart = {"retry", "preset"};
    const struct yaml_node *root = parse("base: {retry: {max: 3}, b: {preset: 1, c: 2}}\n"
                                         "over: {retry: {preset: x}, b: {preset: 2}}\n");
    REQUIRE(root != NULL);
    const struct yaml_node *joined =
        yaml_overlay(&arena, yaml_find(root, "base"), yaml_find(root, "over"), &restart);
    struct text text;
    text_init(&text);
    yaml_write_flow(joined, &text);
    CHECK_TEXT(text_of(&text), "{retry: {preset: x}, b: {preset: 2, c: 2}}");
    text_release(&text);
    release();
}

TEST(yaml, replacing_leaves_the_original_alone)
{
    const struct yaml_node *root = parse("{a: 1, b: [x, y], c: 3}");
    REQUIRE(root != NULL);
    struct spec_place place = {0};
    const struct yaml_node *key = yaml_scalar_new(&arena, place, "a");
    const struct yaml_node *nine = yaml_scalar_new(&arena, place, "9");
    const struct yaml_node *changed = yaml_with(&arena, root, key, nine);
    CHECK_TEXT(yaml_find(changed, "a")->text, "9");
    CHECK_TEXT(yaml_find(root, "a")->text, "1");
    const struct yaml_node *removed = yaml_with(&arena, root, key, NULL);
    CHECK_EQUAL(removed->count, 2);
    CHECK(yaml_find(removed, "a") == NULL);
    CHECK_TEXT(yaml_find(removed, "c")->text, "3");
    const struct yaml_node *list = yaml_find(root, "b");
    CHECK_TEXT(yaml_with_item(&arena, list, 1, nine)->items[1]->text, "9");
    CHECK_TEXT(list->items[1]->text, "y");
    release();
}

TEST(yaml, a_null_is_written_as_one_and_a_word_as_a_word)
{
    struct text out;
    text_init(&out);
    yaml_write_flow(parse("{a: null, b: 'null', c: [1, null, \"null\"]}"), &out);
    CHECK_TEXT(text_of(&out), "{a: null, b: \"null\", c: [1, null, \"null\"]}");
    text_release(&out);
    release();
}

/* Writes, reads back, writes again: the same bytes, and the same value of `k`. */
TEST(yaml, what_is_written_reads_back_the_same)
{
    static const char *const values[] = {
        "plain",
        "5ms",
        "1.5",
        "-3",
        "",
        "null",
        "~",
        "a: b",
        "- x",
        "# no",
        "a #b",
        "*x",
        "&x",
        "!t",
        "'",
        "\"",
        "\\",
        "a\nb",
        "a\tb",
        " lead",
        "trail ",
        "[1]",
        "{a}",
        "a,b",
        "@x",
        "`x`",
        "%x",
        "|",
        ">",
        "true",
        "p(99)",
        "./x.so",
        "\xc3\xa4",
        "<<",
        "latency{a:b}",
        "a:",
        "\xc2\x85x",
        "\xe2\x80\xa8y",
        "?",
        "...",
        "---",
        "a\r\nb",
    };
    for (size_t index = 0; index < sizeof(values) / sizeof(values[0]); index++) {
        arena_init(&arena);
        diag_init(&diag);
        struct spec_place place = {0};
        const struct yaml_node *items[] = {yaml_scalar_new(&arena, place, values[index])};
        const struct yaml_node *keys[] = {yaml_scalar_new(&arena, place, "k")};
        const struct yaml_node *list = yaml_sequence_new(&arena, place, items, 1);
        const struct yaml_node *in[] = {list};
        const struct yaml_node *tree = yaml_mapping_new(&arena, place, keys, in, 1);
        struct text first;
        text_init(&first);
        yaml_write(tree, &first);
        const struct yaml_node *back =
            yaml_parse("back", text_of(&first), first.length, &arena, &diag);
        CHECK(back != NULL);
        if (back != NULL) {
            CHECK_TEXT(yaml_find(back, "k")->items[0]->text, values[index]);
            struct text second;
            text_init(&second);
            yaml_write(back, &second);
            CHECK_TEXT(text_of(&second), text_of(&first));
            text_release(&second);
        }
        text_release(&first);
        release();
    }
}

TEST(yaml, block_style_nests)
{
    const struct yaml_node *root =
        parse("{a: {b: [{c: 1, d: [x, y]}, {}], e: []}, f: {}, g: [[1, [2]], 3]}");
    REQUIRE(root != NULL);
    struct text text;
    text_init(&text);
    yaml_write(root, &text);
    CHECK_TEXT(text_of(&text), "a:\n"
                               "  b:\n"
                               "    - c: 1\n"
                               "      d: [x, y]\n"
                               "    - {}\n"
                               "  e: []\n"
                               "f: {}\n"
                               "g:\n"
                               "  - - 1\n"
                               "    - [2]\n"
                               "  - 3\n");
    text_release(&text);
    release();
}

/* ------------------------------------------------------------------------------- diag */

static char *printed; /* what print_diag made last; the caller frees it */
static size_t printed_size;

static char *print_diag(void)
{
    printed = NULL;
    FILE *out = open_memstream(&printed, &printed_size);
    diag_print(&diag, out);
    fclose(out);
    return printed;
}

TEST(diag, errors_print_in_the_order_of_the_file_with_a_caret)
{
    diag_init(&diag);
    static const char source[] = "a: 1\n  latancy: 5ms\n";
    diag_add_source(&diag, "t.yaml", source, sizeof(source) - 1);
    struct spec_place second = {"t.yaml", 2, 3};
    struct spec_place first = {"t.yaml", 1, 4};
    CHECK(!diag_error(&diag, second, 7, MISTAKE_INVALID_VALUE, "odd '%s'", "latancy"));
    diag_error(&diag, first, 1, MISTAKE_INVALID_VALUE, "bad");
    diag_error(&diag, first, 1, MISTAKE_INVALID_VALUE, "bad");
    char *text = print_diag();
    CHECK_TEXT(text, "t.yaml:1:4: error: bad\n"
                     "    1 | a: 1\n"
                     "      |    ^\n"
                     "t.yaml:2:3: error: odd 'latancy'\n"
                     "    2 |   latancy: 5ms\n"
                     "      |   ^~~~~~~\n"
                     "2 errors\n");
    free(text);
    CHECK(diag_has(&diag, first));
    struct spec_place other = {"u.yaml", 1, 4};
    CHECK(!diag_has(&diag, other));
    diag_release(&diag);
}

TEST(diag, printed_messages_are_recorded_as_json)
{
    diag_init(&diag);
    char name[] = "nodes";
    diag_error(&diag, (struct spec_place){"a\"b", 2, 3}, 1, err_suggest(MISTAKE_UNKNOWN_KEY, name),
               "x");
    name[0] = '?'; /* the diag has a copy */
    diag_warn(&diag, (struct spec_place){0}, 1, MISTAKE_NO_EFFECT, "y");
    free(print_diag());
    CHECK_MENTIONS(diagnostics_json(),
                   "{\"severity\":\"warning\",\"id\":\"no-effect\",\"message\":\"y\",\"file\":null,"
                   "\"line\":null,\"column\":null,\"suggestion\":null},",
                   "{\"severity\":\"error\",\"id\":\"unknown-key\",\"message\":\"x\",\"file\":"
                   "\"a\\\"b\",\"line\":2,\"column\":3,\"suggestion\":\"nodes\"}]");
    diag_release(&diag);
}

TEST(diag, only_the_first_twenty_are_shown)
{
    diag_init(&diag);
    for (uint32_t line = 1; line <= 25; line++) {
        struct spec_place place = {"t.yaml", line, 1};
        diag_error(&diag, place, 1, MISTAKE_INVALID_VALUE, "bad");
    }
    CHECK_EQUAL(diag.count, 25);
    char *text = print_diag();
    CHECK(strstr(text, "t.yaml:20:1:") != NULL);
    CHECK(strstr(text, "t.yaml:21:1:") == NULL);
    CHECK_SNAPSHOT(strstr(text, "t.yaml:20:1:"), "25", "20");
    free(text);
    diag_release(&diag);
}

TEST(diag, no_error_prints_nothing_and_one_is_singular)
{
    diag_init(&diag);
    char *text = print_diag();
    CHECK_TEXT(text, "");
    free(text);
    struct spec_place nowhere = {0};
    diag_error(&diag, nowhere, 1, MISTAKE_INVALID_VALUE, "bad");
    struct spec_place file = {"x\033y", 0, 0};
    text = print_diag();
    CHECK_TEXT(text, "error: bad\n1 error\n");
    free(text);
    diag_error(&diag, file, 1, MISTAKE_INVALID_VALUE, "with a \033[31m control character");
    text = print_diag();
    CHECK_TEXT(text, "error: bad\nx?y: error: with a ?[31m control character\n2 errors\n");
    free(text);
    diag_release(&diag);
}

TEST(diag, a_long_line_is_shown_around_the_column)
{
    diag_init(&diag);
    char source[500];
    memset(source, 'x', sizeof(source));
    source[300] = 'Y';
    diag_add_source(&diag, "t", source, sizeof(source));
    struct spec_place place = {"t", 1, 301};
    diag_error(&diag, place, 500, MISTAKE_INVALID_VALUE, "here");
    char *text = print_diag();
    char *shown = strchr(text, '\n') + 1;
    char *caret = strchr(shown, '\n') + 1;
    CHECK_EQUAL(strchr(caret, '^') - caret, strchr(shown, 'Y') - shown);
    CHECK(strstr(shown, "| ...x") != NULL);
    CHECK(strlen(shown) < 260);
    free(text);
    diag_release(&diag);
}

TEST(diag, a_place_behind_the_end_of_the_file_is_harmless)
{
    diag_init(&diag);
    diag_add_source(&diag, "t", "a", 1);
    struct spec_place place = {"t", 99, 99};
    diag_error(&diag, place, 5, MISTAKE_INVALID_VALUE, "nowhere");
    char *text = print_diag();
    CHECK_TEXT(text, "t:99:99: error: nowhere\n   99 | \n      | ^\n1 error\n");
    free(text);
    diag_release(&diag);
}

TEST(diag, what_a_terminal_would_obey_is_not_printed)
{
    diag_init(&diag);
    static const char source[] = "\xc3\xa4\t\x1b[2J\xff\xc2\x9b. x";
    diag_add_source(&diag, "t", source, sizeof(source) - 1);
    struct spec_place place = {"t", 1, 11};
    diag_error(&diag, place, 1, MISTAKE_INVALID_VALUE, "here");
    char *text = print_diag();
    CHECK_TEXT(text, "t:1:11: error: here\n    1 | \xc3\xa4 ?[2J??. x\n"
                     "      |           ^\n1 error\n");
    free(text);
    diag_release(&diag);
}
