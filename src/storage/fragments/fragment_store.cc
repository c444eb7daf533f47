// SPDX-License-Identifier: Apache-2.0
#include "storage/fragments/fragment_store.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "base/env/caching_file_system.h"
#include "base/util/assert.h"
#include "base/util/hash.h"
#include "storage/fragments/run_file.h"
#include "storage/index/index_store.h"
#include "storage/table/fragment_ranges.h"

namespace braid::fragments {
namespace {

namespace arrow = columnar::arrow;

constexpr std::string_view kSuffix = ".arrow";
constexpr std::string_view kDeletesSuffix = ".dv";
constexpr std::string_view kRunSuffix = ".run";
// A name that no record can pin: the file is not finished.
constexpr std::string_view kUnfinished = ".tmp";

constexpr std::string_view kIndexSuffix = ".adj";
constexpr std::string_view kSecondarySuffix = ".idx";

// The name without its ending; nullopt if it has another one.
std::optional<std::string_view> without(std::string_view name, std::string_view suffix) {
  if (!name.ends_with(suffix)) return std::nullopt;
  return name.substr(0, name.size() - suffix.size());
}

std::string object_name(const Ulid& operation, std::size_t ordinal, std::string_view suffix) {
  return fmt::format("{}-{}{}", operation.to_string(), ordinal, suffix);
}

// Spread by hash: the ULIDs of one time begin alike.
std::string shard_of(std::string_view object) {
  return fmt::format("{:02x}", base::xxh3_128(object).low & 0xFF);
}

Error wrong_file(std::string_view path, std::string_view what) {
  return Error(ErrorCode::corrupt, fmt::format("a fragment is {}", what))
      .with("file", std::string(path));
}

Error in_file(const Error& error, std::string_view path) {
  return error.with("file", std::string(path));
}

Status check_digest(std::string_view bytes, const base::Digest& expected, std::string_view path) {
  const base::Digest digest = base::sha256(bytes);
  if (digest == expected) return Unit{};
  return wrong_file(path, "not what was written")
      .with("expected", base::hex_of(expected))
      .with("actual", base::hex_of(digest));
}

}  // namespace

std::string object_path(std::string_view object) {
  return fmt::format("{}/{}/{}", object.ends_with(kDeletesSuffix) ? "deletes" : "fragments",
                     shard_of(object), object);
}

FragmentStore::FragmentStore(env::FileSystem& files, std::string directory)
    : files_(files),
      directory_(std::move(directory)),
      fragments_(env::join(directory_, "fragments")),
      indexes_(env::join(directory_, "index")),
      deletes_(env::join(directory_, "deletes")),
      runs_(env::join(directory_, "runs")),
      secondary_(open_secondary()),
      chunks_(open_chunks()) {}

std::string FragmentStore::path_of(std::string_view object) const {
  return env::join(env::join(fragments_, shard_of(object)), object);
}

std::string FragmentStore::deletes_path_of(std::string_view object) const {
  return env::join(env::join(deletes_, shard_of(object)), object);
}

// In the folder of the same two digits.
std::string FragmentStore::index_path_of(std::string_view object) const {
  const std::string_view base = object.substr(0, object.size() - kSuffix.size());
  return env::join(env::join(indexes_, shard_of(object)),
                   std::string(base) + std::string(kIndexSuffix));
}

Result<std::shared_ptr<const env::MappedFile>> FragmentStore::map(const table::Pin& pin,
                                                                  Extent extent) const {
  // What a record names is a name, never a path to somewhere else.
  if (pin.object.find('/') != std::string::npos || !pin.object.ends_with(kSuffix)) {
    return wrong_file(pin.object, "named as none is");
  }
  const std::string path = path_of(pin.object);
  env::CachingFileSystem* const cache = env::cache_of(files_);
  const env::ExpectedFile expected{path, pin.size_bytes, pin.digest};
  auto mapped = cache != nullptr && extent == Extent::kWhole
                    ? cache->map_expected(expected)
                    : env::map_partly(files_, path, &expected);
  if (!mapped) {
    const ErrorCode code = mapped.error().code();
    if (code == ErrorCode::not_found) return wrong_file(path, "missing");
    if (code == ErrorCode::bad_request) return wrong_file(path, "no file");
    return mapped.error();
  }
  if ((*mapped)->bytes().size() != pin.size_bytes) {
    return wrong_file(path, "of another size than its pin says")
        .with("expected", pin.size_bytes)
        .with("actual", (*mapped)->bytes().size());
  }
  return mapped;
}

Result<std::shared_ptr<const table::Fragment>> FragmentStore::fragment(
    const table::Pin& pin, const std::shared_ptr<const schema::RecordType>& type,
    bool is_edge) const {
  {
    const env::Lock lock(mutex_);
    if (auto found = find_open(pin.object, type->layout())) return found;
  }
  BRAID_ASSIGN(auto fragment, uncached_fragment(pin, type, is_edge));
  const env::Lock lock(mutex_);
  if (auto found = find_open(pin.object, type->layout())) return found;
  close_idle(pin.object);
  return open_.emplace(pin.object, std::move(fragment))->second;
}

Result<std::shared_ptr<const table::Fragment>> FragmentStore::uncached_fragment(
    const table::Pin& pin, const std::shared_ptr<const schema::RecordType>& type,
    bool is_edge) const {
  const std::string path = path_of(pin.object);
  BRAID_ASSIGN(auto mapped, map(pin, Extent::kRanges));
  if (const auto partial = env::partial_of(mapped)) {
    if (const Status loaded = table::load_footer(*partial, type->properties.size()); loaded) {
      auto fragment =
          table::Fragment::open(mapped->bytes(), mapped, type, is_edge, path, blobs(), partial);
      if (fragment && (*fragment)->rows() == pin.summary.rows) return fragment;
    } else if (loaded.error().code() != ErrorCode::corrupt) {
      return loaded.error();
    }
    // It is a plain fragment, or the range is damaged. The whole file is compared with its digest.
    BRAID_ASSIGN(mapped, map(pin));
  }
  auto fragment = table::Fragment::open(mapped->bytes(), mapped, type, is_edge, path, blobs());
  if (!fragment) return in_file(fragment.error(), path);
  if ((*fragment)->rows() != pin.summary.rows) {
    return wrong_file(path, "of another number of rows than its pin says");
  }
  return fragment;
}

std::shared_ptr<const table::Fragment> FragmentStore::find_open(const std::string& object,
                                                                std::uint64_t layout) const {
  idle_.erase(object);
  for (auto [open, end] = open_.equal_range(object); open != end; ++open) {
    if (open->second->layout() != layout) continue;
    if (!open->second->is_damaged()) return open->second;
    open_.erase(open);
    break;
  }
  return nullptr;
}

Status FragmentStore::check_there(const table::PinnedFragment& pinned) const {
  const auto check = [&](const std::string& path, std::uint64_t size_bytes) -> Status {
    const auto found = files_.stat(path);
    if (!found && found.error().code() == ErrorCode::not_found) return wrong_file(path, "missing");
    if (!found) return found.error();
    if (!found->is_directory && found->size_bytes == size_bytes) return Unit{};
    return wrong_file(path, "of another size than its pin says").with("expected", size_bytes);
  };
  BRAID_TRY(check(path_of(pinned.pin->object), pinned.pin->size_bytes));
  if (pinned.deletes == nullptr) return Unit{};
  return check(deletes_path_of(pinned.deletes->object), pinned.deletes->size_bytes);
}

Result<std::string> FragmentStore::read_deletes(const table::DeletesPin& pin) const {
  if (pin.object.find('/') != std::string::npos || !pin.object.ends_with(kDeletesSuffix)) {
    return wrong_file(pin.object, "named as none is");
  }
  const std::string path = deletes_path_of(pin.object);
  if (env::CachingFileSystem* const cache = env::cache_of(files_)) {
    const auto copy = cache->map_expected({path, pin.size_bytes, pin.digest});
    if (!copy && copy.error().code() != ErrorCode::not_found) return copy.error();
  }
  auto bytes = env::read_file(files_, path, pin.size_bytes);
  if (!bytes) {
    const ErrorCode code = bytes.error().code();
    if (code == ErrorCode::not_found) return wrong_file(path, "missing");
    if (code == ErrorCode::bad_request) return wrong_file(path, "no file");
    if (code != ErrorCode::resource_limit) return std::move(bytes).error();
  }
  if (!bytes || bytes->size() != pin.size_bytes) {
    return wrong_file(path, "of another size than its pin says").with("expected", pin.size_bytes);
  }
  BRAID_TRY(check_digest(*bytes, pin.digest, path));
  return bytes;
}

Result<std::shared_ptr<const table::DeletionVector>> FragmentStore::deletes(
    const table::PinnedFragment& pinned) const {
  BRAID_ASSERT(pinned.deletes != nullptr);
  const table::DeletesPin& pin = *pinned.deletes;
  {
    const env::Lock lock(mutex_);
    const auto found = open_deletes_.find(pin.object);
    if (found != open_deletes_.end()) return found->second;
  }
  BRAID_ASSIGN(const std::string bytes, read_deletes(pin));
  auto deletes = table::DeletionVector::decode(bytes, pinned.pin->summary.rows);
  if (!deletes) return in_file(deletes.error(), deletes_path_of(pin.object));
  if ((*deletes)->count() != pin.rows) {
    return wrong_file(deletes_path_of(pin.object), "of another number of rows than its pin says");
  }
  const env::Lock lock(mutex_);
  return open_deletes_.emplace(pin.object, *std::move(deletes)).first->second;
}

// A directory that is there may be so in the cache only, of an attempt that failed: its name is
// durable once this process has synced it (env E1).
Status FragmentStore::make_directory(const std::string& path) {
  {
    const env::Lock lock(mutex_);
    if (durable_directories_.contains(path)) return Unit{};
  }
  BRAID_TRY(env::ensure_directory(files_, path));
  BRAID_TRY(files_.sync_directory(env::parent_of(path)));
  const env::Lock lock(mutex_);
  durable_directories_.insert(path);
  return Unit{};
}

Status FragmentStore::make_folders(const std::string& root, const std::string& path) {
  BRAID_TRY(env::refuse_link(files_, directory_));
  BRAID_TRY(env::refuse_link(files_, root));
  BRAID_TRY(make_directory(directory_));
  BRAID_TRY(make_directory(root));
  return make_directory(env::parent_of(path));
}

Status FragmentStore::put_index(const std::string& path, std::string_view bytes) {
  const std::string unfinished = path + std::string(kUnfinished);
  BRAID_TRY(make_folders(indexes_, path));
  Status written = Unit{};
  {
    BRAID_ASSIGN(const auto file, files_.open(unfinished, env::OpenMode::kCreateNew));
    written = file->write_at(0, bytes);
    if (written) written = file->sync();
  }
  if (written) written = files_.rename(unfinished, path);  // G5
  if (!written) static_cast<void>(files_.remove(unfinished).ok());
  return written;
}

Status FragmentStore::replace_index(const std::string& path, std::string_view bytes) {
  if (put_index(path, bytes)) return Unit{};
  // The folder may have been deleted since this process created it, or a crash may have left an
  // unfinished file.
  BRAID_TRY(make_folders(indexes_, path));
  BRAID_TRY(env::ensure_directory(files_, indexes_));
  BRAID_TRY(env::ensure_directory(files_, env::parent_of(path)));
  static_cast<void>(files_.remove(path + std::string(kUnfinished)).ok());
  return put_index(path, bytes);
}

Result<arrow::Buffer> FragmentStore::map_derived(const std::string& path) const {
  const auto mapped = env::map_partly(files_, path);
  if (mapped) return arrow::Buffer((*mapped)->bytes(), *mapped, env::partial_of(*mapped).get());
  if (env::calls_for_rebuild(mapped.error())) return arrow::Buffer();
  return mapped.error();
}

Result<std::unique_ptr<FragmentFile>> FragmentStore::begin(
    const Ulid& operation, std::size_t ordinal, std::shared_ptr<const schema::RecordType> type,
    bool is_edge, const table::FragmentOptions& options) {
  auto file = std::make_unique<FragmentFile>(FragmentFile::Token{}, *this,
                                             object_name(operation, ordinal, kSuffix),
                                             std::move(type), is_edge);
  BRAID_TRY(file->open(options));
  return file;
}

Result<table::DeletesPin> FragmentStore::put_deletes(const Ulid& operation, std::size_t ordinal,
                                                     const table::DeletionVector& deletes) {
  const std::string bytes = deletes.encode();
  table::DeletesPin pin{object_name(operation, ordinal, kDeletesSuffix), bytes.size(),
                        base::sha256(bytes), deletes.count()};
  const std::string path = deletes_path_of(pin.object);
  const std::string unfinished = path + std::string(kUnfinished);
  BRAID_TRY(make_folders(deletes_, path));
  {
    BRAID_ASSIGN(const auto file, files_.open(unfinished, env::OpenMode::kCreateNew));
    BRAID_TRY(file->write_at(0, bytes));
    BRAID_TRY(file->sync());
  }
  BRAID_TRY(files_.rename(unfinished, path));
  BRAID_TRY(files_.sync_directory(env::parent_of(path)));  // G3
  return pin;
}

RunFile::~RunFile() {
  file_.reset();
  detach();
}

void RunFile::detach() {
  if (operation_ && !path_.empty()) static_cast<void>(store_.files_.remove(path_).ok());
  operation_.reset();
}

Result<std::uint64_t> RunFile::append(std::string_view bytes) {
  if (file_ == nullptr) {
    const std::string object = object_name(operation_->id(), 0, kRunSuffix);
    const std::string path = env::join(env::join(store_.runs_, shard_of(object)), object);
    BRAID_TRY(store_.make_folders(store_.runs_, path));
    BRAID_ASSIGN(file_, store_.files_.open(path, env::OpenMode::kCreateNew));
    path_ = path;
  }
  BRAID_TRY(file_->write_at(size_bytes_, bytes));
  return std::exchange(size_bytes_, size_bytes_ + bytes.size());
}

Result<std::string> RunFile::read(std::uint64_t offset, std::size_t size) const {
  std::string bytes(size, '\0');
  BRAID_ASSIGN(const std::size_t read, file_->read_at(offset, bytes.data(), size));
  if (read == size) return bytes;
  return wrong_file(path_, "cut short");
}

FragmentStore::Operation::Operation(FragmentStore& store, const Ulid& id) : store_(store), id_(id) {
  const env::Lock lock(store_.mutex_);
  store_.under_way_.insert(id_.to_string());
}

FragmentStore::Operation::~Operation() {
  if (kept_) return;
  const env::Lock lock(store_.mutex_);
  store_.under_way_.erase(id_.to_string());
  store_.chunked_bytes_.erase(id_.to_string());
}

std::size_t FragmentStore::open_count() const {
  const env::Lock lock(mutex_);
  return open_.size() + open_indexes_.size() + open_packed_.size() + open_deletes_.size();
}

template <class IsDead>
void FragmentStore::close_files(const IsDead& is_dead) {
  secondary_->close(is_dead);
  const env::Lock lock(mutex_);
  const auto is_closed = [&](const auto& entry) { return is_dead(entry.first); };
  std::erase_if(open_, is_closed);
  std::erase_if(open_indexes_, is_closed);
  std::erase_if(open_packed_, is_closed);
  std::erase_if(open_deletes_, is_closed);
  std::erase_if(whole_, [&](const std::string& name) { return is_dead(name); });
}

// A file that stays is removed when the graph is opened next. Whoever reads a fragment keeps it.
void FragmentStore::discard(const Ulid& operation) {
  const std::string prefix = operation.to_string() + '-';
  close_files([&](std::string_view name) { return name.starts_with(prefix); });
  const auto files = find_files();
  if (!files) return;
  const auto is_its = [&](const FoundFile& file) { return file.object.starts_with(prefix); };
  static_cast<void>(remove_files(*files, is_its).ok());
}

bool FragmentStore::has_files(const Ulid& operation) {
  const auto files = find_files();
  return !files || std::any_of(files->begin(), files->end(), [&](const FoundFile& file) {
    return file.object.starts_with(operation.to_string() + '-');
  });
}

namespace {

// The fragment or deletion vector that a file is, or belongs to; "": no file of ours.
std::string object_of(std::string_view name) {
  if (const auto finished = without(name, kUnfinished)) name = *finished;
  if (const auto base = without(name, kIndexSuffix))
    return std::string(*base) + std::string(kSuffix);
  for (const std::string_view suffix : {kSecondarySuffix, kTopologySuffix}) {
    if (const auto base = without(name, suffix); base && base->rfind('.') != std::string_view::npos)
      return std::string(base->substr(0, base->rfind('.'))) + std::string(kSuffix);
  }
  const bool is_ours =
      name.ends_with(kSuffix) || name.ends_with(kDeletesSuffix) || name.ends_with(kRunSuffix);
  return is_ours ? std::string(name) : std::string();
}

FragmentStore::ObjectNames objects_named_by(const table::Layers& layers) {
  FragmentStore::ObjectNames named;
  for (const table::PinnedFragment& fragment : layers.all()) {
    named.insert(fragment.pin->object);
    if (fragment.deletes != nullptr) named.insert(fragment.deletes->object);
  }
  return named;
}

}  // namespace

Result<std::vector<FragmentStore::FoundFile>> FragmentStore::find_files() {
  BRAID_TRY(env::refuse_link(files_, directory_));
  std::vector<FoundFile> out;
  for (const std::string* root : {&fragments_, &indexes_, &deletes_, &runs_}) {
    BRAID_TRY(env::refuse_link(files_, *root));
    BRAID_TRY(find_files_in(*root, out));
  }
  return out;
}

Status FragmentStore::find_files_in(const std::string& root, std::vector<FoundFile>& out,
                                    bool follows_links) {
  const auto shards = files_.list(root);
  if (!shards) {
    if (shards.error().code() == ErrorCode::not_found) return Unit{};
    return shards.error();
  }
  for (const std::string& shard : *shards) {
    const std::string directory = env::join(root, shard);
    // What a link leads to is not ours to delete.
    BRAID_ASSIGN(const bool is_link, files_.is_link(directory));
    if (is_link && !follows_links) continue;
    BRAID_ASSIGN(const auto info, files_.stat(directory));
    if (!info.is_directory) continue;
    BRAID_ASSIGN(const auto names, files_.list(directory));
    for (const std::string& name : names) {
      std::string object = object_of(name);
      if (object.empty()) continue;  // G4
      out.push_back({env::join(directory, name), std::move(object), &root == &fragments_,
                     name.ends_with(kUnfinished)});
    }
  }
  return Unit{};
}

template <class IsDead>
Result<FragmentStore::Swept> FragmentStore::remove_files(const std::vector<FoundFile>& files,
                                                         const IsDead& is_dead) {
  Swept swept;
  if (env::CachingFileSystem* const cache = env::cache_of(files_)) {
    std::vector<std::string> paths;
    for (const FoundFile& file : files) {
      if (!is_dead(file)) continue;
      paths.push_back(file.path);
      swept.fragments += file.is_fragment ? 1 : 0;
    }
    BRAID_ASSIGN(const env::RemovedFiles removed, cache->remove_all(paths));
    return Swept{swept.fragments, removed.count, removed.bytes};
  }
  Status first_failure = Unit{};
  for (const FoundFile& file : files) {
    if (!is_dead(file)) continue;
    const auto info = files_.stat(file.path);
    if (info && info->is_directory) continue;  // none of ours, whatever its name
    Status removed = files_.remove(file.path);
    if (!removed) {
      const bool is_gone = removed.error().code() == ErrorCode::not_found;  // by its operation
      if (!is_gone && first_failure) first_failure = std::move(removed);
      continue;
    }
    swept.fragments += file.is_fragment ? 1 : 0;
    swept.files += 1;
    swept.bytes += info ? info->size_bytes : 0;
  }
  BRAID_TRY(std::move(first_failure));
  return swept;
}

Result<FragmentStore::Swept> FragmentStore::sweep(
    const LiveLayers& live, const std::function<Status(ObjectNames&)>& spare) {
  // In this order: whoever wrote a file that was found is still under way when that is looked at,
  // or has published it, or never will.
  BRAID_ASSIGN(const std::vector<FoundFile> files, find_files());
  std::set<std::string, std::less<>> under_way;
  {
    const env::Lock lock(mutex_);
    under_way = under_way_;
  }
  BRAID_ASSIGN(const auto live_layers, live());
  ObjectNames named;
  for (const auto& layers : live_layers) named.merge(objects_named_by(*layers));
  std::set<std::string, std::less<>> dead;
  const auto is_dead = [&](const FoundFile& file) {  // G4
    if (under_way.contains(file.object.substr(0, file.object.find('-')))) return false;
    return file.is_unfinished || !named.contains(file.object);
  };
  for (const FoundFile& file : files) {
    if (is_dead(file) && !file.is_unfinished) dead.insert(file.object);
  }
  close_files([&](std::string_view name) { return dead.contains(name); });
  if (spare) BRAID_TRY(spare(dead));
  return remove_files(files, [&](const FoundFile& file) {
    return is_dead(file) && (file.is_unfinished || dead.contains(file.object));
  });
}

void FragmentStore::close_unnamed(const table::Layers& layers) {
  const ObjectNames named = objects_named_by(layers);
  close_files([&](std::string_view name) { return !named.contains(name); });
}

Status FragmentStore::check_own_bytes(const table::Pin& pin) const {
  BRAID_ASSIGN(const auto mapped, map(pin));
  return check_digest(mapped->bytes(), pin.digest, path_of(pin.object));
}

Status FragmentStore::check_whole(const table::Pin& pin) const {
  {
    const env::Lock lock(mutex_);
    if (whole_.contains(pin.object)) return Unit{};
  }
  BRAID_ASSIGN(const auto mapped, map(pin));
  Status whole = check_digest(mapped->bytes(), pin.digest, path_of(pin.object));
  if (whole) whole = check_chunks(mapped);
  const env::Lock lock(mutex_);
  if (whole) {
    whole_.insert(pin.object);
  } else {
    open_.erase(pin.object);  // a good copy that takes its name must not vouch for these bytes
  }
  return whole;
}

Status FragmentStore::verify(const table::Pin& pin,
                             const std::shared_ptr<const schema::RecordType>& type,
                             bool is_edge) const {
  BRAID_ASSIGN(const auto mapped, map(pin));
  const std::string path = path_of(pin.object);
  if (Status whole = check_digest(mapped->bytes(), pin.digest, path); !whole) {
    const env::Lock lock(mutex_);
    open_.erase(pin.object);
    whole_.erase(pin.object);
    return whole;
  }
  BRAID_ASSIGN(const auto opened, uncached_fragment(pin, type, is_edge));
  const Status checked = opened->check();
  return checked ? check_chunks(mapped) : Status(in_file(checked.error(), path));
}

Status FragmentStore::verify_deletes(const table::PinnedFragment& pinned) const {
  const table::DeletesPin& pin = *pinned.deletes;
  BRAID_TRY(read_deletes(pin));
  BRAID_TRY(deletes(pinned));
  return Unit{};
}

}  // namespace braid::fragments
