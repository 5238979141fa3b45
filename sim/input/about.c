/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Summaries of scenarios. */
#include "sim/input/about.h"

#include <ctype.h>
#include <string.h>

const char *about_text(const struct yaml_node *mapping, const char *key)
{
    const struct yaml_node *node = yaml_find(mapping, key);
    return node != NULL && node->kind == YAML_SCALAR && !yaml_is_null(node) ? node->text : "";
}

/* A copy in which each run of white space is one space, with none at either end. */
static char *one_line(const char *text, struct arena *arena)
{
    char *line = arena_strdup(arena, text);
    size_t length = 0;
    for (const char *at = text; *at != '\0'; at++) {
        if (!isspace((unsigned char)*at)) {
            line[length++] = *at;
        } else if (length > 0 && line[length - 1] != ' ') {
            line[length++] = ' ';
        }
    }
    line[length > 0 && line[length - 1] == ' ' ? length - 1 : length] = '\0';
    return line;
}

/* True if the period at line[at] ends an abbreviation or an initial. */
static bool is_abbreviation(const char *line, size_t at)
{
    static const char *const words[] = {"e.g", "i.e", "al", "vs", "cf", "Fig", "fig", "ch", ".."};
    size_t start = at;
    while (start > 0 && strchr(" (", line[start - 1]) == NULL) {
        start--;
    }
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        if (at - start == strlen(words[i]) && memcmp(line + start, words[i], at - start) == 0) {
            return true;
        }
    }
    return at - start == 1 && isupper((unsigned char)line[start]);
}

const char *about_summary(const struct yaml_node *tree, struct arena *arena)
{
    char *line = one_line(about_text(tree, "summary"), arena);
    if (*line != '\0') {
        return line;
    }
    line = one_line(about_text(tree, "description"), arena);
    for (size_t at = 0; line[at] != '\0'; at++) {
        if (strchr(".?!", line[at]) != NULL && line[at + 1] == ' ' &&
            (line[at] != '.' || !is_abbreviation(line, at))) {
            line[at + 1] = '\0';
        }
    }
    return line;
}

static const struct yaml_node *drop(const struct yaml_node *tree, const char *key,
                                    struct arena *arena)
{
    const struct yaml_node *name = yaml_find_key(tree, key);
    return name == NULL ? tree : yaml_with(arena, tree, name, NULL);
}

const struct yaml_node *about_inherited(const struct yaml_node *base, const struct yaml_node *tree,
                                        struct arena *arena)
{
    base = drop(base, "formerName", arena);
    base = drop(base, "captions", arena);
    return yaml_find(tree, "description") != NULL ? drop(base, "summary", arena) : base;
}
