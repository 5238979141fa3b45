/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reading histories in the forms that Jepsen, Knossos and Elle write. */
#include "analysis/history/jepsen.h"
#include "analysis/history/edn.h"
#include "tests/unit/harness.h"
#include "tests/unit/snapshot.h"

#include <inttypes.h>

/* A line for each operation: its place in time, what became of it, and its steps; or the error. */
static const char *retell(enum jepsen_model model, const char *text, struct text *out)
{
    static const char outcomes[] = {
        [SQ_OUTCOME_OK] = '+', [SQ_OUTCOME_FAIL] = '-', [SQ_OUTCOME_INFO] = '?'};
    struct op_history op_history;
    struct jepsen_source source = {.text = text, .size = strlen(text), .model = model};
    struct err err;
    op_history_init(&op_history);
    text_clear(out);
    const bool is_fine = jepsen_read(&op_history, &source, &err);
    for (uint32_t i = 0; is_fine && i < op_history.operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(&op_history, i);
        text_printf(out, "%c%" PRIu64, outcomes[operation->outcome], operation->start);
        if (operation->finish != OP_HISTORY_PENDING) {
            text_printf(out, "-%" PRIu64, operation->finish);
        }
        text_add(out, " ");
        op_history_print(out, &op_history, i);
        text_add(out, "\n");
    }
    if (!is_fine) {
        const struct edn_place place = edn_place_of(text, source.wrong_at);
        text_printf(out, "%" PRIu32 ":%" PRIu32 ": %s", place.line, place.column, err.text);
    }
    op_history_release(&op_history);
    return text_of(out);
}

TEST(jepsen, an_operation_is_an_invocation_and_its_completion)
{
    struct text out;
    text_init(&out);
    CHECK_TEXT(retell(JEPSEN_CAS_REGISTER,
                      "{:process 0 :type :invoke :f :read :value nil :index 7 :time 100}\n"
                      "{:process :nemesis :type :info :f :start}\n"
                      "{:process 1 :type :invoke :f :write :value 3}\n"
                      "{:process 0 :type :ok :f :read :value nil}\n"
                      "{:process 0 :type :invoke :f :cas :value [0 \"a\"]}\n"
                      "{:process 1 :type :info :f :write :error :timeout}\n"
                      "{:process 0 :type :fail :f :cas :value [0 \"a\"]}\n"
                      "{:process 2 :type :invoke :f :read}\n"
                      "{:process 3 :type :invoke :f :read}\n"
                      "{:process 3 :type :ok :f :read :value \"a\"}\n",
                      &out),
               "+0-2 #7 (client 0): read -> nil\n"
               "?1 #2 (client 1): write 3\n"
               "-3-5 #4 (client 0): change from 0 to \"a\"\n"
               "?6 #7 (client 2): read\n"
               "+7-8 #8 (client 3): read -> \"a\"\n");
    text_release(&out);
}

