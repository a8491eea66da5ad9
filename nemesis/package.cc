// Each fault has its own stream of operations; the stream that is due first goes next. A stream
// stores when it is due. So its operations depend only on its seed and on the times at which they
// were taken. Other streams only delay its starts until enough nodes are left.
#include "nemesis/package.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "harness/base/check.h"
#include "harness/base/words.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/run/generators/generator_parts.h"
#include "nemesis/actions/action.h"
#include "nemesis/choice.h"
#include "nemesis/points/point_book.h"
#include "nemesis/points/point_fault.h"
#include "nemesis/registry.h"
#include "nemesis/rehearsal.h"
#include "nemesis/role_selectors.h"
#include "nemesis/schedules/start_time.h"
#include "nemesis/storm_names.h"

namespace cleave {
namespace {

struct WeighedShape {
  Json parameters;  // such as {"shape": "one"}
  int nodes = 0;    // how many it takes away from the others
};

struct Stream {
  std::string fault;
  std::vector<WeighedShape> shapes;  // one is chosen for each start
  Random random;
  int64_t due = 0;  // when the fault starts, or stops if it is active
  bool active = false;
  WeighedShape shape = {};  // of the active fault, or of the next one
  int missing = 0;          // nodes that the last start took away, until `recovered`
  int64_t recovered = 0;    // INT64_MAX while the fault is active
  const StoreAction* action = nullptr;
  const PointBook* points = nullptr;  // for a fault at points, which keeps its own time
  const FaultInfo* row = nullptr;     // that of the fault, or of a separate selector

  /// Whether it need not wait for room.
  bool Free() const { return (action != nullptr || row->Has(kInBackground)) && shape.nodes == 0; }
  void ChooseShape() { shape = shapes[random.Below(shapes.size())]; }
};

/// When the waiting fault may start: once it is due, and takes away at most `most` nodes together
/// with the others. INT64_MAX: not before an active fault stops.
int64_t EarliestStart(const Stream& waiting, const std::vector<Stream>& streams, int most) {
  for (int64_t time = waiting.due;;) {
    int missing = 0;
    int64_t next = INT64_MAX;
    for (const Stream& other : streams) {
      if (other.missing == 0 || other.recovered <= time) continue;
      if (&other == &waiting && other.points != nullptr) continue;  // it waits for its node itself
      missing += other.missing;
      next = std::min(next, other.recovered);
    }
    if (missing == 0 || missing + waiting.shape.nodes <= most) return time;
    time = next;
  }
}

/// The stream that is due first, of those that fit; nullptr if there is none.
Stream* FirstDue(std::vector<Stream>& streams, const std::function<bool(const Stream&)>& fits) {
  Stream* first = nullptr;
  for (Stream& stream : streams) {
    if (fits(stream) && (first == nullptr || stream.due < first->due)) first = &stream;
  }
  return first;
}

/// Whether neither the stream nor an action of its group is active.
bool MayStartNext(const Stream& stream, const std::vector<Stream>& streams) {
  if (stream.action == nullptr || stream.action->group.empty()) return !stream.active;
  return std::ranges::none_of(streams, [&](const Stream& other) {
    return other.active && other.action != nullptr && other.action->group == stream.action->group;
  });
}

class Package : public Generator {
 public:
  /// `most`: how many nodes the faults may take away together.
  Package(int64_t interval, std::function<int()> most, std::vector<Stream> streams,
          const ActionBoard* actions)
      : interval_(interval),
        most_(std::move(most)),
        streams_(std::move(streams)),
        actions_(actions) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step blocked;
    if (gen::Blocked(context, self, &blocked)) return blocked;
    std::vector<Stream> streams = streams_;
    // No fault overtakes the one that has waited longest. Otherwise small faults could keep a large
    // one from ever starting.
    Stream* starts =
        FirstDue(streams, [&](const Stream& s) { return !s.Free() && MayStartNext(s, streams); });
    int64_t start = starts != nullptr ? EarliestStart(*starts, streams, most_()) : INT64_MAX;
    Stream* beside =
        FirstDue(streams, [&](const Stream& s) { return s.Free() && MayStartNext(s, streams); });
    if (beside != nullptr && beside->due < start) {
      starts = beside;
      start = beside->due;
    }
    const auto busy = [this](const Stream& s) {
      if (s.points != nullptr) return s.points->busy.contains(s.fault);
      return s.action != nullptr && actions_->Of(s.fault).busy;
    };
    Stream* stops = FirstDue(streams, [&](const Stream& s) { return s.active && !busy(s); });
    // A start may have been held back while the stop became due: see OnlyWhile.
    const bool stop = stops != nullptr && stops->due <= std::max(start, context.time);
    const int64_t time = std::max(context.time, stop ? stops->due : start);
    const int64_t poll = context.time + 10 * kMillisecond;
    if (time > poll && std::ranges::any_of(streams, busy)) return gen::Pending(self, poll);
    Op op = Advance(stop ? *stops : *starts, time);
    auto next = std::make_shared<Package>(interval_, most_, std::move(streams), actions_);
    return gen::Emit(context, std::move(op), std::move(next), time);
  }

