// The client of the data type "mvcc", whose operations targets/etcd/mvcc.md describes. Each
// is one request, and each watch is one connection that the clients of a run share.
#include <map>

#include "targets/common/client_parts.h"
#include "targets/etcd/clients.h"
#include "targets/etcd/gateway.h"
#include "targets/etcd/mvcc_messages.h"

namespace cleave {

/// Nobody reads a watch between two polls. So one that is polled seldom is a slow reader for etcd.
struct EtcdWatches {
  struct Stream {
    std::unique_ptr<EtcdGateway> gateway = nullptr;
    EtcdMvccMessages::Followed followed = {};
  };
  std::map<int64_t, Stream> streams;  // by id
};

namespace {

/// Reading a backlog never waits, so this bounds the time for which other clients stand still.
constexpr int kEtcdLinesOfOnePoll = 2000;

class EtcdMvccClient : public Client {
 public:
  explicit EtcdMvccClient(const EtcdClientOptions& options)
      : options_(options),
        watches_(options.watches ? options.watches : MakeEtcdWatches()),
        etcd_(Gateway()),
        messages_(options.prefix, options.serializable) {}

  asio::awaitable<Completion> Invoke(const Invocation& op) override {
    if (op.f == "compact" && !options_.prefix.empty()) {
      throw EnvironmentError("a compaction would drop old revisions of keys that are not ours");
    }
    if (op.f == "watch") return Watch(op.value);
    return op.f == "poll" ? Poll(op.value) : Ask(op);
  }

 private:
  std::unique_ptr<EtcdGateway> Gateway() const {
    return std::make_unique<EtcdGateway>(options_.address, options_.port, std::nullopt,
                                         options_.login);
  }

  asio::awaitable<Completion> Ask(const Invocation& op) {
    const EtcdMvccMessages::Request request = messages_.RequestOf(op.f, op.value);
    try {
      const Json reply = co_await etcd_->Call(request.path, DumpJson(request.body));
      co_return Succeeded(messages_.AnswerOf(op.f, op.value, reply));
    } catch (const StoreError& error) {
      // These are answers of a member that serves.
      for (const char* symbol : {"compacted", "future-revision", "lease-not-found"}) {
        if (error.symbol == symbol) co_return Refused(symbol);
      }
      throw;
    }
  }

  asio::awaitable<Completion> Watch(const Json& value) {
    std::unique_ptr<EtcdGateway> stream = Gateway();
    const std::string path = "/v3/watch";
    const Json created = co_await stream->OpenStream(path, messages_.WatchRequests(value));
    if (!created.value("created", false) || created.value("canceled", false)) {
      throw StoreError("watch-refused", DumpJson(created), true);
    }
    Json answer = messages_.AnswerOf("watch", value, created);
    EtcdWatches::Stream& kept = watches_->streams[value.at("id").get<int64_t>()];
    kept.gateway = std::move(stream);
    // Watches without a first revision do not all begin at the same one.
    if (!value.contains("crowd") || !value.contains("from")) kept.followed.id = 0;
    kept.followed.unconfirmed = value.value("crowd", 0);
    co_return Succeeded(std::move(answer));
  }

  /// Only a poll that returns puts the stream back, so no later one can hide a lost message.
  asio::awaitable<Completion> Poll(const Json& value) {
    auto stream = watches_->streams.extract(value.at("id").get<int64_t>());
    if (stream.empty()) co_return Refused("no-such-watch");
    Json answer = Json::object();
    answer["messages"] = Json::array();
    try {
      for (int n = 0; n < kEtcdLinesOfOnePoll && !answer.contains("ended"); ++n) {
        const HttpReply line = co_await stream.mapped().gateway->Arrived();
        if (line.status == 0) break;
        messages_.AddMessage(line.body, &stream.mapped().followed, &answer);
      }
    } catch (const StoreError& error) {
      answer["ended"] = error.symbol;
    }
    if (!answer.contains("ended") && !value.value("close", false)) {
      watches_->streams.insert(std::move(stream));
    }
    co_return Succeeded(std::move(answer));
  }

  const EtcdClientOptions options_;
  const std::shared_ptr<EtcdWatches> watches_;
  const std::unique_ptr<EtcdGateway> etcd_;
  const EtcdMvccMessages messages_;
};

}  // namespace

std::shared_ptr<EtcdWatches> MakeEtcdWatches() { return std::make_shared<EtcdWatches>(); }

std::unique_ptr<Client> MakeEtcdMvccClient(const EtcdClientOptions& options) {
  return std::make_unique<EtcdMvccClient>(options);
}

}  // namespace cleave
