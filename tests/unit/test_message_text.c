/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The texts of messages in stories: known messages, and the same ones with damage. */
#include "sim/base/base.h"
#include "sim/base/secrets.h"
#include "sim/worker/story/message_text.h"
#include "tests/unit/harness.h"

#include <stdlib.h>
#include <string.h>

#define BYTES(literal) {literal, sizeof(literal) - 1}
#define SECRET "hush  0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef0123456789"

/* In the order of one connection for each protocol. */
static const struct example {
    const char *protocol;
    bool is_request;
    struct message_bytes bytes;
    const char *text;
} examples[] = {
    {"http", true, BYTES("POST /a HTTP/1.1\r\nCookie: x\r\n\r\n{\"id\": 7}"),
     "POST /a {\"id\": 7}"},
    {"http", false,
     BYTES("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\n\r\n"),
     "200 OK hi"},
    {"http", false, BYTES("HTTP/1.1 502 Bad\r\n\r\n<html>"), "502 Bad"},
    {NULL, true, BYTES("SADD ids 5\r\n"), "SADD ids 5"},
    {"redis", true, BYTES("*3\r\n$3\r\nSET\r\n$2\r\n$k\r\n$2\r\n\0\1\r\n"), "SET $k (2 bytes)"},
    {"redis", true, BYTES("*2\r\n$4\r\nauth\r\n$2\r\npw\r\n"), "AUTH ***"},
    {"redis", true,
     BYTES("*3\r\n$4\r\nEVAL\r\n$73\r\nif redis.call('GET', 'a') then return redis.call('SET', "
           "'b', ARGV[1]) end\r\n$1\r\n0\r\n"),
     "EVAL {script with GET a; SET b} 0"},
    {"redis", true,
     BYTES("*2\r\n$4\r\nEVAL\r\n$77\r\nif redis.call('GET', 'lock:' .. f(a, b)) then "
           "redis.call(unpack(ARGV, 2)) end\r\n"),
     "EVAL {script with GET 'lock:' .. f(a, b); unpack(ARGV, 2)}"},
    {"redis", true,
     BYTES("*2\r\n$4\r\nEVAL\r\n$80\r\npcall(f) redis.log(1, 'x') redis.pcall('DEL', 'a,b)') "
           "return redis.pcall('TIME')\r\n"),
     "EVAL {script with DEL a,b); TIME}"},
    {"redis", false, BYTES("*3\r\n:4\r\n$-1\r\n+OK\r\n"), "4 (nil) OK"},
    {"redis", false, BYTES("-ERR no\r\n"), "-ERR no"},
    {"postgresql", true, BYTES("\0\0\0\10\0\3\0\0p\0\0\0\7pw\0Q\0\0\0\12BEGIN\0"), "BEGIN"},
    {"postgresql", true, BYTES("P\0\0\0\22s\0SELECT $1\0\0\0S\0\0\0\4"), "PREPARE SELECT $1"},
    {"postgresql", true,
     BYTES("B\0\0\0\36\0s\0\0\0\0\3\0\0\0\1x\377\377\377\377\0\0\0\4\0\0\1\1\0\0E\0\0\0\11\0\0\0\0"
           "\0"),
     "SELECT $1 [x, NULL, 257]"},
    {"postgresql", false, BYTES("D\0\0\0\13\0\1\0\0\0\1xC\0\0\0\15SELECT 1\0"), "SELECT 1 [x]"},
    {"postgresql", false, BYTES("NE\0\0\0\22SFATAL\0Mfull\0\0"), "full"},
    {"mysql", true, BYTES("\2\0\0\1pw\6\0\0\0\3BEGIN"), "BEGIN"},
    {"mysql", true, BYTES("\5\0\0\0\26DO ?"), "PREPARE DO ?"},
    {"mysql", false, BYTES("\5\0\0\1\0\7\0\0\0"), ""},
    {"mysql", true, BYTES("\5\0\0\0\27\7\0\0\0"), "DO ?"},
    {"mysql", false, BYTES("\15\0\0\1\377\1\1#HY000full"), "full"},
};

static const char *describe(struct message_text *text, const struct example *example,
                            struct message_bytes bytes)
{
    text->protocol = example->protocol;
    text->has_bodies = true;
    return (example->is_request ? message_text_of_request : message_text_of_response)(text, bytes);
}

TEST(message_text, shows_the_content_of_each_protocol)
{
    struct message_text text;
    message_text_init(&text);
    for (size_t i = 0; i < ARRAY_COUNT(examples); i++) {
        CHECK_TEXT(describe(&text, &examples[i], examples[i].bytes), examples[i].text);
    }
    message_text_release(&text);
}

TEST(message_text, damaged_messages_give_printable_text)
{
    struct message_text text;
    uint32_t unprintable = 0;
    message_text_init(&text);
    for (size_t i = 0; i < ARRAY_COUNT(examples); i++) {
        for (size_t size = 1; size <= examples[i].bytes.size; size++) {
            char *copy = malloc(size);
            ASSERT(copy != NULL);
            for (size_t k = 0; k < 3 * size; k++) {
                memcpy(copy, examples[i].bytes.data, size);
                copy[k / 3] = "\0\377$"[k % 3];
                const char *at = describe(&text, &examples[i], (struct message_bytes){copy, size});
                for (; *at != '\0'; at++) {
                    unprintable += *at < ' ' || *at > '~';
                }
            }
            free(copy);
        }
    }
    CHECK_EQUAL(unprintable, 0);
    message_text_release(&text);
}

TEST(message_text, masks_a_secret_before_it_shortens_the_value)
{
    struct message_bytes bytes = BYTES("*2\r\n$3\r\nGET\r\n$80\r\n" SECRET "\r\n");
    struct message_text text;
    message_text_init(&text);
    secrets_select("message_text");
    secrets_add("TOKEN", SECRET);
    CHECK_TEXT(message_text_of_request(&text, bytes), "GET ***");
    bytes.size -= 10;
    CHECK_TEXT(message_text_of_request(&text, bytes), "GET");
    message_text_release(&text);
}
