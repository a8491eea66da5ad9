// See log_client.h.
#include "targets/embedded/client/log_client.h"

#include "harness/base/format.h"
#include "targets/common/client_parts.h"

namespace cleave {
namespace {

constexpr int64_t kSegmentSize = 64;

class EmbeddedLogClient : public Client {
 public:
  EmbeddedLogClient(const EmbeddedClientOptions& options, std::shared_ptr<OpenSegments> open)
      : lists_(options), open_(std::move(open)) {}

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    if (invocation.f == "send") return Send(invocation);
    if (invocation.f != "poll") ThrowUnknownFunction("log", invocation.f);
    return Poll(invocation);
  }

 private:
  /// Returns the elements of a segment, after the append if the operation is a send.
  asio::awaitable<Json> Visit(Invocation operation, int64_t segment) {
    const std::string list = Format("{}/{}", StoreKey("log", operation.key), segment);
    Json ops = Json::array();
    if (operation.f == "send") ops.push_back({"append", list, operation.value});
    ops.push_back({"r", list, nullptr});
    operation.f = "txn";
    operation.value = std::move(ops);
    Completion done = co_await lists_.Invoke(operation);
    co_return std::move(done.value.back().at(2));
  }

  asio::awaitable<Completion> Send(const Invocation& send) {
    int64_t& open = (*open_)[KeyText(send.key)];
    for (;;) {
      const int64_t segment = open;
      const Json list = co_await Visit(send, segment);
      const int64_t size = std::ssize(list);
      if (size >= kSegmentSize) open = std::max(open, segment + 1);
      if (size > kSegmentSize) continue;
      const Json record = Json::array({segment * kSegmentSize + size - 1, send.value});
      co_return Succeeded(record);
    }
  }

  asio::awaitable<Completion> Poll(const Invocation& poll) {
    const auto from = poll.value.get<int64_t>();
    // Only a segment that was full before the call may be passed: the store has lost its end.
    const int64_t open = (*open_)[KeyText(poll.key)];
    Json records = Json::array();
    for (int64_t segment = from / kSegmentSize;; ++segment) {
      const Json list = co_await Visit(poll, segment);
      for (int64_t i = 0; i < kSegmentSize && i < std::ssize(list); ++i) {
        const int64_t offset = segment * kSegmentSize + i;
        if (offset >= from) records.push_back({offset, list[i]});
      }
      if (!records.empty() || segment >= open) co_return Succeeded(std::move(records));
    }
  }

  EmbeddedClient lists_;
  std::shared_ptr<OpenSegments> open_;
};

}  // namespace

std::unique_ptr<Client> MakeEmbeddedLogClient(EmbeddedClientOptions options,
                                              std::shared_ptr<OpenSegments> open) {
  options.interface = "append";
  return std::make_unique<EmbeddedLogClient>(options, std::move(open));
}

}  // namespace cleave
