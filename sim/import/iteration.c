/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs the statements of a script. Each function here parses one, and returns the token after it.
 * During a jump, statements are only parsed. */
#include "sim/import/iteration.h"

#include "sim/base/base.h"
#include "sim/import/script.h"

#include <string.h>

#define DEPTH_MAX  200
#define STEPS_MAX  2000000
#define PASSES_MAX 2000 /* of a loop, after which it is in doubt */

const struct token *iteration_doubt(const struct iteration *run)
{
    const struct token *doubt = NULL;
    for (uint32_t i = 0; i < JUMP_COUNT && doubt == NULL; i++) {
        doubt = run->frame.doubts[i];
    }
    return doubt;
}

const struct token *iteration_suspect(struct iteration *run, const struct token *at)
{
    const struct token *earlier = run->frame.doubts[JUMP_NONE];
    const struct token *doubt = iteration_doubt(run);
    run->frame.doubts[JUMP_NONE] = doubt != NULL ? doubt : at;
    return earlier;
}

bool iteration_descend(struct iteration *run, const struct token *at)
{
    if (run->depth >= DEPTH_MAX || run->steps >= STEPS_MAX) {
        run->steps = STEPS_MAX;
        iteration_refuse(run, at, "the script computes too much for squall to follow");
        return false;
    }
    run->steps++;
    run->depth++;
    return true;
}

static bool is_skipping(const struct iteration *run)
{
    return run->frame.jump != JUMP_NONE;
}

static struct value *open_scope(struct iteration *run, const struct token *at)
{
    struct value *outer = run->frame.scope;
    run->frame.scope = value_new(run, VALUE_OBJECT, (struct range){at, at + 1});
    run->frame.scope->outer = outer;
    return outer;
}

/* -------------------------------------------------------------------------------- declarations */

/* The end of `name: Type<A, B> = value`. */
static const struct token *declaration_end(const struct token *at)
{
    const struct token *next = at->kind == TOKEN_END ? at : token_skip(at);
    if (!token_is(next, ": ?") || token_is(at, ", ; ) ] }")) {
        return token_expression_end(at);
    }
    for (uint32_t open = 0; next->kind != TOKEN_END && !token_is(next, "= ; ) ] }") &&
                            (open > 0 || (!token_is(next, ",") && next->line == next[-1].line));
         next = token_skip(next)) {
        open += token_is(next, "<") ? 1 : 0;
        open -= token_is(next, "> >> >>>") && open >= next->length ? next->length : 0;
    }
    return token_is(next, "=") ? token_expression_end(next + 1) : next;
}

static void declare_all(struct iteration *run, struct value *scope, const struct token *bracket,
                        struct value *from);

/* `pattern` may have a type and a default. `var` assigns to a variable that exists already. */
static void declare(struct iteration *run, struct value *scope, struct range pattern,
                    struct value *value)
{
    const struct token *sign = token_until(pattern.begin, pattern.end, "=");
    if (pattern.begin >= pattern.end || is_skipping(run)) {
        return;
    }
    if (sign < pattern.end && value->kind == VALUE_NULL && *value->text == 'u') {
        value = iteration_evaluate(run, (struct range){sign + 1, pattern.end});
    } else if (sign < pattern.end && value->kind <= VALUE_NAMED) {
        const struct token *doubt = iteration_suspect(run, sign);
        value = value_lose_both(
            run, value, iteration_evaluate(run, (struct range){sign + 1, pattern.end}), pattern);
        run->frame.doubts[JUMP_NONE] = doubt;
    }
    if (token_is(pattern.begin, "[ {")) {
        declare_all(run, scope, pattern.begin, value);
    } else if (pattern.begin->kind == TOKEN_WORD) {
        const char *name = token_text(run->arena, pattern.begin);
        (scope != run->frame.scope ? value_assign : value_put)(run, scope, name, value);
    }
}

