/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall completion: shell completions for the word being typed.
 *
 * This file has no list of options. It runs the typed command with --version, and argp passes its
 * tables to the version hook. The argument type of an option or command follows from its
 * placeholder in the help: SCENARIO, RESULTS, PATH=VALUE, "json|text". */
#include "sim/cli/cli.h"

#include "analysis/results/results.h"
#include "reports/formats.h"
#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/input/schema.h"

#include <argp.h>
#include <glob.h>
#include <string.h>

static const char doc[] =
    "Prints a shell script that completes commands, options, scenarios, results and keys. `make "
    "install` and the Debian package install it for each shell.\v"
    "Examples:\n"
    "  source <(squall completion bash)\n"
    "  squall completion zsh >~/.zfunc/_squall\n"
    "  squall completion fish >~/.config/fish/completions/squall.fish\n\n"
    "The scripts call this command with a command line after `--`. It then prints the completions "
    "of the last word.";

static const struct {
    const char *shell;
    const char *script;
} shells[] = {
    {"bash", "_squall()\n"
             "{\n"
             "    local words found cut line=${COMP_LINE:0:COMP_POINT}\n"
             "    read -ra words <<<\"$line\"\n"
             "    [[ $line == *[[:blank:]] ]] && words+=('')\n"
             "    # What is replaced begins behind the last '=' or ':'.\n"
             "    cut=${words[-1]%\"${words[-1]##*[=:]}\"}\n"
             "    COMPREPLY=()\n"
             "    while IFS= read -r found; do\n"
             "        COMPREPLY+=(\"${found#\"$cut\"}\")\n"
             "    done < <(\"$1\" completion bash -- \"${words[@]}\" 2>/dev/null)\n"
             "    [[ ${COMPREPLY[0]-} != *[/=.] ]] || compopt -o nospace\n"
             "}\n"
             "complete -o default -F _squall squall\n"},
    {"zsh",
     "#compdef squall\n"
     "_squall()\n"
     "{\n"
     "    local found\n"
     "    local -a whole open\n"
     "    for found in \"${(@f)$(\"${words[1]}\" completion zsh -- \"${(@)words[1,CURRENT]}\" "
     "2>/dev/null)}\"; do\n"
     "        found=${${found//:/\\\\:}/$'\\t'/:}\n"
     "        case ${found%%:*} in\n"
     "        '') ;;\n"
     "        *[/=.]) open+=(\"$found\") ;;\n"
     "        *) whole+=(\"$found\") ;;\n"
     "        esac\n"
     "    done\n"
     "    (( $#whole + $#open )) || { _files; return }\n"
     "    _describe squall whole -- open -S ''\n"
     "}\n"
     "if [ \"$funcstack[1]\" = _squall ]; then _squall \"$@\"; else compdef _squall squall; fi\n"},
    {"fish",
     "function __squall\n"
     "    set -l typed (commandline -opc) (commandline -ct)\n"
     "    set -l found ($typed[1] completion fish -- $typed 2>/dev/null)\n"
     "    set -q found[1]; and printf '%s\\n' $found; or __fish_complete_path (commandline -ct)\n"
     "end\n"
     "complete -c squall -f -a '(__squall)'\n"},
};

/* The command line that is being completed. */
static struct {
    char **words; /* the last word is being typed */
    uint32_t count;
    const char *typed; /* the part to complete: "j" of "--format=j" */
    bool is_explained; /* a tab and a help text follow each offer */
} asked;

static void offer_for(const char *argument);

static void offer(const char *word, const char *help)
{
    if (strncmp(word, asked.typed, strlen(asked.typed)) != 0) {
        return;
    }
    const char *whole = asked.words[asked.count - 1];
    printf("%.*s%s", (int)(asked.typed - whole), whole, word);
    if (asked.is_explained && help != NULL) {
        printf("\t%.*s", (int)strcspn(help, "\n"), help);
    }
    printf("\n");
}

/* Offers the files that match a pattern, without the suffix `end`. With `is_named`, it omits their
 * directories. */
static void offer_files(const char *pattern, const char *end, bool is_named)
{
    glob_t found;
    if (glob(pattern, GLOB_TILDE_CHECK, NULL, &found) != 0) {
        return;
    }
    for (size_t i = 0; i < found.gl_pathc; i++) {
        char *path = found.gl_pathv[i];
        path[strlen(path) - strlen(end)] = '\0';
        offer(is_named && strrchr(path, '/') != NULL ? strrchr(path, '/') + 1 : path, NULL);
    }
    globfree(&found);
}

static void offer_here(const char *end)
{
    char pattern[4200];
    snprintf(pattern, sizeof(pattern), "%.4000s*%s", asked.typed, end);
    offer_files(pattern, "", false);
}

