/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Watches. Each has a ref on the store's disk that points to the last fully delivered commit. So
 * the pending changes are the difference between two trees, even after a crash:
 *
 *     git diff refs/watches/domain-1 main -- local/domain/1
 *
 * A watch has one event in flight at a time, which is resent until it is acknowledged. Commits in
 * the meantime are coalesced into the next event. The ref advances every `interval`, so changes
 * delivered since then may be repeated after a crash, but none is lost.
 *
 * Events carry the new values of paths. A watcher builds a copy from them, whose git tree hash must
 * equal the store's. This verifies that it received every change. */
#include "../../plant.h"
#include "tree.h"

#include <stdio.h>

enum message_kind {
    MESSAGE_WATCH,   /* to the store: start watching */
    MESSAGE_HEARD,   /* the event */
    MESSAGE_ASK,     /* to the store: poll for changes */
    MESSAGE_NOTHING, /* no changes; has the content up to `revision` */
    MESSAGE_EVENT,   /* changes since the last event, and the resulting content */
};

struct message {
    uint32_t kind;
    uint32_t count;    /* EVENT: number of changes that follow */
    uint64_t event;    /* event number, which increases across crashes */
    uint64_t revision; /* its number */
    struct object_name content;
    uint32_t is_whole; /* EVENT: since the beginning */
};

struct change {
    char name[CELL_NAME_SIZE];
    struct object_name value; /* none: the value was removed */
};

static void send(struct sq_env *env, uint32_t member, const struct message *message,
                 const struct object *changes)
{
    const struct sq_buffer buffers[] = {
        {message, sizeof(*message)},
        {changes != NULL ? changes->data : NULL, message->count * sizeof(struct change)}};
    env->net->send(env, env->group_first + member, buffers, message->count > 0 ? 2 : 1);
}

/* ------------------------------------------------------------------------------------- the disk */

struct ref {
    char name[40];
};

static struct ref ref_of(uint32_t member)
{
    struct ref ref;
    snprintf(ref.name, sizeof(ref.name), "refs/watches/domain-%u", member);
    return ref;
}

/* Records the last acknowledged revision on disk. */
static void note(struct store *store, uint32_t member)
{
    struct watch *watch = &store->watches[member];
    const struct ref ref = ref_of(member);
    if (tree_option(store->env, TREE_KEEP_WATCHES) != 0 &&
        !object_name_equal(&watch->noted, &watch->told.commit) &&
        repository_swap(store->repository, ref.name, &watch->noted, &watch->told.commit) == SQ_OK) {
        watch->noted = watch->told.commit;
    }
}

static void recover(struct store *store, uint32_t member)
{
    struct watch *watch = &store->watches[member];
    struct commit commit;
    const struct ref ref = ref_of(member);
    enum sq_status status = repository_ref(store->repository, ref.name, &watch->noted);
    watch->is_registered = status != SQ_E_NOENT;
    watch->told = store->first;
    if (status == SQ_E_INVALID) {
        repository_forget(store->repository, ref.name);
    }
    /* Without syncs, the store may have lost a revision that it sent. It then resends
     * everything. */
    if (status == SQ_OK && tree_option(store->env, TREE_FSYNC) != 0 &&
        commit_get(store->repository, &watch->noted, &commit) == SQ_OK) {
        watch->told = (struct revision){watch->noted, commit.tree, commit.generation, 0, 0};
    }
    if (PLANTED(store->env, UNSENT_FORGOTTEN)) {
        watch->told = store->head;
    }
    if (watch->is_registered) {
        note(store, member);
    }
    if (watch->is_registered && watch->told.number != store->head.number) {
        store->env->trace->sometimes(store->env, "tree.watch-resumed");
    }
}

void watches_recover(struct store *store)
{
    for (uint32_t i = 1; i < store->env->group_size; i++) {
        recover(store, i);
    }
}

/* ---------------------------------------------------------------------------------------- telling
 */

