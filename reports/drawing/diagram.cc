// Draws operations as bars from their call to their return.
#include "reports/drawing/diagram.h"

#include <utility>

#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/history/run_course.h"
#include "reports/html.h"

namespace cleave {
namespace {

constexpr int kLeft = 8, kNameHeight = 17, kBarHeight = 26, kRowGap = 9, kGap = 22;
constexpr int kFaultHeight = 22, kValuesHeight = 22;
constexpr int kWidestToFit = 480;  // A phone scales these down, and their text stays legible.
constexpr char kNameOfValues[] = "the values that these operations allow";
constexpr int kTickRise = 9, kTickDepth = 5;  // above a bar, and inside it
constexpr int kTickRoom = 17;                 // above a bar, where there are ticks
constexpr size_t kMaxFaultRows = 6, kMostLabel = 56, kMostFault = 60;
constexpr double kCharWidth = 7.3;
// Jenkins blocks the style sheet, which otherwise overrides these attributes.
constexpr char kWithoutStyle[] = R"( fill="currentColor" font-family="monospace" font-size="12")";
constexpr char kOutline[] = R"( fill="none" stroke="currentColor")";

int WidthOf(const std::string& text) {
  return static_cast<int>(static_cast<double>(CountCharacters(text)) * kCharWidth);
}

std::string FaultLabel(const FaultSpan& fault) {
  return Printable(Shorten(WithoutBackticks(Describe(fault)), kMostFault));
}

struct Bar {
  uint32_t operation;
  Position call, ret;
  std::string label;
  int width() const { return WidthOf(label) + 34; }
};

std::string WordsOfValues(const History& history, const RegisterValues& span) {
  constexpr size_t kMostNamed = 4;
  const std::vector<ValueId>& values = span.values;
  if (values.size() > kMostNamed) return "one of " + Grouped(values.size()) + " values";
  std::vector<std::string> words;
  words.reserve(values.size());
  for (const ValueId value : values) words.push_back(history.values().ToShortText(value));
  if (span.or_newer) words.emplace_back("newer");
  return Printable(Shorten((words.size() == 1 ? "only " : "") + Join(words, " or "), kMostLabel));
}

/// The words for each time between two events that the diagram's even steps would belie, by the
/// position of the later event. `times` has the time of each position.
std::map<Position, std::string> LongGaps(const std::map<Position, int64_t>& times) {
  constexpr int64_t kAlwaysLong = 1'000'000'000, kNeverLong = 100'000'000, kTimesTheUsual = 4;
  std::multimap<int64_t, Position> lengths;
  for (auto one = times.begin(); one != times.end() && std::next(one) != times.end(); ++one)
    lengths.emplace(std::next(one)->second - one->second, std::next(one)->first);
  if (lengths.empty()) return {};
  const int64_t usual = std::next(lengths.begin(), (std::ssize(lengths) - 1) / 2)->first;
  std::map<Position, std::string> gaps;
  for (const auto& [length, end] : lengths) {
    if (length >= std::clamp(kTimesTheUsual * usual, kNeverLong, kAlwaysLong))
      gaps[end] = "+" + Duration(length);
  }
  return gaps;
}

class Diagram {
 public:
  Diagram(const History& history, std::span<const uint32_t> operations, const DiagramNotes& notes)
      : history_(history),
        clock_(history),
        notes_(notes),
        above_bar_(kNameHeight + (notes.order.empty() ? 0 : kTickRoom)),
        row_height_(above_bar_ + kBarHeight + kRowGap) {
    std::map<Position, int64_t> times;
    for (const uint32_t i : operations) {
      const Operation& op = history.operations()[i];
      const auto label = notes.labels.find(i);
      const std::string text = label == notes.labels.end() ? history.Describe(i) : label->second;
      bars_.push_back({i, op.call, op.ret, Printable(Shorten(text, kMostLabel))});
      positions_.push_back(op.call);
      if (op.ret != kNever) positions_.push_back(op.ret);
      times[op.call] = clock_.Call(i);
      if (op.ret != kNever) times[op.ret] = clock_.Return(i);
    }
    if (clock_.has_times()) gaps_ = LongGaps(times);
    std::sort(bars_.begin(), bars_.end(),
              [](const Bar& a, const Bar& b) { return a.call < b.call; });
    for (const Bar& bar : bars_) {
      const int32_t process = history.operations()[bar.operation].process;
      if (std::find(rows_.begin(), rows_.end(), process) == rows_.end()) rows_.push_back(process);
    }
    std::sort(positions_.begin(), positions_.end());
    positions_.erase(std::unique(positions_.begin(), positions_.end()), positions_.end());
    Stretch();
    PlaceTicks();
  }

