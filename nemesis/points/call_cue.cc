// See call_cue.h.
#include "nemesis/points/call_cue.h"

#include "harness/base/format.h"
#include "harness/history/faults/requested_fault.h"
#include "nemesis/points/point_action.h"
#include "nemesis/registry.h"

namespace cleave {

void CallCue::Await(const Cue* cue, const std::string& node) {
  if (awaited_) awaited_->Lift();
  awaited_.reset();
  if (cue == nullptr || cue->call.empty()) return;
  cue_ = *cue;
  std::vector<Node*> nodes;
  for (const auto& one : cluster_.nodes()) {
    if (node.empty() || node == one->name()) nodes.push_back(one.get());
  }
  Json trap = cue->call.Trap(KindsOfCalls(cue->call.OnSockets()));
  trap["after"] = true;
  trap["freeze"] = cue->delay == 0;
  awaited_ = std::make_unique<TrapSet>(executor_, nodes, trap);
}

bool CallCue::Happened() { return awaited_ && awaited_->node() != nullptr; }

Json CallCue::Aimed(const std::string& f, Json parameters) const {
  const auto operation = FaultOperation::Parse(f);
  if (!awaited_ || awaited_->node() == nullptr || !operation || !operation->starts) {
    return parameters;
  }
  const Strikes strikes = FindFault(operation->fault)->strikes;
  if (strikes == Strikes::kPackets || strikes == Strikes::kNothing) return parameters;
  for (const char* chosen : {"nodes", "shape", "groups", "links"}) {
    if (parameters.contains(chosen)) return parameters;
  }
  const Json here = Json::array({awaited_->node()->name()});
  if (strikes == Strikes::kLinks) {
    parameters["groups"] = Json::array({here, Json::array({"others"})});
  } else {
    parameters["nodes"] = here;
  }
  return parameters;
}

void CallCue::Invoked() {
  Release();
  met_.reset();
  held_.reset();
  if (!Happened()) return;
  held_ = std::move(awaited_);
  met_ = cue_;
  met_->node = held_->node()->name();
}

void CallCue::Explain(const std::string& fault, Json* evidence) const {
  if (!met_ || !evidence->is_object()) return;
  Json hit = held_->hit(), shown;
  const bool struck = evidence->contains("pids") && (*evidence)["pids"].contains(met_->node);
  if (met_->delay > 0) {
    shown["place"] = Format("{} began {} ms after `{}` on {}", fault, met_->delay / kMillisecond,
                            hit.value("after", ""), met_->node);
  } else if (struck && (fault == "kill" || fault == "power-loss")) {
    const auto effect = fault == "kill" ? PointAction::kKill : PointAction::kPowerLoss;
    shown["place"] = DescribeStrike(effect, met_->node, hit);
  } else {
    shown["place"] = Format("{} began while {} stood {}", fault, met_->node, PlaceOfHit(hit));
  }
  shown["last-calls"] = hit.value("last-calls", Json::array());
  shown["point"] = hit["point"];
  shown.update(*evidence);
  *evidence = std::move(shown);
}

void CallCue::Release() {
  if (held_) held_->Lift();
}

}  // namespace cleave
