/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model `facts`: an append-only store of immutable facts. Each node has a git repository on its
 * disk and works without the others (models/merging/branch). Each fact (fact.h) is stored under its
 * own name, so a merge is the union of both stores and never conflicts.
 *
 * A client's write becomes the fact value(KEY, VALUE), whose causes are the facts about that key
 * that its node knew. The current state is derived from all facts (ledger.h), and queries are
 * evaluated with rules (answer.h). A query can ask about any time, using the node's knowledge then
 * or now. The time at which a node learned each fact is local to that node, so it is kept in a
 * separate file next to the repository.
 *
 * GUARANTEES. Those of model `branch`. With `order: causes` no update is lost: it holds until an
 * author that knew it supersedes it, regardless of clocks. A query sees all concurrent updates. A
 * client that reads the key gets one of them.
 *
 * NOT GUARANTEED. With `order: clocks` the last writer wins, by the nodes' clocks. A retry at
 * another node that has not received the first attempt creates a separate fact. */
#include "../../models.h"
#include "../../plant.h"
#include "../branch/branch.h"
#include "../objects/draft.h"
#include "answer.h"

#include <stdio.h>
#include <stdlib.h>

#define LEARNED             "learned" /* a file with a line for each fact: its name, a time */
#define RECORD_SIZE         (OBJECT_HEX_SIZE + 20) /* size of a line */
#define NS_PER_MS           INT64_C(1000000)
#define FOLDERS             2   /* directory levels, named by a fact's first digits */
#define STEPS_PER_OPERATION 100 /* steps per CPU operation */

enum facts_option {
    FACTS_ORDER = OPTION_TYPE,
    FACTS_FACTS = OPTION_COUNT,
    FACTS_QUESTIONS,
    FACTS_STEPS,
    FACTS_OPTION_COUNT,
};

static const struct sq_option options[FACTS_OPTION_COUNT] = {
    [FACTS_ORDER] = {"order", SQ_OPTION_CHOICE, "causes", "causes|clocks",
                     "whether conflicting facts are ordered by causality (causes), or by the "
                     "nodes' wall clocks so that the last writer wins (clocks)"},
    BRANCH_OPTIONS,
    [FACTS_FACTS] = {"facts", SQ_OPTION_TEXT, "", NULL,
                     "Datalog statements for the nodes to store. A fault with 'signal: say' makes "
                     "a node store one. Each statement ends with a period. For example, "
                     "'member(bob, staff) from 10s until 2h for ann.' says that bob belongs to "
                     "staff during that time, and that only the user ann may read this fact. A "
                     "leading 'not' retracts a fact. Times count from the start of the run"},
    [FACTS_QUESTIONS] =
        {"questions", SQ_OPTION_TEXT, "", NULL,
         "Datalog queries and the rules that they use. A fault with 'signal: ask' makes a node "
         "evaluate one query. For example, 'member(Who, staff) at 30s known 40s as ann?' asks who "
         "belonged to staff at 30s. The clause 'known 40s' uses only the facts that the node had "
         "learned by 40s. If 'at' or 'known' is omitted, its time is the current time. The clause "
         "'as ann' includes the facts that only the user ann may read. Datalog variables begin "
         "with a capital letter, and rules cannot use 'not'"},
    [FACTS_STEPS] = {"stepsMax", SQ_OPTION_COUNT, "1000000", "1..1000000000000",
                     "maximum number of fact comparisons per query. A query that reaches this "
                     "limit ends with partial results"},
};

struct facts {
    struct ledger ledger;
    struct program statements;
    struct program questions;
    uint64_t learned_size; /* size of the file */
};

static struct facts *facts_of(const struct branch *branch)
{
    return branch->store;
}

/* --------------------------------------------------------------------------------------- learning
 */

/* A fact that was read. */
struct news {
    struct object_name name;
    struct object blob; /* holds the words */
    struct fact fact;
};

struct reading {
    struct news **news;
    uint32_t count;
    uint32_t capacity;
};

static void add_news(struct sq_env *env, struct reading *reading, const struct news *news)
{
    if (reading->count == reading->capacity) {
        reading->capacity = reading->capacity == 0 ? 16 : 2 * reading->capacity;
        reading->news =
            env->mem->realloc(env, reading->news, reading->capacity * sizeof(struct news *));
    }
    reading->news[reading->count] = env->mem->alloc(env, sizeof(*news));
    *reading->news[reading->count++] = *news;
}

