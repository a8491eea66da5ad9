// See fact_source.h.
#include "targets/described/facts/fact_source.h"

#include <re2/re2.h>

#include <algorithm>
#include <bit>

#include "harness/base/duration.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/split.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "targets/described/described_commands.h"
#include "targets/described/description.h"
#include "targets/described/description_reader.h"
#include "targets/described/facts/fact_numbers.h"
#include "targets/described/requests/grpc/grpc_method.h"
#include "targets/registry.h"

namespace cleave {
namespace {

void ReadFactPositions(const JsonReader& in, FactSource* source) {
  const std::string what = R"(the values that each position determines, e.g. {"index": ["hash"]})";
  for (const auto& [names, values] : in.Object("at", what).items()) {
    FactPosition& position = source->positions.emplace_back();
    position.names.append_range(SplitWords(WithReplaced(names, ',', ' ')));
    if (position.names.empty()) in.Expect("at", what, names);
    position.values = in.Words("at", what, values);
  }
  for (const std::string& name : in.Texts("committed")) {
    const std::vector<std::string> alone = {name};
    auto known = std::ranges::find(source->positions, alone, &FactPosition::names);
    if (known == source->positions.end()) known = source->positions.insert(known, {alone, {}});
    known->committed = true;
  }
  for (const FactPosition& position : source->positions) {
    source->declared.insert(position.names.begin(), position.names.end());
    source->declared.insert(position.values.begin(), position.values.end());
  }
}

/// `told` are the names that the source gives to its values.
void RequireNamesOfFacts(const JsonReader& in, const FactSource& source,
                         const std::vector<std::string>& told) {
  for (const std::string& name : source.declared) {
    if (!std::ranges::contains(told, name)) in.Fail(UnknownWord("value", name, told));
  }
  const bool of_terms = std::ranges::count(told, "term") + std::ranges::count(told, "role") > 0;
  if (source.declared.empty() && !of_terms && source.role.empty()) {
    in.Fail(R"(nothing would be checked: add "at" or "committed", a rule, )"
            R"(or a value "term" or "role")");
  }
}

void ReadLogSource(const JsonReader& in, FactSource* source) {
  in.RequireKeys({"log", "role", "leader", "group", "at", "committed", "stores_votes", "always",
                  "durable", "raft"});
  source->role = in.Text("role");
  source->log = std::make_shared<RE2>(in.Text("log"), RE2::Quiet);
  if (!source->log->ok()) {
    in.Fail(R"re("log" must be a regular expression, e.g. "term (?P<term>[0-9]+)": )re" +
            source->log->error());
  }
  std::vector<std::string> groups;
  for (const auto& [name, number] : source->log->NamedCapturingGroups()) groups.push_back(name);
  RequireNamesOfFacts(in, *source, groups);
  source->declared.insert(groups.begin(), groups.end());
}

void ReadAskedSource(const JsonReader& in, const ProbeReader& probes, FactSource* source) {
  in.RequireKeys({"ask", "leader", "group", "at", "committed", "every", "one_moment", "optional",
                  "stores_votes", "until_unexpected", "always", "durable", "raft"});
  in.Require("ask", R"(a request or a command, unless there is a "log")");
  source->ask = probes.Read(in, "ask", source->field, {{"values"}});
  source->until_unexpected = in.Flag("until_unexpected");
  source->one_moment = in.Flag("one_moment");
  source->optional = in.Flag("optional");
  static const RE2 kTime(R"([1-9]\d{0,4}(ms|s))");
  const std::string every = in.Text("every", "100ms");
  if (!RE2::FullMatch(every, kTime)) in.Expect("every", R"(a time such as "50ms" or "2s")", every);
  source->every = std::chrono::milliseconds(ParseDuration(every) / 1'000'000);
  std::vector<std::string> told;
  for (const RequestForm& form : source->ask.requests()) {
    for (const auto& [name, place] : form.values) told.push_back(name);
  }
  if (!told.empty()) RequireNamesOfFacts(in, *source, told);
  source->declared.insert(told.begin(), told.end());
}

/// The facts of a compiled target. Its file knows {ip}, {node}, and the names of Target::Access.
class FactsOfFile : public FactTeller {
 public:
  FactsOfFile(const std::filesystem::path& file, const Target& target)
      : target_(target), commands_(file, {}, "") {
    const Json json = ReadDescriptionFile(file);
    const DescriptionReader in(file, json);
    sources_ = ReadFactSources(in, ProbeReader(in, {}));
    commands_.SendRequests({});
  }

