// See data_program.h.
#include "targets/described/access/data_program.h"

#include <algorithm>
#include <sstream>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/record/logins/secrets.h"
#include "targets/common/programs.h"
#include "targets/connect/login_words.h"
#include "targets/described/described_environment.h"
#include "targets/described/requests/send_probe.h"
#include "targets/releases/maven.h"
#include "targets/releases/releases.h"

namespace cleave {
namespace {

constexpr char kOwnerVariable[] = "CLEAVE_OWNER", kCursorVariable[] = "CLEAVE_CURSOR";

std::string FolderOfDriver(const UserDescription& file, const TargetOptions& options) {
  std::string bin = BinFolder(options, file.settings);
  const std::optional<MavenRecipe> maven = ReadMaven(file.file, file.json);
  if (!bin.empty() || !maven) return bin;
  maven->RequireBuilt(maven->release);
  return ReleaseFolder(file.name, maven->release) / "bin";
}

TlsLevel TlsOfCheck(const Json& line, bool asked) {
  static const std::map<std::string, TlsLevel> kLevels = {{"none", TlsLevel::kNone},
                                                          {"unverified", TlsLevel::kUnverified},
                                                          {"authority", TlsLevel::kAuthority},
                                                          {"verified", TlsLevel::kVerified}};
  const auto level = kLevels.find(TextAt(line, "tls"));
  if (level == kLevels.end()) {
    throw StoreError("data", R"("data" must print "tls": none, unverified, authority or verified)");
  }
  if (asked && level->second == TlsLevel::kNone) {
    throw StoreError("data", "the URL asks for TLS, and \"data\" has connected without it");
  }
  return level->second;
}

}  // namespace

DataProgram::DataProgram(UserDescription file, const TargetOptions& options)
    : file_(std::move(file)),
      commands_(file_.file,
                DescribedEnvironment(file_.environment, file_.name, FolderOfDriver(file_, options)),
                file_.hint) {
  commands_.SendRequests(file_.environment);
}

asio::awaitable<std::vector<Json>> DataProgram::Run(std::string step, Placeholders server) const {
  const bool cleanup = file_.connect.data.empty();
  const std::string field = cleanup ? "cleanup" : "data";
  ChildOptions child =
      commands_.OnController(field, cleanup ? file_.cleanup.command : file_.connect.data, server);
  if (!cleanup) child.argv.push_back(step);
  child.environment[kOwnerVariable] = server[kOwnerVariable];
  child.environment[kCursorVariable] = server[kCursorVariable];
  const CommandResult result = co_await RunCommand(std::move(child), kDataTime);
  std::vector<Json> lines;
  std::istringstream output(result.output);
  for (std::string text; !cleanup && std::getline(output, text);) {
    Json line = TryParseJson(text);
    if (line.contains("error")) throw StoreError(step, Redact(TextAt(line, "error")));
    if (line.is_object()) lines.push_back(std::move(line));
  }
  if (!cleanup && result.succeeded && result.output.size() >= kUsualOutput) {
    throw StoreError(step, "\"data\" printed more than 64 KiB");
  }
  if (result.succeeded) co_return lines;
  const ProbeAnswer answer = {.ending = result.ending, .output = result.output};
  throw StoreError(result.late ? "timeout" : step, Format("\"{}\" {}{}", field, answer.Words(),
                                                          result.late ? "" : commands_.Hint()));
}

asio::awaitable<std::vector<Json>> DataProgram::RunRound(std::string step, Placeholders server,
                                                         DataRounds* rounds) const {
  server[kCursorVariable] = rounds->cursor;
  std::vector<Json> lines = co_await Run(step, std::move(server));
  const bool more = !lines.empty() && At(lines.back(), "more") == true;
  const std::string cursor = more ? TextAt(lines.back(), "cursor") : "";
  if (!cursor.empty() && cursor == rounds->cursor) {
    throw StoreError(step, Format("the step {} of \"data\" makes no progress", step));
  }
  *rounds = {cursor, !more};
  co_return lines;
}

asio::awaitable<void> DataProgram::Read(Placeholders server) const {
  co_await Run("read", std::move(server));
}

asio::awaitable<std::vector<std::string>> DataProgram::Check(Placeholders server) const {
  const std::vector<Json> lines = co_await Run("check", server);
  const Json line = lines.empty() ? Json::object() : lines.back();
  const TlsLevel tls = TlsOfCheck(line, !server.at("CLEAVE_TLS").empty());
  std::vector<std::string> actions = {LoginWords(TextAt(line, "account"), tls)};
  for (const Json& action : ListAt(line, "plan")) actions.push_back(PlainText(action));
  co_return actions;
}

asio::awaitable<void> DataProgram::Create(Placeholders server, std::string owner) const {
  server[kOwnerVariable] = std::move(owner);
  co_await Run("create", std::move(server));
}

asio::awaitable<bool> DataProgram::Shows(Placeholders server) const {
  const std::vector<Json> lines = co_await Run("show", std::move(server));
  co_return !lines.empty() && At(lines.back(), "found") == true;
}

asio::awaitable<std::vector<Leftover>> DataProgram::List(Placeholders server, std::string base,
                                                         DataRounds* rounds) const {
  const std::vector<Json> lines = co_await RunRound("list", std::move(server), rounds);
  std::vector<Leftover> found;
  for (const Json& line : lines) {
    const std::string prefix = TextAt(line, "prefix");
    const std::string scope = ScopeAtStart(prefix.substr(std::min(base.size(), prefix.size())));
    if (scope.empty() || prefix != Format("{}{}_", base, scope)) continue;
    found.push_back({.scope = scope, .owner = TextAt(line, "owner")});
  }
  co_return found;
}

asio::awaitable<bool> DataProgram::Drop(Placeholders server, DataRounds* rounds) const {
  if (!file_.cleanup.forms) {
    co_await RunRound("drop", std::move(server), rounds);
    co_return rounds->done;
  }
  const std::shared_ptr<RequestSender> not_owned(std::shared_ptr<void>(), &commands_.sender());
  ProbeAnswer answer;
  answer = co_await SendProbe(not_owned, file_.cleanup, commands_.WithVariables(server), kDataTime,
                              answer);
  if (!answer.yes()) throw StoreError("cleanup", "\"cleanup\" " + answer.Words());
  co_return true;
}

}  // namespace cleave
