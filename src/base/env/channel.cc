// SPDX-License-Identifier: Apache-2.0
#include "base/env/channel.h"

#include <algorithm>
#include <cerrno>
#include <poll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/env/fork.h"

namespace braid::env {
namespace {

template <class Transfer>
bool transfer_all(Transfer transfer, int socket, void* bytes, std::size_t size) {
  for (std::size_t done = 0; done < size;) {
    const ssize_t count =
        transfer(socket, static_cast<char*>(bytes) + done, size - done, MSG_NOSIGNAL);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return false;
    done += static_cast<std::size_t>(count);
  }
  return true;
}

}  // namespace

std::unique_ptr<Channel> Channel::open(int socket, int memory, std::size_t index) {
  open_uninherited([socket] { return socket; });
  void* const shared = ::mmap(nullptr, kSharedBytes, PROT_READ | PROT_WRITE, MAP_SHARED, memory,
                              static_cast<off_t>(index * kSharedBytes));
  if (shared != MAP_FAILED) return std::make_unique<Channel>(socket, static_cast<char*>(shared));
  close_uninherited(socket);
  return nullptr;
}

Channel::~Channel() {
  ::munmap(shared_, kSharedBytes);
  close_uninherited(socket_);
}

void Channel::write(std::string_view bytes) {
  const std::size_t copied = bytes.copy(shared_ + written_, kSharedBytes - written_);
  written_ += copied;
  overflow_.append(bytes.substr(copied));
}

void Channel::discard() {
  written_ = 0;
  std::string().swap(overflow_);
}

bool Channel::send() {
  std::size_t size = written_ + overflow_.size();
  const bool is_sent = transfer_all(::send, socket_, &size, sizeof size) &&
                       transfer_all(::send, socket_, overflow_.data(), overflow_.size());
  discard();
  return is_sent;
}

bool Channel::wait(int timeout_ms) const {
  pollfd watched{socket_, POLLIN, 0};
  return ::poll(&watched, 1, timeout_ms) > 0;
}

std::optional<std::string_view> Channel::receive() {
  std::string().swap(received_);
  std::size_t size = 0;
  if (!transfer_all(::recv, socket_, &size, sizeof size)) return std::nullopt;
  if (size <= kSharedBytes) return std::string_view(shared_, size);
  received_.resize(size);
  std::copy_n(shared_, kSharedBytes, received_.data());
  if (!transfer_all(::recv, socket_, received_.data() + kSharedBytes, size - kSharedBytes))
    return std::nullopt;
  return received_;
}

void Channel::shut_down() const { ::shutdown(socket_, SHUT_RDWR); }

}  // namespace braid::env
