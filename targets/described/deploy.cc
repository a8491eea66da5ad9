// See deploy.h.
#include "targets/described/deploy.h"

#include <algorithm>

#include "targets/described/node_files.h"

namespace cleave {

asio::awaitable<void> DeployDescribed(Node& node, const UserDescription& file, size_t index,
                                      std::string bin, DescribedCommands& commands,
                                      const Placeholders& values) {
  if (!file.client.empty()) commands.Argv("client", file.client, values);
  if (file.ports.empty() && !node.site().admitted.empty()) {
    commands.Fail(
        "\"ports\" must name the ports of the server, such as {\"port\": 7000}, so that other "
        "machines can close them to strangers");
  }
  // Only these ports are known to be free there. Another one may lead to the machine's own store.
  const auto has_client = [&](const auto& port) {
    return UsualProbeOf(*file.borrowed).ends_with(":{" + port.first + "}");
  };
  if (file.borrowed && node.site().remote && std::ranges::none_of(file.ports, has_client)) {
    commands.Fail("with --cluster, \"client\" must take its port from \"ports\", as in {port}");
  }
  Deployment what = {.store = file.name, .bin = std::move(bin), .environment = file.environment};
  if (!file.start.empty()) {
    what.programs = {{"start", file.StartOf(index).first}, {"replace", file.ReplaceOf(index)}};
  }
  what.questions["check"] = file.check;
  for (const NodeProbe* probe : file.Probes()) {
    if (probe != &file.cleanup) what.questions[probe->field] = probe->command;
  }
  what.client = file.client;
  AddFilePaths(file.files, node.data_directory(), node.site().scratch, &what.paths);
  for (const FileTemplate& each : file.files) {
    for (const std::string& line : each.lines) {
      if (line.contains("{dir}")) what.uploads.insert(file.file.parent_path());
    }
  }
  co_await commands.Deploy(node, what, values);
  co_await commands.RequireCheckOn(node, file.check, values);
}

}  // namespace cleave
