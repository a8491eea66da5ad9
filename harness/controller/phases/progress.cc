// Formats and draws the live line.
#include "harness/controller/phases/progress.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "harness/base/screen_size.h"

namespace cleave {
namespace {

size_t Width(int fd) {
  const size_t columns = SizeOfScreen(fd).ws_col;
  return columns > 0 ? columns : 80;
}

// A terminal that cannot be written to is no reason to stop a test.
void Put(int fd, const std::string& text) {
  [[maybe_unused]] ssize_t written = write(fd, text.data(), text.size());
}

std::string WhatIsLeft(const ProgressState& state) {
  if (state.failovers > 0) {
    return ", failover " + std::to_string(std::clamp(state.leaders, 1, state.failovers)) + " of " +
           std::to_string(state.failovers);
  }
  return state.left > 0 ? ", " + std::to_string((state.left - 1) / kSecond + 1) + "s left" : "";
}

}  // namespace

std::string FormatProgress(const ProgressState& state, size_t width) {
  const std::string left = WhatIsLeft(state);
  char time[100], numbers[200];
  std::snprintf(time, sizeof time, " %.1fs%s", static_cast<double>(state.elapsed) / kSecond,
                left.c_str());
  std::snprintf(numbers, sizeof numbers, "  %.0f op/s  ok %lld fail %lld info %lld", state.rate,
                static_cast<long long>(state.counts.ok), static_cast<long long>(state.counts.fail),
                static_cast<long long>(state.counts.info));
  std::string line = state.phase + time + (state.has_counts ? numbers : "");
  line += state.faults.empty() ? "  no faults" : "";
  for (const std::string& fault : state.faults) line += "  " + fault;
  line += "  " + state.verdict;
  if (line.size() > width) line.resize(width);
  return line;
}

Progress::Progress(int fd, bool enabled) : fd_(fd), shown_(enabled && isatty(fd) == 1) {}

void Progress::Draw(const ProgressState& state) {
  if (!shown_) return;
  // One column less: a full line makes some terminals wrap.
  Put(fd_, "\r\x1b[K" + FormatProgress(state, Width(fd_) - 1));
  drawn_ = true;
}

void Progress::DrawWithRate(ProgressState state) {
  const int64_t completed = state.counts.ok + state.counts.fail + state.counts.info;
  const double seconds = static_cast<double>(state.elapsed - drawn_at_) / kSecond;
  state.rate = static_cast<double>(completed - drawn_completed_) / seconds;
  drawn_at_ = state.elapsed;
  drawn_completed_ = completed;
  state.leaders = leaders_;
  Draw(state);
}

void Progress::NoteLeader(const Json& node) {
  if (node.is_null() || node == leader_) return;
  leader_ = node;
  ++leaders_;
}

void Progress::Clear() {
  if (drawn_) Put(fd_, "\r\x1b[K");
  drawn_ = false;
}

}  // namespace cleave
