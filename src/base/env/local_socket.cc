// SPDX-License-Identifier: Apache-2.0
#include "base/env/local_socket.h"

#include <cerrno>
#include <exception>
#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/xattr.h>
#include <unistd.h>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/env/fork.h"
#include "base/env/real.h"

namespace braid::env {
namespace {

constexpr int kSocketPollMs = 20;
constexpr std::int64_t kGreetingWaitNs = 2'000'000'000;

int open_unix_socket() { return ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0); }

std::function<int()> directory_opener(const std::string& path) {
  return [path] { return ::open(path.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC); };
}

/// The path of a socket has at most 107 bytes.
std::string short_path_in(const LocalSocket& directory, std::string_view name) {
  return fmt::format("/proc/self/fd/{}/{}", directory.descriptor(), name);
}

sockaddr_un unix_address(const std::string& path) {
  sockaddr_un address = {};
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  return address;
}

/// It names the directory, because a copy that is made of links has the socket of the original.
std::string greeting_of(const LocalSocket& directory, std::string_view protocol) {
  struct stat info = {};
  ::fstat(directory.descriptor(), &info);
  return fmt::format("{}{:016x}{:016x}", protocol, info.st_dev, info.st_ino);
}

void wait_briefly_for(int descriptor, std::int16_t events) {
  pollfd watched{descriptor, events, 0};
  ::poll(&watched, 1, kSocketPollMs);
}

/// Connecting needs write permission on the socket, so it gets that of its directory.
bool copy_write_access(const std::string& directory, const std::string& path) {
  struct stat info = {};
  if (::stat(directory.c_str(), &info) != 0) return false;
  const bool has_group = ::lchown(path.c_str(), info.st_uid, info.st_gid) == 0 ||
                         ::lchown(path.c_str(), ::geteuid(), info.st_gid) == 0;
  constexpr const char* kAcl = "system.posix_acl_access";
  ::lremovexattr(path.c_str(), kAcl);  // inherited entries
  mode_t mode = S_IRUSR | S_IWUSR;
  // In a sticky directory, write permission gives no control over the graph's files.
  if (has_group && (info.st_mode & S_ISVTX) == 0) {
    std::string acl(std::size_t{64} << 10U, '\0');
    const ssize_t size = ::getxattr(directory.c_str(), kAcl, acl.data(), acl.size());
    if (size > 0) {
      return ::lsetxattr(path.c_str(), kAcl, acl.data(), static_cast<std::size_t>(size), 0) == 0;
    }
    if ((info.st_mode & S_IWGRP) != 0) mode |= S_IRGRP | S_IWGRP;
    if ((info.st_mode & S_IWOTH) != 0) mode |= S_IROTH | S_IWOTH;
  }
  return ::fchmodat(AT_FDCWD, path.c_str(), mode, AT_SYMLINK_NOFOLLOW) == 0;
}

}  // namespace

