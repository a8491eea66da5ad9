// Plays the rounds of storm:strikes, one after the other. The first one holds all links, to learn
// the store's timeouts from the requests that then end.
#pragma once

#include <fstream>

#include "harness/history/faults/storm_steps.h"
#include "nemesis/actions/action.h"
#include "nemesis/strikes/request_watch.h"
#include "nemesis/strikes/strike_gate.h"
#include "nemesis/strikes/strike_storm.h"

namespace cleave {

class StrikeScript : public std::enable_shared_from_this<StrikeScript> {
 public:
  /// It repeats the `given` strikes, or draws its own if there are none. `owner` holds the nodes
  /// that are away.
  StrikeScript(FaultContext& context, const asio::any_io_executor& executor, const Fault* owner,
               StrikeSpace space, std::vector<RequestFault> given);

  const std::shared_ptr<StrikeGate>& gate() const { return gate_; }
  void Begin();
  /// Returns when every server that it has stopped runs again. Throws what has broken the script.
  asio::awaitable<void> End();
  void AddEvidence(Evidence* evidence) const;
  /// Those that it has drawn and played.
  const std::vector<RequestFault>& drawn() const { return drawn_; }

 private:
  using Claim = std::unique_ptr<ActionBoard::ServerClaim>;

  asio::awaitable<void> Play();
  asio::awaitable<void> LearnTimeouts();
  asio::awaitable<void> PlayRound(RequestFault strike);
  /// Waits for a request, and then for the strike's message. Returns whether that came.
  asio::awaitable<bool> Spring(const RequestFault& strike);
  /// The same for a strike that follows an acknowledgement, of a write that has taken this long.
  asio::awaitable<bool> SpringAfterWrite(const RequestFault& strike, int64_t least_wait);
  asio::awaitable<void> Stall(const RequestFault& strike);
  asio::awaitable<void> Crash(const RequestFault& strike, std::vector<Node*> victims, Claim claim);
  asio::awaitable<void> StayAway(int64_t until);
  /// Until the store serves again.
  asio::awaitable<void> Rest();

  std::vector<Node*> VictimsOf(const RequestFault& strike) const;
  bool MayStop(const std::vector<Node*>& nodes) const;
  bool OtherFaultWorks() const;
  Claim ClaimServers() const;
  void Announce(const RequestFault& strike, bool at_message);
  void Mark(StormStep step);
  /// Marks the end of the holds that are over.
  void MarkReleases();
  void Take(const Event& event);
  /// Ends early when the storm ends. `done` is looked at after each event.
  asio::awaitable<void> Wait(int64_t nanoseconds, std::function<bool()> done = nullptr);
  Node& NodeAt(int index) const { return *context_.cluster.nodes()[index]; }
  int64_t TimeInHistory() const;

  FaultContext& context_;
  const Fault* const owner_;
  StrikeSpace space_;
  const std::vector<RequestFault> given_;
  const std::shared_ptr<StrikeGate> gate_;
  asio::steady_timer timer_;
  std::ofstream rounds_file_;
  RequestWatch requests_;
  std::function<void(const Event&, int64_t wait)> at_event_;
  std::vector<RequestFault> drawn_;
  std::multimap<int64_t, int64_t> releases_;  // the numbers of rounds, by the end of their holds
  std::map<std::string, int64_t> counts_;     // for the evidence
  std::exception_ptr error_;
  bool playing_ = false, ending_ = false;
};

}  // namespace cleave
