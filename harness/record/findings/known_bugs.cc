// See known_bugs.h.
#include "harness/record/findings/known_bugs.h"

#include <fnmatch.h>

#include <algorithm>
#include <ranges>

#include "harness/base/format.h"
#include "harness/base/json_reader.h"
#include "harness/base/read_file.h"
#include "harness/base/split.h"
#include "harness/base/suggest.h"
#include "harness/base/user_json.h"
#include "harness/base/words.h"
#include "harness/history/anomalies.h"
#include "harness/record/anomaly_context.h"
#include "harness/record/crash_words.h"
#include "harness/record/findings/causes.h"

namespace cleave {
namespace {

/// A row of the gallery with the same name has the title, the link and the versions.
KnownBug ReadKnownBug(const JsonReader& in, const Json& gallery) {
  in.RequireKeys(
      {"id", "targets", "title", "link", "anomaly", "options", "unless", "message", "affected",
       "skip", "faults", "requests", "spreads", "by_design", "keeps", "where", "functions"},
      {"id", "anomaly"});
  Json row;
  for (const Json& one : ListAt(gallery, "tests")) {
    if (TextAt(one, "name") == in.Text("id")) row = one;
  }
  const Json& about = At(row, "about");
  KnownBug bug = {{in.Text("id"), in.Text("title", TextAt(about, "title")),
                   in.Text("link", TextAt(about, "link")), in.Text("by_design")},
                  in.Texts("anomaly"),
                  in.Texts("options"),
                  in.Texts("unless"),
                  in.Text("message"),
                  VersionsOfRow(row),
                  in.Texts("skip"),
                  in.Texts("faults"),
                  in.Texts("requests"),
                  in.Flag("spreads"),
                  in.Text("keeps")};
  bug.where = in.Text("where", bug.about.by_design.empty() ? "before" : kBetweenPlace);
  const std::vector<std::string> places = {"before", kBetweenPlace, kFailoverPlace,
                                           kEitherWritePlace};
  if (!std::ranges::contains(places, bug.where)) in.Fail(UnknownWord("place", bug.where, places));
  if (bug.where == "before") bug.where.clear();
  bug.functions = in.Texts("functions");
  if (in.Find("affected") != nullptr) bug.versions.ranges = in.Texts("affected");
  for (const std::string& range : bug.versions.ranges) InVersionRange("1", range);
  if (bug.about.title.empty() || bug.about.link.empty())
    in.Fail(bug.about.id + R"( needs a "title" and a "link", here or in the gallery)");
  return bug;
}

bool HasAlternative(const std::string& text, const std::string& alternatives) {
  for (const std::string& one : SplitAt(alternatives, '|')) {
    if (text.contains(one)) return true;
  }
  return alternatives.empty();
}

/// Each name is followed by a space, so that a signature can name a whole one.
std::string NamesNeeded(const AnomalyContext::Names& names) {
  std::string text;
  for (const std::string& name : NamesOrNone(names)) text += name + " ";
  return text;
}

/// The runs of older releases do not say what an anomaly needed, but only what was asked for.
bool HasNeedsOf(const KnownBug& bug, const std::string& options, const SeenAnomalies& all,
                const SeenAnomaly& seen) {
  const bool older = seen.needs.is_null();
  const AnomalyContext context = ContextOf(seen.needs);
  std::vector<std::string> faults = {
      older ? options : NamesNeeded(context.faults) + NamesNeeded(context.ingredients)};
  // An anomaly that names no write is a symptom of the run's losses, and has no better excuse.
  std::set<FaultsByPlace> places = context.places;
  for (const SeenAnomaly& other : all) {
    const bool loses = AnomalyNamed(other.name).Has(AnomalyInfo::kLoss);
    if (context.places.empty() && loses) places.merge(ContextOf(other.needs).places);
  }
  for (const FaultsByPlace& of_write : places) {
    const auto there = of_write.find(bug.where);
    if (there == of_write.end()) continue;
    faults.push_back(NamesNeeded(std::vector(there->second.begin(), there->second.end())));
    if (!bug.store.empty()) faults.front() += faults.back();  // Only the places name roles.
  }
  std::string requests = NamesNeeded(ContextOf(seen.needs).requests);
  for (const SeenAnomaly& other : all) {
    if (bug.spreads) requests += NamesNeeded(ContextOf(other.needs).requests);
  }
  const auto preceded = [&faults](const std::string& text) {
    return std::ranges::all_of(faults, [&text](const std::string& names) {
      return text == "*" ? !names.empty() : HasAlternative(names, text);
    });
  };
  const auto sent = [&](const std::string& text) {
    return older || HasAlternative(requests, text);
  };
  const auto reached = [&context](const std::string& text) {
    return !context.functions || HasAlternative(NamesNeeded(context.functions), text);
  };
  return std::ranges::all_of(bug.faults, preceded) && std::ranges::all_of(bug.requests, sent) &&
         std::ranges::all_of(bug.functions, reached);
}

/// A bug shows under another name in each workload.
bool IsSymptom(const std::string& pattern, const SeenAnomalies& all, const SeenAnomaly& seen) {
  if (!seen.features.empty()) return false;
  AnomalyInfo kind = AnomalyNamed(seen.kind);
  if (kind.name.empty()) kind = AnomalyNamed(seen.name);
  const bool stale =
      kind.Has(AnomalyInfo::kByStaleRead) || AnomalyNamed(seen.name).Has(AnomalyInfo::kNeedsClock);
  if (pattern == "symptom:stale-read") return stale && BroadId(all, seen) != "lost-writes";
  return pattern == "symptom:lost-write" && (stale || kind.Has(AnomalyInfo::kByLostWrite));
}

bool ShowsBug(const KnownBug& bug, const std::string& options, const SeenAnomalies& all,
              const SeenAnomaly& seen) {
  const auto given = [&options](const std::string& text) { return HasAlternative(options, text); };
  const auto names_it = [&](const std::string& pattern) {
    return NamesAnomaly(pattern, seen.name) || NamesAnomaly(pattern, seen.kind) ||
           IsSymptom(pattern, all, seen) || NamesAnomaly(pattern, kIdMark + BroadId(all, seen));
  };
  const std::string lines = Format("{}\n{}", seen.log_line, TextAt(seen.needs, kSignOfCrash));
  const std::string message =
      seen.log_line.empty() ? Format("{}\n{}", seen.sentence, seen.explanation) : lines;
  // A resumed night has lost the explanation, but remembers what it matched.
  const bool says_it = HasAlternative(message, bug.message) ||
                       (seen.explanation.empty() && seen.bug.id == bug.about.id);
  const bool kept = seen.broken.empty() ? seen.explanation.empty() && seen.bug.id == bug.about.id
                                        : !std::ranges::contains(seen.broken, bug.keeps);
  if (!bug.keeps.empty() && !kept) return false;
  return std::ranges::any_of(bug.anomalies, names_it) && std::ranges::all_of(bug.options, given) &&
         std::ranges::none_of(bug.unless, given) && says_it && HasNeedsOf(bug, options, all, seen);
}

/// The version of a stack lists its stores: "with postgres 15.14, valkey 8.1.1".
std::string VersionOfStore(const KnownBug& bug, const std::string& version) {
  if (bug.store.empty()) return version;
  const std::string name = Format(" {} ", bug.store.substr(0, bug.store.find(' ')));
  const std::string list = version + ",";
  if (!list.contains(name)) return "";
  const size_t begin = list.find(name) + name.size();
  return list.substr(begin, list.find(',', begin) - begin);
}

}  // namespace

std::vector<KnownBug> ReadKnownBugsOfStack(const std::filesystem::path& targets,
                                           const std::vector<StoreInStack>& stores) {
  std::vector<KnownBug> bugs;
  for (const StoreInStack& store : stores) {
    for (KnownBug& bug : ReadKnownBugs(targets, store.words.substr(0, store.words.find(' ')))) {
      // A setting loses data at a fault of this very store, whoever talks to it.
      const bool by_setting = !bug.about.by_design.empty() && bug.where == kBetweenPlace &&
                              bug.faults.size() == 1 && bug.faults[0] != "*";
      // Behind an application, its own bugs look the same, and the fault may have struck it.
      if (!store.serves && !by_setting && !bug.faults.empty() && bug.message.empty()) continue;
      if (by_setting) {
        std::vector<std::string> faults;
        for (const auto fault : std::views::split(bug.faults[0], '|'))
          faults.push_back(FaultOfRole(std::string(std::from_range, fault), store.role) + " ");
        bug.faults = {Join(faults, "|")};
      }
      bug.store = Format("{} --nodes {}", store.words, store.nodes);
      bugs.push_back(std::move(bug));
    }
  }
  return bugs;
}

std::vector<KnownBug> ReadKnownBugs(const std::filesystem::path& targets,
                                    const std::string& target) {
  std::vector<KnownBug> bugs;
  std::error_code absent;
  for (const auto& folder : std::filesystem::directory_iterator(targets, absent)) {
    const auto file = folder.path() / "known-bugs.json", rows = folder.path() / "gallery.json";
    if (!exists(file, absent)) continue;
    const Json json = TryParseJson(ContentOfFile(file));
    const JsonReader in(json, file.string());
    in.RequireKeys({"version", "targets", "bugs"}, {"version", "targets", "bugs"});
    if (json["version"] != 1) in.Fail("its version needs a newer Cleave");
    if (!std::ranges::contains(in.Texts("targets"), target)) continue;
    const Json gallery = exists(rows, absent) ? ReadUserJson(rows) : Json();
    for (const Json& entry : json["bugs"]) {
      const JsonReader bug = in.Part("bugs", entry);
      const std::vector<std::string> only = bug.Texts("targets");
      if (only.empty() || std::ranges::contains(only, target))
        bugs.push_back(ReadKnownBug(bug, gallery));
    }
  }
  return bugs;
}

bool NamesAnomaly(const std::string& pattern, const std::string& word) {
  const auto hyphenated = [](std::string text) {
    std::ranges::replace(text, ' ', '-');
    return text;
  };
  // Otherwise `*lost*` would also name every anomaly whose id has that word.
  if (pattern.starts_with(kIdMark) != word.starts_with(kIdMark)) return false;
  return fnmatch(hyphenated(pattern).c_str(), hyphenated(word).c_str(), FNM_CASEFOLD) == 0;
}

void RecogniseBugs(const std::vector<KnownBug>& bugs, const std::string& arguments,
                   const std::string& store_version, SeenAnomalies* all) {
  // With a space at its end, a text can name a whole value.
  const std::string options = arguments + " ";
  for (SeenAnomaly& seen : *all) {
    const auto bug = std::ranges::find_if(bugs, [&](const KnownBug& one) {
      return ShowsBug(one, Format("{}{} ", options, one.store), *all, seen) &&
             IsAffected(one.versions, VersionOfStore(one, store_version));
    });
    seen.bug = bug != bugs.end() ? bug->about : PublishedBug();
  }
}

std::vector<KnownCause> KnownCausesOf(const std::filesystem::path& targets, const TestRecord& test,
                                      const Judgement& judgement, size_t worst) {
  SeenAnomalies all = SeenAnomaliesOf(judgement);
  std::vector<StoreInStack> stores;
  for (const auto& [name, role] : At(test.target_description, "roles").items()) {
    if (!role.contains("target")) continue;
    stores.push_back({name, TextAt(role, "target"),
                      test.roles.contains(name) ? test.roles.at(name).size() : 0,
                      name == TextAt(test.target_description, "serves")});
  }
  RecogniseBugs(
      stores.empty() ? ReadKnownBugs(targets, test.target) : ReadKnownBugsOfStack(targets, stores),
      Join(test.options.command, " "), test.target_version, &all);
  std::ranges::stable_partition(all,
                                [worst](const SeenAnomaly& seen) { return seen.number == worst; });
  std::vector<KnownCause> causes;
  for (const SeenAnomaly& seen : all) {
    const PublishedBug& bug = seen.bug;
    if (bug.id.empty() || std::ranges::contains(causes, bug.id, &KnownCause::id)) continue;
    causes.push_back({seen.number, seen.kind, bug.id, bug.title, bug.link, bug.by_design});
  }
  return causes;
}

}  // namespace cleave
