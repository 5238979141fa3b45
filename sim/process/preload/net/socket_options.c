/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * setsockopt(2) and getsockopt(2). syscalls_net.def classifies the options, and this file stores
 * them with the defaults and limits of Linux. */
#include "sim/process/preload/fs/system_sockets.h"
#include "sim/process/preload/net/raw.h"

#include <limits.h>
#include <net/if.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>

#define SEGMENT_SIZE   1448
#define BOOLEAN        0, 1, CLAMP_BOOLEAN
#define ANY            INT_MIN, INT_MAX, CLAMP_NONE
#define RANGE(lo, hi)  lo, hi, CLAMP_NONE
#define RETRY_S_MAX    120
#define CONGESTION_MAX 16 /* TCP_CA_NAME_MAX */

enum clamp {
    CLAMP_NONE, /* a value outside the range is invalid */
    CLAMP_BOOLEAN,
    CLAMP_BUFFER, /* doubled, and at least the minimum */
    CLAMP_RANGE,
    CLAMP_NEAREST, /* unlike CLAMP_RANGE, a negative value does not select the maximum */
    CLAMP_RETRIES, /* rounded up to the time of a retransmitted SYN */
    CLAMP_BYTE,    /* higher bits are discarded */
    CLAMP_DEFAULT, /* like CLAMP_NONE, but -1 selects the initial value */
};

