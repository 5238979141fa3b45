/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The addresses and endpoints of programs, and the table of hosts. */
#include "sim/process/shm/shm_hosts.h"
#include "tests/unit/harness.h"

#include <arpa/inet.h>
#include <stdlib.h>

static struct shm_address parse(const char *text)
{
    struct in6_addr in6;
    return inet_pton(AF_INET6, text, &in6) == 1 ? shm_address_from_in6(&in6)
                                                : shm_address_from_ipv4(ntohl(inet_addr(text)));
}

TEST(endpoint, ipv6_text_agrees_with_libc)
{
    for (uint32_t zeros = 0; zeros < 256; zeros++) { /* each bit clears one group */
        struct in6_addr in6 = {0};
        char expected[INET6_ADDRSTRLEN];
        char text[SHM_ADDRESS_TEXT];
        for (size_t i = 0; i < 8; i++) {
            const uint16_t group = (zeros >> i & 1) != 0 ? 0 : htons((uint16_t)(0xf0a1U >> 2 * i));
            memcpy(in6.s6_addr + 2 * i, &group, sizeof(group));
        }
        REQUIRE(inet_ntop(AF_INET6, &in6, expected, sizeof(expected)) != NULL);
        CHECK(shm_address_text(shm_address_from_in6(&in6), text) == text + strlen(text));
        CHECK(strchr(expected, '.') != NULL || strcmp(text, expected) == 0);
    }
}

TEST(endpoint, a_node_has_an_address_in_each_family)
{
    CHECK(shm_address_equals(shm_address_ipv6_of(parse("10.0.1.2")), parse("fd00::a00:102")));
    CHECK(shm_address_equals(shm_address_ipv4_of(parse("fd00::a00:102")), parse("10.0.1.2")));
    CHECK(shm_address_equals(shm_address_ipv6_of(parse("127.0.0.1")), parse("::1")));
    CHECK(shm_address_is_loopback(parse("::1")) && !shm_address_is_loopback(parse("fd00::7f00:1")));
    CHECK_EQUAL(shm_address_route(parse("fd01::a00:102")), 0);
    CHECK(shm_address_equals(parse("::ffff:10.0.0.1"), parse("10.0.0.1")));
    CHECK(!shm_address_overlaps(parse("::"), parse("0.0.0.0")));
    CHECK(shm_address_overlaps(parse("::"), parse("::1")));
}

TEST(endpoint, agrees_with_libc)
{
    static const char *const texts[] = {"0.0.0.0", "10.0.1.200", "127.0.0.1", "255.255.255.255"};
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        struct sockaddr_in inet = {.sin_family = AF_INET, .sin_port = htons(0x1234)};
        char text[SHM_ADDRESS_TEXT];
        REQUIRE(inet_pton(AF_INET, texts[i], &inet.sin_addr) == 1);
        const struct shm_endpoint endpoint = shm_endpoint_from_sockaddr(&inet);
        const struct sockaddr_in back = shm_endpoint_to_sockaddr(endpoint);
        CHECK_EQUAL(endpoint.port, 0x1234);
        CHECK(memcmp(endpoint.address.bytes, &inet.sin_addr, sizeof(inet.sin_addr)) == 0);
        CHECK(memcmp(&back, &inet, sizeof(inet)) == 0);
        CHECK(shm_address_text(endpoint.address, text) == text + strlen(texts[i]));
        CHECK(strcmp(text, texts[i]) == 0);
    }
}

TEST(endpoint, the_longest_text_fills_its_buffer)
{
    char text[SHM_ENDPOINT_TEXT];
    const struct shm_endpoint last = {parse("ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff"), 65535};
    CHECK(shm_endpoint_text(last, text) == text + sizeof(text) - 1);
    CHECK(strcmp(text, "[ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff]:65535") == 0);
}

TEST(endpoint, classes_of_addresses)
{
    const struct shm_address zeroed = {.family = AF_UNSPEC};
    CHECK(shm_address_is_any(zeroed) && shm_address_is_any(parse("0.0.0.0")));
    CHECK(!shm_address_is_any(parse("0.0.0.1")));
    CHECK(shm_address_is_loopback(parse("127.9.0.2")) && !shm_address_is_loopback(zeroed));
    static struct shm_hosts hosts;
    CHECK(shm_is_group(&hosts, shm_address_to_ipv4(parse("224.0.0.1"))) &&
          shm_is_group(&hosts, shm_address_to_ipv4(parse("255.255.255.255"))));
    CHECK(shm_is_broadcast(&hosts, shm_address_to_ipv4(parse("10.255.255.255"))));
    CHECK(!shm_is_group(&hosts, shm_address_to_ipv4(parse("10.0.0.255"))));
    CHECK(shm_address_overlaps(zeroed, parse("10.0.0.1")));
    CHECK(shm_address_overlaps(parse("10.0.0.1"), zeroed));
    CHECK(shm_address_overlaps(parse("10.0.0.1"), shm_node_address(0)));
    CHECK(!shm_address_overlaps(parse("10.0.0.1"), parse("10.0.0.2")));
}

TEST(endpoint, equality_covers_the_family_and_all_bytes)
{
    struct shm_address other = parse("10.0.0.1");
    CHECK(shm_address_equals(parse("10.0.0.1"), other));
    other.bytes[15] = 1;
    CHECK(!shm_address_equals(parse("10.0.0.1"), other));
    other.bytes[15] = 0;
    other.family = AF_INET6;
    CHECK(!shm_address_equals(parse("10.0.0.1"), other));
}

TEST(endpoint, names_and_routes_come_from_one_table)
{
    struct shm_hosts *hosts = calloc(1, sizeof(*hosts));
    REQUIRE(hosts != NULL);
    shm_hosts_init(hosts, 2);
    CHECK(shm_hosts_add(hosts, 0, "db-1") && shm_hosts_add(hosts, 2, "db-10"));
    const struct shm_host *own = shm_hosts_own(hosts);
    const struct shm_host *local = &hosts->host[0];
    CHECK(strcmp(shm_hosts_name(hosts, own), "db-10") == 0);
    CHECK(shm_address_equals(own->address, parse("10.0.0.3")));
    CHECK(shm_hosts_route(hosts, own->address) == own);
    CHECK(strcmp(shm_hosts_name(hosts, &hosts->host[1]), "db-1") == 0);
    CHECK(shm_hosts_route(hosts, parse("10.0.0.1")) == &hosts->host[1]);
    CHECK(shm_hosts_route(hosts, parse("10.0.0.2")) == NULL); /* node 1 runs no program */
    CHECK(local->node == 2 && shm_address_equals(local->address, parse("127.0.0.1")));
    CHECK(shm_hosts_route(hosts, parse("127.1.2.3")) == local);
    free(hosts);
}

TEST(endpoint, a_full_table_refuses_a_host)
{
    static const char *const names[] = {"a", "a-name-of-20-letters"};
    static const uint32_t counts[] = {SHM_HOSTS - 1, (SHM_HOST_NAMES - sizeof("localhost")) / 21};
    for (size_t i = 0; i < 2; i++) {
        struct shm_hosts *hosts = calloc(1, sizeof(*hosts));
        uint32_t added = 0;
        REQUIRE(hosts != NULL);
        shm_hosts_init(hosts, 0);
        while (shm_hosts_add(hosts, added, names[i])) {
            added++;
        }
        CHECK_EQUAL(added, counts[i]);
        free(hosts);
    }
}