static void release(struct sq_env *env, struct reading *reading)
{
    for (uint32_t i = 0; i < reading->count; i++) {
        object_release(env, &reading->news[i]->blob);
        env->mem->free(env, reading->news[i]);
    }
    env->mem->free(env, reading->news);
}

/* Causes first. */
static bool is_later(const struct news *one, const struct news *other)
{
    return one->fact.height != other->fact.height
               ? one->fact.height > other->fact.height
               : object_name_compare(&one->name, &other->name) > 0;
}

/* Sifts news[at] down in a heap whose latest item is at index 0. */
static void sink(struct news **news, uint32_t count, uint32_t at)
{
    struct news *sinking = news[at];
    for (uint32_t child = 2 * at + 1; child < count; child = 2 * at + 1) {
        child += child + 1 < count && is_later(news[child + 1], news[child]) ? 1 : 0;
        if (!is_later(news[child], sinking)) {
            break;
        }
        news[at] = news[child];
        at = child;
    }
    news[at] = sinking;
}

static void sort(struct news **news, uint32_t count)
{
    for (uint32_t at = count / 2; at > 0; at--) {
        sink(news, count, at - 1);
    }
    for (uint32_t left = count; left > 1; left--) {
        struct news *latest = news[0];
        news[0] = news[left - 1];
        news[left - 1] = latest;
        sink(news, left - 1, 0);
    }
}

/* Reads the commit's facts that the ledger lacks. */
static enum sq_status read_news(struct branch *branch, const struct object_name *head,
                                struct reading *reading)
{
    struct sq_env *env = branch->env;
    struct object_set lacking = {0};
    enum sq_status status = history_lacking(branch->repository, head, &branch->head,
                                            object_name_is_none(&branch->head) ? 0 : 1, &lacking);
    for (uint32_t i = 0; status == SQ_OK && i < lacking.count; i++) {
        struct news news = {.name = lacking.entries[i].name};
        if (object_set_has(&facts_of(branch)->ledger.names, &news.name)) {
            continue;
        }
        status = repository_get(branch->repository, &news.name, &news.blob);
        if (status == SQ_OK && fact_read(&news.blob, &news.fact)) {
            add_news(env, reading, &news);
        } else {
            object_release(env, &news.blob);
        }
    }
    object_set_release(env, &lacking);
    sort(reading->news, reading->count);
    return status;
}

/* Reads from the file when each fact was learned. Skips records that a power loss has torn. */
static void recall(struct branch *branch, struct object_set *times)
{
    struct sq_env *env = branch->env;
    struct object_name name;
    struct object content = {0};
    size_t size = 0;
    sq_file file;
    if (env->disk->open(env, LEARNED, 0, &file) != SQ_OK) {
        return;
    }
    uint64_t all = 0;
    env->disk->size(env, file, &all);
    object_reserve(env, &content, all + 1);
    env->disk->read(env, file, content.data, all, 0, &size);
    env->disk->close(env, file);
    content.data[size] = '\0';
    facts_of(branch)->learned_size = size - size % RECORD_SIZE;
    for (size_t at = 0; at + RECORD_SIZE <= size; at += RECORD_SIZE) {
        const char *record = (const char *)content.data + at;
        if (object_name_parse(record, &name)) {
            const uint32_t index = object_set_add(env, times, &name);
            times->entries[index].word = strtoull(record + OBJECT_HEX_SIZE, NULL, 10);
        }
    }
    object_release(env, &content);
}

/* Returns 0 if no time was recorded. */
static sq_time recalled(const struct object_set *times, const struct object_name *name)
{
    const uint32_t at = object_set_find(times, name);
    return at == UINT32_MAX || times->entries == NULL ? 0 : (sq_time)times->entries[at].word;
}

static void note(struct branch *branch, const struct object *records)
{
    struct sq_env *env = branch->env;
    struct facts *facts = facts_of(branch);
    sq_file file;
    if (records->size == 0 || env->disk->open(env, LEARNED, SQ_OPEN_CREATE, &file) != SQ_OK) {
        return;
    }
    if (env->disk->write(env, file, records->data, records->size, facts->learned_size) == SQ_OK) {
        facts->learned_size += records->size;
        if (branch_number(branch, OPTION_SYNC_NAMES) != 0) {
            env->disk->sync(env, file);
        }
    }
    env->disk->close(env, file);
}

