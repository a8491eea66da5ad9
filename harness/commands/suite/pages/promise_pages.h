// The table of promises in the outputs of a night. Each is empty if the night has no promises.
#pragma once

#include <string>

#include "harness/commands/suite/results/digest.h"

namespace cleave {

std::string PromisesHtml(const NightDigest& digest);
/// Three lines for each promise. `escape` makes a text safe, and puts it on one line.
std::string PromisesText(const NightDigest& digest, std::string (*escape)(const std::string&));
std::string PromisesMarkdown(const NightDigest& digest, std::string (*escape)(const std::string&));
/// The members of night.json, with "state", "evidence" and perhaps "report".
Json PromisesJson(const NightDigest& digest);

}  // namespace cleave
