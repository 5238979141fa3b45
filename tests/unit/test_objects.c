/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Repositories of models/merging/objects on the simulated disk, verified by git. */
#include "models/merging/objects/history.h"

#include "tests/unit/git_lab.h"
#include "tests/unit/sqlite_lab.h"

static const struct repository_options hardened = {
    .fsync = REPOSITORY_FSYNC_LOOSE_OBJECT | REPOSITORY_FSYNC_REFERENCE,
    .syncs_names = true,
    .cached_count = 64,
};
static const struct object_name none;

static struct repository *opened(struct sq_env *env, const struct repository_options *options)
{
    struct repository *repository = NULL;
    CHECK_EQUAL(repository_open(env, options, &repository), SQ_OK);
    ASSERT(repository != NULL);
    return repository;
}

static struct object_name blob_of(struct repository *repository, const char *text)
{
    struct object object = {.kind = OBJECT_BLOB, .data = (uint8_t *)(uintptr_t)text};
    struct object_name name;
    object.size = strlen(text);
    CHECK_EQUAL(repository_put(repository, &object, &name), SQ_OK);
    return name;
}

/* A commit whose tree is that of its first parent with one more line in one of ten files. */
static struct object_name commit_of(struct repository *repository, uint32_t number,
                                    const struct object_name *parents, uint32_t count)
{
    struct sq_env *env = repository_env(repository);
    struct object tree = {.kind = OBJECT_TREE};
    struct commit commit = {.parent_count = count, .seconds = 1000 + number, .author = "n1"};
    char file[16];
    char text[32];
    snprintf(file, sizeof(file), "f%u", number % 10);
    snprintf(text, sizeof(text), "%u\n", number);
    for (uint32_t i = 0; i < count; i++) {
        struct commit parent;
        commit.parents[i] = parents[i];
        CHECK_EQUAL(commit_get(repository, &parents[i], &parent), SQ_OK);
        commit.generation =
            parent.generation > commit.generation ? parent.generation : commit.generation;
        if (i == 0) {
            CHECK_EQUAL(repository_get(repository, &parent.tree, &tree), SQ_OK);
        }
    }
    commit.generation++;
    struct tree_entry entry = {.name = file, .object = blob_of(repository, text)};
    tree_set(env, &tree, &entry);
    CHECK_EQUAL(repository_put(repository, &tree, &commit.tree), SQ_OK);
    object_release(env, &tree);
    snprintf(commit.message, sizeof(commit.message), "commit %u", number);
    struct object_name name;
    CHECK_EQUAL(commit_put(repository, &commit, &name), SQ_OK);
    return name;
}

/* ----------------------------------------------------------------------------------------- objects
 */

static void script_names(struct sq_env *env)
{
    struct repository *repository = opened(env, &hardened);
    struct object read = {0};
    char hex[OBJECT_HEX_SIZE];
    struct object_name name = blob_of(repository, "hello\n");
    object_name_print(&name, hex);
    CHECK_TEXT(hex, "ce013625030ba8dba906f756967f9e9ca394464a"); /* echo hello | git hash-object */
    CHECK(repository_has(repository, &name));
    repository = opened(env, &hardened); /* with an empty cache */
    CHECK_EQUAL(repository_get(repository, &name, &read), SQ_OK);
    CHECK_EQUAL(read.kind, OBJECT_BLOB);
    CHECK(read.size == 6 && memcmp(read.data, "hello\n", 6) == 0);
    CHECK_EQUAL(repository_remove(repository, &name), SQ_OK);
    CHECK_EQUAL(repository_get(repository, &name, &read), SQ_E_NOENT);
}

TEST(objects, are_named_as_git_names_them)
{
    lab_do(script_names);
}