/* Logs which update was lost, and which update replaced it. */
static void tell_loss(struct branch *branch)
{
    struct sq_env *env = branch->env;
    const struct ledger *ledger = &facts_of(branch)->ledger;
    const struct known *lost = &ledger->facts[ledger->fate.last_lost];
    const struct known *kept = &ledger->facts[ledger->topics[lost->topic].latest];
    const long long times[2] = {(lost->said - env->clock->epoch(env)) / NS_PER_MS,
                                (kept->said - env->clock->epoch(env)) / NS_PER_MS};
    env->trace->log(env, "key %s: %s is lost, as its time is %lldms, and that of %s is %lldms",
                    ledger_word(ledger, lost->subject).data, ledger_word(ledger, lost->value).data,
                    times[0], ledger_word(ledger, kept->value).data, times[1]);
}

/* Moves the head, and records the new facts as learned now. After a restart, facts keep their
 * recorded times, and facts without one count as new. */
static enum sq_status follow(struct branch *branch, const struct object_name *head)
{
    struct sq_env *env = branch->env;
    struct ledger *ledger = &facts_of(branch)->ledger;
    const bool is_start = object_name_is_none(&branch->head);
    const sq_time now = env->clock->realtime(env);
    struct reading reading = {0};
    struct object_set times = {0};
    struct object records = {0};
    if (is_start) {
        recall(branch, &times);
    }
    const enum sq_status status = read_news(branch, head, &reading);
    for (uint32_t i = 0; status == SQ_OK && i < reading.count; i++) {
        char record[RECORD_SIZE + 1];
        const struct object_name *name = &reading.news[i]->name;
        const sq_time learned = recalled(&times, name);
        if (learned == 0) {
            object_name_print(name, record);
            snprintf(record + OBJECT_HEX_SIZE - 1, sizeof(record) - OBJECT_HEX_SIZE + 1,
                     " %019lld\n", (long long)now);
            object_append(env, &records, record, RECORD_SIZE);
        }
        const uint64_t lost = ledger->fate.lost;
        ledger_learn(ledger, name, &reading.news[i]->fact, learned == 0 ? now : learned);
        if (!is_start && ledger->fate.lost > lost) {
            tell_loss(branch);
        }
    }
    note(branch, &records);
    if (!is_start) {
        branch_count(branch, "facts.lost", ledger->fate.lost);
        branch_count(branch, "facts.overruled", ledger->fate.overruled);
        branch_count(branch, "facts.beside", ledger->fate.beside);
    }
    ledger->fate = (struct ledger_fate){0};
    release(env, &reading);
    object_set_release(env, &times);
    object_release(env, &records);
    return status;
}

/* ----------------------------------------------------------------------------------------- saying
 */

/* A fact for the next commit. Its words are term numbers. */
struct said {
    uint32_t subject;
    uint32_t attribute;
    uint32_t value;
    uint64_t height;
    struct object_name name;
};

/* Facts that become one commit. */
struct speech {
    struct branch *branch;
    struct draft draft;
    struct said *said;
    uint32_t count;
};

static enum sq_status begin(struct speech *speech, struct branch *branch, uint32_t most)
{
    struct sq_env *env = branch->env;
    *speech = (struct speech){.branch = branch};
    speech->said = env->mem->alloc(env, (most + 1) * sizeof(*speech->said));
    return draft_begin(&speech->draft, branch->repository, &branch->tree);
}

/* Finds the facts on the same topic that the node knows. */
static void find_causes(const struct speech *speech, const struct said *said, struct fact *fact)
{
    struct ledger *ledger = &facts_of(speech->branch)->ledger;
    struct numbers heads = {0};
    fact->height = 1;
    for (uint32_t i = speech->count; i > 0; i--) {
        const struct said *other = &speech->said[i - 1];
        if (other->subject == said->subject && other->attribute == said->attribute &&
            (other->value == said->value || word_is(fact->attribute, "value"))) {
            fact->causes[fact->cause_count++] = other->name; /* it covers the others */
            fact->height = other->height + 1;
            return;
        }
    }
    ledger_heads(ledger, ledger_topic(ledger, said->subject, said->attribute, said->value), &heads);
    for (uint32_t i = 0; i < heads.count && !PLANTED(ledger->env, CAUSES_FORGOTTEN); i++) {
        const uint64_t height = ledger->facts[heads.items[i]].height;
        fact->causes[fact->cause_count++] = ledger->names.entries[heads.items[i]].name;
        fact->height = height >= fact->height ? height + 1 : fact->height;
    }
    ledger->env->mem->free(ledger->env, heads.items);
}

