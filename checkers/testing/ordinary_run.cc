// See ordinary_run.h.
#include "checkers/testing/ordinary_run.h"

#include <numeric>
#include <utility>

namespace cleave::ordinary {

void Request::Fail(std::string_view error) {
  type = "fail";
  more_fields = ",\"error\":" + Quoted(error);
}

std::string Text(int64_t number) { return number < 0 ? "null" : std::to_string(number); }
std::string Quoted(std::string_view text) { return '"' + std::string(text) + '"'; }

std::string List(const std::vector<std::string>& elements) {
  std::string text = "[";
  for (const std::string& element : elements) text.append(text.size() > 1, ',').append(element);
  return text + "]";
}

std::string Numbers(const std::vector<int64_t>& numbers) {
  std::string text = "[";
  for (const int64_t number : numbers) text.append(text.size() > 1, ',').append(Text(number));
  return text + "]";
}

Clients::Clients(const Load& load, std::ostream* out)
    : load(load), out_(*out), random_(load.seed), processes_(load.clients) {
  std::iota(processes_.begin(), processes_.end(), kOthers);
}

void Clients::Run(const std::function<Request(int64_t)>& next, int64_t operations) {
  enum class Phase : uint8_t { kIdle, kCalled, kApplied };
  std::vector<Request> requests(load.clients);
  std::vector<Phase> phases(load.clients, Phase::kIdle);
  const int64_t end = called_ + (operations < 0 ? load.operations : operations);
  const auto more = [&] { return called_ < end || (violation_due_ && !in_final_reads_); };
  for (int64_t busy = 0; more() || busy > 0;) {
    const int64_t client = Below(load.clients);
    Request& r = requests[client];
    if (phases[client] == Phase::kCalled) {
      r.output = r.input;
      may_violate_ = !r.timed_out;  // nobody would see it
      if (!r.timed_out || Below(2) == 0) r.apply(r);
      may_violate_ = true;
      phases[client] = Phase::kApplied;
    } else if (phases[client] == Phase::kApplied) {
      if (r.timed_out) r.type = "info", r.output = r.input, r.more_fields = R"(,"error":"timeout")";
      Write(processes_[client], r.type, r, r.output, r.more_fields);
      if (r.timed_out) processes_[client] += load.clients;
      phases[client] = Phase::kIdle;
      --busy;
    } else if (more()) {
      r = next(client);
      if (++called_ == load.operations * 95 / 100) violation_due_ = load.violation;
      r.timed_out = r.may_time_out && Below(100) < load.timeout_percent;
      Write(processes_[client], "invoke", r, r.input, "");
      phases[client] = Phase::kCalled;
      ++busy;
    }
  }
}

void Clients::Alone(Request request, int64_t process) {
  Write(process, "invoke", request, request.input, "");
  request.output = request.input;
  request.apply(request);
  Write(process, request.type, request, request.output, request.more_fields);
}

void Clients::Alone(std::string f, int64_t key, std::string input, std::string output) {
  Alone({std::move(f), key, std::move(input), [&](Request& r) { r.output = output; }});
}

void Clients::Final(Request request, int64_t process) {
  request.more_fields = R"(,"final?":true)";
  Alone(std::move(request), process);
}

bool Clients::Violates() { return may_violate_ && std::exchange(violation_due_, false); }

void Clients::Write(int64_t process, std::string_view type, const Request& request,
                    std::string_view value, std::string_view more_fields) {
  now_ += 1000 + Below(50'000);
  std::string line = "{\"index\":" + Text(events_++);
  line.append(",\"time\":").append(Text(now_)).append(",\"process\":").append(Text(process));
  line.append(R"(,"type":")").append(type).append(R"(","f":")").append(request.f).append("\"");
  if (request.key >= 0) line.append(R"(,"key":"k)").append(Text(request.key)).append("\"");
  line.append(",\"value\":").append(value).append(R"(,"node":"n)");
  line.append(Text(process % load.clients % 5 + 1)).append("\"").append(more_fields).append("}\n");
  out_ << line;
}

Keys::Keys(Clients* clients, int64_t at_once, int64_t uses)
    : clients_(*clients), uses_(uses), count_(at_once), keys_(at_once), used_(at_once) {
  std::iota(keys_.begin(), keys_.end(), 0);
}

int64_t Keys::Next() {
  const int64_t i = clients_.Below(std::ssize(keys_));
  if (uses_ != 0 && ++used_[i] > uses_) keys_[i] = count_++, used_[i] = 1;
  return keys_[i];
}

}  // namespace cleave::ordinary
