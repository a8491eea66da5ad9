// Reads the rules of a source, and puts the store's own names into those of Raft.
#include "targets/described/facts/state_rules.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/json_at.h"
#include "targets/described/facts/fact_numbers.h"

namespace cleave {
namespace {

/// They follow from figures 2 and 13 of the Raft paper. None compares the memory with the disk, and
/// none says that a value survives a crash, because a correct Raft may write in the background.
/// Installing a snapshot need not move the log or the commit index, which is why max is there.
constexpr const char* kRulesOfRaft[] = {"last_term <= term",
                                        "snapshot_term <= term",
                                        "vote_term <= term",
                                        "commit_index <= max(last_index, snapshot_index)",
                                        "applied_index <= max(commit_index, snapshot_index)",
                                        "first_index <= snapshot_index + 1"};

void AddStateRule(const JsonReader& in, const std::string& text, bool after_recovery,
                  StateRules* rules) {
  try {
    const StateRule rule = {FactRule(text), after_recovery};
    const auto same = [&rule](const StateRule& other) {
      return other.comparison.words() == rule.comparison.words();
    };
    if (std::ranges::none_of(rules->always, same)) rules->always.push_back(rule);
  } catch (const std::invalid_argument& error) {
    in.Fail("cannot read the rule " + DumpJson(text) + ": " + error.what() +
            R"(. A rule is one comparison, such as "first_index <= snapshot_index + 1")");
  }
}

std::string WithNamesOfStore(const std::string& rule, const Json& fields) {
  static const RE2 kWord(R"((\w+)(\W*))");
  re2::StringPiece rest(rule);
  std::string text;
  for (std::string word, symbols; RE2::Consume(&rest, kWord, &word, &symbols);) {
    text += fields.contains(word) ? TextAt(fields, word, "0") : word;
    text += symbols;
  }
  return text;
}

void RequireFieldsOfRaft(const JsonReader& raft) {
  raft.RequireKeys({"term", "vote_term", "commit_index", "applied_index", "first_index",
                    "last_index", "last_term", "snapshot_index", "snapshot_term"});
  for (const auto& [field, name] : raft.json().items()) {
    if (field == "snapshot_index" && name == 0) continue;
    if (name.is_string() && IsNameOfValue(name.get<std::string>())) continue;
    raft.Expect(field, R"(the name of a value; "values" gives a name to a path)", name);
  }
}

void AddRulesOfRaft(const JsonReader& in, StateRules* rules) {
  const std::string what = R"(the store's names, e.g. {"term": "epoch", "last_term": "log_epoch"})";
  const Json& fields = in.Object("raft", what);
  if (fields.empty()) in.Expect("raft", what, fields);
  const JsonReader raft = in.Part("raft", fields);
  RequireFieldsOfRaft(raft);

  const auto is_named = [&fields](const std::string& field) { return fields.contains(field); };
  std::set<std::string> used;
  if (fields.size() > 1 && At(fields, "snapshot_index") == 0) used.insert("snapshot_index");
  for (const char* text : kRulesOfRaft) {
    const std::vector<std::string> needed = FactRule(text).names();
    if (!std::ranges::all_of(needed, is_named)) continue;
    used.insert(needed.begin(), needed.end());
    AddStateRule(in, WithNamesOfStore(text, fields), true, rules);
  }
  // A field without a rule would only seem to be checked.
  for (const char* text : kRulesOfRaft) {
    const FactRule rule(text);
    for (const std::string& field : rule.names()) {
      if (!is_named(field) || used.contains(field)) continue;
      raft.Fail("no rule would check \"" + field + "\": leave it out, or name all fields of `" +
                text + R"(`. A store without snapshots has "snapshot_index": 0)");
    }
  }
}

}  // namespace

std::set<std::string> StateRules::Names() const {
  std::set<std::string> names(durable.begin(), durable.end());
  for (const StateRule& rule : always) {
    names.insert(rule.comparison.names().begin(), rule.comparison.names().end());
  }
  return names;
}

std::vector<std::string> StateRules::MissingAmong(const Json& values) const {
  std::vector<std::string> missing;
  for (const std::string& name : Names()) {
    if (AsRuleNumber(At(values, name)).is_null()) missing.push_back(name);
  }
  return missing;
}

bool StateRules::MayBeUnloaded(const Json& state) const {
  const auto is_unset = [&](const std::string& name) {
    return !state.contains(name) || state[name] == 0;
  };
  return std::ranges::any_of(durable, is_unset) ||
         std::ranges::any_of(always, [&](const StateRule& rule) {
           return !rule.after_recovery && rule.comparison.Holds(state) == false &&
                  std::ranges::any_of(rule.comparison.names(), is_unset);
         });
}

Json StateRules::StateAmong(const Json& values, const Json& again) const {
  Json state = Json::object();
  for (const std::string& name : Names()) {
    if (const Json number = AsRuleNumber(At(values, name)); !number.is_null()) state[name] = number;
  }
  for (const StateRule& rule : always) {
    if (rule.comparison.Holds(state) != false) continue;
    for (const std::string& name : rule.comparison.names()) {
      if (At(values, name) != At(again, name)) state.erase(name);
    }
  }
  return state;
}

StateRules ReadStateRules(const JsonReader& in) {
  StateRules rules = {{}, in.Texts("durable")};
  for (const std::string& name : rules.durable) {
    if (!IsNameOfValue(name)) in.Expect("durable", R"(names of values, e.g. ["vote_term"])", name);
  }
  // These come first, so that a file can make a rule of Raft count right after a restart.
  for (const std::string& text : in.Texts("always")) AddStateRule(in, text, false, &rules);
  if (in.Find("raft") != nullptr) AddRulesOfRaft(in, &rules);
  return rules;
}

}  // namespace cleave
