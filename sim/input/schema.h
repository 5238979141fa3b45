/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The schema of the scenario language: one table that describes every key once: form, type, range,
 * choices, default,
 * meaning, example. Checking, defaults, `squall explain`, the JSON Schema and reading all go
 * through it. */
#ifndef SQUALL_INPUT_SCHEMA_H
#define SQUALL_INPUT_SCHEMA_H

#include "sim/input/yaml.h"
#include "sim/spec/run.h"

/* Value of a scalar that is its key's special word ("none", "forever", "unlimited"). */
#define SCHEMA_WORD INT64_MAX

#define SCHEMA_VERSION    2  /* the value of the key `squall` */
#define SCHEMA_NAME_BYTES 65 /* of a SCHEMA_NAME, with its NUL */

/* Types of scalars and the number that reading gives. */
enum schema_type {
    SCHEMA_NONE,      /* no scalar: the key holds a mapping */
    SCHEMA_TEXT,      /* any text */
    SCHEMA_NAME,      /* [a-z0-9] [a-z0-9-]*, up to 64 bytes */
    SCHEMA_HOST,      /* of a group or node: [A-Za-z0-9_] [A-Za-z0-9_.-]*, up to 80 bytes */
    SCHEMA_COUNT,     /* whole number in min .. max */
    SCHEMA_BOOLEAN,   /* true, false: 1, 0 */
    SCHEMA_CHOICE,    /* index in choices */
    SCHEMA_DURATION,  /* ns in min .. max */
    SCHEMA_FINE,      /* duration in ps: "250ps", "1.5ns", "1us" */
    SCHEMA_PERCENT,   /* out of 2^32 */
    SCHEMA_RATIO,     /* percentage, also above 100%: millionths in min .. max */
    SCHEMA_SIZE,      /* bytes in min .. max */
    SCHEMA_BANDWIDTH, /* bytes/s */
    SCHEMA_RATE,      /* "200/s": per 1000 s; bare number: see schema_read */
    SCHEMA_PPM,       /* in min .. max */
    SCHEMA_FACTOR,    /* "3x", "1.5x": thousandths in min .. max */
    SCHEMA_DECIMAL,   /* "0.99", "2": thousandths in min .. max */
    SCHEMA_SHARE,     /* number, or a percentage: text */
    SCHEMA_JITTER,    /* none, full, equal, decorrelated, proportional(20%): text */
    SCHEMA_SEEDS,     /* syntax of seeds_parse: text */
};

enum schema_form {
    SCHEMA_ONE = 0,      /* a scalar */
    SCHEMA_OBJECT,       /* a mapping with the keys of `object` */
    SCHEMA_EITHER,       /* a scalar, short for {object->short_key: scalar}, or a mapping */
    SCHEMA_LIST,         /* a sequence of scalars, or of objects when `object` is set */
    SCHEMA_ONE_OR_MANY,  /* a scalar or a sequence of scalars; with `object` a mapping or a sequence
                            of them, and one mapping stays one */
    SCHEMA_MAP,          /* names to scalars, or to objects when `object` is set */
    SCHEMA_MAP_OF_LISTS, /* names to scalars or sequences of them */
    SCHEMA_SWEEP,        /* paths to sequences of anything: kept as it is */
    SCHEMA_OPTIONS,      /* names to scalars: options of a model */
};

struct schema_object;

struct schema_key {
    const char *name;
    enum schema_form form;
    enum schema_type type;
    const struct schema_object *object;
    const char *initial;  /* default as YAML, "{}": the object's own; NULL: the key stays absent */
    const char *choices;  /* "a|b|c" */
    const char *synonyms; /* "d|a|e|b": d is another name of a, e of b; NULL: none */
    const char *word;     /* special word allowed beside the type */
    int64_t min;          /* of the number; both 0: the type's own limits */
    int64_t max;
    bool is_required;
    bool is_inherited;       /* what is not written comes from elsewhere, not from defaults */
    bool is_overlay;         /* laid over something else when it is built: never filled */
    bool has_pairs;          /* of a list of texts: the item {a: b} is the text "a: b" */
    bool has_placeholders;   /* a text with a placeholder may stand for the value */
    bool merges_by_name;     /* of a list of objects: base_groups.h describes its other forms */
    bool is_usual;           /* of the whole file: most scenarios have it */
    const char *description; /* one sentence and no full stop */
    const char *example;
};

