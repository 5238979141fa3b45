/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the requests and sleeps of one iteration of a k6 script, by evaluating its functions.
 *
 * A value is unknown if it depends on a response, on chance, on the environment or on earlier
 * iterations. Code is in doubt if an unknown value decides whether or how often it runs. A request
 * or sleep in doubt makes the iteration's count unknown, so the function gets a refusal. The same
 * holds for a function that is handed to code which squall does not follow.
 *
 * Example: `for (const id of [1, 2]) http.get('/' + id)` sends 2 requests, whereas
 * `for (const id of response.json()) http.get('/' + id)` is refused.
 *
 * Only iteration_read is for other modules. The rest is shared by the files iteration*.c. */
#ifndef SQUALL_IMPORT_ITERATION_H
#define SQUALL_IMPORT_ITERATION_H

#include "sim/import/token.h"
#include "sim/input/yaml.h"

/* Returns the mapping 'functions' of script.h, or NULL if no function is exported. */
const struct yaml_node *iteration_read(const char *path, const struct token *tokens,
                                       bool has_requests, struct arena *arena);

enum value_kind {
    VALUE_UNKNOWN,
    VALUE_FOREIGN, /* unknown, and possibly code of another file */
    VALUE_NAMED,   /* a part of JavaScript or k6, such as "Math.floor" or "k6/http.get" */
    VALUE_NULL,    /* or undefined */
    VALUE_BOOLEAN,
    VALUE_NUMBER,
    VALUE_RANDOM, /* a number from `number` to `number_max`, whose mean is halfway */
    VALUE_STRING, /* SCRIPT_UNKNOWN stands for each unknown part */
    VALUE_LIST,
    VALUE_OBJECT,
    VALUE_FUNCTION, /* its source begins with the parameters */
};

struct member {
    const char *key;
    struct value *value;
    struct member *next;
};

/* A scope is an object whose members are its variables. */
struct value {
    enum value_kind kind;
    struct range source;
    const char *text;
    double number;
    double number_max;
    struct member *first;
    struct member *last;
    uint32_t count;
    struct value *outer; /* the scope around a function or a scope */
    bool is_whole;       /* a random number is an integer */
    bool is_frame;       /* a scope is that of a function or of the file */
    bool is_shared;      /* it outlives an iteration */
    bool is_open;        /* it is being called or traversed */
};

enum jump { JUMP_NONE, JUMP_BREAK, JUMP_CONTINUE, JUMP_RETURN, JUMP_COUNT };

/* Where the evaluation of a function stands. */
struct frame {
    struct value *scope;
    struct value *result;
    enum jump jump; /* statements are skipped until it arrives */
    /* [JUMP_NONE] is the unknown condition of the current code, and the others are jumps that may
     * have been taken. The code is in doubt if any is set. */
    const struct token *doubts[JUMP_COUNT];
};

struct iteration {
    struct arena *arena;
    const char *path;
    const struct token *tokens;
    bool has_requests;
    struct frame frame;
    struct value *exports;
    uint32_t steps;
    uint32_t depth;
    bool is_running;  /* the file's top level is done */
    bool has_changed; /* a shared value has become unknown */
    const char *group;
    const struct token *abort; /* the latest `throw` or fail() */
    double sleep_s_min;
    double sleep_s_max;
    const struct yaml_node *actions; /* may be NULL */
};

enum truth { TRUTH_NO, TRUTH_YES, TRUTH_UNKNOWN };

/* iteration_value.c */
struct value *value_new(struct iteration *run, enum value_kind kind, struct range source);
struct value *value_number(struct iteration *run, double number, struct range source);
struct value *value_text(struct iteration *run, enum value_kind kind, const char *text,
                         struct range source);
/* NULL: there is no such member. */
struct member *value_find(struct iteration *run, const struct value *object, const char *key);
/* Sets a member, also in doubt. A NULL key appends to a list. */
void value_put(struct iteration *run, struct value *object, const char *key, struct value *value);
/* An assignment of the script. In doubt or for later iterations, the member becomes unknown. */
void value_assign(struct iteration *run, struct value *object, const char *key,
                  struct value *value);
struct value *value_get(struct iteration *run, struct value *object, struct value *key,
                        struct range source);
/* Stops following a value: its functions may be called at any time. Returns an unknown one. */
struct value *value_lose(struct iteration *run, struct value *value, struct range source);
struct value *value_lose_both(struct iteration *run, struct value *one, struct value *other,
                              struct range source);
/* Makes a list or an object unknown in place. */
void value_forget(struct iteration *run, struct value *value);
const char *value_string(struct iteration *run, const struct value *value);
bool value_is_known(const struct value *value); /* a scalar without unknown parts */
enum truth value_truth(const struct iteration *run, const struct value *value);
struct value *value_combine(struct iteration *run, const struct token *sign, struct value *left,
                            struct value *right, struct range source);
const struct yaml_node *value_node(struct iteration *run, struct value *value);

/* iteration_expression.c */
struct value *iteration_evaluate(struct iteration *run, struct range range);
/* For code that squall cannot parse. It loses every value that the code names. */
struct value *iteration_skip(struct iteration *run, struct range range);
/* An object literal or the body of a class. */
struct value *iteration_object(struct iteration *run, const struct token *brace);

/* iteration_call.c. `arguments` is a list, or unknown. */
struct value *iteration_call(struct iteration *run, struct value *function, struct value *arguments,
                             struct range source);
struct value *iteration_method(struct iteration *run, struct value *object, struct value *key,
                               struct value *arguments, struct range source);
struct value *iteration_module(struct iteration *run, const char *name, struct range source);
/* Only the first reason of a function is kept. */
void iteration_refuse(struct iteration *run, const struct token *at, const char *reason);
/* `throw` or fail(), which a healthy service is assumed not to cause. */
void iteration_abort(struct iteration *run, const struct token *at);

/* iteration.c. `self` may be NULL. */
struct value *iteration_enter(struct iteration *run, struct value *function, struct value *self,
                              struct value *arguments);
const struct token *iteration_doubt(const struct iteration *run);
/* Puts the following code in doubt. Returns the condition that the caller must restore. */
const struct token *iteration_suspect(struct iteration *run, const struct token *at);
/* Each successful call needs a decrement of `depth`. False: the script is too large. */
bool iteration_descend(struct iteration *run, const struct token *at);

#endif