/* Adds the differences between two trees without subtrees. */
static uint32_t compare(struct sq_env *env, const struct object *before, const struct object *after,
                        struct object *changes)
{
    struct tree_entry old;
    struct tree_entry now;
    size_t at_old = 0;
    size_t at_now = 0;
    uint32_t count = 0;
    bool has_old = tree_next(before, &at_old, &old);
    bool has_now = tree_next(after, &at_now, &now);
    while (has_old || has_now) {
        const int order = !has_old ? 1 : !has_now ? -1 : strcmp(old.name, now.name);
        if (order != 0 || !object_name_equal(&old.object, &now.object)) {
            struct change change = {0};
            snprintf(change.name, sizeof(change.name), "%s", order < 0 ? old.name : now.name);
            change.value = order < 0 ? change.value : now.object;
            object_append(env, changes, &change, sizeof(change));
            count++;
        }
        has_old = order <= 0 ? tree_next(before, &at_old, &old) : has_old;
        has_now = order >= 0 ? tree_next(after, &at_now, &now) : has_now;
    }
    return count;
}

/* Reads the tree below the path of a watch. A missing tree is empty. */
static enum sq_status read_content(const struct store *store, const struct revision *revision,
                                   uint32_t member, struct object *content,
                                   struct object_name *name)
{
    const enum sq_status status = transactions_look(store, &revision->tree, member, name);
    content->size = 0;
    return status == SQ_OK && !object_name_is_none(name)
               ? repository_get(store->repository, name, content)
               : status;
}

/* Sends the event in flight. Returns false if it has no change for this watch. */
static bool tell(struct store *store, uint32_t member)
{
    struct sq_env *env = store->env;
    struct watch *watch = &store->watches[member];
    struct object before = {0};
    struct object after = {0};
    struct object changes = {0};
    struct object_name old;
    struct message message = {.kind = MESSAGE_EVENT,
                              .event = watch->event,
                              .revision = watch->telling.number,
                              .is_whole = watch->told.number == store->first.number};
    const bool is_read =
        read_content(store, &watch->told, member, &before, &old) == SQ_OK &&
        read_content(store, &watch->telling, member, &after, &message.content) == SQ_OK;
    message.count = is_read ? compare(env, &before, &after, &changes) : 0;
    const bool has_news = !is_read || watch->fires || message.count > 0;
    if (is_read && has_news) {
        send(env, member, &message, &changes);
        tree_count(env, "tree.watch-events", 1);
    }
    object_release(env, &before);
    object_release(env, &after);
    object_release(env, &changes);
    return has_news;
}

static void end_event(struct watch *watch)
{
    watch->told = watch->telling;
    watch->event = 0;
    watch->fires = false;
}

/* Responds that there are no changes, with the content that the watcher must have by now. */
static void answer(struct store *store, uint32_t member)
{
    struct message message = {.kind = MESSAGE_NOTHING, .revision = store->head.number};
    if (transactions_look(store, &store->head.tree, member, &message.content) == SQ_OK) {
        send(store->env, member, &message, NULL);
    }
}

static void serve(struct store *store, uint32_t member, bool is_late)
{
    struct sq_env *env = store->env;
    struct watch *watch = &store->watches[member];
    if (watch->is_new) {
        *watch = (struct watch){
            .is_registered = true, .fires = true, .told = store->first, .noted = watch->noted};
        note(store, member); /* first, because the watcher will not register again */
    }
    if (watch->is_heard) {
        watch->is_heard = false;
        end_event(watch);
    }
    if (watch->event != 0) {
        if (is_late) {
            tell(store, member);
        }
    } else if (watch->is_registered && (watch->fires || watch->told.number != store->head.number)) {
        watch->event = (uint64_t)env->incarnation << 32 | ++store->events;
        watch->telling = store->head;
        if (!tell(store, member)) {
            end_event(watch);
        }
    } else if (watch->asks) {
        answer(store, member);
    }
    watch->asks = false;
    if (watch->is_registered && is_late) {
        note(store, member);
    }
}

