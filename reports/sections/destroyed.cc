// See destroyed.h. The records come from a history, so none is trusted to have its usual shape.
#include "reports/sections/destroyed.h"

#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/words.h"
#include "harness/record/data_folder.h"
#include "reports/html.h"

namespace cleave {
namespace {

using Sentences = std::vector<std::string>;

/// A moment of the run, so long before the power loss.
std::string MomentBefore(const Json& loss, const Json& ms_ago) {
  const double ago = ms_ago.is_number() ? ms_ago.get<double>() : 0;
  char text[48];
  snprintf(text, sizeof text, "%.3f s", (static_cast<double>(CountAt(loss, "at-ms")) - ago) / 1000);
  return text;
}

std::string LostContents(const Json& loss, const Json& file) {
  Sentences ranges;
  for (const Json& range : ListAt(file, "ranges")) {
    if (!range.is_array() || range.size() != 2) continue;
    ranges.push_back(Format("{} to {}", DumpJson(range[0]), DumpJson(range[1])));
  }
  if (file.contains("more-ranges"))
    ranges.push_back(Format("{} more", Grouped(CountAt(file, "more-ranges"))));
  std::string text = Format("{}: {} lost at offsets {}", TextAt(file, "file"),
                            CountOf(CountAt(file, "bytes"), "byte"), Join(ranges));
  if (const Json& written = ListAt(file, "written-ms-ago"); written.size() == 2) {
    const std::string first = MomentBefore(loss, written[0]), last = MomentBefore(loss, written[1]);
    text += Format("; written {}",
                   first == last ? Format("at {}", last) : Format("from {} to {}", first, last));
  }
  text += file.contains("sync-failed") ? ", and their sync had failed" : ", never synced";
  const uint64_t before = CountAt(file, "size-before"), after = CountAt(file, "size-after");
  if (before == after) return text;
  return Format("{}; the size went from {} to {}", text, Grouped(before), Grouped(after));
}

std::string UndoneName(const Json& loss, const Json& name) {
  const std::string undone = TextAt(name, "undone"), to = TextAt(name, "to");
  const std::string change = undone == "create"   ? "creation"
                             : undone == "remove" ? "removal"
                                                  : undone;
  return Format("the {} of {}{} at {} was undone, because its directory was never synced", change,
                TextAt(name, "file"), to.empty() ? "" : Format(" to {}", to),
                MomentBefore(loss, At(name, "ms-ago")));
}

void AddPowerLoss(const Json& evidence, Sentences* sentences) {
  Sentences unharmed;  // That rules out a missing fsync, so it is worth saying.
  for (const auto& [node, sums] : At(evidence, "lost").items()) {
    if (!sums.is_object()) continue;  // Other faults count lost packets.
    if (CountAt(sums, "files") + CountAt(sums, "names") == 0) unharmed.push_back(node);
    const Json& loss = At(At(evidence, "destroyed"), node);
    const Json &files = ListAt(loss, "files"), &names = ListAt(loss, "names");
    for (const Json& file : files)
      sentences->push_back(Format("{} {}", node, LostContents(loss, file)));
    for (const Json& name : names)
      sentences->push_back(Format("{}: {}", node, UndoneName(loss, name)));
    if (CountAt(sums, "files") == files.size() && CountAt(sums, "names") == names.size()) continue;
    sentences->push_back(Format(
        "{} lost in all {} in {}, and {} of names", node, CountOf(CountAt(sums, "bytes"), "byte"),
        CountOf(CountAt(sums, "files"), "file"), CountOf(CountAt(sums, "names"), "change")));
  }
  if (!unharmed.empty()) sentences->push_back(Format("it destroyed nothing on {}", Join(unharmed)));
}

void AddDiskCalls(const Json& evidence, Sentences* sentences) {
  const char* fate = evidence.contains("refused")  ? " failed with ENOSPC"
                     : evidence.contains("failed") ? " failed with EIO"
                     : evidence.contains("slowed") ? " had to wait"
                                                   : " succeeded and made nothing durable";
  for (const auto& [node, unused] : At(evidence, "calls").items()) {
    for (const Json& call : ListAt(At(evidence, "calls"), node)) {
      Sentences offsets;
      for (const Json& offset : ListAt(call, "offsets")) offsets.push_back(DumpJson(offset));
      const uint64_t count = CountAt(call, "count");
      if (!offsets.empty() && offsets.size() < count) offsets.emplace_back("…");
      sentences->push_back(Format(
          "{} {}: {} of {}{}{}{} {} ms into the fault", node, TextAt(call, "file"),
          CountOf(count, "call"), TextAt(call, "call"), fate,
          offsets.empty() ? "" : (count > 1 ? " at offsets " : " at offset ") + Join(offsets),
          count > 1 ? ", the first" : ",", Grouped(CountAt(call, "first-ms"))));
    }
  }
}

void AddDamage(const Json& injected, Sentences* sentences) {
  const std::string kind = TextAt(injected, "kind");
  for (const auto& [node, file] : At(At(injected, "evidence"), "damaged").items()) {
    if (!At(file, "differs-at").is_number()) continue;
    const std::string at = Format("offset {}", DumpJson(At(file, "differs-at")));
    sentences->push_back(Format(
        "{} {}: {}", node, TextAt(injected, "file"),
        kind == "flip"       ? Format("bit {} was flipped at {}", DumpJson(At(injected, "bit")), at)
        : kind == "truncate" ? Format("the file was cut off at {}", at)
        : kind == "misplace"
            ? Format("up to {} were overwritten with another part of the file, from {} on",
                     CountOf(CountAt(injected, "bytes"), "byte"), at)
            : Format("an older copy came back, which differs from {} on", at)));
  }
}

void AddLinks(const Json& evidence, Sentences* sentences) {
  uint64_t dropped = 0;
  for (const Json& packets : At(evidence, "traffic")) dropped += CountAt(packets, "dropped");
  if (!At(evidence, "traffic").empty())
    sentences->push_back(Format("it dropped {}", CountOf(dropped, "packet")));
  for (const bool dropping : {true, false}) {
    for (const auto& [link, packets] : At(evidence, "traffic").items()) {
      if ((CountAt(packets, "dropped") > 0) != dropping) continue;
      sentences->push_back(Format("{}: {} passed, {} dropped", link,
                                  CountOf(CountAt(packets, "passed"), "packet"),
                                  Grouped(CountAt(packets, "dropped"))));
    }
  }
}

}  // namespace

std::vector<std::string> WhatFaultDestroyed(const FaultSpan& fault) {
  Sentences sentences;
  const Json &first = At(fault.injected, "evidence"), &last = At(fault.removed, "evidence");
  // A crash point has its evidence only at its end.
  AddPowerLoss(At(first, "lost").is_object() ? first : last, &sentences);
  AddDiskCalls(last, &sentences);
  AddDamage(fault.injected, &sentences);
  // A storm of rounds does its damage by elections and restarts, whatever packets it drops.
  if (!last.contains("longest-absence")) {
    AddLinks(last, &sentences);
  } else {
    sentences.push_back(
        Format("It finished {}, and made {}, {} after a power loss.",
               CountOf(CountAt(last, "rounds"), "round"),
               CountOf(CountAt(last, "kills") + CountAt(last, "power-losses"), "restart"),
               Grouped(CountAt(last, "power-losses"))));
  }
  if (last.contains("cuts-of-loudest")) {
    sentences.push_back(Format("It ran {}, and cut the loudest node off in {} of them.",
                               CountOf(CountAt(last, "rounds"), "round"),
                               Grouped(CountAt(last, "cuts-of-loudest"))));
  }
  return sentences;
}

std::vector<SavedCopy> SavedCopies(const std::filesystem::path& run) {
  std::vector<SavedCopy> copies;
  if (run.empty()) return copies;
  const std::filesystem::path saved = DataOfRun(run) / "saved";
  const Json index = TryParseJson(ContentOfFile(saved / "index.json"));
  for (const Json& copy : ListAt(index, "copies")) {
    const std::string name = TextAt(copy, "name");
    std::error_code ignored;
    if (name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") != std::string::npos ||
        name.empty() || !std::filesystem::is_directory(saved / name, ignored)) {
      continue;
    }
    copies.push_back({name, {}});
    for (const Json& node : ListAt(copy, "nodes")) {
      if (node.is_string()) copies.back().nodes.push_back(node);
    }
  }
  return copies;
}

}  // namespace cleave
