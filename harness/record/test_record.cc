// Converts test.json. One table of members serves both directions, so that neither can forget one.
#include "harness/record/test_record.h"

#include <sys/sysinfo.h>
#include <sys/utsname.h>

#include <thread>

#include "harness/base/json_at.h"
#include "harness/record/older_runs.h"
#include "harness/record/request/test_request.h"

namespace cleave {
namespace {

struct Writer {
  Json& json;
  template <class T>
  void operator()(const char* name, const T& value) const {
    json[name] = value;
  }
  template <class Members>
  void Part(const char* name, const Members& members) const {
    members(Writer{json[name]});
  }
};

struct Reader {
  const Json& json;
  std::string part = {};  // "options.", or "" at the top
  template <class T>
  void operator()(const char* name, T& value) const {
    const auto found = json.find(name);
    if (found == json.end()) return;
    try {
      // The library would cut off a fraction, and a number like 1e300 fits no integer at all.
      if (found->is_number_float() && std::is_integral_v<T>) Refuse(name, Json(T()));
      value = found->template get<T>();
    } catch (const Json::exception&) {
      Refuse(name, Json(T()));
    }
    if (std::is_integral_v<T> && Json(value).dump() != found->dump()) Refuse(name, Json(T()));
  }
  template <class Members>
  void Part(const char* name, const Members& members) const {
    const auto found = json.find(name);
    if (found == json.end()) return;
    if (!found->is_object()) Refuse(name, Json::object());
    members(Reader{*found, name + std::string(".")});
  }
  [[noreturn]] void Refuse(const char* name, const Json& like) const {
    throw std::runtime_error("test.json is damaged: \"" + part + name + "\" is not the " +
                             like.type_name() + " that Cleave wrote. Correct it, or remove it");
  }
};

template <class Options, class Visit>
void OptionFields(Options& o, const Visit& visit) {
  for (const TestOption& row : TestOptionTable()) {
    if (row.Is(TestOption::kUnstored)) continue;
    row.Visit(o, [&](auto& value) { visit(row.key.c_str(), value); });
  }
  visit("packages", o.packages);
  visit("running", o.running);
  visit("scope", o.scope);
  visit("command", o.command);
}

template <class Record, class Visit>
void RecordFields(Record& r, const Visit& visit) {
  visit("cleave", r.cleave);
  visit.Part("options", [&](const Visit& option) { OptionFields(r.options, option); });
  visit("started", r.started);
  visit("origin", r.origin);
  visit.Part("machine", [&](const Visit& machine) {
    machine("kernel", r.kernel);
    machine("cores", r.cores);
    machine("memory", r.memory);
  });
  visit.Part("target", [&](const Visit& target) {
    target("name", r.target);
    target("version", r.target_version);
    target("description", r.target_description);
  });
  visit("nodes", r.nodes);
  visit("machines", r.machines);
  visit("roles", r.roles);
  visit("functions", r.functions);
  visit("violation", r.violation);
  visit("violation_name", r.early.name);
  visit("violation_event", r.early.event);
  visit("error", r.error);
  visit("error_cause", r.error_cause);
  visit("missing", r.missing);
  visit("interrupted", r.interrupted);
  visit.Part("recovery", [&](const Visit& recovery) {
    recovery("waited", r.recovery.waited);
    recovery("missing", r.recovery.missing);
    recovery("excuses", r.recovery.excuses);
    recovery("silent", r.recovery.silent);
    recovery("keys", r.recovery.keys);
    recovery("keys_read", r.recovery.keys_read);
    recovery("unreadable", r.recovery.unreadable);
    recovery("unwritable", r.recovery.unwritable);
    recovery("untested", r.recovery.untested);
    recovery("sees_nodes", r.recovery.sees_nodes);
  });
  visit("audit", r.audit);
  visit("warnings", r.warnings);
}

}  // namespace

TestRecord NewTestRecord(const TestOptions& options) {
  utsname machine{};
  uname(&machine);
  struct sysinfo info{};
  sysinfo(&info);
  TestRecord record;
  record.options = options;
  record.target = options.target;
  record.kernel = std::string(machine.sysname) + " " + machine.release;
  record.cores = std::thread::hardware_concurrency();
  record.memory = static_cast<uint64_t>(info.totalram) * info.mem_unit;
  return record;
}

Json ToJson(const TestRecord& record) {
  Json json;
  RecordFields(record, Writer{json});
  Json& left_out = json["recovery"]["left_out"] = Json::array();
  for (const Unchecked& one : record.recovery.left_out) left_out.push_back(ToJson(one));
  return json;
}

std::optional<TestRecord> TestRecordFromJson(const Json& json) {
  const Json::json_pointer target("/options/target");
  if (!json.contains(target) || !json.at(target).is_string()) return std::nullopt;
  TestRecord record;
  RecordFields(record, Reader{json});
  if (record.options.target.empty()) return std::nullopt;
  if (record.target.empty()) record.target = record.options.target;
  for (const Json& one : ListAt(At(json, "recovery"), "left_out")) {
    record.recovery.left_out.push_back(UncheckedFromJson(one));
  }
  CompleteOlderRecord(json, &record);
  return record;
}

}  // namespace cleave