  std::string Draw(std::span<const FaultSpan> faults, size_t left_out) {
    std::string body;
    for (const FaultSpan& fault : faults) MakeRoomFor(fault);
    for (const FaultSpan& fault : faults) body += DrawFault(fault);
    top_ = static_cast<int>(fault_rows_) * kFaultHeight + 2;
    const int below_rows = top_ + static_cast<int>(rows_.size()) * row_height_;
    const int bottom = below_rows + (notes_.values.empty() ? 0 : kNameHeight + kValuesHeight + 2);
    body += DrawGaps(bottom) + DrawValues(below_rows);
    for (size_t row = 0; row < rows_.size(); ++row) {
      const std::string y = std::to_string(BarTop(row) + kBarHeight / 2);
      body += "<line class=\"life\" x1=\"0\" x2=\"" + std::to_string(width_) + "\" y1=\"" + y +
              "\" y2=\"" + y + "\"/>";
    }
    std::map<size_t, std::string> names;  // by row: the name that was written last
    for (const Bar& bar : bars_) {
      const size_t row = RowOf(bar);
      const std::string name = NameOf(bar);
      if (std::exchange(names[row], name) != name) {
        body += Text("who", At(bar.call), BarTop(row) - above_bar_ + 12, name);
      }
      body += DrawBar(bar, BarTop(row));
    }
    body += DrawTimes(bottom + 14);
    if (left_out > 0) {
      body +=
          Text("when", kLeft, bottom + 32, Grouped(left_out) + " more operations are in the table");
    }
    const int height = bottom + (left_out > 0 ? 40 : 22);
    const std::string size = std::to_string(width_ + 8) + "\" height=\"" + std::to_string(height);
    const std::string style = width_ + 8 > kWidestToFit ? "spacetime wide" : "spacetime";
    return "<svg class=\"" + style + "\"" + kWithoutStyle + " role=\"img\" aria-label=\"" +
           Summary() + "\" width=\"" + size + "\" viewBox=\"0 0 " + std::to_string(width_ + 8) +
           " " + std::to_string(height) + "\">" + body + "</svg>";
  }

 private:
  /// Computes the x of every position: in order, at least a gap apart, and with enough room between
  /// a call and its return for the label.
  void Stretch() {
    x_.assign(positions_.size(), kLeft);
    for (size_t i = 1; i < positions_.size(); ++i) {
      const auto gap = gaps_.find(positions_[i]);
      x_[i] = x_[i - 1] + (gap == gaps_.end() ? kGap : WidthOf(gap->second) + 14);
      for (const RegisterValues& span : notes_.values) {
        if (span.to != positions_[i]) continue;
        x_[i] = std::max(x_[i], At(span.from) + WidthOf(WordsOfValues(history_, span)) + 12);
      }
      for (const Bar& bar : bars_) {
        if (bar.ret == positions_[i]) x_[i] = std::max(x_[i], At(bar.call) + bar.width());
      }
    }
    width_ = x_.back() + kGap;
    if (!notes_.values.empty()) width_ = std::max(width_, kLeft + WidthOf(kNameOfValues));
    for (const Bar& bar : bars_) {
      if (bar.ret == kNever) width_ = std::max(width_, At(bar.call) + bar.width() + kGap);
      width_ = std::max(width_, At(bar.call) + WidthOf(NameOf(bar)));
    }
  }

