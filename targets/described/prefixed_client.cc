// See prefixed_client.h.
#include "targets/described/prefixed_client.h"

#include "targets/common/client_parts.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

class PrefixedClient : public Client {
 public:
  PrefixedClient(std::string prefix, std::unique_ptr<Client> inner)
      : prefix_(std::move(prefix)), inner_(std::move(inner)) {}

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    Invocation prefixed = invocation;
    if (invocation.f != "txn") {
      prefixed.key = prefix_ + KeyText(invocation.key);
      co_return co_await inner_->Invoke(prefixed);
    }
    for (Json& op : prefixed.value) op.at(1) = prefix_ + KeyText(op.at(1));
    Completion done = co_await inner_->Invoke(prefixed);
    // The inner client has checked that the answer has the request's operations.
    for (size_t i = 0; done.outcome == Outcome::kOk && i < done.value.size(); ++i) {
      done.value[i].at(1) = invocation.value.at(i).at(1);
    }
    co_return done;
  }

 private:
  const std::string prefix_;
  const std::unique_ptr<Client> inner_;
};

}  // namespace

bool CanPrefixKeys(const std::string& interface) { return DataTypeNamed(interface).takes_prefix; }

std::unique_ptr<Client> WithPrefixedKeys(std::string prefix, std::unique_ptr<Client> inner) {
  return std::make_unique<PrefixedClient>(std::move(prefix), std::move(inner));
}

}  // namespace cleave
