/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * YAML editing: each kind of change in each YAML style, with surrounding comments. Changes are
 * specified as for schema_set: a path and a value, or null. */
#include "sim/input/edit.h"

#include "sim/base/base.h"
#include "tests/unit/harness.h"

#include <stdlib.h>

static struct arena arena;

/* `tree` with `value` under the last key of the path, whose parts are keys and numbers of items;
 * NULL takes the entry out. */
static const struct yaml_node *with(const struct yaml_node *tree, const char *path,
                                    const struct yaml_node *value)
{
    const size_t length = strcspn(path, "/");
    const char *part = arena_strndup(&arena, path, length);
    const char *rest = path[length] == '/' ? path + length + 1 : NULL;
    if (tree->kind == YAML_MAPPING) {
        const struct yaml_node *key = yaml_find_key(tree, part);
        key = key != NULL ? key : yaml_scalar_new(&arena, (struct spec_place){0}, part);
        return yaml_with(&arena, tree, key,
                         rest == NULL ? value : with(yaml_find(tree, part), rest, value));
    }
    const uint32_t index = (uint32_t)strtoul(part, NULL, 10);
    if (rest != NULL || value != NULL) {
        const struct yaml_node *item = rest == NULL ? value : with(tree->items[index], rest, value);
        return yaml_with_item(&arena, tree, index, item);
    }
    const struct yaml_node **items =
        arena_alloc_array(&arena, tree->count, sizeof(const struct yaml_node *));
    uint32_t count = 0;
    for (uint32_t i = 0; i < tree->count; i++) {
        items[count] = tree->items[i];
        count += i == index ? 0 : 1;
    }
    return yaml_sequence_new(&arena, tree->place, items, count);
}

/* The text with `value` (YAML, or NULL) at the path; "refused" when no edit does it. */
static const char *edited(const char *text, const char *path, const char *value)
{
    struct diag diag;
    struct text out;
    diag_init(&diag);
    text_init(&out);
    const struct yaml_node *from = yaml_parse("t", text, strlen(text), &arena, &diag);
    diag_print(&diag, stdout);
    const struct yaml_node *node = value == NULL ? NULL : yaml_parse_own(value, &arena);
    const bool is_edited = from != NULL && edit_text(text, from, with(from, path, node), &out);
    const char *result = is_edited ? arena_strdup(&arena, text_of(&out)) : "refused";
    text_release(&out);
    diag_release(&diag);
    return result;
}

struct row {
    const char *text;
    const char *path;
    const char *value;
    const char *wanted;
};

static void check_rows(const struct row *rows, uint32_t count)
{
    arena_init(&arena);
    for (uint32_t i = 0; i < count; i++) {
        CHECK_TEXT(edited(rows[i].text, rows[i].path, rows[i].value), rows[i].wanted);
    }
    arena_release(&arena);
}

TEST(edit, a_scalar_is_written_in_its_quotes)
{
    static const struct row rows[] = {
        {"a: 1 # one\nb: 2\n", "a", "5", "a: 5 # one\nb: 2\n"},
        {"a: 1\r\nb: 2\r\n", "a", "5", "a: 5\r\nb: 2\r\n"},
        {"{a: \"x\", b: 'y'}", "b", "z", "{a: \"x\", b: 'z'}"},
        {"a: \"x\"   # \xc3\xa9\n", "a", "z", "a: \"z\"   # \xc3\xa9\n"},
        {"\xc3\xa9: [\xc3\xa9, x, y]\n", "\xc3\xa9/1", "z", "\xc3\xa9: [\xc3\xa9, z, y]\n"},
        {"a: &n 1\nb: *n\n", "a", "5", "refused"},
        {"a: x\n", "a", "\"say \\\"x\\\"\"", "a: \"say \\\"x\\\"\"\n"},
        {"a: 5s # short\n", "a", "{fixed: 5s, more: 1}", "a: {fixed: 5s, more: 1} # short\n"},
        {"a:\n  b: 1\n  c: 2\nd: 3\n", "a", "7", "a:\n  7\nd: 3\n"},
    };
    check_rows(rows, ARRAY_COUNT(rows));
}

