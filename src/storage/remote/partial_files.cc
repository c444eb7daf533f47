// SPDX-License-Identifier: Apache-2.0
// Opens the files of a shared graph for reads in ranges.
#include <optional>
#include <tuple>
#include <utility>

#include "base/env/read_together.h"
#include "base/util/hash.h"
#include "storage/remote/cache_directory.h"
#include "storage/remote/shared_files.h"

namespace braid::shared {
namespace {

/// A file up to this size takes one request, whereas its ranges would take several.
constexpr std::uint64_t kWholeDownloadBytesMax = 131'072;

Error graph_is_closed() { return {ErrorCode::cancelled, "the graph was closed during a read"}; }

}  // namespace

Result<store::ObjectRange> SharedFiles::download_range(const std::string& name,
                                                       std::uint64_t offset, std::uint64_t size) {
  BRAID_ASSIGN(std::optional<store::ObjectRange> range, remote_.get_range(name, offset, size));
  if (!range) return Error(ErrorCode::not_found, "the back end has no file " + name);
  if (range->bytes.size() > size) ignores_ranges_ = true;
  return *std::move(range);
}

PartialCopy::Origin SharedFiles::origin_of(const std::string& name,
                                           const env::ExpectedFile* expected) {
  const std::weak_ptr<SharedFiles> weak = self_;
  const std::string part = name + std::string(kPartialSuffix);
  PartialCopy::Origin origin;
  origin.download = [weak, name](std::uint64_t offset,
                                 std::uint64_t size) -> Result<store::ObjectRange> {
    const auto self = weak.lock();
    if (self == nullptr) return graph_is_closed();
    auto range = self->download_range(name, offset, size);
    if (range) return range;
    const Error error = self->explained(name, range.error());
    if (error.code() != ErrorCode::not_found) return error;
    return Error(ErrorCode::corrupt, name + " is missing in the back end").with("file", name);
  };
  origin.verified = [weak, file = expected == nullptr ? std::nullopt : std::optional(*expected)]()
      -> Result<std::shared_ptr<const env::MappedFile>> {
    const auto self = weak.lock();
    if (self == nullptr) return graph_is_closed();
    if (!file) return std::shared_ptr<const env::MappedFile>();
    auto whole = self->map_expected(*file);
    if (!whole && whole.error().code() != ErrorCode::not_found) return whole;
    if (whole && base::sha256((*whole)->bytes()) == file->digest) return whole;
    return std::shared_ptr<const env::MappedFile>();
  };
  origin.note_growth = [weak, part](std::uint64_t loaded_bytes) {
    if (const auto self = weak.lock()) {
      self->copies_.note_growth(part, loaded_bytes);
      self->evict_partial_copies();
    }
  };
  origin.discard = [weak, part] {
    if (const auto self = weak.lock()) self->copies_.drop(part);
  };
  origin.with_room = [weak](const std::function<Status()>& write) {
    const auto self = weak.lock();
    return self == nullptr ? write() : self->with_room(write);
  };
  return origin;
}

Result<std::shared_ptr<PartialCopy>> SharedFiles::open_partial(const std::string& name,
                                                               const env::ExpectedFile* expected) {
  const std::string part = name + std::string(kPartialSuffix);
  std::optional<std::uint64_t> size_bytes;
  if (expected != nullptr) size_bytes = expected->size_bytes;
  const auto open = [&]() -> Result<std::shared_ptr<PartialCopy>> {
    if (!size_bytes) {
      const auto earlier = PartialCopy::sizes_of(local_, root_ + part);
      if (!earlier) return std::shared_ptr<PartialCopy>();
      size_bytes = earlier->object_bytes;
    }
    BRAID_TRY(create_directories(local_, env::parent_of(root_ + part)));
    auto opened =
        PartialCopy::open(local_, workers_, root_ + part, *size_bytes, origin_of(name, expected));
    if (!opened) std::ignore = local_.remove(root_ + part);  // no eviction would know of it
    return opened;
  };
  std::shared_ptr<PartialCopy> copy;
  const auto find_or_open = [&]() -> Status {
    BRAID_ASSIGN(copy, copies_.partial(part, open));
    return Unit{};
  };
  BRAID_TRY(with_room(find_or_open));
  if (copy != nullptr || size_bytes) return copy;
  // The reply to the first range tells the size.
  env::before_download(workers_);
  BRAID_ASSIGN(const store::ObjectRange head, download_range(name, 0, PartialCopy::kBlockBytes));
  if (head.object_bytes == 0) return copy;
  size_bytes = head.object_bytes;
  BRAID_TRY(with_room(find_or_open));
  if (copy != nullptr) BRAID_TRY(copy->add(head));
  return copy;
}

Result<std::shared_ptr<const env::MappedFile>> SharedFiles::map_partly(
    std::string_view path, const env::ExpectedFile* expected) {
  const auto name = name_of(path);
  const bool is_small = expected != nullptr && expected->size_bytes <= kWholeDownloadBytesMax;
  if (name && !is_small && !copies_.has(*name) &&
      (!ignores_ranges_ || copies_.has(*name + std::string(kPartialSuffix)))) {
    BRAID_ASSIGN(const std::shared_ptr<PartialCopy> copy, open_partial(*name, expected));
    if (copy != nullptr) {
      evict();
      return std::shared_ptr<const env::MappedFile>(copy);
    }
  }
  return expected != nullptr ? map_expected(*expected) : map(path);
}

}  // namespace braid::shared
