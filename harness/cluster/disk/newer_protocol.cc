// See newer_protocol.h.
#include "harness/cluster/disk/newer_protocol.h"

#include <fcntl.h>
#include <linux/fuse.h>
#include <unistd.h>

#include <cstdint>

namespace cleave {
namespace {

// Older headers lack them.
constexpr uint32_t kTmpfileRequest = 51;
constexpr uint32_t kHandleKillprivV2 = 1u << 28;

/// Without HANDLE_KILLPRIV_V2 the kernel asks for the attribute security.capability before every
/// write, which doubles its cost. libfuse answers this request, too, but then the kernel ignores
/// it. ATOMIC_O_TRUNC is left out, so O_TRUNC is a request of its own and Open changes nothing.
void AnswerInit(int fuse, const fuse_in_header& header, const fuse_init_in& offered) {
  struct {
    fuse_out_header header;
    fuse_init_out init;
  } answer = {};
  answer.header.len = sizeof answer;
  answer.header.unique = header.unique;
  answer.init.major = 7;
  answer.init.minor = 31;
  answer.init.max_readahead = offered.max_readahead;
  answer.init.flags =
      offered.flags & (FUSE_ASYNC_READ | FUSE_BIG_WRITES | FUSE_AUTO_INVAL_DATA | FUSE_ASYNC_DIO |
                       FUSE_PARALLEL_DIROPS | FUSE_MAX_PAGES | kHandleKillprivV2);
  // Pages of mappings should not wait in a second queue, where a sync of the disk overtakes them.
  answer.init.max_background = answer.init.congestion_threshold = UINT16_MAX;
  answer.init.max_pages = 256;  // what the buffer of libfuse holds
  answer.init.max_write = 1 << 20;
  answer.init.time_gran = 1;
  (void)!write(fuse, &answer, sizeof answer);
}

}  // namespace

void InvalidateAttributes(int fuse, uint64_t inode) {
  const struct {
    fuse_out_header header;
    fuse_notify_inval_inode_out what;
  } notice = {{sizeof notice, FUSE_NOTIFY_INVAL_INODE, 0}, {inode, -1, 0}};
  (void)!write(fuse, &notice, sizeof notice);
}

void AdaptRequest(int fuse, void* request) {
  auto* const header = static_cast<fuse_in_header*>(request);
  if (header->opcode == FUSE_INIT) {
    AnswerInit(fuse, *header, *reinterpret_cast<const fuse_init_in*>(header + 1));
  }
  // The two have the same form and the same answer. O_TMPFILE in the flags tells them apart.
  // An overlay's probe lacks that flag, and after a refusal the overlay has no unnamed files.
  if (header->opcode != kTmpfileRequest) return;
  header->opcode = FUSE_CREATE;
  reinterpret_cast<fuse_create_in*>(header + 1)->flags |= O_TMPFILE;
}

}  // namespace cleave
