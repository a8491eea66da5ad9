// Draws tests of the saboteur from the product of their dimensions.
#pragma once

#include <array>

#include "harness/base/write_file.h"
#include "harness/controller/conformance/saboteur_run_test.h"
#include "targets/registry.h"
#include "workloads/built_in.h"
#include "workloads/registry.h"

namespace cleave {

class SabotagedTests {
 public:
  /// The workload file is written into `folder`.
  SabotagedTests(const std::filesystem::path& folder, uint64_t seed)
      : random_(Random::For(seed, "saboteur")) {
    const auto target = std::make_shared<TargetInfo>();
    target->file = "small.json";
    for (const DataType& type : DataTypes()) {
      Offer& offer = target->offers.emplace_back(Offer{type.name, {}});
      for (const DataFunction& function : type.functions) offer.functions.push_back(function.name);
    }
    for (const WorkloadInfo& info : Workloads()) {
      // Jobs need workers, which the saboteur lacks.
      if (info.name != kJobsWorkload) Add(FindWorkloadSource(target, info.name));
    }
    WriteFile(folder / "items.py", kWorkloadFile);
    Add(FindWorkloadSource(target, folder / "items.py"));
  }

  /// Each pair of values that some test can have is in one of these tests.
  std::vector<SabotagedTest> CoveringAllPairs() {
    std::vector<Point> points = AllPoints();
    std::set<std::array<size_t, 4>> covered;
    std::vector<SabotagedTest> tests;
    // Points with many new pairs go first, so that few tests are enough.
    for (const size_t fewest : {12, 8, 5, 3, 2, 1}) {
      std::erase_if(points, [&](const Point& point) {
        std::vector<std::array<size_t, 4>> fresh;
        for (size_t a = 0; a < point.size(); ++a) {
          for (size_t b = 0; b < a; ++b) {
            if (!covered.contains({a, point[a], b, point[b]}))
              fresh.push_back({a, point[a], b, point[b]});
          }
        }
        if (fresh.size() < fewest) return fresh.empty();
        covered.insert(fresh.begin(), fresh.end());
        tests.push_back(TestAt(point));
        return true;
      });
    }
    return tests;
  }

  std::vector<SabotagedTest> Sample(size_t count,
                                    const std::function<bool(const SabotagedTest&)>& wanted) {
    std::vector<SabotagedTest> tests;
    for (const Point& point : AllPoints()) {
      if (tests.size() == count) break;
      if (SabotagedTest test = TestAt(point); wanted(test)) tests.push_back(std::move(test));
    }
    return tests;
  }

 private:
  static constexpr char kWorkloadFile[] = R"(from cleave_workload import Workload, op

class Items(Workload):
    data_type, keyed, check = "set", False, "set"

    def ops(self, t):
        while True:
            yield op("add", t.unique())

    def final(self, t):
        yield op("read")
)";

  /// The models of one kind get the same final phases, so a test draws one of them.
  enum ModelKind : uint8_t { kFresh, kStale, kConverging, kModelKinds };
  enum Dimension : uint8_t { kWork, kModel, kWhat, kWhere, kWhen, kFunction, kKeys, kGroups };
  using Point = std::array<size_t, kGroups + 1>;

  struct Candidate {
    WorkloadSource source;
    std::string type;
    std::array<std::vector<std::string>, kModelKinds> models = {};
    std::vector<std::string> lagging = {};  // the models that allow any lag
    bool several_calls = false;
  };

  void Add(const WorkloadSource& source) {
    const Workload workload = source.make({});
    Candidate& one = candidates_.emplace_back(Candidate{source, workload.interface});
    one.several_calls = workload.calls != nullptr;
    for (const std::string& model : PromisesOf(workload.checkers.front())) {
      const bool converges = OnlyConverges(model), fresh = ForbidsStaleReads({model});
      if (converges && workload.file) continue;
      one.models[converges ? kConverging : fresh ? kFresh : kStale].push_back(model);
      const NameSet kAnyLag = {"serializable", "snapshot-isolation", "read-committed"};
      if (kAnyLag.contains(model)) one.lagging.push_back(model);
    }
  }