/* What each model reads of one operation that is OK. */
TEST(jepsen, each_model_speaks_the_words_of_its_tests)
{
    static const struct {
        enum jepsen_model model;
        const char *asked;
        const char *answered;
        const char *told;
    } cases[] = {
        {JEPSEN_REGISTER, ":f :write :value [:x 5]", ":f :write :value [:x 5]",
         "write ... 5 ... :x"},
        {JEPSEN_REGISTER, ":f :read :value [3 nil]", ":f :read :value [3 0]", "read ... 3 -> 0"},
        {JEPSEN_REGISTER, ":f :read :key \"k\"", ":f :read :key \"k\" :value 9",
         "read ... \"k\" -> 9"},
        {JEPSEN_REGISTER, ":f :read", ":f :read", "read"},
        {JEPSEN_CAS_REGISTER, ":f :cas :value [3 [1 2]]", ":f :cas :value [3 [1 2]]",
         "change ... 3 ... 1 ... 2"},
        {JEPSEN_MUTEX, ":f :acquire", ":f :acquire", "acquire"},
        {JEPSEN_MUTEX, ":f :release :value nil", ":f :release :value nil", "release"},
        {JEPSEN_APPEND, ":f :append :value 4", ":f :append :value 4", "append ... 4"},
        {JEPSEN_APPEND, ":f :read", ":f :read :value [4 5]", "list -> [4 5]"},
        {JEPSEN_SET, ":f :add :value [0 1]", ":f :add :value [0 1]", "include ... 1 ... 0"},
        {JEPSEN_SET, ":f :read :value [0 nil]", ":f :read :value [0 #{1 2}]",
         "list ... 0 -> [1 2]"},
        {JEPSEN_COUNTER, ":f :add :value -2", ":f :add :value -2", "add ... -2"},
        {JEPSEN_COUNTER, ":f :read", ":f :read :value 0", "read -> 0"},
        {JEPSEN_QUEUE, ":f :enqueue :value 1", ":f :enqueue", "append ... 1"},
        {JEPSEN_QUEUE, ":f :dequeue", ":f :dequeue :value 1", "take -> 1"},
        {JEPSEN_LIST_APPEND, ":value [[:append 5 1] [:r 6 nil]]",
         ":value [[:append 5 1] [:r 6 [2 3]]]", "append ... 1 ... 5 ... list ... 6 -> [2 3]"},
        {JEPSEN_RW_REGISTER, ":f :txn :value [[:w :x 1] [:r :y nil]]",
         ":f :txn :value [[:w :x 1] [:r :y nil]]", "write ... 1 ... :x ... read ... :y -> nil"},
        {JEPSEN_MULTI_REGISTER, ":f :txn :value [[:read 0 nil]]", ":f :txn :value [[:read 0 7]]",
         "read ... 0 -> 7"},
        {JEPSEN_MULTI_REGISTER, ":f :read", ":f :read :value {:x 1 :y nil}",
         "read ... :x -> 1 ... read ... :y -> nil"},
        {JEPSEN_BANK, ":f :transfer :value {:from 0 :to 1 :amount 5}",
         ":f :transfer :value {:from 0 :to 1 :amount 5 :overdraft true}",
         "add ... -5 ... 0 ... add ... 5 ... 1"},
        {JEPSEN_BANK, ":f :read", ":f :read :value {0 -5 1 0}",
         "read ... 0 -> -5 ... read ... 1 -> 0"},
        {JEPSEN_LOG, ":f :send :value [[:send 3 7]]", ":f :send :value [[:send 3 [9 7]]]",
         "append ... 7 ... 3 -> 9"},
        {JEPSEN_LOG, ":f :poll :value [[:poll]]",
         ":f :poll :value [[:poll {3 [[8 6] [9 7] [11 5]] 4 []}]]",
         "list ... 3 -> [6 7] ... list ... 3 -> [5]"},
        {JEPSEN_LOG, ":f :poll :value [[:poll]]", ":f :poll :value [[:poll {4 []}]] :from 2",
         "list ... 4 -> []"},
        {JEPSEN_UNIQUE_IDS, ":f :generate", ":f :generate :value [2 17]", "id -> [2 17]"},
    };
    struct text out;
    struct text history;
    text_init(&out);
    text_init(&history);
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        text_clear(&history);
        text_printf(&history,
                    "[{:process 0 :type :invoke %s} #jepsen.history.Op{:process 0 :type :ok %s}]",
                    cases[i].asked, cases[i].answered);
        CHECK_SNAPSHOT(retell(cases[i].model, text_of(&history), &out), "+0-1 #0 ... 0",
                       cases[i].told);
    }
    text_release(&history);
    text_release(&out);
}

