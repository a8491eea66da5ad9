// replace: a node is lost together with its disk. Healing puts an empty machine in its place, and
// the target makes it a member of the cluster again. The evidence is that of a kill, and how much
// the disk had held.
#include <filesystem>
#include <set>

#include "nemesis/choice.h"
#include "nemesis/faults.h"
#include "nemesis/kill_first.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// Returns how many files there were, in all folders.
int64_t Empty(const fs::path& folder) {
  int64_t files = 0;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(folder)) {
    files += entry.is_regular_file();
  }
  std::vector<fs::path> entries;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder)) entries.push_back(entry);
  for (const fs::path& entry : entries) fs::remove_all(entry);
  return files;
}

class Replace : public KillFirst {
 public:
  Replace() : KillFirst("lost-files") {}

  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    if (context.cluster.nodes().size() < 2) {
      throw FaultError("a single node cannot be replaced: nobody else has its data");
    }
    co_return co_await KillFirst::Choose(context, std::move(parameters));
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    while (!lost_.empty()) {
      Node& node = FindNode(context.cluster, *lost_.begin());
      if (!node.Running()) co_await context.target.Replace(node);
      lost_.erase(lost_.begin());
    }
    co_await KillFirst::Heal(context);
  }

 private:
  asio::awaitable<Json> Strike(Node& node, const Json&) override {
    lost_.insert(node.name());
    const int64_t files = Empty(node.data_directory());
    node.SyncDisk();  // a power loss must not bring the old files back
    co_return files;
  }

  std::set<std::string> lost_;  // nodes to replace
};

}  // namespace

std::unique_ptr<Fault> MakeReplace() { return std::make_unique<Replace>(); }

}  // namespace cleave