/* The index of a row is that of its value in shm_socket_options. */
static const struct integer_option {
    int level;
    int name;
    int initial;
    int min;
    int max;
    enum clamp clamp;
} integers[] = {
    [SOCKET_REUSE_ADDRESS] = {SOL_SOCKET, SO_REUSEADDR, 0, BOOLEAN},
    [SOCKET_REUSE_PORT] = {SOL_SOCKET, SO_REUSEPORT, 0, BOOLEAN},
    [SOCKET_KEEPALIVE] = {SOL_SOCKET, SO_KEEPALIVE, 0, BOOLEAN},
    [SOCKET_KEEPALIVE_IDLE_S] = {SOL_TCP, TCP_KEEPIDLE, 0, RANGE(1, 32767)},
    [SOCKET_KEEPALIVE_INTERVAL_S] = {SOL_TCP, TCP_KEEPINTVL, 0, RANGE(1, 32767)},
    [SOCKET_KEEPALIVE_PROBES] = {SOL_TCP, TCP_KEEPCNT, 0, RANGE(1, 127)},
    [SOCKET_USER_TIMEOUT_MS] = {SOL_TCP, TCP_USER_TIMEOUT, 0, RANGE(0, INT_MAX)},
    [SOCKET_SYN_RETRIES] = {SOL_TCP, TCP_SYNCNT, 0, RANGE(1, 127)},
    [SOCKET_SEND_BUFFER] = {SOL_SOCKET, SO_SNDBUF, 0, 4608, INT_MAX, CLAMP_BUFFER},
    [SOCKET_RECEIVE_LOW_WATER] = {SOL_SOCKET, SO_RCVLOWAT, 1, 1, INT_MAX, CLAMP_RANGE},
    [SOCKET_PASS_CREDENTIALS] = {SOL_SOCKET, SO_PASSCRED, 0, BOOLEAN},
    [SOCKET_FREE_BIND] = {SOL_IP, IP_FREEBIND, 0, BOOLEAN},
    [SOCKET_BIND_NO_PORT] = {SOL_IP, IP_BIND_ADDRESS_NO_PORT, 0, BOOLEAN},
    [SOCKET_RECEIVE_BUFFER] = {SOL_SOCKET, SO_RCVBUF, 0, 2304, INT_MAX, CLAMP_BUFFER},
    [SOCKET_BROADCAST] = {SOL_SOCKET, SO_BROADCAST, 0, BOOLEAN},
    [SOCKET_TIMESTAMP_US] = {SOL_SOCKET, SO_TIMESTAMP, 0, BOOLEAN},
    [SOCKET_TIMESTAMP_NS] = {SOL_SOCKET, SO_TIMESTAMPNS, 0, BOOLEAN},
    [SOCKET_TOS] = {SOL_IP, IP_TOS, 0, 0, UINT8_MAX, CLAMP_BYTE},
    [SOCKET_TTL] = {SOL_IP, IP_TTL, 64, 1, UINT8_MAX, CLAMP_DEFAULT},
    [SOCKET_MTU_DISCOVERY] = {SOL_IP, IP_MTU_DISCOVER, IP_PMTUDISC_WANT,
                              RANGE(0, IP_PMTUDISC_OMIT)},
    [SOCKET_RECEIVE_ERRORS] = {SOL_IP, IP_RECVERR, 0, BOOLEAN},
    [SOCKET_RECEIVE_PACKET_INFO] = {SOL_IP, IP_PKTINFO, 0, BOOLEAN},
    [SOCKET_RECEIVE_TOS] = {SOL_IP, IP_RECVTOS, 0, BOOLEAN},
    [SOCKET_RECEIVE_TTL] = {SOL_IP, IP_RECVTTL, 0, BOOLEAN},
    [SOCKET_RECEIVE_DESTINATION] = {SOL_IP, IP_RECVORIGDSTADDR, 0, BOOLEAN},
    [SOCKET_MULTICAST_ALL] = {SOL_IP, IP_MULTICAST_ALL, 1, RANGE(0, 1)},
    [SOCKET_MULTICAST_LOOP] = {SOL_IP, IP_MULTICAST_LOOP, 1, BOOLEAN},
    [SOCKET_MULTICAST_TTL] = {SOL_IP, IP_MULTICAST_TTL, 1, 0, UINT8_MAX, CLAMP_DEFAULT},
    [SOCKET_DEVICE] = {SOL_SOCKET, SO_BINDTOIFINDEX, 0, RANGE(0, INTERFACE_ETHERNET)},
    [SOCKET_REPORTS_UNREAD] = {SOL_TCP, TCP_INQ, 0, RANGE(0, 1)},
    [SOCKET_SEGMENT_SIZE] = {SOL_TCP, TCP_MAXSEG, SEGMENT_SIZE, RANGE(0, 32767)},
    [SOCKET_NO_DELAY] = {SOL_TCP, TCP_NODELAY, 0, BOOLEAN},
    [SOCKET_CORK] = {SOL_TCP, TCP_CORK, 0, BOOLEAN},
    [SOCKET_QUICK_ACK] = {SOL_TCP, TCP_QUICKACK, 1, BOOLEAN},
    [SOCKET_DEFER_ACCEPT_S] = {SOL_TCP, TCP_DEFER_ACCEPT, 0, 0, INT_MAX, CLAMP_RETRIES},
    [SOCKET_FIN_TIMEOUT_S] = {SOL_TCP, TCP_LINGER2, 0, -1, RETRY_S_MAX, CLAMP_NEAREST},
    [SOCKET_UNSENT_LOW_WATER] = {SOL_TCP, TCP_NOTSENT_LOWAT, 0, ANY},
    [SOCKET_PACING_RATE] = {SOL_SOCKET, SO_MAX_PACING_RATE, -1, ANY},
    [SOCKET_WINDOW_CLAMP] = {SOL_TCP, TCP_WINDOW_CLAMP, 0, ANY},
    [SOCKET_LINEAR_TIMEOUTS] = {SOL_TCP, TCP_THIN_LINEAR_TIMEOUTS, 0, RANGE(0, 1)},
    [SOCKET_IPV6_ONLY] = {SOL_IPV6, IPV6_V6ONLY, 0, BOOLEAN},
    [SOCKET_IPV6_CLASS] = {SOL_IPV6, IPV6_TCLASS, 0, 0, UINT8_MAX, CLAMP_DEFAULT},
    [SOCKET_IPV6_HOPS] = {SOL_IPV6, IPV6_UNICAST_HOPS, 64, 0, UINT8_MAX, CLAMP_DEFAULT},
    [SOCKET_IPV6_MTU_DISCOVERY] = {SOL_IPV6, IPV6_MTU_DISCOVER, IPV6_PMTUDISC_WANT,
                                   RANGE(0, IPV6_PMTUDISC_OMIT)},
    [SOCKET_IPV6_DONT_FRAGMENT] = {SOL_IPV6, IPV6_DONTFRAG, 0, BOOLEAN},
    [SOCKET_IPV6_RECEIVE_ERRORS] = {SOL_IPV6, IPV6_RECVERR, 0, BOOLEAN},
    [SOCKET_IPV6_RECEIVE_PACKET_INFO] = {SOL_IPV6, IPV6_RECVPKTINFO, 0, BOOLEAN},
    [SOCKET_IPV6_RECEIVE_CLASS] = {SOL_IPV6, IPV6_RECVTCLASS, 0, BOOLEAN},
    [SOCKET_IPV6_RECEIVE_HOPS] = {SOL_IPV6, IPV6_RECVHOPLIMIT, 0, BOOLEAN},
    [SOCKET_IPV6_RECEIVE_DESTINATION] = {SOL_IPV6, IPV6_RECVORIGDSTADDR, 0, BOOLEAN},
    [SOCKET_IPV6_MULTICAST_ALL] = {SOL_IPV6, IPV6_MULTICAST_ALL, 1, BOOLEAN},
    [SOCKET_IPV6_MULTICAST_LOOP] = {SOL_IPV6, IPV6_MULTICAST_LOOP, 1, RANGE(0, 1)},
    [SOCKET_IPV6_MULTICAST_HOPS] = {SOL_IPV6, IPV6_MULTICAST_HOPS, 1, 0, UINT8_MAX, CLAMP_DEFAULT},
    [SOCKET_IPV6_MULTICAST_INTERFACE] = {SOL_IPV6, IPV6_MULTICAST_IF, 0,
                                         RANGE(0, INTERFACE_ETHERNET)},
    {SOL_IPV6, IPV6_AUTOFLOWLABEL, 1, BOOLEAN},
    {SOL_IPV6, IPV6_RECVPATHMTU, 0, BOOLEAN},
    {SOL_IPV6, IPV6_MINHOPCOUNT, 0, RANGE(0, UINT8_MAX)},
    {SOL_SOCKET, SO_DEBUG, 0, BOOLEAN},
    {SOL_SOCKET, SO_DONTROUTE, 0, BOOLEAN},
    {SOL_SOCKET, SO_OOBINLINE, 0, BOOLEAN},
    {SOL_SOCKET, SO_NO_CHECK, 0, BOOLEAN},
    {SOL_SOCKET, SO_PRIORITY, 0, ANY},
    {SOL_SOCKET, SO_MARK, 0, ANY},
    {SOL_SOCKET, SO_BUSY_POLL, 0, RANGE(0, INT_MAX)},
    {SOL_SOCKET, SO_INCOMING_CPU, -1, ANY},
    {SOL_SOCKET, SO_PASSSEC, 0, BOOLEAN},
    {SOL_TCP, TCP_FASTOPEN, 0, RANGE(0, INT_MAX)},
    {SOL_TCP, TCP_FASTOPEN_CONNECT, 0, RANGE(0, 1)},
    {SOL_IP, IP_MINTTL, 0, RANGE(0, 255)},
};
#define INTEGER_COUNT (sizeof(integers) / sizeof(integers[0]))
static_assert(INTEGER_COUNT <= SOCKET_OPTIONS, "every option has a value");

