// SPDX-License-Identifier: Apache-2.0
#include "storage/directory/graph_directory.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <vector>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/error_reason.h"
#include "base/util/references.h"
#include "storage/directory/lock_wait.h"
#include "storage/directory/new_directory.h"

namespace braid::backend {
namespace {

constexpr std::string_view kTitle = "braid graph";
constexpr std::uint64_t kFormatBytesMax = 4096;

/// A second digit takes the place of the space, so that raising the format keeps the file's size.
std::string_view graph_key_of(std::uint32_t format) { return format < 10 ? "graph: " : "graph:"; }

Error not_a_stamp() {
  return Error(ErrorCode::corrupt, "FORMAT is not the stamp of a braid graph")
      .with("file", "FORMAT")
      .with("expected", "title, format, graph and state, a line each");
}

std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    const std::size_t end = text.find('\n');
    if (end == std::string_view::npos) return {};  // every line is ended
    lines.push_back(text.substr(0, end));
    text.remove_prefix(end + 1);
  }
  return lines;
}

/// A write that fails may leave the start of a stamp with two digits, and the rest of one with one.
std::string with_whole_upgrade(std::string text) {
  constexpr std::size_t kAfterDigits = std::string_view("braid graph\nformat: 10").size();
  constexpr std::string_view kNew = "\ngraph:";
  constexpr std::string_view kOld = "graph: ";
  if (text.size() < kAfterDigits + kNew.size() || !base::is_digit(text[kAfterDigits - 1]))
    return text;
  for (std::size_t cut = 0; cut < kNew.size(); ++cut) {
    if (text.compare(kAfterDigits, cut, kNew.substr(0, cut)) == 0 &&
        text.compare(kAfterDigits + cut, kOld.size() - cut, kOld.substr(cut)) == 0)
      return text.replace(kAfterDigits, kNew.size(), kNew);
  }
  return text;
}

// Removes the files of one level, then the directory; what is not there is fine.
Status remove_flat_directory(env::FileSystem& files, const std::string& path) {
  BRAID_TRY(env::refuse_link(files, path));
  const auto names = files.list(path);
  if (!names) {
    if (names.error().code() == ErrorCode::not_found) return Unit{};
    return names.error();
  }
  for (const std::string& name : *names) BRAID_TRY(files.remove(env::join(path, name)));
  return files.remove_directory(path);
}

}  // namespace

std::string print(const FormatStamp& stamp) {
  return fmt::format("{}\nformat: {}\n{}{}\nstate: {}\n", kTitle, stamp.format,
                     graph_key_of(stamp.format), stamp.graph.to_string(),
                     stamp.ready ? "ready" : "initialising");
}

Result<FormatStamp> parse_format_stamp(std::string_view text) {
  constexpr std::string_view kFormatKey = "format: ";
  const std::vector<std::string_view> lines = lines_of(text);
  if (lines.size() < 2 || lines[0] != kTitle || !lines[1].starts_with(kFormatKey)) {
    return not_a_stamp();
  }
  FormatStamp stamp;
  const std::string_view number = lines[1].substr(kFormatKey.size());
  const auto parsed = std::from_chars(number.data(), number.data() + number.size(), stamp.format);
  const bool is_huge = parsed.ec == std::errc::result_out_of_range;
  if ((parsed.ec != std::errc() && !is_huge) || parsed.ptr != number.data() + number.size()) {
    return not_a_stamp();
  }
  if (is_huge || stamp.format == 0 || stamp.format > kFormat) {
    return Error(ErrorCode::format_mismatch, "the graph has a format that this version cannot read")
        .with("file", "FORMAT")
        .with("found", std::string(number))
        .with("supported", kFormat);
  }
  const std::string_view graph_key = graph_key_of(stamp.format);
  if (lines.size() != 4 || !lines[2].starts_with(graph_key)) return not_a_stamp();
  const auto graph = Ulid::parse(lines[2].substr(graph_key.size()));
  if (!graph) return not_a_stamp();
  stamp.graph = GraphId{*graph};
  stamp.ready = lines[3] == "state: ready";
  if (print(stamp) != text) return not_a_stamp();
  return stamp;
}

