/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * View maintenance. The changes of one message are sorted in as a batch, so a change does not count
 * as late merely because it follows a later one in that message. */
#include "view.h"

#include "../../plant.h"
#include "../../shared/checksum.h"
#include "../../shared/request.h"

static struct change change_of(const struct gossip_entry *entry)
{
    struct change change;
    memcpy(&change, entry->data, sizeof(change));
    return change;
}

static uint64_t name_of(const struct gossip_entry *entry)
{
    return checksum_mix(entry->dot.actor, entry->dot.deed);
}

static bool is_later(const struct gossip_entry *one, const struct gossip_entry *other)
{
    const uint64_t time = change_of(one).time;
    const uint64_t time_of_other = change_of(other).time;
    if (time != time_of_other) {
        return time > time_of_other;
    }
    return one->dot.actor != other->dot.actor ? one->dot.actor > other->dot.actor
                                              : one->dot.deed > other->dot.deed;
}

void views_init(struct views *views)
{
    views->spare = (struct merge_buffer){.env = views->env};
}

/* -------------------------------------------------------------------------------------- folding */

static void add_change(struct sq_env *env, struct view *view, const struct gossip_entry *entry)
{
    if (view->count == view->room) {
        view->room = 2 * view->room + 4;
        view->changes =
            env->mem->realloc(env, view->changes, view->room * sizeof(struct gossip_entry *));
    }
    view->changes[view->count++] = entry;
    view->has_repetitions = view->has_repetitions || change_of(entry).is_again;
}

static bool is_same_update(const struct change *one, const struct change *other)
{
    return one->session == other->session && one->sequence == other->sequence &&
           one->place == other->place;
}

/* A retried update counts once, whichever nodes received it. The original counts, or else the
 * earliest retry. Every take counts, because each removes an element. */
static bool is_repetition(const struct view *view, uint32_t index)
{
    const struct change change = change_of(view->changes[index]);
    bool is_found = false;
    for (uint32_t i = 0; change.is_again && change.kind != SQ_STEP_TAKE && i < view->count; i++) {
        const struct change other = change_of(view->changes[i]);
        is_found = is_found || (is_same_update(&change, &other) && (!other.is_again || i < index));
    }
    return is_found;
}

/* Does the original update arrive after the view has applied a retry of it? */
static bool comes_after_repetition(const struct view *view, const struct gossip_entry *entry)
{
    const struct change change = change_of(entry);
    bool is_found = false;
    for (uint32_t i = 0; view->has_repetitions && i < view->folded; i++) {
        const struct change other = change_of(view->changes[i]);
        is_found = is_found || (other.is_again && is_same_update(&change, &other));
    }
    return is_found;
}

static void fold(struct views *views, struct view *view, uint32_t index)
{
    const struct gossip_entry *entry = view->changes[index];
    const struct change change = change_of(entry);
    const struct merge_update update = {.step = {.kind = change.kind,
                                                 .key = entry->key,
                                                 .value = change.value,
                                                 .other = change.other},
                                        .session = change.session,
                                        .sequence = change.sequence,
                                        .place = change.place};
    const struct merge_bytes state = {view->state.size > 0 ? view->state.data : NULL,
                                      view->state.size};
    struct merge_buffer answer = {.env = views->env};
    views->spare.size = 0;
    if (!is_repetition(view, index) &&
        views->type->apply(&views->spare, &answer, state, &update) == SQ_OK) {
        const struct merge_buffer before = view->state;
        view->state = views->spare;
        views->spare = before;
    }
    merge_buffer_release(&answer);
    view->rivals += change.before != (index == 0 ? 0 : name_of(view->changes[index - 1]));
}