void socket_options_init(struct shm_socket *socket)
{
    for (size_t i = 0; i < INTEGER_COUNT; i++) {
        socket->options.value[i] = integers[i].initial;
    }
    socket->options.value[SOCKET_MULTICAST_ALL] = socket->family != AF_INET6;
    const struct sysctls *settings = &shm->settings;
    socket->options.value[SOCKET_IPV6_ONLY] =
        socket->family == AF_INET6 && settings->bindv6only != 0;
    socket->options.value[SOCKET_SEND_BUFFER] =
        shm_is_tcp(socket) ? settings->tcp_wmem[SYSCTL_SIZE_INITIAL] : settings->wmem_default;
    socket->options.value[SOCKET_RECEIVE_BUFFER] =
        shm_is_tcp(socket) ? settings->tcp_rmem[SYSCTL_SIZE_INITIAL] : settings->rmem_default;
}

/* INTEGER_COUNT: the option is not a stored integer. */
static size_t find_integer(int level, int name)
{
    size_t i = 0;
    if (level == SOL_IPV6 && name == IPV6_FREEBIND) {
        return SOCKET_FREE_BIND;
    }
    while (i < INTEGER_COUNT && (integers[i].level != level || integers[i].name != name)) {
        i++;
    }
    return i;
}

/* Returns 0 if the option exists for this socket, else -errno. */
static long check_option(const struct shm_socket *socket, int level, int name)
{
    if (level == SOL_SOCKET) {
        return flag_check(FLAGS_SOCKET_OPTION, name);
    }
    if (socket->family == AF_UNIX) {
        return -EOPNOTSUPP;
    }
    if (shm_is_udp(socket) && level == SOL_UDP) {
        return flag_check(FLAGS_UDP_OPTION, name);
    }
    if (socket->family == AF_INET6 && level == SOL_IPV6) {
        return flag_check(FLAGS_IPV6_OPTION, name);
    }
    if (level != SOL_IP && (level != SOL_TCP || !shm_is_tcp(socket))) {
        return socket->family == AF_INET && shm->call == SYS_getsockopt ? -EOPNOTSUPP
                                                                        : -ENOPROTOOPT;
    }
    return flag_check(level == SOL_TCP ? FLAGS_TCP_OPTION : FLAGS_IP_OPTION, name);
}

