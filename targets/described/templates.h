// Files that each node gets from a template, and texts that are repeated for each peer.
#pragma once

#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "targets/described/placeholders.h"

namespace cleave {

struct FileTemplate {
  std::string placeholder;     // stands for the path of the filled copy
  std::filesystem::path name;  // of the copy
  std::vector<std::string> lines = {};
  bool in_data = false;  // the copy belongs to the server, and is written only if it is missing
  std::string verbatim = {};  // the content of a file without `lines`
};

/// The NAME of each {peer.NAME} and {other.NAME} in the text.
std::vector<std::string> PeerPlaceholdersIn(const std::string& text);

/// Repeats each text that has a {peer.NAME} for all `nodes`, and each that has an {other.NAME} for
/// all but nodes[self]. The usual placeholders stay, and so does a NAME that the nodes lack.
std::vector<std::string> ForEachPeer(const std::vector<std::string>& texts,
                                     std::span<const Placeholders> nodes, size_t self);

/// The content of the copy for nodes[self].
std::string FillTemplate(const FileTemplate& file, std::span<const Placeholders> nodes,
                         size_t self);

}  // namespace cleave
