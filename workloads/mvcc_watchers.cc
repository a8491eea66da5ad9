// See mvcc_watchers.h.
#include "workloads/mvcc_watchers.h"

namespace cleave {
namespace {

constexpr int64_t kMvccWatchersOfANode = 5;
/// etcd looks after watches that are behind every 100 ms.
constexpr int64_t kMvccPollPause = 250 * kMillisecond;
/// A watcher waits this much longer for a member that has not come to its first revision.
constexpr int64_t kMvccPatience = 20 * kSecond;
/// More watches on one connection than etcd buffers messages for it.
constexpr int kMvccCrowd = 300;

}  // namespace

MvccWatchers::MvccWatchers(const WorkloadOptions& options, bool own_store)
    : random_(Random::For(options.seed, "mvcc watchers")),
      followed_(static_cast<size_t>(options.nodes)),
      asks_progress_(random_.Chance(0.5)),
      crowds_(random_.Chance(0.3) && own_store),
      own_store_(own_store) {}

Op MvccWatchers::Reopen(const Watcher& watcher, int64_t n) {
  Json request = watcher.request;
  request["resumes"] = request["id"];
  request["id"] = n;
  if (watcher.next > 0) request["from"] = watcher.next;
  return MakeOp("watch", std::move(request));
}

std::optional<Op> MvccWatchers::Due(int node, int64_t n, int64_t time) const {
  if (!followed_[static_cast<size_t>(node)]) {
    Json request = {{"id", n}, {"prev", node % 2 == 0}};
    request.update(MvccRequests::AllKeys());
    return MakeOp("watch", std::move(request));
  }
  const Watcher* first = nullptr;
  for (const auto& [id, watcher] : watchers_) {
    if (watcher.node != node || watcher.busy || watcher.due > time) continue;
    if (first == nullptr || watcher.due < first->due) first = &watcher;
  }
  if (first == nullptr) return std::nullopt;
  if (!first->open) return Reopen(*first, n);
  Op poll = MakeOp("poll", {{"id", first->request["id"]}});
  const bool waits = !first->reached && !first->request.contains("crowd");
  if (time - (waits ? kMvccPatience : 0) > first->until) poll.value["close"] = true;
  return poll;
}

std::optional<Op> MvccWatchers::New(int node, int64_t n, const MvccRequests& requests,
                                    const MvccKnowledge& known, Random& random) const {
  int64_t here = 0;
  bool crowded = false;
  for (const auto& [id, watcher] : watchers_) {
    here += watcher.node == node;
    crowded = crowded || watcher.request.contains("crowd");
  }
  if (here >= kMvccWatchersOfANode) return std::nullopt;
  const bool crowd = crowds_ && !crowded && random.Chance(0.2);
  Json request = {{"id", n}};
  request.update(crowd || random.Chance(0.25) ? requests.Key(random) : requests.Range(random));
  const int64_t starts[] = {0,
                            known.newest + 1,
                            known.newest + random.Between(2, 30),
                            known.newest - random.Between(0, 100),
                            known.compacted,
                            known.compacted - random.Between(0, 20),
                            known.last_delete};
  // A crowd that is behind a compaction gets all of its cancellations at once.
  const int64_t from =
      crowd && random.Chance(0.7) ? known.compacted - 10 : starts[random.Below(std::size(starts))];
  // Before the first answer these are the store's first revisions. For a watch from there, etcd
  // reads the history of all keys, also of the user's.
  if (from > 0 && (own_store_ || known.newest > 0)) request["from"] = from;
  if (random.Chance(0.5)) request["prev"] = true;
  if (asks_progress_ && !crowd && random.Chance(0.2)) request["ask-progress"] = true;
  if (crowd) request["crowd"] = kMvccCrowd;
  return MakeOp("watch", std::move(request));
}

std::optional<Op> MvccWatchers::Last(int node, int64_t n, const std::string& f) const {
  for (const auto& [id, watcher] : watchers_) {
    // One that is still busy lost its answer when the main phase ended.
    if (watcher.node != node || watcher.busy || watcher.open != (f == "poll")) continue;
    return watcher.open ? MakeOp("poll", {{"id", id}, {"close", true}}) : Reopen(watcher, n);
  }
  return std::nullopt;
}

void MvccWatchers::TakeCall(const Op& op, int node, int64_t time) {
  const int64_t id = op.value["id"];
  if (op.f == "watch") {
    Watcher& watcher = watchers_[id];
    if (op.value.contains("resumes")) {
      watcher = std::move(watchers_.extract(op.value["resumes"].get<int64_t>()).mapped());
    } else if (!followed_[static_cast<size_t>(node)] && !op.value.contains("from")) {
      followed_[static_cast<size_t>(node)] = true;
      watcher = {.node = node, .pause = kMvccPollPause};
    } else {
      const bool slow = random_.Chance(0.15), lasts = slow && !op.value.contains("crowd");
      watcher.node = node;
      watcher.pause = slow ? random_.Between(kSecond, 3 * kSecond) : kMvccPollPause;
      watcher.until = time + random_.Between(0, lasts ? 10 * kSecond : kSecond);
      if (op.value.contains("crowd")) watcher.until += kSecond;  // etcd takes longer for those
    }
    watcher.request = op.value;
    watcher.next = op.value.value("from", int64_t{0});
  }
  watchers_.at(id).busy = true;
}

void MvccWatchers::TakeMessages(const Json& answer, Watcher* watcher, MvccKnowledge* known) {
  if (!answer.contains("messages")) return;
  for (const Json& message : answer["messages"]) {
    int64_t passed = message.value("progress", int64_t{0});
    if (message.contains("events")) {
      for (const Json& event : message["events"]) known->TakeEntry(event);
      passed = message["events"].back().at("mod");
    }
    // The oldest revision that is left can be watched.
    const int64_t compacted = message.value("compacted", int64_t{0});
    known->compacted = std::max(known->compacted, compacted);
    watcher->reached = watcher->reached || passed >= watcher->next;
    watcher->next = std::max({watcher->next, passed + 1, compacted});
  }
}

void MvccWatchers::TakeEnd(const Op& op, const Json& answer, int64_t time, MvccKnowledge* known) {
  const auto found = watchers_.find(op.value["id"]);
  if (found == watchers_.end()) return;
  Watcher& watcher = found->second;
  const bool ok = answer.is_object(), lasting = watcher.until == INT64_MAX;
  if (ok && op.f == "watch") {
    const int64_t now = answer.value("revision", int64_t{0});
    if (watcher.next == 0) watcher.next = now + 1;
    watcher.reached = watcher.next <= now + 1;
  }
  if (ok) TakeMessages(answer, &watcher, known);
  watcher.busy = false;
  watcher.open = ok && !answer.contains("ended");
  watcher.due = time + (watcher.open ? watcher.pause : ok ? 0 : kMvccPollPause);
  const bool over = !watcher.open && (time > watcher.until || watcher.request.contains("crowd"));
  if (op.value.contains("close") || over) {
    watchers_.erase(found);
  } else if (!watcher.open && !lasting) {
    // As a client with several endpoints does, which may come to a member that lags.
    watcher.node = static_cast<int>(random_.Below(followed_.size()));
  }
}

}  // namespace cleave