static int64_t *timeout_of(struct shm_socket *socket, int name)
{
    if (name == SO_RCVTIMEO || name == SO_RCVTIMEO_NEW) {
        return &socket->options.receive_timeout_ns;
    }
    return name == SO_SNDTIMEO || name == SO_SNDTIMEO_NEW ? &socket->options.send_timeout_ns : NULL;
}

/* ---------------------------------------------------------------------------------- setsockopt */

/* Returns 0 if this socket permits a change of the option, else -errno. */
static long check_change(const struct shm_socket *socket, size_t index, int value)
{
    if (index == SOCKET_IPV6_ONLY && (socket->inet.is_port_bound || socket->state != SOCKET_IDLE)) {
        return -EINVAL;
    }
    if ((index == SOCKET_IPV6_MULTICAST_HOPS || index == SOCKET_IPV6_MULTICAST_INTERFACE) &&
        shm_is_tcp(socket)) {
        return -ENOPROTOOPT;
    }
    return index == SOCKET_IPV6_MULTICAST_INTERFACE && (uint32_t)value > INTERFACE_ETHERNET
               ? -ENODEV
               : 0;
}

static void apply_change(struct shm_socket *socket, size_t index)
{
    const struct integer_option *option = &integers[index];
    if (shm_is_tcp(socket) && index >= SOCKET_KEEPALIVE && index <= SOCKET_SYN_RETRIES) {
        tcp_options_changed(socket);
    } else if (index == SOCKET_SEND_BUFFER || index == SOCKET_RECEIVE_LOW_WATER) {
        shm_notify(shm, socket->description, SHM_ALL_EVENTS);
    } else if (index == SOCKET_IPV6_ONLY && !socket->inet.is_address_bound) {
        socket->inet.own.address = inet_wildcard(socket);
    } else if (index == SOCKET_UNSENT_LOW_WATER) {
        tcp_buffers_changed(socket);
    } else if (shm_is_tcp(socket) && socket->options.value[index] > 1) {
        if (option->level == SOL_IP && option->name == IP_MINTTL) { /* segments have no TTL */
            outbox_refuse(REFUSAL_IGNORED_OPTION, "IP_MINTTL", 0);
        } else if (option->level == SOL_IPV6 && option->name == IPV6_MINHOPCOUNT) {
            outbox_refuse(REFUSAL_IGNORED_OPTION, "IPV6_MINHOPCOUNT", 0);
        }
    }
}

/* These options of TCP act whenever they are set, even to the value that they have. */
static void apply_to_connection(struct shm_socket *socket, size_t index)
{
    const bool is_on = socket->options.value[index] != 0;
    if (index == SOCKET_SEND_BUFFER || index == SOCKET_RECEIVE_BUFFER) {
        socket->options.fixes_send_buffer |= index == SOCKET_SEND_BUFFER;
        socket->options.fixes_receive_buffer |= index == SOCKET_RECEIVE_BUFFER;
        tcp_buffers_changed(socket);
    } else if ((index == SOCKET_NO_DELAY && is_on) || (index == SOCKET_CORK && !is_on)) {
        tcp_push_pending(socket);
    } else if (index == SOCKET_QUICK_ACK && is_on) {
        tcp_acknowledge(socket);
    }
}

static int buffer_size(size_t index, int wanted)
{
    const int most = index == SOCKET_SEND_BUFFER ? shm->settings.wmem_max : shm->settings.rmem_max;
    const int size = wanted < 0 || wanted > most ? most : wanted;
    return 2 * (size < INT_MAX / 2 ? size : INT_MAX / 2);
}

