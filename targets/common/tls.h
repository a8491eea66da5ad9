// The client's side of TLS, by OpenSSL. It only turns bytes into bytes: StoreSocket moves them.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

struct ssl_st;
struct ssl_ctx_st;

namespace cleave {

/// Files in PEM.
struct TlsFiles {
  std::string authorities;  // "": those of the system
  std::string certificate;  // of the client; "": none
  std::string key;          // "": it is in the certificate's file
  bool trusts_anyone = false;  // the server's certificate is not verified
  std::string server_name = {};  // that its certificate must have; "": the host of the connection
};

/// nullptr: no TLS.
using TlsContext = std::shared_ptr<ssl_ctx_st>;

/// Throws std::runtime_error with the name of a file that cannot be used. The client asks for
/// `protocol` by ALPN, unless that is empty.
TlsContext MakeTlsContext(const TlsFiles& files, const std::string& protocol = "");

/// Its functions throw the StoreError "tls", which is not definite.
class TlsSession {
 public:
  /// The server's certificate must be for `host`, a name or an IP address. The context's
  /// `server_name` replaces it.
  TlsSession(const TlsContext& context, std::string host);

  /// Goes on with the handshake. False: it needs more bytes from the server.
  bool Handshake();
  void Encrypt(std::string_view plain);
  /// Returns the number of bytes; 0: the server has ended the session; nullopt: it needs more.
  std::optional<size_t> Decrypt(std::span<char> plain);

  /// Takes the bytes that wait to be sent.
  std::string Outgoing();
  void Incoming(std::span<const char> bytes);
  bool HasUnreadBytes() const;

 private:
  [[noreturn]] void Fail() const;

  std::unique_ptr<ssl_st, void (*)(ssl_st*)> ssl_;
};

}  // namespace cleave
