// A worker logs a job only when it has done it, so nothing shows who had a job that was lost. But
// queues hand jobs out roughly in their order. The jobs that were accepted before and after it thus
// say when its turn came, and which worker had run nothing since. Each story calls that a guess.
#include "harness/verdict/job_story.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include "harness/base/format.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/record/struck_faults.h"
#include "harness/verdict/story_steps.h"

namespace cleave {
namespace {

struct JobRun {
  int64_t time = INT64_MAX;  // of its line; this default means that it never ran
  std::string worker = {};
};

struct AcceptedJob {
  ValueId number;
  Times enqueue;
  JobRun first_run = {};
};

class JobStories {
 public:
  explicit JobStories(const History& history) : history_(history) {
    std::map<ValueId, JobRun> runs;
    for (uint32_t i = 0; i < history.operations().size(); ++i) {
      const Operation& op = history.operations()[i];
      if (op.outcome != Outcome::kOk) continue;
      if (op.function == kEnqueue) jobs_.push_back({op.input, history.times()[i]});
      if (op.function != kDequeue) continue;
      runs.try_emplace(op.output, RunAt(i));
      workers_.insert(NodeOf(i));
    }
    for (AcceptedJob& job : jobs_) job.first_run = runs[job.number];
    std::erase_if(faults_, [](const FaultSpan& one) { return NeverStruck(one) || IsOfAudit(one); });
  }

  Json OfLoss(uint32_t enqueue, uint32_t drain) const {
    const Times sent = history_.times()[enqueue];
    std::vector<StoryStep> steps = {StepOfAcceptance(enqueue)};
    std::vector<AcceptedJob> later;
    std::ranges::copy_if(jobs_, std::back_inserter(later), [&](const AcceptedJob& job) {
      return job.enqueue.call > sent.ret && job.first_run.time != INT64_MAX;
    });
    std::ranges::sort(later, {}, [](const AcceptedJob& job) { return job.first_run.time; });
    if (!later.empty()) {
      const JobRun& run = later[0].first_run;
      steps.push_back({run.time,
                       {run.worker},
                       "client",
                       Format("{} ran {}, which had been accepted later.", Named({run.worker}),
                              NameOfJob(later[0].number))});
    }
    const std::string headline = Suspect(sent, later, &steps);
    steps.push_back({history_.times()[drain].ret,
                     {},
                     "loss",
                     later.empty() ? "The test gave up. No later job had run either."
                                   : Format("The test gave up, after {} had run.",
                                            CountOf(later.size(), "later job")),
                     true});
    return StoryOfSteps(headline, std::move(steps));
  }

  Json OfRepetition(uint32_t enqueue, uint32_t first, uint32_t second) const {
    const JobRun one = RunAt(first), two = RunAt(second);
    std::vector<StoryStep> steps = {
        StepOfAcceptance(enqueue),
        {one.time, {one.worker}, "client", Format("{} ran it.", Named({one.worker})), true},
        {two.time, {two.worker}, "loss", Format("{} ran it again.", Named({two.worker})), true}};
    steps[0].decides = false;
    const auto matters = [&](const FaultSpan& span) {
      return (std::ranges::contains(span.nodes, one.worker) || !HitsOnlyWorkers(span)) &&
             InForce(span, one.time, two.time);
    };
    // A fault that began before the first run had let the worker get the job.
    auto fault = std::ranges::find_if(faults_, [&](const FaultSpan& span) {
      return matters(span) && span.begun.time >= one.time;
    });
    if (fault == faults_.end()) fault = std::ranges::find_if(faults_, matters);
    if (fault == faults_.end())
      return StoryOfSteps("No fault hit its worker or the store between the runs.",
                          std::move(steps));
    steps.push_back(StepOfFault(*fault, "This was in force between the two runs."));
    return StoryOfSteps(
        Format("The {} probably kept the first run from being acknowledged (a guess).",
               NameOfFault(*fault)),
        std::move(steps));
  }

 private:
  const std::string& NodeOf(uint32_t operation) const {
    return history_.node_names()[history_.nodes()[operation]];
  }
  JobRun RunAt(uint32_t dequeue) const { return {history_.times()[dequeue].ret, NodeOf(dequeue)}; }
  std::string Named(const std::vector<std::string>& nodes) const {
    return NodesWithRoles(nodes, history_.course().roles.get());
  }
  std::string NameOfJob(ValueId number) const {
    return Format("job {}", history_.values().ToShortText(number));
  }
  std::string NameOfFault(const FaultSpan& fault) const {
    return fault.nodes.empty() ? fault.fault : Format("{} of {}", fault.fault, Named(fault.nodes));
  }
  bool HitsOnlyWorkers(const FaultSpan& fault) const {
    const auto works = [this](const std::string& node) { return workers_.contains(node); };
    return !fault.nodes.empty() && std::ranges::all_of(fault.nodes, works);
  }
  static bool InForce(const FaultSpan& fault, int64_t from, int64_t to) {
    return fault.asked.time <= to && (!fault.healed || fault.healed.time >= from);
  }