static int retry_time_s(int wanted_s)
{
    int time_s = 0;
    for (int retries = 0; retries < UINT8_MAX && time_s < wanted_s; retries++) {
        time_s += time_s < RETRY_S_MAX ? time_s + 1 : RETRY_S_MAX;
    }
    return time_s;
}

static long set_integer(struct shm_socket *socket, size_t index, int value)
{
    const struct integer_option *option = &integers[index];
    const long error = check_change(socket, index, value);
    if (error != 0) {
        return error;
    }
    switch (option->clamp) {
    case CLAMP_DEFAULT:
    case CLAMP_NONE:
        value = option->clamp == CLAMP_DEFAULT && value == -1 ? option->initial : value;
        if (value < option->min || value > option->max) {
            return -EINVAL;
        }
        break;
    case CLAMP_BYTE:
        value &= option->max;
        break;
    case CLAMP_BOOLEAN:
        value = value != 0;
        break;
    case CLAMP_BUFFER:
        value = buffer_size(index, value);
        value = value < option->min ? option->min : value;
        break;
    case CLAMP_NEAREST:
        value = value < option->min ? option->min : value > option->max ? option->max : value;
        break;
    case CLAMP_RETRIES:
        value = retry_time_s(value);
        break;
    case CLAMP_RANGE:
        value = value < 0 ? option->max : value < option->min ? option->min : value;
        break;
    }
    SHM_ASSERT(value >= option->min);
    const bool changes = socket->options.value[index] != value;
    if (index == SOCKET_TIMESTAMP_US ||
        index == SOCKET_TIMESTAMP_NS) { /* they exclude each other */
        socket->options.value[SOCKET_TIMESTAMP_US] = socket->options.value[SOCKET_TIMESTAMP_NS] = 0;
    }
    socket->options.value[index] = value;
    if ((index == SOCKET_RECEIVE_ERRORS || index == SOCKET_IPV6_RECEIVE_ERRORS) && value == 0 &&
        shm_is_udp(socket)) {
        udp_discard_errors(socket);
    }
    if (changes) {
        apply_change(socket, index);
    }
    if (shm_is_tcp(socket)) {
        apply_to_connection(socket, index);
    }
    return 0;
}

/* A negative timeout makes calls fail immediately. */
static long set_timeout(int64_t *timeout_ns, const void *data, size_t size)
{
    struct timeval time;
    if (size < sizeof(time)) {
        return -EINVAL;
    }
    memcpy(&time, data, sizeof(time));
    if (time.tv_usec < 0 || time.tv_usec >= NS_PER_S / NS_PER_US) {
        return -EDOM;
    }
    const struct timespec exact = {time.tv_sec, time.tv_usec * NS_PER_US};
    *timeout_ns = time.tv_sec < 0 ? -1 : time_add(0, &exact);
    *timeout_ns = *timeout_ns == SHM_NEVER ? 0 : *timeout_ns;
    SHM_ASSERT(*timeout_ns >= -1);
    return 0;
}

static long set_linger(struct shm_socket *socket, const void *data, size_t size)
{
    struct linger linger;
    if (size < sizeof(linger)) {
        return -EINVAL;
    }
    memcpy(&linger, data, sizeof(linger));
    socket->options.lingers = linger.l_onoff != 0;
    socket->options.linger_s = linger.l_onoff != 0 ? linger.l_linger : socket->options.linger_s;
    return 0;
}

/* An empty name removes the binding. */
static long set_device(struct shm_socket *socket, const void *data, size_t size)
{
    char name[IFNAMSIZ] = "";
    if (size > 0 && data == NULL) {
        return -EFAULT;
    }
    if (size > 0) {
        memcpy(name, data, size < sizeof(name) ? size : sizeof(name) - 1);
    }
    if (name[0] != '\0' && interface_find(name) == INTERFACE_NONE) {
        return -ENODEV;
    }
    socket->options.value[SOCKET_DEVICE] = (int32_t)interface_find(name);
    return 0;
}

/* The options that only netlink, raw and packet sockets have. FD_UNHANDLED: it is another one. */
static long set_own_option(struct shm_socket *socket, int level, int name, struct iovec value)
{
    if (socket->family == AF_NETLINK && level == SOL_NETLINK) {
        return netlink_set_option(socket, name, value);
    }
    return socket->family == AF_PACKET || (shm_has_datagrams(socket) && !shm_is_udp(socket))
               ? raw_set_option(socket, level, name, value)
               : FD_UNHANDLED;
}