Result<std::string> GraphDirectory::read_stamp() const {
  auto text = env::read_file(env_->files, format_path(), kFormatBytesMax);
  if (text) return with_whole_upgrade(*std::move(text));
  const auto info = env_->files.stat(format_path());
  const bool is_file = info && !info->is_directory && !info->is_special;
  if (info && (!is_file || info->size_bytes > kFormatBytesMax)) return not_a_stamp();
  return text;
}

Result<FormatStamp> GraphDirectory::read_format() const {
  auto text = read_stamp();
  if (text && !parse_format_stamp(*text)) text = read_stamp();  // it may have met an upgrade
  if (!text) {
    if (text.error().code() != ErrorCode::not_found) return std::move(text).error();
    if (env_->files.stat(env::join(path_, kPartialFormatName))) {
      return Error(ErrorCode::not_found,
                   fmt::format("the copy or restore to {} has not finished", path_))
          .with("path", path_)
          .with("remedy", "if it was interrupted, run it again");
    }
    if (env_->files.stat(log_path())) {
      return Error(ErrorCode::not_found,
                   fmt::format("FORMAT is missing at {}, where a log is: bring it back", path_))
          .with("path", path_)
          .with("file", "FORMAT");
    }
    return Error(ErrorCode::not_found,
                 fmt::format("there is no graph at {}; <@init|make one with init>"_refs, path_))
        .with("path", path_);
  }
  BRAID_ASSIGN(const FormatStamp stamp, parse_format_stamp(*text));
  if (!stamp.ready) {
    return Error(ErrorCode::not_found,
                 fmt::format("the init of the graph at {} was interrupted; run init again", path_))
        .with("path", path_);
  }
  return stamp;
}

Status GraphDirectory::write_format(const FormatStamp& stamp) const {
  return env::replace_file(env_->files, format_path(), print(stamp));
}

// The file is written in place: readers hold their lock on it, and a rename would hide them from
// cleanup. It keeps its size and lies in one sector, so a crash leaves the old or the new text.
Status GraphDirectory::upgrade_format(std::uint32_t format) const {  // D4
  static_assert(kFormat < 100);
  BRAID_ASSIGN(const FormatStamp stamp, read_format());
  BRAID_TRY(env::refuse_link(env_->files, format_path()));
  BRAID_ASSIGN(const auto file, env_->files.open(format_path(), env::OpenMode::kReadWrite));
  // An earlier process may have died between its write and its sync.
  if (stamp.format >= format) return file->sync();
  Status synced = file->write_at(0, print({format, stamp.graph, stamp.ready}));
  if (synced) synced = file->sync();
  // After a failed sync the cached page counts as clean: the next attempt must write it again.
  if (!synced) static_cast<void>(file->write_at(0, print(stamp)).ok());
  return synced;
}

Status GraphDirectory::refuse_linked_folders() const {  // D3
  for (const std::string& folder :
       {log_path(), objects_path(), names_path(), state_path(), env::join(path_, "archive")}) {
    BRAID_TRY(env::refuse_link(env_->files, folder));
  }
  return Unit{};
}

namespace {

/// LOCK names the holder to others; who deletes it does not open the graph to a second writer,
/// because the directory itself is locked too.
class WriterLock final : public env::FileLock {
 public:
  WriterLock(std::unique_ptr<env::FileLock> file, std::unique_ptr<env::FileLock> directory)
      : file_(std::move(file)), directory_(std::move(directory)) {}

 private:
  std::unique_ptr<env::FileLock> file_;
  std::unique_ptr<env::FileLock> directory_;
};

}  // namespace

Result<std::unique_ptr<env::FileLock>> GraphDirectory::try_lock(std::string_view holder) const {
  BRAID_ASSIGN(auto file, env_->files.try_lock(lock_path(), holder));  // (D2)
  BRAID_ASSIGN(auto directory, env_->files.try_share(path_, env::Sharing::kExclusive));
  return std::make_unique<WriterLock>(std::move(file), std::move(directory));
}

