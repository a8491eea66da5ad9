// A role marks exactly one node, and moves to another when that node is killed. A term is a number
// on which the nodes agree, which writes leave alone, and which each failover raises.
#include "harness/commands/init/learn/status_page.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/format.h"
#include "harness/commands/init/learn/experiment.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

/// Fields of JSON are named by their paths, and those of a text by a pattern for their labels.
using StatusFields = std::map<std::string, Json>;
using StatusPages = std::map<Node*, StatusFields>;

StatusFields FieldsOfStatus(const std::string& text) {
  ObservedCall call;
  call.key = "{key}";
  call.answer.body = ParseBody(text);
  StatusFields fields;
  if (call.answer.body.is_structured()) {
    fields = SeenIn(call, "").fields;
    std::erase_if(fields, [](const auto& field) { return field.second.is_structured(); });
    return fields;
  }
  static const RE2 kLabelled(R"(([A-Za-z]\w*)[ \t]*[:=][ \t]*(\w+))");
  re2::StringPiece rest(text);
  for (std::string label, value; RE2::FindAndConsume(&rest, kLabelled, &label, &value);) {
    const auto [field, is_new] =
        fields.emplace("\\b" + label + R"(\s*[:=]\s*)", NumberIfDigits(value));
    if (!is_new) field->second = nullptr;  // A pattern could not choose between the two.
  }
  if (std::string word; RE2::FullMatch(text, R"(\s*(\w+)\s*)", &word)) fields[R"(^\s*)"] = word;
  return fields;
}

/// The leader has a certain value in `field`, or the same value as in `other_field`.
struct RoleSign {
  std::string field;
  Json value;
  std::string other_field;
  Node* first = nullptr;  // that it has marked
  bool moved = false;     // it has marked another one since

  /// nullptr unless the sign marks one node, and all others agree on the field.
  Node* Marks(StatusPages& pages) const {
    std::vector<Node*> marked;
    std::set<Json> others;
    for (auto& [node, page] : pages) {
      if (!page.contains(field) || page[field].is_null()) return nullptr;
      const bool has = page[field] == (other_field.empty() ? value : page[other_field]);
      if (has) marked.push_back(node);
      if (!has || !other_field.empty()) others.insert(page[field]);
    }
    return marked.size() == 1 && others.size() <= 1 ? marked.front() : nullptr;
  }

  Json InFile() const {
    if (!field.starts_with('$')) return Format("{}{}\\b", field, PlainText(value));
    return Json::object({{field, other_field.empty() ? value : Json(other_field)}});
  }
};

/// Words and flags come first, because two numbers may be equal by chance.
std::vector<RoleSign> SignsOfRole(StatusPages& pages) {
  std::multimap<int, RoleSign> ranked;
  for (const auto& [node, page] : pages) {
    for (const auto& [field, value] : page) {
      ranked.emplace(value.is_number() || value == "" ? 2 : 0, RoleSign{field, value, ""});
      for (const auto& [other, same] : page) {
        if (field.starts_with('$') && other != field && same == value)
          ranked.emplace(1, RoleSign{field, nullptr, other});
      }
    }
  }
  std::vector<RoleSign> signs;
  for (auto& [rank, sign] : ranked) {
    sign.first = sign.Marks(pages);
    if (sign.first != nullptr) signs.push_back(sign);
  }
  return signs;
}

class FailoverTrial {
 public:
  explicit FailoverTrial(const RehearsedStore& rehearsed) : rehearsed_(rehearsed) {}