/* Folds in the new changes. Returns how many of them precede changes that were already folded. */
static uint32_t fold_new(struct views *views, struct view *view)
{
    uint32_t first = view->folded;
    uint32_t late = 0;
    for (uint32_t i = view->folded; i < view->count; i++) {
        const struct gossip_entry *entry = view->changes[i];
        uint32_t at = i;
        first = comes_after_repetition(view, entry) ? 0 : first;
        for (; at > 0 && is_later(view->changes[at - 1], entry); at--) {
            view->changes[at] = view->changes[at - 1];
        }
        view->changes[at] = entry;
        late += at < view->folded;
        first = at < first ? at : first;
    }
    if (first < view->folded) {
        view->state.size = 0;
        view->rivals = 0;
        first = 0;
    }
    for (uint32_t i = first; i < view->count; i++) {
        fold(views, view, i);
    }
    view->folded = view->count;
    return late;
}

/* Holds the view against a fold of the log from its beginning. It is done again when there are half
 * as many changes more, so it takes no more than a few folds of each. */
static void audit(struct views *views, struct view *view)
{
    struct sq_env *env = views->env;
    const struct gossip_key *key = gossip_find(views->gossip, view->key);
    struct view anew = {.key = view->key, .state = {.env = env}};
    if (key->count < view->audited + view->audited / 2 + 1) {
        return;
    }
    for (const struct gossip_entry *entry = key->first; entry != NULL; entry = entry->next) {
        add_change(env, &anew, entry);
    }
    for (uint32_t i = 0; i < anew.count / 2; i++) { /* the latest are often the first */
        const struct gossip_entry *entry = anew.changes[i];
        anew.changes[i] = anew.changes[anew.count - 1 - i];
        anew.changes[anew.count - 1 - i] = entry;
    }
    (void)fold_new(views, &anew);
    env->trace->always(env,
                       anew.state.size == view->state.size &&
                           (anew.state.size == 0 ||
                            memcmp(anew.state.data, view->state.data, anew.state.size) == 0),
                       "living.view-is-fold",
                       "a view is not what its node's log makes of the changes of the key");
    view->audited = key->count;
    env->mem->free(env, anew.changes);
    merge_buffer_release(&anew.state);
}

/* -------------------------------------------------------------------------------------- the log */

static struct view *view_of(const struct views *views, struct gossip_key *key)
{
    struct sq_env *env = views->env;
    if (key->note == NULL) {
        struct view *view = env->mem->alloc(env, sizeof(*view));
        *view = (struct view){.key = key->key, .state = {.env = env}};
        key->note = view;
    }
    return key->note;
}

void views_on_change(struct views *views, struct gossip_key *key, const struct gossip_entry *entry)
{
    struct view *view = view_of(views, key);
    const uint64_t time = change_of(entry).time;
    views->latest = time > views->latest ? time : views->latest;
    if (view->folded > 0 && is_later(view->changes[view->folded - 1], entry) &&
        PLANTED(views->env, LATE_CHANGE_SKIPPED)) {
        return;
    }
    if (view->folded == view->count) {
        view->next_new = views->first_new;
        views->first_new = view;
    }
    add_change(views->env, view, entry);
}

bool views_update(struct views *views)
{
    struct sq_env *env = views->env;
    const bool has_new = views->first_new != NULL;
    const bool is_register = strcmp(views->type->name, "register") == 0;
    while (views->first_new != NULL) {
        struct view *view = views->first_new;
        views->first_new = view->next_new;
        const uint32_t late = fold_new(views, view);
        if (late > 0) {
            env->trace->see(env, SQ_SEE_COUNTER, late, 0, 0, "living.late-changes");
        }
        if (is_register && view->rivals > view->rivals_told) {
            env->trace->see(env, SQ_SEE_COUNTER, 1, 0, 0, "living.conflicts");
            view->rivals_told = view->rivals;
        }
        if (views->on_update != NULL) {
            views->on_update(env, view);
        }
    }
    return has_new;
}

/* ------------------------------------------------------------------------------------- requests */

static enum sq_status read_view(void *store, uint64_t key, struct object *value)
{
    struct views *views = store;
    struct view *view = view_of(views, gossip_find(views->gossip, key));
    audit(views, view);
    object_append(views->env, value, view->state.data, view->state.size);
    return SQ_OK;
}

struct cells views_cells(struct views *views)
{
    return (struct cells){
        .type = views->type, .env = views->env, .read = read_view, .store = views};
}

