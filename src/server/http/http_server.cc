// SPDX-License-Identifier: Apache-2.0
#include "server/http/http_server.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <deque>
#include <list>
#include <map>
#include <mutex>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <system_error>
#include <thread>
#include <unistd.h>

#include "base/env/worker.h"
#include "server/http/connection.h"

namespace braid::net {
namespace {

class EpollServer final : public HttpServer {
 public:
  EpollServer(HttpOptions options, Descriptor epoll)
      : options_(std::move(options)), epoll_(std::move(epoll)) {}
  ~EpollServer() override { stop(0); }

  Status listen(Address& address, TlsContext tls, Protocol protocol) override {
    BRAID_ASSIGN(Descriptor socket, listen_tcp(address));
    return add_listener({std::move(socket), std::move(tls), "", std::move(protocol)});
  }

  Status add_socket(const std::string& path) override {
    BRAID_ASSIGN(Descriptor socket, listen_unix(path));
    return add_listener({std::move(socket), nullptr, path});
  }

  void remove_socket(const std::string& path) override {
    const Lock lock(mutex_);
    close_listeners(&path);
  }

  void start() override {
    poller_ = std::thread([this] {
      while (!env::completes([this] { run_poller(); }))
        std::this_thread::sleep_for(std::chrono::milliseconds(kTickMs));
    });
  }

  void start_protocols() override {
    const Lock lock(mutex_);
    serves_protocols_ = true;  // the next sweep accepts the clients that have waited
  }

  void replace_tls(const TlsContext& tls) override {
    const Lock lock(mutex_);
    for (auto& [id, listener] : listeners_) {
      if (listener.tls != nullptr) listener.tls = tls;
    }
  }

  void stop(std::uint32_t grace_ms) override {
    Lock lock(mutex_);
    is_stopping_ = true;
    close_listeners(nullptr);
    const auto is_quiet = [this] { return clients_.empty(); };
    ended_.wait_for(lock, std::chrono::milliseconds(grace_ms), is_quiet);
    for (auto& [id, client] : clients_) client.connection->cancel();
    ended_.wait_for(lock, std::chrono::seconds(2), is_quiet);  // for the error responses
    for (auto& [id, client] : clients_) ::shutdown(client.connection->descriptor(), SHUT_RDWR);
    ended_.wait(lock, is_quiet);
    has_work_.notify_all();
    ended_.wait(lock, [this] { return workers_.empty(); });
    lock.unlock();
    if (poller_.joinable()) poller_.join();
  }

  std::size_t connection_count() const override {
    const Lock lock(mutex_);
    return clients_.size();
  }

 private:
  using Lock = std::unique_lock<std::mutex>;
  using Threads = std::list<std::thread>;
  /// Events carry an id, because a descriptor may be reused before its event is handled.
  using Id = std::uint64_t;
  struct Listener {
    Descriptor socket;
    TlsContext tls;
    std::string path;
    Protocol protocol = {};
  };
  struct Client {
    std::unique_ptr<ServedConnection> connection;
    /// Otherwise it is queued, or a worker is serving it.
    bool is_parked = true;
  };
  static constexpr std::uint32_t kDisconnect = EPOLLRDHUP | EPOLLONESHOT;
  static constexpr std::uint32_t kInput = EPOLLIN | kDisconnect;
  /// The number of workers that may stay with their connection between requests.
  static constexpr std::size_t kAttachedMax = 128;

  bool watch(int operation, int descriptor, Id id, std::uint32_t events) {
    epoll_event event = {events, {.u64 = id}};
    return ::epoll_ctl(epoll_.get(), operation, descriptor, &event) == 0;
  }

  Status add_listener(Listener listener) {
    const Lock lock(mutex_);
    if (is_stopping_) return Error(ErrorCode::unavailable, "the server is shutting down");
    // Edge-triggered, so that a lack of descriptors causes no busy loop. Each sweep tries again.
    if (!watch(EPOLL_CTL_ADD, listener.socket.get(), ++last_id_, EPOLLIN | EPOLLET)) {
      return errno_error("watch a socket");
    }
    listeners_.emplace(last_id_, std::move(listener));
    return Unit{};
  }

  /// All of them if `path` is null.
  void close_listeners(const std::string* path) {
    std::erase_if(listeners_, [&](const auto& entry) {
      if (path != nullptr && entry.second.path != *path) return false;
      if (!entry.second.path.empty()) ::unlink(entry.second.path.c_str());
      return true;
    });
    std::erase_if(clients_, [&](const auto& entry) {
      ServedConnection& connection = *entry.second.connection;
      if (path != nullptr && connection.socket_path() != *path) return false;
      connection.retire();
      return entry.second.is_parked && connection.is_idle();
    });
  }

  void run_poller() {
    std::array<epoll_event, 64> events = {};
    std::int64_t swept_ms = 0;
    for (bool is_done = false; !is_done;) {
      const int count = ::epoll_wait(epoll_.get(), events.data(), int{events.size()}, kTickMs);
      Lock lock(mutex_);
      for (int i = 0; i < count; ++i) on_event(events[static_cast<std::size_t>(i)]);
      if (const std::int64_t now_ms = steady_ms(); now_ms - swept_ms >= kTickMs) {
        swept_ms = now_ms;
        for (const auto& [id, listener] : listeners_) accept_all(listener);
        for (auto& [id, client] : clients_) {
          if (!client.is_parked) {
            client.connection->tend();
          } else if (client.connection->deadline_ms() <= now_ms) {
            enqueue(id, client);
          }
        }
      }
      wake_worker();
      is_done = is_stopping_ && clients_.empty() && workers_.empty();
      Threads exited = std::exchange(exited_, {});
      lock.unlock();
      for (std::thread& thread : exited) thread.join();
    }
  }

