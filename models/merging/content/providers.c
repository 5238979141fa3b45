/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Object lookup: which nodes are queried, in which order, and how responses are handled. A query
 * goes to one node. It moves to the next if that node lacks the object, returns a wrong one, or is
 * silent for `askNext`. The first valid response from any node wins.
 *
 * Deliberately not modelled: a provider index (IPFS keeps one in a distributed hash table). An
 * object's name determines its holders, which are queried before the other nodes. */
#include "../../plant.h"
#include "content.h"

#include <stdio.h>

enum message_kind {
    MESSAGE_WANT = 1, /* requests an object by name */
    MESSAGE_NEWEST,   /* the commit of the newest edition */
    MESSAGE_LOOK,     /* requests the object at a key's path */
    MESSAGE_HAVE,     /* the response to any request */
    MESSAGE_LACK,     /* the negative response */
    MESSAGE_THINGS,   /* objects to store */
};

struct message {
    uint32_t kind;
    uint32_t object_kind; /* HAVE */
    uint64_t question;
    sq_time sent_at; /* the request's send time, by its sender's clock */
    uint64_t key;
    struct object_name name;
    uint32_t reserved;
};

struct parcel {
    uint32_t kind;
    uint32_t size; /* size of the following data */
};

struct question {
    struct question *next;
    struct message message;
    sq_fiber fiber;
    uint64_t asked;   /* members, as bits */
    uint64_t refused; /* queried nodes with useless responses */
    uint64_t alarm;
    bool is_late;
    bool is_answered;
    struct object *answer;
};

static uint64_t bit(uint32_t member)
{
    return UINT64_C(1) << member;
}

static uint32_t own_member(const struct content *content)
{
    return content->env->self - content->env->group_first;
}

static void send(const struct content *content, uint32_t member, const struct message *message,
                 const struct sq_buffer *rest)
{
    struct sq_env *env = content->env;
    const struct sq_buffer buffers[] = {{message, sizeof(*message)}, *rest};
    env->net->send(env, env->group_first + member, buffers, 2);
}

/* -------------------------------------------------------------------------------------- questions
 */

/* Chooses the next node to query: the object's holders first, then any node. Returns false if all
 * were queried. */
static bool choose(struct content *content, const struct question *question, uint32_t *chosen)
{
    struct sq_env *env = content->env;
    const int64_t first = content_option(content, CONTENT_ASK_FIRST);
    const uint32_t start = question->message.name.bytes[0];
    bool has_holder = false;
    uint64_t seen = 0;
    for (uint32_t i = 0; i < env->group_size; i++) {
        const uint32_t member = (start + i) % env->group_size;
        const bool is_holder = content_holds(content, member, &question->message.name);
        if (member == own_member(content) || (question->asked & bit(member)) != 0 ||
            (has_holder && !is_holder)) {
            continue;
        }
        seen = has_holder == is_holder ? seen + 1 : 1;
        has_holder = is_holder;
        const bool is_better =
            seen == 1 || (first == CONTENT_FIRST_RANDOM && env->rand->below(env, seen) == 0) ||
            (first == CONTENT_FIRST_FASTEST &&
             content->answered_in[member] < content->answered_in[*chosen]);
        *chosen = is_better ? member : *chosen;
    }
    return seen > 0;
}

/* Waits for a valid or invalid response, at most for askNext. */
static void wait(struct content *content, struct question *question)
{
    struct sq_env *env = content->env;
    const uint64_t refused = question->refused;
    question->is_late = false;
    question->alarm = ++content->numbers;
    const sq_timer timer =
        env->clock->start(env, content_option(content, CONTENT_ASK_NEXT), question->alarm);
    while (!question->is_answered && !question->is_late && question->refused == refused) {
        env->fiber->park(env);
    }
    env->clock->cancel(env, timer);
    question->alarm = 0;
}

static void ask(struct content *content, struct question *question, uint32_t member)
{
    struct sq_env *env = content->env;
    const struct sq_buffer nothing = {NULL, 0};
    question->asked |= bit(member);
    question->message.sent_at = env->clock->monotonic(env);
    send(content, member, &question->message, &nothing);
}

