/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compares the records as EDN values. Malformed requests match here; the reader reports them. */
#include "analysis/history/jepsen_match.h"

#include "analysis/history/jepsen_words.h"

static bool is_stated(const struct edn *value)
{
    return value != NULL && value->kind != EDN_NIL;
}

/* A client may choose a value only when it executes the request. */
static bool value_matches(const struct edn *invoked, const struct edn *completed)
{
    return invoked->kind == EDN_NIL || edn_equal(invoked, completed);
}

/* True if the operation or step with this name returns its value. */
static bool returns_value(enum jepsen_model model, const struct edn *name)
{
    const struct jepsen_request *request = name == NULL ? NULL : jepsen_request_find(model, name);
    return request != NULL && jepsen_is_reading(request->kind);
}

/* [NAME KEY VALUE]. A completed send has [OFFSET VALUE] as its value, and a poll has no key. */
static bool step_matches(enum jepsen_model model, const struct edn *invoked,
                         const struct edn *completed)
{
    if (invoked->kind != EDN_LIST || completed->kind != EDN_LIST || invoked->count == 0 ||
        completed->count == 0) {
        return edn_equal(invoked, completed);
    }
    const struct jepsen_request *request = jepsen_request_find(model, invoked + 1);
    if (request != jepsen_request_find(model, completed + 1)) {
        return false;
    }
    if (request == NULL || invoked->count < 2 ||
        (model == JEPSEN_LOG && request->kind == SQ_STEP_LIST)) {
        return true;
    }
    const struct edn *key = edn_after(invoked + 1);
    const struct edn *completed_key = edn_after(completed + 1);
    if (completed->count < 2 || !value_matches(key, completed_key)) {
        return false;
    }
    if (jepsen_is_reading(request->kind) || invoked->count < 3) {
        return true;
    }
    const struct edn *value = edn_after(completed_key);
    return completed->count >= 3 && (value_matches(edn_after(key), value) ||
                                     (model == JEPSEN_LOG && edn_is_pair(value) &&
                                      value_matches(edn_after(key), edn_after(value + 1))));
}

/* An invocation without steps leaves them open: a scan does not know its keys in advance. */
static bool steps_match(enum jepsen_model model, const struct edn *invoked,
                        const struct edn *completed)
{
    if (completed->kind != EDN_LIST || (invoked->count != completed->count && invoked->count > 0)) {
        return false;
    }
    const struct edn *left = invoked + 1;
    const struct edn *right = completed + 1;
    for (uint32_t i = 0; i < invoked->count; i++) {
        if (!step_matches(model, left, right)) {
            return false;
        }
        left = edn_after(left);
        right = edn_after(right);
    }
    return true;
}

/* The value of a key in a map, or NULL. `hint` is the entry to try first. */
static const struct edn *find_entry(const struct edn *map, const struct edn *key,
                                    const struct edn *hint)
{
    const struct edn *end = edn_after(map);
    if (hint < end && edn_equal(key, hint)) {
        return edn_after(hint);
    }
    for (const struct edn *at = map + 1; at < end; at = edn_after(edn_after(at))) {
        if (edn_equal(key, at)) {
            return edn_after(at);
        }
    }
    return NULL;
}

/* The completion must have every entry of the invocation. */
static bool entries_match(const struct edn *invoked, const struct edn *completed, bool is_read)
{
    if (completed->kind != EDN_MAP) {
        return false;
    }
    const struct edn *hint = completed + 1;
    for (const struct edn *key = invoked + 1; key < edn_after(invoked);
         key = edn_after(edn_after(key))) {
        const struct edn *value = find_entry(completed, key, hint);
        if (value == NULL || (!is_read && !value_matches(edn_after(key), value))) {
            return false;
        }
        hint = edn_after(value);
    }
    return true;
}

static bool request_matches(enum jepsen_model model, const struct edn *invocation,
                            const struct jepsen_mismatch *values)
{
    const struct edn *invoked = values->invoked;
    const struct edn *completed = values->completed;
    const struct edn *name = edn_member(invocation, "f");
    const bool is_read = returns_value(model, name) || model == JEPSEN_MUTEX;
    if (model == JEPSEN_LOG && name != NULL && jepsen_is_log_control(name)) {
        return true;
    }
    if (jepsen_has_transactions(model) || model == JEPSEN_BANK || model == JEPSEN_LOG) {
        return invoked->kind == EDN_LIST
                   ? steps_match(model, invoked, completed)
                   : invoked->kind != EDN_MAP || entries_match(invoked, completed, is_read);
    }
    if (!edn_is_pair(invoked) || is_stated(edn_member(invocation, "key"))) {
        return is_read || edn_equal(invoked, completed);
    }
    /* [KEY VALUE]. The result of a read may be a list of two elements without being that. */
    const struct edn *value = edn_after(invoked + 1);
    if (is_read && value->kind != EDN_NIL) {
        return true;
    }
    return edn_is_pair(completed) && value_matches(invoked + 1, completed + 1) &&
           value_matches(value, edn_after(completed + 1));
}

/* True if both records state the member. */
static bool load(struct jepsen_mismatch *pair, const char *member,
                 const struct edn *const records[2])
{
    *pair = (struct jepsen_mismatch){member, edn_member(records[0], member),
                                     edn_member(records[1], member)};
    return is_stated(pair->invoked) && is_stated(pair->completed);
}

bool jepsen_match(enum jepsen_model model, const struct edn *invocation,
                  const struct edn *completion, struct jepsen_mismatch *mismatch)
{
    const struct edn *const records[] = {invocation, completion};
    if ((load(mismatch, "f", records) && !edn_equal(mismatch->invoked, mismatch->completed)) ||
        (load(mismatch, "key", records) && !edn_equal(mismatch->invoked, mismatch->completed))) {
        return false;
    }
    return !load(mismatch, "value", records) || request_matches(model, invocation, mismatch);
}
