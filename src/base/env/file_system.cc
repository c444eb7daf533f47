// SPDX-License-Identifier: Apache-2.0
#include "base/env/file_system.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "base/env/system_error.h"

namespace braid::env {
namespace {

constexpr std::uint64_t kPieceBytes = std::uint64_t{1} << 20;

using Filler = std::function<Status(File&)>;

Status write_new_file(FileSystem& files, std::string_view path, const Filler& fill) {
  Result<std::unique_ptr<File>> file = files.open(path, OpenMode::kCreateNew);
  if (!file && file.error().code() == ErrorCode::already_exists) {
    // A crash left it behind. Its bytes may be clean in the cache and lost on disk (E2).
    BRAID_TRY(files.remove(path));
    file = files.open(path, OpenMode::kCreateNew);
  }
  if (!file) return std::move(file).error();
  BRAID_TRY(fill(**file));
  return (*file)->sync();
}

Status replace_filled(FileSystem& files, std::string_view path, const Filler& fill) {
  const std::string staged = std::string(path) + ".new";
  Status done = write_new_file(files, staged, fill);
  if (done) done = files.rename(staged, path);
  if (!done) {
    // The first failure is the news; what cannot be removed is replaced by the next call.
    static_cast<void>(files.remove(staged));
    return done;
  }
  return files.sync_directory(parent_of(path));  // the bytes were durable before their name (E1)
}

Status visit_pieces(const File& file, std::string_view path, const PieceVisitor& visit,
                    std::uint64_t end) {
  BRAID_ASSIGN(const std::uint64_t size, file.size());
  end = std::min(end, size);
  for (std::uint64_t offset = 0; offset < end; offset += kPieceBytes) {
    const auto piece_bytes = static_cast<std::size_t>(std::min(kPieceBytes, end - offset));
    BRAID_ASSIGN(const std::string piece, read_exactly(file, path, offset, piece_bytes));
    BRAID_TRY(visit(offset, piece));
  }
  return Unit{};
}

}  // namespace

Status File::write_zeros(std::uint64_t offset, std::uint64_t size_bytes) {
  static constexpr std::array<char, std::size_t{64} << 10> kZeros{};
  while (size_bytes > 0) {
    const std::string_view part(kZeros.data(), std::min<std::uint64_t>(kZeros.size(), size_bytes));
    BRAID_TRY(write_at(offset, part));
    offset += part.size();
    size_bytes -= part.size();
  }
  return Unit{};
}

Result<std::shared_ptr<FileSystem>> FileSystem::hold(std::string_view directory) {
  BRAID_TRY(stat(directory));
  return std::shared_ptr<FileSystem>(std::shared_ptr<void>(), this);  // owns nothing
}

Status FileSystem::check_place() const { return Unit{}; }

std::string FileSystem::system_path(std::string_view path) const { return std::string(path); }

Result<std::string> read_file(FileSystem& files, std::string_view path,
                              std::uint64_t size_bytes_max) {
  BRAID_ASSIGN(const std::unique_ptr<File> file, files.open(path, OpenMode::kRead));
  BRAID_ASSIGN(const std::uint64_t size, file->size());
  if (size > size_bytes_max) {
    return Error(ErrorCode::resource_limit,
                 fmt::format("{} has {} bytes, at most {} are read", path, size, size_bytes_max))
        .with("file", std::string(path))
        .with("size_bytes", size)
        .with("size_bytes_max", size_bytes_max);
  }
  return read_exactly(*file, path, 0, static_cast<std::size_t>(size));
}

Status read_pieces(FileSystem& files, std::string_view path, const PieceVisitor& visit,
                   std::uint64_t end) {
  BRAID_ASSIGN(const std::unique_ptr<File> file, files.open(path, OpenMode::kRead));
  return visit_pieces(*file, path, visit, end);
}

Status copy_bytes(const File& from, std::string_view path, File& to, std::uint64_t end) {
  const auto write = [&](std::uint64_t offset, std::string_view piece) -> Status {
    BRAID_TRY(to.write_at(offset, piece));
    to.start_writeback(offset, piece.size());  // or commits wait for all of it at the sync
    return Unit{};
  };
  return visit_pieces(from, path, write, end);
}

Result<bool> leads_to(FileSystem& files, std::string_view path, const File& file) {
  const Result<FileInfo> found = files.stat(path);
  if (found) return file.is(*found);
  if (found.error().code() == ErrorCode::not_found) return false;
  return found.error();
}

Status replace_file(FileSystem& files, std::string_view path, std::string_view bytes) {
  return replace_filled(files, path, [&](File& file) { return file.write_at(0, bytes); });
}

Status copy_file(FileSystem& files, std::string_view from, std::string_view to, std::uint64_t end) {
  return replace_filled(files, to, [&](File& copy) -> Status {
    BRAID_ASSIGN(const std::unique_ptr<File> file, files.open(from, OpenMode::kRead));
    return copy_bytes(*file, from, copy, end);
  });
}

Result<std::string> read_exactly(const File& file, std::string_view path, std::uint64_t offset,
                                 std::size_t size) {
  std::string out(size, '\0');
  BRAID_ASSIGN(const std::size_t got, file.read_at(offset, out.data(), size));
  if (got == size) return out;
  return Error(ErrorCode::corrupt, fmt::format("{} ends at byte {}; {} bytes expected at {}", path,
                                               offset + got, size, offset))
      .with("file", std::string(path))
      .with("offset", offset);
}

Status ensure_directory(FileSystem& files, std::string_view path) {
  Status created = files.create_directory(path);
  if (created || created.error().code() != ErrorCode::already_exists) return created;
  const auto found = files.stat(path);
  if (found && found->is_directory) return Unit{};
  const bool is_bad_link =
      !found && (found.error().code() == ErrorCode::not_found || is_link_loop(found.error()));
  if (!found && !is_bad_link) return found.error();
  return Error(ErrorCode::corrupt, "something else is where the graph keeps a directory")
      .with("path", std::string(path))
      .with("remedy", "move it away, and put the directory back if there was one");
}

bool leads_nowhere(FileSystem& files, std::string_view path) {
  const auto found = files.stat(path);
  return !found && is_dead_end(found.error());
}

Status remove_tree(FileSystem& files, const std::string& path) {
  BRAID_ASSIGN(const bool is_link, files.is_link(path));
  if (is_link) return files.remove(path);
  const auto info = files.stat(path);
  if (!info) return info.error().code() == ErrorCode::not_found ? Status(Unit{}) : info.error();
  if (!info->is_directory) return files.remove(path);
  BRAID_ASSIGN(const std::vector<std::string> names, files.list(path));
  for (const std::string& name : names) BRAID_TRY(remove_tree(files, join(path, name)));
  return files.remove_directory(path);
}

Status refuse_link(FileSystem& files, std::string_view path) {
  BRAID_ASSIGN(const bool is_link, files.is_link(path));
  if (!is_link || leads_nowhere(files, path)) return Unit{};
  const auto resolved = files.canonical(path);
  return Error(ErrorCode::bad_request,
               "a part of the graph is a symbolic link: put what it leads to in its place")
      .with("path", std::string(path))
      .with("target", resolved ? *resolved : std::string("unknown"));
}

std::string join(std::string_view directory, std::string_view name) {
  std::string path;
  path.reserve(directory.size() + 1 + name.size());
  path += directory;
  if (path.empty() || path.back() != '/') path += '/';
  path += name;
  return path;
}

std::string parent_of(std::string_view path) {
  while (path.size() > 1 && path.back() == '/') path.remove_suffix(1);
  const std::size_t slash = path.rfind('/');
  if (slash == std::string_view::npos) return ".";
  path = path.substr(0, slash);
  while (path.size() > 1 && path.back() == '/') path.remove_suffix(1);
  return path.empty() ? "/" : std::string(path);
}

}  // namespace braid::env
