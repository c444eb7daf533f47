// SPDX-License-Identifier: Apache-2.0
#include "base/env/confined_process.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <fstream>
#include <mutex>
#include <poll.h>
#include <shared_mutex>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <system_error>
#include <thread>
#include <unistd.h>

namespace braid::env {
namespace {

/// The child's descriptor of the shared memory. The sockets follow it.
constexpr int kSharedMemoryDescriptor = 3;

struct ProcessMemory {
  std::uint64_t resident = 0;
  std::uint64_t mapped = 0;
};

/// Private memory only.
ProcessMemory memory_of_process(pid_t id) {
  std::ifstream file("/proc/" + std::to_string(id) + "/statm");
  std::array<std::uint64_t, 6> pages = {};
  for (std::uint64_t& count : pages) file >> count;
  const auto page = static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
  return {(pages[1] - pages[2]) * page, pages[5] * page};
}

/// The descriptors for a child, kept above the numbers that they will have there.
struct PassedDescriptors {
  int end = 0;
  std::vector<int> all = {};

  ~PassedDescriptors() {
    for (const int each : all) ::close(each);
  }
  bool add(int descriptor) {
    if (descriptor < 0) return false;
    all.push_back(::fcntl(descriptor, F_DUPFD_CLOEXEC, end));
    ::close(descriptor);
    return all.back() >= 0;
  }
};

/// Returns an error number, or 0.
int spawn_confined(std::string program, const PassedDescriptors& passed, pid_t& id) {
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  int next = 0;
  while (next < kSharedMemoryDescriptor)
    ::posix_spawn_file_actions_addopen(&actions, next++, "/dev/null", O_RDWR, 0);
  for (const int each : passed.all) ::posix_spawn_file_actions_adddup2(&actions, each, next++);
  ::posix_spawn_file_actions_addclosefrom_np(&actions, next);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);  // Ctrl-C is for the parent
  std::string zone = "TZ=UTC";
  const std::array<char*, 2> arguments = {program.data(), nullptr};
  const std::array<char*, 2> variables = {zone.data(), nullptr};
  const int cause = ::posix_spawn(&id, program.c_str(), &actions, &attributes, arguments.data(),
                                  variables.data());
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&actions);
  return cause;
}

}  // namespace

struct ConfinedProcess::State {
  pid_t id = 0;
  ProcessMemory at_start;
  std::vector<std::unique_ptr<Channel>> channels;
  std::vector<std::thread> threads;
  std::shared_mutex mutex;
  Handler handler;

  /// Returns an error number, or 0.
  int spawn(const std::string& program, std::size_t count) {
    PassedDescriptors passed{kSharedMemoryDescriptor + 1 + static_cast<int>(count)};
    if (!passed.add(::memfd_create("braid", MFD_CLOEXEC)) ||
        ::ftruncate(passed.all[0], static_cast<off_t>(count * Channel::kSharedBytes)) != 0)
      return errno;
    for (std::size_t i = 0; i < count; ++i) {
      std::array<int, 2> ends = {};
      if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) return errno;
      auto channel = Channel::open(ends[0], passed.all[0], i);
      if (!passed.add(ends[1]) || channel == nullptr) return errno;
      channels.push_back(std::move(channel));
    }
    return spawn_confined(program, passed, id);
  }

  void answer(Channel& channel) {
    try {
      while (const auto request = channel.receive()) {
        const std::shared_lock lock(mutex);
        if (handler) handler(std::string(*request), channel);
        if (!channel.send()) return;
      }
    } catch (const std::exception&) {
      channels.front()->shut_down();  // the parent's request then fails
    }
  }
};

ConfinedProcess::ConfinedProcess() : state_(std::make_unique<State>()) {}

Result<std::unique_ptr<ConfinedProcess>> ConfinedProcess::start(const std::string& program,
                                                                std::size_t channels) {
  auto process = std::make_unique<ConfinedProcess>();
  State& state = *process->state_;
  const int cause = state.spawn(program, channels);
  if (cause != 0 || !process->control().receive()) {
    return Error(ErrorCode::unavailable, "cannot start " + program)
        .with("cause", cause != 0 ? std::generic_category().message(cause) : "it exited at once");
  }
  state.at_start = memory_of_process(state.id);
  for (std::size_t i = 1; i < channels; ++i)
    state.threads.emplace_back([&state, i] { state.answer(*state.channels[i]); });
  return process;
}

ConfinedProcess::~ConfinedProcess() {
  if (state_->id == 0) return;
  // The id is free for reuse if the embedding program has already reaped the child.
  const bool is_running = ::waitpid(state_->id, nullptr, WNOHANG) == 0;
  if (is_running) ::kill(state_->id, SIGKILL);
  for (const auto& channel : state_->channels) channel->shut_down();
  for (std::thread& thread : state_->threads) thread.join();
  while (is_running && ::waitpid(state_->id, nullptr, 0) < 0 && errno == EINTR) {
  }
}

Channel& ConfinedProcess::control() { return *state_->channels.front(); }

void ConfinedProcess::set_handler(Handler handler) {
  const std::unique_lock lock(state_->mutex);
  state_->handler = std::move(handler);
}

Status ConfinedProcess::limit_memory(std::uint64_t bytes) {
  rlimit limit = {};
  if (::prlimit(state_->id, RLIMIT_DATA, nullptr, &limit) == 0) {
    limit.rlim_cur = std::min<rlim_t>(limit.rlim_max, state_->at_start.mapped + bytes);
    if (::prlimit(state_->id, RLIMIT_DATA, &limit, nullptr) == 0) return Unit{};
  }
  return Error(ErrorCode::unavailable, "cannot limit the memory of a child process");
}

std::uint64_t ConfinedProcess::resident_bytes() const {
  const std::uint64_t now = memory_of_process(state_->id).resident;
  return now - std::min(now, state_->at_start.resident);
}

std::vector<std::unique_ptr<Channel>> inherited_channels() {
  struct stat memory = {};
  if (::fstat(kSharedMemoryDescriptor, &memory) != 0) return {};
  std::vector<std::unique_ptr<Channel>> channels(static_cast<std::size_t>(memory.st_size) /
                                                 Channel::kSharedBytes);
  for (std::size_t i = 0; i < channels.size(); ++i) {
    channels[i] = Channel::open(kSharedMemoryDescriptor + 1 + static_cast<int>(i),
                                kSharedMemoryDescriptor, i);
    if (channels[i] == nullptr) return {};
  }
  return channels;
}

bool confine_this_process(Channel& control) {
  std::thread([] {
    pollfd parent{kSharedMemoryDescriptor + 1, POLLRDHUP, 0};
    while (::poll(&parent, 1, -1) < 0 && errno == EINTR) {
    }
    ::kill(::getpid(), SIGKILL);
  }).detach();
  std::ofstream("/proc/self/oom_score_adj") << 1000;
  const rlimit none = {0, 0};
  const rlimit standard_streams = {3, 3};
  return ::setrlimit(RLIMIT_CORE, &none) == 0 &&
         ::setrlimit(RLIMIT_NOFILE, &standard_streams) == 0 && control.send();
}

}  // namespace braid::env
