// Judges a register online. It uses the zones of register_zones.h, but keeps them only as long as a
// later operation can still contradict them (Gibbons & Korach, "Testing shared memories", SIAM J.
// Comput. 1997; Golab, Li & Shah, PODC 2011, on forgetting).
//
// A block is a written value, or a chain of values linked by cas, with all operations that read
// them. F is its earliest return, S its latest call. Events come in order of time, so F is set once
// and only S rises. So a new contradiction F_a < S_b, F_b < S_a shows when the S of a block rises.
//
// A block can be forgotten when it is over. Let cm be the earliest call of an open read or cas, and
// D the greatest S of the blocks with F < cm. A block with F < D and S <= D is over, except the one
// whose S is D. An operation that sees its values later was called at cm or later, which
// contradicts the block of D. So an operation that sees a forgotten value is a violation, just like
// one that sees a value never written. Inside a chain, a value is over once a later one has F < cm.
#pragma once

#include <string>
#include <unordered_map>
#include <vector>

#include "checkers/online/online_keys.h"

namespace cleave {

class OnlineRegister {
 public:
  explicit OnlineRegister(Token initial);

  /// Functions read and get, write and put, cas, delete. Throws NotJudged for others, and for a
  /// write of a value that is still live. A delete counts as a write of a value that nobody sees,
  /// so reads of null are left to the checker at the end once there is one.
  Found Call(OnlineCall* call, const Event& event);
  Found Return(const OnlineCall& call, const Event& event);
  size_t live() const { return values_.size() + blocks_.size(); }

 private:
  struct Value {
    int64_t call = 0;              // of the write or cas that stores it
    int64_t first_return = kOpen;  // the earliest return of an operation that shows it
    int64_t last_call = -1;
    int64_t mismatch_return = kOpen;  // the return of the first cas that found it replaced
    Token expected;                   // of a cas
    bool by_cas = false, happened = false, replaced_by_cas = false;
    uint32_t block = 0;  // the id of its block, if it happened
  };
  struct Block {
    uint32_t id = 0;
    int64_t first_return = kOpen, last_call = -1;
    std::vector<Token> chain;  // its values in their order, without those that are over
  };
  static constexpr int64_t kOpen = INT64_MAX;

  Value* Find(Token token);
  Block* BlockOf(const Value& value);
  Found Observe(Token token, int64_t call, int64_t now, Found kind);
  Found Happen(Token token);
  Found Join(Token token, int64_t call, int64_t now, Found kind);
  void Mismatch(const OnlineCall& call, int64_t now);
  Found Undo(const OnlineCall& call);
  void Forget();
  void ForgetInside(Block* block, int64_t earliest);

  std::unordered_map<Token, Value, TokenHash> values_;
  std::vector<Block> blocks_;       // of values that happened
  std::vector<int64_t> observing_;  // the calls of open reads and cas, ascending
  uint32_t next_block_ = 0;
  bool deleted_ = false, expects_null_ = false;  // a delete was called; a cas from null was
};

}  // namespace cleave
