// Simulated sets, counters, queues and locks; see ordinary_stores.h.
#include <algorithm>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checkers/testing/ordinary_stores.h"

namespace cleave::ordinary {

/// A collection without keys is read only 40 times, so that its history grows linearly.
void Sets(Clients* c, Set kind) {
  const bool comments = kind == Set::kComments, keyed = comments || kind == Set::kFolders;
  Keys keys(c, 4, comments ? 16 : 50);
  std::unordered_map<int64_t, std::vector<int64_t>> sets, removable;
  const auto read = [&](int64_t key, bool may_lack) -> Request {
    return {"read", key, "null", [&, key, may_lack](Request& r) {
              std::vector<int64_t> all = sets[key];
              if (may_lack && all.size() > (comments ? 8 : 12) && c->Violates()) {
                all.erase(all.begin());
              }
              if (kind != Set::kList) std::ranges::sort(all);
              r.output = Numbers(all);
            }};
  };
  if (kind == Set::kEventual) c->ViolateInFinalReads();
  const int64_t every = std::max<int64_t>(2, c->load.operations / 40);
  c->Run([&](int64_t) -> Request {
    const int64_t key = keyed ? keys.Next() : -1;
    if (keyed ? c->Below(100) < 40 : c->called() % every == every - 1) {
      return read(key, kind != Set::kEventual);
    }
    std::vector<int64_t>& added = removable[key];
    if (!added.empty() && c->Below(100) < 30) {
      std::swap(added[c->Below(std::ssize(added))], added.back());
      const int64_t value = added.back();
      added.pop_back();
      return {"remove", key, Text(value),
              [&, key, value](Request&) { std::erase(sets[key], value); }};
    }
    const int64_t value = c->NextValue();
    if (kind == Set::kFolders) added.push_back(value);
    const char* const add = kind == Set::kList ? "append" : "add";
    return {comments ? "write" : add, key, Text(value),
            [&, key, value](Request&) { sets[key].push_back(value); }};
  });
  for (int64_t process = 0; process < 3 && !keyed; ++process) c->Final(read(-1, true), process);
}

void Counters(Clients* c, Count kind) {
  int64_t sum = 0;
  if (kind == Count::kEventual) c->ViolateInFinalReads();
  const auto read = [&](bool may_lag) -> Request {
    return {"read", -1, "null", [&, may_lag](Request& r) {
              r.output = std::to_string(may_lag && c->Violates() ? sum / 2 : sum);
            }};
  };
  c->Run([&](int64_t) -> Request {
    if (kind == Count::kIds) {
      return {"generate", -1, "null",
              [&](Request& r) { r.output = Text(c->Violates() ? sum / 2 : ++sum); }};
    }
    if (c->Below(2) == 0) return read(kind != Count::kEventual);
    const int64_t amount = kind == Count::kOnes      ? 1
                           : kind == Count::kAmounts ? 1 + c->Below(5)
                                                     : c->Below(11) - 4;
    return {"add", -1, std::to_string(amount), [&, amount](Request&) { sum += amount; }};
  });
  for (int64_t process = 0; process < 3 && kind != Count::kIds; ++process) {
    c->Final(read(true), process);
  }
}

/// The violation is an element that comes out twice.
void Queues(Clients* c, Queue kind) {
  const bool stack = kind == Queue::kStack;
  std::set<std::pair<int64_t, int64_t>> queue;  // the rank by which they leave, and the element
  int64_t puts = 0, taken = -1;
  const auto take = [&](Request& r) {
    if (queue.empty()) {
      r.Fail("empty");
      r.more_fields += ",\"observed\":[]";
    } else if (taken >= 0 && c->Violates()) {
      r.output = Text(taken);
    } else {
      const int64_t element = queue.extract(queue.begin()).value().second;
      if (!r.timed_out) taken = element;
      r.output = Text(element);
    }
  };
  c->Run([&](int64_t) -> Request {
    const bool takes = c->Below(2) == 0;
    if (takes && kind != Queue::kJobs) return {stack ? "pop" : "dequeue", -1, "null", take};
    if (takes && !queue.empty()) {  // a worker logs a job that it has already
      Request run{.f = "dequeue", .may_time_out = false};
      take(run);
      run.apply = [job = run.output](Request& r) { r.output = job; };
      return run;
    }
    const bool by_size = kind == Queue::kPriority;
    const int64_t element = by_size ? c->NextValue() * 7919 % 100'000'007 : c->NextValue();
    return {stack ? "push" : "enqueue", -1, Text(element), [&, element, by_size](Request&) {
              ++puts;
              queue.emplace(by_size ? element : stack ? -puts : puts, element);
            }};
  });
  while (kind == Queue::kJobs && !queue.empty()) c->Alone({"dequeue", -1, "null", take});
  std::vector<int64_t> rest;
  for (const auto& [rank, element] : queue) rest.push_back(element);
  if (kind == Queue::kDrained) c->Alone("drain", -1, "null", Numbers(rest));
  if (kind == Queue::kJobs) c->Alone("drain", -1, "null", "[]");
}

/// The lock is never lost: an acquire that times out has not happened, and such a release has.
void Locks(Clients* c, Lock kind) {
  const int64_t permits = kind == Lock::kThreePermits ? 3 : 1;
  int64_t holders = 0, token = 0;
  std::vector<int64_t> holding(c->load.clients, -1);  // by client: the process that holds
  const auto granted = [&] { return kind == Lock::kFenced ? Text(++token) : "null"; };
  c->Run([&](int64_t client) -> Request {
    const auto release = [&, client](Request&) { holding[client] = -1, --holders; };
    if (c->Violates()) {
      const auto acquire = [&](Request& r) { r.output = granted(); };
      for (int64_t p = 0; p <= permits; ++p) c->Alone({"acquire", -1, "null", acquire}, p);
      for (int64_t p = 0; p <= permits; ++p) c->Alone({"release"}, p);
    }
    if (holding[client] == c->process(client)) return {"release", -1, "null", release};
    if (holding[client] >= 0) holding[client] = -1, --holders;
    return {"acquire", -1, "null", [&, client](Request& r) {
              if (r.timed_out || holders == permits) return r.Fail("conflict");
              holding[client] = c->process(client);
              ++holders;
              r.output = granted();
            }};
  });
}

}  // namespace cleave::ordinary