  const std::vector<FactSource>& fact_sources() const override { return sources_; }
  asio::awaitable<ProbeAnswer> AskForFacts(const Node& node,
                                           const FactSource& source) const override {
    Placeholders values;
    for (const auto& [name, value] : target_.Access(node)) values[Lowercase(name)] = value;
    values["ip"] = node.address();
    values["node"] = node.name();
    values["data"] = node.log_directory();
    for (const std::string& name : PlaceholdersIn(Join(source.ask.needs))) {
      if (values.contains(name)) continue;
      ProbeAnswer unsent;
      unsent.kind = ProbeAnswer::kForbidden;
      unsent.ending = "was not sent, because the {" + name + "} of " + node.name() + " is unknown";
      co_return unsent;
    }
    co_return co_await commands_.Ask(node, source.ask, values, kUsualProbeTimeout);
  }

 private:
  const Target& target_;
  DescribedCommands commands_;
  std::vector<FactSource> sources_;
};

}  // namespace

Json FactSource::ValuesOfAnswer(const ProbeAnswer& answer) const {
  if (!answer.yes() && answer.kind != ProbeAnswer::kUnusable) return nullptr;
  if (!answer.values.is_null()) return answer.values;
  Json values = TryParseJson(answer.output);
  if (!values.is_object()) {
    values = nullptr;
    for (const std::string& line : SplitLines(answer.output)) {
      const size_t equals = line.find('=');
      if (equals == std::string::npos) continue;
      values[line.substr(0, equals)] = WithoutLastBlanks(line.substr(equals + 1));
    }
  }
  for (Json& value : values) value = NumberIfDigits(std::move(value));
  if (ask.requests().empty() || !ask.requests().back().grpc) return values;
  for (const std::string& name : declared) {
    const Json value = At(values, ask.requests().back().grpc->NameInResponse(name));
    if (!value.is_null()) values[name] = value;
  }
  return values;
}

std::chrono::steady_clock::time_point FactSource::NextQuestion(
    std::chrono::steady_clock::time_point now, std::chrono::steady_clock::duration took) const {
  constexpr int kRestPerAnswer = 20;
  constexpr std::chrono::nanoseconds kLongestRest = std::chrono::seconds(5);
  const auto rest = std::min(took * kRestPerAnswer, kLongestRest);
  // The period only doubles, so that a slow node's moments stay among those of the others.
  const uint64_t slowness = rest / every;
  const auto period = every * static_cast<int64_t>(std::bit_floor(slowness | 1));
  const auto due = std::max(now, now + rest - period / 2).time_since_epoch();
  return std::chrono::steady_clock::time_point((due / period + 1) * period);
}

Json FactSource::ValuesOfLine(const std::string& line) const {
  if (!RE2::PartialMatch(line, *log)) return nullptr;
  std::vector<re2::StringPiece> groups(log->NumberOfCapturingGroups() + 1);
  log->Match(line, 0, line.size(), RE2::UNANCHORED, groups.data(), static_cast<int>(groups.size()));
  Json values = Json::object();
  if (!role.empty()) values["role"] = role;
  for (const auto& [name, number] : log->NamedCapturingGroups()) {
    if (!groups[number].empty()) values[name] = NumberIfDigits(std::string(groups[number]));
  }
  return values;
}

std::vector<FactSource> ReadFactSources(const JsonReader& in, const ProbeReader& probes) {
  std::vector<FactSource> sources;
  const Json* list = in.Find("facts");
  if (list == nullptr) return sources;
  if (!list->is_array()) {
    in.Expect("facts", R"(a list such as [{"ask": "http://{ip}:{port}/status", "at": …}])", *list);
  }
  for (const Json& entry : *list) {
    FactSource source;
    source.field = Format("facts[{}]", sources.size());
    const JsonReader part = in.Part(source.field, entry);
    ReadFactPositions(part, &source);
    source.rules = ReadStateRules(part);
    source.declared.merge(source.rules.Names());
    const Json& leader = At(entry, "leader");
    const bool flag = leader.is_boolean() || leader.is_number();
    source.leader = Lowercase(PlainText(AsFactNumber(flag ? leader : Json(part.Text("leader")))));
    source.group = At(entry, "group").is_number() ? DumpJson(entry["group"]) : part.Text("group");
    source.stores_votes = !entry.contains("stores_votes") || part.Flag("stores_votes");
    if (entry.contains("log")) {
      ReadLogSource(part, &source);
    } else {
      ReadAskedSource(part, probes, &source);
    }
    sources.push_back(std::move(source));
  }
  return sources;
}

std::shared_ptr<const FactTeller> FactTellerOf(const TargetInfo& info, const Target& target) {
  if (const auto* described = target.fact_teller()) {
    if (described->fact_sources().empty()) return nullptr;
    return {std::shared_ptr<void>(), described};  // The target owns itself.
  }
  const std::filesystem::path file = TargetsFolder() / info.name / (info.name + ".facts.json");
  if (!info.file.empty() || !exists(file)) return nullptr;
  return std::make_shared<FactsOfFile>(file, target);
}

}  // namespace cleave