  StoryStep StepOfAcceptance(uint32_t enqueue) const {
    const std::string& node = NodeOf(enqueue);
    const std::string job = NameOfJob(history_.operations()[enqueue].input);
    return {history_.times()[enqueue].ret,
            {node},
            "client",
            Format("{} accepted {}.", node.empty() ? "The store" : Named({node}), job),
            true};
  }
  static StoryStep StepOfFault(const FaultSpan& fault, const std::string& remark) {
    const std::string text = Format("{}. {}", Shorten(Describe(fault), 120), remark);
    return {fault.asked.time, fault.nodes, "fault", text, true};
  }

  /// The jobs that had been accepted by `accepted`, and that had not run by `time`.
  std::vector<AcceptedJob> Waiting(int64_t accepted, int64_t time) const {
    std::vector<AcceptedJob> waiting;
    std::ranges::copy_if(jobs_, std::back_inserter(waiting), [=](const AcceptedJob& job) {
      return job.enqueue.ret <= accepted && job.first_run.time > time;
    });
    return waiting;
  }

  /// Adds the step of the fault that most likely took the job, and returns the story's headline.
  /// `later` has the jobs that were accepted after it, in the order of their runs.
  std::string Suspect(Times sent, const std::vector<AcceptedJob>& later,
                      std::vector<StoryStep>* steps) const {
    const auto ran = [](const AcceptedJob& job) { return job.first_run.time != INT64_MAX; };
    const int64_t overtaken = later.empty() ? INT64_MAX : later[0].first_run.time;
    const FaultSpan *of_store = nullptr, *of_worker = nullptr, *other = nullptr;
    std::string holder;
    bool at_head = false;
    size_t waited = 0, vanished = 0;
    for (const FaultSpan& fault : faults_) {
      const int64_t time = fault.asked.time;
      if (other == nullptr && InForce(fault, sent.call, overtaken)) other = &fault;
      if (!EndsServers(fault) || fault.begun.time < sent.call) continue;
      if (!HitsOnlyWorkers(fault)) {
        if (of_store != nullptr || time > overtaken) continue;
        const std::vector<AcceptedJob> waiting = Waiting(fault.begun.time, time);
        of_store = &fault;
        waited = waiting.size();
        vanished = waited - std::ranges::count_if(waiting, ran);
        continue;
      }
      if (of_worker != nullptr && (at_head || time > overtaken)) continue;
      const auto stayed_behind = [&](const std::string& worker) {
        return std::ranges::none_of(later, [&](const AcceptedJob& job) {
          return job.first_run.worker == worker && job.first_run.time < time;
        });
      };
      const auto worker = std::ranges::find_if(fault.nodes, stayed_behind);
      if (worker == fault.nodes.end()) continue;
      of_worker = &fault;
      holder = *worker;
      // A worker has at least one job at a time. It may have many, so being further back only
      // makes another fault the better guess.
      at_head = std::ranges::count_if(Waiting(sent.call, time), ran) < std::ssize(workers_);
    }
    const bool store_first = of_store != nullptr && (of_worker == nullptr || of_store < of_worker);
    const bool blames_store = of_store != nullptr && (!at_head || (store_first && vanished > 1));
    if (of_worker != nullptr && !blames_store) {
      steps->push_back(
          StepOfFault(*of_worker, Format("{} had not run any later job yet.", holder)));
      if (store_first) steps->push_back(StepOfFault(*of_store, "This may have lost it too."));
      return Format("{} probably had it when the {} came (a guess from the order of the jobs).",
                    Named({holder}), of_worker->fault);
    }
    if (of_store != nullptr) {
      steps->push_back(
          StepOfFault(*of_store, Format("{} had not run yet, and {} never did.",
                                        CountOf(waited, "accepted job"), Grouped(vanished))));
      return Format("The {} probably lost it (a guess from the order of the jobs).",
                    NameOfFault(*of_store));
    }
    if (other == nullptr) return "No fault came between its acceptance and its turn.";
    steps->push_back(StepOfFault(*other, "This was in force before the job was overtaken."));
    return Format("Its turn probably came during the {} (a guess from the order of the jobs).",
                  NameOfFault(*other));
  }

  const History& history_;
  std::vector<FaultSpan> faults_ = FaultsAsStruck(history_);
  std::vector<AcceptedJob> jobs_;
  std::set<std::string> workers_;
};

}  // namespace

void AddStoriesOfJobs(const History& history, std::vector<CheckResult>* results) {
  std::optional<JobStories> stories;
  for (CheckResult& result : *results) {
    for (Anomaly& anomaly : result.anomalies) {
      if (!anomaly.detail.contains("job")) continue;
      // A job's enqueue is called before its runs, and before the wait at the end.
      std::vector<uint32_t> cited = anomaly.operations;
      std::ranges::sort(cited);
      if (!stories) stories.emplace(history);
      if (anomaly.name == "never-ran") {
        anomaly.detail["story"] = stories->OfLoss(cited.at(0), cited.at(1));
      } else if (anomaly.name == "ran-twice") {
        anomaly.detail["story"] = stories->OfRepetition(cited.at(0), cited.at(1), cited.at(2));
      }
    }
  }
}

}  // namespace cleave