/* Finds the change that this step of the request has already made. Returns false if the log has
 * none. */
static bool find_change(const struct views *views, const struct views_request *request,
                        uint32_t place, struct change *found)
{
    const struct sq_kv_request *kv = request->kv;
    const uint64_t key =
        kv->kind == SQ_KV_STEPS ? request_step(request->steps, place).key : kv->key;
    const struct change wanted = {.session = kv->session, .sequence = kv->sequence, .place = place};
    const struct gossip_entry *entry = gossip_find(views->gossip, key)->first;
    for (; entry != NULL; entry = entry->next) {
        *found = change_of(entry);
        if (is_same_update(found, &wanted)) {
            return true;
        }
    }
    return false;
}

static void add_step(struct views *views, const struct views_request *request,
                     const struct sq_step *step, uint32_t place)
{
    struct sq_env *env = views->env;
    struct gossip_key *key = gossip_find(views->gossip, step->key);
    const struct view *view = view_of(views, key);
    const uint64_t now = (uint64_t)env->clock->realtime(env);
    const uint32_t kind = step->kind == SQ_STEP_COMPARE ? SQ_STEP_WRITE : step->kind;
    const struct change change = {
        .time = now > views->latest ? now : views->latest + 1,
        .before = view->count == 0 ? 0 : name_of(view->changes[view->count - 1]),
        .session = request->kv->session,
        .sequence = request->kv->sequence,
        .value = step->value,
        .other = step->kind == SQ_STEP_APPEND ? step->other : 0,
        .kind = (uint16_t)kind,
        .is_again = request->is_again,
        .place = place,
    };
    gossip_add(views->gossip, step->key, &change, sizeof(change));
}

/* Logs a step, unless an earlier attempt has logged it. Returns the taken element. */
static uint64_t log_step(struct views *views, const struct views_request *request, uint32_t place,
                         uint64_t taken)
{
    struct sq_step step = request_step(request->steps, place);
    struct change change;
    if (request->is_again && find_change(views, request, place, &change)) {
        return change.value;
    }
    if (step.kind == SQ_STEP_TAKE) { /* names the element, whose position may change */
        step.value = taken;
    }
    if (!request_step_only_looks(&step) && (step.kind != SQ_STEP_TAKE || taken != 0)) {
        add_step(views, request, &step, place);
    }
    return taken;
}

static void log_steps(struct views *views, const struct views_request *request,
                      struct object *reply)
{
    struct sq_env *env = views->env;
    const uint32_t steps = request_step_count(request->kv);
    struct sq_kv_reply head;
    struct object answer = {0};
    size_t at = sizeof(head);
    object_append(env, &answer, reply->data, sizeof(head));
    for (uint32_t i = 0; i < steps; i++) {
        const char *words = (const char *)reply->data + at;
        uint64_t results[2] = {0}; /* the count, and the first result */
        memcpy(results, words, sizeof(uint64_t));
        const size_t size = (1 + results[0]) * sizeof(uint64_t);
        const bool is_taken = request_step(request->steps, i).kind == SQ_STEP_TAKE;
        memcpy(results, words, size < sizeof(results) ? size : sizeof(results));
        results[1] = log_step(views, request, i, results[1]);
        results[0] = results[1] != 0;
        object_append(env, &answer, is_taken ? (const void *)results : words,
                      is_taken ? (1 + results[0]) * sizeof(uint64_t) : size);
        at += size;
    }
    head.value = (answer.size - sizeof(head)) / sizeof(uint64_t);
    memcpy(answer.data, &head, sizeof(head));
    object_release(env, reply);
    *reply = answer;
}

void views_log(struct views *views, const struct views_request *request, struct object *reply)
{
    const struct sq_kv_request *kv = request->kv;
    const struct sq_step write = {.kind = SQ_STEP_WRITE, .key = kv->key, .value = kv->value};
    struct change change;
    if (kv->kind == SQ_KV_STEPS) {
        log_steps(views, request, reply);
    } else if (!request->is_again || !find_change(views, request, 0, &change)) {
        add_step(views, request, &write, 0);
    }
}