TEST(edit, a_new_key_stands_behind_the_others_in_their_style)
{
    static const struct row rows[] = {
        {"a: 1 # one\n", "z", "9", "a: 1 # one\nz: 9\n"},
        {"a: 1", "z", "9", "a: 1\nz: 9"},
        {"{a: 1, b: {c: 2}}\n", "b/z", "9", "{a: 1, b: {c: 2, z: 9}}\n"},
        {"a: {}\nb: 1\n", "a/z", "9", "a: {z: 9}\nb: 1\n"},
        {"a:\n  b: 1 # one\n  # two\n\nc: 3\n", "a/z", "9",
         "a:\n  b: 1 # one\n  z: 9\n  # two\n\nc: 3\n"},
        {"l:\n  - b: 1\n    c: {d: 2}\n  - e: 3\n", "l/0/z", "{x: 9}",
         "l:\n  - b: 1\n    c: {d: 2}\n    z: {x: 9}\n  - e: 3\n"},
        {"a:\n  b: |\n    text\n    more\nc: 3\n", "a/z", "9",
         "a:\n  b: |\n    text\n    more\n  z: 9\nc: 3\n"},
        {"a:\n  b: [1,\n      2]\nc: 3\n", "a/z", "9", "a:\n  b: [1,\n      2]\n  z: 9\nc: 3\n"},
        {"x: &x {k: 1}\na:\n  b: *x # same\nc: 3\n", "a/z", "9",
         "x: &x {k: 1}\na:\n  b: *x # same\n  z: 9\nc: 3\n"},
    };
    check_rows(rows, ARRAY_COUNT(rows));
}

TEST(edit, what_is_taken_out_leaves_the_rest_as_it_was)
{
    static const struct row rows[] = {
        {"# top\na: 1\nb: 2 # two\n# c\nc: 3\n", "b", NULL, "# top\na: 1\n# c\nc: 3\n"},
        {"a: 1\nb:\n  c: 2\n  d: 3\n", "b", NULL, "a: 1\n"},
        {"a: 1\nb: 2", "b", NULL, "a: 1\n"},
        {"{a: 1, b: 2, c: 3}", "a", NULL, "{b: 2, c: 3}"},
        {"{a: 1, b: 2, c: 3}", "b", NULL, "{a: 1, c: 3}"},
        {"{a: 1, b: 2, c: 3}", "c", NULL, "{a: 1, b: 2}"},
        {"x: {a: 1}\ny: 2\n", "x/a", NULL, "x: {}\ny: 2\n"},
        {"x:\n  a: 1 # one\ny: 2\n", "x/a", NULL, "x:\n  {} # one\ny: 2\n"},
        {"l:\n  - a: 1\n    b: 2\n  - c: 3\n", "l/0/a", NULL, "l:\n  - b: 2\n  - c: 3\n"},
        {"l:\n  - a: 1\n    b: 2\n  - c: 3\n", "l/0", NULL, "l:\n  - c: 3\n"},
        {"l: [a, b, c]\n", "l/1", NULL, "l: [a, c]\n"},
        {"l:\n  - a\nm: 1\n", "l/0", NULL, "l:\n  []\nm: 1\n"},
        {"a: |\n  text\n\nb: 2\n", "a", NULL, "b: 2\n"},
    };
    check_rows(rows, ARRAY_COUNT(rows));
}

TEST(edit, an_anchor_can_not_mean_two_things)
{
    static const struct row rows[] = {
        {"a: &x {k: 1}\nb: *x\n", "a/k", "2", "refused"},
        {"a: &x {k: 1}\nb: *x\n", "b/k", "2", "refused"},
    };
    check_rows(rows, ARRAY_COUNT(rows));
}
