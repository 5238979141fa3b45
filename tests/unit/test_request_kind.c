/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The kinds of request that distinguish steps. */
#include "sim/base/base.h"
#include "sim/host/traffic/request_kind.h"
#include "tests/unit/harness.h"

#include <string.h>

#define BYTES(text) {(text), sizeof(text) - 1}

static const struct {
    const char *protocol;
    struct sq_buffer head;
    const char *name;
} requests[] = {
    {NULL, BYTES("POST /orders/17/pay?user=ann HTTP/1.1\r\n"), "POST /orders/{}/pay"},
    {"http", BYTES("GET / HTTP/1.1\r\n"), "GET /"},
    {"http", BYTES("SET in a body"), ""},
    {NULL, BYTES("*3\r\n$3\r\nset\r\n$7\r\nlock:17\r\n$1\r\nx\r\n"), "SET lock"},
    {"redis", BYTES("GET ab12\r\n"), "GET"},
    {"redis", BYTES("*2\r\n$4\r\nauth\r\n$6\r\nsecret\r\n"), "AUTH"},
    /* The released names of these steps differ from those of their calls. */
    {"http", BYTES("GET /cart;session=a/items HTTP/1.1\r\n"), "GET /{}/items"},
    {"http", BYTES("GET /caf\303\251/menu HTTP/1.1\r\n"), "GET /{}/menu"},
    {"http", BYTES("Get /menu HTTP/1.1\r\n"), ""},
    {"redis", BYTES("XREAD BLOCK 0 STREAMS jobs $\r\n"), "XREAD BLOCK"},
    {"redis", BYTES("BRPOP mail alerts 0\r\n"), "BRPOP mail"},
    {"redis", BYTES("EVALSHA abc 1 lock\r\n"), "EVALSHA"},
    {"redis", BYTES("SUBSCRIBE news\r\n"), "SUBSCRIBE news"},
    {"postgresql", BYTES("Q\0\0\0\13commit\0"), "COMMIT"},
    {"postgresql", BYTES("Q\0\0\0\77/* a */ INSERT INTO \"public\".\"orders\"(id)"),
     "INSERT orders"},
    {"postgresql", BYTES("Q\0\0\0\77SELECT 'from here'"), "SELECT"},
    {"postgresql", BYTES("P\0\0\0\77s1\0UPDATE stock SET n = $1\0"), "UPDATE stock"},
    {"postgresql", BYTES("B\0\0\0\77\0s1\0"), "EXECUTE s1"},
    {"postgresql", BYTES("B\0\0\0\77\0\0"), ""},
    {"postgresql", BYTES("p\0\0\0\13secret\0"), ""},
    {"mysql", BYTES("\77\0\0\0\3DELETE FROM `jobs`"), "DELETE jobs"},
    {"mysql", BYTES("\77\0\0\0\3\0\1BEGIN"), "BEGIN"},
    {NULL, BYTES("\26\3\1\2\0"), ""},
};

TEST(request_kind, has_the_verb_and_object_but_no_value)
{
    for (size_t i = 0; i < ARRAY_COUNT(requests); i++) {
        char name[REQUEST_KIND_SIZE];
        const bool has_name = request_kind_of(requests[i].protocol, requests[i].head, name);
        CHECK(strcmp(name, requests[i].name) == 0);
        CHECK(has_name == (name[0] != '\0'));
    }
}

TEST(request_kind, is_printable_whatever_follows_a_prefix)
{
    bool is_printable = true;
    for (size_t i = 0; i < ARRAY_COUNT(requests); i++) {
        for (size_t k = 0; k < requests[i].head.size * 256; k++) {
            char data[300];
            char name[REQUEST_KIND_SIZE];
            memset(data, (int)(k % 256), sizeof(data));
            memcpy(data, requests[i].head.data, k / 256);
            request_kind_of(requests[i].protocol, (struct sq_buffer){data, sizeof(data)}, name);
            for (const char *at = name; *at != '\0'; at++) {
                is_printable &= *at >= ' ' && *at <= '~';
            }
        }
    }
    CHECK(is_printable);
}