  asio::awaitable<void> Run(Json* rules) {
    co_await AwaitWrite();
    co_await Look();
    signs_ = SignsOfRole(pages_);
    if (signs_.empty() || pages_.size() < 2) co_return;
    // The number of the leader may rise like a term, but only until some node leads again.
    std::set<Node*> leaders;
    for (Node* leader = signs_.front().Marks(pages_);;) {
      co_await NarrowTerms(*leader, leaders.empty());
      if (!leaders.insert(leader).second) break;
      co_await leader->Kill();
      co_await AwaitLeader();
      co_await rehearsed_.store.Start(*leader);
      leader = co_await AwaitLeader();
      if (refuted_) rules->erase("expect");
      if (leader == nullptr) co_return;
      // A list of members marks another node for each of its places, and none of them ever moves.
      std::ranges::stable_partition(signs_, &RoleSign::moved);
      if (signs_.front().moved) (*rules)["expect"] = signs_.front().InFile();
      leader = signs_.front().Marks(pages_);
    }
    if (terms_.size() != 1 || !rules->contains("expect")) co_return;
    const std::string& term = terms_.begin()->first;
    (*rules)["term"] =
        term.starts_with('$') ? Json(term) : Json::object({{"match", term + "(\\d+)"}});
  }

 private:
  static constexpr std::chrono::milliseconds kBetweenLooks{300}, kLongestElection{15'000};

  asio::awaitable<void> Look() {
    co_await Sleep(kBetweenLooks);
    pages_.clear();
    for (Node* node : rehearsed_.serving) {
      if (!node->Running()) continue;
      const ProbeAnswer answer =
          co_await rehearsed_.store.Ask(rehearsed_.store.file().leader, *node, kUsualProbeTimeout);
      pages_[node] = FieldsOfStatus(answer.yes() ? answer.output : "");
    }
  }

  /// Each write has its own key, because a store may refuse a second one.
  asio::awaitable<Node*> AwaitWrite() {
    const std::string key = Format("k{}", ++keys_);
    co_return co_await AwaitWriter(rehearsed_, key);
  }

  /// Keeps the signs that mark one node twice in a row, once the store takes writes again.
  asio::awaitable<Node*> AwaitLeader() {
    const auto end = std::chrono::steady_clock::now() + kLongestElection;
    while (!signs_.empty() && std::chrono::steady_clock::now() < end) {
      const Node* const writer = co_await AwaitWrite();
      co_await Look();
      StatusPages before = pages_;
      co_await Look();
      std::vector<RoleSign> kept = signs_;
      std::erase_if(kept, [&](const RoleSign& sign) {
        return sign.Marks(pages_) == nullptr || sign.Marks(pages_) != sign.Marks(before);
      });
      refuted_ = writer != nullptr && kept.empty();
      if (writer == nullptr || kept.empty()) continue;
      for (RoleSign& sign : kept) sign.moved |= sign.Marks(pages_) != sign.first;
      signs_ = kept;
      co_return signs_.front().Marks(pages_);
    }
    signs_.clear();
    co_return nullptr;
  }

  asio::awaitable<void> NarrowTerms(Node& leader, bool first) {
    const StatusFields before = pages_[&leader];
    co_await AwaitWrite();
    co_await Look();
    StatusFields kept;
    for (const auto& [field, value] : before) {
      bool fits =
          value.is_number_integer() && (first || (terms_.contains(field) && value > terms_[field]));
      for (auto& [node, page] : pages_) fits = fits && page[field] == value;
      // A page may tell its term twice.
      for (const auto& [other, same] : kept) {
        if (!first && fits && same == value && terms_[other] == terms_[field]) fits = false;
      }
      if (fits) kept[field] = value;
    }
    terms_ = kept;
  }

  const RehearsedStore& rehearsed_;
  int keys_ = 0;
  bool refuted_ = false;  // the store took writes, and no sign marked a node
  StatusPages pages_;
  std::vector<RoleSign> signs_;
  StatusFields terms_;  // the fields that may be the term, with their last values
};

}  // namespace

asio::awaitable<void> LearnStatusPage(const RehearsedStore& rehearsed, Json* rules) {
  FailoverTrial trial(rehearsed);
  co_await trial.Run(rules);
}

}  // namespace cleave
