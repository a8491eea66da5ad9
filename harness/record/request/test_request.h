// What a test is asked to be. One table describes its options: the parser, the help, test.json and
// the command that repeats a run come from it. Suites, searches and shrinking edit a TestRequest.
#pragma once

#include <functional>
#include <variant>

#include "harness/record/request/test_options.h"

namespace cleave {

struct TestOption {
  enum Trait : uint16_t {
    kTime = 1 << 0,       // nanoseconds, written as 30s or 500ms
    kHasNo = 1 << 1,      // a switch that --no-NAME turns off
    kSecret = 1 << 2,     // may hold a password
    kPath = 1 << 3,       // a suite looks for it beside its own file first
    kEachRun = 1 << 4,    // replay and shrink set it for each of their runs
    kAlways = 1 << 5,     // the command that repeats a run names it even if it has its default
    kUnstored = 1 << 6,   // test.json lacks it
    kOfNemesis = 1 << 7,  // means nothing with --schedule
    kOfCommand = 1 << 8,  // means nothing without the fault `command`
    kOfTarget = 1 << 9,   // a flag of single targets: see TestOptionsWithTargets
  };
  template <class... Types>
  using MemberOf = std::variant<std::monostate, Types TestOptions::*...>;
  /// Its type is that of the option: a bool is a switch, and a list has commas.
  using Member = MemberOf<bool, int, int64_t, uint64_t, double, std::string, std::filesystem::path,
                          std::vector<std::string>, std::map<std::string, std::string>>;

  std::string group, name;
  Member member;
  std::string usual;  // the default as it is typed; "": the member's, or ToTestOptions chooses
  int traits = 0;
  int place = 0;  // in the command that repeats a run; 0: it is never there
  std::string help;
  std::string kind = {};          // of value, for the help: "URL"; "": it follows from the type
  std::string key = KeyOf(name);  // in test.json

  static std::string KeyOf(std::string name);
  bool Is(Trait trait) const { return (traits & trait) != 0; }
  bool Sets(const Member& other) const { return member == other; }
  bool IsSwitch() const { return Is(kOfTarget) ? kind.empty() : member.index() <= 1; }
  /// Calls the function with the member, if there is one.
  void Visit(auto& options, const auto& function) const {
    const auto call = [&]<class Pointer>([[maybe_unused]] Pointer pointer) {
      if constexpr (std::is_member_pointer_v<Pointer>) function(options.*pointer);
    };
    std::visit(call, member);
  }
  /// The text of a switch is "true" or "false". An empty one changes nothing. Throws UsageError.
  void Parse(const std::string& text, TestOptions* options) const;
  std::string Text(const TestOptions& options) const;
  std::vector<std::string> Words(const std::string& text) const;
};

const std::vector<TestOption>& TestOptionTable();
/// The row must exist.
const TestOption& TestOptionNamed(const std::string& name);
const TestOption& TestOptionOf(const TestOption::Member& member);

struct GivenOption {
  const TestOption* option = nullptr;
  std::string text;  // as it was spelt, so that printed commands say 5m where the user did

  /// The flag or setting of the target that it changes; "" for other options.
  std::string Flag() const;
};

class TestRequest {
 public:
  TestRequest();
  /// Those that were not given have their defaults.
  const TestOptions& options() const { return options_; }
  const std::vector<GivenOption>& given() const { return given_; }
  /// The last text that the option got; "" if there is none.
  std::string Text(const TestOption::Member& member) const;
  bool Has(const TestOption::Member& member) const { return !Text(member).empty(); }
  /// Whether this has the same option, or the same flag of the target, with whatever value.
  bool Mentions(const GivenOption& other) const;

  /// Throws UsageError for a text that is no value of the option.
  void Add(const TestOption& option, const std::string& text);
  template <class T>
  void Set(T TestOptions::*member, const std::type_identity_t<T>& value) {
    options_.*member = value;
    std::erase_if(given_, [member](const GivenOption& old) { return old.option->Sets(member); });
    given_.push_back({&TestOptionOf(member), TestOptionOf(member).Text(options_)});
  }
  /// A copy with the options for which `keep` is true. It may change their texts.
  TestRequest Edited(const std::function<bool(GivenOption&)>& keep) const;
  /// The options of `changes` take the place of those here. One with an empty text only removes.
  TestRequest With(const TestRequest& changes) const;
  /// What follows `cleave test`: the target, then the options in the order in which they came.
  std::vector<std::string> Words() const;

 private:
  TestOptions options_;
  std::vector<GivenOption> given_;
};

}  // namespace cleave
