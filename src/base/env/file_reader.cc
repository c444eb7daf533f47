// SPDX-License-Identifier: Apache-2.0
#include "base/env/file_reader.h"

#include <array>
#include <cstdint>
#include <memory>
#include <sys/stat.h>
#include <utility>

#include "base/env/env.h"

namespace braid::env {
namespace {

using FileStamp = std::array<std::int64_t, 4>;

/// Some readers open the file by its path, so a replacement counts as a change too. A device and a
/// missing file have zeros.
FileStamp file_stamp(const std::string& path) {
  struct ::stat info{};
  if (::stat(path.c_str(), &info) != 0 || !S_ISREG(info.st_mode)) return {};
  return {static_cast<std::int64_t>(info.st_ino), info.st_size, info.st_mtim.tv_sec,
          info.st_mtim.tv_nsec};
}

class InputFileReader {
 public:
  explicit InputFileReader(std::string path) : path_(std::move(path)) {}

  Result<std::size_t> read(char* out, std::size_t size) {
    if (file_ == nullptr) {
      stamp_ = file_stamp(path_);
      BRAID_ASSIGN(file_, real_env().files.open(path_, OpenMode::kRead));
    }
    BRAID_ASSIGN(const std::size_t count, file_->read_at(offset_, out, size));
    offset_ += count;
    if (count > 0 || file_stamp(path_) == stamp_) return count;
    return Error(ErrorCode::precondition_failed, "the file changed while it was read")
        .with("file", path_)
        .with("reason", "file_changed")
        .with("remedy", "wait until the file is complete, and then try again");
  }

 private:
  std::string path_;
  std::unique_ptr<File> file_;
  FileStamp stamp_{};
  std::uint64_t offset_ = 0;
};

}  // namespace

std::function<Result<std::size_t>(char* out, std::size_t size)> file_reader(std::string path) {
  return std::bind_front(&InputFileReader::read,
                         std::make_shared<InputFileReader>(std::move(path)));
}

}  // namespace braid::env
