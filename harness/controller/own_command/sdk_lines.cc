// See sdk_lines.h. A writer that was killed may have left half a line, behind which the next one
// goes on. So an object is sought at each key of the SDKs, and not only where a line begins.
#include "harness/controller/own_command/sdk_lines.h"

#include <optional>

#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/controller/own_command/sdk_objects.h"
#include "harness/history/verdict_words.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

constexpr std::string_view kKeyOfAssertion = "\"antithesis_assert\"";
constexpr std::string_view kKeyOfGreeting = "\"antithesis_sdk\"";
constexpr size_t kLongestSdkLine = 16 << 20, kMostAssertions = 20'000, kMostFailedAssertions = 100;
/// Built without cgo, Go's SDK fails this assertion of its own, which says nothing of the program.
constexpr char kGoWithoutCgo[] = "Go application under test compiled with CGO enabled";

std::string CleanSdkText(const std::string& text, size_t most) {
  constexpr size_t kMostCleaned = 64 << 10;
  const std::string clean = WithoutSecrets(Redact(FirstBytes(text, kMostCleaned)));
  return Shorten(WithReplaced(clean, '\n', ' '), most);
}

RecordedAssertion UnreadableAssertion() {
  return {.news = RecordedAssertion::kUnread,
          .id = kUnreadableAssertion,
          .message = kUnreadableAssertion};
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
  // Two assertions that differ only in a secret stay two.
  one.id = CleanSdkText(WithAliases(TextAt(json, "id")), kLongestName);
  if (one.id.empty()) one.id = one.message;
  one.file = CleanSdkText(TextAt(At(json, "location"), "file"), kLongestName);
  one.line = CountAt(At(json, "location"), "begin_line");
  if (one.news == RecordedAssertion::kFailed && !At(json, "details").empty())
    one.details = CleanSdkText(DumpJson(At(json, "details")), kLongestDetails);
  return one;
}

size_t FindKeyOfSdk(std::string_view text, size_t from) {
  for (size_t at = from; (at = text.find("\"antithesis_", at)) != std::string_view::npos; ++at) {
    const std::string_view rest = text.substr(at);
    if (rest.starts_with(kKeyOfAssertion) || rest.starts_with(kKeyOfGreeting)) return at;
  }
  return std::string_view::npos;
}

}  // namespace

bool KnownAssertions::Admit(RecordedAssertion* assertion) {
  const bool failed = assertion->news == RecordedAssertion::kFailed;
  const bool grave = failed || assertion->MayHideFailure();
  std::set<Key>& known = grave ? failures_ : others_;
  Key key = {assertion->id, assertion->kind, assertion->news};
  if (known.contains(key)) return false;
  if (known.size() < (grave ? kMostFailedAssertions : kMostAssertions))
    return known.insert(std::move(key)).second;
  assertion->news = RecordedAssertion::kUnread;
  assertion->id = assertion->message = "there were more than Cleave records";
  return !std::exchange(full_, true);
}

void KnownAssertions::ForgetHeld() {
  std::erase_if(others_, [](const Key& key) {
    const auto& [id, kind, news] = key;
    return kind == RecordedAssertion::kAlways && news == RecordedAssertion::kHeld;
  });
}

void SdkLines::ForgetHeld() {
  recent_.clear();
  known_.ForgetHeld();
}

void SdkLines::Take(std::string_view bytes, SdkNews* news) {
  const std::string_view text = rest_ += bytes;
  size_t kept = text.size() - std::min(text.size(), kKeyOfAssertion.size() - 1);
  for (size_t key = FindKeyOfSdk(text, 0); key != std::string_view::npos;) {
    const size_t next = FindKeyOfSdk(text, key + 1);
    const std::string_view object = text.substr(key, next - key);
    const bool ended = next != std::string_view::npos || object.size() > kLongestSdkLine;
    kept = TakeObject(object, ended, news) ? std::max(kept, key + 1) : key;
    key = next;
  }
  rest_.erase(0, kept);
}

void SdkLines::End(SdkNews* news) {
  if (FindKeyOfSdk(rest_, 0) == 0) TakeObject(rest_, true, news);
  *this = {};
}

bool SdkLines::TakeObject(std::string_view text, bool ended, SdkNews* news) {
  if (recent_.size() > kMostAssertions) recent_.clear();
  const size_t hash = std::hash<std::string_view>()(text);
  if (recent_.contains(hash)) return true;
  std::optional<Json> json = SdkObjectAt(text);
  if (!json && !ended) return false;
  recent_.insert(hash);
  if (!json || !json->is_object()) json = CutSdkObjectAt(text);
  if (text.starts_with(kKeyOfAssertion)) {
    Add(AssertionOfSdk(*json).value_or(UnreadableAssertion()), news);
  } else if (TextAt(At(*json, "language"), "name") == "Python") {
    news->python = true;
  }
  return true;
}

void SdkLines::Add(RecordedAssertion assertion, SdkNews* news) {
  if (assertion.id == kGoWithoutCgo && assertion.file.empty()) return;
  if (known_.Admit(&assertion)) news->assertions.push_back(std::move(assertion));
}

}  // namespace cleave
