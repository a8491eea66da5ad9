// See agenda.h.
#include "harness/controller/directory/agenda.h"

namespace cleave {

void Agenda::Add(Turn turn, Task task) {
  const std::lock_guard lock(mutex_);
  tasks_.emplace(turn, std::move(task));
  ++phases_[turn.phase].open;
  changed_.notify_all();
}

void Agenda::Work(Workspace& workspace, const std::function<bool(Turn)>& wanted) {
  std::unique_lock lock(mutex_);
  for (;;) {
    changed_.wait(lock, [this] { return stopped_ || !tasks_.empty() || working_ == 0; });
    if (stopped_ || tasks_.empty()) return;
    auto task = tasks_.extract(tasks_.begin());
    const Turn turn = task.key();
    ++working_;
    lock.unlock();
    const auto began = std::chrono::steady_clock::now();
    const bool begun = wanted(turn), ended = begun && task.mapped()(workspace, turn);
    task = {};
    lock.lock();
    --working_;
    Figures& figures = phases_[turn.phase];
    figures.begun += begun ? 1 : 0;
    figures.open -= ended ? 1 : 0;
    if (begun) figures.took += std::chrono::steady_clock::now() - began;
    if (!ended) first_open_round_ = std::min(first_open_round_, turn.round);
    changed_.notify_all();
  }
}

void Agenda::Stop() {
  const std::lock_guard lock(mutex_);
  stopped_ = true;
  changed_.notify_all();
}

/// A task takes as long as the earlier ones of its phase, or else as all earlier ones.
Agenda::Progress Agenda::progress() {
  const std::lock_guard lock(mutex_);
  const bool ended = tasks_.empty() && working_ == 0;
  Progress progress = {ended && first_open_round_ > 0, ended && first_open_round_ == SIZE_MAX};
  Figures all;
  for (const Figures& phase : phases_) {
    all.begun += phase.begun;
    all.took += phase.took;
  }
  for (const Figures& phase : phases_) {
    const Figures& sample = phase.begun > 0 ? phase : all;
    if (sample.begun > 0) progress.rest += sample.took / sample.begun * phase.open;
  }
  return progress;
}

}  // namespace cleave