Result<std::unique_ptr<env::FileLock>> GraphDirectory::lock(const LockRequest& request) const {
  // Whoever is next in line holds the log's directory, too, and only they try: one who lets go and
  // comes back at once stands behind those who have waited.
  std::unique_ptr<env::FileLock> next_in_line;
  auto lock =
      try_for(env_->clock, request.wait_ms, [&]() -> Result<std::unique_ptr<env::FileLock>> {
        if (request.wait_ms > 0 && next_in_line == nullptr) {
          auto next = env_->files.try_share(log_path(), env::Sharing::kExclusive);
          if (!next && next.error().code() == ErrorCode::locked) return next;
          if (next) next_in_line = *std::move(next);  // else there is no log yet: an init
        }
        return try_lock(request.process_name);
      });
  if (lock || lock.error().code() != ErrorCode::locked) return lock;
  // The time is over. Who holds it?
  if (next_in_line == nullptr) lock = try_lock(request.process_name);
  if (lock || lock.error().code() != ErrorCode::locked) return lock;
  const std::string* holder = lock.error().detail("holder");
  return Error(ErrorCode::locked,
               fmt::format("the graph at {} is held by {}; wait for it to end", path_,
                           holder == nullptr || holder->empty() ? "another process" : *holder))
      .with("path", path_)
      .with("holder", holder == nullptr ? "" : *holder);
}

bool GraphDirectory::has_waiting_writer() const {
  return !env_->files.try_share(log_path(), env::Sharing::kShared).ok();
}

// A graph removes, or calls damage, what it does not know in its directory.
Status GraphDirectory::refuse_inside_graph() const {
  auto above = env_->files.canonical(path_);  // which may be a link, or "."
  above = above ? env::parent_of(*above) : env_->files.canonical(env::parent_of(path_));
  while (above) {
    const auto stamp = env::read_file(env_->files, env::join(*above, "FORMAT"), kFormatBytesMax);
    if (stamp && stamp->starts_with(kTitle)) {
      return Error(ErrorCode::bad_request,
                   fmt::format("{} would be inside the graph at {}: choose another place", path_,
                               *above))
          .with("path", path_)
          .with("inside", *above);
    }
    std::string next = env::parent_of(*above);
    if (next == *above) break;
    above = std::move(next);
  }
  return Unit{};
}

Status GraphDirectory::prepare_for_init() const {
  BRAID_TRY(refuse_inside_graph());
  Status created = env_->files.create_directory(path_);
  if (!created && created.error().code() == ErrorCode::not_found) {
    const std::string parent = env::parent_of(path_);
    return Error(ErrorCode::not_found, fmt::format("there is no directory {}", parent))
        .with("path", parent)
        .with("remedy", "make it first");
  }
  if (!created && created.error().code() != ErrorCode::already_exists) return created;
  const auto found = env_->files.stat(path_);
  if (found && !found->is_directory) {
    return Error(ErrorCode::already_exists, fmt::format("{} is a file", path_))
        .with("path", path_)
        .with("remedy", "a graph is a directory of its own: choose another name");
  }
  // Also of a directory that was there: an init that died may have made it and not come to this.
  Status synced = env_->files.sync_directory(env::parent_of(path_));
  const bool is_forbidden = !synced && synced.error().code() == ErrorCode::permission;
  // Whoever may not read the parent did not make the directory in it.
  if (!synced && (created || !is_forbidden)) return synced;
  BRAID_ASSIGN(const auto names, env_->files.list(path_));
  const bool has_format = std::find(names.begin(), names.end(), "FORMAT") != names.end();
  if (has_format) {
    BRAID_ASSIGN(const std::string text, read_stamp());
    BRAID_ASSIGN(const FormatStamp stamp, parse_format_stamp(text));
    if (!stamp.ready) return Unit{};  // may start over (D1)
    return Error(ErrorCode::already_exists, fmt::format("there is a graph at {} already", path_))
        .with("path", path_)
        .with("graph", stamp.graph.to_string())
        .because(ErrorReason::kGraphExists);
  }
  // An init that was interrupted before its stamp leaves the first two; a fresh volume has the
  // last.
  constexpr std::array<std::string_view, 3> kHarmless = {"LOCK", "FORMAT.new", "lost+found"};
  for (const std::string& name : names) {
    if (std::ranges::find(kHarmless, name) != kHarmless.end()) continue;
    return Error(ErrorCode::already_exists,
                 fmt::format("{} is not empty and holds no graph", path_))
        .with("path", path_)
        .with("entry", name)
        .with("remedy", "choose an empty directory, or bring back its FORMAT file");
  }
  return Unit{};
}

Status GraphDirectory::discard_unfinished_init() const {
  BRAID_TRY(remove_flat_directory(env_->files, log_path()));
  BRAID_TRY(remove_flat_directory(env_->files, names_path()));
  return env_->files.sync_directory(path_);
}

}  // namespace braid::backend
