/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/preload/fs/system_counters.h"

#include "sim/process/preload/core/sizes.h"
#include "sim/process/preload/core/sysinfo.h"
#include "sim/process/preload/fs/system_sockets.h"

#include <fcntl.h>
#include <netinet/tcp.h>
#include <unistd.h>

#define SECTOR_BYTES 512
#define NS_PER_MILLI 1000000
#define FLAGS_DIGITS 11 /* octal ones in 32 bits */

/* ---------------------------------------------------------------------------------------- disk */

static struct fs_device_counts device_counts(void)
{
    struct fs_device_counts counts = {0};
    if (file_call(&(struct fs_call){.op = FS_DEVICE_COUNTS}) == 0) {
        memcpy(&counts, file_data(), sizeof(counts));
    }
    return counts;
}

/* The fields of Linux's Documentation/block/stat.rst. A sync is a write and a flush. */
void system_write_block_stat(struct system_text *text)
{
    const struct fs_device_counts counts = device_counts();
    const struct fs_device_count *reads = &counts.reads;
    const struct fs_device_count *syncs = &counts.syncs;
    PUT(text, "% 0 % % ", reads->requests, reads->bytes / SECTOR_BYTES,
        reads->wait_ns / NS_PER_MILLI);
    PUT(text, "% 0 % % ", syncs->requests, syncs->bytes / SECTOR_BYTES,
        syncs->wait_ns / NS_PER_MILLI);
    PUT(text, "0 % % 0 0 0 0 % %\n", counts.busy_ns / NS_PER_MILLI,
        (reads->wait_ns + syncs->wait_ns) / NS_PER_MILLI, syncs->requests,
        syncs->wait_ns / NS_PER_MILLI);
}

void system_write_diskstats(struct system_text *text)
{
    system_put(text, "   8       0 sda ");
    system_write_block_stat(text);
    system_put(text, "   8       1 sda1 ");
    system_write_block_stat(text);
}

void system_write_vmstat(struct system_text *text)
{
    const struct fs_device_counts counts = device_counts();
    PUT(text,
        "nr_free_pages %\nnr_dirty 0\nnr_writeback 0\npgpgin %\npgpgout %\npswpin 0\npswpout 0\n"
        "pgfault 0\npgmajfault 0\n",
        sizes_free_kib() * 1024 / SHM_PAGE, counts.reads.bytes / 1024, counts.syncs.bytes / 1024);
}

/* ----------------------------------------------------------------------------------- processes */

void system_write_io(struct system_text *text)
{
    const struct shm_io_counters *io = &shm->process[text->process].io;
    PUT(text,
        "rchar: %\nwchar: %\nsyscr: %\nsyscw: %\nread_bytes: 0\nwrite_bytes: %\n"
        "cancelled_write_bytes: 0\n",
        io->read.bytes, io->written.bytes, io->read.items, io->written.items, io->disk_bytes);
}

void system_write_file_count(struct system_text *text)
{
    int64_t count = 0;
    for (uint32_t i = 1; i <= shm->net.fd.description_end; i++) {
        count += shm->net.fd.description[i].kind != FD_FREE;
    }
    PUT(text, "%\t0\t%\n", count, SHM_DESCRIPTIONS);
}

/* A descriptor without a description is a read-only file of the host. */
void system_write_fdinfo(struct system_text *text)
{
    const struct shm_descriptor descriptor = shm->net.fd.descriptor[text->process][text->number];
    const struct shm_description *description = &shm->net.fd.description[descriptor.description];
    const uint32_t flags = description->flags | (descriptor.is_cloexec != 0 ? O_CLOEXEC : 0);
    long position = description->kind == FD_SYSTEM ? description->offset : 0;
    if (description->kind == FD_DISK) {
        position = file_call(
            &(struct fs_call){.op = FS_SEEK, .file = description->object, .flags = SEEK_CUR});
    } else if (descriptor.description == 0 && text->process == process_self()) {
        position = REAL(SYS_lseek, text->number, 0, SEEK_CUR);
    }
    PUT(text, "pos:\t%\nflags:\t0", position > 0 ? position : 0);
    for (int digit = FLAGS_DIGITS - 1; digit >= 0; digit--) {
        if (flags >> 3 * digit != 0) {
            PUT(text, "%", flags >> 3 * digit & 7);
        }
    }
    system_put(text, "\nmnt_id:\t1\n");
}

/* ------------------------------------------------------------------------------------- network */

static void put_interface(struct system_text *text, const char *name, struct shm_count in,
                          struct shm_count out)
{
    system_put(text, name);
    PUT(text, ": % % 0 0 0 0 0 0 % % 0 0 0 0 0 0\n", in.bytes, in.items, out.bytes, out.items);
}

