// Writes the account of the responses to a target file's requests into the run's directory.
#include <fstream>

#include "harness/base/write_file.h"
#include "harness/controller/parts/parts.h"
#include "targets/described/requests/response_account.h"
#include "targets/described/running.h"

namespace cleave {
namespace {

class ResponseRecord : public RunPart {
 public:
  ResponseRecord(std::filesystem::path folder, const ResponseKeeper& keeper)
      : folder_(std::move(folder)), keeper_(keeper) {}

  asio::awaitable<void> BeforeClients() override {
    keeper_.responses()->of_operation = [file = operations_,
                                         path = folder_ / kResponsesOfOperations](
                                            const Invocation& operation, size_t kind) {
      if (!file->is_open()) file->open(path);
      *file << operation.time << ' ' << operation.process << ' ' << kind << '\n';
    };
    co_return;
  }

  void BeforeStop() override {
    ResponseAccount* const account = keeper_.responses();
    if (account == nullptr) return;
    account->of_operation = nullptr;
    operations_->close();
    const Json file = {{"version", 1}, {"kinds", ToJson(account->Kinds())}};
    if (!file["kinds"].empty()) WriteFile(folder_ / kResponsesFile, DumpJson(file, 1) + "\n");
  }

 private:
  const std::filesystem::path folder_;
  const ResponseKeeper& keeper_;
  const std::shared_ptr<std::ofstream> operations_ = std::make_shared<std::ofstream>();
};

}  // namespace

void SetUpResponses(const LiveRun& run) {
  const auto* keeper = run.setup.target.response_keeper();
  if (keeper == nullptr) return;
  run.setup.parts.push_back(std::make_shared<ResponseRecord>(run.setup.directory.path(), *keeper));
}

}  // namespace cleave
