// SPDX-License-Identifier: Apache-2.0
// Addresses and listening sockets.
// Layer: http. Threads: any.
#pragma once

#include <string>
#include <string_view>
#include <sys/socket.h>
#include <utility>

#include "braid/result.h"

namespace braid::net {

/// Owns a file descriptor.
class Descriptor {
 public:
  explicit Descriptor(int number = -1) : number_(number) {}
  Descriptor(Descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  Descriptor& operator=(Descriptor&& other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  ~Descriptor();
  int get() const { return number_; }
  bool is_open() const { return number_ >= 0; }

 private:
  int number_;
};

struct Address {
  /// From HOST:PORT or [IPV6]:PORT. Of a name's addresses, IPv4 is preferred.
  static Result<Address> resolve(const std::string& text);
  bool is_loopback() const;
  std::string to_string() const;
  sockaddr* data() { return reinterpret_cast<sockaddr*>(&storage); }

  sockaddr_storage storage = {};
  socklen_t size = sizeof(sockaddr_storage);
};

/// Replaces port 0 in `address` by the port that the system chose.
Result<Descriptor> listen_tcp(Address& address);
/// Replaces an existing file. Only users who may write the socket's directory can connect.
Result<Descriptor> listen_unix(const std::string& path);

std::string machine_name();

/// "cannot ACTION", with the text of errno.
Error errno_error(std::string_view action);

}  // namespace braid::net