static long set_congestion(struct shm_socket *socket, const char *data, size_t size)
{
    char name[CONGESTION_MAX] = "";
    if (size == 0) {
        return -EINVAL;
    }
    memcpy(name, data, strnlen(data, size < sizeof(name) ? size : sizeof(name) - 1));
    socket->options.has_other_congestion = strcmp(name, "cubic") != 0;
    return socket->options.has_other_congestion
               ? outbox_refuse(REFUSAL_NO_EFFECT, "TCP_CONGESTION", 0)
               : 0;
}

/* The rate may have 64 bits. One that needs them, over 34 Gbit/s, counts as no limit. */
static int read_pacing_rate(const void *data)
{
    uint64_t rate = 0;
    memcpy(&rate, data, sizeof(rate));
    return rate < UINT32_MAX ? (int)(uint32_t)rate : -1;
}

long sys_setsockopt(const long *arg)
{
    const int level = (int)arg[1];
    const int name = (int)arg[2];
    const void *data = POINTER(const void, arg[3]);
    const size_t size = (uint32_t)arg[4];
    int value = 0;
    long error = 0;
    struct shm_socket *socket = socket_get(arg[0], &error);
    if (socket == NULL) {
        return error;
    }
    const struct iovec given = {POINTER(void, arg[3]), size};
    error = (int)arg[4] < 0 ? -EINVAL : set_own_option(socket, level, name, given);
    if (error != FD_UNHANDLED) {
        return error;
    }
    error = check_option(socket, level, name);
    if (error != 0) {
        return error;
    }
    if (level == SOL_TCP && name == TCP_CONGESTION) {
        return set_congestion(socket, data, size);
    }
    if (udp_has_option(level, name)) {
        return udp_set_option(socket, level, name, given);
    }
    if (level == SOL_SOCKET && name == SO_BINDTODEVICE) {
        return set_device(socket, data, size);
    }
    if (level == SOL_IP && name == IP_OPTIONS) {
        return size == 0 ? 0 : outbox_refuse(REFUSAL_IGNORED_OPTION, "IP_OPTIONS", 0);
    }
    if (size < (level == SOL_IP ? 1 : sizeof(value)) || data == NULL) {
        return size < sizeof(value) ? -EINVAL : -EFAULT;
    }
    if (level == SOL_SOCKET && timeout_of(socket, name) != NULL) {
        return set_timeout(timeout_of(socket, name), data, size);
    }
    if (level == SOL_SOCKET && name == SO_LINGER) {
        return set_linger(socket, data, size);
    }
    if (level == SOL_SOCKET && (name == SO_SNDBUFFORCE || name == SO_RCVBUFFORCE)) {
        return -EPERM;
    }
    const size_t index = find_integer(level, name);
    memcpy(&value, data, size < sizeof(value) ? 1 : sizeof(value));
    if (index == SOCKET_PACING_RATE && size >= sizeof(uint64_t)) {
        value = read_pacing_rate(data);
    }
    return index < INTEGER_COUNT ? set_integer(socket, index, value) : -ENOPROTOOPT;
}

/* ---------------------------------------------------------------------------------- getsockopt */

union option_value {
    int integer;
    struct timeval time;
    struct linger linger;
    struct ucred credentials;
    struct tcp_info info;
    char text[CONGESTION_MAX];
};

static struct tcp_info info_of(const struct shm_socket *socket)
{
    const bool listens = socket->state == SOCKET_LISTENING;
    struct tcp_info info;
    memset(&info, 0, sizeof(info));
    info.tcpi_state = system_tcp_state(socket);
    info.tcpi_snd_mss = info.tcpi_rcv_mss = info.tcpi_advmss = SEGMENT_SIZE;
    info.tcpi_unacked = listens ? socket->backlog_count : 0;
    info.tcpi_sacked = listens ? socket->backlog_max : 0;
    if (socket->state == SOCKET_OPEN && !socket->tcp.is_local) {
        tcp_buffers_changed(socket);
        const uint32_t bytes = socket->tcp.unacknowledged - socket->tcp.unsent;
        info.tcpi_unacked = (bytes + SEGMENT_SIZE - 1) / SEGMENT_SIZE;
    }
    if (!listens && info.tcpi_unacked > 0) {
        outbox_refuse(REFUSAL_NO_EFFECT, "the retransmissions and times of TCP_INFO", 0);
    }
    return info;
}

