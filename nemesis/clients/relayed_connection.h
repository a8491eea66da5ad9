// One TCP connection of a client, as two sockets between which bytes are copied. The bytes are
// never parsed, so TLS passes through: a request is what the client sends after the server spoke,
// and an answer the other way round. Invariant: each side gets a prefix of what the other sent.
#pragma once

#include <poll.h>

#include <array>
#include <chrono>
#include <set>
#include <string>
#include <vector>

#include "harness/base/random.h"
#include "harness/base/scoped_fd.h"
#include "harness/record/met_request.h"

namespace cleave {

struct ClientTrouble {
  enum Kind : uint8_t { kAnswerLost, kRequestDelayed, kReset, kCut };
  static constexpr int kKinds = kCut + 1;

  std::set<std::string> nodes = {};   // whose clients it strikes
  double share = 1;                   // of the requests or answers
  std::chrono::milliseconds time{0};  // of the delay, or from a lost answer to the reset
  Random random{0};
  uint64_t struck = 0;

  /// Decides about one request or answer, and counts it.
  bool Strikes(const std::string& node);
};
using ClientTroubles = std::array<ClientTrouble, ClientTrouble::kKinds>;

class RelayedConnection {
 public:
  using Time = std::chrono::steady_clock::time_point;

  /// Neither socket may block. `server` may still be connecting.
  RelayedConnection(std::string node, ScopedFd client, ScopedFd server);

  /// Moves what may move now.
  void Advance(ClientTroubles& troubles);
  /// Tells it that a trouble has begun or ended.
  void Changed(ClientTrouble::Kind kind, ClientTroubles& troubles);
  /// What Advance waits for: the two sockets, and a time.
  std::array<pollfd, 2> Waits() const;
  Time Due() const;
  /// Whether this trouble holds something back.
  bool Suffers(ClientTrouble::Kind kind) const;
  bool ended() const { return requests_.done && answers_.done; }
  /// The errno if the server could not be reached; otherwise 0.
  int unreached() const { return unreached_; }
  /// The requests that faults have met since the last call. Their times are those of the steady
  /// clock, and their texts are their first bytes as they were sent.
  std::vector<MetRequest> TakeMet() { return std::exchange(met_, {}); }

 private:
  static constexpr Time kNotDue = Time::max();
  /// One direction. It reads again only when it has passed everything on.
  struct Flow {
    std::string bytes;
    bool closed = false, broken = false;  // by the sender
    bool done = false;
    bool blocked = false;    // a cut holds the bytes, and has counted them
    Time release = kNotDue;  // of delayed bytes

    bool Reads() const { return !done && !closed && bytes.empty(); }
  };

  bool Connected(Time now);
  static bool Read(int from, Flow* flow);
  void Write(int to, Flow* flow);
  void Reset();
  void Meet(MetRequest::Fate fate);

  std::string node_;
  ScopedFd client_, server_;
  Flow requests_, answers_;
  std::string request_;  // the beginning of the last one
  std::vector<MetRequest> met_;
  Time reset_;  // when it is reset, unless it goes on
  bool connected_ = false, asked_ = false, lost_ = false, cut_ = false;
  int unreached_ = 0;
};

}  // namespace cleave