  bool Exists(const Point& point) const {
    const Candidate& one = candidates_[point[kWork]];
    const auto what = static_cast<Sabotage::What>(point[kWhat]);
    if (one.models[point[kModel]].empty()) return false;
    if (point[kWhere] == Sabotage::kOneGroup && point[kGroups] == 0) return false;
    const bool narrow = point[kFunction] == 1 || point[kKeys] == 1;
    const bool reads = std::ranges::any_of(DataTypeNamed(one.type).functions, [](const auto& f) {
      return f.reads || f.writes != nullptr;
    });
    switch (what) {
      case Sabotage::kStops: return reads && point[kFunction] == 0;
      case Sabotage::kForgets: return point[kFunction] == 0 && point[kWhen] != Sabotage::kFromStart;
      case Sabotage::kKeeps:
        return point[kFunction] == 0 && (one.type == "lock" || one.type == "queue");
      case Sabotage::kLags:
        // A lag that begins later, or hits a part of the keys, would tear transactions apart.
        return reads && !narrow && point[kWhere] != Sabotage::kOneGroup &&
               point[kModel] != kFresh && (point[kModel] == kConverging || !one.lagging.empty());
      case Sabotage::
          kFollowersRefuse:  // The clients of a migration find their stores by themselves.
        return one.type != "rows" && !narrow && point[kWhere] == Sabotage::kAllNodes &&
               point[kWhen] == 0;
      case Sabotage::kEndsWithFault: return point[kWhen] == Sabotage::kFromFirstFault;
      case Sabotage::kThrottles:
        // An operation of several calls could never succeed.
        if (one.several_calls) return false;
        return !narrow && point[kWhere] != Sabotage::kOneGroup;
      default: return true;
    }
  }

  /// They come in a random order.
  std::vector<Point> AllPoints() {
    const Point sizes = {candidates_.size(),
                         kModelKinds,
                         Sabotage::kWhats,
                         Sabotage::kWheres,
                         Sabotage::kWhens,
                         2,
                         2,
                         2};
    std::vector<Point> points;
    for (Point point = {}; point[kGroups] < sizes[kGroups];) {
      if (Exists(point)) points.push_back(point);
      for (size_t i = 0; ++point[i] == sizes[i] && i < kGroups; ++i) point[i] = 0;
    }
    random_.Shuffle(points);
    return points;
  }

  const std::string& AnyOf(const std::vector<std::string>& words) {
    return words[random_.Below(words.size())];
  }

  SabotagedTest TestAt(const Point& point) {
    const Candidate& one = candidates_[point[kWork]];
    SabotagedTest test = {.how = {static_cast<Sabotage::What>(point[kWhat]),
                                  static_cast<Sabotage::Where>(point[kWhere]),
                                  static_cast<Sabotage::When>(point[kWhen]), "", point[kKeys] == 1},
                          .workload = one.source,
                          .model = "",
                          .groups = point[kGroups] == 1,
                          .seed = random_.Below(1'000'000)};
    test.how.period = 2 + static_cast<int>(test.seed % 4);
    const bool lags = test.how.what == Sabotage::kLags && point[kModel] == kStale;
    test.model = AnyOf(lags ? one.lagging : one.models[point[kModel]]);
    if (point[kFunction] == 0) return test;
    TestOptions options;
    options.consistency = test.model;
    std::vector<std::string> functions = one.source.make(options).functions;
    if (functions.empty()) functions = {"add", "read"};                      // of the file
    if (one.source.name == "register-create") std::erase(functions, "cas");  // Each is a create.
    if (functions[0] == "txn") functions.emplace_back("read");
    std::erase_if(functions, [&test](const std::string& f) {
      return test.how.what == Sabotage::kDrops &&
             (IsReadFunction(f) || f == "subscribe" || f == "dump");
    });
    test.how.function = AnyOf(functions);
    return test;
  }

  Random random_;
  std::vector<Candidate> candidates_;
};

}  // namespace cleave