/* Adds a fact to the next commit, and sets its causes, author and time. */
static enum sq_status say(struct speech *speech, struct fact *fact)
{
    struct branch *branch = speech->branch;
    struct ledger *ledger = &facts_of(branch)->ledger;
    struct sq_env *env = branch->env;
    struct said *said = &speech->said[speech->count];
    struct object blob = {0};
    char hex[OBJECT_HEX_SIZE];
    char folder[2] = "";
    uint32_t node = DRAFT_ROOT;
    *said = (struct said){.subject = ledger_term(ledger, fact->subject),
                          .attribute = ledger_term(ledger, fact->attribute),
                          .value = ledger_term(ledger, fact->value)};
    find_causes(speech, said, fact);
    fact->author = word_of(env->name);
    fact_write(env, fact, &blob);
    enum sq_status status = repository_put(branch->repository, &blob, &said->name);
    object_release(env, &blob);
    object_name_print(&said->name, hex);
    for (uint32_t i = 0; status == SQ_OK && i < FOLDERS; i++) {
        folder[0] = hex[i];
        status = draft_open(&speech->draft, node, folder, &node);
    }
    if (status == SQ_OK) {
        draft_set(&speech->draft, node, &(struct tree_entry){.name = hex, .object = said->name});
        said->height = fact->height;
        speech->count++;
    }
    return status;
}

/* Commits the added facts, unless a write has failed. */
static enum sq_status end(struct speech *speech, enum sq_status status, const char *message)
{
    struct branch *branch = speech->branch;
    struct object_name tree;
    if (status == SQ_OK && speech->count > 0) {
        status = draft_write(&speech->draft, &tree);
        status = status == SQ_OK ? branch_commit(branch, &tree, message) : status;
    }
    draft_release(&speech->draft);
    branch->env->mem->free(branch->env, speech->said);
    return status;
}

static sq_time time_of(struct sq_env *env, sq_time since_start)
{
    return since_start == INT64_MIN || since_start == INT64_MAX
               ? since_start
               : env->clock->epoch(env) + since_start;
}

/* Adds the facts of a statement. */
static void state(struct branch *branch, int64_t number)
{
    const struct program_clause *clause =
        program_find(&facts_of(branch)->statements, PROGRAM_STATEMENT, number);
    struct speech speech;
    char message[COMMIT_TEXT_MAX] = "";
    enum sq_status status = begin(&speech, branch, clause->atom_count);
    for (uint32_t i = 0; status == SQ_OK && i < clause->atom_count; i++) {
        const struct program_atom *atom = &clause->atoms[i];
        struct fact fact = {.subject = atom->terms[0].word,
                            .attribute = atom->relation,
                            .value = atom->terms[1].word,
                            .is_denied = atom->is_denied,
                            .from = time_of(branch->env, clause->from),
                            .until = time_of(branch->env, clause->until),
                            .said = branch->env->clock->realtime(branch->env),
                            .reader_count = clause->reader_count};
        memcpy(fact.readers, clause->readers, sizeof(fact.readers));
        status = say(&speech, &fact);
    }
    snprintf(message, sizeof(message), "%.*s", (int)strcspn(clause->text.data, "\n"),
             clause->text.data);
    end(&speech, status, message);
}

/* --------------------------------------------------------------------------------------- requests
 */

/* The subject of a key. */
struct digits {
    char text[24];
};

static struct word print(struct digits *digits, uint64_t number)
{
    const int size =
        snprintf(digits->text, sizeof(digits->text), "%llu", (unsigned long long)number);
    return (struct word){digits->text, (size_t)size};
}

static enum sq_status update(struct speech *speech, const struct sq_kv_request *request)
{
    struct branch *branch = speech->branch;
    struct digits key;
    struct digits value;
    struct fact fact = FACT_EMPTY;
    if (request->kind != SQ_KV_UPDATE) {
        return SQ_E_NOT_SUPPORTED;
    }
    if (ledger_has_update(&facts_of(branch)->ledger, request->session, request->sequence)) {
        return SQ_OK;
    }
    fact.subject = print(&key, request->key);
    fact.attribute = word_of("value");
    fact.value = print(&value, request->value);
    fact.session = request->session;
    fact.sequence = request->sequence;
    fact.said = branch->env->clock->realtime(branch->env);
    fact.from = fact.said;
    return say(speech, &fact);
}