TEST(jepsen, what_is_no_history_is_named_with_its_place)
{
#define OPERATION(rest) "{\"process\":0,\"type\":\"invoke\"," rest "}"
    static const struct {
        enum jepsen_model model;
        const char *text;
        const char *told;
    } cases[] = {
        {JEPSEN_REGISTER, "{} 5", "1:1 ... 'process'"},
        {JEPSEN_REGISTER, "{:process :nemesis} 5", "1:21 ... {:type ... :f ... :process ...}"},
        {JEPSEN_REGISTER, "{:process 0}", "1:1 ... 'type'"},
        {JEPSEN_REGISTER, "{:process 0, :type :done}", "1:20 ... 'type' ... :done"},
        {JEPSEN_REGISTER, "{:process -1}", "1:11 ... 'process'"},
        {JEPSEN_REGISTER, "{:process 4 :type :ok}", "1:1 ... 4"},
        {JEPSEN_REGISTER, OPERATION("\"f\":\"read\"") "\n" OPERATION("\"f\":\"read\""),
         "2:1 ... 0"},
        {JEPSEN_REGISTER, OPERATION("\"value\":[1,[2})"), "1:43 ... '}' ... ']'"},
        {JEPSEN_REGISTER, OPERATION("\"value\":1"), "1:1 ... 'f'"},
        {JEPSEN_REGISTER, OPERATION("\"f\":\"cas\""), "1:34 ... \"cas\" ... read ... write"},
        {JEPSEN_REGISTER, OPERATION("\"f\":\"write\""), "1:1 ... write ... 'value'"},
        {JEPSEN_CAS_REGISTER, OPERATION("\"f\":\"cas\",\"value\":3"), "1:48 ... [OLD NEW] ... 3"},
        {JEPSEN_COUNTER, OPERATION("\"f\":\"add\",\"value\":0.5"), "1:48 ... 0.5"},
        {JEPSEN_LIST_APPEND, OPERATION("\"value\":[1]"), "1:39 ... [OPERATION KEY VALUE] ... 1"},
        {JEPSEN_BANK, OPERATION("\"f\":\"transfer\",\"value\":{\"from\":1,\"to\":2}"),
         "1:53 ... {from KEY, to KEY, amount NUMBER}"},
        {JEPSEN_BANK, OPERATION("\"f\":\"transfer\",\"value\":{\"from\":1,\"to\":2,\"amount\":-1}"),
         "1:79 ... -1"},
        {JEPSEN_LOG, OPERATION("\"f\":\"poll\",\"value\":[[\"poll\",{\"3\":5}]]"), "1:63 ... 5"},
        {JEPSEN_LOG, OPERATION("\"f\":\"send\",\"value\":[[\"send\",5]]"),
         "1:50 ... [send KEY VALUE] ... [\"send\" 5]"},
        {JEPSEN_LIST_APPEND, OPERATION("\"f\":\"txn\""), "1:1"},
    };
#undef OPERATION
    struct text out;
    text_init(&out);
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        CHECK_SNAPSHOT(retell(cases[i].model, cases[i].text, &out), cases[i].told);
    }
    text_release(&out);
}

TEST(jepsen, a_completion_must_repeat_the_request_of_its_invocation)
{
    static const struct {
        const char *invoked;
        const char *completed;
        enum jepsen_model model;
        bool matches;
    } cases[] = {
        {":f :write :value 1", ":f :read :value 1", JEPSEN_REGISTER, false},
        {":f :write :value 1", ":f :write :value 2", JEPSEN_REGISTER, false},
        {":f :write :value [:x 1]", ":f :write :value [:y 1]", JEPSEN_REGISTER, false},
        {":f :read :value [:x nil]", ":f :read :value [:y 1]", JEPSEN_REGISTER, false},
        {":f :read :value [:x nil]", ":f :read :value 1", JEPSEN_REGISTER, false},
        {":f :read :value 3", ":f :read :value 4", JEPSEN_REGISTER, true},
        {":f :write :value nil", ":f :write :value 4", JEPSEN_REGISTER, true},
        {":f :cas :value [1 2]", ":f :cas :value [1 3]", JEPSEN_CAS_REGISTER, false},
        {":f :get :key 1", ":f :get :key 2 :value \"\"", JEPSEN_KV, false},
        {":f :get :key 1 :value \"\"", ":value \"a\"", JEPSEN_KV, true},
        {":value [[:r 1 nil] [:append 1 2]]", ":value [[:r 1 []]]", JEPSEN_LIST_APPEND, false},
        {":value [[:r 1 nil]]", ":value [[:r 1 []] [:append 1 2]]", JEPSEN_LIST_APPEND, false},
        {":value [[:append 1 2]]", ":value [[:append 1 3]]", JEPSEN_LIST_APPEND, false},
        {":value [[:r 1 nil]]", ":value [[:r 2 []]]", JEPSEN_LIST_APPEND, false},
        {":value [[:r 1 []]]", ":value [[:r 1 [5]]]", JEPSEN_LIST_APPEND, true},
        {":value [[:r 1 nil] [:w 1 2]]", ":value [[:w 1 2] [:r 1 2]]", JEPSEN_RW_REGISTER, false},
        {":f :write :value {1 2 3 4}", ":f :write :value {3 4 1 2}", JEPSEN_MULTI_REGISTER, true},
        {":f :write :value {1 2 3 4}", ":f :write :value {1 2}", JEPSEN_MULTI_REGISTER, false},
        {":f :read :value {0 nil 1 nil}", ":f :read :value {0 5}", JEPSEN_BANK, false},
        {":f :transfer :value {:from 0 :to 1 :amount 5}",
         ":f :transfer :value {:from 0 :to 1 :amount 4}", JEPSEN_BANK, false},
        {":f :send :value [[:send 1 2]]", ":f :send :value [[:send 1 [2 3]]]", JEPSEN_LOG, false},
        {":f :txn :value [[:send 1 2] [:poll]]", ":f :txn :value [[:poll {}]]", JEPSEN_LOG, false},
    };
    struct text out;
    struct text history;
    text_init(&out);
    text_init(&history);
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        text_clear(&history);
        text_printf(&history, "{:process 0 :type :invoke %s}\n{:process 0 :type :ok %s}",
                    cases[i].invoked, cases[i].completed);
        const char *told = retell(cases[i].model, text_of(&history), &out);
        CHECK_SNAPSHOT(told, cases[i].matches ? "+0-1 #0" : "2: ... 1");
    }
    text_release(&history);
    text_release(&out);
}

