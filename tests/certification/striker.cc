// SPDX-License-Identifier: Apache-2.0
// Runs a command, lists its system calls that change a disk or send to a socket, and strikes one of
// them. It knows nothing of the program (docs/decisions/0028).
//
//   striker TRACE ORDER [KIND PATH WHO NUMBER EFFECT THEN] -- COMMAND...
//
// Struck is the NUMBER-th call of that KIND on any file that matches PATH, of the first thread (WHO
// is `first`) or of all others together (`others`). EFFECT is `kill`, before the call, or the errno
// that it gives instead of being made; 0 feigns success. Later calls whose "KIND PATH" matches
// THEN fare the same, whoever makes them. Patterns are the shell's; `*` takes slashes, too.
//
// ORDER is `free`, or `others_first`: whenever the first thread has waited for another or woken
// one, it stands until all others sleep. Work in the background then wins each race with it.
//
// TRACE gets a line for each call, in the order in which they began, with tabs between: thread (0
// is the first), kind, 1 if it was struck, result (`?`: it never returned), arguments, the first
// bytes that it writes in hex, path. The last line is the command's status, or minus its signal.
// The striker's own status is 0 if there is such a trace.
#if !defined(__linux__) || !defined(__x86_64__)
#error "the striker knows the system calls and registers of Linux on x86-64 only"
#endif

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <linux/filter.h>
#include <linux/limits.h>
#include <linux/seccomp.h>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <unistd.h>
#include <vector>

#include <fnmatch.h>

namespace {

constexpr int kNone = -1;
constexpr std::size_t kHeadBytes = 16;
constexpr timespec kLook{.tv_sec = 0, .tv_nsec = 200'000};
constexpr int kLooksMax = 1000;  // another thread may spin until the first one moves

// Which arguments tell the file: a descriptor, a name, or a name in a descriptor's folder.
struct Kind {
  std::string_view name;
  std::uint32_t number;
  int descriptor = 0;
  int path = kNone;
};

constexpr auto kKinds = std::to_array<Kind>({
    {"write", SYS_write},
    {"pwrite64", SYS_pwrite64},
    {"writev", SYS_writev},
    {"pwritev", SYS_pwritev},
    {"pwritev2", SYS_pwritev2},
    {"sendto", SYS_sendto},
    {"sendmsg", SYS_sendmsg},
    {"fsync", SYS_fsync},
    {"fdatasync", SYS_fdatasync},
    {"sync_file_range", SYS_sync_file_range},
    {"ftruncate", SYS_ftruncate},
    {"fallocate", SYS_fallocate},
    {"fchmod", SYS_fchmod},
    {"copy_file_range", SYS_copy_file_range, 2},
    {"rename", SYS_rename, kNone, 0},
    {"unlink", SYS_unlink, kNone, 0},
    {"rmdir", SYS_rmdir, kNone, 0},
    {"mkdir", SYS_mkdir, kNone, 0},
    {"truncate", SYS_truncate, kNone, 0},
    {"link", SYS_link, kNone, 0},
    {"symlink", SYS_symlink, kNone, 1},
    {"renameat", SYS_renameat, 0, 1},
    {"renameat2", SYS_renameat2, 0, 1},
    {"unlinkat", SYS_unlinkat, 0, 1},
    {"mkdirat", SYS_mkdirat, 0, 1},
    {"linkat", SYS_linkat, 0, 1},
    {"symlinkat", SYS_symlinkat, 1, 2},
    {"openat", SYS_openat, 0, 1},  // with O_CREAT only
});

struct Call {
  pid_t thread = 0;
  std::string_view kind;
  std::array<std::uint64_t, 6> arguments{};
  std::string head;
  std::string path;
  bool is_struck = false;
  std::optional<std::int64_t> result;
};

struct Aim {
  std::string kind;  // empty, like `then`: nothing is struck
  std::string path;
  bool is_first_thread = false;
  std::int64_t number = 0;
  std::optional<std::int64_t> error;  // none: kill
  std::string then;
};

[[noreturn]] void give_up(const char* what) {
  std::fprintf(stderr, "striker: %s: %s\n", what, std::strerror(errno));
  _exit(1);
}

// From here on the calls of kKinds stop this process and its offspring; all others cost nothing.
void install_filter(bool with_futex) {
  std::vector<sock_filter> filter{BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr))};
  if (with_futex) {
    filter.insert(filter.end(), {BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_futex, 0, 1),
                                 BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE)});
  }
  for (std::uint32_t index = 0; index < kKinds.size(); ++index) {
    const sock_filter stop = BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE | index);
    if (kKinds[index].number != SYS_openat) {
      filter.insert(filter.end(), {BPF_JUMP(BPF_JMP | BPF_JEQ, kKinds[index].number, 0, 1), stop});
      continue;
    }
    static_assert(kKinds.back().number == SYS_openat, "its flags replace the call's number");
    filter.insert(filter.end(),
                  {BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_openat, 0, 3),
                   BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, args[2])),
                   BPF_JUMP(BPF_JMP | BPF_JSET, O_CREAT, 0, 1), stop});
  }
  filter.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
  const sock_fprog program{static_cast<std::uint16_t>(filter.size()), filter.data()};
  if (prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) != 0 ||
      prctl(PR_SET_SECCOMP, long{SECCOMP_MODE_FILTER}, &program) != 0) {
    give_up("this system has no seccomp filters");
  }
}

