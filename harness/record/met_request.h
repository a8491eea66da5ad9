// A request of a user's command that a fault has met. Cleave sees these bytes only where its relay
// carries them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "harness/base/json.h"

namespace cleave {

struct MetRequest {
  enum Fate : uint8_t {
    kAnswerLost,
    kDelayed,
    kReset,       // before it reached the server
    kCut,         // It waited, or its answer did.
    kUnanswered,  // The server closed the connection.
  };

  int64_t time = 0;  // nanoseconds
  std::string node;
  Fate fate = kAnswerLost;
  std::string text;  // see ReadableRequest

  /// "n1 answered a request, but the answer was dropped: `GET /x`"
  std::string Words() const;
  Json ToJson() const;
  static MetRequest FromJson(const Json& json);
};

/// The beginning of a request in one line, up to the first word that announces a secret. It is ""
/// unless the bytes are a statement of PostgreSQL or MySQL, a command of Redis, a request of HTTP/1
/// or lines of text. So no binary login is ever shown.
std::string ReadableRequest(std::string_view bytes);

}  // namespace cleave