void system_write_interfaces(struct system_text *text)
{
    const struct shm_net_counters *counters = &shm->net.counters;
    system_put(text,
               "Inter-|   Receive                                                |  Transmit\n"
               " face |bytes    packets errs drop fifo frame compressed multicast|"
               "bytes    packets errs drop fifo colls carrier compressed\n");
    put_interface(text, "    lo", counters->in.loopback, counters->out.loopback);
    put_interface(text, "  eth0", counters->in.ethernet, counters->out.ethernet);
}

/* Readers find these counters by name, so those that squall does not keep are left out. */
void system_write_netstat(struct system_text *text)
{
    const struct shm_traffic *in = &shm->net.counters.in;
    const struct shm_traffic *out = &shm->net.counters.out;
    const int64_t overflows = shm->net.counters.listen_overflows;
    PUT(text, "TcpExt: ListenOverflows ListenDrops\nTcpExt: % %\n", overflows, overflows);
    PUT(text, "IpExt: InOctets OutOctets\nIpExt: % %\n", in->loopback.bytes + in->ethernet.bytes,
        out->loopback.bytes + out->ethernet.bytes);
}

struct socket_census {
    int64_t all;
    int64_t tcp; /* of the family, like the next two */
    int64_t udp;
    int64_t raw;
    int64_t tcp_total;   /* of both families, like the next one */
    int64_t established; /* or in CLOSE_WAIT */
};

static struct socket_census count_sockets(uint32_t family)
{
    struct socket_census census = {0};
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        const struct shm_socket *socket = &shm->net.socket[i];
        if (socket->state == SOCKET_FREE || socket->state == SOCKET_CLOSED || socket->family == 0) {
            continue;
        }
        const uint8_t state = shm_is_tcp(socket) ? system_tcp_state(socket) : TCP_CLOSE;
        census.all++;
        census.tcp += socket->family == family && state != TCP_CLOSE;
        census.udp += socket->family == family && shm_is_udp(socket) && socket->inet.own.port != 0;
        census.raw += socket->family == family && socket->type == SOCK_RAW;
        census.tcp_total += shm_is_tcp(socket);
        census.established += state == TCP_ESTABLISHED || state == TCP_CLOSE_WAIT;
    }
    return census;
}

void system_write_snmp(struct system_text *text)
{
    const struct shm_net_counters *counters = &shm->net.counters;
    const int64_t received = counters->in.segments + counters->in.datagrams;
    PUT(text,
        "Ip: Forwarding DefaultTTL InReceives InHdrErrors InAddrErrors ForwDatagrams "
        "InUnknownProtos InDiscards InDelivers OutRequests OutDiscards OutNoRoutes ReasmTimeout "
        "ReasmReqds ReasmOKs ReasmFails FragOKs FragFails FragCreates\n"
        "Ip: 2 64 % 0 0 0 0 0 % % 0 0 0 0 0 0 0 0 0\n",
        received, received, counters->out.segments + counters->out.datagrams);
    PUT(text,
        "Tcp: RtoAlgorithm RtoMin RtoMax MaxConn ActiveOpens PassiveOpens AttemptFails EstabResets "
        "CurrEstab InSegs OutSegs RetransSegs InErrs OutRsts InCsumErrors\n"
        "Tcp: 1 200 120000 -1 % % 0 0 % % % % 0 0 0\n",
        counters->connects, counters->accepts, count_sockets(AF_INET).established,
        counters->in.segments, counters->out.segments, counters->retransmissions);
    PUT(text,
        "Udp: InDatagrams NoPorts InErrors OutDatagrams RcvbufErrors SndbufErrors InCsumErrors "
        "IgnoredMulti MemErrors\nUdp: % 0 % % % 0 0 0 0\n",
        counters->in.datagrams, counters->udp_drops, counters->out.datagrams, counters->udp_drops);
}

void system_write_sockstat(struct system_text *text)
{
    const struct socket_census census = count_sockets(AF_INET);
    shm_ports_expire(&shm->ports, shm->now_ns);
    PUT(text,
        "sockets: used %\nTCP: inuse % orphan 0 tw % alloc % mem 0\nUDP: inuse % mem 0\n"
        "RAW: inuse %\nFRAG: inuse 0 memory 0\n",
        census.all, census.tcp, shm->ports.wait_count, census.tcp_total, census.udp, census.raw);
}

void system_write_sockstat6(struct system_text *text)
{
    const struct socket_census census = count_sockets(AF_INET6);
    PUT(text, "TCP6: inuse %\nUDP6: inuse %\nRAW6: inuse %\nFRAG6: inuse 0 memory 0\n", census.tcp,
        census.udp, census.raw);
}
