/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The scanner knows the shell's words, quotes, comments and operators. It leaves alone what it does
 * not understand, such as a here-document and the commands inside a quoted string. */
#include "sim/input/shell_scripts.h"

#include "sim/base/host_view.h"
#include "sim/spec/cluster.h"
#include "sim/base/script_mark.h"
#include "sim/input/option.h"
#include "sim/spec/judging.h"
#include "sim/spec/program.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define FALLBACK  SCRIPT_MARK "'/"
#define OPERATORS ";&|()<>`\n"

struct rewriting {
    const char *directory;      /* of the scenario */
    const char *base_directory; /* leads from there to the base; NULL: scripts are resolved */
    struct arena *arena;
    bool has_image; /* the group runs a container */
};

enum position {
    AT_PROGRAM,
    AT_SCRIPT, /* after an interpreter and its flags */
    AT_ARGUMENT,
};

/* ------------------------------------------------------------------------------------- paths */

static bool find_file(const char *directory, const char *path, char found[PATH_MAX])
{
    char joined[PATH_MAX];
    struct stat status;
    return snprintf(joined, sizeof(joined), "%s/%s", path[0] == '/' ? "" : directory, path) <
               PATH_MAX &&
           host_view_realpath(joined, found) != NULL &&
           stat(host_view_examine(found), &status) == 0 && S_ISREG(status.st_mode);
}

static const char *quoted(const char *text, struct arena *arena)
{
    const char *result = "'";
    for (const char *quote = strchr(text, '\''); quote != NULL; quote = strchr(text, '\'')) {
        result = arena_printf(arena, "%s%.*s'\\''", result, (int)(quote - text), text);
        text = quote + 1;
    }
    return arena_printf(arena, "%s%s'", result, text);
}

/* The path as the node sees it, or NULL if it is not relative to a scenario. A path of a base
 * scenario has the form DIRECTORY/./PATH. */
static const char *path_on_node(const char *path)
{
    const bool is_relative = strncmp(path, "./", 2) == 0 || strncmp(path, "../", 3) == 0;
    const char *own = is_relative ? path : NULL;
    for (const char *at = strstr(path, "/./"); at != NULL && (is_relative || path[0] == '/');
         at = strstr(at + 1, "/./")) {
        own = at + 1;
    }
    return own;
}

/* Returns the replacement of a word that names an existing file, or NULL. */
static const char *replace_word(const struct rewriting *how, const char *word)
{
    struct arena *arena = how->arena;
    const size_t length = strlen(word);
    const bool is_quoted =
        length > 2 && strchr("'\"", word[0]) != NULL && word[length - 1] == word[0];
    const char *path = is_quoted ? arena_strndup(arena, word + 1, length - 2) : word;
    const char *own = path_on_node(path);
    char found[PATH_MAX];
    if (own == NULL || strpbrk(path, "'\"\\$`") != NULL) {
        return NULL;
    }
    const bool is_beside = find_file(how->directory, path, found);
    if (how->base_directory != NULL) {
        const char *moved = arena_printf(
            arena, "%s%s/%s", how->base_directory[0] == '/' ? "" : "./", how->base_directory, path);
        return !is_beside && find_file(how->directory, moved, found) ? quoted(moved, arena) : NULL;
    }
    if (!is_beside) {
        return NULL;
    }
    char directory[PATH_MAX];
    char fixed[PATH_MAX];
    const bool is_fixed = host_view_directory(how->directory, directory) &&
                          host_view_fixed(directory, path, fixed) != NULL;
    own = quoted(own, arena);
    return arena_printf(arena, "\"$(test -e %s && printf %%s %s%s%s)\"", own, own, FALLBACK,
                        quoted((is_fixed ? fixed : found) + 1, arena) + 1);
}

/* ------------------------------------------------------------------------------------ syntax */

