/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * SCRAM follows RFC 5802 and RFC 7677, without channel binding. The password is not normalized with
 * SASLprep, which leaves ASCII and most composed Unicode text unchanged. */
#include "sim/process/protocol/postgres_login.h"

#include "sim/base/base.h"

#include <nettle/base16.h>
#include <nettle/hmac.h>
#include <nettle/md5.h>
#include <nettle/memxor.h>
#include <nettle/pbkdf2.h>
#include <resolv.h>
#include <stdio.h>
#include <stdlib.h>

#define PROTOCOL_VERSION 0x30000
#define MECHANISM        "SCRAM-SHA-256"
#define CHALLENGE_SIZE   512
#define ITERATIONS_MAX   1000000
#define HASH_SIZE        SHA256_DIGEST_SIZE
#define MD5_SALT_SIZE    4
#define MD5_TEXT_LENGTH  ((size_t)2 * MD5_DIGEST_SIZE)

/* The first integer of an authentication request. */
enum request {
    REQUEST_OK = 0,
    REQUEST_PASSWORD = 3,
    REQUEST_MD5 = 5,
    REQUEST_SASL = 10,
    REQUEST_SASL_CONTINUE = 11,
    REQUEST_SASL_FINAL = 12,
};

static void add(struct postgres_login_reply *reply, const void *data, size_t size)
{
    ASSERT(size <= sizeof(reply->data) - reply->size);
    memcpy(reply->data + reply->size, data, size);
    reply->size += size;
}

static void add_string(struct postgres_login_reply *reply, const char *text)
{
    add(reply, text, strlen(text) + 1);
}

static void add_integer(struct postgres_login_reply *reply, uint32_t number)
{
    char bytes[4];
    postgres_write_integer(bytes, number);
    add(reply, bytes, sizeof(bytes));
}

static void set_malformed(struct postgres_login_reply *reply, const char *problem)
{
    reply->is_malformed = true;
    reply->problem = problem;
}

void postgres_login_start(const struct postgres_login *login, struct postgres_login_reply *reply)
{
    *reply = (struct postgres_login_reply){.size = 4};
    if (strlen(login->user) > POSTGRES_CREDENTIAL_MAX ||
        strlen(login->password) > POSTGRES_CREDENTIAL_MAX ||
        strlen(login->database) > POSTGRES_CREDENTIAL_MAX) {
        *reply = (struct postgres_login_reply){.problem = "a credential has over 1,000 bytes"};
        return;
    }
    const char *const parameters[] = {
        "user", login->user, "database", login->database, "application_name", "squall", ""};
    add_integer(reply, PROTOCOL_VERSION);
    for (size_t i = 0; i < ARRAY_COUNT(parameters); i++) {
        add_string(reply, parameters[i]);
    }
    postgres_write_integer(reply->data, (uint32_t)reply->size);
}

/* ------------------------------------------------------------------------------------------ MD5 */

/* Writes the hash of a text and a salt as hexadecimal digits. `digits` may be the text. */
static void hash_md5(const char *text, struct sq_buffer salt, char digits[MD5_TEXT_LENGTH + 1])
{
    struct md5_ctx context;
    uint8_t hash[MD5_DIGEST_SIZE];
    md5_init(&context);
    md5_update(&context, strlen(text), (const uint8_t *)text);
    md5_update(&context, salt.size, salt.data);
    md5_digest(&context, sizeof(hash), hash);
    base16_encode_update(digits, sizeof(hash), hash);
    digits[MD5_TEXT_LENGTH] = '\0';
}

static void answer_md5(const struct postgres_login *login, struct sq_buffer salt,
                       struct postgres_login_reply *reply)
{
    char digits[MD5_TEXT_LENGTH + 1];
    if (salt.size != MD5_SALT_SIZE) {
        set_malformed(reply, "the salt for MD5 does not have 4 bytes");
        return;
    }
    hash_md5(login->password, (struct sq_buffer){login->user, strlen(login->user)}, digits);
    hash_md5(digits, salt, digits);
    add(reply, "md5", 3);
    add_string(reply, digits);
}