static void script_swap(struct sq_env *env)
{
    struct repository *repository = opened(env, &hardened);
    struct object_name one = commit_of(repository, 1, NULL, 0);
    struct object_name two = commit_of(repository, 2, &one, 1);
    struct object_name now;
    sq_file file;
    CHECK_EQUAL(repository_swap(repository, REPOSITORY_MAIN, &one, &two), SQ_E_PRECONDITION);
    CHECK_EQUAL(repository_swap(repository, REPOSITORY_MAIN, &none, &one), SQ_OK);
    CHECK_EQUAL(repository_swap(repository, REPOSITORY_MAIN, &none, &two), SQ_E_PRECONDITION);
    CHECK_EQUAL(repository_swap(repository, REPOSITORY_MAIN, &one, &two), SQ_OK);
    CHECK_EQUAL(repository_ref(repository, REPOSITORY_MAIN, &now), SQ_OK);
    CHECK(object_name_equal(&now, &two));
    CHECK_EQUAL(env->disk->open(env, REPOSITORY_MAIN ".lock", SQ_OPEN_CREATE, &file), SQ_OK);
    CHECK_EQUAL(repository_swap(repository, REPOSITORY_MAIN, &two, &one), SQ_E_CONFLICT);
    repository = opened(env, &hardened); /* takes the lock of the dead away */
    CHECK_EQUAL(repository_stats(repository).stale_locks, 1);
    CHECK_EQUAL(repository_swap(repository, REPOSITORY_MAIN, &two, &none), SQ_OK);
    CHECK_EQUAL(repository_ref(repository, REPOSITORY_MAIN, &now), SQ_E_NOENT);
}

TEST(objects, change_a_ref_only_from_what_it_is)
{
    lab_do(script_swap);
}

/* ----------------------------------------------------------------------------------------- history
 */

#define COMMITS 40

static struct object_name graph[COMMITS];

/* A random graph full of criss-crosses; two refs name its last commits. */
static void script_graph(struct sq_env *env)
{
    struct repository *repository = opened(env, &hardened);
    for (uint32_t i = 0; i < COMMITS; i++) {
        uint32_t reach = i < 5 ? i : 5;
        struct object_name parents[2];
        uint32_t count = reach < 2 ? reach : 2;
        for (uint32_t j = 0; j < count; j++) {
            parents[j] = graph[i - 1 - (uint32_t)env->rand->below(env, reach)];
        }
        count = count == 2 && object_name_equal(&parents[0], &parents[1]) ? 1 : count;
        graph[i] = commit_of(repository, i, parents, count);
    }
    CHECK_EQUAL(repository_swap(repository, REPOSITORY_MAIN, &none, &graph[COMMITS - 1]), SQ_OK);
    CHECK_EQUAL(repository_swap(repository, "refs/heads/other", &none, &graph[COMMITS - 2]), SQ_OK);
    CHECK_EQUAL(repository_swap(repository, "refs/heads/third", &none, &graph[COMMITS - 3]), SQ_OK);
}

struct question {
    uint32_t left;
    uint32_t right;
    char nearest[COMMITS * OBJECT_HEX_SIZE + 1]; /* a line for each, in order of name */
    char only_left[COMMITS * OBJECT_HEX_SIZE + 1];
    char lacking[5 * COMMITS * OBJECT_HEX_SIZE + 1];
};

static struct question questions[8];

static char expected[1 << 16];

static int compare_names(const void *left, const void *right)
{
    return memcmp(left, right, OBJECT_NAME_BYTES);
}

static void print_sorted(const struct object_set *set, char *text)
{
    static struct object_name names[5 * COMMITS];
    ASSERT(set->count <= ARRAY_COUNT(names));
    for (uint32_t i = 0; i < set->count; i++) {
        names[i] = set->entries[i].name;
    }
    qsort(names, set->count, sizeof(names[0]), compare_names);
    for (uint32_t i = 0; i < set->count; i++) {
        object_name_print(&names[i], text + (size_t)OBJECT_HEX_SIZE * i);
        text[(size_t)OBJECT_HEX_SIZE * (i + 1) - 1] = '\n';
    }
    text[(size_t)OBJECT_HEX_SIZE * set->count] = '\0';
}

