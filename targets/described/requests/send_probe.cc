// See send_probe.h.
#include "targets/described/requests/send_probe.h"

#include "harness/base/format.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/faults/finish_within.h"

namespace cleave {
namespace {

ProbeAnswer::Kind KindOfAnswer(const RequestAnswer& answer) {
  if (answer.means == "ok") return answer.ok() ? ProbeAnswer::kYes : ProbeAnswer::kUnusable;
  if (answer.means == "temporarily-unavailable") return ProbeAnswer::kNotReady;
  if (answer.means == "not-supported") return ProbeAnswer::kNotOffered;
  const bool explained = !answer.means.empty();
  switch (answer.response.sense) {
    case Response::kSuccess:
    case Response::kUntold: return ProbeAnswer::kUnexpected;
    case Response::kUnavailable: return explained ? ProbeAnswer::kNo : ProbeAnswer::kNotReady;
    case Response::kNotOffered: return explained ? ProbeAnswer::kNo : ProbeAnswer::kNotOffered;
    case Response::kOtherError: return ProbeAnswer::kNo;
    default: return ProbeAnswer::kRejected;
  }
}

Understanding UnderstandingOfProbe(const RequestAnswer& answer) {
  if (answer.ok()) return {Understanding::kOk, "succeeded"};
  if (!answer.lacks.empty()) return {Understanding::kMisfit, Format("lacks {}", answer.lacks)};
  if (!answer.means.empty()) return {Understanding::kExplained, answer.means};
  if (KindOfAnswer(answer) != ProbeAnswer::kUnexpected)
    return {Understanding::kUnexplained, "failed"};
  return {Understanding::kExplained, answer.web_page ? "a web page" : "does not fit \"expect\""};
}

asio::awaitable<void> SendSteps(RequestSender& sender, const NodeProbe& probe,
                                const Placeholders& node, std::chrono::milliseconds limit,
                                ProbeAnswer* result) {
  const RequestFiller filler(node, result->values);
  for (const RequestForm& form : probe.requests().subspan(result->steps)) {
    const ResponseAccount::Sent sent = {form, node.at("node"), nullptr, limit};
    RequestAnswer answer = co_await sender.Send(sent, filler);
    const bool last = &form == &probe.requests().back();
    const bool goes_on = answer.ok() || (answer.means == "absent" && !last);
    if (result->values.is_null() && form.taken.size() + form.values.size() > 0) {
      result->values = Json::object();
    }
    for (const auto& one : answer.values.items()) {
      if (!last && IsSecretName(one.key())) AddSecret(PlainText(one.value()));
    }
    if (goes_on && !last) PassOnValues(form, answer, &result->values);
    for (Json* found : {&answer.taken, &answer.values}) {
      for (const auto& one : found->items()) result->values[one.key()] = std::move(one.value());
    }
    sender.account().Note(sent, answer, UnderstandingOfProbe(answer));

    result->kind = KindOfAnswer(answer);
    result->ending = answer.why;
    if (!answer.lacks.empty())
      result->ending += Format(", but the response lacks {}", answer.lacks);
    const bool whole = !form.hides_values && (goes_on || answer.response.errors.empty());
    result->output = whole ? std::move(answer.response.body) : answer.Quote();
    if (!goes_on) co_return;
    ++result->steps;
  }
}

}  // namespace

void PassOnValues(const RequestForm& form, const RequestAnswer& answer, Json* given) {
  for (const auto& [name, place] : form.values) {
    const Json value = answer.values.value(name, Json());
    (*given)[name] = value.is_null() ? Json(Json::value_t::discarded) : value;
  }
}

asio::awaitable<ProbeAnswer> SendProbe(std::shared_ptr<RequestSender> sender, NodeProbe probe,
                                       Placeholders node, std::chrono::milliseconds limit,
                                       ProbeAnswer earlier) {
  ProbeAnswer result = std::move(earlier);
  const auto fail = [&result](ProbeAnswer::Kind kind, const std::string& ending) {
    result.kind = kind;
    result.ending = Redact(ending);
    result.output.clear();
  };
  try {
    co_await FinishWithin(limit, SendSteps(*sender, probe, node, limit, &result));
  } catch (const StoreError& error) {
    fail(ProbeAnswer::kFailed, Format("failed: {}", error.what()));
    if (error.symbol == "timeout") {
      fail(ProbeAnswer::kLate, Format("got no response within {} ms", limit.count()));
    }
  } catch (const RequestRefused& refusal) {
    fail(ProbeAnswer::kForbidden, Format("failed: {}", refusal.what()));
  } catch (const boost::system::system_error&) {
    throw;
  } catch (const std::runtime_error& error) {  // such as a certificate that "setup" has yet to make
    fail(ProbeAnswer::kFailed, Format("failed: {}", error.what()));
  }
  co_return result;
}

}  // namespace cleave
