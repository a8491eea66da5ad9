// Asks whether the store accepts again what it accepted before the faults. Cleave cannot tell which
// requests write, so it repeats the run's first successful requests in fresh scopes. That is needed
// only while many of their kinds have not succeeded since the last fault.
#pragma once

#include "harness/run/generator.h"
#include "workloads/own/api/requests.h"

namespace cleave {

class RequestsAgain : public Generator {
 public:
  /// The store gets `patience` nanoseconds.
  RequestsAgain(int threads, int64_t patience) : threads_(threads), patience_(patience) {}

  /// Hears each event of a client. Returns whether the request is one of this generator's.
  bool Take(const Event& event);
  void AfterFault();
  Step Next(const Context& context, const GeneratorPtr& self) const override;

 private:
  void Remember(const Json& request, bool ok);
  void TakeOwn(const Event& event);
  /// The kinds of the sample that have not succeeded since the last fault, if they are many.
  std::set<std::string> Refused() const;

  const int threads_;
  const int64_t patience_;
  std::map<int32_t, std::optional<Json>> open_;  // by process
  ApiRequests sample_;
  std::vector<std::string> scopes_;  // of the sample
  std::map<std::string, size_t> succeeded_;  // how often each kind has, in the sample
  /// The same before the first fault. Later on, the kinds that still work crowd out the others.
  std::optional<std::map<std::string, size_t>> succeeded_calmly_;
  std::set<std::string> served_;
  /// A rejection is usual once its kind has succeeded afterwards. Then it shows only that the
  /// repeated request has met other data. The others are pending, by kind.
  std::set<std::string> usual_;
  std::map<std::string, std::set<std::string>> pending_;
  size_t round_ = 0, place_ = 0;
  int silent_rounds_ = 0;
  int64_t paused_until_ = 0;
  bool asked_ = false, last_ = false, done_ = false;
  mutable std::optional<int64_t> begin_;
};

/// What the store refused of those requests until the time was up, as a clause; "" if nothing.
std::string RefusedAfterFaults(const History& history);

/// Why the run cannot show that the store accepts its requests again; "" if it can.
std::string WhyRequestsProveNothing(const History& history);

}  // namespace cleave