/* ---------------------------------------------------------------------------------------- SCRAM */

static void sign(const uint8_t secret[HASH_SIZE], const char *text, uint8_t output[HASH_SIZE])
{
    struct hmac_sha256_ctx context;
    hmac_sha256_set_key(&context, HASH_SIZE, secret);
    hmac_sha256_update(&context, strlen(text), (const uint8_t *)text);
    hmac_sha256_digest(&context, HASH_SIZE, output);
}

static void encode(const uint8_t hash[HASH_SIZE], char text[POSTGRES_PROOF_SIZE])
{
    const int length = b64_ntop(hash, HASH_SIZE, text, POSTGRES_PROOF_SIZE);
    ASSERT(length == POSTGRES_PROOF_SIZE - 1);
}

/* `mechanisms` is a list of strings. */
static void begin_scram(struct postgres_login *login, struct sq_buffer mechanisms,
                        struct postgres_login_reply *reply)
{
    const char *names = mechanisms.data;
    bool is_offered = false;
    for (size_t at = 0; at + sizeof(MECHANISM) <= mechanisms.size && !is_offered;
         at += strnlen(names + at, mechanisms.size - at) + 1) {
        is_offered = memcmp(names + at, MECHANISM, sizeof(MECHANISM)) == 0;
    }
    if (!is_offered) {
        reply->problem = "the server offers only SASL mechanisms other than " MECHANISM
                         ", such as OAuth, which squall does not support";
        return;
    }
    char text[128];
    const int length =
        snprintf(text, sizeof(text), "n,,n=%s,r=%s", login->scram_user, login->nonce);
    ASSERT((size_t)length < sizeof(text));
    add_string(reply, MECHANISM);
    add_integer(reply, (uint32_t)length);
    add(reply, text, (size_t)length);
    login->stage = POSTGRES_LOGIN_AWAITS_CHALLENGE;
}

/* The server's first message: "r=NONCE,s=SALT,i=ITERATIONS". */
struct challenge {
    char text[CHALLENGE_SIZE];
    char nonce[CHALLENGE_SIZE];
    uint8_t salt[CHALLENGE_SIZE];
    size_t salt_size;
    unsigned long iterations;
};

static bool read_challenge(struct sq_buffer data, struct challenge *challenge)
{
    static_assert(CHALLENGE_SIZE == 512, "the widths in the format");
    char salt[CHALLENGE_SIZE];
    char digits[11];
    int length = 0;
    if (data.size >= CHALLENGE_SIZE) {
        return false;
    }
    memcpy(challenge->text, data.data, data.size);
    challenge->text[data.size] = '\0';
    if (sscanf(challenge->text, "r=%511[^,],s=%511[^,],i=%10[0123456789]%n", challenge->nonce, salt,
               digits, &length) != 3 ||
        (size_t)length != data.size) {
        return false;
    }
    const int salt_size = b64_pton(salt, challenge->salt, sizeof(challenge->salt));
    challenge->salt_size = (size_t)salt_size;
    challenge->iterations = strtoul(digits, NULL, 10);
    return salt_size > 0 && challenge->iterations > 0;
}

static void answer_challenge(struct postgres_login *login, struct sq_buffer data,
                             struct postgres_login_reply *reply)
{
    struct challenge challenge;
    if (!read_challenge(data, &challenge) ||
        strncmp(challenge.nonce, login->nonce, strlen(login->nonce)) != 0) {
        set_malformed(reply, "the SCRAM challenge is invalid");
        return;
    }
    if (challenge.iterations > ITERATIONS_MAX) {
        reply->problem = "the server asks for over 1,000,000 SCRAM iterations";
        return;
    }
    char answer[CHALLENGE_SIZE + 16];
    char dialogue[3 * CHALLENGE_SIZE];
    (void)snprintf(answer, sizeof(answer), "c=biws,r=%s", challenge.nonce); /* base64 of "n,," */
    (void)snprintf(dialogue, sizeof(dialogue), "n=%s,r=%s,%s,%s", login->scram_user, login->nonce,
                   challenge.text, answer);