static void offer_scenarios(void)
{
    char pattern[4300];
    snprintf(pattern, sizeof(pattern), "%s/*/*.yaml", installed_scenarios());
    offer_files(pattern, ".yaml", true);
    offer_files("scenarios/*/*.yaml", ".yaml", true);
    offer_here(".yaml");
    offer_here("/");
}

static void offer_results(void)
{
    offer_files("out/*/results.sqlite", "/results.sqlite", true);
    offer_here("/");
}

static void offer_formats(void)
{
    for (uint32_t i = 0; format_at(i) != NULL; i++) {
        offer(format_at(i)->name, format_at(i)->summary);
    }
}

static void offer_key(void *context, const char *path, const struct schema_key *key)
{
    char whole[600];
    snprintf(whole, sizeof(whole), "%s%s", path, key->object != NULL ? "." : (const char *)context);
    offer(whole, key->description);
}

static void offer_keys(void)
{
    static char end[] = "";
    schema_continue(asked.typed, offer_key, end);
}

/* Offers the values of a key if its whole path has been typed. */
static void offer_values(void *context, const char *path, const struct schema_key *key)
{
    if (strcmp(path, context) != 0) {
        return;
    }
    const char *const *names = schema_names(key, catalog_get());
    for (; names != NULL && *names != NULL; names++) {
        offer(*names, NULL);
    }
    offer_for(key->type == SCHEMA_BOOLEAN  ? "true|false"
              : key->type == SCHEMA_CHOICE ? key->choices
                                           : "");
}

static void offer_settings(void)
{
    static char end[] = "=";
    static char path[300];
    const char *equals = strchr(asked.typed, '=');
    if (equals == NULL) {
        schema_continue(asked.typed, offer_key, end);
        return;
    }
    snprintf(path, sizeof(path), "%.*s", (int)(equals - asked.typed), asked.typed);
    asked.typed = equals + 1;
    schema_continue(path, offer_values, path);
}

static void offer_templates(void)
{
    for (uint32_t i = 0; template_name(i) != NULL; i++) {
        offer(template_name(i), NULL);
    }
}

static bool offer_row(void *, const struct results_row *row)
{
    offer(row->values[0].text, row->values[1].text);
    return true;
}

/* Offers the failing seeds of the results on the command line, shortest run first. */
static void offer_seeds(void)
{
    static const char sql[] = "SELECT DISTINCT seed, verdict FROM run "
                              "WHERE verdict IN ('fail', 'error') ORDER BY events LIMIT 100";
    struct text path;
    bool is_found = false;
    text_init(&path);
    for (uint32_t i = 2; i + 1 < asked.count && !is_found; i++) {
        is_found = asked.words[i][0] != '-' && find_results(asked.words[i], &path, NULL);
    }
    struct results *results = is_found ? results_open(text_of(&path), RESULTS_READ, NULL) : NULL;
    if (results != NULL) {
        (void)results_query(results, sql, NULL, 0, offer_row, NULL, NULL);
    }
    results_close(results, NULL);
    text_release(&path);
}

static const struct {
    const char *word;
    void (*offer)(void);
} kinds[] = {
    {"SCENARIO", offer_scenarios}, {"RESULTS", offer_results},     {"OLD", offer_results},
    {"NEW", offer_results},        {"A", offer_results},           {"B", offer_results},
    {"PATH", offer_keys},          {"PATH=VALUE", offer_settings}, {"NAME[=FILE]", offer_formats},
    {"TEMPLATE", offer_templates}, {"SEED", offer_seeds},          {"SEEDS", offer_seeds},
};

/* Offers completions for an argument such as "SCENARIO|RESULTS", "[OLD] NEW..." or "json|text".
 * Lower-case words are literals. */
static void offer_for(const char *argument)
{
    static const char letters[] = "abcdefghijklmnopqrstuvwxyz-";
    for (const char *at = argument; *at != '\0';) {
        at += strspn(at, "| [\n");
        const size_t length = strcspn(at, "| \n");
        for (uint32_t i = 0; i < ARRAY_COUNT(kinds); i++) {
            const size_t own = strlen(kinds[i].word);
            if (strncmp(at, kinds[i].word, own) == 0 && strchr("].| \n", at[own]) != NULL) {
                kinds[i].offer();
            }
        }
        char word[64];
        const size_t own = strspn(at, letters);
        if (at[0] >= 'a' && own < sizeof(word) && strchr("]| \n", at[own]) != NULL) {
            snprintf(word, sizeof(word), "%.*s", (int)own, at);
            offer(word, NULL);
        }
        at += length;
    }
}

/* ------------------------------------------------------------------------------- argp's tables */

