// See node_files.h.
#include "targets/described/node_files.h"

#include "harness/base/base64.h"
#include "harness/base/folders.h"
#include "harness/run/nodes/file_tasks.h"
#include "harness/run/nodes/on_node.h"

namespace cleave {
namespace {

/// Only the owner may read the files, because they may hold secrets.
Json TaskThatWritesFiles(const std::vector<FileTemplate>& files,
                         std::span<const Placeholders> nodes, size_t self) {
  Json pieces = Json::array();
  for (const FileTemplate& file : files) {
    if (file.in_data) continue;
    pieces.push_back({{"path", nodes[self].at(file.placeholder)},
                      {"bytes", Base64Encode(FillTemplate(file, nodes, self))},
                      {"offset", 0},
                      {"mode", 0600}});
  }
  return {{"do", "unpack"}, {"pieces", pieces}};
}

Json TaskThatMakesFolder(const std::filesystem::path& folder) {
  return {{"do", "unpack"}, {"pieces", Json::array({{{"path", folder.string()}}})}};
}

}  // namespace

void AddFilePaths(const std::vector<FileTemplate>& files, const std::filesystem::path& data,
                  const std::filesystem::path& beside, Placeholders* values) {
  for (const FileTemplate& file : files) {
    (*values)[file.placeholder] = (file.in_data ? data : beside / "files") / file.name;
  }
}

void WriteFilesHere(const std::vector<FileTemplate>& files, std::span<const Placeholders> nodes,
                    size_t self) {
  DoFileTask({{}, nodes[self].at("logs")}, TaskThatWritesFiles(files, nodes, self));
}

asio::awaitable<void> WriteFilesOn(Node& node, std::vector<FileTemplate> files,
                                   std::vector<Placeholders> nodes, size_t self) {
  const Json task = TaskThatWritesFiles(files, nodes, self);
  co_await node.Perform(task);
}

asio::awaitable<void> CompleteDataOn(Node& node, std::vector<FileTemplate> files,
                                     std::vector<Placeholders> nodes, size_t self) {
  for (const FileTemplate& file : files) {
    if (!file.in_data) continue;
    const std::filesystem::path path = node.data_directory() / file.name;
    const bool exists = co_await ExistsOn(node, path);
    if (exists) continue;
    if (!node.site().remote &&
        !LiesIn(weakly_canonical(path), weakly_canonical(node.data_directory()).native())) {
      throw std::runtime_error("cannot write " + file.name.string() + " on " + node.name() +
                               ": a link on the way leads out of {data}");
    }
    const Json folder = TaskThatMakesFolder(path.parent_path());
    if (file.name.has_parent_path()) co_await node.Perform(folder);
    const std::string content = FillTemplate(file, nodes, self);
    co_await WriteOn(node, path, content);
  }
}

}  // namespace cleave
