/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The port table of a node that runs programs. */
#include "sim/process/preload/net/ports.h"
#include "sim/process/shm/shm_socket.h"
#include "tests/unit/harness.h"

#include <sys/mman.h>

#define PORT 80

static struct shm *shm;

static bool begin(void)
{
    shm = mmap(NULL, sizeof(*shm), PROT_READ | PROT_WRITE,
               MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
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
    shm->net.ports_chosen = PORTS_COUNT - 1;
    CHECK(binds(new_socket(IPPROTO_TCP), INADDR_LOOPBACK, PORTS_FIRST));
    CHECK(binds(automatic, SHM_NODES, 0) && ports_connect(shm, client));
    CHECK_EQUAL(automatic->inet.own.port, 60999);
    CHECK_EQUAL(client->inet.own.port, PORTS_FIRST + 1);
    CHECK(!binds(new_socket(IPPROTO_TCP), SHM_NODES, 60999));
    /* The socket stays idle, as after a connection that has failed. */
    CHECK(ports_connect(shm, automatic) && automatic->inet.own.port == 60999);
    CHECK(binds(new_socket(IPPROTO_TCP), SHM_NODES, 60999));
    end();
}

TEST(ports, time_wait_holds_a_tcp_port_for_a_minute)
{
    REQUIRE(begin());
    struct shm_socket *closed = new_with(SOCKET_REUSE_ADDRESS);
    struct shm_socket *reusing = new_with(SOCKET_REUSE_ADDRESS);
    CHECK(binds(closed, SHM_NODES, PORT));
    closed->state = SOCKET_OPEN;
    ports_close(shm, closed);
    closed->state = SOCKET_CLOSED;
    shm->now_ns = SHM_TIME_WAIT_NS - 1;
    CHECK(!binds(new_socket(IPPROTO_TCP), SHM_NODES, PORT));
    CHECK(binds(new_socket(IPPROTO_UDP), SHM_NODES, PORT));
    CHECK(binds(reusing, SHM_NODES, PORT));
    reusing->state = SOCKET_CLOSED;
    shm->now_ns++;
    CHECK(binds(new_socket(IPPROTO_TCP), SHM_NODES, PORT));
    end();
}

TEST(ports, only_a_connection_takes_an_ephemeral_port_in_time_wait)
{
    REQUIRE(begin());
    for (uint32_t i = 0; i < PORTS_COUNT; i++) {
        shm->net.time_wait[PORTS_FIRST + i].until_ns = 1;
    }
    struct shm_socket *socket = new_socket(IPPROTO_TCP);
    CHECK(!binds(socket, INADDR_ANY, 0) && !ports_listen(shm, socket));
    CHECK(ports_connect(shm, socket));
    CHECK_EQUAL(socket->inet.own.port, PORTS_FIRST);
    end();
}