/* Parameters, or the pattern of an array or an object. */
static void declare_all(struct iteration *run, struct value *scope, const struct token *bracket,
                        struct value *from)
{
    const struct token *close = bracket + bracket->span;
    const bool has_keys = token_is(bracket, "{");
    uint32_t index = 0;
    if (!iteration_descend(run, bracket)) {
        return;
    }
    for (const struct token *at = bracket + 1; at < close; index++) {
        struct range item = {at, has_keys ? token_until(at, close, ",") : declaration_end(at)};
        const char *name = token_is(at, "[") ? NULL : token_text(run->arena, at);
        struct value *key =
            has_keys ? value_text(run, VALUE_STRING, name != NULL ? name : SCRIPT_UNKNOWN, item)
                     : value_number(run, index, item);
        struct value *value =
            token_is(at, "...") ? value_lose(run, from, item) : value_get(run, from, key, item);
        item.begin = token_is(at, "...")                         ? at + 1
                     : has_keys && token_is(token_skip(at), ":") ? token_skip(at) + 1
                                                                 : at;
        declare(run, scope, item, value);
        at = item.end + 1;
    }
    run->depth--;
}

static const struct token *variables(struct iteration *run, const struct token *at)
{
    struct value *scope = run->frame.scope;
    while (token_is(at, "var") && !scope->is_frame) {
        scope = scope->outer;
    }
    do {
        const struct range item = {at + 1, declaration_end(at + 1)};
        declare(run, scope, item, value_text(run, VALUE_NULL, "undefined", item));
        at = item.end;
    } while (token_is(at, ","));
    return at;
}

/* The end of a function, a class or a type with a body. */
static const struct token *body_end(const struct token *at)
{
    while (at->kind != TOKEN_END && !token_is(at, "{ ; ) ] }")) {
        at = token_skip(at);
    }
    return token_is(at, "{") ? token_skip(at) : at;
}

/* Functions can be called before their declaration. */
static void hoist(struct iteration *run, struct range block)
{
    for (const struct token *at = block.begin; at < block.end; at = token_skip(at)) {
        if (token_is(at, "function") && at[1].kind == TOKEN_WORD) {
            value_put(run, run->frame.scope, token_text(run->arena, at + 1),
                      iteration_evaluate(run, (struct range){at, body_end(at)}));
        }
    }
}

static const struct token *class_statement(struct iteration *run, const struct token *at)
{
    const struct range range = {at, body_end(at)};
    if (!is_skipping(run) && at[1].kind == TOKEN_WORD) {
        /* The methods of a base class are not followed. */
        value_put(run, run->frame.scope, token_text(run->arena, at + 1),
                  token_is(at + 2, "{") ? iteration_object(run, at + 2)
                                        : value_new(run, VALUE_FOREIGN, range));
    }
    return range.end;
}

/* import a, * as b, { c, d as e } from 'file' */
static const struct token *import_statement(struct iteration *run, const struct token *at)
{
    const struct token *file = at;
    while (file->kind != TOKEN_STRING && file->kind != TOKEN_END) {
        file++;
    }
    const char *path = file->kind == TOKEN_STRING ? token_text(run->arena, file) : NULL;
    for (bool is_listed = false; path != NULL && ++at < file;) {
        const struct range source = {at, at + 1};
        const struct token *name = token_is(at + 1, "as") && at + 2 < file ? at + 2 : at;
        struct value *value = iteration_module(run, path, source);
        is_listed = is_listed || token_is(at, "{");
        if (name->kind == TOKEN_WORD && !token_is(name, "from type")) {
            if (is_listed && at->kind == TOKEN_WORD && !token_is(at, "default")) {
                const char *key = token_text(run->arena, at);
                value = value_get(run, value, value_text(run, VALUE_STRING, key, source), source);
            }
            value_put(run, run->frame.scope, token_text(run->arena, name), value);
        }
        at = name;
    }
    return file->kind == TOKEN_END ? file : file + 1;
}

/* -------------------------------------------------------------------------------- control flow */

static const struct token *statement(struct iteration *run, const struct token *at);

static void block(struct iteration *run, struct range range)
{
    hoist(run, range);
    for (const struct token *at = range.begin; at < range.end && !is_skipping(run);) {
        at = statement(run, at);
    }
}