pid_t start(char** command, bool with_futex) {
  std::array<int, 2> gate{};
  if (pipe2(gate.data(), O_CLOEXEC) != 0) give_up("pipe");
  const pid_t child = fork();
  if (child < 0) give_up("fork");
  char go = 0;
  if (child == 0) {
    close(gate[1]);
    if (read(gate[0], &go, 1) != 1) _exit(1);  // nobody traces it
    install_filter(with_futex);
    execvp(command[0], command);
    give_up(command[0]);
  }
  constexpr long kOptions = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACECLONE |
                            PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_EXITKILL;
  if (ptrace(PTRACE_SEIZE, child, 0L, kOptions) != 0) give_up("this system allows no ptrace");
  if (write(gate[1], &go, 1) != 1) give_up("pipe");
  return child;
}

// Fewer bytes where its memory ends.
std::string memory_of(const std::string& process, std::uint64_t address, std::size_t size) {
  std::string bytes(size, '\0');
  const int file = open((process + "/mem").c_str(), O_RDONLY | O_CLOEXEC);
  const ssize_t count = pread(file, bytes.data(), size, static_cast<off_t>(address));
  close(file);
  bytes.resize(count < 0 ? 0 : static_cast<std::size_t>(count));
  return bytes;
}

// The same for a file however the program spells it, and by name or by descriptor.
std::string path_of(const std::string& process, const Kind& kind, const Call& call) {
  const auto argument = [&](int index) { return call.arguments[static_cast<std::size_t>(index)]; };
  const int descriptor =
      kind.descriptor == kNone ? AT_FDCWD : static_cast<int>(argument(kind.descriptor));
  const std::string base =
      process + (descriptor == AT_FDCWD ? "/cwd" : "/fd/" + std::to_string(descriptor));
  std::array<char, PATH_MAX + 1> found{};
  if (kind.path == kNone) {
    return readlink(base.c_str(), found.data(), PATH_MAX) < 0 ? "" : found.data();
  }
  std::string name = memory_of(process, argument(kind.path), PATH_MAX).c_str();
  if (!name.starts_with('/')) name = base + "/" + name;
  for (const std::string_view self : {"/proc/self/", "/proc/thread-self/"}) {
    if (name.starts_with(self)) name.replace(0, self.size() - 1, process);
  }
  std::size_t slash = name.size();  // the file need not be there, nor all of its folders
  while ((slash = name.rfind('/', slash - 1)) > 0) {
    if (realpath(name.substr(0, slash).c_str(), found.data()) != nullptr) {
      return found.data() + name.substr(slash);
    }
  }
  return name;
}

bool matches(const std::string& pattern, const std::string& text) {
  return fnmatch(pattern.c_str(), text.c_str(), 0) == 0;
}

bool others_sleep(pid_t first) {
  std::error_code gone;
  const std::string name = std::to_string(first);
  for (std::filesystem::directory_iterator task("/proc/" + name + "/task", gone), end; task != end;
       task.increment(gone)) {
    std::string line;
    std::getline(std::ifstream(task->path() / "stat"), line);
    if (task->path().filename() != name && line.find(") S ") == std::string::npos) return false;
  }
  return true;
}

class Striker {
 public:
  Striker(Aim aim, pid_t first) : aim_(std::move(aim)), first_(first) {}

