// See start_fields.h.
#include "targets/described/start_fields.h"

#include <algorithm>
#include <fstream>
#include <set>

#include "harness/base/duration.h"
#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/split.h"
#include "harness/base/user_text.h"
#include "harness/base/words.h"
#include "harness/record/logins/secrets.h"
#include "targets/described/near_placeholders.h"

namespace cleave {
namespace {

constexpr const char* kFilesExpected =
    R"(a template or its lines for each placeholder, e.g. {"config": "store.conf", )"
    R"("myid": {"template": ["{id}"], "in_data": "myid"}})";

std::vector<std::string> LinesOfTemplate(const DescriptionReader& in,
                                         const std::filesystem::path& path) {
  if (std::error_code none; !is_regular_file(path, none) || !std::ifstream(path)) {
    in.Fail(Format("\"files\": cannot read the template {}", path.string()));
  }
  return SplitLines(ReadUserText(path));
}

bool NamesFileBelow(const std::filesystem::path& name) {
  return name.has_filename() && name != "." && name.is_relative() && *name.begin() != "..";
}

FileTemplate ReadFileTemplate(const DescriptionReader& in, const std::filesystem::path& folder,
                              const std::string& placeholder, const Json& json) {
  FileTemplate file = {placeholder, placeholder};
  if (json.is_object()) in.Part("files", json).RequireKeys({"template", "in_data"}, {"template"});
  const Json& source = json.is_object() ? json["template"] : json;
  if (source.is_string() && source != "") {
    const std::filesystem::path path = folder / source.get<std::string>();
    file.name = path.filename();
    file.lines = LinesOfTemplate(in, path);
  } else if (source.is_array() && std::all_of(source.begin(), source.end(),
                                              [](const Json& line) { return line.is_string(); })) {
    source.get_to(file.lines);
  } else {
    in.Expect("files", kFilesExpected, json);
  }
  if (!json.contains("in_data")) return file;
  file.in_data = true;
  file.name = std::filesystem::path(in.Part("files", json).Text("in_data")).lexically_normal();
  if (!NamesFileBelow(file.name)) {
    in.Expect("in_data", R"(a file below the data directory, e.g. "conf/myid")", json["in_data"]);
  }
  return file;
}

void ReadFileTemplates(const DescriptionReader& in, UserDescription* out) {
  std::set<std::pair<bool, std::filesystem::path>> taken;
  for (const auto& [name, json] : in.Object("files", kFilesExpected).items()) {
    if (!DescriptionReader::IsName(name)) in.Expect("files", kFilesExpected, name);
    const FileTemplate file = ReadFileTemplate(in, out->file.parent_path(), name, json);
    if (!taken.emplace(file.in_data, file.name).second) {
      in.Fail(Format("two of the \"files\" are called {}: rename one", file.name.string()));
    }
    out->files.push_back(file);
  }
}

void ReadCopies(const DescriptionReader& in, UserDescription* out) {
  for (const std::string& text : in.Texts("copy")) {
    const std::filesystem::path name = std::filesystem::path(text).lexically_normal();
    if (!NamesFileBelow(name)) {
      in.Expect("copy", R"(files below the target file's folder, e.g. ["conf/1.yaml"])", text);
    }
    const std::filesystem::path path = out->file.parent_path() / name;
    if (std::error_code none; !is_regular_file(path, none) || !std::ifstream(path)) {
      in.Fail(Format("\"copy\": {} is not a readable file", path.string()));
    }
    const auto same = [&](const FileTemplate& file) { return file.in_data && file.name == name; };
    if (std::ranges::any_of(out->files, same)) {
      in.Fail(R"("copy" and "files" both write )" + text + ": remove one");
    }
    out->copies.push_back({"", name, {}, true, ContentOfFile(path)});
  }
}

void ReadStartInOrder(const DescriptionReader& in, UserDescription* out) {
  constexpr int64_t kLongestLead = 60'000'000'000;
  const std::string what = R"(true, false or a time of at most "1m", e.g. "3s")";
  const Json* json = in.Find("start_in_order");
  if (json == nullptr || *json == false) return;
  try {
    out->start_in_order = *json == true ? 0 : ParseDuration(json->get<std::string>());
  } catch (const std::exception&) {
    in.Expect("start_in_order", what, *json);
  }
  if (out->start_in_order > kLongestLead) in.Expect("start_in_order", what, *json);
}

void ReadFromSetup(const DescriptionReader& in, UserDescription* out) {
  const std::string what = R"("secret" or "plain" for each NAME=VALUE that "setup" prints, e.g. )"
                           R"({"token": "secret"})";
  for (const auto& [name, kind] : in.Object("from_setup", what).items()) {
    if (!DescriptionReader::IsName(name) || (kind != "secret" && kind != "plain")) {
      in.Expect("from_setup", what, name);
    }
    if (out->setup.empty()) in.Fail(R"("from_setup" needs a "setup" that prints the values)");
    out->from_setup[name] = kind == "secret";
    const auto takes = [key = name](const RequestForm& form) { return form.values.contains(key); };
    if (!out->setup.forms || std::ranges::any_of(out->setup.requests(), takes)) continue;
    in.Fail(Join({R"("setup" must say where )", name, R"( is: "values": {")", name, R"(": "$.…"})"},
                 ""));
  }
}

/// In nanoseconds; 0 if the file does not have the field.
int64_t ReadTimeLimit(const DescriptionReader& in, const std::string& field) {
  constexpr int64_t kOneSecond = 1'000'000'000;
  const Json* json = in.Find(field);
  if (json == nullptr) return 0;
  int64_t time = 0;
  try {
    time = ParseDuration(json->get<std::string>());
  } catch (const std::exception&) {  // it is reported below
  }
  if (time < kOneSecond || time > 3600 * kOneSecond) {
    in.Expect(field, R"(a time from "1s" to "1h", e.g. "5m")", *json);
  }
  return time;
}

}  // namespace

void ReadStartFields(const DescriptionReader& in, UserDescription* out) {
  ReadFileTemplates(in, out);
  ReadCopies(in, out);
  ReadStartInOrder(in, out);
  out->localhost = in.Flag("localhost");
  if (const Json* ports = in.Find("inseparable_ports")) {
    if (!ports->is_array()) in.Expect("inseparable_ports", "a list of ports", *ports);
    for (const Json& port : *ports) in.Number("inseparable_ports", port, UINT16_MAX);
  }
  ReadFromSetup(in, out);
  out->after_start = ProbeReader(in, out->environment).Read("after_start");
  out->private_tmp = in.Flag("private_tmp");
  in.Flag("logs_to_output");  // ServerStart reads it.
  out->start_timeout = ReadTimeLimit(in, "start_timeout");
  out->stop_timeout = std::chrono::milliseconds(ReadTimeLimit(in, "stop_timeout") / 1'000'000);
  if (out->setup.forms && SetupComesFirst(*out)) {
    in.Fail(R"("start" needs a value of "setup", whose request no server could answer yet)");
  }
  if (out->start.empty() && !out->after_start.empty()) {
    in.Fail(R"("after_start" follows each "start", and there is no "start")");
  }
}

void RequireStartPlaceholders(const DescriptionReader& in, const UserDescription& description,
                              const std::vector<std::string>& known) {
  for (const FileTemplate& file : description.files) {
    for (size_t i = 0; i < file.lines.size(); ++i) {
      const std::string where = Format("line {} of the template \"{}\"", i + 1, file.placeholder);
      RefuseNearPlaceholders(in, where, file.lines[i], known, true);
      std::vector<std::string> names = PeerPlaceholdersIn(file.lines[i]);
      for (const std::string& name : PlaceholdersIn(file.lines[i])) names.push_back(name);
      for (const std::string& name : names) {
        if (std::ranges::contains(known, name)) continue;
        in.Fail(UnknownWord(Format("placeholder in {}", where), name, known) + "\n  {{" + name +
                "}} is the text {" + name + "}");
      }
    }
  }
  std::map<std::string, Command> early = {{"check", description.check},
                                          {"version", description.version.sends},
                                          {"setup", description.setup.sends},
                                          {"peers", {description.peer}}};
  if (!description.start.empty() &&
      !SetupComesFirst(description)) {  // "setup" waits for this probe
    const NodeProbe& probe = description.HasUp() ? description.up : description.ready;
    early[probe.field] = probe.sends;
  }
  for (const auto& [field, texts] : early) {
    for (const std::string& text : texts) {
      for (const std::string& name : PlaceholdersIn(text)) {
        if (!description.from_setup.contains(name)) continue;
        in.Fail("\"" + field + "\" cannot use {" + name + "}: \"setup\" has not printed it yet" +
                (field == "ready" ? ". Add the probe \"up\" for \"setup\" to wait for" : ""));
      }
    }
  }
}

std::string SetupValueIn(const UserDescription& description,
                         const std::vector<std::string>& texts) {
  std::vector<std::string> open = texts;
  std::set<std::string> seen;  // a file may name itself
  for (size_t i = 0; i < open.size(); ++i) {
    for (const std::string& name : PlaceholdersIn(open[i])) {
      if (description.from_setup.contains(name)) return name;
      for (const FileTemplate& file : description.files) {
        if (file.placeholder != name || !seen.insert(name).second) continue;
        open.append_range(file.lines);
      }
    }
  }
  return "";
}

bool SetupComesFirst(const UserDescription& description) {
  Command needed = description.start;
  for (const FileTemplate& file : description.files) {
    if (file.in_data) needed.push_back("{" + file.placeholder + "}");
  }
  return !SetupValueIn(description, needed).empty();
}

Placeholders SetupValuesIn(const UserDescription& description, const ProbeAnswer& answer) {
  Placeholders values;
  const auto take = [&](const std::string& name, const std::string& value) {
    if (!description.from_setup.contains(name)) return;
    values[name] = value;
    if (description.from_setup.at(name)) AddSecret(value);
  };
  for (const auto& value : answer.values.items()) take(value.key(), PlainText(value.value()));
  for (std::string& line : SplitLines(answer.values.is_null() ? answer.output : "")) {
    if (line.ends_with('\r')) line.pop_back();
    const size_t equals = line.find('=');
    if (equals != std::string::npos) take(line.substr(0, equals), line.substr(equals + 1));
  }
  return values;
}

}  // namespace cleave