/* Runs the statement, skips it, or runs it in doubt because of `condition`. */
static const struct token *branch(struct iteration *run, const struct token *at, enum truth truth,
                                  const struct token *condition)
{
    const enum jump jump = run->frame.jump;
    const struct token *doubt = run->frame.doubts[JUMP_NONE];
    if (truth == TRUTH_UNKNOWN) {
        iteration_suspect(run, condition);
    }
    run->frame.jump = truth == TRUTH_NO ? JUMP_RETURN : jump;
    struct value *outer = open_scope(run, at);
    at = statement(run, at);
    run->frame.scope = outer;
    run->frame.jump = truth == TRUTH_NO ? jump : run->frame.jump;
    run->frame.doubts[JUMP_NONE] = doubt;
    return at;
}

static const struct token *if_statement(struct iteration *run, const struct token *at)
{
    const enum truth truth = value_truth(run, iteration_evaluate(run, token_inside(at + 1)));
    const enum truth other = truth == TRUTH_UNKNOWN ? truth
                             : truth == TRUTH_YES   ? TRUTH_NO
                                                    : TRUTH_YES;
    const struct token *end = branch(run, token_skip(at + 1), truth, at);
    return token_is(end, "else") ? branch(run, end + 1, other, at) : end;
}

struct loop {
    const struct token *keyword;
    const struct token *body;
    struct range condition;
    struct range step;
    struct range pattern; /* of `for (... of ...)` and `for (... in ...)` */
    struct value *items;  /* NULL: the loop has a condition instead */
};

/* Prepares the pass with this index. */
static enum truth begin_pass(struct iteration *run, const struct loop *loop, uint32_t pass)
{
    if (loop->items == NULL) {
        const bool is_sure = loop->condition.begin >= loop->condition.end ||
                             (pass == 0 && token_is(loop->keyword, "do"));
        return is_sure ? TRUTH_YES : value_truth(run, iteration_evaluate(run, loop->condition));
    }
    const bool is_known = loop->items->kind == VALUE_LIST && iteration_doubt(run) == NULL;
    struct value *index = is_known ? value_number(run, pass, loop->pattern)
                                   : value_new(run, VALUE_UNKNOWN, loop->pattern);
    if (is_known && pass >= loop->items->count) {
        return TRUTH_NO;
    }
    declare(run, run->frame.scope, loop->pattern,
            value_get(run, loop->items, index, loop->pattern));
    return is_known ? TRUTH_YES : TRUTH_UNKNOWN;
}

/* A loop in doubt gets 2 more passes, so that the second one sees what the first has changed. */
static void repeat(struct iteration *run, const struct loop *loop)
{
    const struct frame before = run->frame;
    for (uint32_t pass = 0, doubtful = 0; doubtful < 2 && !is_skipping(run); pass++) {
        const enum truth truth = begin_pass(run, loop, pass);
        if (truth == TRUTH_NO || run->steps >= STEPS_MAX) {
            break;
        }
        if (truth == TRUTH_UNKNOWN || pass >= PASSES_MAX || iteration_doubt(run) != NULL) {
            iteration_suspect(run, loop->keyword);
            doubtful++;
        }
        branch(run, loop->body, TRUTH_YES, NULL);
        run->frame.jump = run->frame.jump == JUMP_CONTINUE ? JUMP_NONE : run->frame.jump;
        run->frame.doubts[JUMP_CONTINUE] = before.doubts[JUMP_CONTINUE];
        iteration_evaluate(run, loop->step);
    }
    run->frame.jump = run->frame.jump == JUMP_BREAK ? before.jump : run->frame.jump;
    run->frame.doubts[JUMP_BREAK] = before.doubts[JUMP_BREAK];
    run->frame.doubts[JUMP_NONE] = before.doubts[JUMP_NONE];
}