static void script_questions(struct sq_env *env)
{
    script_graph(env);
    struct repository *repository = opened(env, &hardened);
    for (uint32_t i = 0; i < ARRAY_COUNT(questions); i++) {
        struct question *question = &questions[i];
        struct history_comparison comparison = {0};
        struct object_set lacking = {0};
        question->left = COMMITS - 1 - (uint32_t)env->rand->below(env, 4);
        question->right = COMMITS - 1 - (uint32_t)env->rand->below(env, i % 2 == 0 ? 4 : 20);
        const struct object_name *right = &graph[question->right];
        CHECK_EQUAL(history_compare(repository, &graph[question->left], right, 1, &comparison),
                    SQ_OK);
        CHECK_EQUAL(history_lacking(repository, &graph[question->left], right, 1, &lacking), SQ_OK);
        print_sorted(&comparison.nearest, question->nearest);
        print_sorted(&comparison.only_left, question->only_left);
        print_sorted(&lacking, question->lacking);
        object_set_release(env, &comparison.nearest);
        object_set_release(env, &comparison.only_left);
        object_set_release(env, &lacking);
    }
}

/* One shell for a question: to start programs is what takes time here. */
static void ask_git(struct git_lab *git, const struct question *question)
{
    char left[OBJECT_HEX_SIZE];
    char right[OBJECT_HEX_SIZE];
    char path[128];
    object_name_print(&graph[question->left], left);
    object_name_print(&graph[question->right], right);
    snprintf(path, sizeof(path), "%s/lacking", git->folder);
    FILE *file = fopen(path, "w");
    ASSERT(file != NULL);
    fputs(question->lacking, file);
    fclose(file);
    snprintf(expected, sizeof(expected), "%s-\n%s-\n", question->nearest, question->only_left);
    /* Behind the second line: all that is new and not sent, and what was sent for nothing. */
    git_lab_run(git,
                "cd r.git; list() { git rev-list --objects --no-object-names $1 | sort; }; "
                "git merge-base --all %s %s | sort; echo -; git rev-list %s ^%s | sort; echo -; "
                "list %s >../left; list %s | comm -23 ../left - | comm -23 - ../lacking; "
                "comm -13 ../left ../lacking",
                left, right, left, right, left, right);
    CHECK_TEXT(git->output, expected);
}

TEST(objects, know_common_ancestors_and_what_is_lacking_as_git_does)
{
    static struct git_lab git;
    struct lab *lab = lab_new(1);
    uint32_t crosses = 0;
    lab_run(lab, script_questions, 1, UINT64_MAX);
    git_lab_open(&git, lab->world->nodes[0].disk);
    CHECK(git_lab_is_sound(&git));
    for (uint32_t i = 0; i < ARRAY_COUNT(questions); i++) {
        ask_git(&git, &questions[i]);
        crosses += strlen(questions[i].nearest) > OBJECT_HEX_SIZE;
    }
    CHECK_EQUAL(git_lab_run(&git, "git clone -q r.git c && git -C c log --graph --oneline"), 0);
    CHECK(strstr(git.output, "|/") != NULL);
    CHECK(strstr(git.output, "commit 39\n") != NULL);
    git_lab_close(&git);
    CHECK(crosses > 2);
    lab_free(lab);
}

static void script_collect(struct sq_env *env)
{
    script_graph(env);
    struct repository *repository = opened(env, &hardened);
    struct object_set all = {0};
    uint32_t removed;
    CHECK_EQUAL(history_collect(repository, &graph[COMMITS - 1], 1, &removed), SQ_OK);
    CHECK_EQUAL(repository_swap(repository, "refs/heads/other", &graph[COMMITS - 2], &none), SQ_OK);
    CHECK_EQUAL(repository_swap(repository, "refs/heads/third", &graph[COMMITS - 3], &none), SQ_OK);
    CHECK(removed > 0);
    repository_list(repository, &all);
    print_sorted(&all, questions[0].lacking);
    object_set_release(env, &all);
}