  static std::string Text(const char* style, int x, int y, const std::string& text) {
    return std::string("<text class=\"") + style + "\" x=\"" + std::to_string(x) + "\" y=\"" +
           std::to_string(y) + "\">" + Escape(text) + "</text>";
  }

  size_t RowOf(const Bar& bar) const {
    const int32_t process = history_.operations()[bar.operation].process;
    return std::find(rows_.begin(), rows_.end(), process) - rows_.begin();
  }
  /// "n3 · process 37": the node that answered, and the client.
  std::string NameOf(const Bar& bar) const {
    const std::string& node = history_.node_names()[history_.nodes()[bar.operation]];
    const std::string named = NodesWithRoles({node}, history_.course().roles.get());
    return (node.empty() ? "" : Printable(Shorten(named, 40)) + " · ") + "process " +
           history_.ProcessName(history_.operations()[bar.operation].process) +
           (bar.call > final_phase_ ? " · final read, after healing" : "");
  }

  /// The x of a position. Positions that are not drawn get an x between their neighbours.
  int At(Position position) const {
    const auto it = std::lower_bound(positions_.begin(), positions_.end(), position);
    if (it == positions_.end()) return width_;
    const size_t i = it - positions_.begin();
    if (*it == position || i == 0) return x_[i];
    const double part =
        static_cast<double>(position - positions_[i - 1]) / (positions_[i] - positions_[i - 1]);
    return x_[i - 1] + static_cast<int>(part * (x_[i] - x_[i - 1]));
  }

  /// Chooses the moment at which each operation of the order takes effect. It is the latest call
  /// among this operation and those before it. This is always before the operation's return,
  /// because the order respects real time. Several moments between the same two events are spread
  /// out.
  void PlaceTicks() {
    Position latest = 0;
    std::map<Position, std::vector<size_t>> between;  // event → the steps before the next event
    for (size_t i = 0; i < notes_.order.size(); ++i) {
      latest = std::max(latest, history_.operations()[notes_.order[i]].call);
      between[latest].push_back(i);
    }
    ticks_.assign(notes_.order.size(), 0);
    for (const auto& [event, places] : between) {
      const int left = At(event), right = Next(event);
      for (size_t i = 0; i < places.size(); ++i) {
        ticks_[places[i]] =
            left + (right - left) * static_cast<int>(i + 1) / static_cast<int>(places.size() + 1);
      }
    }
  }
  /// The x of the first event after `position`.
  int Next(Position position) const {
    const auto it = std::upper_bound(positions_.begin(), positions_.end(), position);
    return it == positions_.end() ? width_ : x_[it - positions_.begin()];
  }

  int BarTop(size_t row) const { return top_ + static_cast<int>(row) * row_height_ + above_bar_; }

  bool Visible(const FaultSpan& fault) const {
    return fault.asked.position <= positions_.back() && fault.last() >= positions_.front();
  }
  int LeftOf(const FaultSpan& fault) const {
    return fault.asked.position < positions_.front() ? 0 : At(fault.asked.position);
  }
  /// Widens the diagram for the text of a fault that lasted beyond the last operation, and for the
  /// name beside a short one.
  void MakeRoomFor(const FaultSpan& fault) {
    if (!Visible(fault)) return;
    const int name = WidthOf(Printable(fault.fault));
    const int needed =
        fault.last() > positions_.back() ? WidthOf(FaultLabel(fault)) : 2 * name + 12;
    width_ = std::max(width_, LeftOf(fault) + needed + 16);
  }

