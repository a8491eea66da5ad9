// See relayed_connection.h.
#include "nemesis/clients/relayed_connection.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>

namespace cleave {
namespace {

constexpr std::chrono::seconds kRelayConnectTime{3};
/// A server may never close its side after the client has.
constexpr std::chrono::seconds kHalfClosedTime{60};
constexpr size_t kKeptOfRequest = 4096;

}  // namespace

bool ClientTrouble::Strikes(const std::string& node) {
  if (!nodes.contains(node) || !random.Chance(share)) return false;
  ++struck;
  return true;
}

RelayedConnection::RelayedConnection(std::string node, ScopedFd client, ScopedFd server)
    : node_(std::move(node)),
      client_(std::move(client)),
      server_(std::move(server)),
      reset_(Time::clock::now() + kRelayConnectTime) {
  const int on = 1;
  for (const int fd : {client_.get(), server_.get()}) {
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  }
}

void RelayedConnection::Advance(ClientTroubles& troubles) {
  const Time now = Time::clock::now();
  ClientTrouble &cut = troubles[ClientTrouble::kCut], &loss = troubles[ClientTrouble::kAnswerLost],
                &delay = troubles[ClientTrouble::kRequestDelayed];
  cut_ = cut.nodes.contains(node_);
  if (ended() || !Connected(now)) return;
  if (now >= reset_) return Reset();
  if (lost_) return;
  if (Read(client_.get(), &requests_)) {
    if (!asked_) request_.clear();
    request_.append(requests_.bytes, 0, kKeptOfRequest - request_.size());
    if (!cut_ && !std::exchange(asked_, true)) {
      if (troubles[ClientTrouble::kReset].Strikes(node_)) {
        Meet(MetRequest::kReset);
        return Reset();
      }
      if (delay.Strikes(node_)) {
        Meet(MetRequest::kDelayed);
        requests_.release = now + delay.time;
      }
    }
  }
  const bool was_open = !answers_.closed;
  if (Read(server_.get(), &answers_) && !cut_ && std::exchange(asked_, false)) {
    lost_ = loss.Strikes(node_);
    if (lost_) {
      Meet(MetRequest::kAnswerLost);
      reset_ = now + loss.time;
    }
  }
  // A client that has closed its side may have said only goodbye.
  if (was_open && answers_.closed && asked_ && !requests_.closed) Meet(MetRequest::kUnanswered);
  if (now >= requests_.release) requests_.release = kNotDue;
  // The cut also counts what it has taken over from a delay.
  for (Flow* flow : {&requests_, &answers_}) {
    const bool blocked = cut_ && !flow->bytes.empty() && flow->release == kNotDue;
    if (!std::exchange(flow->blocked, blocked) && blocked && cut.Strikes(node_))
      Meet(MetRequest::kCut);
  }
  if (cut_ || lost_) return;
  Write(server_.get(), &requests_);
  Write(client_.get(), &answers_);
  if (requests_.done) reset_ = now + kHalfClosedTime;
}

bool RelayedConnection::Connected(Time now) {
  if (connected_) return true;
  pollfd wait = {server_.get(), POLLOUT, 0};
  if (poll(&wait, 1, 0) > 0) {
    int error = 0;
    socklen_t size = sizeof error;
    getsockopt(server_.get(), SOL_SOCKET, SO_ERROR, &error, &size);
    // These two come from a server that accepted the connection.
    connected_ = error == 0 || error == ECONNRESET || error == EPIPE;
    if (!connected_) unreached_ = error;
    reset_ = kNotDue;
  } else if (now >= reset_) {
    unreached_ = ETIMEDOUT;
  }
  if (unreached_ != 0) Reset();
  return connected_;
}

/// Returns whether new bytes came.
bool RelayedConnection::Read(int from, Flow* flow) {
  if (!flow->Reads()) return false;
  char buffer[64 << 10];
  const ssize_t size = recv(from, buffer, sizeof buffer, 0);
  if (size > 0) flow->bytes.assign(buffer, size);
  flow->broken = size < 0 && errno != EAGAIN;
  flow->closed = size == 0 || flow->broken;
  return size > 0;
}

void RelayedConnection::Write(int to, Flow* flow) {
  if (flow->done || flow->release != kNotDue) return;
  if (flow->broken) return Reset();
  if (flow->closed) {
    shutdown(to, SHUT_WR);
    flow->done = true;
  } else if (!flow->bytes.empty()) {
    const ssize_t size = send(to, flow->bytes.data(), flow->bytes.size(), MSG_NOSIGNAL);
    if (size > 0) flow->bytes.erase(0, size);
    // The other direction goes on: a delayed request arrives although its client has left.
    flow->done = size < 0 && errno != EAGAIN;
  }
}

/// The peers get a TCP reset when the sockets are closed.
void RelayedConnection::Reset() {
  const linger abort = {1, 0};
  for (const int fd : {client_.get(), server_.get()}) {
    setsockopt(fd, SOL_SOCKET, SO_LINGER, &abort, sizeof abort);
  }
  requests_.done = answers_.done = true;
}

void RelayedConnection::Meet(MetRequest::Fate fate) {
  met_.push_back({Time::clock::now().time_since_epoch().count(), node_, fate, request_});
}

void RelayedConnection::Changed(ClientTrouble::Kind kind, ClientTroubles& troubles) {
  if (ended()) return;
  if (kind == ClientTrouble::kRequestDelayed) requests_.release = kNotDue;
  if (kind == ClientTrouble::kAnswerLost && lost_) Reset();
  if (kind == ClientTrouble::kReset && troubles[kind].nodes.contains(node_)) {
    ++troubles[kind].struck;
    Reset();
  }
  Advance(troubles);
}

std::array<pollfd, 2> RelayedConnection::Waits() const {
  const auto wait = [this](const ScopedFd& fd, const Flow& from, const Flow& to) {
    const bool writes = !to.done && !to.bytes.empty() && to.release == kNotDue && !cut_;
    const auto events = static_cast<int16_t>((from.Reads() ? POLLIN : 0) | (writes ? POLLOUT : 0));
    // Even without events, poll would return for a peer that has left.
    return pollfd{events == 0 || lost_ ? -1 : fd.get(), events, 0};
  };
  if (!connected_) return {pollfd{-1, 0, 0}, pollfd{server_.get(), POLLOUT, 0}};
  return {wait(client_, requests_, answers_), wait(server_, answers_, requests_)};
}

RelayedConnection::Time RelayedConnection::Due() const {
  return lost_ ? reset_ : std::min(reset_, requests_.release);
}

bool RelayedConnection::Suffers(ClientTrouble::Kind kind) const {
  return !ended() && ((kind == ClientTrouble::kAnswerLost && lost_) ||
                      (kind == ClientTrouble::kRequestDelayed && requests_.release != kNotDue) ||
                      (kind == ClientTrouble::kCut && cut_));
}

}  // namespace cleave