TEST(jepsen, named_processes_are_clients_and_only_the_nemesis_is_skipped)
{
    struct text out;
    text_init(&out);
    CHECK_SNAPSHOT(retell(JEPSEN_REGISTER,
                          "{:process \"a\" :type :invoke :f :write :key 7 :value 1}\n"
                          "{:process \"nemesis\" :type :info :f :start}\n"
                          "{:process :b :type :invoke :f :read :key 7}\n"
                          "{:process 9000000000 :type :invoke :f :read}\n"
                          "{:process :b :type :ok :value 1}\n"
                          "{:process \"a\" :type :ok :f :write :value 1}\n",
                          &out),
                   "+0-4 ... #0 ... \"a\" ... write ... 1 ... 7 ... +1-3 ... #2 ... :b ... read "
                   "... 7 -> 1 ... ?2 ... #3 ... 9000000000 ... read");
    text_release(&out);
}

TEST(jepsen, a_drain_is_a_series_of_dequeues)
{
#define DRAIN(process, rest) "{:process " #process " :f :drain :type " rest "}"
#define ENQUEUE(value)                                                                             \
    "{:process 9 :f :enqueue :type :invoke :value " #value "}{:process 9 :type :ok}"
    struct text out;
    text_init(&out);
    CHECK_TEXT(retell(JEPSEN_QUEUE, DRAIN(0, ":invoke") DRAIN(0, ":ok :value [1 2]"), &out),
               "+0-1 #0 (client 0): take -> 1\n"
               "+2-3 #0 (client 0): take -> 2\n"
               "+4-5 #0 (client 0): take -> nil\n");
    CHECK_TEXT(retell(JEPSEN_QUEUE,
                      DRAIN(0, ":invoke :value [:q nil]") DRAIN(1, ":invoke")
                          DRAIN(0, ":ok :value [:q [1]]") DRAIN(1, ":fail"),
                      &out),
               "+0-3 #0 (client 0): take key :q -> 1\n"
               "+1-4 #0 (client 0): take key :q -> nil\n"
               "-2-5 #1 (client 1): take\n");
    CHECK_TEXT(
        retell(JEPSEN_QUEUE, ENQUEUE(1) ENQUEUE(2) DRAIN(0, ":invoke") DRAIN(0, ":info"), &out),
        "+0-1 #0 (client 9): append 1\n"
        "+2-3 #2 (client 9): append 2\n"
        "?4 #4 (client 0): take\n"
        "?5 #4 (client 0): take\n");
    text_release(&out);
#undef ENQUEUE
#undef DRAIN
}
