// At the end of a run, every log must be readable to its end, and a consumer group must reach it.
//
// Empty polls cannot show that. A transaction may hang behind the last acknowledged record, and a
// member may have consumed the end without an answer. So after the final polls, the workloads with
// transactions send a last record to each log, and wait until it arrives. Whatever the group has
// skipped then lies before a consumed record, where the checker finds it. After the group, plain
// polls wait for one more record. They show which transactions of unknown outcome had committed.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/history/event.h"
#include "workloads/log.h"

namespace cleave {

class LogDrain {
 public:
  LogDrain(int64_t logs, SendOfOne send, LastReader reader);

  /// Takes every event of a client.
  void Take(const Event& event);
  /// The final polls begin anew.
  void Rewind();
  /// The final polls of one node have come to the end of the log. If it is not `whole`, the checker
  /// reports the loss. The log then gets no last record, which could take a lost one's offset.
  void ReadToEnd(int64_t log, bool whole);
  /// The logs that no node has served to their ends.
  std::vector<int64_t> Unread() const;
  Backlog Left() const;

 private:
  friend class LastRecordsRound;
  static constexpr int64_t kFirstWait = kSecond;

  struct Log {
    std::string name;
    int64_t read = 0, consumed = 0;  // the offsets behind what final polls and the group have got
    int64_t end = 0;                 // `read`, when the final polls ended
    bool ended = false, lossy = false, drained = false;
    std::optional<int64_t> last = {};   // the newest last record that was acknowledged
    std::vector<int64_t> arrived = {};  // last records, which may come before their acknowledgement
    int64_t send_at = 0, wait = kFirstWait;  // for the next last record
    std::string error = {};
  };
  struct Process {
    bool subscribed = false;
    int64_t due = 0;
  };

  Log* Find(const Json& name);
  void TakePoll(const Event& event);
  void TakeSend(const Event& event, const Json& step);
  void TakeConsumption(const Event& event, const Json& step);
  void Arrived(const Event& event, const Json& records, Log* log, int64_t* position);
  void Settle(Log* log, int64_t time);
  bool Awaits(const Log& log) const;

  std::vector<Log> logs_;
  std::map<std::string, size_t> places_;  // by name
  const SendOfOne send_;
  LastReader reader_;  // of the current last records
  std::map<int32_t, Process> processes_;
  int64_t next_record_ = 0;
  std::optional<int64_t> first_last_record_;  // set once the final polls have begun
  bool has_records_ = false, has_consumed_ = false;
  int64_t now_ = 0, progress_at_ = 0;
  size_t fruitless_ = 0;  // completions since the last progress
  std::string group_error_;
};

/// Sends the last records and polls for them, until there has been no progress for `patience`
/// nanoseconds. It does nothing while a log is unread.
GeneratorPtr LastRecords(std::shared_ptr<const LogDrain> drain, int64_t patience);

}  // namespace cleave