static void begin_for(struct iteration *run, struct loop *loop, struct range head)
{
    const struct token *first = token_until(head.begin, head.end, ";");
    if (first < head.end) {
        const struct token *second = token_until(first + 1, head.end, ";");
        statement(run, head.begin);
        loop->condition = (struct range){first + 1, second};
        loop->step = (struct range){second + 1, head.end};
        return;
    }
    const struct token *word = token_until(head.begin, head.end, "of in");
    loop->pattern =
        (struct range){head.begin + (token_is(head.begin, "const let var") ? 1 : 0), word};
    loop->items = iteration_evaluate(run, (struct range){word + 1, head.end});
    if (token_is(word, "in")) {
        struct value *arguments = value_new(run, VALUE_LIST, head);
        value_put(run, arguments, NULL, loop->items);
        loop->items =
            iteration_call(run, value_text(run, VALUE_NAMED, "Object.keys", head), arguments, head);
    }
}

static const struct token *loop_statement(struct iteration *run, const struct token *at)
{
    const bool is_do = token_is(at, "do");
    struct loop loop = {.keyword = at, .body = is_do ? at + 1 : token_skip(at + 1)};
    const struct token *end = branch(run, loop.body, TRUTH_NO, NULL);
    const struct token *head = is_do ? end + 1 : at + 1;
    if (is_do && (!token_is(end, "while") || !token_is(head, "("))) {
        iteration_skip(run, (struct range){at, end});
        return end;
    }
    struct value *outer = open_scope(run, at);
    if (token_is(at, "for")) {
        begin_for(run, &loop, token_inside(head));
    } else {
        loop.condition = token_inside(head);
    }
    repeat(run, &loop);
    run->frame.scope = outer;
    return is_do ? token_skip(head) : end;
}

/* All cases are in doubt. */
static const struct token *switch_statement(struct iteration *run, const struct token *at)
{
    const struct token *broke = run->frame.doubts[JUMP_BREAK];
    iteration_evaluate(run, token_inside(at + 1));
    const struct token *end = branch(run, token_skip(at + 1), TRUTH_UNKNOWN, at);
    run->frame.doubts[JUMP_BREAK] = broke;
    return end;
}

static const struct token *catch_statement(struct iteration *run, const struct token *at)
{
    struct value *outer = open_scope(run, at);
    const bool has_name = token_is(at + 1, "(");
    if (has_name) {
        declare_all(run, run->frame.scope, at + 1,
                    value_new(run, VALUE_UNKNOWN, token_inside(at + 1)));
    }
    const struct token *end =
        branch(run, has_name ? token_skip(at + 1) : at + 1, TRUTH_UNKNOWN, at);
    run->frame.scope = outer;
    return end;
}

/* `finally` runs even during a jump. */
static const struct token *try_statement(struct iteration *run, const struct token *at)
{
    const bool was_skipping = is_skipping(run);
    at = statement(run, at + 1);
    const enum jump jump = run->frame.jump;
    run->frame.jump = was_skipping ? jump : JUMP_NONE;
    at = token_is(at, "catch") ? catch_statement(run, at) : at;
    at = token_is(at, "finally") ? statement(run, at + 1) : at;
    run->frame.jump = is_skipping(run) ? run->frame.jump : jump;
    return at;
}

static const struct token *sequence_end(const struct token *at)
{
    at = token_expression_end(at);
    while (token_is(at, ",")) {
        at = token_expression_end(at + 1);
    }
    return at;
}

static const struct token *jump_statement(struct iteration *run, const struct token *at)
{
    const struct range rest = {at + 1, at[1].line == at->line ? sequence_end(at + 1) : at + 1};
    struct value *value = iteration_evaluate(run, rest);
    const enum jump jump = token_is(at, "return")  ? JUMP_RETURN
                           : token_is(at, "break") ? JUMP_BREAK
                                                   : JUMP_CONTINUE;
    struct frame *frame = &run->frame;
    if (is_skipping(run)) {
        return rest.end;
    }
    if (token_is(at, "throw")) {
        iteration_abort(run, at);
    } else if (iteration_doubt(run) != NULL) {
        frame->doubts[jump] = iteration_doubt(run);
        frame->result =
            jump == JUMP_RETURN ? value_lose_both(run, frame->result, value, rest) : frame->result;
    } else {
        frame->jump = jump;
        frame->result = jump == JUMP_RETURN ? value : frame->result;
    }
    return rest.end;
}