bool listen_at(int socket, const std::string& path) {
  const std::string parent = parent_of(path);
  const LocalSocket directory(directory_opener(parent));
  if (directory.descriptor() < 0) return false;
  sockaddr_un address =
      unix_address(path.size() < sizeof(sockaddr_un::sun_path)
                       ? path
                       : short_path_in(directory, path.substr(path.rfind('/') + 1)));
  ::unlink(path.c_str());
  // No client can connect before listen(), so the initial permissions do not matter.
  return ::bind(socket, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0 &&
         copy_write_access(parent, path) && ::listen(socket, SOMAXCONN) == 0;
}

LocalSocket::LocalSocket(const std::function<int()>& open) : descriptor_(open_uninherited(open)) {}

LocalSocket::~LocalSocket() { close_uninherited(descriptor_); }

std::unique_ptr<LocalSocket> LocalSocket::connect(const std::string& directory,
                                                  std::string_view name,
                                                  std::string_view protocol) {
  const LocalSocket place(directory_opener(directory));
  auto socket = std::make_unique<LocalSocket>(open_unix_socket);
  sockaddr_un address = unix_address(short_path_in(place, name));
  if (::connect(socket->descriptor_, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0)
    return nullptr;
  const std::int64_t deadline_ns = system_clock().steady_ns() + kGreetingWaitNs;
  const Poll in_time = [&]() -> Status {
    if (system_clock().steady_ns() < deadline_ns) return Unit{};
    return Error(ErrorCode::deadline_exceeded, "the listener does not answer");
  };
  const std::string expected = greeting_of(place, protocol);
  std::string greeting(expected.size(), '\0');
  for (std::size_t filled = 0; filled < greeting.size();) {
    const auto count = socket->read(greeting.data() + filled, greeting.size() - filled, in_time);
    if (!count || *count == 0) return nullptr;
    filled += *count;
  }
  return greeting == expected ? std::move(socket) : nullptr;
}

Result<std::size_t> LocalSocket::read(char* out, std::size_t size, const Poll& poll) const {
  for (;; wait_briefly_for(descriptor_, POLLIN)) {
    BRAID_TRY(poll());
    const ssize_t count = ::recv(descriptor_, out, size, MSG_DONTWAIT);
    if (count >= 0) return static_cast<std::size_t>(count);
    if (errno != EAGAIN && errno != EINTR) return std::size_t{0};
  }
}

Status LocalSocket::write(std::string_view bytes, const Poll& poll) const {
  while (!bytes.empty()) {
    const ssize_t count =
        ::send(descriptor_, bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (count >= 0) {
      bytes.remove_prefix(static_cast<std::size_t>(count));
      continue;
    }
    if (errno != EAGAIN && errno != EINTR)
      return Error(ErrorCode::unavailable, "the other process has closed the connection");
    BRAID_TRY(poll());
    wait_briefly_for(descriptor_, POLLOUT);
  }
  return Unit{};
}

void LocalSocket::stop_reading() const { ::shutdown(descriptor_, SHUT_RD); }

LocalListener::LocalListener(const std::string& directory, std::function<Session()> begin)
    : begin_(std::move(begin)),
      directory_(directory_opener(directory)),
      socket_(open_unix_socket),
      stop_event_([] { return ::eventfd(0, EFD_CLOEXEC); }) {}

std::unique_ptr<LocalListener> LocalListener::start(const std::string& directory,
                                                    std::string_view name,
                                                    std::string_view protocol,
                                                    std::function<Session()> begin) {
  auto listener = std::make_unique<LocalListener>(directory, std::move(begin));
  listener->path_ = short_path_in(listener->directory_, name);
  listener->greeting_ = greeting_of(listener->directory_, protocol);
  if (listener->stop_event_.descriptor() < 0 ||
      !listen_at(listener->socket_.descriptor(), listener->path_))
    return nullptr;
  try {
    listener->job_ =
        thread_workers().start("braid-listener", [self = listener.get()] { return self->step(); });
  } catch (const std::exception&) {
    return nullptr;
  }
  listener->job_->wake();
  return listener;
}

LocalListener::~LocalListener() {
  ::unlink(path_.c_str());
  ::eventfd_write(stop_event_.descriptor(), 1);
  job_.reset();
  for (const Peer& peer : peers_) peer.session.cancel();
  peers_.clear();
}

NextStep LocalListener::step() {
  std::erase_if(peers_, [](const Peer& peer) { return peer.is_done.load(); });
  std::vector<pollfd> watched = {{stop_event_.descriptor(), POLLIN, 0},
                                 {socket_.descriptor(), POLLIN, 0}};
  int timeout_ms = -1;
  for (const Peer& peer : peers_) {
    watched.push_back({peer.has_gone ? -1 : peer.socket.descriptor(), 0, 0});  // for POLLHUP
    if (peer.has_gone) timeout_ms = kSocketPollMs;
  }
  int ready = 0;
  Activity::await_request([&] { ready = ::poll(watched.data(), watched.size(), timeout_ms); });
  if (ready < 0) return NextStep::after_ms(kSocketPollMs);
  if (watched[0].revents != 0) return NextStep::when_woken();
  std::size_t next = 2;
  for (Peer& peer : peers_) {
    if (watched[next++].revents == 0) continue;
    peer.has_gone = true;
    peer.session.cancel();
  }
  return watched[1].revents == 0 || accept() ? NextStep::now() : NextStep::after_ms(kSocketPollMs);
}

bool LocalListener::accept() {
  try {
    std::list<Peer> accepted;
    Peer& peer = accepted.emplace_back(
        [this] { return ::accept4(socket_.descriptor(), nullptr, nullptr, SOCK_CLOEXEC); });
    if (peer.socket.descriptor() < 0) return false;
    peer.session = begin_();
    peer.job = thread_workers().start("braid-guest", [this, &peer] {
      completes([&] {
        if (peer.socket.write(greeting_, [] { return Status(Unit{}); }))
          peer.session.serve(peer.socket);
      });
      peer.is_done = true;
      ::shutdown(peer.socket.descriptor(), SHUT_RDWR);  // also wakes the listener
      return NextStep::when_woken();
    });
    peers_.splice(peers_.end(), accepted);
    peer.job->wake();
    return true;
  } catch (const std::exception&) {
    return false;  // without a greeting, the peer sends nothing
  }
}

}  // namespace braid::env
