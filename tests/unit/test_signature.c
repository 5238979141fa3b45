/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Signatures: equal for one cause, different for two, and safe for any message. */
#include "analysis/check/signature.h"

#include "analysis/run/result.h"
#include "sim/base/rng.h"
#include "sim/migrate/steps.h"
#include "tests/unit/harness.h"

#include <string.h>

/* The messages in this file are those that squall 0.3.0 stored. */
static const char *of(const char *check, const char *message)
{
    static struct signature signatures[2];
    static uint32_t turn;
    struct signature *signature = &signatures[turn++ % 2];
    *signature = migrate_signature(check, message);
    return signature->text;
}

TEST(signature, a_check_is_its_own_signature)
{
    CHECK_TEXT(of("raft.log-matching", "entry 38 differs on n1"), "raft.log-matching");
    CHECK_TEXT(of("hang", ""), "hang");
    CHECK_TEXT(of("crash:SIGSEGV", ""), "crash:SIGSEGV");
}

TEST(signature, a_coordination_check_adds_its_anomaly)
{
    CHECK_TEXT(of("watch", "missed-event: watch #3 on n2: key 1"), "watch missed-event");
    CHECK_TEXT(of("revisions", "revision-reused: #4 on n1"), "revisions revision-reused");
    CHECK_TEXT(of("lock", "key 1: a model's own invariant"), "lock");
    CHECK_TEXT(of("kv.own", "store-a: a node's name"), "kv.own");
}

TEST(signature, a_crash_names_its_assertion_and_two_functions)
{
    CHECK_TEXT(of("crash:SIGABRT", "store-2 failed an assertion, i > 0 ? f(a) : b (src/log.c:71): "
                                   "termOf in libraft.so.2, called by update, deliver, main"),
               "crash:SIGABRT assertion i > N ? f(a) : b in termOf (libraft.so) from update");
    CHECK_TEXT(of("crash:SIGSEGV", "n3 died of SIGSEGV: sha256 in the model"),
               "crash:SIGSEGV in sha256");
    CHECK_TEXT(of("crash:SIGSEGV", "n3 died of SIGSEGV"), "crash:SIGSEGV");
    CHECK_TEXT(of("crash:SIGABRT", "n1 freed a block twice: drop in kv.so, called by put"),
               "crash:SIGABRT freed a block twice in drop (kv.so) from put");
    CHECK_TEXT(of("crash:SIGSEGV", "stack overflow in n1 (limit 8 MiB): even in kv.so"),
               "crash:SIGSEGV stack overflow");
    CHECK_TEXT(of("exit:3", "n1 called exit(3): quit in kv.so"), "exit:3 in quit (kv.so)");
}

TEST(signature, functions_without_symbols_are_told_apart_without_their_addresses)
{
    static const char one[] = "n1 died of SIGSEGV: +0x7904 in libraft.so.2, called by +0xa4d6, f";
    static const char same[] = "n5 died of SIGSEGV: +0x7904 in libraft.so.2, called by +0xa4d6, g";
    static const char other[] = "n1 died of SIGSEGV: +0x92d7 in libraft.so.2, called by +0xa4d6, f";
    CHECK(strcmp(of("crash:SIGSEGV", one), of("crash:SIGSEGV", same)) == 0);
    CHECK(strcmp(of("crash:SIGSEGV", one), of("crash:SIGSEGV", other)) != 0);
    CHECK(strpbrk(of("crash:SIGSEGV", one), "0123456789") == NULL);
}

TEST(signature, a_program_has_its_exit_status_and_its_error)
{
    CHECK_TEXT(of("process.runs", "n2 exited with status 2; its error: panic: tocommit(41) of "
                                  "deadbeefcafe at 10.0.0.1:2380 is late; its last output: +0x1f"),
               "process.runs exited with status 2: panic: tocommit(N) of N at N is late");
    CHECK_TEXT(of("process.runs", "n1 exited with status 1; its last output: 7:M 01 Jan 2026 "
                                  "00:00:05.120 # Bad file format"),
               "process.runs exited with status 1: # Bad file format");
    CHECK_TEXT(of("process.runs", "n1 was killed by signal 11 (SIGSEGV); its last output: any"),
               "process.runs was killed by signal N (SIGSEGV)");
    CHECK_TEXT(of("process.runs", "n1 exited with status 3; its last output: none"),
               "process.runs exited with status 3");
}

TEST(signature, fields_give_the_released_form)
{
    const struct signature_crash crash = {.check = "crash:SIGABRT",
                                          .assertion = "i > 0",
                                          .function = "termOf",
                                          .file = "libraft.so.2",
                                          .caller = "update"};
    const struct signature_program program = {.has_exited = true,
                                              .exit_status = 2,
                                              .phrase = PHRASE_STOPPING,
                                              .last_line = "12:00:01.5 index 41 is late"};
    struct signature signature = signature_of_crash(&crash);
    CHECK_TEXT(signature.text, "crash:SIGABRT assertion i > N in termOf (libraft.so) from update");
    signature = signature_of_program(&program);
    CHECK_TEXT(signature.text,
               "process.runs exited with status 2 during an orderly stop: index N is late");
}

