// See test_request.h. The rows are in option_table.cc.
#include "harness/record/request/test_request.h"

#include <CLI/TypeTools.hpp>
#include <algorithm>
#include <charconv>

#include "harness/base/duration.h"
#include "harness/base/format.h"
#include "harness/base/split.h"
#include "harness/base/suggest.h"

namespace cleave {

std::string TestOption::KeyOf(std::string name) {
  std::ranges::replace(name, '-', '_');
  return name;
}

void TestOption::Parse(const std::string& text, TestOptions* options) const {
  if (text.empty() || (Is(kOfTarget) && text == "false")) return;
  if (Sets(&TestOptions::target_flags)) {
    const std::string setting = Is(kOfTarget) ? Format("{}={}", name, text) : text;
    const size_t at = setting.find('=');
    if (at == 0 || at == std::string::npos) throw UsageError(Format("'{}' is not {}", text, kind));
    options->target_flags[setting.substr(0, at)] = setting.substr(at + 1);
  }
  Visit(*options, [&]<class T>([[maybe_unused]] T& value) {
    if constexpr (std::is_same_v<T, std::vector<std::string>>) {
      if (!Sets(&TestOptions::avoid)) value.clear();  // That option may be repeated.
      value.append_range(SplitAt(text, ','));
      std::erase(value, "");
    } else if constexpr (std::is_arithmetic_v<T>) {
      if (Is(kTime)) value = static_cast<T>(ParseDuration(text));
      if (Is(kTime) || CLI::detail::lexical_cast(text, value)) return;
      throw UsageError(Format("'{}' is not a number that it can take", text));
    } else if constexpr (std::is_convertible_v<std::string, T>) {
      value = text;
    }
  });
}

std::string TestOption::Text(const TestOptions& options) const {
  std::string text;
  Visit(options, [&]<class T>([[maybe_unused]] const T& value) {
    if constexpr (std::is_same_v<T, std::vector<std::string>>) {
      text = Join(value, ",");
    } else if constexpr (std::is_same_v<T, bool>) {
      text = value ? "true" : "false";
    } else if constexpr (std::is_same_v<T, double>) {
      char all[400];  // as few digits as give the same number again
      text.assign(all, std::to_chars(all, std::end(all), value, std::chars_format::fixed).ptr);
    } else if constexpr (std::is_integral_v<T>) {
      text = Is(kTime) ? FormatDuration(static_cast<int64_t>(value)) : std::to_string(value);
    } else if constexpr (std::is_convertible_v<T, std::string>) {
      text = value;
    }
  });
  return text;
}

std::vector<std::string> TestOption::Words(const std::string& text) const {
  if (Sets(&TestOptions::target)) return {text};
  if (!IsSwitch()) return {"--" + name, text};
  if (text != "true" && !Is(kHasNo)) return {};
  return {(text == "true" ? "--" : "--no-") + name};
}

const TestOption& TestOptionNamed(const std::string& name) {
  return *std::ranges::find(TestOptionTable(), name, &TestOption::name);
}

const TestOption& TestOptionOf(const TestOption::Member& member) {
  return *std::ranges::find(TestOptionTable(), member, &TestOption::member);
}

std::string GivenOption::Flag() const {
  if (option->Is(TestOption::kOfTarget)) return option->name;
  return option->Sets(&TestOptions::target_flags) ? text.substr(0, text.find('=')) : "";
}

TestRequest::TestRequest() {
  for (const TestOption& row : TestOptionTable()) row.Parse(row.usual, &options_);
}

std::string TestRequest::Text(const TestOption::Member& member) const {
  const auto sets = [&member](const GivenOption& given) { return given.option->Sets(member); };
  const auto last = std::find_if(given_.rbegin(), given_.rend(), sets);
  return last == given_.rend() ? "" : last->text;
}

bool TestRequest::Mentions(const GivenOption& other) const {
  return std::ranges::any_of(given_, [&other](const GivenOption& given) {
    return given.option->Sets(other.option->member) && given.Flag() == other.Flag();
  });
}

void TestRequest::Add(const TestOption& option, const std::string& text) {
  option.Parse(text, &options_);
  given_.push_back({&option, text});
}

TestRequest TestRequest::Edited(const std::function<bool(GivenOption&)>& keep) const {
  TestRequest edited;
  for (GivenOption given : given_) {
    if (keep(given)) edited.Add(*given.option, given.text);
  }
  return edited;
}

TestRequest TestRequest::With(const TestRequest& changes) const {
  TestRequest both = Edited([&changes](const GivenOption& old) { return !changes.Mentions(old); });
  for (const GivenOption& given : changes.given_) {
    if (!given.text.empty()) both.Add(*given.option, given.text);
  }
  return both;
}

std::vector<std::string> TestRequest::Words() const {
  std::vector<std::string> words;
  for (const auto& [option, text] : given_) {
    const std::vector<std::string> own = option->Words(text);
    const bool first = option->Sets(&TestOptions::target);
    words.insert(first ? words.begin() : words.end(), own.begin(), own.end());
  }
  return words;
}

}  // namespace cleave
