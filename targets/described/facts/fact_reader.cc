// See fact_reader.h.
#include "targets/described/facts/fact_reader.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/nodes/last_words.h"
#include "targets/described/facts/fact_numbers.h"

namespace cleave {
namespace {

constexpr size_t kMostRolesSeen = 8, kLongestQuotedFact = 200;

/// The values with these names; null if one is missing. A long value becomes a digest.
Json NamedFacts(const Json& values, const std::vector<std::string>& names) {
  constexpr size_t kLongestFact = 500;
  Json named = Json::object();
  for (const std::string& name : names) {
    if (!values.contains(name)) return nullptr;
    named[name] = values[name];
    if (values[name].is_number()) continue;
    const std::string text = DumpJson(values[name]);
    if (text.size() <= kLongestFact) continue;
    named[name] = Format("{}… #{}", FirstBytes(text, 60), std::hash<std::string>()(text));
  }
  return named;
}

std::string QuotedFact(const std::string& text) {
  return Shorten(WithReplaced(Redact(text), '\n', ' '), kLongestQuotedFact);
}

std::optional<uint64_t> TermAmong(const Json& values) {
  return WholeNumber(AsFactNumber(At(values, "term")));
}

bool IsRoleOfLeader(const FactSource& source, const Json& role) {
  const std::string word = Lowercase(PlainText(AsFactNumber(role)));
  return source.leader.empty() ? word == "leader" || word == "true" : word == source.leader;
}

/// A value of that name that a position determines is none.
std::string GroupAmong(const FactSource& source, const Json& values) {
  const auto determines_it = [](const FactPosition& position) {
    return std::ranges::contains(position.values, "group");
  };
  if (!values.contains("group") || std::ranges::any_of(source.positions, determines_it))
    return source.group;
  return PlainText(values["group"]);
}

bool IsUsableFact(const FactSource& source, const std::string& name, const Json& values) {
  if (source.rules.Names().contains(name)) return AsRuleNumber(values[name]).is_number();
  const auto orders = [&](const FactPosition& position) { return position.names.front() == name; };
  if (std::ranges::any_of(source.positions, orders)) return IsPosition(AsFactNumber(values[name]));
  return name == "term" ? TermAmong(values).has_value() : !values[name].is_null();
}

}  // namespace

void FactReader::CountValues(const FactSource& source, const Json& values) {
  Account& account = accounts_[&source];
  for (const std::string& name : source.declared) {
    if (!values.contains(name) || account.usable.contains(name)) continue;
    if (IsUsableFact(source, name, values)) account.usable.insert(name);
    account.unusable[name] = DumpJson(values[name]);
  }
  // A page without paths declares nothing, but a role is of no use without its term.
  if (values.contains("term")) account.unusable["term"] = DumpJson(values["term"]);
  if (TermAmong(values)) account.usable.insert("term");
  if (account.example.empty()) account.example = DumpJson(values);
}

ToldFacts FactReader::Take(const FactSource& source, TermStream stream, const Json& values,
                           const Json& again) {
  CountValues(source, values);
  Account& account = accounts_[&source];
  ToldFacts told = {std::move(stream)};
  if (GroupAmong(source, again) != told.stream.group) return told;
  const Json& role = At(values, "role");
  if (At(values, "term") == At(again, "term") && role == At(again, "role")) {
    told.term = TermAmong(values);
    if (!role.is_null()) told.leads = IsRoleOfLeader(source, role);
  }
  told.quote = QuotedFact(DumpJson({{"role", role}, {"term", At(values, "term")}}));
  if (told.leads && account.roles.size() < kMostRolesSeen) {
    account.roles.insert(Shorten(Redact(PlainText(role)), 40));
  }
  account.led = account.led || told.leads == true;
  led_ = led_ || account.led;

  for (const FactPosition& kind : source.positions) {
    ToldPosition one = {NamedFacts(values, kind.names), NamedFacts(values, kind.values),
                        kind.committed};
    if (one.position.is_null() || one.values.is_null()) continue;
    if (one.position != NamedFacts(again, kind.names) ||
        one.values != NamedFacts(again, kind.values)) {
      one.values = Json::object();
    }
    one.position.front() = AsFactNumber(one.position.front());
    if (IsPosition(one.position.front())) told.positions.push_back(std::move(one));
  }
  told.source = source.field;
  if (!source.rules.Names().empty()) told.state = source.rules.StateAmong(values, again);
  account.heard = account.heard || told.term || !told.positions.empty() || !told.state.empty();
  return told;
}

ToldFacts FactReader::TakeAnswers(const std::string& node, const FactSource& source,
                                  const ProbeAnswer& first, const ProbeAnswer& again) {
  const Json values = source.ValuesOfAnswer(first);
  if (!values.is_object() || values.empty()) {
    accounts_[&source].failure =
        first.yes() ? Format("lacks the values: {}", first.output) : ProbeFailure(first);
    return {{node}};
  }
  if (std::string& example = accounts_[&source].example; example.empty()) example = first.output;
  return Take(source, {node, source.field, "", GroupAmong(source, values)}, values,
              &again == &first ? values : source.ValuesOfAnswer(again));
}

std::vector<ToldFacts> FactReader::TakeLine(const std::string& node, const std::string& file,
                                            const std::string& line, bool delayed) {
  std::vector<ToldFacts> all;
  const bool coloured = line.contains('\x1b');
  for (const FactSource& source : sources_) {
    if (!source.log) continue;
    Json values = coloured ? source.ValuesOfLine(WithoutColours(line)) : Json();
    if (!values.is_object()) values = source.ValuesOfLine(line);  // A pattern may name the codes.
    if (!values.is_object()) continue;

    // A log stays the same one when it is rotated.
    const TermStream stream = {node, "log", file.substr(0, file.find(".log")),
                               GroupAmong(source, values)};
    const TermStream any_file = {node, "log", "", stream.group};
    if (const auto term = TermAmong(values); term && (!delayed || *term > logged_terms_[stream]))
      logged_terms_[stream] = logged_terms_[any_file] = *term;
    // A line such as "election won" is about the last term that the node has logged.
    const uint64_t last = logged_terms_[logged_terms_.contains(stream) ? stream : any_file];
    const bool infers = values.contains("role") && !values.contains("term") && last > 0;
    if (infers) values["term"] = last;
    all.push_back(Take(source, stream, values, values));
    all.back().quote = QuotedFact(WithoutColours(line));
    all.back().delayed = delayed;
    all.back().term_inferred = infers;
  }
  return all;
}

std::vector<FactGap> FactReader::GapsOf(const FactSource& source, const Account& account) const {
  // A log may have nothing to say.
  const bool owed = !source.log && !source.optional;
  if (account.example.empty()) {
    return {{source.field,
             source.log ? "no line of a log matches" : Format("it {}", QuotedFact(account.failure)),
             owed}};
  }
  std::vector<FactGap> gaps;
  std::set<std::string> names = source.declared;
  if (!account.roles.empty()) names.insert("term");
  for (const std::string& name : names) {
    if (account.usable.contains(name)) continue;
    const std::string subject = Format("\"{}\" of {}", name, source.field);
    const bool declared = source.declared.contains(name);
    if (account.unusable.contains(name)) {
      gaps.push_back(
          {subject,
           Format("Cleave cannot use a value such as {}", QuotedFact(account.unusable.at(name))),
           declared || !account.heard});
    } else {
      // Even in an optional source, the name in a rule may be misspelt. But a store that
      // elects by a lease has roles and no terms, so only a term that the file names is owed.
      const bool of_rule = !source.log && source.rules.Names().contains(name);
      gaps.push_back({subject, Format("it is missing in {}", QuotedFact(account.example)),
                      of_rule || (owed && declared)});
    }
  }
  if (!account.heard && gaps.empty()) {
    gaps.push_back(
        {source.field, Format("it lacks the values: {}", QuotedFact(account.example)), owed});
  }
  if (led_ && !account.led && !account.roles.empty() && !source.log) {
    gaps.push_back({Format("\"role\" of {}", source.field),
                    WhyNoLeaderAmong({account.roles.begin(), account.roles.end()})});
  }
  return gaps;
}

std::vector<FactGap> FactReader::Gaps() const {
  std::vector<FactGap> gaps;
  for (const FactSource& source : sources_) {
    const Account account = accounts_.contains(&source) ? accounts_.at(&source) : Account();
    std::ranges::move(GapsOf(source, account), std::back_inserter(gaps));
  }
  return gaps;
}

std::vector<std::string> FactReader::RolesWithoutLeader() const {
  std::set<std::string> roles;
  for (const auto& [source, account] : accounts_) {
    if (!led_ && account.usable.contains("term"))
      roles.insert(account.roles.begin(), account.roles.end());
  }
  return {roles.begin(), roles.end()};
}

std::string WhyNoLeaderAmong(const std::vector<std::string>& roles) {
  const auto sounds_so = [](const std::string& role) {
    return Lowercase(role).contains("lead");
  };
  const auto likely = std::ranges::find_if(roles, sounds_so);
  return "no node was seen to lead, and the roles were " + Join(roles) +
         R"(: name that of a leader in its source of "facts", as in "leader": )" +
         DumpJson(likely == roles.end() ? "ROLE" : *likely);
}

}  // namespace cleave