TEST(signature, an_assertion_keeps_its_message)
{
    CHECK_TEXT(of("antithesis", "the assertion 'at most 2 leaders' failed at a.go:7: {\"n\":3}"),
               "antithesis at most 2 leaders");
}

TEST(signature, the_episode_is_no_part_of_it)
{
    CHECK_TEXT(of("exit:3", "n1 called exit(3): quit in kv.so; replay it with --episode lost#1"),
               "exit:3 in quit (kv.so)");
}

TEST(signature, accepted_violations_hide_no_new_one)
{
    struct vec violations;
    vec_init(&violations, sizeof(struct result_violation), RESULT_VIOLATIONS_MAX);
    const struct result_violation accepted = {.signature = {.text = "own"}, .is_known = true};
    const struct signature own = {.text = "own"};
    while (signature_has_room(&violations, true)) {
        vec_append(&violations, &accepted);
    }
    CHECK(signature_is_among(&violations, &own, true));
    CHECK(!signature_is_among(&violations, &own, false));
    CHECK(signature_has_room(&violations, false));
    vec_append(&violations, &(struct result_violation){.signature = own});
    CHECK(signature_is_among(&violations, &own, false));
    CHECK(!signature_has_room(&violations, false));
    vec_release(&violations);
}

TEST(signature, any_message_gives_one_line_that_matches_itself)
{
    static const char *const checks[] = {"crash:SIGABRT", "process.runs", "antithesis"};
    static const char *const pieces[] = {" ",
                                         ": ",
                                         " in ",
                                         "(",
                                         ")",
                                         "+0x1f",
                                         "\n",
                                         "\xc3",
                                         "\xc3\xa9",
                                         "*",
                                         "12:00:00",
                                         "f",
                                         "7",
                                         ", called by ",
                                         "failed an assertion, ",
                                         "; its error: ",
                                         "; its last output: ",
                                         "exited with status ",
                                         "the assertion '",
                                         "' failed",
                                         ".so."};
    struct rng rng = rng_keyed(1, 2, 3, 4);
    for (uint32_t round = 0; round < 3000; round++) {
        char message[RESULT_MESSAGE_SIZE] = "";
        for (uint64_t i = rng_below(&rng, 20); i > 0; i--) {
            const char *piece = pieces[rng_below(&rng, sizeof(pieces) / sizeof(pieces[0]))];
            memcpy(message + strlen(message), piece, strlen(piece) + 1);
        }
        const char *check = checks[round % 3];
        const char *signature = of(check, message);
        CHECK(strncmp(signature, check, strlen(check)) == 0);
        CHECK(strchr(signature, '\n') == NULL);
        CHECK(signature_matches(signature, signature));
    }
}

#define LOST_CALLS "requests-recover worker missing-calls worker/db1:6379 "

TEST(signature, lost_calls_have_no_id_or_secret)
{
    static const char *const kinds[][2] = {
        {"BRPOP queue:mail", LOST_CALLS "BRPOP queue:mail"},
        {"GET /v2/jobs/17/state", LOST_CALLS "GET /v2/jobs/N/state"},
        {"HSET w:0f3a9c1e-abcd-4fed-beef:beat", LOST_CALLS "HSET w:N:beat"},
        {"HSET w:deadbeef", LOST_CALLS "HSET w:N"},
        {"GET /qXwZrTbnMKlpsD/nextPendingJob", LOST_CALLS "GET /N/nextPendingJob"},
        {"GET /bot***/updates", LOST_CALLS "GET /N/updates"}};
    for (size_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        const struct signature signature = signature_of_calls(
            &(struct signature_calls){"requests-recover worker", PHRASE_MISSING_CALLS, "worker",
                                      "db1", 6379, kinds[i][0], " :/"});
        CHECK_TEXT(signature.text, kinds[i][1]);
    }
}

TEST(signature, a_pattern_without_calls_matches_what_it_matched)
{
    const char *const jobs = LOST_CALLS "BRPOP jobs";
    CHECK(signature_matches("requests-recover worker", jobs));
    CHECK(signature_matches("* work?r", jobs));
    CHECK(!signature_matches("requests-recover work", jobs));
    CHECK(!signature_matches("requests-recover *db1*", jobs));
    CHECK(signature_matches(jobs, jobs));
    CHECK(signature_matches("* missing-calls * BRPOP *", jobs));
    CHECK(!signature_matches(LOST_CALLS "BRPOP", jobs));
    CHECK(!signature_matches(jobs, "requests-recover worker"));
}