static void commit(struct branch *branch, struct branch_update *updates)
{
    struct sq_env *env = branch->env;
    struct speech speech;
    char message[COMMIT_TEXT_MAX];
    uint32_t count = 0;
    for (const struct branch_update *update = updates; update != NULL; update = update->next) {
        count++;
    }
    snprintf(message, sizeof(message), count == 1 ? "key %llu" : "%llu requests",
             (unsigned long long)(count == 1 ? updates->request.key : count));
    enum sq_status status = begin(&speech, branch, count);
    for (const struct branch_update *one = updates; status == SQ_OK && one != NULL;
         one = one->next) {
        status = update(&speech, &one->request);
    }
    env->cpu->charge(env, count, 0);
    status = end(&speech, status, message);
    while (updates != NULL) {
        struct branch_update *next = updates->next;
        const struct sq_kv_reply reply = {updates->request.value};
        env->call->reply(env, updates->to, status, SQ_NODE_NONE, &reply,
                         status == SQ_OK ? sizeof(reply) : 0);
        env->mem->free(env, updates);
        updates = next;
    }
}

static void answer_read(struct branch *branch, const struct sq_request *request)
{
    struct sq_env *env = branch->env;
    struct ledger *ledger = &facts_of(branch)->ledger;
    const struct sq_reply_to to = request->reply_to;
    struct sq_kv_request kv;
    struct sq_kv_reply reply = {0};
    struct digits key;
    memcpy(&kv, request->data, sizeof(kv));
    const uint32_t subject = ledger_term(ledger, print(&key, kv.key));
    const uint32_t topic =
        ledger_topic(ledger, subject, ledger_term(ledger, word_of("value")), LEDGER_NONE);
    const uint32_t last = ledger_last(ledger, topic);
    if (last != LEDGER_NONE) {
        reply.value = strtoull(ledger_word(ledger, ledger->facts[last].value).data, NULL, 10);
    }
    env->cpu->charge(env, 1, 0);
    env->call->reply(env, to, SQ_OK, SQ_NODE_NONE, &reply, sizeof(reply));
}

/* -------------------------------------------------------------------------------------- questions
 */

#define QUESTION_GAUGE(number) "facts.answers-" #number

static const char *const gauges[] = {
    QUESTION_GAUGE(1), QUESTION_GAUGE(2), QUESTION_GAUGE(3), QUESTION_GAUGE(4),
    QUESTION_GAUGE(5), QUESTION_GAUGE(6), QUESTION_GAUGE(7), QUESTION_GAUGE(8),
};

/* Logs the query's results to the trace. */
static void show(struct branch *branch, const struct program_clause *question,
                 const struct answer *answer)
{
    struct sq_env *env = branch->env;
    const struct ledger *ledger = &facts_of(branch)->ledger;
    env->trace->log(env, "%.*s %u answers%s", (int)question->text.size, question->text.data,
                    answer->count, answer->is_whole ? "" : ", and it was given up at stepsMax");
    for (uint32_t i = 0; i < answer->values.count; i++) {
        const struct program_term *term = &question->head.terms[i % answer->terms];
        const struct word word = ledger_word(ledger, answer->values.items[i]);
        env->trace->log(env, "%s%.*s = %.*s", i % answer->terms == 0 ? "" : "  ",
                        (int)term->word.size, term->word.data, (int)word.size, word.data);
    }
}

static void ask(struct branch *branch, int64_t number)
{
    struct sq_env *env = branch->env;
    struct facts *facts = facts_of(branch);
    const struct program_clause *question =
        program_find(&facts->questions, PROGRAM_QUESTION, number);
    struct answer answer;
    if (question == NULL) {
        env->trace->refuse(env);
        return;
    }
    const struct answer_task task = {
        .ledger = &facts->ledger,
        .program = &facts->questions,
        .question = question,
        .view = {.at = question->has_at ? time_of(env, question->at) : env->clock->realtime(env),
                 .known = time_of(env, question->known),
                 .reader = question->reader_count == 0
                               ? LEDGER_NONE
                               : ledger_term(&facts->ledger, question->readers[0])},
        .steps_max = (uint64_t)branch_number(branch, (enum branch_option)FACTS_STEPS),
    };
    answer_find(&task, &answer);
    show(branch, question, &answer);
    if (number <= (int64_t)(sizeof(gauges) / sizeof(gauges[0]))) {
        env->trace->see(env, SQ_SEE_GAUGE, answer.count, 0, 0, gauges[number - 1]);
    }
    branch_count(branch, "facts.given-up", !answer.is_whole);
    env->mem->free(env, answer.values.items);
    env->cpu->charge(env, (uint32_t)(answer.steps / STEPS_PER_OPERATION) + 1, 0);
}

