// The values of harness/run/cluster.h as JSON. One list of members serves both directions.
#pragma once

#include <tuple>

#include "harness/base/json.h"
#include "harness/run/cluster.h"

namespace cleave {

inline auto WireMembers(Program& p) {
  return std::tie(p.argv, p.environment, p.log, p.not_root, p.stop_signal, p.private_tmp,
                  p.visible);
}
inline auto WireMembers(ServerExit& e) { return std::tie(e.code, e.signal, e.daemonized); }
inline auto WireMembers(ProcessState& p) { return std::tie(p.pid, p.state, p.command, p.memory); }
inline auto WireMembers(ProcessorUse& u) { return std::tie(u.time, u.used, u.looks, u.could_run); }
inline auto WireMembers(ClockShift& s) { return std::tie(s.begin, s.offset, s.drift, s.period); }
inline auto WireMembers(ClockReading& r) { return std::tie(r.true_time, r.offset); }
inline auto WireMembers(ClockReport& r) { return std::tie(r.readings, r.unaffected); }
inline auto WireMembers(DiskTrouble& t) {
  return std::tie(t.kind, t.share, t.slower, t.seed, t.files);
}

template <class T>
Json ToWire(T value) {
  Json json = Json::array();
  if constexpr (requires { WireMembers(value); }) {
    std::apply([&](auto&... each) { (json.push_back(ToWire(each)), ...); }, WireMembers(value));
  } else if constexpr (requires { WireMembers(value.front()); }) {
    for (auto& each : value) json.push_back(ToWire(each));
  } else if constexpr (requires { value.count(); }) {
    json = value.count();
  } else {
    json = std::move(value);
  }
  return json;
}

template <class T>
T FromWire(const Json& json) {
  T value = {};
  if constexpr (requires { WireMembers(value); }) {
    size_t i = 0;
    std::apply([&]<class... Each>(Each&... each) { ((each = FromWire<Each>(json.at(i++))), ...); },
               WireMembers(value));
  } else if constexpr (requires { WireMembers(value.front()); }) {
    for (const Json& each : json) value.push_back(FromWire<typename T::value_type>(each));
  } else if constexpr (requires { value.count(); }) {
    value = T(json.get<int64_t>());
  } else {
    json.get_to(value);
  }
  return value;
}

}  // namespace cleave
