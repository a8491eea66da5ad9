// See tally.h.
#include "targets/described/tally.h"

#include "harness/run/client.h"
#include "harness/run/faults/first_fault.h"
#include "harness/run/nodes/nodes.h"

namespace cleave {
namespace {

constexpr int64_t kSilence = 20;

std::string HowOften(int64_t n) { return n == 1 ? "once" : std::to_string(n) + " times"; }

}  // namespace

void ClientTally::Throw(const std::string& what) {
  hopeless = true;
  throw EnvironmentError(what + Program());
}

void ClientTally::ThrowIfHopeless() {
  if (answered == 0 && nonsense + ended - ended_after_fault >= kSilence) {
    Throw(nonsense > 0 ? "the client never answered as its protocol says: " + last_nonsense
                       : "the client never answered: " + last_end);
  }
  if (nonsense >= kSilence && nonsense * 10 >= answered) {
    Throw("the client answered nonsense " + HowOften(nonsense) +
          "; the last time: " + last_nonsense);
  }
}

void ClientTally::ThrowIfSilent() {
  if (answered == 0 && (ignored_request || !FirstFault::HasBegun())) Throw(Silence());
}

std::string ClientTally::Silence() const {
  const std::string none = "the client answered none of " + std::to_string(silent) + " operations";
  if (late > 0) {
    return none + " in time: " + std::to_string(late) +
           " answers came when the operation's time was over (--op-timeout)";
  }
  return none +
         ": does it write a line for each request, and flush its output? Does the store answer it?";
}

std::string ClientTally::Program() const {
  return "\n  its command: " + command + "\n  " + EndOfLog(log);
}

std::vector<std::string> ClientTally::Warnings() const {
  std::vector<std::string> lines;
  if (hopeless) return lines;
  const std::string errors = "; its errors are in " + log.string();
  if (answered == 0 && silent > 0) {
    lines.push_back(Silence() + Program());
  } else if (late > answered / 20) {  // Under faults, a few late answers are usual.
    lines.push_back("the client answered " + HowOften(late) +
                    " too late, when the operation's time was over (--op-timeout): that was "
                    "ignored; it is slow to start, or needs more time");
  }
  if (nonsense > 0) {
    lines.push_back("the client answered nonsense " + HowOften(nonsense) +
                    ": the operation's outcome is unknown (a read failed), and the client was "
                    "restarted; the last time: " +
                    last_nonsense + errors);
  }
  if (ended > 0) {
    lines.push_back("the client ended " + HowOften(ended) +
                    " before it answered: the operation's outcome is unknown (a read failed); the "
                    "last time: " +
                    last_end + (answered == 0 ? Program() : errors));
  }
  if (repeated > 0) {
    lines.push_back("the client answered " + HowOften(repeated) +
                    " for an operation that it had answered before: that was ignored");
  }
  if (overruled > 0) {
    lines.push_back("the client reported " + HowOften(overruled) +
                    " a failure that may have happened, e.g. a timeout: recorded as unknown");
  }
  return lines;
}

}  // namespace cleave
