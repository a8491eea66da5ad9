// Fills the table. lost_keys.cc and lacking_replicas.cc have its queries.
#include "checkers/run/final_table.h"

#include "checkers/final_reads.h"
#include "harness/history/settled_reads.h"
#include "workloads/types/bank.h"

namespace cleave {

FinalTable::FinalTable(const History& history, const FinalReplicas& replicas,
                       const RulesOfEnd& rules)
    : history_(history), replicas_(replicas), rules_(rules) {
  AddFinalReads();
  const auto ops = history.operations();
  for (uint32_t i = 0; i < ops.size() && !keys_.empty(); ++i) {
    const Operation& op = ops[i];
    const int64_t ret = op.outcome == Outcome::kOk ? op.ret : kUnknownMoment;
    decoded_ = EachAccess(rules.form, history, op, [&](const KeyAccess<HistoryView>& access) {
      const auto key = keys_.find(access.key);
      if (key == keys_.end()) return;
      KeyEnd& must = key->second.must;
      if (access.use != KeyUse::kRead)
        return must.Take(ChangeOf(access, op.call, ret, i, op.process));
      if (!access.value.list()) must.Saw(TokenOf(access.value), ret);
    });
    if (!decoded_) keys_.clear();
  }
}

void FinalTable::AddFinalReads() {
  const auto ops = history_.operations();
  const SettledReads settled(history_);
  const Position begin = FinalPhase(history_);
  const KeyEnd opening(rules_.form == DataForm::kBank ? kOpeningBalance : 0);
  LastReads asked(history_);
  for (auto i = static_cast<uint32_t>(ops.size()); i-- > 0 && ops[i].call > begin;) {
    EachAccess(rules_.form, history_, ops[i], [&](const KeyAccess<HistoryView>& access) {
      if (access.use != KeyUse::kRead) return;
      auto& ends = keys_.try_emplace(access.key, FinalKey{opening, {}}).first->second.ends;
      if (!ends.empty() && settled.Between(ops[i], ops[ends.front().read])) return;
      std::string node = replicas_.NodeOf(history_, i);
      if (node.empty()) node = history_.node_names()[history_.nodes()[i]];
      const bool last_asked = asked.IsLast(i, access.key);
      const bool last_shown = !node.empty() && !std::ranges::count(ends, node, &ReplicaEnd::node);
      if (last_asked || last_shown) ends.push_back({i, access.value, node, last_asked, last_shown});
    });
  }
}

std::vector<KeyChange> FinalTable::Missed(const FinalKey& key, const ReplicaEnd& end,
                                          LaterWrites later) const {
  return key.must.MissedBy(KeyReading(end.value, history_.operations()[end.read].call), later);
}

}  // namespace cleave
