/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The port table of a node that runs programs. */
#include "sim/process/preload/net/ports.h"
#include "sim/process/shm/shm_neighbor.h"
#include "sim/process/shm/shm_socket.h"
#include "tests/unit/harness.h"

#include <sys/mman.h>

#define PORT      80
#define FIRST     32768
#define LAST      60999
#define SECOND_NS INT64_C(1000000000)

static struct shm *shm;

/* No node of these tests has a sibling. */
long neighbor_ask(struct shm_neighbor_request request)
{
    return request.op == NEIGHBOR_CLAIM;
}

static bool begin(void)
{
    shm = mmap(NULL, sizeof(*shm), PROT_READ | PROT_WRITE,
               MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (shm != MAP_FAILED) {
        sysctl_init(&shm->settings);
    }
    return shm != MAP_FAILED;
}

static void end(void)
{
    munmap(shm, sizeof(*shm));
}

static struct shm_socket *new_socket(uint32_t transport)
{
    struct shm_socket *socket = &shm->net.socket[shm_socket_new(shm, AF_INET, SOCK_STREAM)];
    socket->transport = transport;
    return socket;
}

static struct shm_socket *new_with(enum shm_socket_option option)
{
    struct shm_socket *socket = new_socket(IPPROTO_TCP);
    socket->options.value[option] = 1;
    return socket;
}

static bool binds(struct shm_socket *socket, uint32_t address, uint16_t port)
{
    return ports_bind(shm, socket, (struct shm_endpoint){shm_address_from_ipv4(address), port});
}

static bool connects(struct shm_socket *socket, uint16_t port)
{
    return ports_connect(shm, socket, shm_address_from_ipv4(SHM_NODES),
                         (struct shm_endpoint){shm_address_from_ipv4(SHM_NODES + 1), port});
}

/* Closes a connected socket first, and lets the peer follow. */
static void close_first(struct shm_socket *socket)
{
    const uint32_t index = (uint32_t)(socket - shm->net.socket);
    socket->tcp.closed_first = true;
    shm_ports_close(shm, index, shm->now_ns);
    shm_socket_free(shm, index);
}

/* Makes short connections until one fails, and returns their number. */
static uint32_t exhaust(uint16_t port)
{
    uint32_t count = 0;
    struct shm_socket *socket = new_socket(IPPROTO_TCP);
    for (; count <= SHM_PORTS && connects(socket, port); count++) {
        close_first(socket);
        socket = new_socket(IPPROTO_TCP);
    }
    return count;
}

TEST(ports, a_port_belongs_to_an_address_and_a_transport)
{
    REQUIRE(begin());
    struct shm_socket *first = new_socket(IPPROTO_TCP);
    struct shm_socket *second = new_socket(IPPROTO_TCP);
    CHECK(binds(first, SHM_NODES, PORT));
    CHECK(!binds(second, SHM_NODES, PORT) && !binds(second, INADDR_ANY, PORT));
    CHECK(!second->inet.is_port_bound && second->inet.own.port == 0);
    CHECK(binds(second, INADDR_LOOPBACK, PORT));
    CHECK(binds(new_socket(IPPROTO_UDP), INADDR_ANY, PORT));
    CHECK(!binds(new_socket(IPPROTO_UDP), SHM_NODES, PORT));
    first->state = SOCKET_CLOSED;
    CHECK(binds(new_socket(IPPROTO_TCP), SHM_NODES, PORT));
    end();
}

TEST(ports, reuse_of_an_address_ends_when_one_socket_listens)
{
    REQUIRE(begin());
    struct shm_socket *first = new_with(SOCKET_REUSE_ADDRESS);
    struct shm_socket *second = new_with(SOCKET_REUSE_ADDRESS);
    CHECK(binds(first, INADDR_ANY, PORT) && binds(second, INADDR_ANY, PORT));
    CHECK(!binds(new_socket(IPPROTO_TCP), INADDR_ANY, PORT));
    CHECK(ports_listen(shm, first));
    first->state = SOCKET_LISTENING;
    CHECK(!ports_listen(shm, second));
    end();
}

TEST(ports, listeners_share_a_port_if_all_allow_it)
{
    REQUIRE(begin());
    struct shm_socket *first = new_with(SOCKET_REUSE_PORT);
    struct shm_socket *second = new_with(SOCKET_REUSE_PORT);
    CHECK(binds(first, INADDR_ANY, PORT) && ports_listen(shm, first));
    first->state = SOCKET_LISTENING;
    CHECK(binds(second, INADDR_ANY, PORT) && ports_listen(shm, second));
    CHECK(!binds(new_with(SOCKET_REUSE_ADDRESS), INADDR_ANY, PORT));
    end();
}

TEST(ports, ephemeral_ports_skip_used_ones_and_wrap)
{
    REQUIRE(begin());
    struct shm_socket *automatic = new_socket(IPPROTO_TCP);
    struct shm_socket *client = new_socket(IPPROTO_TCP);
    shm->net.ports_chosen = LAST - FIRST;
    CHECK(binds(new_socket(IPPROTO_TCP), INADDR_LOOPBACK, FIRST));
    CHECK(binds(automatic, SHM_NODES, 0) && connects(client, PORT));
    CHECK_EQUAL(automatic->inet.own.port, 60999);
    CHECK_EQUAL(client->inet.own.port, FIRST + 1);
    CHECK(!binds(new_socket(IPPROTO_TCP), SHM_NODES, 60999));
    /* The socket stays idle, as after a connection that has failed. */
    CHECK(connects(automatic, PORT) && automatic->inet.own.port == 60999);
    CHECK(binds(new_socket(IPPROTO_TCP), SHM_NODES, 60999));
    end();
}

TEST(ports, time_wait_holds_a_tcp_port_for_a_minute)
{
    REQUIRE(begin());
    struct shm_socket *closed = new_with(SOCKET_REUSE_ADDRESS);
    struct shm_socket *reusing = new_with(SOCKET_REUSE_ADDRESS);
    CHECK(binds(closed, SHM_NODES, PORT));
    CHECK(connects(closed, PORT));
    close_first(closed);
    shm->now_ns = SHM_TIME_WAIT_NS - 1;
    CHECK(!binds(new_socket(IPPROTO_TCP), SHM_NODES, PORT));
    CHECK(binds(new_socket(IPPROTO_UDP), SHM_NODES, PORT));
    CHECK(binds(reusing, SHM_NODES, PORT));
    reusing->state = SOCKET_CLOSED;
    shm->now_ns++;
    CHECK(binds(new_socket(IPPROTO_TCP), SHM_NODES, PORT));
    end();
}

TEST(ports, each_peer_has_the_whole_range)
{
    REQUIRE(begin());
    CHECK_EQUAL(exhaust(PORT), LAST - FIRST + 1);
    CHECK_EQUAL(exhaust(PORT + 1), LAST - FIRST + 1);
    CHECK(!binds(new_socket(IPPROTO_TCP), INADDR_ANY, 0));
    CHECK(binds(new_socket(IPPROTO_TCP), INADDR_LOOPBACK, 0));
    shm->now_ns = SHM_TIME_WAIT_NS - 1;
    CHECK_EQUAL(exhaust(PORT), 0);
    shm->now_ns++;
    CHECK_EQUAL(exhaust(PORT), LAST - FIRST); /* without the bound port */
    CHECK_EQUAL(shm->ports.wait_count, LAST - FIRST);
    end();
}

TEST(ports, reuse_needs_its_setting_and_a_second)
{
    REQUIRE(begin());
    CHECK(sysctl_write(&shm->settings, SYSCTL_ROW_ip_local_port_range, "5000 5009"));
    CHECK_EQUAL(exhaust(PORT), 10);
    shm->now_ns = SECOND_NS + 1;
    CHECK_EQUAL(exhaust(PORT), 0);
    shm->settings.tcp_tw_reuse = 1;
    CHECK_EQUAL(exhaust(PORT), 10);
    shm->now_ns += SECOND_NS;
    CHECK_EQUAL(exhaust(PORT), 0);
    end();
}

TEST(ports, a_full_table_is_reported_unless_the_setting_limits_it)
{
    REQUIRE(begin());
    shm->settings.tcp_max_tw_buckets = 10;
    CHECK(exhaust(PORT) > SHM_PORTS && shm->ports.wait_count == 10 && !shm->lacks_files);
    shm->settings.tcp_max_tw_buckets = INT32_MAX;
    for (uint32_t port = 1; port <= SHM_TIME_WAITS / (LAST - FIRST) + 1; port++) {
        exhaust((uint16_t)port);
    }
    CHECK(shm->lacks_files);
    end();
}
