// See templates.h.
#include "targets/described/templates.h"

#include <re2/re2.h>

#include <algorithm>

namespace cleave {
namespace {

struct PeerMention {
  size_t at = 0, size = 0;
  bool other = false;
  std::string name = {};
};

/// ${peer.ip} is left alone, because it belongs to a script.
std::vector<PeerMention> PeerMentions(const std::string& text) {
  static const RE2 kMention(R"((\$?\{(peer|other)\.(\w+)\}))");
  std::vector<PeerMention> mentions;
  re2::StringPiece rest(text), whole;
  for (std::string kind, name; RE2::FindAndConsume(&rest, kMention, &whole, &kind, &name);) {
    if (whole[0] == '$') continue;
    const auto at = static_cast<size_t>(whole.data() - text.data());
    mentions.push_back({at, whole.size(), kind == "other", name});
  }
  return mentions;
}

}  // namespace

std::vector<std::string> PeerPlaceholdersIn(const std::string& text) {
  std::vector<std::string> names;
  for (const PeerMention& mention : PeerMentions(text)) names.push_back(mention.name);
  return names;
}

std::vector<std::string> ForEachPeer(const std::vector<std::string>& texts,
                                     std::span<const Placeholders> nodes, size_t self) {
  std::vector<std::string> repeated;
  for (const std::string& text : texts) {
    std::vector<PeerMention> mentions = PeerMentions(text);
    std::erase_if(mentions, [&](const PeerMention& m) { return !nodes[self].contains(m.name); });
    if (mentions.empty()) repeated.push_back(text);
    const bool only_others = std::ranges::any_of(mentions, &PeerMention::other);
    for (size_t i = 0; i < nodes.size() && !mentions.empty(); ++i) {
      if (only_others && i == self) continue;
      std::string& copy = repeated.emplace_back(text);
      for (auto m = mentions.rbegin(); m != mentions.rend(); ++m) {
        copy.replace(m->at, m->size, WithoutPlaceholders(nodes[i].at(m->name)));
      }
    }
  }
  return repeated;
}

std::string FillTemplate(const FileTemplate& file, std::span<const Placeholders> nodes,
                         size_t self) {
  std::string content = file.verbatim;
  for (const std::string& line : ForEachPeer(file.lines, nodes, self)) {
    content += Fill(line, nodes[self]) + "\n";
  }
  return content;
}

}  // namespace cleave
