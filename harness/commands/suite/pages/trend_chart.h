// Draws one figure over many nights, as SVG.
#pragma once

#include <string>
#include <vector>

namespace cleave {

/// A value and the interval around it. A negative value was not measured.
struct TrendPoint {
  double value = -1, low = -1, high = -1;
};

enum class TrendUnit : char { kShare, kMilliseconds, kCount };

/// "4.2 %" or "41 ms"; "–" for a negative value.
std::string TrendValue(double value, TrendUnit unit);
/// "4.2 % (1.1 % to 14 %)".
std::string TrendWords(const TrendPoint& point, TrendUnit unit);

/// `nights` has a label for each point. The line has a gap where a value is missing.
std::string TrendChart(const std::string& title, TrendUnit unit,
                       const std::vector<std::string>& nights,
                       const std::vector<TrendPoint>& points);

}  // namespace cleave