  std::string DrawFault(const FaultSpan& fault) {
    // The section "Faults" names all of them.
    if (!Visible(fault) || fault_rows_ == kMaxFaultRows) return "";
    const int left = LeftOf(fault);
    const int right = fault.last() > positions_.back() ? width_ : At(fault.last());
    const int y = static_cast<int>(fault_rows_++) * kFaultHeight + 2;
    std::string text = FaultLabel(fault);
    if (WidthOf(text) + 12 > right - left) text = Printable(fault.fault);
    const int text_left = WidthOf(text) + 12 > right - left ? std::max(right, left + 6) : left;
    return "<g class=\"fault " + Kind(fault.fault) + "\"><title>" + Escape(Describe(fault)) +
           "</title><rect x=\"" + std::to_string(left) + "\" y=\"" + std::to_string(y) +
           "\" width=\"" + std::to_string(std::max(right - left, 6)) +
           "\" height=\"18\" rx=\"3\" opacity=\"0.18\"/>" +
           Text("what", text_left + 6, y + 13, text) + "</g>";
  }

  std::string DrawBar(const Bar& bar, int y) const {
    const Operation& op = history_.operations()[bar.operation];
    const int left = At(bar.call), right = bar.ret == kNever ? width_ : At(bar.ret);
    const std::string outcome = OutcomeName(op.outcome);
    const bool accused = std::find(notes_.accused.begin(), notes_.accused.end(), bar.operation) !=
                         notes_.accused.end();
    std::string svg = "<g class=\"op " + outcome + (accused ? " accused" : "") + "\"><title>" +
                      Escape(Shorten(history_.Describe(bar.operation), 300)) + ", " + outcome +
                      "</title>";
    const std::string outline = kOutline + std::string(accused ? " stroke-width=\"3\"" : "");
    const int middle = y + kBarHeight / 2;
    if (op.outcome == Outcome::kInfo) {  // open to the right: it may take effect at any later time
      svg += "<path d=\"M" + std::to_string(right) + " " + std::to_string(y) + "H" +
             std::to_string(left) + "V" + std::to_string(y + kBarHeight) + "H" +
             std::to_string(right) + "\"" + outline + "/>";
    } else {
      svg += "<rect x=\"" + std::to_string(left) + "\" y=\"" + std::to_string(y) + "\" width=\"" +
             std::to_string(right - left) + "\" height=\"" + std::to_string(kBarHeight) +
             "\" rx=\"4\"" + outline + "/>";
    }
    svg += DrawTick(bar.operation, y);
    const char* shape = op.outcome == Outcome::kOk ? "●" : op.outcome == Outcome::kFail ? "✕" : "?";
    return svg + "<text class=\"shape\" x=\"" + std::to_string(left + 7) + "\" y=\"" +
           std::to_string(middle) + "\" dy=\"0.35em\">" + shape + "</text><text x=\"" +
           std::to_string(left + 22) + "\" y=\"" + std::to_string(middle) + "\" dy=\"0.35em\">" +
           Escape(bar.label) + "</text></g>";
  }

  /// A numbered mark at the upper and the lower edge of the bar, so that it does not cover the
  /// label.
  std::string DrawTick(uint32_t operation, int top) const {
    const auto it = std::find(notes_.order.begin(), notes_.order.end(), operation);
    if (it == notes_.order.end()) return "";
    const size_t place = it - notes_.order.begin();
    const int bottom = top + kBarHeight;
    const std::string x = std::to_string(ticks_[place]), y = std::to_string(top - kTickRise);
    return "<g class=\"tick\"><path d=\"M" + x + " " + y + "V" + std::to_string(top + kTickDepth) +
           "M" + x + " " + std::to_string(bottom - kTickDepth) + "V" + std::to_string(bottom) +
           "\"/><circle cx=\"" + x + "\" cy=\"" + y + "\" r=\"8\"" + kOutline +
           "/><text text-anchor=\"middle\" x=\"" + x + "\" y=\"" + y + "\" dy=\"0.35em\">" +
           std::to_string(place + 1) + "</text></g>";
  }

