// See request_command.h.
#include "targets/common/user/http/request_command.h"

#include <sysexits.h>

#include "harness/run/faults/finish_within.h"
#include "harness/run/logins/secrets.h"

namespace cleave {
namespace {

Json TakeFromPart(const RequestForm& form, const std::string& key, const Json& part) {
  RequestAnswer answer;
  answer.body = part;
  if (!form.taken.at(key).In(part)) answer.reply.body = DumpJson(part);
  return TakeValue(form, key, answer);
}

/// The lines of docs/reference/audit.md.
std::string DumpOfResponse(const RequestForm& form, const RequestAnswer& answer) {
  std::string dump;
  if (form.taken.contains("position")) {
    dump = DumpJson({{"position", TakeValue(form, "position", answer)}}) + "\n";
  }
  const Json objects = TakeValue(form, "each", answer);
  if (!objects.is_structured() && !objects.is_null()) {
    throw StoreError("nonsense", "\"each\" is neither a list nor an object: " + answer.Quote());
  }
  for (const auto& [place, object] : objects.items()) {
    Json line;
    line["name"] =
        form.taken.contains("name") ? PlainText(TakeFromPart(form, "name", object)) : place;
    line["value"] = form.taken.contains("value") ? TakeFromPart(form, "value", object) : object;
    dump += DumpJson(line) + "\n";
  }
  return dump;
}

std::string OutputOfResponse(const RequestForm& form, const RequestAnswer& answer) {
  // A follower tells its term too, often with another status than the leader.
  if (const auto term = form.taken.find("term"); term != form.taken.end()) {
    const bool owed = answer.means == "ok" || term->second.In(answer.body).has_value();
    if (owed) return PlainText(TakeValue(form, "term", answer));
  }
  if (answer.means != "ok" || form.taken.empty()) return answer.reply.body;
  if (form.taken.contains("each")) return DumpOfResponse(form, answer);
  std::string lines;
  for (const auto& [key, where] : form.taken) {
    const size_t dot = key.find('.');
    if (dot != std::string::npos) lines += key.substr(dot + 1) + "=";
    const std::string value = PlainText(TakeValue(form, key, answer));
    lines += (value.find('\n') == std::string::npos ? value : DumpJson(value)) + "\n";
  }
  return lines;
}

int ExitCodeOfAnswer(const RequestAnswer& answer) {
  const int status = answer.means.empty() ? answer.reply.status : 0;
  if (answer.means == "temporarily-unavailable" || status == 503) return EX_TEMPFAIL;
  if (answer.means == "not-supported" || status == 501) return EX_UNAVAILABLE;
  return answer.means == "ok" ? 0 : 1;
}

}  // namespace

Json TakeValue(const RequestForm& form, const std::string& key, const RequestAnswer& answer) {
  const ResponseValue& where = form.taken.at(key);
  if (std::optional<Json> value = where.In(answer.body)) return std::move(*value);
  // The other values of "setup" may be secrets that nobody knows yet.
  const bool quoted = !key.starts_with("values.") || !form.hides_values;
  throw StoreError("nonsense", "the response lacks \"" + key + "\" (" + where.path + ")" +
                                   (quoted ? ": " + answer.Quote() : ""));
}

asio::awaitable<CommandResult> SendAsCommand(std::shared_ptr<RequestSender> sender,
                                             std::shared_ptr<const RequestForm> form,
                                             Placeholders values, std::chrono::milliseconds limit) {
  const Json no_operation;
  RequestAnswer answer;
  CommandResult result;
  try {
    co_await FinishWithin(limit, KeepResult(sender->Send(*form, values, no_operation), &answer));
    result.output = OutputOfResponse(*form, answer);
    result.exit_code = ExitCodeOfAnswer(answer);
    result.succeeded = result.exit_code == 0;
    result.ending = answer.why;
  } catch (const StoreError& error) {
    result.late = error.symbol == "timeout";
    result.ending = result.late ? "got no response within " + std::to_string(limit.count()) + " ms"
                                : "failed: " + Redact(error.what());
  } catch (const boost::system::system_error&) {
    throw;
  } catch (const std::runtime_error& error) {  // such as a certificate that "setup" has yet to make
    result.ending = "failed: " + Redact(error.what());
  }
  co_return result;
}

}  // namespace cleave
