/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The client's first message arrives with the end of TCP's handshake. Each of its later messages in
 * the handshake answers the server, and so waits for a round trip. No session is resumed.
 *
 * Example: with TLS 1.3 and a round trip of 100 ms, the program gets the ClientHello when it
 * accepts the connection, and the request itself 100 ms later. */
#include "sim/process/host/net/tls.h"

#include "sim/base/base.h"
#include "sim/host/program/peer.h"
#include "sim/process/host/net/libssl.h"
#include "sim/process/host/net/tcp_client.h"
#include "sim/process/host/net/tcp_message.h"

#include <arpa/inet.h>

#define NAME_SIZE 256 /* of a host name in DNS, with its NUL */

struct tls {
    SSL *ssl;
    struct rng rng;
    int64_t round_trip_ns;
    int64_t due_ns; /* the client's output waits until then; 0: it does not */
    char consent;   /* that the server has yet to send, or 0 */
    bool is_established;
    uint32_t messages; /* that the client has ended, and the program has not got */
    BIO *early;        /* what the client has sent before the handshake ended */
};

const struct spec_program *tls_options(struct sq_env *env)
{
    const struct spec_program *own = program_options(env);
    const struct spec_program *target = peer_read_as(env);
    return target != nullptr && !own->uses_tls && own->port == 0 ? target : own;
}

const char *tls_refuse(const struct spec_program *options)
{
    const char *problem = nullptr;
    SSL_CTX *context = options->uses_tls || options->tls_certificate[0] != '\0'
                           ? libssl_new_context(options, &problem)
                           : nullptr;
    if (context != nullptr) {
        libssl.SSL_CTX_free(context);
    }
    return strlen(options->tls_server_name) >= NAME_SIZE ? "tlsServerName: the name is too long"
                                                         : problem;
}

static struct sq_buffer contents_of(BIO *memory)
{
    char *data = nullptr;
    const long size = libssl.BIO_ctrl(memory, BIO_CTRL_INFO, 0, (void *)&data);
    return (struct sq_buffer){data, (size_t)size};
}

static void append(BIO *memory, struct sq_buffer data)
{
    const int size = libssl.BIO_write(memory, data.data, (int)data.size);
    SHM_ASSERT((size_t)size == data.size);
}

static void clear(BIO *memory)
{
    (void)libssl.BIO_ctrl(memory, BIO_CTRL_RESET, 0, nullptr);
}

/* ------------------------------------------------------------------------------- to the program */

/* A connection that has failed drops the data. */
static void encrypt(struct tls *tls, struct sq_buffer data)
{
    libssl_enter(&tls->rng);
    (void)libssl.SSL_write(tls->ssl, data.data, (int)data.size);
    libssl_leave();
}

/* The program may have closed its socket before squall has read the record of that. */
static void flush(struct process *process, uint32_t socket)
{
    struct tls *tls = tcp_stream(process, socket)->tls;
    BIO *output = libssl.SSL_get_wbio(tls->ssl);
    const struct sq_buffer data = contents_of(output);
    const bool is_open = process->shm->net.socket[socket].state == SOCKET_OPEN;
    if (tls->due_ns != 0 || tls->consent != 0 || data.size == 0 || !is_open) {
        return;
    }
    tcp_client_put(process, socket, data, tls->is_established ? tls->messages : 0);
    tls->messages = tls->is_established ? 0 : tls->messages;
    clear(output);
}

/* What the client has to say now is an answer to the server. */
static void answer(struct process *process, uint32_t socket)
{
    struct tls *tls = tcp_stream(process, socket)->tls;
    if (tls->round_trip_ns > 0 && tls->due_ns == 0 &&
        contents_of(libssl.SSL_get_wbio(tls->ssl)).size > 0) {
        tls->due_ns = kernel_now(process->env) + tls->round_trip_ns;
        kernel_set_timer(process->env, tls->due_ns);
    }
    flush(process, socket);
}

void tls_send(struct process *process, uint32_t socket, struct sq_buffer data, bool is_part)
{
    struct tls *tls = tcp_stream(process, socket)->tls;
    tls->messages += is_part ? 0 : 1;
    if (tls->is_established) {
        encrypt(tls, data);
        flush(process, socket);
    } else {
        append(tls->early, data);
    }
}

bool tls_on_timer(struct process *process, uint32_t socket)
{
    struct tls *tls = tcp_stream(process, socket)->tls;
    const bool is_due = tls->due_ns != 0 && tls->due_ns <= kernel_now(process->env);
    if (is_due) {
        tls->due_ns = 0;
        flush(process, socket);
    } else if (tls->due_ns != 0) {
        kernel_set_timer(process->env, tls->due_ns);
    }
    return is_due;
}

uint32_t tls_held_bytes(struct process *process, uint32_t socket)
{
    const struct tls *tls = tcp_stream(process, socket)->tls;
    return tls != nullptr ? (uint32_t)(contents_of(tls->early).size +
                                       contents_of(libssl.SSL_get_wbio(tls->ssl)).size)
                          : 0;
}

/* ----------------------------------------------------------------------------- from the program */

/* Takes the result of a call of the library, before libssl_leave. A FIN follows the server's notice
 * that it closes. */
