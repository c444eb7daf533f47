// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <dirent.h>
#include <fcntl.h>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>
#include <utility>

#include <fmt/format.h>

#include "base/env/as_owner.h"
#include "base/env/fork.h"
#include "base/env/mutex.h"
#include "base/env/range_locks.h"
#include "base/env/real.h"
#include "base/env/system_error.h"

namespace braid::env {
namespace {

constexpr mode_t kFileMode = 0666;
constexpr mode_t kDirectoryMode = 0777;
constexpr std::size_t kHolderSizeMax = 4096;
constexpr auto kOffsetMax = static_cast<std::uint64_t>(std::numeric_limits<off_t>::max());

/// Repeats a call that a signal interrupted.
template <class Call>
auto retried(Call call) {
  auto status = call();
  while (status == -1 && errno == EINTR) status = call();
  return status;
}

/// Closes its file descriptor.
class Descriptor {
 public:
  Descriptor() = default;
  explicit Descriptor(int number) : number_(number) {}
  Descriptor(Descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  Descriptor& operator=(Descriptor&& other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  // Not repeated on EINTR: Linux has closed it then.
  ~Descriptor() { close(); }
  void close() {
    if (number_ >= 0) ::close(std::exchange(number_, -1));
  }
  int number() const { return number_; }
  int release() { return std::exchange(number_, -1); }

 private:
  int number_ = -1;
};

/// A link of the kernel's that leads to the open file itself. Not in /proc/self, which is the first
/// thread's, and empty once that has ended.
std::string link_to(const Descriptor& file) {
  return fmt::format("/proc/thread-self/fd/{}", file.number());
}

/// Nothing, with errno, if it fails. Never asks for times: once they were seen, Linux (6.13 on)
/// gives the next write an exact one, and so an inode to put into the journal.
std::optional<FileInfo> info_at(int directory, const char* name, int flags) {
  struct ::statx info{};
  constexpr unsigned kWanted = STATX_TYPE | STATX_INO | STATX_SIZE | STATX_NLINK;
  if (::statx(directory, name, flags, kWanted, &info) != 0) return std::nullopt;
  return FileInfo{.size_bytes = info.stx_size,
                  .device = makedev(info.stx_dev_major, info.stx_dev_minor),
                  .inode = info.stx_ino,
                  .is_directory = S_ISDIR(info.stx_mode),
                  .is_special = !S_ISREG(info.stx_mode) && !S_ISDIR(info.stx_mode),
                  .links_count = S_ISREG(info.stx_mode) ? info.stx_nlink : 1};
}

Result<FileInfo> info_of(const Descriptor& file, std::string_view path) {
  if (const auto info = info_at(file.number(), "", AT_EMPTY_PATH)) return *info;
  return system_error(errno, "stat", path);
}

bool are_one_file(const FileInfo& a, const FileInfo& b) {
  return a.device == b.device && a.inode == b.inode;
}

Result<std::size_t> read_fully(const Descriptor& file, std::string_view path, std::uint64_t offset,
                               char* out, std::size_t size) {
  std::size_t done = 0;
  while (done < size && offset + done <= kOffsetMax) {
    const ssize_t got = retried([&] {
      return ::pread(file.number(), out + done, size - done, static_cast<off_t>(offset + done));
    });
    if (got < 0) return system_error(errno, "read", path);
    if (got == 0) break;
    done += static_cast<std::size_t>(got);
  }
  return done;
}

Status write_fully(const Descriptor& file, std::string_view path, std::uint64_t offset,
                   std::string_view bytes) {
  if (bytes.size() > kOffsetMax || offset > kOffsetMax - bytes.size()) {
    return system_error(EFBIG, "write", path);
  }
  while (!bytes.empty()) {
    const ssize_t wrote = retried([&] {
      return ::pwrite(file.number(), bytes.data(), bytes.size(), static_cast<off_t>(offset));
    });
    if (wrote < 0) return system_error(errno, "write", path);
    if (wrote == 0) return system_error(EIO, "write", path);
    bytes.remove_prefix(static_cast<std::size_t>(wrote));
    offset += static_cast<std::uint64_t>(wrote);
  }
  return Unit{};
}

class PosixFile final : public File {
 public:
  PosixFile(Descriptor file, std::string path, const FileInfo& opened)
      : file_(std::move(file)), path_(std::move(path)), opened_(opened) {}

  Result<std::size_t> read_at(std::uint64_t offset, char* out, std::size_t size) const override {
    return read_fully(file_, path_, offset, out, size);
  }
  Status write_at(std::uint64_t offset, std::string_view bytes) override {
    return write_fully(file_, path_, offset, bytes);
  }
  Status sync() override {
    // Only an interrupted call is repeated: a failed one proves nothing by being repeated (E2).
    if (retried([&] { return ::fdatasync(file_.number()); }) != 0) {
      return system_error(errno, "sync", path_);
    }
    return Unit{};
  }
  void start_writeback(std::uint64_t offset, std::uint64_t size_bytes) override {
    // Waits for nothing and so learns of no error: sync() tells it.
    static_cast<void>(::sync_file_range(file_.number(), static_cast<off64_t>(offset),
                                        static_cast<off64_t>(size_bytes), SYNC_FILE_RANGE_WRITE));
  }
  Result<std::uint64_t> size() const override {
    BRAID_ASSIGN(const FileInfo info, info_of(file_, path_));
    return info.size_bytes;
  }
  Status truncate(std::uint64_t size_bytes) override {
    if (size_bytes > kOffsetMax) return system_error(EFBIG, "truncate", path_);
    const auto size = static_cast<off_t>(size_bytes);
    if (retried([&] { return ::ftruncate(file_.number(), size); }) != 0) {
      return system_error(errno, "truncate", path_);
    }
    return Unit{};
  }
  bool is(const FileInfo& found) const override { return are_one_file(found, opened_); }

 private:
  Descriptor file_;
  std::string path_;
  FileInfo opened_;
};

class PosixMapping final : public MappedFile {
 public:
  PosixMapping(void* start, std::size_t size_bytes) : start_(start), size_bytes_(size_bytes) {}
  PosixMapping(const PosixMapping&) = delete;
  PosixMapping& operator=(const PosixMapping&) = delete;
  ~PosixMapping() override {
    if (size_bytes_ > 0) ::munmap(start_, size_bytes_);
  }

  std::string_view bytes() const override {
    return {static_cast<const char*>(start_), size_bytes_};
  }

 private:
  void* start_;
  std::size_t size_bytes_;
};

/// The files that this process has locked. flock(2) belongs to an open file description, so it
/// keeps a second open of ours out too; but over NFS Linux makes it a lock of the process, which
/// would not.
class LockedFiles {
 public:
  using Key = std::pair<std::uint64_t, std::uint64_t>;  // device, inode

  static LockedFiles& instance() { return per_process<LockedFiles>(); }

  /// Zero, or the error number; EWOULDBLOCK if anybody has it.
  int try_add(Key key, const Descriptor& file) {
    const Lock lock(mutex_);
    if (keys_.contains(key)) return EWOULDBLOCK;
    if (retried([&] { return ::flock(file.number(), LOCK_EX | LOCK_NB); }) != 0) return errno;
    open_uninherited([&] { return file.number(); });
    keys_.insert(key);
    return 0;
  }

  // Closed inside: whoever finds the key gone must find the flock gone too.
  void remove(Key key, Descriptor& file) {
    const Lock lock(mutex_);
    close_uninherited(file.release());
    keys_.erase(key);
  }

 private:
  Mutex mutex_;
  std::set<Key> keys_ BRAID_GUARDED_BY(mutex_);
};

class PosixLock final : public FileLock {
 public:
  PosixLock(LockedFiles::Key key, Descriptor file) : key_(key), file_(std::move(file)) {}
  ~PosixLock() override { LockedFiles::instance().remove(key_, file_); }

  /// What losers will read. A full disk must not keep a graph from being opened (to make room in
  /// it, say): the lock holds without its text.
  Status write_holder(std::string_view path, std::string_view holder) {
    if (::ftruncate(file_.number(), 0) != 0) return system_error(errno, "lock", path);
    Status written = write_fully(file_, path, 0, holder);
    if (!written && written.error().code() != ErrorCode::no_space) return written;
    return Unit{};
  }

 private:
  LockedFiles::Key key_;
  Descriptor file_;
};

std::string read_holder(const Descriptor& file, std::string_view path) {
  std::string holder(kHolderSizeMax, '\0');
  const Result<std::size_t> got = read_fully(file, path, 0, holder.data(), holder.size());
  holder.resize(got ? *got : 0);
  return holder;
}

/// Whoever holds a directory that another one of this process holds shares its descriptor: the path
/// through it (system_path) is one and the same, by which RocksDB tells what it has open.
class HeldDirectories {
 public:
  static HeldDirectories& instance() { return per_process<HeldDirectories>(); }

  std::shared_ptr<const Descriptor> share(Descriptor opened, const FileInfo& info) {
    const Lock lock(mutex_);
    std::erase_if(held_, [](const auto& entry) { return entry.second.expired(); });
    auto& known = held_[{info.device, info.inode}];
    if (auto held = known.lock()) return held;
    auto held = std::make_shared<const Descriptor>(std::move(opened));
    known = held;
    return held;
  }

 private:
  Mutex mutex_;
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::weak_ptr<const Descriptor>> held_
      BRAID_GUARDED_BY(mutex_);
};

/// A directory that stays the same whatever becomes of its name.
struct HeldDirectory {
  std::string path;
  FileInfo info;
  std::shared_ptr<const Descriptor> directory;
  /// link_to() the directory. Without /proc, its path: then nothing but check_place() notices that
  /// another directory has the name.
  std::string through;
};

class PosixFileSystem final : public FileSystem {
 public:
  PosixFileSystem() = default;
  explicit PosixFileSystem(HeldDirectory held) : held_(std::move(held)) {}

  Result<std::shared_ptr<FileSystem>> hold(std::string_view directory) override {
    HeldDirectory held;
    held.path = directory;
    BRAID_ASSIGN(Descriptor opened, open_descriptor(directory, O_PATH | O_DIRECTORY));
    BRAID_ASSIGN(held.info, info_of(opened, directory));
    held.directory = HeldDirectories::instance().share(std::move(opened), held.info);
    held.through = link_to(*held.directory);
    if (!leads_to(held.through, held.info)) held.through = held.path;
    return std::make_shared<PosixFileSystem>(std::move(held));
  }

  Status check_place() const override {
    if (!held_ || leads_to(held_->path, held_->info)) return Unit{};
    return Error(ErrorCode::fenced, held_->path +
                                        " was moved, removed or replaced while it was open, and "
                                        "nothing was written: open it again")
        .with("path", held_->path);
  }

  std::string system_path(std::string_view path) const override {
    if (!held_ || !path.starts_with(held_->path)) return std::string(path);
    const std::string_view below = path.substr(held_->path.size());
    if (below.empty()) return held_->through + "/.";
    return below.front() == '/' ? held_->through + std::string(below) : std::string(path);
  }

  Result<std::unique_ptr<File>> open(std::string_view path, OpenMode mode) override {
    int flags = O_RDONLY;
    if (mode == OpenMode::kReadWrite) flags = O_RDWR;
    if (mode == OpenMode::kCreateNew) flags = O_RDWR | O_CREAT | O_EXCL;
    BRAID_ASSIGN(Descriptor file, open_descriptor(path, flags));
    BRAID_ASSIGN(const FileInfo info, info_of(file, path));
    if (info.is_directory) return no_file("open", path);
    return std::make_unique<PosixFile>(std::move(file), std::string(path), info);
  }

  Result<std::shared_ptr<const MappedFile>> map(std::string_view path) override {
    BRAID_ASSIGN(const Descriptor file, open_descriptor(path, O_RDONLY));
    BRAID_ASSIGN(const FileInfo info, info_of(file, path));
    if (info.is_directory) return no_file("map", path);
    if (info.size_bytes > std::numeric_limits<std::size_t>::max()) {
      return system_error(ENOMEM, "map", path);
    }
    const auto size = static_cast<std::size_t>(info.size_bytes);
    if (size == 0) return std::make_shared<const PosixMapping>(nullptr, 0);  // mmap refuses it
    void* const start = ::mmap(nullptr, size, PROT_READ, MAP_SHARED, file.number(), 0);
    if (start == MAP_FAILED) return system_error(errno, "map", path);
    return std::make_shared<const PosixMapping>(start, size);
  }

  Result<std::vector<std::string>> list(std::string_view directory) override {
    BRAID_ASSIGN(const std::string name, checked_path("list", directory));
    const std::unique_ptr<DIR, int (*)(DIR*)> stream(::opendir(name.c_str()), &::closedir);
    if (stream == nullptr) return system_error(errno, "list", directory);
    std::vector<std::string> names;
    errno = 0;
    while (const dirent* const entry = ::readdir(stream.get())) {
      const std::string_view found = entry->d_name;
      if (found != "." && found != "..") names.emplace_back(found);
      errno = 0;
    }
    if (errno != 0) return system_error(errno, "list", directory);
    std::sort(names.begin(), names.end());
    return names;
  }

  Result<FileInfo> stat(std::string_view path) override {
    BRAID_ASSIGN(const std::string name, checked_path("stat", path));
    if (const auto info = info_at(AT_FDCWD, name.c_str(), 0)) return *info;
    return system_error(errno, "stat", path);
  }

  Status create_directory(std::string_view path) override {
    BRAID_ASSIGN(const std::string name, checked_path("create_directory", path));
    const int status =
        as_owner(name, [&] { return ::mkdir(name.c_str(), kDirectoryMode); }, is_forbidden);
    return checked(status, "create_directory", path);
  }

  Status remove(std::string_view path) override {
    BRAID_ASSIGN(const std::string name, checked_path("remove", path));
    return checked(::unlink(name.c_str()), "remove", path);
  }

  Status remove_directory(std::string_view path) override {
    BRAID_ASSIGN(const std::string name, checked_path("remove_directory", path));
    return checked(::rmdir(name.c_str()), "remove_directory", path);
  }

  Status rename(std::string_view from, std::string_view to) override {
    BRAID_ASSIGN(const std::string old_name, checked_path("rename", from));
    BRAID_ASSIGN(const std::string new_name, checked_path("rename", to));
    return checked(::rename(old_name.c_str(), new_name.c_str()), "rename", from);
  }

  Status sync_directory(std::string_view path) override {
    BRAID_ASSIGN(const Descriptor directory, open_descriptor(path, O_RDONLY | O_DIRECTORY));
    return checked(retried([&] { return ::fsync(directory.number()); }), "sync_directory", path);
  }

  Result<std::unique_ptr<FileLock>> try_lock(std::string_view path,
                                             std::string_view holder) override {
    BRAID_ASSIGN(Descriptor file, open_descriptor(path, O_RDWR | O_CREAT | O_NOFOLLOW));
    BRAID_ASSIGN(const FileInfo info, info_of(file, path));
    const LockedFiles::Key key{info.device, info.inode};
    const int status = LockedFiles::instance().try_add(key, file);  // E5
    if (status == EWOULDBLOCK) return locked_error(path, read_holder(file, path));
    if (status != 0) return system_error(status, "lock", path);
    auto lock = std::make_unique<PosixLock>(key, std::move(file));
    BRAID_TRY(lock->write_holder(path, holder));
    return Result<std::unique_ptr<FileLock>>(std::move(lock));
  }

  Result<std::unique_ptr<FileLock>> try_share(std::string_view path, Sharing sharing) override {
    BRAID_ASSIGN(const FileInfo info, stat(path));
    const bool writes = sharing == Sharing::kExclusive && !info.is_directory;
    auto opened = open_locks(path, writes ? O_RDWR : O_RDONLY);
    // A local file system locks a write-protected file all the same.
    if (!opened && opened.error().code() == ErrorCode::permission)
      opened = open_locks(path, O_RDONLY);
    BRAID_ASSIGN(auto locks, std::move(opened));
    BRAID_TRY(info.is_directory ? locks->lock_directory(sharing) : locks->lock_file(sharing));
    return Result<std::unique_ptr<FileLock>>(std::move(locks));
  }

  Result<std::unique_ptr<RangeLocks>> open_locks(std::string_view path, int flags) const {
    BRAID_ASSIGN(Descriptor file, open_descriptor(path, flags));
    return std::make_unique<RangeLocks>(open_uninherited([&] { return file.release(); }),
                                        std::string(path));
  }

  Result<std::string> canonical(std::string_view path) override {
    BRAID_ASSIGN(const std::string name, checked_path("canonical", path));
    const std::unique_ptr<char, void (*)(void*)> found(::realpath(name.c_str(), nullptr), &::free);
    if (found == nullptr) return system_error(errno, "canonical", path);
    return std::string(found.get());
  }

  std::int64_t changed_ns(std::string_view path) override {
    const auto name = checked_path("stat", path);
    struct ::statx info{};
    if (!name || ::statx(AT_FDCWD, name->c_str(), 0, STATX_CTIME, &info) != 0) return 0;
    return info.stx_ctime.tv_sec * 1'000'000'000 + info.stx_ctime.tv_nsec;
  }

  Result<bool> is_link(std::string_view path) override {
    BRAID_ASSIGN(const auto name, checked_path("stat", path));
    char first = 0;
    if (::readlink(name.c_str(), &first, 1) >= 0) return true;
    if (errno == EINVAL) return false;
    const Error error = system_error(errno, "stat", path);
    // A sandbox may forbid this call alone, and let others follow the link.
    const bool is_unreachable =
        error.code() == ErrorCode::permission ? leads_nowhere(*this, path) : is_dead_end(error);
    if (is_unreachable) return false;
    return error;
  }

 private:
  static Status checked(int status, std::string_view operation, std::string_view path) {
    if (status != 0) return system_error(errno, operation, path);
    return Unit{};
  }

  static bool leads_to(const std::string& path, const FileInfo& held) {
    const auto found = info_at(AT_FDCWD, path.c_str(), 0);
    return found && are_one_file(*found, held);
  }

  /// A path for the system, which ends it at the first zero byte: a path with one names another
  /// file.
  Result<std::string> checked_path(std::string_view operation, std::string_view path) const {
    if (path.find('\0') == std::string_view::npos) return system_path(path);
    return Error(ErrorCode::bad_request, "a path must not contain a zero byte")
        .with("file", std::string(path))
        .with("operation", std::string(operation));
  }

  Result<Descriptor> open_descriptor(std::string_view path, int flags) const {
    BRAID_ASSIGN(const std::string name, checked_path("open", path));
    // A pipe or a device has no size and no offsets, and opening a pipe may wait for ever.
    if (const auto there = info_at(AT_FDCWD, name.c_str(), 0); there && there->is_special) {
      if (is_held(path)) return no_file("open", path);
      return Error(ErrorCode::bad_request,
                   fmt::format("open {}: is a pipe or a device, not a file", path))
          .with("file", std::string(path))
          .with("operation", "open")
          .with("remedy", "write it to a file, or hand it over as the standard input");
    }
    const auto open_with = [&](int extra) {
      return retried([&] { return ::open(name.c_str(), flags | extra | O_CLOEXEC, kFileMode); });
    };
    const auto make = [&] { return open_with(O_EXCL); };
    int number = -1;
    if ((flags & O_CREAT) != 0) number = as_owner(name, make, is_forbidden);
    const bool is_there = number < 0 && errno == EEXIST && (flags & O_EXCL) == 0;
    if ((flags & O_CREAT) == 0 || is_there) number = open_with(0);
    Descriptor opened(number);
    if (opened.number() < 0 && errno == EISDIR) return no_file("open", path);
    if (opened.number() < 0) return system_error(errno, "open", path);
    return opened;
  }

  bool is_held(std::string_view path) const {
    return held_ && path.size() > held_->path.size() && path.starts_with(held_->path) &&
           path[held_->path.size()] == '/';
  }

  /// Of a directory in a file's place, and of what is neither.
  Error no_file(std::string_view operation, std::string_view path) const {
    if (!is_held(path)) return system_error(EISDIR, operation, path);
    return Error(ErrorCode::corrupt,
                 fmt::format("{} must be a file, and is a directory, a pipe or a device", path))
        .with("file", std::string(path))
        .with("operation", std::string(operation))
        .with("remedy", "put the file back from a backup");
  }

  /// What a call says that has just returned this.
  static bool is_forbidden(int status) { return status < 0 && errno == EACCES; }

  const std::optional<HeldDirectory> held_;
};

}  // namespace

Result<std::unique_ptr<RangeLocks>> open_range_locks(FileSystem& files, std::string_view path) {
  const auto* const real = dynamic_cast<const PosixFileSystem*>(&files);
  if (real == nullptr) return std::unique_ptr<RangeLocks>();
  return real->open_locks(path, O_RDONLY);
}

bool is_real(const FileSystem& files) {
  return dynamic_cast<const PosixFileSystem*>(&files) != nullptr;
}

FileSystem& posix_file_system() {
  static auto& files = *std::make_unique<PosixFileSystem>().release();
  return files;
}

}  // namespace braid::env
