// See tls.h. The drivers of databases share OpenSSL's queue of errors, so each call clears it.
#include "targets/common/tls.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <cstring>

#include "harness/base/format.h"
#include "harness/run/client.h"

namespace cleave {
namespace {

std::string TakeTlsError() {
  const auto error = ERR_get_error();
  ERR_clear_error();
  if (ERR_GET_LIB(error) == ERR_LIB_SYS) return std::strerror(ERR_GET_REASON(error));
  if (ERR_GET_LIB(error) == ERR_LIB_SSL && ERR_GET_REASON(error) == SSL_R_WRONG_VERSION_NUMBER) {
    return "the server does not speak TLS on this port";
  }
  const char* reason = ERR_reason_error_string(error);
  return reason == nullptr ? "unknown error" : reason;
}

void RequireTlsFile(int result, const std::string& what) {
  if (result != 1) throw std::runtime_error(Format("cannot use {}: {}", what, TakeTlsError()));
}

}  // namespace

TlsContext MakeTlsContext(const TlsFiles& files, const std::string& protocol) {
  ERR_clear_error();
  TlsContext owner(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  SSL_CTX* context = owner.get();
  if (context == nullptr) throw std::bad_alloc();
  SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
  SSL_CTX_set_verify(context, files.trusts_anyone ? SSL_VERIFY_NONE : SSL_VERIFY_PEER, nullptr);
  if (!files.server_name.empty()) {
    X509_VERIFY_PARAM_set1_host(SSL_CTX_get0_param(context), files.server_name.c_str(), 0);
  }
  if (!protocol.empty()) {
    const std::string list = static_cast<char>(protocol.size()) + protocol;
    SSL_CTX_set_alpn_protos(context, reinterpret_cast<const uint8_t*>(list.data()), list.size());
  }
  // OpenSSL would ask for a key's passphrase on the terminal.
  SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void*) { return -1; });
  RequireTlsFile(files.authorities.empty()
                     ? SSL_CTX_set_default_verify_paths(context)
                     : SSL_CTX_load_verify_locations(context, files.authorities.c_str(), nullptr),
                 Format("the CA certificate {}", files.authorities));
  if (files.certificate.empty()) return owner;
  const std::string& key = files.key.empty() ? files.certificate : files.key;
  RequireTlsFile(SSL_CTX_use_certificate_chain_file(context, files.certificate.c_str()),
                 Format("the client certificate {}", files.certificate));
  RequireTlsFile(SSL_CTX_use_PrivateKey_file(context, key.c_str(), SSL_FILETYPE_PEM),
                 Format("the key in {}", key));
  return owner;
}

TlsSession::TlsSession(const TlsContext& context, std::string host)
    : ssl_(SSL_new(context.get()), SSL_free) {
  SSL* ssl = ssl_.get();
  if (ssl == nullptr) throw std::bad_alloc();
  SSL_set_bio(ssl, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  SSL_set_connect_state(ssl);
  X509_VERIFY_PARAM* expected = SSL_get0_param(ssl);
  if (const char* name = X509_VERIFY_PARAM_get0_host(expected, 0)) {
    host = name;
    X509_VERIFY_PARAM_set1_host(expected, nullptr, 0);  // It may be an address.
  }
  if (X509_VERIFY_PARAM_set1_ip_asc(expected, host.c_str()) == 1) return;
  if (X509_VERIFY_PARAM_set1_host(expected, host.data(), host.size()) != 1) Fail();
  SSL_set_tlsext_host_name(ssl, host.c_str());
}

void TlsSession::Fail() const {
  const std::string error = TakeTlsError();
  const long verified = SSL_get_verify_result(ssl_.get());
  if (verified == X509_V_OK) throw StoreError("tls", "TLS: " + error);
  throw StoreError("tls", Format("the server's certificate cannot be verified: {}",
                                 X509_verify_cert_error_string(verified)));
}

bool TlsSession::Handshake() {
  ERR_clear_error();
  const int result = SSL_do_handshake(ssl_.get());
  if (result != 1 && SSL_get_error(ssl_.get(), result) != SSL_ERROR_WANT_READ) Fail();
  return result == 1;
}

void TlsSession::Encrypt(std::string_view plain) {
  ERR_clear_error();
  size_t written = 0;
  if (SSL_write_ex(ssl_.get(), plain.data(), plain.size(), &written) != 1) Fail();
}

std::optional<size_t> TlsSession::Decrypt(std::span<char> plain) {
  ERR_clear_error();
  size_t size = 0;
  if (SSL_read_ex(ssl_.get(), plain.data(), plain.size(), &size) == 1) return size;
  const int error = SSL_get_error(ssl_.get(), 0);
  if (error == SSL_ERROR_WANT_READ) return std::nullopt;
  if (error != SSL_ERROR_ZERO_RETURN) Fail();
  return 0;
}

std::string TlsSession::Outgoing() {
  BIO* out = SSL_get_wbio(ssl_.get());
  std::string bytes(BIO_ctrl_pending(out), '\0');
  BIO_read(out, bytes.data(), static_cast<int>(bytes.size()));
  return bytes;
}

void TlsSession::Incoming(std::span<const char> bytes) {
  BIO_write(SSL_get_rbio(ssl_.get()), bytes.data(), static_cast<int>(bytes.size()));
}

bool TlsSession::HasUnreadBytes() const {
  return SSL_pending(ssl_.get()) > 0 || BIO_ctrl_pending(SSL_get_rbio(ssl_.get())) > 0;
}

}  // namespace cleave