static const struct token *export_statement(struct iteration *run, const struct token *at)
{
    if (!token_is(at + 1, "default")) {
        return token_is(at + 1, "{") ? token_skip(at + 1) : at + 1;
    }
    const bool is_function = token_is(at + (token_is(at + 2, "async") ? 3 : 2), "function");
    const struct range range = {at + 2, is_function ? body_end(at + 2) : sequence_end(at + 2)};
    value_put(run, run->exports, "default", iteration_evaluate(run, range));
    return range.end;
}

/* `case x:`, `default:` or a label, whose jumps are not followed. */
static const struct token *labelled(struct iteration *run, const struct token *at)
{
    if (!token_is(at, "case default")) {
        return branch(run, at + 2, TRUTH_UNKNOWN, at);
    }
    const struct token *colon = token_until(at, token_expression_end(at + 1), ":");
    iteration_evaluate(run, (struct range){at + 1, colon});
    return token_is(colon, ":") ? colon + 1 : colon;
}

static const struct token *keyword_statement(struct iteration *run, const struct token *at)
{
    if (token_is(at, "if for while switch") && token_is(at + 1, "(")) {
        return (token_is(at, "if")       ? if_statement
                : token_is(at, "switch") ? switch_statement
                                         : loop_statement)(run, at);
    }
    if (token_is(at, "do try")) {
        return (token_is(at, "do") ? loop_statement : try_statement)(run, at);
    }
    if (token_is(at, "return break continue throw")) {
        return jump_statement(run, at);
    }
    if (token_is(at, "const let var class")) {
        return (token_is(at, "class") ? class_statement : variables)(run, at);
    }
    if (token_is(at, "import export") && !token_is(at + 1, "( .")) {
        return (token_is(at, "import") ? import_statement : export_statement)(run, at);
    }
    const struct token *word = at + (token_is(at, "async") ? 1 : 0);
    if (token_is(word, "function interface enum") && word[1].kind == TOKEN_WORD) {
        return body_end(at);
    }
    if (token_is(at, "case") || (at->kind == TOKEN_WORD && token_is(at + 1, ":"))) {
        return labelled(run, at);
    }
    const struct range range = {at, sequence_end(at)};
    iteration_evaluate(run, range);
    return range.end;
}

static const struct token *statement(struct iteration *run, const struct token *at)
{
    if (at->kind == TOKEN_END) {
        return at;
    }
    if (token_is(at, "; ) ] }") || !iteration_descend(run, at)) {
        return token_skip(at);
    }
    const struct token *end = token_skip(at);
    if (!token_is(at, "{")) {
        const struct token *next = keyword_statement(run, at);
        end = next > at ? next + (token_is(next, ";") ? 1 : 0) : end;
    } else if (!is_skipping(run)) {
        struct value *outer = open_scope(run, at);
        block(run, token_inside(at));
        run->frame.scope = outer;
    }
    run->depth--;
    return end;
}

/* ----------------------------------------------------------------------------------- functions */

struct value *iteration_enter(struct iteration *run, struct value *function, struct value *self,
                              struct value *arguments)
{
    const struct range source = function->source;
    const struct frame caller = run->frame;
    const struct token *doubt = iteration_doubt(run);
    const bool was_open = function->is_open;
    if (was_open && doubt != NULL && function->count++ > 0) { /* recursion without a known end */
        function->count--;
        return value_lose(run, arguments, source);
    }
    function->is_open = true;
    run->frame = (struct frame){.scope = function->outer,
                                .result = value_text(run, VALUE_NULL, "undefined", source),
                                .doubts = {doubt}};
    open_scope(run, source.begin);
    run->frame.scope->is_frame = true;
    const struct token *arrow = token_until(source.begin, source.end, "=>");
    const struct token *body =
        arrow < source.end ? arrow + 1 : token_until(source.begin, source.end, "{");
    if (self != NULL && arrow == source.end) {
        value_put(run, run->frame.scope, "this", self);
    }
    if (token_is(source.begin, "(")) {
        declare_all(run, run->frame.scope, source.begin, arguments);
    } else {
        declare(run, run->frame.scope, (struct range){source.begin, source.begin + 1},
                value_get(run, arguments, value_number(run, 0, source), source));
    }
    if (body < source.end && token_is(body, "{")) {
        block(run, token_inside(body));
    } else {
        run->frame.result = iteration_evaluate(run, (struct range){body, source.end});
    }
    struct value *result = run->frame.result;
    run->frame = caller;
    function->count -= was_open && doubt != NULL ? 1 : 0;
    function->is_open = was_open;
    return result;
}

