/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The messages and logins of the protocol postgres. tests/cli/kernel/programs_postgres.sh runs a
 * server.
 */
#include "sim/base/base.h"
#include "sim/process/protocol/postgres_login.h"
#include "tests/unit/harness.h"

#include <stdlib.h>

/* A literal without its final NUL. */
#define BYTES(text) ((struct sq_buffer){text, sizeof(text) - 1})

/* The example of RFC 7677, section 3. */
#define CLIENT_NONCE "rOprNGfwEbeRWgbNEkqO"
#define NONCE        CLIENT_NONCE "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0"
#define SALT         ",s=W22ZaJ0SNY7soEsUEjb6gQ=="
#define MECHANISMS   "\0\0\0\x0aSCRAM-SHA-256-PLUS\0SCRAM-SHA-256\0\0"
#define CONTINUE     "\0\0\0\x0b"
#define FINAL        "\0\0\0\x0c"
#define ACCEPTED     "\0\0\0\0"

static struct postgres_message message_of(char type, struct sq_buffer body)
{
    return (struct postgres_message){type, body.data, body.size};
}

static struct postgres_login login_with(const char *password)
{
    return (struct postgres_login){.user = "user",
                                   .password = password,
                                   .database = "shop",
                                   .scram_user = "user",
                                   .nonce = CLIENT_NONCE};
}

/* The copy has the exact size, so that AddressSanitizer sees a read behind it. */
static struct postgres_login_reply answer(struct postgres_login *login, struct sq_buffer body)
{
    char *copy = malloc(body.size);
    ASSERT(copy != NULL);
    const struct postgres_message request = {'R', memcpy(copy, body.data, body.size), body.size};
    struct postgres_login_reply reply;
    postgres_login_answer(login, &request, &reply);
    free(copy);
    return reply;
}

static bool is_reply(struct postgres_login_reply reply, struct sq_buffer expected)
{
    return reply.problem == NULL && reply.size == expected.size &&
           memcmp(reply.data, expected.data, expected.size) == 0;
}

static struct postgres_login challenged_login(void)
{
    struct postgres_login login = login_with("pencil");
    CHECK(is_reply(answer(&login, BYTES(MECHANISMS)),
                   BYTES("p\0\0\0\x36SCRAM-SHA-256\0\0\0\0\x20n,,n=user,r=" CLIENT_NONCE)));
    return login;
}

