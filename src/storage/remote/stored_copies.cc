// SPDX-License-Identifier: Apache-2.0
// Checks the copies of files in the back end, and repairs the back end and the cache from each
// other.
#include <atomic>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/env/crew.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/util/references.h"
#include "storage/remote/shared_files.h"

namespace braid::shared {
namespace {

constexpr std::size_t kCheckThreads = 8;
constexpr std::uint64_t kCheckedBytesMax = std::uint64_t{1} << 30;

/// What earlier checks have seen of the stored objects, as a list of hashes
/// (docs/formats/stores.md). Damage to this list never lets a replacement go unchecked.
class CheckedObjects {
 public:
  CheckedObjects(env::FileSystem& files, std::string path,
                 const std::map<std::string, store::ObjectInfo>& inventory)
      : files_(files), path_(std::move(path)) {
    const auto bytes = env::read_file(files_, path_, kCheckedBytesMax);
    for (base::ByteReader in(bytes ? std::string_view(*bytes) : ""); in.remaining() >= 8;)
      earlier_.insert(in.u64());
    for (const auto& [name, listed] : inventory) {
      Object& object = objects_[name];
      object.size_bytes = listed.size_bytes;
      object.key = base::xxh3_128(listed.key).low;
      object.version =
          base::xxh3_128(fmt::format("{} {}", listed.key, listed.fingerprint), listed.size_bytes);
      object.has_fingerprint = !listed.fingerprint.empty();
      object.is_intact = object.has_fingerprint && earlier_.contains(object.version.low);
      object.is_suspect = earlier_.contains(object.key) && !earlier_.contains(object.version.high);
    }
  }

  bool needs_read(const std::string& name, std::uint64_t size_bytes, env::Recheck recheck) const {
    const auto found = objects_.find(name);
    if (recheck == env::Recheck::kAlways || found == objects_.end()) return true;
    const Object& object = found->second;
    if (recheck == env::Recheck::kIfChanged) return !object.is_intact;
    return object.is_suspect || object.size_bytes != size_bytes;
  }
  void set_intact(const std::string& name, bool is_intact) {
    const auto found = objects_.find(name);
    if (found == objects_.end()) return;
    found->second.is_intact = is_intact && found->second.has_fingerprint;
    found->second.is_suspect = !is_intact;
  }
  void save() const {
    std::set<std::uint64_t> hashes;
    for (const auto& [name, object] : objects_) {
      hashes.insert(object.key);
      if (!object.is_suspect) hashes.insert(object.version.high);
      if (object.is_intact) hashes.insert(object.version.low);
    }
    if (hashes == earlier_) return;
    base::ByteWriter out;
    for (const std::uint64_t hash : hashes) out.u64(hash);
    if (!env::replace_file(files_, path_, out.view())) std::ignore = files_.remove(path_);
  }

 private:
  struct Object {
    std::uint64_t size_bytes = 0;
    /// A hash of its key.
    std::uint64_t key = 0;
    /// A hash of its key, size and fingerprint.
    base::Hash128 version;
    bool has_fingerprint = false;
    bool is_intact = false;
    /// It was damaged when it was read, or has changed since it was listed.
    bool is_suspect = false;
  };