 private:
  /// Starts or stops the stream's fault at this time.
  Op Advance(Stream& stream, int64_t time) const {
    stream.active = !stream.active;
    Op op = MakeOp(FaultOperation{stream.active, stream.fault, stream.row->selector}.name());
    const int64_t length = interval_ / 2 + static_cast<int64_t>(stream.random.Unit() * interval_);
    // An action takes only a moment, so it must come often to meet the start of a fault.
    stream.due = time + (stream.Free() ? length / 2 : length);
    if (stream.points != nullptr) stream.due = time + std::min(length / 20, 50 * kMillisecond);
    // It has rests of its own, and stops only so that calm phases can begin.
    if (stream.row->Has(kInBackground) && stream.Free()) {
      stream.due = time + (stream.active ? 12 * interval_ : 0);
    }
    if (!stream.active) {
      stream.recovered = time + interval_ / 2;
      stream.ChooseShape();
      return op;
    }
    op.value = stream.shape.parameters;
    if (stream.row->Has(kForcesElections)) stream.due = INT64_MAX / 2;
    stream.recovered = INT64_MAX;
    stream.missing = stream.shape.nodes;
    if (stream.action == nullptr) return op;
    stream.due = time;
    if (stream.action->undo) op.value[kUndoAfterMs] = 1 + length / kMillisecond;
    return op;
  }

  int64_t interval_;
  std::function<int()> most_;
  std::vector<Stream> streams_;
  const ActionBoard* actions_;
};

/// See OnlyWhile. Whether faults may start depends on the target, so this is no pure value.
class Guarded : public Generator {
 public:
  Guarded(std::function<bool()> may_start, GeneratorPtr g, bool begun = false)
      : may_start_(std::move(may_start)), g_(std::move(g)), begun_(begun) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    const bool may_start = may_start_();
    if (!may_start && !begun_) return Later(context, self);
    Step step = g_ == nullptr ? gen::Done() : g_->Next(context, g_);
    if (step.kind == Step::Kind::kDone) return step;
    const auto operation = FaultOperation::Parse(step.op.f);
    const bool starts = step.kind == Step::Kind::kOp && operation && operation->starts;
    if (starts && !may_start) return Later(context, self);
    step.next = std::make_shared<Guarded>(may_start_, std::move(step.next), true);
    return step;
  }
  GeneratorPtr Update(const Context& context, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    GeneratorPtr g = gen::Tell(g_, context, event);
    return g == g_ ? self : std::make_shared<Guarded>(may_start_, std::move(g), begun_);
  }

 private:
  static Step Later(const Context& context, const GeneratorPtr& self) {
    Step step;
    step.kind = Step::Kind::kPending;
    step.time = context.time + 5 * kMillisecond;
    step.next = self;
    return step;
  }

  std::function<bool()> may_start_;
  GeneratorPtr g_;
  bool begun_;  // whether the generator has been asked
};

/// Why a shape is impossible with this number of nodes; nothing if it is possible.
std::optional<std::string> WhyNot(const FaultInfo& fault, const std::string& shape, int nodes) {
  // A large suite asks the same for each of its tests.
  thread_local std::map<std::tuple<std::string, std::string, int>, std::optional<std::string>> seen;
  const auto key = std::tuple(fault.name, shape, nodes);
  if (const auto found = seen.find(key); found != seen.end()) return found->second;
  return seen[key] = Rehearse(fault, {{"shape", shape}}, nodes);
}

/// Why no shape of the fault is possible with this number of nodes; nothing if one is.
std::optional<std::string> WhyNoShape(const FaultInfo& fault, int nodes) {
  std::optional<std::string> first;
  for (const std::string& shape : UsualShapes(fault)) {
    const auto problem = WhyNot(fault, shape, nodes);
    if (!problem) return std::nullopt;
    if (!first) first = problem;
  }
  return first;
}

Stream& StreamOf(const std::string& word, uint64_t seed, std::vector<Stream>* streams) {
  const std::string fault = RequestedFault(word).fault;
  const FaultInfo* row = ResolveFault(word);
  if (!row->separate) row = FindFault(fault);
  for (Stream& stream : *streams) {
    if (stream.row == row) return stream;
  }
  streams->push_back({fault, {}, Random::For(seed, "nemesis " + fault)});
  streams->back().row = row;
  return streams->back();
}