static size_t word_length(const char *word)
{
    size_t at = 0;
    char quote = '\0';
    for (; word[at] != '\0' && (quote != '\0' || strchr(" \t" OPERATORS, word[at]) == NULL); at++) {
        if (word[at] == '\\' && quote != '\'' && word[at + 1] != '\0') {
            at++;
        } else if (word[at] == quote) {
            quote = '\0';
        } else if (quote == '\0' && (word[at] == '\'' || word[at] == '"')) {
            quote = word[at];
        }
    }
    return at;
}

/* Is the program in the list? Its directory and its version, as in python3.11, do not count. */
static bool is_one_of(const char *word, const char *list, struct arena *arena)
{
    const char *name = strrchr(word, '/') != NULL ? strrchr(word, '/') + 1 : word;
    const int length = 1 + (int)strcspn(name[0] != '\0' ? name + 1 : name, "0123456789");
    return strstr(list, arena_printf(arena, " %.*s ", length, name)) != NULL;
}

static enum position position_after(enum position position, const char *word, struct arena *arena)
{
    static const char prefixes[] =
        " ! { if then elif else while until do exec env nohup time timeout ";
    static const char interpreters[] = " . source sh bash dash python perl ruby node php lua java ";
    if (position == AT_ARGUMENT || word[0] == '-' || strcmp(word, "\\\n") == 0) {
        return position;
    }
    if (position == AT_SCRIPT) {
        return AT_ARGUMENT;
    }
    const bool is_assignment = word[strcspn(word, "=/")] == '=';
    const bool is_duration =
        word[0] >= '0' && word[0] <= '9' && strlen(word + strspn(word, "0123456789.")) <= 1;
    if (is_assignment || is_duration || is_one_of(word, prefixes, arena)) {
        return AT_PROGRAM;
    }
    return is_one_of(word, interpreters, arena) ? AT_SCRIPT : AT_ARGUMENT;
}

static const char *rewrite(const struct rewriting *how, const char *command)
{
    enum position position = AT_PROGRAM;
    char redirection = '\0'; /* the operator before the next word */
    bool is_in_backquotes = false;
    const char *done = "";
    const char *rest = command; /* the text that is not in `done` */
    for (const char *at = command; *at != '\0' && strncmp(at, "<<", 2) != 0;) {
        const size_t length = word_length(at);
        if (*at == '#') {
            at += strcspn(at, "\n");
        } else if (*at == '<' || *at == '>') {
            redirection = *at;
            at += 1 + strspn(at + 1, ">&|");
        } else if (length == 0) {
            const bool ends_substitution = *at == ')' || (*at == '`' && is_in_backquotes);
            is_in_backquotes ^= *at == '`';
            position = *at == ' ' || *at == '\t' ? position
                       : ends_substitution       ? AT_ARGUMENT
                                                 : AT_PROGRAM;
            at++;
        } else {
            const char *word = arena_strndup(how->arena, at, length);
            const bool must_exist =
                redirection != '\0' ? redirection == '<' : position != AT_ARGUMENT;
            const char *replacement = must_exist ? replace_word(how, word) : NULL;
            if (replacement != NULL) {
                done =
                    arena_printf(how->arena, "%s%.*s%s", done, (int)(at - rest), rest, replacement);
                rest = at + length;
            }
            position = redirection != '\0' ? position : position_after(position, word, how->arena);
            redirection = '\0';
            at += length;
        }
    }
    return rest == command ? command : arena_printf(how->arena, "%s%s", done, rest);
}

/* ------------------------------------------------------------------------------------- trees */

/* True if the value of `key`, in the mapping under `parent`, is one or more shell commands. */
static bool holds_commands(const char *parent, const char *key, struct arena *arena)
{
    return strcmp(parent, "commands") == 0 ||
           strstr(" options.compare options.roleCommand ready.command readyAfterRestart.command "
                  "always.command ",
                  arena_printf(arena, " %s.%s ", parent, key)) != NULL;
}