struct schema_object {
    const char *name; /* of the JSON Schema definition */
    const struct schema_key *keys;
    uint32_t key_count;
    const char *short_key;   /* for SCHEMA_EITHER; NULL elsewhere */
    const char *restart_key; /* setting this key forgets the others (a preset); NULL: none */
    bool has_options; /* of a program: null removes a key, and a list of one value is that value */
};

/* The whole file. */
const struct schema_object *schema_root(void);
/* Asserts that the object has the key: what is not in the table cannot be read. */
const struct schema_key *schema_key_of(const struct schema_object *object, const char *name);
/* The same for a name that the user wrote. NULL: the object has no such key. */
const struct schema_key *schema_find_key(const struct schema_object *object, const char *name);

/* The only key that an action of faults goes with, "delay" of 'latency': people write the action in
 * its place. NULL: there is none, or more than one. */
const char *schema_meant(const struct schema_object *object, const char *word);

/* Reads the text of a scalar, in any spelling that has one meaning. `number` is set for all types
 * but the texts, for which it is 0. A bare number of a SCHEMA_RATE gives -1 - thousandths. */
bool schema_read(const struct schema_key *key, const char *text, int64_t *number, struct err *err);

/* Makes a SCHEMA_NAME of a text: "my-scenario" of "My Scenario"; "" when nothing is left. */
void schema_make_name(const char *text, char *name);

enum schema_fill {
    SCHEMA_FILL_ALL,     /* every default */
    SCHEMA_FILL_WRITTEN, /* not those of inherited objects */
};

/* Checks `node` (NULL: absent) against `object` and completes it: keys in the order of the table,
 * defaults filled in, scalars normalised. `path` names the place in messages ("" for the root).
 * What is wrong is reported and replaced by its default, or left out, and is_bad is set up to the
 * root. Never NULL. */
const struct yaml_node *schema_complete(const struct schema_object *object,
                                        const struct yaml_node *node, const char *path,
                                        enum schema_fill fill, struct arena *arena,
                                        struct diag *diag);

/* Reports the keys of a mapping that the object lacks, as schema_complete does. */
void schema_report_unknown(const struct schema_object *object, const struct yaml_node *node,
                           const char *path, struct arena *arena, struct diag *diag);

/* Copy of `tree` with `value` at `path`: keys separated by dots, items of lists by name or as
 * "[0]". Names in maps and lists of objects must exist. NULL: err says why, with a suggestion. */
const struct yaml_node *schema_set(const char *path, const struct yaml_node *tree,
                                   const struct yaml_node *value, struct arena *arena,
                                   struct err *err);

/* ": there are 'a', 'b'", for who has asked for another name; "": there are none, or too many. */
const char *schema_name_few(struct arena *arena, const char *const *names, uint32_t count);

/* Prints one key, or an object with all its keys; "" is the whole file, "model.NAME" the options of
 * a model, "preset" and "preset.NAME" the presets of retries ("network.default.latency",
 * "load.*.rate", "faults"). */
bool schema_explain(const char *path, const struct catalog *catalog, FILE *out, struct err *err);
/* The same on a screen: where that is too long, a line for each key, and which command tells more.
 * "" begins with the keys that most scenarios have. */
bool schema_brief(const char *path, const struct catalog *catalog, FILE *out, struct err *err);
/* Calls `on_path` for each path of a key that `typed` may be the beginning of, as far as its next
 * dot. */
void schema_continue(const char *typed,
                     void (*on_path)(void *context, const char *path, const struct schema_key *key),
                     void *context);
/* The names of models or checks, if the example of the key is one of them: NULL-terminated. NULL:
 * it takes none. */
const char *const *schema_names(const struct schema_key *key, const struct catalog *catalog);
/* Appends what its values are: "duration (ns, us, ms, s, m, h, d)". */
void schema_add_type(struct text *out, const struct schema_key *key);
/* Like schema_add_type, with the text `mapping` as the name of the key's object. */
void schema_add_linked_type(struct text *out, const struct schema_key *key, const char *mapping);
/* Appends `before` and the range, "1 to 64", if the key has one. */
void schema_add_range(struct text *out, const struct schema_key *key, const char *before);
/* Other spellings that values of a type may have, "10 ms|5 minutes"; "" when there are none. What
 * `squall check --normalise` writes is the plain one. */
const char *schema_spellings(enum schema_type type);
/* Prints the whole language as a page of Markdown. */
void schema_page(FILE *out);
/* Prints the same as a manual page, squall-scenario(5). */
void schema_manual(FILE *out);
/* Prints the JSON Schema (draft 2020-12), which knows the catalog's names. */
void schema_json(const struct catalog *catalog, FILE *out);

#endif