static void export_name(struct iteration *run, const struct token *name, const struct token *as)
{
    const struct member *member = value_find(run, run->frame.scope, token_text(run->arena, name));
    value_put(run, run->exports, token_text(run->arena, as),
              member != NULL ? member->value
                             : value_new(run, VALUE_FOREIGN, (struct range){name, name + 1}));
}

static void run_file(struct iteration *run)
{
    struct range file = {run->tokens, run->tokens};
    while (file.end->kind != TOKEN_END) {
        file.end++;
    }
    open_scope(run, file.begin);
    struct value *scope = run->frame.scope;
    struct value *module = value_new(run, VALUE_OBJECT, file);
    scope->is_frame = true;
    run->frame.result = value_new(run, VALUE_UNKNOWN, file);
    run->exports = value_new(run, VALUE_OBJECT, file);
    value_put(run, module, "exports", run->exports);
    value_put(run, scope, "module", module);
    value_put(run, scope, "exports", run->exports);
    value_put(run, scope, "http", value_text(run, VALUE_NAMED, "k6/http", file));
    value_put(run, scope, "sleep", value_text(run, VALUE_NAMED, "k6.sleep", file));
    block(run, file);
    for (const struct token *at = file.begin; at < file.end; at = token_skip(at)) {
        const struct token *word = at + (token_is(at + 1, "async") ? 2 : 1);
        if (!token_is(at, "export")) {
            continue;
        }
        if (token_is(word, "function const let var") && word[1].kind == TOKEN_WORD) {
            export_name(run, word + 1, word + 1);
        }
        for (const struct token *name = word + 1; name < word + word->span; name++) {
            const struct token *as = token_is(name + 1, "as") ? name + 2 : name;
            if (name->kind == TOKEN_WORD && as->kind == TOKEN_WORD) {
                export_name(run, name, as);
            }
            name = as;
        }
    }
}

/* Returns the actions of an exported function, which may be NULL. */
static const struct yaml_node *run_export(struct iteration *run, struct value *function,
                                          const struct yaml_node *of_file)
{
    run->actions = of_file;
    run->abort = NULL;
    run->sleep_s_min = run->sleep_s_max = 0;
    run->frame.jump = JUMP_NONE;
    if (function->kind == VALUE_FUNCTION || function->kind == VALUE_FOREIGN) {
        iteration_call(run, function, value_new(run, VALUE_UNKNOWN, function->source),
                       function->source);
    }
    return run->actions;
}

const struct yaml_node *iteration_read(const char *path, const struct token *tokens,
                                       bool has_requests, struct arena *arena)
{
    struct iteration run = {
        .arena = arena, .path = path, .tokens = tokens, .has_requests = has_requests, .group = ""};
    run_file(&run);
    const struct yaml_node *of_file = run.actions;
    const struct yaml_node *functions = NULL;
    run.is_running = true;
    /* What one iteration changes is unknown to the next, so the last round changes nothing. */
    do {
        run.has_changed = false;
        functions = NULL;
        for (const struct member *member = run.exports->first; member != NULL;
             member = member->next) {
            const struct yaml_node *actions = run_export(&run, member->value, of_file);
            if (actions != NULL) {
                functions = yaml_with(arena, functions,
                                      yaml_scalar_new(arena, actions->place, member->key), actions);
            }
        }
    } while (run.has_changed);
    return functions;
}
