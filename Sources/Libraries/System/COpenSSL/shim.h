// OpenSSL 3's headers, and what they say in macros that Swift does not see.
#pragma once
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <strings.h>

/// TLS 1.2 or later, no renegotiation, no compression, buffers given back between records; tickets resume sessions, so
/// the cache of the server's side, which grows, is off.
static inline int cssl_set_up(SSL_CTX *_Nonnull context) {
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION | SSL_OP_CIPHER_SERVER_PREFERENCE);
  SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  return SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
}

/// What lies in a memory BIO; valid until it is next used.
static inline long cssl_contents(BIO *_Nonnull bio, const void *_Nullable *_Nonnull bytes) {
  char *start = 0;
  long count = BIO_get_mem_data(bio, &start);
  *bytes = start;
  return count;
}

static inline void cssl_empty(BIO *_Nonnull bio) { (void)BIO_reset(bio); }

/// The reason of the oldest error of this thread, without its library's and function's names; empties the queue.
static inline const char *_Nullable cssl_take_error(void) {
  unsigned long code = ERR_get_error();
  ERR_clear_error();
  if (code == 0) return 0;
  if (ERR_SYSTEM_ERROR(code)) return strerror(ERR_GET_REASON(code));
  return ERR_reason_error_string(code);
}

/// Whether a certificate names a URN: 1 or 0; -1 where it names none of the same beginning.
static inline int cssl_names(X509 *_Nonnull certificate, const char *_Nonnull urn, size_t beginning) {
  GENERAL_NAMES *names = X509_get_ext_d2i(certificate, NID_subject_alt_name, 0, 0);
  int named = 0, same = 0;
  for (int index = 0; index < sk_GENERAL_NAME_num(names); index++) {
    GENERAL_NAME *name = sk_GENERAL_NAME_value(names, index);
    if (name->type != GEN_URI) continue;
    const char *text = (const char *)ASN1_STRING_get0_data(name->d.uniformResourceIdentifier);
    size_t length = ASN1_STRING_length(name->d.uniformResourceIdentifier);
    if (length < beginning || strncmp(text, urn, beginning) != 0) continue;
    named++;
    if (length == strlen(urn) && strncasecmp(text, urn, length) == 0) same++;
  }
  GENERAL_NAMES_free(names);
  return named == 0 ? -1 : same > 0;
}
