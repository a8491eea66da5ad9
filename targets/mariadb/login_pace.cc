// See login_pace.h.
#include "targets/mariadb/login_pace.h"

#include <algorithm>
#include <cmath>

namespace cleave {

void LoginPace::Begin(Time now) {
  ++open_;
  last_ = now;
}

void LoginPace::Finish(End end) {
  --open_;
  if (end == End::kLoggedIn) {
    interrupted_ = 0;
    pause_ = kFirstPause;
  }
  if (end != End::kInterrupted || ++interrupted_ <= Unpaced()) return;
  const double steps = 0.6 * static_cast<double>(limit_) - static_cast<double>(Unpaced());
  pause_ *= std::pow(std::chrono::hours(1) / kFirstPause, 1 / std::max(steps, 1.0));
}

}  // namespace cleave
