// See pod_node.h. Only Follow changes which pod and container the agent serves.
#include "harness/cluster/remote/kubernetes/pod_node.h"

#include <fstream>
#include <iomanip>

#include "harness/base/format.h"
#include "harness/cluster/remote/agent_command.h"
#include "harness/cluster/remote/kubernetes/agent_container.h"
#include "harness/cluster/remote/kubernetes/pod_object.h"
#include "harness/cluster/remote/kubernetes/pod_risks.h"
#include "harness/run/run_until_done.h"
#include "harness/run/sleep.h"
#include "harness/run/spawn.h"

namespace cleave {
namespace {

/// The agent before may hold the pod's lock until it notices the silence.
constexpr std::chrono::seconds kRejoinTime{45};
constexpr int kMostWaitsForKubelet = 4;

std::chrono::steady_clock::time_point PodNow() { return std::chrono::steady_clock::now(); }

asio::awaitable<void> GetPodInto(const Machine& machine, Json* pod) {
  *pod = co_await GetPod(machine);
}

/// Those of the store, or else all on which the pod listens.
std::vector<uint16_t> PortsForClients(const Json& running) {
  std::vector<uint16_t> ports;
  for (const Json& each : running.at("serves")) ports.push_back(each.at("port").get<uint16_t>());
  return ports.empty() ? PodPart(running, "pod/ports").get<std::vector<uint16_t>>() : ports;
}

}  // namespace

PodNode::PodNode(asio::io_context& io, AgentLink& link, std::filesystem::path logs)
    : io_(io), link_(link), logs_(std::move(logs)), wake_(io), joined_(Site("uid")) {
  create_directories(logs_);
  const Machine& machine = link.machine();
  RunUntilDone(io, GetPodInto(machine, &pod_));
  if ((machine.url.empty() || machine.direct_port != 0) && machine.running.contains("serves")) {
    ports_.emplace(io, link, PortsForClients(machine.running));
  }
  FollowContainer(RunningContainerId(pod_, Site("container")));
  Watch();
  link.ExpectRestarts();
  link.OnEvent("down", [this](const Json&) {
    Note("the agent has ended, and with it the faults of packets that arrive here");
    wake_.cancel();
  });
  well_ = PodNow();
  Spawn(io.get_executor(), "the watch of a pod", Follow());
}

std::string PodNode::Site(const char* key) const {
  return PodText(link_.machine().running.at("pod"), key);
}

const std::string& PodNode::address() const {
  return ports_ ? ports_->address() : link_.machine().address;
}

void PodNode::Note(const std::string& text) const {
  const time_t now = time(nullptr);
  tm parts = {};
  std::ofstream(logs_ / "restarts.log", std::ios::app)
      << std::put_time(gmtime_r(&now, &parts), "%FT%TZ ") << text << "\n";
}

void PodNode::Watch() {
  watched_ = PodNow();
  watch_.emplace(io_, link_.machine().engine, Site("namespace"), Site("name"), [this](Json pod) {
    pod_ = std::move(pod);
    wake_.cancel();
  });
}

void PodNode::FollowContainer(const std::string& id) {
  link_.Send("follow-container", followed_ = id);
  link_.ForgetState("container");
  paused_ = false;
  if (id.empty() || id == logged_) return;
  std::vector<std::string> words = link_.machine().engine;
  words.insert(words.end(), {"logs", "--follow", Site("name"), "-c", Site("container")});
  if (logged_.empty()) words.emplace_back("--tail=0");
  if (!logged_.empty()) {
    Note(Format(
        "Kubernetes has started the container {}",
        std::exchange(killed_, false) ? "after a fault" : "again, and no fault had ended it"));
  }
  logged_ = id;
  follower_.emplace(UserCommand(words), logs_ / "stdout.log");
}

asio::awaitable<void> PodNode::Follow() {
  while (!released_ && link_.lost().empty()) {
    try {
      co_await Step();
      well_ = PodNow();
      joining_ = false;
    } catch (const std::exception& error) {
      if (PodNow() - well_ > kRejoinTime) link_.Lose(error.what());
    }
    wake_.expires_after(std::chrono::milliseconds(500));
    co_await wake_.async_wait(kAwaitTuple);
  }
  following_ = joining_ = false;
}

asio::awaitable<void> PodNode::Step() {
  if (watch_->ended()) {
    const std::string errors = watch_->Errors();
    if (PodNow() - watched_ > std::chrono::seconds(2)) Watch();
    throw std::runtime_error(Format("cannot watch the pod: {}", errors));
  }
  // A watch that is refused ends at once, and must not count as a success meanwhile.
  const bool young = PodNow() - watched_ < std::chrono::seconds(2);
  if (young && well_ < watched_) throw std::runtime_error("cannot watch the pod");
  if (IsBeingDeleted(pod_) || PodText(pod_, "status/podIP").empty()) co_return;
  if (link_.absent() || PodText(pod_, "metadata/uid") != joined_) co_await Rejoin();
  const std::string id = RunningContainerId(pod_, Site("container"));
  if (id.empty() || id == followed_) co_return;
  joining_ = true;  // A fault must see the new container's state.
  FollowContainer(id);
  co_await link_.Settle();
}

asio::awaitable<void> PodNode::Rejoin() {
  joining_ = true;
  followed_.clear();
  link_.ExpectAbsence(true);
  co_await EquipPod(link_);
  if (released_) co_return;
  const bool had_network = !link_.opened().at("lacks").contains("network");
  co_await link_.Reconnect();
  const std::string why = link_.opened().at("lacks").value("network", "");
  if (had_network && !why.empty()) co_return link_.Lose(Format("with its new agent, {}", why));
  link_.ExpectAbsence(false);
  const bool same = std::exchange(joined_, Site("uid")) == Site("uid");
  Note(Format("{}; the network faults that are in force are restored",
              same ? "the agent is back"
                   : Format("a new pod has the address {}", link_.machine().address)));
}

asio::awaitable<void> PodNode::Release() {
  released_ = true;
  wake_.cancel();
  while (following_) co_await Sleep(std::chrono::milliseconds(10));
  watch_.reset();
}

/// While a pod runs without an agent, nobody can vouch for its links.
asio::awaitable<void> PodNode::Settle() {
  const AgentLink::Wait joined = {[this] { return !joining_; },
                                  [] { return "the kubelet to start a new agent"; }, kPodTime};
  co_await link_.WaitFor(joined);
  co_await link_.Settle();
}

asio::awaitable<Json> PodNode::Perform(Json) {
  throw std::runtime_error(Format("{}: Cleave runs no commands in a pod", link_.machine().Title()));
}

asio::awaitable<void> PodNode::Stop(std::chrono::milliseconds) {
  throw std::logic_error("only the kubelet can stop a container gently");
}

asio::awaitable<void> PodNode::Start(const Program&) {
  if (!Running() && !link_.OutOfPatience() && ++waits_ > kMostWaitsForKubelet) {
    throw std::runtime_error(
        Format("{} ends again and again, and {}", link_.machine().Title(), ExitDescription()));
  }
  const bool backs_off = PodText(pod_, "metadata/uid") == joined_;
  const AgentLink::Wait back = {
      [this] { return Running() || !link_.lost().empty(); },
      [this] { return Format("its return, while it {}", ExitDescription()); },
      backs_off ? kPodTime + kLongestBackOff : kPodTime};
  co_await link_.WaitFor(back);
  if (!link_.lost().empty()) throw AgentLost(link_.lost());
  co_await Settle();
}

void PodNode::KillProcess(int) {
  if (!Running()) return;
  waits_ = 0;
  killed_ = true;
  link_.Send("kill", nullptr);
}

asio::awaitable<void> PodNode::Kill() {
  const std::string id = followed_;
  KillProcess(0);
  for (const Time end = PodNow() + std::chrono::seconds(10); Running() && followed_ == id;) {
    if (PodNow() > end)
      throw std::runtime_error(Format("{}: its container has outlived SIGKILL", name()));
    co_await Sleep(std::chrono::milliseconds(5));
    co_await Settle();
  }
}

void PodNode::Pause() {
  if (!Running()) return;
  waits_ = 0;
  paused_ = true;
  link_.Send("pause", nullptr);
}

void PodNode::Resume() {
  if (std::exchange(paused_, false)) link_.Send("resume", nullptr);
}

/// The agent sees a container's end a second or so before the API server does.
bool PodNode::Running() const {
  if (link_.absent() || !link_.lost().empty() || followed_.empty()) return false;
  const Json& seen = PodPart(link_.state(), "container");
  const bool ended = PodPart(link_.machine().running, "pod/cgroup") == true &&
                     PodText(seen, "id") == followed_ && PodPart(seen, "alive") == false;
  return !ended && RunningContainerId(pod_, Site("container")) == followed_;
}

std::string PodNode::ExitDescription() const {
  if (Running()) return "";
  const std::string why = WhyContainerIsDown(pod_, Site("container"));
  return !why.empty() ? why : link_.connected() ? "has ended" : "is out of reach";
}

std::vector<ProcessState> PodNode::Processes() const {
  if (!Running()) return {};
  const Json& seen = PodPart(link_.state(), "container");
  return {{seen.is_object() ? seen.value("cgroup", 0) : 0,
           PodPart(seen, "frozen") == true ? 'T' : 'S', Format("container {}", Site("container"))}};
}

Json PodNode::Pod() const {
  if (pod_.is_null()) return nullptr;
  return {{"name", Site("name")},
          {"uid", PodText(pod_, "metadata/uid")},
          {"address", PodText(pod_, "status/podIP")}};
}

asio::awaitable<std::string> PodNode::Ask(std::vector<std::string> words, std::string input) {
  return Kubectl(link_.machine().engine, std::move(words), std::move(input),
                 [this] { return link_.OutOfPatience(); });
}

/// A rollout may have begun since the run did.
asio::awaitable<void> PodNode::RequireSameSuccessor() {
  const Json pod = pod_;
  std::string set, error;
  auto get = Ask({"get", "--raw", UrlOfStatefulSet(pod)}, "");
  try {
    set = co_await std::move(get);
  } catch (const KubectlError& failure) {
    error = failure.what();
  }
  const std::string why = RiskOfSuccessor(pod, set, error).Refusal();
  if (!why.empty())
    throw std::runtime_error(Format("{} is not deleted: {}", link_.machine().Title(), why));
}

asio::awaitable<void> PodNode::DeletePod() {
  const std::string uid = PodText(pod_, "metadata/uid");
  if (uid.empty()) co_return;
  co_await RequireSameSuccessor();
  waits_ = 0;
  killed_ = true;
  const Json options = {{"preconditions", {{"uid", uid}}}};
  const std::string url = Format("/api/v1/namespaces/{}/pods/{}", Site("namespace"), Site("name"));
  // A kuberc may make `delete` interactive. An old kubectl knows neither that nor the flag.
  std::vector<std::string> words = {"delete", "--raw", url, "--filename=-", "--interactive=false"};
  for (bool done = false; !done; words.pop_back()) {
    try {
      co_await Ask(words, DumpJson(options));
      done = true;
    } catch (const KubectlError& error) {
      if (!std::string_view(error.what()).contains("unknown flag: --interactive")) throw;
    }
  }
  const AgentLink::Wait gone = {[this, uid] { return PodText(pod_, "metadata/uid") != uid; },
                                [] { return "Kubernetes to remove it"; }, kPodTime};
  co_await link_.WaitFor(gone);
}

}  // namespace cleave