  void on_event(const epoll_event& event) {
    const Id id = event.data.u64;
    if (const auto client = clients_.find(id); client != clients_.end()) {
      if (client->second.is_parked) {
        enqueue(id, client->second);
      } else if ((event.events & (EPOLLRDHUP | EPOLLHUP | EPOLLERR)) != 0) {
        client->second.connection->cancel();
      }
    } else if (const auto listener = listeners_.find(id); listener != listeners_.end()) {
      accept_all(listener->second);
    }
  }

  void accept_all(const Listener& listener) {
    if (listener.protocol && !serves_protocols_) return;
    const bool is_tcp = listener.path.empty();
    for (int i = 0; i < SOMAXCONN; ++i) {
      Address peer;
      Descriptor socket(::accept4(listener.socket.get(), peer.data(), &peer.size, SOCK_CLOEXEC));
      if (!socket.is_open()) return;
      if (is_tcp && clients_.size() >= options_.connections_max && !evict()) continue;
      RequestHead origin{.method = {},
                         .target = {},
                         .is_tls = listener.tls != nullptr,
                         .socket_path = listener.path,
                         .peer = is_tcp ? peer.to_string() : "local"};
      if (is_tcp && options_.asks_for_peer_user) origin.peer_user = env::peer_user_of(socket.get());
      Transport transport(std::move(socket), listener.tls);
      auto connection =
          listener.protocol
              ? listener.protocol(std::move(transport), std::move(origin))
              : std::make_unique<Connection>(std::move(transport), std::move(origin), options_);
      if (watch(EPOLL_CTL_ADD, connection->descriptor(), ++last_id_, kInput)) {
        clients_.emplace(last_id_, Client{std::move(connection)});
      }
    }
  }

  /// Closes the oldest idle TCP connection.
  bool evict() {
    const auto found = std::find_if(clients_.begin(), clients_.end(), [](const auto& entry) {
      const ServedConnection& connection = *entry.second.connection;
      return entry.second.is_parked && connection.is_idle() && connection.socket_path().empty();
    });
    if (found == clients_.end()) return false;
    clients_.erase(found);
    return true;
  }

  void enqueue(Id id, Client& client) {
    queue_.push_back(id);
    client.is_parked = false;
    watch(EPOLL_CTL_MOD, client.connection->descriptor(), id, kDisconnect);
  }

  /// Each worker calls this before it serves, so a burst starts only the threads that it needs.
  void wake_worker() {
    if (queue_.empty()) return;
    if (workers_.size() > busy_) {
      has_work_.notify_one();
      return;
    }
    env::completes([this] {  // otherwise the poller tries again
      Threads started(1);
      started.front() = std::thread([this, self = started.begin()] { run_worker(self); });
      workers_.splice(workers_.end(), started);
    });
  }

  void run_worker(Threads::iterator self) {
    Lock lock(mutex_);
    while (true) {
      has_work_.wait_for(lock, std::chrono::seconds(2),
                         [this] { return !queue_.empty() || is_stopping_; });
      if (queue_.empty()) break;
      const Id id = queue_.front();
      queue_.pop_front();
      Client& client = clients_.at(id);
      const bool is_attached = attached_ < kAttachedMax;
      if (is_attached) ++attached_;
      ++busy_;
      wake_worker();
      lock.unlock();
      const bool stays_open = client.connection->serve(is_attached);
      lock.lock();
      --busy_;
      if (is_attached) --attached_;
      client.is_parked = stays_open &&
                         !(client.connection->is_retired() && client.connection->is_idle()) &&
                         watch(EPOLL_CTL_MOD, client.connection->descriptor(), id, kInput);
      if (!client.is_parked) clients_.erase(id);
    }
    exited_.splice(exited_.end(), workers_, self);
    ended_.notify_all();
  }

  const HttpOptions options_;
  const Descriptor epoll_;
  std::thread poller_;

  /// Guards all of the following. A worker does not take it between the requests of a connection.
  mutable std::mutex mutex_;
  std::condition_variable has_work_;
  std::condition_variable ended_;
  std::map<Id, Listener> listeners_;
  std::map<Id, Client> clients_;
  std::deque<Id> queue_;
  Threads workers_;
  Threads exited_;
  std::size_t busy_ = 0;
  std::size_t attached_ = 0;
  Id last_id_ = 0;
  bool serves_protocols_ = false;
  bool is_stopping_ = false;
};

}  // namespace

Result<std::unique_ptr<HttpServer>> HttpServer::create(HttpOptions options) {
  if (std::signal(SIGPIPE, SIG_IGN) == SIG_ERR) return errno_error("ignore SIGPIPE");
  rlimit files = {};
  if (::getrlimit(RLIMIT_NOFILE, &files) == 0) {
    const rlimit raised = {files.rlim_max, files.rlim_max};
    if (::setrlimit(RLIMIT_NOFILE, &raised) == 0) files = raised;
    // The other half is for the graphs.
    options.connections_max = std::min<std::size_t>(options.connections_max, files.rlim_cur / 2);
  }
  Descriptor epoll(::epoll_create1(EPOLL_CLOEXEC));
  if (!epoll.is_open()) return errno_error("create a poller");
  return std::make_unique<EpollServer>(std::move(options), std::move(epoll));
}

}  // namespace braid::net