TEST(process_postgres, scram_follows_rfc_7677)
{
    struct postgres_login login = challenged_login();
    CHECK(is_reply(answer(&login, BYTES(CONTINUE "r=" NONCE SALT ",i=4096")),
                   BYTES("p\0\0\0\x6e"
                         "c=biws,r=" NONCE ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=")));
    struct postgres_login unsigned_login = login;
    struct postgres_login forged_login = login;
    CHECK(answer(&unsigned_login, BYTES(ACCEPTED)).is_malformed);
    CHECK(answer(&forged_login, BYTES(FINAL "v=7rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="))
              .is_malformed);
    CHECK(is_reply(answer(&login, BYTES(FINAL "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=")),
                   BYTES("")));
    CHECK(is_reply(answer(&login, BYTES(ACCEPTED)), BYTES("")));
    CHECK_EQUAL(login.stage, POSTGRES_LOGIN_ACCEPTED);
}

TEST(process_postgres, invalid_challenges_are_malformed)
{
    const struct sq_buffer challenges[] = {
        BYTES("\0\0"),
        BYTES(CONTINUE),
        BYTES(CONTINUE "r=other" SALT ",i=1"),
        BYTES(CONTINUE "r=" NONCE ",s=!,i=1"),
        BYTES(CONTINUE "r=" NONCE SALT),
        BYTES(CONTINUE "r=" NONCE SALT ",i=0"),
        BYTES(CONTINUE "r=" NONCE SALT ",i=-1"),
        BYTES(CONTINUE "r=" NONCE SALT ",i=1\0"),
        BYTES(FINAL "v="),
        BYTES(ACCEPTED),
    };
    for (size_t i = 0; i < ARRAY_COUNT(challenges); i++) {
        struct postgres_login login = challenged_login();
        CHECK(answer(&login, challenges[i]).is_malformed);
    }
    struct postgres_login login = challenged_login();
    CHECK(answer(&login, BYTES(CONTINUE "r=" NONCE SALT ",i=2000000000")).problem != NULL);
}

TEST(process_postgres, each_method_gets_its_answer_or_a_problem)
{
    struct postgres_login login = login_with("pencil");
    struct postgres_login_reply reply;
    postgres_login_start(&login, &reply);
    CHECK(is_reply(reply, BYTES("\0\0\0\x39\0\3\0\0user\0user\0database\0shop\0application_name\0"
                                "squall\0\0")));
    CHECK(is_reply(answer(&login, BYTES("\0\0\0\3")), BYTES("p\0\0\0\x0bpencil\0")));
    login = login_with("pencil");
    CHECK(is_reply(answer(&login, BYTES("\0\0\0\5salt")),
                   BYTES("p\0\0\0\x28md5d3d9bcccbaa2fb5234570d4d0f22b055\0")));
    login = login_with("pencil");
    CHECK(answer(&login, BYTES("\0\0\0\5sal")).is_malformed);

    const struct sq_buffer unsupported[] = {BYTES("\0\0\0\7"), BYTES("\0\0\0\x0aOAUTHBEARER\0\0"),
                                            BYTES("\0\0\0\x0aSCRAM-SHA-256-PLUS")};
    for (size_t i = 0; i < ARRAY_COUNT(unsupported); i++) {
        login = login_with("pencil");
        reply = answer(&login, unsupported[i]);
        CHECK(reply.problem != NULL && !reply.is_malformed && reply.size == 0);
    }
    login = login_with("");
    CHECK(answer(&login, BYTES(MECHANISMS)).problem != NULL);
}

TEST(process_postgres, a_split_message_is_incomplete_until_its_last_byte)
{
    static const char data[] = "C\0\0\0\x0b"
                               "COMMIT\0Z\0\0\0\5I";
    struct postgres_message message;
    for (size_t size = 0; size < sizeof(data); size++) {
        CHECK_EQUAL(postgres_read_message(data, size, &message),
                    size < 12 ? POSTGRES_INCOMPLETE : POSTGRES_COMPLETE);
    }
    CHECK(message.type == 'C' && message.size == 7 && strcmp(message.body, "COMMIT") == 0);
    const struct sq_buffer malformed[] = {BYTES("-ERR"), BYTES("HTTP/1.1"), BYTES("\0"),
                                          BYTES("Z\0\0\0\3"), BYTES("D\xff\xff\xff\xff")};
    for (size_t i = 0; i < ARRAY_COUNT(malformed); i++) {
        CHECK_EQUAL(postgres_read_message(malformed[i].data, malformed[i].size, &message),
                    POSTGRES_MALFORMED);
    }
}

TEST(process_postgres, an_error_needs_all_its_terminators)
{
    struct postgres_message message = message_of('E', BYTES("SFEHLER\0VERROR\0C40001\0Mno\0\0"));
    struct postgres_error error;
    CHECK(postgres_read_error(&message, &error));
    CHECK_TEXT(error.severity, "ERROR");
    CHECK_TEXT(error.code, "40001");
    CHECK_TEXT(error.text, "no");
    while (message.size-- > 0) {
        CHECK(!postgres_read_error(&message, &error));
    }
}

TEST(process_postgres, a_row_has_one_column_of_bigints)
{
    struct postgres_message row = message_of('D', BYTES("\0\1\0\0\0\x16"
                                                        "7,-9223372036854775808"));
    struct sq_buffer column;
    uint64_t number = 0;
    CHECK(postgres_read_column(&row, &column));
    CHECK(postgres_take_number(&column, &number) && number == 7);
    CHECK(postgres_take_number(&column, &number) && number == UINT64_C(1) << 63);
    CHECK_EQUAL(column.size, 0);
    while (row.size-- > 0) {
        CHECK(!postgres_read_column(&row, &column));
    }
    row = message_of('D', BYTES("\0\1\xff\xff\xff\xff"));
    CHECK(postgres_read_column(&row, &column) && column.size == 0);
    const char *const invalid[] = {"-", ",1", "1,", "1x", " 1", "9223372036854775808"};
    for (size_t i = 0; i < ARRAY_COUNT(invalid); i++) {
        column = (struct sq_buffer){invalid[i], strlen(invalid[i])};
        CHECK(!postgres_take_number(&column, &number));
    }
}

TEST(process_postgres, only_a_rollback_makes_a_failed_commit_definite)
{
    CHECK(postgres_is_rollback("40001") && postgres_is_rollback("40P01"));
    const char *const unknown[] = {"40003", "08007", "08P01", "57P01",
                                   "57014", "53100", "XX000", ""};
    for (size_t i = 0; i < ARRAY_COUNT(unknown); i++) {
        CHECK(!postgres_is_rollback(unknown[i]));
    }
    CHECK_EQUAL(postgres_status_of("40001"), SQ_E_CONFLICT);
    CHECK_EQUAL(postgres_status_of("53300"), SQ_E_OVERLOADED);
    CHECK(postgres_is_rejection("28P01") && !postgres_is_rejection("57P03"));
}
