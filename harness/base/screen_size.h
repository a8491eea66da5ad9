// The size of the terminal that Cleave prints to.
#pragma once

#include <sys/ioctl.h>

namespace cleave {

/// A narrower terminal gets the same text as a pipe.
inline constexpr int kNarrowestScreen = 40;

/// Zero for a file or a pipe.
inline winsize SizeOfScreen(int descriptor) {
  winsize size{};
  return ioctl(descriptor, TIOCGWINSZ, &size) == 0 ? size : winsize{};
}

}  // namespace cleave
