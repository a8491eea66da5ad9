// See sdk_lines.h. A writer that was killed may have left half a line, behind which the next one
// goes on. So an object is sought at each key of the SDKs, and not only where a line begins.
#include "harness/controller/assertions/sdk_lines.h"

#include <optional>

#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/history/verdict_words.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

constexpr std::string_view kKeyOfSdk = "\"antithesis_", kKeyOfAssertion = "\"antithesis_assert\"";
constexpr size_t kLongestSdkLine = 16 << 20, kMostAssertions = 20'000, kMostFailedAssertions = 100;
/// Built without cgo, Go's SDK fails this assertion of its own, which says nothing of the program.
constexpr char kGoWithoutCgo[] = "Go application under test compiled with CGO enabled";

std::string CleanSdkText(const std::string& text, size_t most) {
  constexpr size_t kMostCleaned = 64 << 10;
  const std::string clean = WithoutSecrets(Redact(FirstBytes(text, kMostCleaned)));
  return Shorten(WithReplaced(clean, '\n', ' '), most);
}

RecordedAssertion UnreadableAssertion() {
  constexpr char kWhy[] = "a line was cut off, or has an unknown form";
  return {.news = RecordedAssertion::kUnread, .id = kWhy, .message = kWhy};
}

std::optional<RecordedAssertion> AssertionOfSdk(const Json& json) {
  constexpr size_t kLongestName = 500, kLongestDetails = 2000;
  const Json &hit = At(json, "hit"), &condition = At(json, "condition");
  const std::string type = TextAt(json, "assert_type");
  if (!hit.is_boolean() || (type != "reachability" && !condition.is_boolean())) return std::nullopt;
  RecordedAssertion one;
  if (type == "always") {
    one.news = condition == true ? RecordedAssertion::kHeld : RecordedAssertion::kFailed;
  } else if (type == "sometimes") {
    one.kind = RecordedAssertion::kSometimes;
    one.news = condition == true ? RecordedAssertion::kHeld : RecordedAssertion::kNotYet;
  } else if (type == "reachability" && At(json, "must_hit").is_boolean()) {
    const bool wanted = At(json, "must_hit") == true;
    one.kind = wanted ? RecordedAssertion::kReachable : RecordedAssertion::kUnreachable;
    one.news = wanted ? RecordedAssertion::kHeld : RecordedAssertion::kFailed;
  } else {
    return std::nullopt;
  }
  if (hit == false) one.news = RecordedAssertion::kDeclared;
  one.message = CleanSdkText(TextAt(json, "message", TextAt(json, "id")), kLongestName);
  one.id = CleanSdkText(TextAt(json, "id"), kLongestName);
  if (one.id.empty()) one.id = one.message;
  one.file = CleanSdkText(TextAt(At(json, "location"), "file"), kLongestName);
  one.line = CountAt(At(json, "location"), "begin_line");
  if (one.news == RecordedAssertion::kFailed && !At(json, "details").empty())
    one.details = CleanSdkText(DumpJson(At(json, "details")), kLongestDetails);
  return one;
}

/// The details come last. They may be cut off, or be no JSON, as Python's NaN is not.
Json WithoutDetails(std::string_view object) {
  const size_t details = object.find("\"details\"");
  if (details == std::string_view::npos) return nullptr;
  return TryParseJson(std::string(object.substr(0, details)) + "\"details\":null}}");
}

}  // namespace

bool KnownAssertions::Admit(RecordedAssertion* assertion) {
  const bool failed = assertion->news == RecordedAssertion::kFailed;
  std::set<Key>& known = failed ? failures_ : others_;
  Key key = {assertion->id, assertion->kind, assertion->news};
  if (known.contains(key)) return false;
  if (known.size() < (failed ? kMostFailedAssertions : kMostAssertions))
    return known.insert(std::move(key)).second;
  assertion->news = RecordedAssertion::kUnread;
  assertion->id = assertion->message = "there were more than Cleave records";
  return !std::exchange(full_, true);
}

void SdkLines::Take(std::string_view bytes, SdkNews* news) {
  const size_t last = bytes.rfind('\n');
  if (last == std::string_view::npos) {
    rest_ += bytes;
    if (rest_.size() > kLongestSdkLine) End(news);
    return;
  }
  const std::string text = std::exchange(rest_, bytes.substr(last + 1)) +=
      bytes.substr(0, last + 1);
  for (size_t key = text.find(kKeyOfSdk); key != std::string::npos;) {
    const size_t begin = text.rfind('\n', key) + 1, end = text.find('\n', key);
    TakeLine(std::string_view(text).substr(begin, end - begin), news);
    key = text.find(kKeyOfSdk, end);
  }
}

void SdkLines::End(SdkNews* news) { TakeLine(std::exchange(rest_, {}), news); }

void SdkLines::TakeLine(std::string_view line, SdkNews* news) {
  constexpr int kMostObjectsInLine = 16;
  if (recent_.size() > kMostAssertions) recent_.clear();
  if (!recent_.insert(std::hash<std::string_view>()(line)).second) return;
  size_t key = line.find(kKeyOfSdk);
  for (int tries = 0; key != std::string_view::npos && tries < kMostObjectsInLine; ++tries) {
    const std::string_view object = line.substr(std::min(line.rfind('{', key), key));
    const bool asserts = line.substr(key).starts_with(kKeyOfAssertion);
    key = line.find(kKeyOfSdk, key + 1);
    Json json = TryParseJson(object);
    if (json.is_object()) key = std::string_view::npos;
    if (TextAt(At(At(json, "antithesis_sdk"), "language"), "name") == "Python") news->python = true;
    if (!asserts) continue;
    if (!json.is_object()) json = WithoutDetails(object);
    Add(AssertionOfSdk(At(json, "antithesis_assert")).value_or(UnreadableAssertion()), news);
  }
}

void SdkLines::Add(RecordedAssertion assertion, SdkNews* news) {
  if (assertion.id == kGoWithoutCgo && assertion.file.empty()) return;
  if (known_.Admit(&assertion)) news->assertions.push_back(std::move(assertion));
}

}  // namespace cleave
