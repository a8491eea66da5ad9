// See request_sender.h.
#include "targets/described/requests/request_sender.h"

#include "harness/base/format.h"
#include "harness/base/status.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

StoreError WithAdviceOnTls(const StoreError& error, const RequestForm& form, bool running) {
  const std::string text = error.what();
  if (!text.contains("certificate cannot be verified")) return error;
  std::string key = form.transport == Transport::kLines ? "lines" : "http";
  if (form.grpc) key = "grpc";
  const std::string advice = running ? "; ?cacert=FILE in the URL names its authority"
                                     : "; \"" + key + R"(": {"self_signed": true} accepts it)";
  return {error.symbol, text + advice, error.definite};
}

}  // namespace

RequestSender::RequestSender(std::filesystem::path folder, CommandSetting commands)
    : shared_(std::make_shared<Shared>()) {
  shared_->folder = std::move(folder);
  shared_->commands = std::move(commands);
}

std::unique_ptr<RequestChannel> RequestSender::Open(const RequestForm& form,
                                                    const Route& route) const {
  TlsContext tls;
  if (route.encrypted) {
    TlsFiles files = route.tls;
    for (std::string* name : {&files.authorities, &files.certificate, &files.key}) {
      if (!name->empty()) *name = shared_->folder / *name;
    }
    const char* const trust = files.trusts_anyone ? "any" : "";
    const char* const protocol = form.grpc ? "h2" : "";
    TlsContext& known =
        shared_->tls[Format("{}\n{}\n{}\n{}\n{}\n{}", files.authorities, files.certificate,
                            files.key, trust, protocol, files.server_name)];
    if (!known) known = MakeTlsContext(files, protocol);
    tls = known;
  }
  switch (form.transport) {
    case Transport::kGrpc: return MakeGrpcChannel(tls);
    case Transport::kLines: return MakeLineChannel(tls);
    case Transport::kCommand: return MakeCommandChannel(shared_->commands);
    case Transport::kHttp: break;
  }
  return MakeHttpChannel(route, tls);
}

asio::awaitable<RequestAnswer> RequestSender::Exchange(const ResponseAccount::Sent& sent,
                                                       const Route& route,
                                                       const RequestFiller& filler) {
  const RequestForm& form = sent.form;
  const std::string origin = route.Origin(form.transport);
  auto idle = idle_.extract(origin);
  std::unique_ptr<RequestChannel> channel = idle ? std::move(idle.mapped()) : Open(form, route);
  try {
    Response response = co_await channel->Exchange(form, route, filler);
    if (!form.bare) idle_.emplace(origin, std::move(channel));
    co_return Interpret(form, filler, std::move(response));
  } catch (const StoreError& error) {
    const StoreError advised = WithAdviceOnTls(error, form, filler.node().contains(kUrlOfConnect));
    account().NoteSilence(sent, advised);
    throw StoreError(advised);
  } catch (const boost::system::system_error&) {
    account().NoteSilence(sent, StoreError("timeout", "no whole response in time"));
    throw;
  }
}

asio::awaitable<RequestAnswer> RequestSender::Send(const ResponseAccount::Sent& sent,
                                                   const RequestFiller& filler) {
  const RequestForm& form = sent.form;
  Route route = form.transport == Transport::kCommand ? Route() : RouteOf(form, filler);
  route.timeout = sent.timeout;
  if (!filler.node().contains(kUrlOfConnect)) co_return co_await Exchange(sent, route, filler);
  if (const Status safe = CheckSecretsStaySafe(form, route, filler.node()); !safe) {
    throw RequestRefused(safe.error());
  }

  Login& login = shared_->logins[sent.operation != nullptr ? "client" : form.field];
  const bool untried =
      !login.accepted && (!route.login.empty() || CarriesSecret(form, filler.node()));
  std::shared_ptr<void> trial;
  if (untried && !login.answered) {
    while (!login.answered && !login.trial.expired()) co_await Sleep(std::chrono::milliseconds(2));
    login.trial = trial = std::make_shared<char>();
  }
  if (!login.refusal.empty()) throw RequestRefused(login.refusal);

  RequestAnswer answer = co_await Exchange(sent, route, filler);
  login.answered = true;
  login.accepted = login.accepted || answer.means == "ok" || answer.means == "absent";
  if (!RefusesLogin(answer, untried && !login.accepted)) co_return answer;
  account().Note(sent, answer, {Understanding::kUnexplained, "a refused login"});
  login.refusal = Format("{} refuses the login of \"{}\", which {}: {}",
                         route.Origin(form.transport), form.field, answer.why, answer.Quote());
  throw RequestRefused(login.refusal);
}

}  // namespace cleave