/* True for the third word of a command line such as [sh, -ec, COMMAND]. */
static bool is_shell_argument(const struct yaml_node *words, uint32_t index, struct arena *arena)
{
    if (index != 2 || words->items[0]->kind != YAML_SCALAR ||
        words->items[1]->kind != YAML_SCALAR) {
        return false;
    }
    const char *flags = words->items[1]->text;
    return is_one_of(words->items[0]->text, " sh bash dash ", arena) && flags[0] == '-' &&
           flags[strlen(flags) - 1] == 'c';
}

static const struct yaml_node *rewrite_scalar(const struct rewriting *how,
                                              const struct yaml_node *node, bool is_in_collection)
{
    char found[PATH_MAX];
    /* Without an image, option_resolve_file takes an item of a list or map that is only a path. */
    if (node->kind != YAML_SCALAR ||
        (is_in_collection && !how->has_image && find_file(how->directory, node->text, found))) {
        return node;
    }
    struct yaml_node *copy = arena_alloc(how->arena, sizeof(*copy));
    *copy = *node;
    copy->text = rewrite(how, node->text);
    return copy->text == node->text ? node : copy;
}

/* `node` is the value of `key` in the mapping under `parent`. YAML_DEPTH_MAX limits the recursion.
 */
static const struct yaml_node *rewrite_tree(const struct rewriting *how,
                                            const struct yaml_node *node, const char *parent,
                                            const char *key)
{
    struct arena *arena = how->arena;
    const bool is_option = strcmp(parent, "options") == 0;
    if (node->kind == YAML_SCALAR) {
        const bool is_in_map = !is_option && strcmp(parent, "always") != 0;
        return holds_commands(parent, key, arena) ? rewrite_scalar(how, node, is_in_map) : node;
    }
    struct rewriting inner = *how;
    inner.has_image |= option_has_image(node);
    for (uint32_t i = 0; i < node->count; i++) {
        const struct yaml_node *item = node->items[i];
        if (node->kind == YAML_MAPPING) {
            item = rewrite_tree(&inner, item, key, node->keys[i]->text);
            node = item == node->items[i] ? node : yaml_with(arena, node, node->keys[i], item);
        } else {
            item = is_option && !how->has_image && is_shell_argument(node, i, arena)
                       ? rewrite_scalar(how, item, true)
                       : rewrite_tree(how, item, parent, key);
            node = item == node->items[i] ? node : yaml_with_item(arena, node, i, item);
        }
    }
    return node;
}

const char *shell_scripts_resolve(const char *command, const char *directory, struct arena *arena)
{
    return rewrite(&(struct rewriting){.directory = directory, .arena = arena}, command);
}

const struct yaml_node *shell_scripts_resolve_options(const struct yaml_node *options,
                                                      const char *directory, struct arena *arena)
{
    return rewrite_tree(&(struct rewriting){.directory = directory, .arena = arena}, options, "",
                        "options");
}

const struct yaml_node *shell_scripts_rebase(const struct yaml_node *tree, const char *own,
                                             const char *directory, struct arena *arena)
{
    return rewrite_tree(&(struct rewriting){own, directory, arena, false}, tree, "", "");
}

static uint32_t count_in(const char *text)
{
    uint32_t count = 0;
    for (const char *at = strstr(text, FALLBACK); at != NULL; at = strstr(at + 1, FALLBACK)) {
        count++;
    }
    return count;
}

uint32_t shell_scripts_count(const struct run_spec *spec)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < spec->check_count; i++) {
        count += spec->checks[i].command != NULL ? count_in(spec->checks[i].command->text) : 0;
    }
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        const struct spec_group *group = at.part;
        for (uint32_t k = 0; spec_runs_programs(group) && k < group->model->option_count; k++) {
            const char *text = NULL;
            for (uint32_t i = 0; (text = spec_option_text(group, k, i)) != NULL; i++) {
                count += count_in(text);
            }
        }
    }
    return count;
}