static enum sq_status inquire(struct content *content, struct question *question)
{
    struct question **at = &content->questions;
    bool goes_on = true;
    question->fiber = content->env->fiber->self(content->env);
    question->message.question = ++content->numbers;
    question->next = content->questions;
    content->questions = question;
    while (goes_on && !question->is_answered) {
        uint32_t member = 0; /* the publisher serves requests without a name */
        const bool has_name = question->message.kind == MESSAGE_WANT;
        const bool has_more = has_name ? choose(content, question, &member) : question->asked == 0;
        if (has_more) {
            ask(content, question, member);
        }
        const bool are_silent = question->asked != question->refused;
        if (are_silent) {
            wait(content, question);
        }
        goes_on = has_more || (are_silent && !question->is_late);
    }
    while (*at != question) {
        at = &(*at)->next;
    }
    *at = question->next;
    return question->is_answered ? SQ_OK : SQ_E_UNAVAILABLE;
}

enum sq_status providers_fetch(struct content *content, const struct object_name *name,
                               struct object *object)
{
    struct question question = {.message = {.kind = MESSAGE_WANT, .name = *name}, .answer = object};
    const enum sq_status status = inquire(content, &question);
    if (status == SQ_OK) {
        content_count(content, "content.fetched");
    }
    return status;
}

enum sq_status providers_newest(struct content *content, struct object *commit)
{
    struct question question = {.message = {.kind = MESSAGE_NEWEST}, .answer = commit};
    return inquire(content, &question);
}

enum sq_status providers_look(struct content *content, uint64_t key, struct object *blob)
{
    struct question question = {.message = {.kind = MESSAGE_LOOK, .key = key}, .answer = blob};
    return inquire(content, &question);
}

void providers_alarm(struct content *content, uint64_t number)
{
    for (struct question *at = content->questions; at != NULL; at = at->next) {
        if (at->alarm == number) {
            at->is_late = true;
            content->env->fiber->unpark(content->env, at->fiber);
        }
    }
}

/* --------------------------------------------------------------------------------------- responses
 */

/* Is this the requested object? Only a request by name can be verified. */
static bool is_believed(const struct content *content, const struct question *question,
                        const struct object *object)
{
    struct object_name name;
    if (question->message.kind != MESSAGE_WANT || content_option(content, CONTENT_CHECKED) == 0 ||
        PLANTED(content->env, ANSWERS_NOT_CHECKED)) {
        return true;
    }
    repository_name(object, &name);
    return object_name_equal(&name, &question->message.name);
}

static void on_answer(struct content *content, uint32_t member, const struct message *message,
                      const struct object *object)
{
    struct sq_env *env = content->env;
    struct question *question = content->questions;
    while (question != NULL && question->message.question != message->question) {
        question = question->next;
    }
    content->answered_in[member] = env->clock->monotonic(env) - message->sent_at;
    if (question == NULL || question->is_answered) {
        return;
    }
    if (message->kind == MESSAGE_LACK) {
        question->refused |= bit(member);
    } else if (is_believed(content, question, object)) {
        question->answer->kind = object->kind;
        question->answer->size = 0;
        object_append(env, question->answer, object->data, object->size);
        question->is_answered = true;
    } else {
        question->refused |= bit(member);
        content_count(content, "content.lies");
        env->trace->sometimes(env, "content.lie-found");
    }
    env->fiber->unpark(env, question->fiber);
}

/* Flips one bit, in a digit of a value or in the target of a tree's last link. */
static void falsify(struct object *object)
{
    if (object->size >= 2) {
        object->data[object->size - 2] ^= 1;
    }
}

static void on_question(struct content *content, uint32_t member, const struct message *message)
{
    struct sq_env *env = content->env;
    struct message answer = *message;
    struct object object = {0};
    enum sq_status status;
    if (message->kind == MESSAGE_LOOK) {
        status = content_find(content, message->key, false, &object);
    } else if (message->kind == MESSAGE_WANT) {
        status = repository_get(content->repository, &message->name, &object);
    } else {
        status = content->edition == 0
                     ? SQ_E_KEY_NOT_FOUND
                     : repository_get(content->repository, &content->newest, &object);
    }
    if (status == SQ_E_KEY_NOT_FOUND) { /* a valid response */
        object.kind = OBJECT_NONE;
        object.size = 0;
        status = SQ_OK;
    }
    /* A pointer is signed by its publisher, so no other node can falsify it. */
    if (content->is_lying && message->kind != MESSAGE_NEWEST) {
        falsify(&object);
    }
    const struct sq_buffer bytes = {object.data, status == SQ_OK ? object.size : 0};
    answer.kind = status == SQ_OK ? MESSAGE_HAVE : MESSAGE_LACK;
    answer.object_kind = object.kind;
    send(content, member, &answer, &bytes);
    object_release(env, &object);
}

