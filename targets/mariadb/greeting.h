// Reads from a server's first packet whether it offers TLS. libmariadb goes on without TLS if the
// server offers none, unless it verifies the certificate's name, and may then send the password.
#pragma once

#include <cstdint>
#include <string_view>

namespace cleave {

enum class MariadbOffer : uint8_t { kIncomplete, kTls, kNoTls, kError };

/// `bytes` is what the server has sent so far.
MariadbOffer OfferOfGreeting(std::string_view bytes);

/// Blocks until the greeting has arrived or the socket is shut down, and leaves it unread.
MariadbOffer PeekAtGreeting(int socket);

}  // namespace cleave