TEST(objects, are_collected_when_nobody_reaches_them)
{
    static struct git_lab git;
    struct lab *lab = lab_new(1);
    lab_run(lab, script_collect, 3, UINT64_MAX);
    git_lab_open(&git, lab->world->nodes[0].disk);
    CHECK(git_lab_is_sound(&git));
    git_lab_run(&git, "git -C r.git rev-list --objects --no-object-names --all | sort");
    CHECK_TEXT(git.output, questions[0].lacking);
    git_lab_close(&git);
    lab_free(lab);
}

/* ------------------------------------------------------------------------------------ power losses
 */

static const struct repository_options *options_now;
static uint32_t begun; /* commits */
static uint32_t done;  /* those that the ref was said to name */

static void script_life(struct sq_env *env)
{
    struct repository *repository = opened(env, options_now);
    struct object_name tip = none;
    for (uint32_t i = 1; i <= 12; i++) {
        begun = i;
        struct object_name next = commit_of(repository, i, &tip, i == 1 ? 0 : 1);
        CHECK_EQUAL(repository_swap(repository, REPOSITORY_MAIN, &tip, &next), SQ_OK);
        tip = next;
        done = i;
    }
}

static struct history_recovery recovery;
static uint32_t found; /* which commit the ref names now; 0: there is none */

static void script_recover(struct sq_env *env)
{
    struct repository *repository = opened(env, options_now);
    struct commit commit = {0};
    CHECK_EQUAL(history_recover(repository, REPOSITORY_MAIN, &recovery), SQ_OK);
    if (!object_name_is_none(&recovery.tip)) {
        CHECK_EQUAL(commit_get(repository, &recovery.tip, &commit), SQ_OK);
    }
    found = (uint32_t)commit.generation;
    /* It goes on from there. */
    struct object_name next = commit_of(repository, 99, &recovery.tip, found == 0 ? 0 : 1);
    CHECK_EQUAL(repository_swap(repository, REPOSITORY_MAIN, &recovery.tip, &next), SQ_OK);
}

#define ROUNDS 2

struct losses {
    uint32_t flaws[HISTORY_FLAW_COUNT];
    uint32_t lost; /* runs in which a commit was gone that the ref had named */
};

/* A power loss at every event, several times; git looks at some of what is left. */
static struct losses rob(const struct repository_options *options)
{
    static struct git_lab git;
    struct losses losses = {0};
    struct lab *lab = lab_new(1);
    options_now = options;
    lab_run(lab, script_life, 1, UINT64_MAX);
    uint64_t events = lab->world->sched.stats.fired;
    CHECK_EQUAL(done, 12);
    for (uint64_t seed = 0; seed < ROUNDS * (events - 2); seed++) {
        begun = 0;
        done = 0;
        lab_run(lab, script_life, seed, 2 + seed % (events - 2));
        lab_again(lab, script_recover, true);
        CHECK(found <= begun);
        losses.flaws[recovery.flaw]++;
        losses.lost += found < done;
        if (seed % (events - 2) == events * (1 + seed / events) / ROUNDS / 2) {
            git_lab_open(&git, lab->world->nodes[0].disk);
            CHECK(git_lab_is_sound(&git));
            CHECK_EQUAL(git_lab_run(&git, "git clone -q r.git c && git -C c log --oneline"), 0);
            git_lab_close(&git);
        }
    }
    lab_free(lab);
    return losses;
}

TEST(objects, are_all_there_after_a_power_loss_when_all_is_synced)
{
    struct losses losses = rob(&hardened);
    CHECK_EQUAL(losses.lost, 0);
    CHECK_EQUAL(losses.flaws[HISTORY_EMPTY_OBJECT] + losses.flaws[HISTORY_TORN_OBJECT] +
                    losses.flaws[HISTORY_MISSING_OBJECT] + losses.flaws[HISTORY_BROKEN_REF],
                0);
}

