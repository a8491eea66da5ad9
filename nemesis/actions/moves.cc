// See moves.h.
#include "nemesis/actions/moves.h"

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/suggest.h"
#include "harness/run/live/store_view.h"
#include "harness/run/nodes/group_teller.h"
#include "nemesis/choice.h"

namespace cleave {
namespace {

std::set<std::string> OpenInMove(Target& target, const StoreAction& action) {
  const ShardMover* const mover = IsMove(action) ? MoverOf(target) : nullptr;
  return mover == nullptr ? std::set<std::string>() : mover->LeftOpenBy(action);
}

std::string SpeakerOfGroup(const StoreShape& shape, const std::string& name) {
  if (name.empty()) return "";
  const ReplicaGroup* const group = shape.Find(name);
  if (group == nullptr) throw FaultError(UnknownWord("replica group", name, shape.Names()));
  return group->leader.empty() ? *group->members.begin() : group->leader;
}

}  // namespace

ShardMover* MoverOf(Target& target) {
  const GroupTeller* const teller = target.group_teller();
  return teller == nullptr ? nullptr : teller->mover;
}

void ChooseParties(const StoreShape& shape, const std::set<std::string>& open,
                   const std::string& key, Random& random, Json* parameters) {
  for (const char* name : {"from", "to", "key"}) {
    if (!parameters->contains(name) || parameters->at(name).is_string()) continue;
    throw FaultError(Format("\"{}\" must be a string", name));
  }
  if (open.contains("key")) parameters->emplace("key", key);
  for (const auto& [party, other] : {std::pair("from", "to"), std::pair("to", "from")}) {
    if (!open.contains(party) || parameters->contains(party)) continue;
    if (shape.groups.size() < 2) {
      throw FaultError("a move needs two replica groups: declare them, see docs/shards.md");
    }
    std::vector<std::string> names = shape.Names();
    std::erase(names, TextAt(*parameters, other));
    (*parameters)[party] = names[random.Below(names.size())];
  }
}

asio::awaitable<void> ChooseMove(FaultContext& context, const StoreAction& action,
                                 Json* parameters) {
  if (!IsMove(action)) co_return;
  if (context.view != nullptr) co_await context.view->groups().Ask();
  const std::set<std::string> open = OpenInMove(context.target, action);
  const std::string key = open.empty() ? "" : MoverOf(context.target)->key_in_use;
  ChooseParties(ShapeOfStore(context), open, key, context.random, parameters);
}

asio::awaitable<std::string> ActOrMove(FaultContext& context, const StoreAction& action, Node& node,
                                       Json parameters, bool undo, Json* told) {
  const std::set<std::string> open = OpenInMove(context.target, action);
  if (open.empty()) co_return co_await context.target.Act(action, node, undo);
  for (const std::string& name : open) (*told)[name] = TextAt(parameters, name);
  const StoreShape shape = ShapeOfStore(context);
  ShardMove move;
  move.from = TextAt(*told, "from");
  move.to = TextAt(*told, "to");
  move.key = TextAt(*told, "key");
  move.from_node = SpeakerOfGroup(shape, move.from);
  move.to_node = SpeakerOfGroup(shape, move.to);
  co_return co_await MoverOf(context.target)->Move(action, node, std::move(move), undo);
}

}  // namespace cleave