  /// The left and the right edge of the band that marks the gap before this event.
  std::pair<int, int> BandOfGap(Position end) const {
    return {At(end) - WidthOf(gaps_.at(end)) - 10, At(end) - 4};
  }

  std::string DrawGaps(int bottom) const {
    std::string svg;
    for (const auto& [end, words] : gaps_) {
      const auto [left, right] = BandOfGap(end);
      const std::string down = " " + std::to_string(top_) + "V" + std::to_string(bottom + 18);
      svg += "<g class=\"gap\"><path d=\"M" + std::to_string(left) + down + "H" +
             std::to_string(right) + "V" + std::to_string(top_) + "\"" + kOutline +
             " stroke-dasharray=\"2 4\"/>" + Text("length", left + 3, bottom + 14, words) + "</g>";
    }
    return svg;
  }

  std::string DrawValues(int top) const {
    if (notes_.values.empty()) return "";
    std::string svg = Text("who", kLeft, top + 12, kNameOfValues);
    for (const RegisterValues& span : notes_.values) {
      const int left = At(span.from), y = top + kNameHeight;
      svg +=
          "<g class=\"values\"><rect x=\"" + std::to_string(left) + "\" y=\"" + std::to_string(y) +
          "\" width=\"" + std::to_string(At(span.to) - left) + "\" height=\"" +
          std::to_string(kValuesHeight) + "\"" + kOutline + "/>" +
          // The last span ends with the wrong operation, so its words stand below that.
          Text("held", std::max(left, &span == &notes_.values.back() ? LeftOfLastWords() : 0) + 6,
               y + 15, WordsOfValues(history_, span)) +
          "</g>";
    }
    return svg;
  }
  int LeftOfLastWords() const {
    const RegisterValues& last = notes_.values.back();
    const auto wrong = std::ranges::find(bars_, last.to, &Bar::ret);
    const int room = WidthOf(WordsOfValues(history_, last)) + 12;
    return std::min(wrong == bars_.end() ? 0 : At(wrong->call), At(last.to) - room);
  }

  /// The times of the calls. Times that would overlap are left out.
  std::string DrawTimes(int y) const {
    std::string svg;
    int free = 0;
    for (const Bar& bar : bars_) {
      const int x = At(bar.call);
      if (x < free) continue;
      const std::string text = clock_.Text(clock_.Call(bar.operation));
      const auto gap = gaps_.upper_bound(bar.call);
      if (gap != gaps_.end() && x + WidthOf(text) > BandOfGap(gap->first).first) continue;
      svg += Text("when", x, y, text);
      free = x + WidthOf(text) + 8;
    }
    return svg;
  }

  std::string Summary() const {
    std::string text = "Space-time diagram of " + std::to_string(bars_.size()) + " operations by " +
                       std::to_string(rows_.size()) +
                       " processes; the table below has the same content";
    return Escape(text);
  }

  const History& history_;
  Clock clock_;
  const Position final_phase_ = FinalPhase(history_);
  const DiagramNotes& notes_;
  const int above_bar_, row_height_;
  std::vector<Bar> bars_;
  std::vector<Position> positions_;
  std::map<Position, std::string> gaps_;  // see LongGaps
  std::vector<int> x_;
  std::vector<int> ticks_;     // x of each operation in notes_.order
  std::vector<int32_t> rows_;  // the process of each, in the order of their first calls
  int width_ = 0, top_ = 0;
  size_t fault_rows_ = 0;
};

}  // namespace

std::string SpaceTimeDiagram(const History& history, std::span<const uint32_t> operations,
                             std::span<const FaultSpan> faults, const DiagramNotes& notes,
                             size_t max_operations) {
  if (operations.empty()) return "";
  const size_t drawn = std::min(operations.size(), max_operations);
  return Diagram(history, operations.first(drawn), notes).Draw(faults, operations.size() - drawn);
}

}  // namespace cleave
