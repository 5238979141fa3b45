/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The functions of OpenSSL that the built-in clients use. The library is loaded at its first use,
 * so that runs without TLS pay nothing for it. */
#ifndef SQUALL_PROCESS_HOST_NET_LIBSSL_H
#define SQUALL_PROCESS_HOST_NET_LIBSSL_H

#define OPENSSL_SUPPRESS_DEPRECATED /* RAND_set_rand_method */

#include "sim/base/rng.h"
#include "sim/spec/program.h"

#include <openssl/err.h>
#include <openssl/rand.h>
#include <openssl/ssl.h>

#define LIBSSL_FUNCTIONS(X)                                                                        \
    X(BIO_ctrl)                                                                                    \
    X(BIO_free)                                                                                    \
    X(BIO_new)                                                                                     \
    X(BIO_s_mem)                                                                                   \
    X(BIO_write)                                                                                   \
    X(ERR_clear_error)                                                                             \
    X(ERR_peek_error)                                                                              \
    X(OPENSSL_init_ssl)                                                                            \
    X(RAND_set_rand_method)                                                                        \
    X(SSL_CTX_ctrl)                                                                                \
    X(SSL_CTX_free)                                                                                \
    X(SSL_CTX_new)                                                                                 \
    X(SSL_CTX_set_cipher_list)                                                                     \
    X(SSL_CTX_set_default_passwd_cb_userdata)                                                      \
    X(SSL_CTX_set_options)                                                                         \
    X(SSL_CTX_set_security_level)                                                                  \
    X(SSL_CTX_use_PrivateKey_file)                                                                 \
    X(SSL_CTX_use_certificate_chain_file)                                                          \
    X(SSL_CTX_check_private_key)                                                                   \
    X(SSL_connect)                                                                                 \
    X(SSL_ctrl)                                                                                    \
    X(SSL_free)                                                                                    \
    X(SSL_get_error)                                                                               \
    X(SSL_get_rbio)                                                                                \
    X(SSL_get_wbio)                                                                                \
    X(SSL_new)                                                                                     \
    X(SSL_read)                                                                                    \
    X(SSL_set_bio)                                                                                 \
    X(SSL_write)                                                                                   \
    X(TLS_client_method)

struct libssl {
#define ROW(name) typeof(name) *(name);
    LIBSSL_FUNCTIONS(ROW)
#undef ROW
};

/* It is valid once libssl_new_context has succeeded. */
extern struct libssl libssl;

/* Until libssl_leave, the library draws its random numbers from `rng`. Nothing in between may crash
 * the node. */
void libssl_enter(struct rng *rng);
void libssl_leave(void);
/* The settings of a client with these options, for SSL_CTX_free. NULL: `problem` says why not. */
SSL_CTX *libssl_new_context(const struct spec_program *options, const char **problem);

#endif