/* The functions below return the size of the value, or -errno. */
static long get_device(const struct shm_socket *socket, char *name)
{
    const enum shm_interface device = (enum shm_interface)socket->options.value[SOCKET_DEVICE];
    return device == INTERFACE_NONE ? 0 : stpcpy(name, interface_name(device)) + 1 - name;
}

static long get_socket_level(struct shm_socket *socket, int name, union option_value *value)
{
    const int64_t *timeout_ns = timeout_of(socket, name);
    if (timeout_ns != NULL) {
        const int64_t ns = *timeout_ns > 0 ? *timeout_ns : 0;
        value->time = (struct timeval){ns / NS_PER_S, ns % NS_PER_S / NS_PER_US};
        return sizeof(value->time);
    }
    switch (name) {
    case SO_LINGER:
        value->linger = (struct linger){socket->options.lingers, socket->options.linger_s};
        return sizeof(value->linger);
    case SO_PEERCRED:
        value->credentials = socket->family == AF_UNIX ? unix_peer_credentials(socket)
                                                       : (struct ucred){0, (uid_t)-1, (gid_t)-1};
        return sizeof(value->credentials);
    case SO_BINDTODEVICE:
        return get_device(socket, value->text);
    case SO_ERROR:
        value->integer = (int)-socket_take_error(socket);
        break;
    case SO_TYPE:
        value->integer = (int)socket->type;
        break;
    case SO_DOMAIN:
        value->integer = (int)socket->family;
        break;
    case SO_PROTOCOL:
        value->integer = (int)socket->transport;
        break;
    case SO_ACCEPTCONN:
        value->integer = socket->state == SOCKET_LISTENING;
        break;
    case SO_SNDLOWAT:
        value->integer = 1;
        break;
    case SO_INCOMING_NAPI_ID:
        value->integer = 0;
        break;
    default:
        return -ENOPROTOOPT;
    }
    return sizeof(value->integer);
}

static long get_value(struct shm_socket *socket, const long *arg, union option_value *value)
{
    const int level = (int)arg[1];
    const int name = (int)arg[2];
    const size_t index = find_integer(level, name);
    const long own =
        socket->type == SOCK_RAW ? raw_get_option(socket, level, name, value) : FD_UNHANDLED;
    const long error = own != FD_UNHANDLED ? own : check_option(socket, level, name);
    if (error != 0) {
        return error;
    }
    if (index < INTEGER_COUNT) {
        value->integer = shm_effective_options(shm, socket).value[index];
        if (index == SOCKET_FIN_TIMEOUT_S && value->integer == 0) {
            value->integer = shm->settings.tcp_fin_timeout;
        }
        return sizeof(value->integer);
    }
    if (level == SOL_SOCKET) {
        return get_socket_level(socket, name, value);
    }
    if (udp_has_option(level, name)) {
        return udp_get_option(socket, level, name, &value->integer);
    }
    if (level == SOL_TCP && name == TCP_INFO) {
        value->info = info_of(socket);
        return sizeof(value->info);
    }
    if (level == SOL_TCP && name == TCP_CONGESTION) {
        memcpy(value->text, (char[CONGESTION_MAX]){"cubic"}, CONGESTION_MAX);
        return CONGESTION_MAX;
    }
    return level == SOL_IP && name == IP_OPTIONS ? 0 : -ENOPROTOOPT;
}

long sys_getsockopt(const long *arg)
{
    socklen_t *room = POINTER(socklen_t, arg[4]);
    union option_value value;
    long error = -EFAULT;
    struct shm_socket *socket = socket_get(arg[0], &error);
    if (socket == NULL || room == NULL) {
        return error;
    }
    const long size = (int)*room < 0 ? -EINVAL : get_value(socket, arg, &value);
    if (size < 0) {
        return size;
    }
    SHM_ASSERT((size_t)size <= sizeof(value));
    *room = *room < size ? *room : (socklen_t)size;
    if (*room > 0 && arg[3] == 0) {
        return -EFAULT;
    }
    if (*room > 0) {
        memcpy(POINTER(void, arg[3]), &value, *room);
    }
    return 0;
}
