/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The clients reach only simulated servers, so they verify no certificate, and their keys follow
 * from the seed. They offer fixed algorithms and read no configuration of the host, so that a
 * server makes the same choices with each version of the library. */
#include "sim/process/host/net/libssl.h"

#include "sim/base/base.h"
#include "sim/base/host_view.h"
#include "sim/base/library.h"

#define GROUPS  "X25519:P-256:P-384:P-521"
#define CIPHERS "ECDHE+AESGCM:ECDHE+CHACHA20:DHE+aRSA+AESGCM:kRSA+AESGCM"
#define SIGNATURES                                                                                 \
    "ECDSA+SHA256:ECDSA+SHA384:ECDSA+SHA512:ed25519:rsa_pss_rsae_sha256:rsa_pss_rsae_sha384:"      \
    "RSA+SHA256:RSA+SHA384"

struct libssl libssl;

static thread_local struct rng *source;

static int draw(unsigned char *bytes, int count)
{
    for (int i = 0; i < count; i++) {
        bytes[i] = (unsigned char)rng_u64(source);
    }
    return 1;
}

/* A plugin may use the same library, so its own generator is restored afterwards. */
void libssl_enter(struct rng *rng)
{
    static const RAND_METHOD method = {.bytes = draw, .pseudorand = draw};
    source = rng;
    (void)libssl.RAND_set_rand_method(&method);
}

void libssl_leave(void)
{
    libssl.ERR_clear_error();
    (void)libssl.RAND_set_rand_method(nullptr);
    source = nullptr;
}

static bool load(void)
{
    static const struct library_function functions[] = {
#define ROW(name) {#name, &libssl.name},
        LIBSSL_FUNCTIONS(ROW)
#undef ROW
    };
    static bool is_loaded;
    is_loaded =
        is_loaded || (library_load("libssl.so.3", functions, ARRAY_COUNT(functions)) == nullptr &&
                      libssl.OPENSSL_init_ssl(OPENSSL_INIT_NO_LOAD_CONFIG, nullptr) == 1);
    return is_loaded;
}

/* The empty password keeps the library from asking at the terminal. */
static const char *add_certificate(SSL_CTX *context, const struct spec_program *options)
{
    static char no_password[] = "";
    const char *key = options->tls_key[0] != '\0' ? options->tls_key : options->tls_certificate;
    libssl.SSL_CTX_set_default_passwd_cb_userdata(context, no_password);
    if (libssl.SSL_CTX_use_certificate_chain_file(context,
                                                  host_view_read(options->tls_certificate)) != 1) {
        return "tlsCertificate: cannot read a PEM certificate from this file. Begin a relative "
               "path with './'";
    }
    const bool has_key =
        libssl.SSL_CTX_use_PrivateKey_file(context, host_view_read(key), SSL_FILETYPE_PEM) == 1 &&
        libssl.SSL_CTX_check_private_key(context) == 1;
    return has_key ? nullptr
                   : "tlsKey: name a PEM file that has the private key of 'tlsCertificate', "
                     "without a password";
}

SSL_CTX *libssl_new_context(const struct spec_program *options, const char **problem)
{
    if (!load()) {
        *problem = "tls: cannot load OpenSSL 3. Install the package libssl3";
        return nullptr;
    }
    struct rng rng = rng_stream(0, "tls", 0, "context");
    libssl_enter(&rng);
    SSL_CTX *context = libssl.SSL_CTX_new(libssl.TLS_client_method());
    ASSERT(context != nullptr);
    libssl.SSL_CTX_set_security_level(context, 0);
    libssl.SSL_CTX_set_options(context, SSL_OP_NO_TICKET);
    const bool is_set =
        libssl.SSL_CTX_ctrl(context, SSL_CTRL_SET_MIN_PROTO_VERSION, TLS1_2_VERSION, nullptr) ==
            1 &&
        libssl.SSL_CTX_ctrl(context, SSL_CTRL_SET_GROUPS_LIST, 0, (char[]){GROUPS}) == 1 &&
        libssl.SSL_CTX_ctrl(context, SSL_CTRL_SET_SIGALGS_LIST, 0, (char[]){SIGNATURES}) == 1 &&
        libssl.SSL_CTX_set_cipher_list(context, CIPHERS) == 1;
    *problem = !is_set                               ? "tls: this OpenSSL lacks a usual algorithm"
               : options->tls_certificate[0] != '\0' ? add_certificate(context, options)
                                                     : nullptr;
    if (*problem != nullptr) {
        libssl.SSL_CTX_free(context);
    }
    libssl_leave();
    return *problem == nullptr ? context : nullptr;
}
