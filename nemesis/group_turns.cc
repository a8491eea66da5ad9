// See group_turns.h.
#include "nemesis/group_turns.h"

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/suggest.h"
#include "harness/run/live/store_view.h"
#include "nemesis/choice.h"
#include "nemesis/schedules/named_nodes.h"

namespace cleave {

asio::awaitable<bool> GiveGroupItsTurn(FaultContext& context, const FaultInfo& fault,
                                       bool follows_up, Json* parameters) {
  const Json group = TakeMember(kGroupOfFault, parameters);
  if (!group.is_null() && !group.is_string()) throw FaultError(R"("group" must be a string)");
  if (context.view == nullptr) co_return false;
  ShapeWatch& groups = context.view->groups();
  bool has_nodes = false, has_leader = false, has_role = false;
  ForEachWord(parameters, [&](const std::string* word) {
    has_nodes = true;
    has_leader |= *word == "leader" || IsSelector(*word);
    has_role |= IsNodeRole(*word) || IsSelector(*word);
  });
  // The time of a replay is exact, and its groups may not have been learnt yet.
  const bool chooses = !has_nodes || has_role;
  if (chooses) co_await groups.Ask();
  if (group.is_null()) {
    const bool aims = !has_nodes || has_leader;
    if (aims && !follows_up)
      groups.NextTurn(Format("{}:{}", fault.name, TextAt(*parameters, "shape")));
    co_return has_role;
  }
  const StoreShape& shape = groups.shape();
  const std::string name = group.get<std::string>();
  const bool exists = shape.grouped() && shape.Find(name) != nullptr;
  if (exists) groups.GiveTurnTo(name);
  if (exists || !chooses) co_return exists;
  throw FaultError(shape.grouped()
                       ? UnknownWord("replica group", name, shape.Names())
                       : Format("no replica groups are known, so there is no {}", name));
}

void NameGroupInTurn(const FaultContext& context, const FaultInfo& fault, bool known,
                     Json* parameters) {
  static const std::set<std::string> kOfOneGroup = {
      "leader", "follower",        "majority",   "majority-minority",
      "bridge", "majorities-ring", "single-link"};
  // A storm of leaders goes through the groups by itself, and strikes go through all links.
  if (!ShapeOfStore(context).grouped() || fault.Has(kForcesElections)) return;
  if (known || parameters->contains("instead-of") ||
      kOfOneGroup.contains(TextAt(*parameters, "shape"))) {
    (*parameters)[kGroupOfFault] = GroupInTurn(context).name;
  }
}

}  // namespace cleave
