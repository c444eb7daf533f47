// SPDX-License-Identifier: Apache-2.0
// A load generator that knows no protocol, so that it costs HTTP and Bolt the same.
//
//   replay_bench PORT CONNECTIONS SECONDS FIRST KEYS GREETING END [REQUEST END]...
//
// Each connection to the loopback port sends GREETING once, and then the requests in turn, for
// ever. A reply is complete when it ends with END. These arguments are hexadecimal. Twelve '#' in a
// request become the next of KEYS numbers from FIRST. Prints the rounds per second, and their
// number.
#include <array>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <netinet/in.h>
#include <string>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <vector>

namespace {

constexpr std::size_t kKeyDigits = 12;
/// A prime, so that the keys come in a scattered order.
constexpr std::uint64_t kKeyStride = 7919;

struct Step {
  std::string request;
  std::string end;
};
struct Client {
  int socket = -1;
  std::size_t step = 0;
  std::string reply;
};

void require(bool condition, const char* problem) {
  if (condition) return;
  std::fprintf(stderr, "replay_bench: %s\n", problem);
  std::exit(1);
}

std::string from_hex(const std::string& text) {
  std::string bytes;
  for (std::size_t i = 0; i < text.size(); i += 2)
    bytes += static_cast<char>(std::stoi(text.substr(i, 2), nullptr, 16));
  return bytes;
}

void connect_client(Client& client, int poller, std::uint16_t port) {
  client.socket = ::socket(AF_INET, SOCK_STREAM, 0);
  const sockaddr_in address = {AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
  epoll_event event = {EPOLLIN, {.ptr = &client}};
  require(
      ::connect(client.socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 &&
          ::epoll_ctl(poller, EPOLL_CTL_ADD, client.socket, &event) == 0,
      "cannot connect");
}

}  // namespace

int main(int count, char** words) {
  require(count >= 10 && count % 2 == 0, "wrong number of arguments");
  std::vector<Client> clients(std::stoul(words[2]));
  const std::chrono::seconds duration(std::stoi(words[3]));
  const std::uint64_t first = std::stoul(words[4]);
  const std::uint64_t keys = std::stoul(words[5]);
  std::vector<Step> steps;
  for (int i = 6; i < count; i += 2) steps.push_back({from_hex(words[i]), from_hex(words[i + 1])});
  auto send_next = [&, sent = std::uint64_t{0}](const Client& client) mutable {
    std::string request = steps[client.step].request;
    if (const std::size_t at = request.find("######"); at != std::string::npos)
      request.replace(at, kKeyDigits, std::to_string(first + (sent++ * kKeyStride % keys)));
    require(::send(client.socket, request.data(), request.size(), 0) == std::ssize(request),
            "cannot send");
  };
  const int poller = ::epoll_create1(0);
  for (Client& client : clients) {
    connect_client(client, poller, static_cast<std::uint16_t>(std::stoi(words[1])));
    send_next(client);
  }
  const auto began = std::chrono::steady_clock::now();
  std::uint64_t rounds = 0;
  std::array<epoll_event, 64> events = {};
  std::array<char, 4096> buffer = {};
  for (std::size_t active = clients.size(); active > 0;) {
    const int ready = ::epoll_wait(poller, events.data(), int{events.size()}, 20'000);
    require(ready > 0, "a reply does not have the expected end");
    const bool is_over = std::chrono::steady_clock::now() - began >= duration;
    for (int i = 0; i < ready; ++i) {
      Client& client = *static_cast<Client*>(events[static_cast<std::size_t>(i)].data.ptr);
      const ssize_t size = ::recv(client.socket, buffer.data(), buffer.size(), 0);
      require(size > 0, "the server has closed a connection");
      client.reply.append(buffer.data(), static_cast<std::size_t>(size));
      if (!client.reply.ends_with(steps[client.step].end)) continue;
      client.reply.clear();
      if (++client.step == steps.size()) {
        client.step = 1;
        ++rounds;
      }
      if (is_over && client.step == 1) {
        --active;
      } else {
        send_next(client);
      }
    }
  }
  const std::chrono::duration<double> taken = std::chrono::steady_clock::now() - began;
  std::printf("%.0f %lu\n", static_cast<double>(rounds) / taken.count(), rounds);
}