/* Returns the row of a typed option, or NULL. The recursion over the tables is finite. */
static const struct argp_option *find_option(const struct argp *argp, const char *typed)
{
    for (const struct argp_option *row = argp->options;
         row != NULL && (row->name != NULL || row->key != 0 || row->doc != NULL); row++) {
        const bool is_long =
            row->name != NULL && strncmp(typed, "--", 2) == 0 && strcmp(typed + 2, row->name) == 0;
        const bool is_short = typed[0] == '-' && typed[1] == row->key && typed[2] == '\0';
        if (is_long || is_short) {
            return row;
        }
    }
    const struct argp_option *found = NULL;
    for (const struct argp_child *child = argp->children;
         found == NULL && child != NULL && child->argp != NULL; child++) {
        found = find_option(child->argp, typed);
    }
    return found;
}

/* The recursion over the tables is finite. */
static void offer_options(const struct argp *argp)
{
    for (const struct argp_option *row = argp->options;
         row != NULL && (row->name != NULL || row->key != 0 || row->doc != NULL); row++) {
        if (row->name != NULL && (row->flags & OPTION_HIDDEN) == 0) {
            char option[80];
            snprintf(option, sizeof(option), "--%s", row->name);
            offer(option, row->doc);
        }
    }
    for (const struct argp_child *child = argp->children; child != NULL && child->argp != NULL;
         child++) {
        offer_options(child->argp);
    }
}

/* The recursion over the tables is finite. */
static void offer_arguments(const struct argp *argp)
{
    if (argp->args_doc != NULL) {
        offer_for(argp->args_doc);
    }
    for (const struct argp_child *child = argp->children; child != NULL && child->argp != NULL;
         child++) {
        offer_arguments(child->argp);
    }
}

/* argp calls this hook for --version, with the tables of the command that is being completed. */
static void offer_from(FILE *, struct argp_state *state)
{
    const struct argp *argp = state->root_argp;
    char option[80];
    const char *equals = strchr(asked.typed, '=');
    const struct argp_option *row = find_option(argp, asked.words[asked.count - 2]);
    if (row != NULL && row->arg != NULL) {
        offer_for(row->arg);
    } else if (asked.typed[0] == '-' && equals != NULL) {
        snprintf(option, sizeof(option), "%.*s", (int)(equals - asked.typed), asked.typed);
        row = find_option(argp, option);
        asked.typed = equals + 1;
        offer_for(row != NULL && row->arg != NULL ? row->arg : "");
    } else if (asked.typed[0] == '-') {
        offer_options(argp);
    } else {
        offer_arguments(argp);
    }
}

/* ------------------------------------------------------------------------------- the command */

static void offer_commands(void)
{
    for (const struct command *command = commands; command->name != NULL; command++) {
        offer(command->name, command->summary);
    }
    offer("--help", NULL);
    offer("--version", NULL);
}

static int complete(void)
{
    char version[] = "--version";
    char *arguments[] = {asked.words[1], version, NULL};
    if (asked.count <= 2) {
        offer_commands();
        return EXIT_HELD;
    }
    for (const struct command *command = commands; command->name != NULL; command++) {
        if (strcmp(command->name, asked.words[1]) == 0) {
            argp_program_version_hook = offer_from;
            return command->run(2, arguments); /* argp ends the program */
        }
    }
    return EXIT_HELD;
}

struct arguments {
    char **words;
    uint32_t count;
};

static error_t parse(int key, char *, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
    case ARGP_KEY_ARGS:
        arguments->words = state->argv + state->next;
        arguments->count = (uint32_t)(state->argc - state->next);
        return 0;
    case ARGP_KEY_NO_ARGS:
        argp_usage(state);
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

int cmd_completion(int argc, char **argv)
{
    static const struct argp argp = {NULL, parse, "bash|zsh|fish [-- WORD...]", doc, NULL,
                                     NULL, NULL};
    struct arguments arguments = {0};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    for (uint32_t i = 0; i < ARRAY_COUNT(shells); i++) {
        if (strcmp(shells[i].shell, arguments.words[0]) != 0) {
            continue;
        }
        if (arguments.count == 1) {
            fputs(shells[i].script, stdout);
            return EXIT_HELD;
        }
        asked.words = arguments.words + 1;
        asked.count = arguments.count - 1;
        asked.typed = asked.words[asked.count - 1];
        asked.is_explained = strcmp(shells[i].shell, "bash") != 0;
        return complete();
    }
    diagnostics_error(MISTAKE_UNKNOWN_VALUE,
                      "no completion for '%s'; the supported shells are bash, zsh and fish",
                      arguments.words[0]);
    return EXIT_USAGE;
}
