// See audit_command.h. The exit codes are those of sysexits.h, which no crashing script returns.
#include "targets/described/audit/audit_command.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sysexits.h>

#include "harness/base/child_mounts.h"
#include "harness/base/format.h"
#include "harness/base/text.h"
#include "targets/common/http_client.h"
#include "targets/described/audit/audit_scratch.h"

namespace cleave {
namespace {

constexpr size_t kMostWordsOfDamage = 2000, kMostWordsOfFailure = 200;

size_t SizeOfOutput(const ScopedFd& file) {
  struct stat facts {};
  Checked(fstat(file.get(), &facts), "fstat");
  return static_cast<size_t>(facts.st_size);
}

std::string WholeOutput(const ScopedFd& file) {
  std::string text(SizeOfOutput(file), '\0');
  if (pread(file.get(), text.data(), text.size(), 0) != std::ssize(text)) Checked(-1, "pread");
  text.resize(text.find_last_not_of(" \r\n") + 1);  // in place, because a dump can be huge
  return text;
}

/// A script says last what went wrong.
std::string LastLineOfOutput(const std::string& text) {
  const std::string all = WithoutLastBlanks(text);
  return all.substr(all.rfind('\n') + 1, kMostWordsOfFailure);
}

/// The lines of docs/reference/audit.md, from what the paths of the request have found.
AuditAnswer DumpOfObjects(const RequestForm& form, const Json& found) {
  AuditAnswer dump;
  const Json& objects = found["each"];
  if (!objects.is_structured() && !objects.is_null()) {
    dump.words =
        Format("\"each\" is neither a list nor an object: {}", LastLineOfOutput(DumpJson(objects)));
    return dump;
  }
  if (found.contains("position")) dump.output = DumpJson({{"position", found["position"]}}) + "\n";
  for (const auto& [place, object] : objects.items()) {
    Json line = {{"name", place}, {"value", object}};
    for (const std::string key : {"name", "value"}) {
      if (!form.taken.contains(key)) continue;
      const std::optional<Json> part = form.taken.at(key).In(object);
      if (!part) {
        dump.words = Format("an object lacks \"{}\" ({}): {}", key, form.taken.at(key).Words(),
                            LastLineOfOutput(DumpJson(object)));
        return dump;
      }
      line[key] = *part;
    }
    line["name"] = PlainText(line["name"]);
    dump.output += DumpJson(line) + "\n";
  }
  dump.kind = AuditAnswer::kDone;
  return dump;
}

}  // namespace

asio::awaitable<AuditAnswer> RunAuditCommand(std::function<ChildOptions()> command, bool optional,
                                             std::chrono::milliseconds limit,
                                             const std::function<bool()>& stop) {
  AuditAnswer answer;
  bool found = false;
  try {
    ChildOptions options = command();
    found = true;
    const AuditScratch scratch(MountsFor(options.environment));
    const ScopedFd in(Checked(open("/dev/null", O_RDONLY | O_CLOEXEC), "/dev/null"));
    const ScopedFd out(Checked(memfd_create("dump", MFD_CLOEXEC), "memfd_create"));
    const ScopedFd errors(Checked(memfd_create("errors", MFD_CLOEXEC), "memfd_create"));
    options.environment["CLEAVE_SCRATCH"] = scratch.path();
    options.in = in.get();
    options.out = out.get();
    options.error = errors.get();
    ChildProcess process(options);
    const auto end = std::chrono::steady_clock::now() + limit;
    asio::steady_timer timer(co_await asio::this_coro::executor);
    const auto floods = [&] { return SizeOfOutput(out) + SizeOfOutput(errors) > kMaxReplyBytes; };
    while (process.Running() && std::chrono::steady_clock::now() < end && !stop() && !floods()) {
      timer.expires_after(std::chrono::milliseconds(5));
      co_await timer.async_wait(asio::use_awaitable);
    }
    if (floods()) throw std::runtime_error("it printed more than 512 MiB");
    if (process.Running()) {
      throw std::runtime_error(Format("it did not end within {} ms", limit.count()));
    }
    const std::string ending = process.End(), said = WholeOutput(errors);
    answer.output = WholeOutput(out);
    answer.words = LastLineOfOutput(said);
    switch (process.exit_code()) {
      case EX_OK: answer.kind = AuditAnswer::kDone; break;
      case EX_TEMPFAIL: answer.kind = AuditAnswer::kNotReady; break;
      case EX_UNAVAILABLE: answer.kind = AuditAnswer::kNotOffered; break;
      case EX_DATAERR:
        answer.kind = AuditAnswer::kDamaged;
        answer.words = (said.empty() ? answer.output : said).substr(0, kMostWordsOfDamage);
        break;
      default: answer.words = Format("it {}{}{}", ending, said.empty() ? "" : ": ", answer.words);
    }
    if (answer.words.empty()) answer.words = Format("it {}", ending);
  } catch (const std::exception& error) {
    const std::string words = error.what();
    answer.kind = optional && !found ? AuditAnswer::kNotOffered : AuditAnswer::kFailed;
    answer.words = words.substr(0, words.find('\n'));
  }
  co_return answer;
}

asio::awaitable<AuditAnswer> DumpOfRequest(NodeProbe dump, asio::awaitable<ProbeAnswer> answer) {
  ProbeAnswer said = co_await std::move(answer);
  const RequestForm& form = dump.requests().back();
  if (said.yes() && form.taken.contains("each")) co_return DumpOfObjects(form, said.values);
  AuditAnswer result;
  if (said.yes()) result.kind = AuditAnswer::kDone;
  if (said.kind == ProbeAnswer::kNotReady) result.kind = AuditAnswer::kNotReady;
  if (said.kind == ProbeAnswer::kNotOffered) result.kind = AuditAnswer::kNotOffered;
  if (!said.yes()) result.words = Format("it {}: {}", said.ending, LastLineOfOutput(said.output));
  result.output = std::move(said.output);
  co_return result;
}

}  // namespace cleave
