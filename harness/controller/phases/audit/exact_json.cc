// See exact_json.h.
#include "harness/controller/phases/audit/exact_json.h"

#include <cmath>
#include <unordered_set>

#include "harness/base/format.h"
#include "harness/history/numbers/decimal.h"
#include "harness/history/numbers/json_numbers.h"

namespace cleave {
namespace {

constexpr size_t kDeepestInDump = 1000;  // comparing and printing recurse
/// From here on, the library takes a double for equal to several integers.
constexpr double kFirstInexactInteger = 0x1p53;

Json ExactNumber(std::string_view literal) {
  Json number = TryParseJson(literal);
  if (number.is_number_integer() && number.get<double>() < 0x1p63) return number;
  const bool exact = number.is_number() && std::abs(number.get<double>()) < kFirstInexactInteger &&
                     ParseDecimal(DumpJson(number)) == ParseDecimal(literal);
  return exact ? number : Json(NumberText(literal));
}

class ExactBuilder : public Json::json_sax_t {
 public:
  explicit ExactBuilder(const std::vector<std::string_view>& literals) : literals_(literals) {}

  bool null() override { return Add(nullptr); }
  bool boolean(bool value) override { return Add(value); }
  bool number_integer(int64_t value) override { return Add(value); }
  bool number_unsigned(uint64_t value) override { return Add(value); }
  bool number_float(double place, const std::string&) override {
    const bool known = place >= 0 && place < static_cast<double>(literals_.size());
    return known && Add(ExactNumber(literals_[static_cast<size_t>(place)]));
  }
  bool string(std::string& value) override { return Add(std::move(value)); }
  bool binary(Json::binary_t&) override { return false; }
  bool start_array(size_t) override { return Open(); }
  bool start_object(size_t) override { return Open(); }
  bool key(std::string& name) override {
    open_.back().names.push_back(std::move(name));
    return true;
  }
  bool end_array() override {
    Json list = std::move(open_.back().values);
    open_.pop_back();
    return Add(std::move(list));
  }
  bool end_object() override {
    OpenValue& open = open_.back();
    Json::object_t fields;
    fields.reserve(open.names.size());
    std::unordered_set<std::string_view> seen;
    for (size_t i = 0; i < open.names.size(); ++i) {
      const std::string& name = open.names[i];
      if (!seen.insert(name).second) {
        throw std::runtime_error(Format("it has the field {} twice", DumpJson(name)));
      }
      fields.emplace_back(name, std::move(open.values[i]));
    }
    open_.pop_back();
    return Add(Json(std::move(fields)));
  }
  bool parse_error(size_t, const std::string&, const Json::exception&) override { return false; }

  Json Result() { return std::move(open_.front().values.front()); }

 private:
  struct OpenValue {
    std::vector<std::string> names;
    Json::array_t values;
  };

  bool Add(Json value) {
    open_.back().values.push_back(std::move(value));
    return true;
  }
  bool Open() {
    if (open_.size() > kDeepestInDump) throw std::runtime_error("it is nested too deeply");
    open_.emplace_back();
    return true;
  }

  const std::vector<std::string_view>& literals_;
  std::vector<OpenValue> open_ = std::vector<OpenValue>(1);
};

}  // namespace

Json ParseExactJson(std::string_view text) {
  const WithoutLongNumbers plain = TakeOutLongNumbers(text);
  ExactBuilder builder(plain.literals);
  if (!Json::sax_parse(plain.text, &builder)) throw std::runtime_error("it is no JSON in UTF-8");
  return builder.Result();
}

}  // namespace cleave