    uint8_t salted[HASH_SIZE];
    uint8_t key[HASH_SIZE];
    uint8_t stored_key[HASH_SIZE];
    uint8_t signature[HASH_SIZE];
    struct sha256_ctx context;
    char proof[POSTGRES_PROOF_SIZE];
    pbkdf2_hmac_sha256(strlen(login->password), (const uint8_t *)login->password,
                       (unsigned)challenge.iterations, challenge.salt_size, challenge.salt,
                       HASH_SIZE, salted);
    sign(salted, "Client Key", key);
    sha256_init(&context);
    sha256_update(&context, HASH_SIZE, key);
    sha256_digest(&context, HASH_SIZE, stored_key);
    sign(stored_key, dialogue, signature);
    encode(memxor(signature, key, HASH_SIZE), proof);
    add(reply, answer, strlen(answer));
    add(reply, ",p=", 3);
    add(reply, proof, strlen(proof));

    sign(salted, "Server Key", key);
    sign(key, dialogue, signature);
    encode(signature, login->signature);
    login->stage = POSTGRES_LOGIN_AWAITS_SIGNATURE;
}

static void check_signature(struct postgres_login *login, struct sq_buffer data,
                            struct postgres_login_reply *reply)
{
    const char *text = data.data;
    const size_t length = strlen(login->signature);
    if (data.size != 2 + length || memcmp(text, "v=", 2) != 0 ||
        memcmp(text + 2, login->signature, length) != 0) {
        set_malformed(reply, "the SCRAM signature is wrong");
    }
    login->stage = POSTGRES_LOGIN_ANSWERED;
}

/* ------------------------------------------------------------------------------------- requests */

static void answer_first(struct postgres_login *login, uint32_t code, struct sq_buffer data,
                         struct postgres_login_reply *reply)
{
    login->stage = POSTGRES_LOGIN_ANSWERED;
    if (code != REQUEST_PASSWORD && code != REQUEST_MD5 && code != REQUEST_SASL) {
        reply->problem = "the server asks for an authentication method that squall does not "
                         "support, such as GSSAPI";
    } else if (login->password[0] == '\0') {
        reply->problem = "the server asks for a password, but the scenario sets none";
    } else if (code == REQUEST_PASSWORD) {
        add_string(reply, login->password);
    } else if (code == REQUEST_MD5) {
        answer_md5(login, data, reply);
    } else {
        begin_scram(login, data, reply);
    }
}

void postgres_login_answer(struct postgres_login *login, const struct postgres_message *request,
                           struct postgres_login_reply *reply)
{
    ASSERT(request->type == 'R');
    *reply = (struct postgres_login_reply){.size = POSTGRES_HEAD_SIZE, .data = "p"};
    const enum postgres_login_stage stage = login->stage;
    if (request->size < 4) {
        *reply = (struct postgres_login_reply){.size = 0};
        set_malformed(reply, "the authentication request has no code");
        return;
    }
    const uint32_t code = postgres_read_integer(request->body);
    const struct sq_buffer data = {request->body + 4, request->size - 4};
    if (code == REQUEST_OK &&
        (stage == POSTGRES_LOGIN_STARTED || stage == POSTGRES_LOGIN_ANSWERED)) {
        login->stage = POSTGRES_LOGIN_ACCEPTED;
    } else if (stage == POSTGRES_LOGIN_STARTED) {
        answer_first(login, code, data, reply);
    } else if (code == REQUEST_SASL_CONTINUE && stage == POSTGRES_LOGIN_AWAITS_CHALLENGE) {
        answer_challenge(login, data, reply);
    } else if (code == REQUEST_SASL_FINAL && stage == POSTGRES_LOGIN_AWAITS_SIGNATURE) {
        check_signature(login, data, reply);
    } else {
        set_malformed(reply, "the authentication request is out of order");
    }
    postgres_write_integer(reply->data + 1, (uint32_t)reply->size - 1);
    reply->size = reply->size > POSTGRES_HEAD_SIZE ? reply->size : 0;
}