  env::FileSystem& files_;
  const std::string path_;
  std::set<std::uint64_t> earlier_;
  std::map<std::string, Object> objects_;
};

Error with_remedy(const Error& loss, bool is_cached) {
  return loss.with(
      "remedy",
      is_cached
          ? "this machine's cache has an intact copy; run \"<@repair>\" here to upload it"_refs
          : "run \"<@repair>\" on a machine whose cache has the file, or restore it from a "
            "backup"_refs);
}

}  // namespace

Status SharedFiles::read_stored(const env::ExpectedFile& file, bool fills_cache) {
  const auto name = name_of(file.path);
  if (!name) return Error(ErrorCode::internal, "not a shared file").with("file", file.path);
  const auto stored = [&] {
    const bool has_room = !copies_.is_over_limit() || local_.stat(file.path);
    if (!fills_cache || !has_room || is_usable(*name, &file))
      return download(*name, &file, nullptr);
    const env::Lock lock(mutex_of(*name));
    if (!is_usable(*name, &file)) {
      auto fetched = fetch(*name, &file);
      if (fetched || fetched.error().code() != ErrorCode::no_space) return fetched;
    }
    return download(*name, &file, nullptr);
  }();
  if (stored && stored->sum.is_verified) {
    for (const std::string& root : cache_roots()) mark_last_copy(local_, root, *name, false);
    return Unit{};
  }
  const ErrorCode code = stored ? ErrorCode::corrupt : stored.error().code();
  if (code != ErrorCode::corrupt && code != ErrorCode::not_found) return stored.error();
  return Error(ErrorCode::corrupt, fmt::format("{} is {} in the back end", *name,
                                               code == ErrorCode::corrupt ? "damaged" : "missing"))
      .with("file", file.path);
}

std::vector<std::string> SharedFiles::cache_roots() {
  const std::string parent = env::parent_of(root_.substr(0, root_.size() - 1));
  std::vector<std::string> roots{root_};
  const auto numbers = local_.list(parent);
  for (const std::string& number : numbers ? *numbers : std::vector<std::string>()) {
    if (std::string root = env::join(parent, number) + '/'; root != root_)
      roots.push_back(std::move(root));
  }
  return roots;
}

std::shared_ptr<const env::MappedFile> SharedFiles::keep_cached_copy(
    const env::ExpectedFile& file) {
  const std::string name = file.path.substr(root_.size());
  for (const std::string& root : cache_roots()) {
    const auto copy = local_.map(root + name);
    if (!copy || base::sha256((*copy)->bytes()) != file.digest) continue;
    mark_last_copy(local_, root, name, true);
    return *copy;
  }
  return nullptr;
}

Result<std::vector<env::DamagedFile>> SharedFiles::check_stored(
    std::span<const env::ExpectedFile> files, env::Recheck recheck) {
  const bool reads_all = recheck == env::Recheck::kAlways;
  // Listed first: a file that changes during the check then differs from what is noted.
  std::optional<CheckedObjects> checked;
  if (files.size() > (reads_all ? 1U : 0U)) {
    BRAID_ASSIGN(const auto inventory, remote_.inventory());
    checked.emplace(local_, root_ + std::string(kCheckedName), inventory);
  }
  std::vector<const env::ExpectedFile*> unknown;
  for (const env::ExpectedFile& file : files) {
    const std::string name = name_of(file.path).value_or("");
    if (!checked || checked->needs_read(name, file.size_bytes, recheck) ||
        copies_.is_last_copy(name))
      unknown.push_back(&file);
  }
  std::vector<std::optional<Status>> outcomes(unknown.size());
  std::atomic<bool> has_failed = false;
  env::Crew(workers_, kCheckThreads).run(unknown.size(), [&](std::size_t i) {
    if (has_failed) return;
    Status whole = read_stored(*unknown[i], reads_all);
    if (!whole && whole.error().code() == ErrorCode::corrupt) {
      whole = with_remedy(whole.error(), keep_cached_copy(*unknown[i]) != nullptr);
    } else if (!whole) {
      has_failed = true;
    }
    outcomes[i] = std::move(whole);
  });
  std::vector<env::DamagedFile> damaged;
  Status failure = Unit{};
  for (std::size_t i = 0; i < unknown.size(); ++i) {
    const std::optional<Status>& whole = outcomes[i];
    if (!whole) continue;
    if (checked) checked->set_intact(name_of(unknown[i]->path).value_or(""), whole->ok());
    if (whole->ok()) continue;
    if (whole->error().code() != ErrorCode::corrupt) failure = *whole;
    damaged.push_back({*unknown[i], whole->error()});
  }
  if (checked) checked->save();
  BRAID_TRY(failure);
  return damaged;
}

Status SharedFiles::repair(const env::ExpectedFile& file) {
  Status whole = read_stored(file, true);
  if (whole || whole.error().code() != ErrorCode::corrupt) return whole;
  const auto copy = keep_cached_copy(file);
  if (copy == nullptr || !is_writer_) return with_remedy(whole.error(), copy != nullptr);
  BRAID_TRY(log_.check_lease());
  BRAID_TRY(remote_.put(file.path.substr(root_.size()), copy->bytes()));
  return read_stored(file, true);
}

}  // namespace braid::shared
