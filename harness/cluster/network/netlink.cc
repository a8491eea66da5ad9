// Builds and sends netlink requests: see netlink(7) and rtnetlink(7).
#include "harness/cluster/network/netlink.h"

#include <linux/netlink.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstring>

namespace cleave {

NetlinkRequest& NetlinkRequest::Append(const void* data, size_t size) {
  const char* begin = static_cast<const char*>(data);
  bytes_.insert(bytes_.end(), begin, begin + size);
  bytes_.resize(NLMSG_ALIGN(bytes_.size()));
  return *this;
}

NetlinkRequest& NetlinkRequest::Add(uint16_t type, const void* data, size_t size) {
  const rtattr attribute = {static_cast<uint16_t>(RTA_LENGTH(size)), type};
  Append(&attribute, sizeof attribute);
  return Append(data, size);
}

NetlinkRequest& NetlinkRequest::Add(uint16_t type, std::string_view text) {
  const std::string terminated(text);
  return Add(type, terminated.c_str(), terminated.size() + 1);
}

NetlinkRequest& NetlinkRequest::Add(uint16_t type, uint32_t number) {
  return Add(type, &number, sizeof number);
}

NetlinkRequest& NetlinkRequest::Add8(uint16_t type, uint8_t number) {
  return Add(type, &number, sizeof number);
}

NetlinkRequest& NetlinkRequest::Begin(uint16_t type) {
  open_.push_back(bytes_.size());
  return Add(type, nullptr, 0);
}

NetlinkRequest& NetlinkRequest::End() {
  const uint16_t length = static_cast<uint16_t>(bytes_.size() - open_.back());
  memcpy(&bytes_[open_.back()] + offsetof(rtattr, rta_len), &length, sizeof length);
  open_.pop_back();
  return *this;
}

std::vector<char>& NetlinkRequest::Finish() {
  const uint32_t length = static_cast<uint32_t>(bytes_.size());
  memcpy(&bytes_[offsetof(nlmsghdr, nlmsg_len)], &length, sizeof length);
  return bytes_;
}

NetlinkSocket::NetlinkSocket(int protocol)
    : fd_(Checked(socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, protocol), "netlink socket")) {
  const int on = 1;  // An error does not repeat the request, which may be large.
  setsockopt(fd_.get(), SOL_NETLINK, NETLINK_CAP_ACK, &on, sizeof on);
}

void NetlinkSocket::Send(NetlinkRequest& request, const std::string& what) {
  Exchange({&request, 1}, what);
}

void NetlinkSocket::Post(NetlinkRequest& request) {
  std::vector<char>& message = request.Finish();
  const uint16_t flags = NLM_F_REQUEST;
  memcpy(&message[offsetof(nlmsghdr, nlmsg_flags)], &flags, sizeof flags);
  (void)!send(fd_.get(), message.data(), message.size(), 0);
}

/// The kernel answers within send, and queues the next part of a dump within recv. So an empty
/// queue means the end, however many acknowledgements this kernel sends for a batch.
std::vector<std::string> NetlinkSocket::Exchange(std::span<NetlinkRequest> requests,
                                                 const std::string& what) {
  std::string bytes;
  for (NetlinkRequest& request : requests) {
    const std::vector<char>& message = request.Finish();
    bytes.append(message.data(), message.size());
  }
  Checked(send(fd_.get(), bytes.data(), bytes.size(), 0), what);
  std::vector<std::string> answers;
  bool acknowledged = false;
  int error = 0;
  alignas(nlmsghdr) char buffer[32768];  // the largest part of a dump
  for (ssize_t size; (size = recv(fd_.get(), buffer, sizeof buffer, MSG_DONTWAIT)) >= 0;) {
    for (auto* message = reinterpret_cast<nlmsghdr*>(buffer); NLMSG_OK(message, size);
         message = NLMSG_NEXT(message, size)) {
      const char* payload = static_cast<const char*>(NLMSG_DATA(message));
      if (message->nlmsg_type == NLMSG_ERROR || message->nlmsg_type == NLMSG_DONE) {
        acknowledged = true;
        if (error >= 0) memcpy(&error, payload, sizeof error);
      } else {
        answers.emplace_back(payload, message->nlmsg_len - NLMSG_HDRLEN);
      }
    }
  }
  if (errno != EAGAIN) ThrowErrno(what);
  if (error < 0 || !acknowledged) ThrowErrno(what, acknowledged ? -error : EPROTO);
  return answers;
}

std::vector<std::string_view> NetlinkAttributes(std::string_view bytes,
                                                std::initializer_list<uint16_t> path) {
  std::vector<std::string_view> found = {bytes};
  for (const uint16_t type : path) {
    for (std::string_view rest : std::exchange(found, {})) {
      for (nlattr header; rest.size() >= sizeof header;) {
        memcpy(&header, rest.data(), sizeof header);
        if (header.nla_len < sizeof header) break;
        if ((header.nla_type & NLA_TYPE_MASK) == type) {
          found.push_back(rest.substr(sizeof header, header.nla_len - sizeof header));
        }
        rest.remove_prefix(std::min<size_t>(NLA_ALIGN(header.nla_len), rest.size()));
      }
    }
  }
  return found;
}

}  // namespace cleave