/* What git does with core.fsync=committed, with core.fsync=reference, and by default. */
TEST(objects, are_lost_as_those_of_git_are)
{
    struct repository_options options = hardened;
    options.syncs_names = false;
    struct losses committed = rob(&options);
    CHECK(committed.lost > 0); /* names that no fsync has covered */
    CHECK(committed.flaws[HISTORY_MISSING_OBJECT] > 0);
    CHECK_EQUAL(committed.flaws[HISTORY_EMPTY_OBJECT] + committed.flaws[HISTORY_BROKEN_REF], 0);
    options.fsync = REPOSITORY_FSYNC_REFERENCE;
    struct losses reference = rob(&options);
    CHECK(reference.flaws[HISTORY_EMPTY_OBJECT] > 0);
    CHECK_EQUAL(reference.flaws[HISTORY_BROKEN_REF], 0);
    options.fsync = REPOSITORY_FSYNC_NONE;
    struct losses plain = rob(&options);
    CHECK(plain.lost > 0);
    CHECK(plain.flaws[HISTORY_BROKEN_REF] > 0);
}

/* Spoils the newest blob, or the ref. */
static void spoil(struct sq_env *env, enum history_flaw flaw)
{
    char path[64] = "objects/";
    char hex[OBJECT_HEX_SIZE];
    struct repository *repository = opened(env, &hardened);
    struct object_name name = blob_of(repository, "12\n");
    sq_file file;
    object_name_print(&name, hex);
    snprintf(path, sizeof(path), "objects/%.2s/%s", hex, hex + 2);
    CHECK_EQUAL(env->disk->open(env, flaw == HISTORY_BROKEN_REF ? REPOSITORY_MAIN : path, 0, &file),
                SQ_OK);
    if (flaw == HISTORY_TORN_OBJECT) {
        CHECK_EQUAL(env->disk->write(env, file, "", 1, 12), SQ_OK);
    } else if (flaw == HISTORY_MISSING_OBJECT) {
        CHECK_EQUAL(env->disk->remove(env, path), SQ_OK);
    } else {
        CHECK_EQUAL(env->disk->truncate(env, file, 0), SQ_OK);
    }
    env->disk->close(env, file);
}

static enum history_flaw flaw_now;

static void script_spoil(struct sq_env *env)
{
    script_life(env);
    spoil(env, flaw_now);
}

TEST(objects, that_are_spoilt_are_named_as_git_does)
{
    static const char *const words[HISTORY_FLAW_COUNT] = {
        [HISTORY_BROKEN_REF] = "invalid sha1 pointer",
        [HISTORY_MISSING_OBJECT] = "missing blob",
        [HISTORY_EMPTY_OBJECT] = "is empty",
        [HISTORY_TORN_OBJECT] = "corrupt",
    };
    static struct git_lab git;
    struct lab *lab = lab_new(1);
    options_now = &hardened;
    for (flaw_now = HISTORY_BROKEN_REF; flaw_now < HISTORY_FLAW_COUNT; flaw_now++) {
        lab_run(lab, script_spoil, 1, UINT64_MAX);
        git_lab_open(&git, lab->world->nodes[0].disk);
        CHECK(git_lab_run(&git, "git -C r.git fsck --strict --no-progress") != 0);
        CHECK(strstr(git.output, words[flaw_now]) != NULL);
        git_lab_close(&git);
        lab_again(lab, script_recover, false);
        CHECK_EQUAL(recovery.flaw, flaw_now);
        CHECK(recovery.is_replaced);
        CHECK_EQUAL(found, flaw_now == HISTORY_BROKEN_REF ? 12 : 11);
    }
    lab_free(lab);
}
