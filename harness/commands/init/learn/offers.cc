// See offers.h. A trial that only fails proves nothing, so its data type stays.
#include "harness/commands/init/learn/offers.h"

#include "targets/described/borrowed/borrowed_clients.h"

namespace cleave {

asio::awaitable<void> LearnOffers(const RehearsedStore& stage, Draft* draft) {
  const UserDescription& file = stage.store.file();
  const Node& node = *stage.serving.front();
  if (!file.borrowed) co_return;
  ClientUrl client = *file.borrowed;
  client.text = WithoutPlaceholders(stage.store.Access(node).at("URL"));
  client.text.replace(client.text.rfind(node.address()), node.address().size(), "{ip}");
  Placeholders values;
  values["node"] = node.name();
  values["ip"] = node.address();
  std::vector<std::string> served;
  for (const Offer& offer : file.offers) {
    TargetOptions options;
    options.interface = offer.interface;
    BorrowedClients clients(client, options, file.offers);
    try {
      co_await clients.Ready(values, file.probe_timeout);
    } catch (const std::runtime_error& error) {
      draft->Note(R"("offers" leaves out some data types, because )" + std::string(error.what()));
    }
    if (clients.refusals().functions.size() < offer.functions.size())
      served.push_back(offer.interface);
  }
  if (served.size() == file.offers.size()) co_return;
  draft->json["offers"] = served;
  draft->comments["offers"] = "The store has refused the other data types of this client.";
}

}  // namespace cleave