size_t Kinds(const std::vector<std::string>& faults) {
  std::set<std::string> kinds;
  for (const std::string& word : faults) kinds.insert(RequestedFault(word).fault);
  return kinds.size();
}

/// How many nodes the fault takes away from the others.
int Taken(const FaultInfo& fault, const std::string& shape, int nodes) {
  const bool takes = fault.strikes == Strikes::kNodes || fault.strikes == Strikes::kLinks;
  if (fault.one_by_one) return 1;
  return takes ? NodesTaken(shape, nodes) : 0;
}

/// How many nodes a shape counts for, of LargestMinority(nodes).
int Weight(const FaultInfo& fault, const std::string& shape, int nodes, const std::string& overlap,
           const StoreAction* action) {
  // A single node cannot be paused while it is down, so overlapping faults would not take effect.
  if (overlap == "any" && nodes > 1) return 0;
  if (overlap == "none") return LargestMinority(nodes);
  return action != nullptr && action->disrupts ? 1 : Taken(fault, shape, nodes);
}

/// Makes one stream for each fault. A fault that is named with several shapes also gets one stream,
/// because it must not overlap itself.
std::vector<Stream> MakeStreams(const std::vector<std::string>& faults, int nodes,
                                const std::string& overlap, uint64_t seed,
                                const std::vector<NodeRole>& roles,
                                std::span<const StoreAction> actions,
                                const std::vector<std::string>& minority_shapes) {
  std::vector<std::string> rivals = faults;
  std::erase_if(rivals, [&](const std::string& word) {
    const StoreAction* action = FindAction(actions, RequestedFault(word).fault);
    return ResolveFault(word)->Has(kInBackground) || (action != nullptr && !action->disrupts);
  });
  const bool all_shapes = overlap == "any" || Kinds(rivals) == 1;
  std::vector<Stream> streams;
  for (const std::string& word : faults) {
    const RequestedFault requested(word);
    const FaultInfo& info = *ResolveFault(word);
    Stream& stream = StreamOf(word, seed, &streams);
    stream.action = FindAction(actions, requested.fault);
    const auto add = [&](const std::string& shape) {
      std::vector<Json> choices = {shape.empty() ? Json() : Json{{"shape", shape}}};
      if (SelectsRole(shape, roles)) choices = ParametersOnRole(info, shape, roles);
      for (const Json& parameters : choices) {
        stream.shapes.push_back({parameters, Weight(info, shape, nodes, overlap, stream.action)});
      }
    };
    if (requested.shape || IsAction(info)) {
      add(requested.shape.value_or(""));
      continue;
    }
    for (const std::string& shape : UsualShapes(info)) {
      // A crash of all nodes shows whether the store had on disk what it acknowledged.
      const bool crash = info.Has(kMayCrashAll) && shape == "all";
      const bool many =
          (all_shapes || crash) && std::ranges::count(minority_shapes, info.name) == 0;
      if (!many && Taken(info, shape, nodes) > LargestMinority(nodes)) continue;
      if (!WhyNot(info, shape, nodes)) add(shape);
    }
    if (info.shapes.empty()) add("");
  }
  return streams;
}

}  // namespace

std::vector<std::string> Packages() {
  std::vector<std::string> names;
  for (const FaultInfo& fault : Faults()) {
    for (const std::string& name : {fault.package, fault.also_in}) {
      if (!name.empty() && std::count(names.begin(), names.end(), name) == 0) names.push_back(name);
    }
  }
  names.emplace_back("all");
  return names;
}

bool IsPackage(const std::string& word) {
  const std::vector<std::string> packages = Packages();
  return FindFault(word) == nullptr &&
         std::find(packages.begin(), packages.end(), word) != packages.end();
}

std::vector<std::string> ExpandPackages(const std::vector<std::string>& faults, int nodes,
                                        const std::function<bool(const FaultInfo&)>& usable) {
  std::vector<std::string> expanded;
  const auto add = [&](const std::string& fault) {
    if (std::count(expanded.begin(), expanded.end(), fault) == 0) expanded.push_back(fault);
  };
  for (const std::string& word : faults) {
    if (!IsPackage(word)) {
      add(word == kStorm ? StormWord(kStrikesStorm) : word);  // It suits every workload.
      continue;
    }
    for (const FaultInfo& info : Faults()) {
      const bool belongs = word == "all" || info.package == word || info.also_in == word;
      if (info.only_by_name || (word == "all" && StrikesClients(info))) continue;
      if (word == "all" && StrikesAtPoints(info)) continue;
      if (belongs && !ValidateNemesis({info.name}, nodes) && usable(info)) add(info.name);
    }
  }
  return expanded;
}

