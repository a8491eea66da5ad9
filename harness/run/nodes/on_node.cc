// See on_node.h. Each function makes one task for Node::Perform.
#include "harness/run/nodes/on_node.h"

#include "harness/base/base64.h"

namespace cleave {

namespace fs = std::filesystem;

asio::awaitable<FileFacts> LookOn(Node& node, fs::path path) {
  const Json task = {{"do", "look"}, {"path", path.string()}};
  const Json seen = co_await node.Perform(task);
  FileFacts facts;
  if (seen.is_null()) co_return facts;
  facts.exists = true;
  facts.executable = seen.at("executable");
  facts.resolved = seen.at("resolved").get<std::string>();
  facts.modified = seen.at("modified");
  seen.at("entries").get_to(facts.entries);
  co_return facts;
}

asio::awaitable<bool> ExistsOn(Node& node, fs::path path) {
  const FileFacts facts = co_await LookOn(node, std::move(path));
  co_return facts.exists;
}

asio::awaitable<std::string> ReadOn(Node& node, fs::path file) {
  const Json task = {{"do", "read"}, {"path", file.string()}};
  const Json bytes = co_await node.Perform(task);
  co_return Base64Decode(bytes.get<std::string>()).value_or("");
}

asio::awaitable<void> WriteOn(Node& node, fs::path file, std::string text) {
  const Json task = {{"do", "write"}, {"path", file.string()}, {"bytes", Base64Encode(text)}};
  co_await node.Perform(task);
}

asio::awaitable<void> RemoveOn(Node& node, fs::path path) {
  const Json task = {{"do", "remove"}, {"path", path.string()}};
  co_await node.Perform(task);
}

asio::awaitable<std::string> VariableOn(Node& node, std::string name) {
  const Json task = {{"do", "variable"}, {"name", name}};
  const Json value = co_await node.Perform(task);
  co_return value.get<std::string>();
}

asio::awaitable<CommandResult> RunOn(Node& node, ChildOptions options,
                                     std::chrono::milliseconds limit, size_t most_output) {
  const Json task = {{"do", "run"},
                     {"argv", options.argv},
                     {"environment", options.environment},
                     {"path", options.directory.string()},
                     {"ms", limit.count()},
                     {"most-output", most_output}};
  const Json ran = co_await node.Perform(task);
  CommandResult result;
  result.succeeded = ran.at("succeeded");
  ran.at("ending").get_to(result.ending);
  ran.at("output").get_to(result.output);
  co_return result;
}

asio::awaitable<LostData> LosePowerOn(Node& node, PowerLoss loss) {
  const Json task = {{"do", "lose-power"},
                     {"torn", loss.torn},
                     {"seed", loss.seed},
                     {"strict", loss.strict},
                     {"zeros", loss.zeros}};
  const Json counts = co_await node.Perform(task);
  const LostData lost = {counts.at("bytes"), counts.at("files"), counts.at("names"),
                         counts.value("destroyed", Json())};
  co_return lost;
}

asio::awaitable<Json> StruckCallsOn(Node& node, DiskTrouble::Kind kind) {
  return node.Perform({{"do", "struck-calls"}, {"kind", kind}});
}

asio::awaitable<ClockShift> ShiftClockOn(Node& node, ClockShift shift) {
  const Json task = {{"do", "shift-clock"},
                     {"offset", shift.offset},
                     {"drift", shift.drift},
                     {"period", shift.period}};
  const Json begin = co_await node.Perform(task);
  shift.begin = begin;
  co_return shift;
}

asio::awaitable<int64_t> WipeOn(Node& node) {
  const Json task = {{"do", "wipe"}};
  const Json wiped = co_await node.Perform(task);
  co_return wiped.at("files").get<int64_t>();
}

asio::awaitable<Json> ChooseDamageOn(Node& node, const Json& parameters, uint64_t seed) {
  return node.Perform({{"do", "choose-damage"}, {"parameters", parameters}, {"seed", seed}});
}

asio::awaitable<Json> DamageOn(Node& node, const Json& parameters) {
  return node.Perform({{"do", "damage"}, {"parameters", parameters}});
}

asio::awaitable<void> UndoDamageOn(Node& node, std::string file) {
  const Json task = {{"do", "undo-damage"}, {"file", file}};
  co_await node.Perform(task);
}

}  // namespace cleave
