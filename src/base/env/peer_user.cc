// SPDX-License-Identifier: Apache-2.0
#include "base/env/peer_user.h"

#include <array>
#include <cstring>
#include <fstream>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <optional>
#include <sys/socket.h>
#include <unistd.h>

#include "base/env/local_socket.h"

namespace braid::env {
namespace {

struct SocketEnd {
  std::uint8_t family = AF_UNSPEC;
  /// Both in network order.
  std::uint16_t port = 0;
  std::array<std::uint32_t, 4> address = {};
};

/// `name_of` is getpeername or getsockname.
std::optional<SocketEnd> socket_end(int socket, decltype(::getpeername)& name_of) {
  sockaddr_storage name = {};
  socklen_t size = sizeof name;
  if (name_of(socket, reinterpret_cast<sockaddr*>(&name), &size) != 0) return std::nullopt;
  if (name.ss_family == AF_INET) {
    sockaddr_in short_name = {};
    std::memcpy(&short_name, &name, sizeof short_name);
    return SocketEnd{AF_INET, short_name.sin_port, {short_name.sin_addr.s_addr}};
  }
  if (name.ss_family != AF_INET6) return std::nullopt;
  sockaddr_in6 long_name = {};
  std::memcpy(&long_name, &name, sizeof long_name);
  SocketEnd end{AF_INET6, long_name.sin6_port};
  std::memcpy(end.address.data(), &long_name.sin6_addr, sizeof end.address);
  return end;
}

/// The kernel's record of the socket that is bound to `from` and connected to `to`. If there is
/// none, it may answer with a socket that listens on `from`.
std::optional<inet_diag_msg> look_up_socket(const SocketEnd& from, const SocketEnd& to) {
  constexpr std::uint32_t kLoopbackInterface = 1;
  struct {
    nlmsghdr header;
    inet_diag_req_v2 body;
  } request = {};
  request.header.nlmsg_len = sizeof request;
  request.header.nlmsg_type = SOCK_DIAG_BY_FAMILY;
  request.header.nlmsg_flags = NLM_F_REQUEST;
  request.body.sdiag_family = from.family;
  request.body.sdiag_protocol = IPPROTO_TCP;
  request.body.idiag_states = UINT32_MAX;
  inet_diag_sockid& wanted = request.body.id;
  wanted.idiag_sport = from.port;
  wanted.idiag_dport = to.port;
  std::memcpy(wanted.idiag_src, from.address.data(), sizeof wanted.idiag_src);
  std::memcpy(wanted.idiag_dst, to.address.data(), sizeof wanted.idiag_dst);
  wanted.idiag_if = kLoopbackInterface;  // also finds a socket that is bound to no interface
  wanted.idiag_cookie[0] = wanted.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
  const LocalSocket kernel(
      [] { return ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG); });
  if (::send(kernel.descriptor(), &request, sizeof request, MSG_DONTWAIT) < 0) return std::nullopt;
  // The kernel has answered before send() returns. The attributes after the record are cut off.
  struct {
    nlmsghdr header;
    inet_diag_msg body;
  } reply = {};
  sockaddr_nl sender = {};
  socklen_t sender_size = sizeof sender;
  const ssize_t size = ::recvfrom(kernel.descriptor(), &reply, sizeof reply, MSG_DONTWAIT,
                                  reinterpret_cast<sockaddr*>(&sender), &sender_size);
  if (size != ssize_t{sizeof reply} || sender.nl_pid != 0 ||
      reply.header.nlmsg_type != SOCK_DIAG_BY_FAMILY)
    return std::nullopt;
  return reply.body;
}

/// A user namespace reports every user that it does not map under one id.
bool stands_for_several_users(uid_t user) {
  uid_t overflow = 65'534;
  if (uid_t stated = 0; std::ifstream("/proc/sys/kernel/overflowuid") >> stated) overflow = stated;
  if (user != overflow) return false;
  std::uint32_t inside = 0;
  std::uint32_t outside = 0;
  std::uint32_t mapped = 0;
  std::ifstream("/proc/self/uid_map") >> inside >> outside >> mapped;
  return mapped != UINT32_MAX;
}

}  // namespace

PeerUser peer_user_of(int connected_socket) {
  const auto peer = socket_end(connected_socket, ::getpeername);
  const auto own = socket_end(connected_socket, ::getsockname);
  const auto found = peer && own ? look_up_socket(*peer, *own) : std::nullopt;
  // A socket that its process has closed has no inode, and may report the user 0.
  if (!found || found->idiag_inode == 0) return PeerUser::kUnknown;
  const bool is_connected = found->idiag_state == TCP_ESTABLISHED ||
                            found->idiag_state == TCP_FIN_WAIT1 ||
                            found->idiag_state == TCP_FIN_WAIT2;
  // After a reset, another connection may have got the same addresses.
  if (!is_connected || !socket_end(connected_socket, ::getpeername)) return PeerUser::kUnknown;
  if (found->idiag_uid != ::geteuid()) return PeerUser::kOther;
  return stands_for_several_users(found->idiag_uid) ? PeerUser::kUnknown : PeerUser::kOwn;
}

}  // namespace braid::env
