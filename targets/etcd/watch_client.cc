// Logs in etcd. A log is the history of one key: a send is a put, its offset is the revision, and
// polls read a watch that stays open between them.
#include <map>

#include "targets/common/client_parts.h"
#include "targets/etcd/clients.h"
#include "targets/etcd/gateway.h"

namespace cleave {
namespace {

constexpr size_t kEnoughWatchedRecords = 500;

class EtcdWatchClient : public Client {
 public:
  explicit EtcdWatchClient(const EtcdClientOptions& options)
      : options_(options), etcd_(Gateway()) {}

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    const std::string key = options_.prefix + StoreKey("log", invocation.key);
    if (invocation.f == "poll") co_return co_await Poll(key, invocation.value.get<int64_t>());
    if (invocation.f != "send") ThrowUnknownFunction("log", invocation.f);
    const int64_t revision = co_await etcd_->PutForRevision(key, invocation.value);
    co_return Succeeded(Json::array({revision, invocation.value}));
  }

 private:
  struct Watch {
    std::unique_ptr<EtcdGateway> stream;
    int64_t next = 0;  // it has delivered all revisions before this one
  };

  std::unique_ptr<EtcdGateway> Gateway() const {
    return std::make_unique<EtcdGateway>(options_.address, options_.port, std::nullopt,
                                         options_.login);
  }

  asio::awaitable<Completion> Poll(const std::string& key, int64_t from) {
    // A watch never says that nothing is left, so the member's own copy says how far to read.
    const EtcdKeyValue last = co_await etcd_->Get(key, true);
    Json records = Json::array();
    from = std::max({from, last.create_revision, int64_t{1}});
    if (last.mod_revision < from) co_return Succeeded(records);
    Watch& watch = watches_[key];
    if (!watch.stream || from < watch.next) {
      watch = {Gateway(), from};
      co_await watch.stream->Watch(key, from);
    }
    while (watch.next <= last.mod_revision && records.size() < kEnoughWatchedRecords) {
      const std::vector<EtcdKeyValue> events = co_await watch.stream->NextEvents();
      for (const EtcdKeyValue& event : events) {
        // Another client of the node has polled these. Events out of order go to the checker.
        const bool polled = event.mod_revision >= watch.next && event.mod_revision < from;
        if (!polled) records.push_back({event.mod_revision, event.value});
        watch.next = std::max(watch.next, event.mod_revision + 1);
      }
    }
    co_return Succeeded(std::move(records));
  }

  const EtcdClientOptions options_;
  const std::unique_ptr<EtcdGateway> etcd_;
  std::map<std::string, Watch> watches_;
};

}  // namespace

std::unique_ptr<Client> MakeEtcdWatchClient(const EtcdClientOptions& options) {
  return std::make_unique<EtcdWatchClient>(options);
}

}  // namespace cleave