  // Until the last thread has ended.
  void follow() {
    sigset_t stops{};
    sigaddset(&stops, SIGCHLD);
    sigprocmask(SIG_BLOCK, &stops, nullptr);
    int status = 0;
    pid_t thread = 0;
    while ((thread = waitpid(-1, &status, __WALL | (looks_left_ > 0 ? WNOHANG : 0))) >= 0) {
      if (thread == 0) {
        looks_left_ = others_sleep(first_) ? 0 : looks_left_ - 1;
        if (looks_left_ == 0) ptrace(PTRACE_CONT, first_, 0L, 0L);
        if (looks_left_ > 0) sigtimedwait(&stops, nullptr, &kLook);
      } else if (WIFSTOPPED(status)) {
        on_stop(thread, status);
      } else if (thread == first_) {
        status_ = WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status);
      }
    }
    if (errno != ECHILD) give_up("waitpid");
  }

  void write_trace(const char* path) const {
    std::FILE* const file = std::fopen(path, "w");
    if (file == nullptr) give_up(path);
    for (const Call& call : calls_) {
      std::fprintf(file, "%d\t%s\t%d\t%s\t", call.thread == first_ ? 0 : call.thread,
                   call.kind.data(), call.is_struck ? 1 : 0,
                   call.result ? std::to_string(*call.result).c_str() : "?");
      for (const std::uint64_t argument : call.arguments) std::fprintf(file, "%lu ", argument);
      std::fputc('\t', file);
      for (const char byte : call.head) std::fprintf(file, "%02x", byte & 0xff);
      std::fprintf(file, "\t%s\n", call.path.c_str());
    }
    std::fprintf(file, "%d\n", status_);
    if (std::fclose(file) != 0) give_up(path);
  }

 private:
  // A thread may be killed while it stands: then each request fails, and its end is told later.
  void on_stop(pid_t thread, int status) {
    const int event = status >> 16;
    if (event != PTRACE_EVENT_SECCOMP && WSTOPSIG(status) != (SIGTRAP | 0x80)) {
      ptrace(PTRACE_CONT, thread, 0L, long{event == 0 ? WSTOPSIG(status) : 0});
      return;
    }
    __ptrace_syscall_info info{};
    if (ptrace(PTRACE_GET_SYSCALL_INFO, thread, sizeof info, &info) < 0) {
      if (errno != ESRCH) give_up("needs Linux 5.3");
    } else if (info.op == PTRACE_SYSCALL_INFO_SECCOMP && info.seccomp.nr == SYS_futex) {
      ptrace(thread == first_ ? PTRACE_SYSCALL : PTRACE_CONT, thread, 0L, 0L);
    } else if (info.op == PTRACE_SYSCALL_INFO_SECCOMP) {
      on_call(thread, info);
      ptrace(PTRACE_SYSCALL, thread, 0L, 0L);
    } else if (const auto call = running_.extract(thread)) {
      calls_[call.mapped()].result = info.exit.rval;
      ptrace(PTRACE_CONT, thread, 0L, 0L);
    } else {
      looks_left_ = kLooksMax;  // the first thread is back from a futex
    }
  }

  void on_call(pid_t thread, const __ptrace_syscall_info& info) {
    const Kind& kind = kKinds.at(info.seccomp.ret_data);
    const std::string process = "/proc/" + std::to_string(thread);
    running_[thread] = calls_.size();
    Call& call = calls_.emplace_back();
    call.thread = thread;
    call.kind = kind.name;
    std::copy_n(info.seccomp.args, call.arguments.size(), call.arguments.begin());
    call.path = path_of(process, kind, call);
    if (kind.number == SYS_write || kind.number == SYS_pwrite64) {
      call.head = memory_of(process, call.arguments[1], std::min(call.arguments[2], kHeadBytes));
    }
    call.is_struck = is_due(call) && strike(thread);
  }

  bool is_due(const Call& call) {
    if (count_ == aim_.number) {
      // Without flags it does nothing, and no disk can fail it: programs ask so whether it exists.
      const bool is_probe = call.kind == "sync_file_range" && call.arguments[3] == 0;
      return !is_probe && matches(aim_.then, std::string(call.kind) + " " + call.path);
    }
    return call.kind == aim_.kind && (call.thread == first_) == aim_.is_first_thread &&
           matches(aim_.path, call.path) && ++count_ == aim_.number;
  }

  // The kernel makes no call for a thread that was killed here, nor one with the number -1.
  bool strike(pid_t thread) const {
    if (!aim_.error) return kill(thread, SIGKILL) == 0;
    return ptrace(PTRACE_POKEUSER, thread, offsetof(user, regs.orig_rax), -1L) == 0 &&
           ptrace(PTRACE_POKEUSER, thread, offsetof(user, regs.rax), -*aim_.error) == 0;
  }

  Aim aim_;
  pid_t first_;
  std::int64_t count_ = 0;
  int status_ = 0;
  int looks_left_ = 0;  // above 0, the first thread stands
  std::vector<Call> calls_;
  std::map<pid_t, std::size_t> running_;  // the call that a thread is in
};

Aim aim_of(char** words) {
  const std::string_view effect = words[4];
  return {
      .kind = words[0],
      .path = words[1],
      .is_first_thread = std::string_view(words[2]) == "first",
      .number = std::strtol(words[3], nullptr, 10),
      .error = effect == "kill" ? std::nullopt : std::optional(std::strtol(words[4], nullptr, 10)),
      .then = words[5]};
}

}  // namespace

int main(int count, char** words) {
  const auto dashes = std::find(words, words + count, std::string_view("--")) - words;
  if ((dashes != 3 && dashes != 9) || dashes + 1 >= count) {
    std::fputs("striker TRACE ORDER [KIND PATH WHO NUMBER EFFECT THEN] -- COMMAND...\n", stderr);
    return 2;
  }
  const pid_t first = start(words + dashes + 1, std::string_view(words[2]) == "others_first");
  Striker striker(dashes == 9 ? aim_of(words + 3) : Aim{}, first);
  for (const int stop : {SIGINT, SIGTERM}) std::signal(stop, SIG_IGN);  // it ends with the command
  striker.follow();
  striker.write_trace(words[1]);
  return 0;
}