void watches_serve(struct store *store)
{
    const bool is_late = store->is_late;
    store->is_late = false;
    for (uint32_t i = 1; i < store->env->group_size; i++) {
        serve(store, i, is_late);
    }
}

static bool read_message(const void *data, size_t size, struct message *message)
{
    if (size < sizeof(*message)) {
        return false;
    }
    memcpy(message, data, sizeof(*message));
    return size == sizeof(*message) + message->count * sizeof(struct change);
}

void watches_hear(struct store *store, uint32_t member, const void *data, size_t size)
{
    struct watch *watch = &store->watches[member];
    struct message message;
    if (!read_message(data, size, &message)) {
        return;
    }
    watch->is_new = watch->is_new || message.kind == MESSAGE_WATCH;
    watch->asks = watch->asks || message.kind == MESSAGE_ASK;
    watch->is_heard = watch->is_heard || (message.kind == MESSAGE_HEARD && watch->event != 0 &&
                                          message.event == watch->event);
    store->env->fiber->unpark(store->env, store->writer);
}

/* --------------------------------------------------------------------------------------- watching
 */

void watcher_ask(struct sq_env *env, const struct watcher *watcher)
{
    const struct message message = {.kind = watcher->event == 0 ? MESSAGE_WATCH : MESSAGE_ASK};
    send(env, 0, &message, NULL);
}

static void apply(struct sq_env *env, struct watcher *watcher, const struct message *message,
                  const char *changes)
{
    watcher->copy.kind = OBJECT_TREE;
    watcher->copy.size = message->is_whole != 0 ? 0 : watcher->copy.size;
    for (uint32_t i = 0; i < message->count; i++) {
        struct change change;
        memcpy(&change, changes + i * sizeof(change), sizeof(change));
        change.name[sizeof(change.name) - 1] = '\0';
        tree_set(env, &watcher->copy,
                 &(struct tree_entry){.name = change.name, .object = change.value});
    }
    watcher->event = message->event;
    watcher->seen = message->revision;
    env->trace->see(env, SQ_SEE_GAUGE, watcher->seen, 0, 0, "tree.revision");
}

/* Checks that the watcher has received all changes that led to the store's content. */
static void check(struct sq_env *env, const struct watcher *watcher, const struct message *message)
{
    struct object_name name = {0};
    char text[128];
    snprintf(text, sizeof(text),
             "what was told of local/domain/%u does not lead to what is there at revision %llu",
             env->self - env->group_first, (unsigned long long)message->revision);
    if (watcher->copy.size > 0) {
        repository_name(&watcher->copy, &name);
    }
    env->trace->always(env, object_name_equal(&name, &message->content), "tree.watch-told", text);
}

void watcher_hear(struct sq_env *env, struct watcher *watcher, const void *data, size_t size)
{
    struct message message;
    if (!read_message(data, size, &message)) {
        return;
    }
    if (message.kind == MESSAGE_NOTHING) {
        if (watcher->event != 0 && message.revision >= watcher->seen) { /* otherwise it is stale */
            check(env, watcher, &message);
        }
        return;
    }
    /* A restarted watcher ignores events that continue those of its predecessor. */
    if (message.event > watcher->event && (watcher->event != 0 || message.is_whole != 0)) {
        apply(env, watcher, &message, (const char *)data + sizeof(message));
        check(env, watcher, &message);
    }
    if (message.event == watcher->event) {
        const struct message heard = {.kind = MESSAGE_HEARD, .event = message.event};
        send(env, 0, &heard, NULL);
    }
}

void watches_describe(const void *data, size_t size, char *text, size_t room)
{
    static const char *const words[] = {"Watch", "Heard", "Ask", "Nothing", "Event"};
    struct message message;
    if (!read_message(data, size, &message) || message.kind > MESSAGE_EVENT) {
        snprintf(text, room, "%zu bytes", size);
    } else if (message.kind == MESSAGE_EVENT) {
        snprintf(text, room, "Event, %u changes up to revision %llu", message.count,
                 (unsigned long long)message.revision);
    } else {
        snprintf(text, room, "%s", words[message.kind]);
    }
}