std::optional<std::string> ValidateNemesis(const std::vector<std::string>& faults, int nodes,
                                           const std::vector<NodeRole>& roles) {
  for (const std::string& word : faults) {
    const RequestedFault requested(word);
    const FaultInfo* info = FindFault(requested.fault);
    if (info == nullptr) {
      std::vector<std::string> names;
      for (const FaultInfo& known : FaultsAndActions()) names.push_back(known.name);
      for (const std::string& package : Packages()) {
        if (std::count(names.begin(), names.end(), package) == 0) names.push_back(package);
      }
      return UnknownWord("fault", requested.fault, names);
    }
    if (requested.shape && SelectsRole(*requested.shape, roles)) {
      try {
        const Json first = ParametersOnRole(*info, *requested.shape, roles).front();
        if (auto problem = Rehearse(*info, first, static_cast<int>(roles.size()))) return problem;
      } catch (const UsageError& error) {
        return error.what();
      }
      continue;
    }
    std::vector<std::string> shapes = info->shapes;
    for (const NodeRole& role : roles) {
      if (std::count(shapes.begin(), shapes.end(), role.name) == 0) shapes.push_back(role.name);
    }
    if (requested.shape && std::count(shapes.begin(), shapes.end(), *requested.shape) == 0)
      return UnknownWord("selector of fault " + info->name, *requested.shape, shapes);
    const auto problem =
        requested.shape ? WhyNot(*info, *requested.shape, nodes) : WhyNoShape(*info, nodes);
    if (problem) return problem;
  }
  return std::nullopt;
}

GeneratorPtr NemesisGenerator(const std::vector<std::string>& faults, int nodes, int64_t interval,
                              uint64_t seed, const std::string& overlap,
                              const std::vector<NodeRole>& roles, const ActionBoard* actions,
                              const PointBook* points,
                              const std::vector<std::string>& minority_shapes,
                              const std::function<int()>& tolerated) {
  if (faults.empty()) return nullptr;
  const auto problem = ValidateNemesis(faults, nodes, roles);
  CHECK(!problem) << *problem;
  if (interval <= 0) interval = 5 * kSecond;
  std::span<const StoreAction> declared;
  if (actions != nullptr) declared = actions->actions;
  const std::vector<Stream> streams =
      MakeStreams(faults, nodes, overlap, seed, roles, declared, minority_shapes);
  const auto most = [nodes, tolerated] {
    return std::clamp(tolerated ? tolerated() : nodes, 1, LargestMinority(nodes));
  };
  return gen::Nemesis(FromStart([=](int64_t now) {
    std::vector<Stream> started = streams;
    for (Stream& stream : started) {
      stream.due =
          now + interval / 10 + static_cast<int64_t>(stream.random.Unit() * 0.4 * interval);
      stream.ChooseShape();
      // A storm comes first, because it must measure the store.
      if (stream.row->Has(kForcesElections)) stream.due = now;
      if (StrikesAtPoints(*stream.row) && !stream.row->Has(kInBackground)) stream.points = points;
    }
    return std::make_shared<Package>(interval, most, std::move(started), actions);
  }));
}

std::vector<Json> ShapesOfStarts(const std::string& fault, const std::vector<std::string>& faults,
                                 int nodes, const std::vector<NodeRole>& roles,
                                 std::span<const StoreAction> actions,
                                 const std::vector<std::string>& minority_shapes) {
  std::vector<Json> shapes;
  for (const Stream& stream :
       MakeStreams(faults, nodes, "minority", 0, roles, actions, minority_shapes)) {
    if (stream.fault != fault) continue;
    for (const WeighedShape& shape : stream.shapes) shapes.push_back(shape.parameters);
  }
  return shapes;
}

GeneratorPtr OnlyWhile(std::function<bool()> may_start, GeneratorPtr nemesis) {
  return std::make_shared<Guarded>(std::move(may_start), std::move(nemesis));
}

int64_t NemesisInterval(int64_t time_limit, const std::vector<std::string>& faults) {
  if (time_limit <= 0) return 5 * kSecond;
  // One fault after the other, with time to recover, takes two intervals for each at the most.
  const auto intervals = std::max<int64_t>(5, 2 * static_cast<int64_t>(Kinds(faults)));
  return std::clamp<int64_t>(time_limit / intervals, kSecond / 10, 5 * kSecond);
}

std::vector<std::string> FaultsByName(const TestOptions& options) {
  if (options.failovers > 0) return {};  // Any of its faults will do.
  std::vector<std::string> faults = options.nemesis;
  for (const std::string& fault : ExpandPackages(options.packages, options.nodes)) {
    std::erase(faults, fault);
  }
  return faults;
}

}  // namespace cleave
