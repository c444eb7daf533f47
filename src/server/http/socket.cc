// SPDX-License-Identifier: Apache-2.0
#include "server/http/socket.h"

#include <array>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <netdb.h>
#include <netinet/in.h>
#include <system_error>
#include <unistd.h>

#include <fmt/format.h>

#include "base/env/local_socket.h"
#include "base/util/ascii.h"

namespace braid::net {
namespace {

constexpr int kListenerType = SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK;

}  // namespace

Descriptor::~Descriptor() {
  if (is_open()) ::close(number_);
}

Error errno_error(std::string_view action) {
  return {ErrorCode::unavailable,
          fmt::format("cannot {}: {}", action, std::generic_category().message(errno))};
}

Result<Address> Address::resolve(const std::string& text) {
  const std::size_t colon = text.rfind(':');
  std::string host = text.substr(0, colon);
  const std::string port = colon == std::string::npos ? "" : text.substr(colon + 1);
  const bool has_brackets = host.starts_with('[') && host.ends_with(']');
  if (has_brackets) host = host.substr(1, host.size() - 2);
  if (host.empty() || !base::parse_number<std::uint16_t>(port) ||
      (!has_brackets && host.find_first_of(":/") != std::string::npos)) {
    return Error(ErrorCode::bad_request, fmt::format("\"{}\" is not an address", text))
        .with("remedy", "use HOST:PORT, such as 127.0.0.1:8080 or [::1]:8080");
  }
  addrinfo hints = {};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int code = ::getaddrinfo(host.c_str(), port.c_str(), &hints, &found); code != 0) {
    return Error(ErrorCode::bad_request,
                 fmt::format("cannot resolve \"{}\": {}", host, ::gai_strerror(code)));
  }
  const addrinfo* chosen = found;
  while (chosen->ai_family != AF_INET && chosen->ai_next != nullptr) chosen = chosen->ai_next;
  Address address;
  address.size = chosen->ai_addrlen;
  std::memcpy(&address.storage, chosen->ai_addr, address.size);
  ::freeaddrinfo(found);
  return address;
}

bool Address::is_loopback() const {
  const std::string text = to_string();
  return text.starts_with("127.") || text.starts_with("[::1]:");
}

std::string Address::to_string() const {
  std::array<char, NI_MAXHOST> host = {};
  std::array<char, NI_MAXSERV> port = {};
  ::getnameinfo(reinterpret_cast<const sockaddr*>(&storage), size, host.data(), NI_MAXHOST,
                port.data(), NI_MAXSERV, NI_NUMERICHOST | NI_NUMERICSERV);
  return storage.ss_family == AF_INET6 ? fmt::format("[{}]:{}", host.data(), port.data())
                                       : fmt::format("{}:{}", host.data(), port.data());
}

std::string machine_name() {
  std::array<char, NI_MAXHOST> name = {};
  return ::gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "localhost";
}

Result<Descriptor> listen_tcp(Address& address) {
  const std::string action = "listen on " + address.to_string();
  Descriptor socket(::socket(address.storage.ss_family, kListenerType, 0));
  const int on = 1;
  if (!socket.is_open() ||
      ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) != 0 ||
      ::bind(socket.get(), address.data(), address.size) != 0 ||
      ::listen(socket.get(), SOMAXCONN) != 0 ||
      ::getsockname(socket.get(), address.data(), &address.size) != 0) {
    return errno_error(action).with("remedy", "choose another address or port with --listen");
  }
  return socket;
}

Result<Descriptor> listen_unix(const std::string& path) {
  Descriptor socket(::socket(AF_UNIX, kListenerType, 0));
  if (!socket.is_open() || !env::listen_at(socket.get(), path))
    return errno_error("listen on " + path);
  return socket;
}

}  // namespace braid::net