/* ------------------------------------------------------------------------------------------- boot
 */

static const struct sq_signal signals[] = {
    {"say",
     "the node stores one Datalog statement from the option 'facts'. The fault's `value` is the "
     "position of that statement, starting at 1",
     NULL, NULL},
    {"ask",
     "the node evaluates one Datalog query from the option 'questions'. The fault's `value` is the "
     "position of that query, starting at 1",
     NULL, NULL},
    BRANCH_SIGNALS,
};

static void on_signal(struct sq_env *env, const char *name, int64_t value)
{
    struct branch *branch = env->state;
    if (strcmp(name, "say") == 0 &&
        program_find(&facts_of(branch)->statements, PROGRAM_STATEMENT, value) == NULL) {
        env->trace->refuse(env);
    } else if (strcmp(name, "say") == 0) {
        branch_post(branch, value);
    } else if (strcmp(name, "ask") == 0) {
        ask(branch, value);
    } else {
        branch_signal(env, name, value);
    }
}

static bool read_program(struct sq_env *env, enum facts_option option, struct program *program)
{
    struct program_error error;
    const char *text = env->options[option].text;
    const bool is_read = program_read(program, text, option == FACTS_FACTS, &error);
    char complaint[256] = "";
    if (!is_read) {
        snprintf(complaint, sizeof(complaint), "%s: line %u, column %u: %s", options[option].name,
                 error.line, error.column, error.text);
    }
    env->trace->always(env, is_read, "facts.understood", complaint);
    return is_read;
}

static enum sq_status boot(struct sq_env *env)
{
    static const struct branch_content content = {
        .commit = commit, .read = answer_read, .follow = follow, .work = state};
    struct facts *facts = env->mem->alloc(env, sizeof(*facts));
    *facts = (struct facts){0};
    ledger_init(&facts->ledger, env, (enum ledger_order)env->options[FACTS_ORDER].number);
    facts->ledger.self = ledger_term(&facts->ledger, word_of(env->name));
    if (!read_program(env, FACTS_FACTS, &facts->statements) ||
        !read_program(env, FACTS_QUESTIONS, &facts->questions)) {
        return SQ_E_INVALID;
    }
    /* Two facts with the same name are identical, so the merge type is never used. */
    return branch_boot(env, &content, facts, merge_type_find("register"));
}

static const struct sq_name names[] = {
    {SQ_NAME_COUNTER, "facts.lost",
     "number of updates that are no longer visible, although no causally later update replaced "
     "them"},
    {SQ_NAME_COUNTER, "facts.overruled",
     "number of updates that readers cannot see, because an already overwritten value of the key "
     "has a later timestamp and wins. The counter `facts.lost` includes these updates"},
    {SQ_NAME_COUNTER, "facts.beside",
     "number of updates that conflicted with a concurrent update to the same key, where the store "
     "kept both versions"},
    {SQ_NAME_INVARIANT, "facts.understood",
     "the Datalog text in the options 'facts' and 'questions' is valid"},
    {SQ_NAME_COUNTER, "facts.given-up", "queries that exceeded 'stepsMax'"},
#define NAME(number)                                                                               \
    {SQ_NAME_GAUGE, QUESTION_GAUGE(number),                                                        \
     "number of results of query " #number " in the option 'questions'"}
    NAME(1),
    NAME(2),
    NAME(3),
    NAME(4),
    NAME(5),
    NAME(6),
    NAME(7),
    NAME(8),
#undef NAME
    BRANCH_NAMES,
};

const struct sq_model model_facts = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "facts",
    .version = "1",
    .description =
        "An append-only, bitemporal store of facts with Datalog queries. Nodes replicate through "
        "git as in the model `branch`, with the same guarantees. A merge takes the union of two "
        "nodes' facts. With `order: causes`, the store keeps all concurrent updates of a key, but "
        "a client's read returns only one of them. An update is applied twice if its retry reaches "
        "a node that has not received the first attempt.",
    .options = options,
    .option_count = FACTS_OPTION_COUNT,
    .boot = boot,
    .deliver = branch_deliver,
    .request = branch_request,
    .timer = branch_timer,
    .signal = on_signal,
    .signals = signals,
    .signal_count = sizeof(signals) / sizeof(signals[0]),
    .roles = 1 << SQ_ROLE_NONE,
    .names = names,
    .name_count = sizeof(names) / sizeof(names[0]),
    .describe = exchange_describe,
    .fault_model = "{mayLoseWrites: true}",
};
