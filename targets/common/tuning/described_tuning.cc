// See described_tuning.h.
#include "targets/common/tuning/described_tuning.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/format.h"

namespace cleave {

void ReadTuning(const JsonReader& in, std::vector<TargetFlag>* settings) {
  const std::string what = R"(the values to try for settings, e.g. {"snapshot": ["20", "500"]})";
  std::vector<std::string> names;
  for (const TargetFlag& setting : *settings) names.push_back(setting.name);
  for (const auto& [name, values] : in.Object("tuning", what).items()) {
    const auto setting = std::ranges::find(*settings, name, &TargetFlag::name);
    if (setting == settings->end()) in.Fail(UnknownWord("setting in \"tuning\"", name, names));
    setting->tries = in.Words("tuning", what, values);
    for (const std::string& value : setting->tries) {
      if (!setting->any.empty() || std::ranges::contains(setting->values, value)) continue;
      in.Fail(UnknownWord(Format("value of {} in \"tuning\"", name), value, setting->values));
    }
  }
}

std::vector<RarePath> ReadRarePaths(const JsonReader& in) {
  const std::string what = R"(the trace of each rare path, e.g. {"snapshot": "saved snapshot", )"
                           R"("rotation": {"file": "log-2$"}})";
  std::vector<RarePath> paths;
  for (const auto& [name, trace] : in.Object("paths", what).items()) {
    RarePath path = {.name = name};
    if (trace.is_string()) {
      path.text = trace.get<std::string>();
    } else if (trace.is_object()) {
      const JsonReader part = in.Part("paths", trace);
      part.RequireKeys({"file", "text"}, {"file"});
      path.text = part.Text("text");
      path.file = part.Text("file");
    }
    if (name.empty() || (path.text.empty() && path.file.empty())) in.Expect("paths", what, trace);
    for (const std::string& pattern : {path.text, path.file}) {
      const RE2 tried(pattern, RE2::Quiet);
      if (tried.ok()) continue;
      in.Fail(Format("\"paths\": {} has a wrong regular expression: {}", name, tried.error()));
    }
    paths.push_back(std::move(path));
  }
  return paths;
}

ReleaseSources ReadReleaseSources(const JsonReader& in, const std::string& name) {
  const std::string what = R"(the packages of the server, e.g. {"debian": ["etcd-server"], )"
                           R"("conda": ["etcd"]})";
  if (in.Find("releases") == nullptr) return {};
  const Json& json = in.Object("releases", what);
  const JsonReader part = in.Part("releases", json);
  part.RequireKeys({"debian", "conda", "store"});
  ReleaseSources sources = {part.Text("store", name), part.Texts("debian"), part.Texts("conda")};
  // These become a folder's name, and words of a command.
  static const RE2 kPlainName("[A-Za-z0-9][A-Za-z0-9._+-]*");
  const auto plain = [](const std::string& word) { return RE2::FullMatch(word, kPlainName); };
  if ((sources.debian.empty() && sources.conda.empty()) || !plain(sources.store) ||
      !std::ranges::all_of(sources.debian, plain) || !std::ranges::all_of(sources.conda, plain)) {
    in.Expect("releases", what, json);
  }
  return sources;
}

}  // namespace cleave
