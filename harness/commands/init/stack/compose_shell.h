// The lines for bash that give a service's program its files, variables and words. No text of the
// user's is changed for that: the paths of the container are links on the node.
#pragma once

#include "harness/commands/init/draft.h"
#include "harness/commands/init/stack/compose_service.h"

namespace cleave {

/// A word for sh in a target file. It has no placeholder, whatever the text is.
std::string ShellWordInDraft(const std::string& text);
/// A path of this machine as such a word. It may give `role` a variable.
std::string PathInDraft(const std::filesystem::path& path, const Draft& draft, Json* role);
/// Says in the notes, and in each verdict, where a test differs from the containers.
void NoteDifference(const std::string& service, const std::string& words, Draft* draft);

struct ComposeShell {
  const ComposeModel& model;
  const std::string file;  // as the draft names it
  Draft& draft;
  /// The logins that take the place of those in URLs, by their stores.
  std::map<std::string, std::string> logins = {};

  Json Reference(const std::string& place) const { return {{"from", place}, {"compose", file}}; }
  // These give `role` the variables that their results need.
  std::string Path(const ComposeService::File& file, Json* role) const;
  /// "start" of the service's own role.
  Json Start(const ComposeService& service, Json* role) const;
  /// A part of the "setup" of another role. The `words` for the shell follow the command.
  std::string Setup(const ComposeService& service, const std::string& words, Json* role) const;

 private:
  std::string Variable(const std::string& place, Json* role) const;
  std::string Word(const std::string& text, Json* role) const;
  std::vector<std::string> Enter(const ComposeService& service, Json* role) const;
  std::string Line(const ComposeService& service, bool own_role, Json* role) const;
};

}  // namespace cleave