static enum client_failure failure_of(const struct tls *tls, int result)
{
    const int error = libssl.SSL_get_error(tls->ssl, result);
    if (error == SSL_ERROR_NONE || error == SSL_ERROR_WANT_READ || error == SSL_ERROR_ZERO_RETURN) {
        return CLIENT_FINE;
    }
    const int alert = ERR_GET_REASON(libssl.ERR_peek_error()) - SSL_AD_REASON_OFFSET;
    const bool is_about_certificate =
        (alert >= SSL_AD_BAD_CERTIFICATE && alert <= SSL_AD_CERTIFICATE_UNKNOWN) ||
        alert == SSL_AD_UNKNOWN_CA || alert == SSL_AD_CERTIFICATE_REQUIRED;
    return is_about_certificate ? CLIENT_REJECTED : alert >= 0 ? CLIENT_ALERTED : CLIENT_NO_TLS;
}

static enum client_failure shake_hands(struct tls *tls)
{
    libssl_enter(&tls->rng);
    const int result = libssl.SSL_connect(tls->ssl);
    const enum client_failure failure = failure_of(tls, result);
    libssl_leave();
    tls->is_established = result == 1;
    if (tls->is_established && contents_of(tls->early).size > 0) {
        encrypt(tls, contents_of(tls->early));
        clear(tls->early);
    }
    return failure;
}

static enum client_failure decrypt(struct process *process, uint32_t socket)
{
    struct stream *stream = tcp_stream(process, socket);
    char plain[SSL3_RT_MAX_PLAIN_LENGTH];
    while (stream->tls != nullptr) {
        libssl_enter(&stream->tls->rng);
        const int size = libssl.SSL_read(stream->tls->ssl, plain, sizeof(plain));
        const enum client_failure failure = failure_of(stream->tls, size);
        libssl_leave();
        if (size <= 0) {
            flush(process, socket); /* the server may have asked for new keys */
            return failure;
        }
        traffic_send(stream->traffic, plain, (size_t)size);
        process->hooks->on_client_data(process, stream->client, plain, (size_t)size);
    }
    return CLIENT_FINE;
}

void tls_receive(struct process *process, uint32_t socket, struct sq_buffer data)
{
    struct stream *stream = tcp_stream(process, socket);
    struct connection *client = stream->client;
    struct tls *tls = stream->tls;
    enum client_failure failure = CLIENT_FINE;
    if (tls->consent != 0) {
        failure = data.size == 1 && *(const char *)data.data == tls->consent ? CLIENT_FINE
                                                                             : CLIENT_NO_TLS;
        tls->consent = failure == CLIENT_FINE ? 0 : tls->consent;
    } else {
        append(libssl.SSL_get_rbio(tls->ssl), data);
    }
    if (failure == CLIENT_FINE && !tls->is_established) {
        failure = shake_hands(tls);
        answer(process, socket);
    }
    if (failure == CLIENT_FINE && tls->is_established) {
        failure = decrypt(process, socket);
    }
    if (failure != CLIENT_FINE) {
        tcp_close_client(process, socket);
        process->hooks->on_client_failure(process, client, failure);
    }
}

/* ----------------------------------------------------------------------------------- life cycle */

/* RFC 6066 allows no address as a server name. */
static void name_server(SSL *ssl, const char *name)
{
    char copy[NAME_SIZE];
    struct in_addr address;
    (void)snprintf(copy, sizeof(copy), "%s", name != nullptr ? name : "");
    if (copy[0] != '\0' && copy[0] != '[' && inet_pton(AF_INET, copy, &address) != 1) {
        (void)libssl.SSL_ctrl(ssl, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, copy);
    }
}

/* Each life of a node has its own context, because a key keeps state that draws random numbers. */
void tls_begin(struct process *process, uint32_t socket, struct tls_start start)
{
    struct sq_env *env = process->env;
    const struct spec_program *options = tls_options(env);
    const char *problem = nullptr;
    if (process->tls_context == nullptr) {
        process->tls_context = libssl_new_context(options, &problem);
    }
    if (problem != nullptr) {
        machine_refused("%s", problem);
    }
    struct tls *tls = env->mem->alloc(env, sizeof(*tls));
    *tls =
        (struct tls){.rng = rng_stream(env->rand->below(env, UINT64_MAX), "tls", 0, "connection"),
                     .round_trip_ns = process->client_round_trip_ns,
                     .consent = start.consent};
    tls->ssl = libssl.SSL_new(process->tls_context);
    tls->early = libssl.BIO_new(libssl.BIO_s_mem());
    SHM_ASSERT(tls->ssl != nullptr && tls->early != nullptr);
    libssl.SSL_set_bio(tls->ssl, libssl.BIO_new(libssl.BIO_s_mem()),
                       libssl.BIO_new(libssl.BIO_s_mem()));
    name_server(tls->ssl,
                options->tls_server_name[0] != '\0' ? options->tls_server_name : start.server_name);
    tcp_stream(process, socket)->tls = tls;
    tcp_stream(process, socket)->is_encrypted = true;
    if (start.consent != 0) {
        tcp_client_put(process, socket, start.request, 0);
    } else {
        (void)shake_hands(tls);
        flush(process, socket);
    }
}

void tls_release(struct process *process, uint32_t socket)
{
    struct stream *stream = tcp_stream(process, socket);
    struct tls *tls = stream->tls;
    if (tls != nullptr) {
        stream->tls = nullptr;
        libssl.SSL_free(tls->ssl);
        libssl.BIO_free(tls->early);
        process->env->mem->free(process->env, tls);
    }
}

void tls_release_all(struct process *process)
{
    if (process->tls_context != nullptr) {
        for (uint32_t i = 1; i < process->streams->end; i++) {
            tls_release(process, i);
        }
        libssl.SSL_CTX_free(process->tls_context);
        process->tls_context = nullptr;
    }
}