/* ---------------------------------------------------------------------------------- new objects */

void providers_spread(struct content *content, const struct object_set *made)
{
    struct sq_env *env = content->env;
    const struct message message = {.kind = MESSAGE_THINGS};
    struct object bundle = {0};
    struct object object = {0};
    for (uint32_t member = 1; member < env->group_size; member++) {
        bundle.size = 0;
        for (uint32_t i = 0; i < made->count; i++) {
            const struct object_name *name = &made->entries[i].name;
            if (content_holds(content, member, name) &&
                repository_get(content->repository, name, &object) == SQ_OK) {
                const struct parcel parcel = {object.kind, (uint32_t)object.size};
                object_append(env, &bundle, &parcel, sizeof(parcel));
                object_append(env, &bundle, object.data, object.size);
            }
        }
        const struct sq_buffer bytes = {bundle.data, bundle.size};
        if (bundle.size > 0) {
            send(content, member, &message, &bytes);
        }
    }
    object_release(env, &bundle);
    object_release(env, &object);
}

static void on_things(struct content *content, const uint8_t *data, size_t size)
{
    while (size >= sizeof(struct parcel)) {
        struct parcel parcel;
        memcpy(&parcel, data, sizeof(parcel));
        data += sizeof(parcel);
        size -= sizeof(parcel);
        if (parcel.size > size || parcel.kind < OBJECT_COMMIT || parcel.kind > OBJECT_BLOB) {
            return;
        }
        const struct object object = {.kind = (enum object_kind)parcel.kind,
                                      .size = parcel.size,
                                      .data = (uint8_t *)(uintptr_t)data};
        content_keep(content, &object);
        data += parcel.size;
        size -= parcel.size;
    }
}

void providers_hear(struct content *content, uint32_t member, const void *data, size_t size)
{
    struct message message;
    if (size < sizeof(message) || member >= content->env->group_size) {
        return;
    }
    memcpy(&message, data, sizeof(message));
    const uint8_t *rest = (const uint8_t *)data + sizeof(message);
    const struct object object = {.kind = (enum object_kind)message.object_kind,
                                  .size = size - sizeof(message),
                                  .data = (uint8_t *)(uintptr_t)rest};
    const bool is_known = message.kind >= MESSAGE_WANT && message.kind <= MESSAGE_THINGS;
    if (!is_known || message.object_kind > OBJECT_BLOB) {
        return;
    }
    if (message.kind == MESSAGE_THINGS) {
        on_things(content, rest, object.size);
    } else if (message.kind == MESSAGE_HAVE || message.kind == MESSAGE_LACK) {
        on_answer(content, member, &message, &object);
    } else {
        on_question(content, member, &message);
    }
}

void providers_describe(const void *data, size_t size, char *text, size_t room)
{
    static const char *const names[] = {"", "want", "newest", "look", "have", "lack", "things"};
    struct message message;
    char hex[OBJECT_HEX_SIZE];
    if (size < sizeof(message)) {
        return;
    }
    memcpy(&message, data, sizeof(message));
    object_name_print(&message.name, hex);
    if (message.kind == MESSAGE_WANT ||
        ((message.kind == MESSAGE_HAVE || message.kind == MESSAGE_LACK) &&
         !object_name_is_none(&message.name))) {
        snprintf(text, room, "%s %.12s", names[message.kind], hex);
    } else if (message.kind == MESSAGE_LOOK) {
        snprintf(text, room, "look, key %llu", (unsigned long long)message.key);
    } else {
        snprintf(text, room, "%s", message.kind <= MESSAGE_THINGS ? names[message.kind] : "?");
    }
}
