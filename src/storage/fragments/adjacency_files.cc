// SPDX-License-Identifier: Apache-2.0
// Adjacency files: `objects/index/<2 hex>/<operation>-<ordinal>.adj`.
#include <utility>

#include "base/util/assert.h"
#include "storage/fragments/fragment_store.h"
#include "storage/index/adjacency_builder.h"
#include "storage/index/packed_adjacency.h"

namespace braid::fragments {
namespace {

namespace arrow = columnar::arrow;

constexpr const char* kIndexRemedy = "delete this file: it is made from the rows when needed";

Result<arrow::Buffer> adjacency_bytes(const table::Fragment& rows, const table::Pin& pin) {
  return rows.is_packed() ? index::PackedAdjacency::build(rows, pin.digest)
                          : index::build_adjacency(rows, pin);
}

}  // namespace

Result<std::shared_ptr<const index::Adjacency>> FragmentStore::open_index(
    const table::Pin& pin) const {
  const auto mapped = files_.map(index_path_of(pin.object));
  if (!mapped) {
    if (mapped.error().code() != ErrorCode::not_found) return mapped.error();
    return std::shared_ptr<const index::Adjacency>();
  }
  return index::Adjacency::open(arrow::Buffer((*mapped)->bytes(), *mapped), pin);
}

Result<std::shared_ptr<const table::FragmentEdges>> FragmentStore::edges(
    const table::Pin& pin, const std::shared_ptr<const schema::RecordType>& type) const {
  {
    const env::Lock lock(mutex_);
    const auto found = open_indexes_.find(pin.object);
    if (found != open_indexes_.end()) {
      return std::shared_ptr<const table::FragmentEdges>(found->second);
    }
    const auto packed = open_packed_.find(pin.object);
    if (packed != open_packed_.end() && !packed->second->fragment().is_damaged())
      return std::shared_ptr<const table::FragmentEdges>(packed->second);
  }
  BRAID_ASSIGN(const auto rows, fragment(pin, type, true));
  if (rows->is_packed()) {
    BRAID_ASSIGN(const arrow::Buffer file, map_derived(index_path_of(pin.object)));
    BRAID_TRY(index::PackedAdjacency::load_directory(*rows, file));
    const auto packed = std::make_shared<const index::PackedAdjacency>(rows, pin.digest, file);
    const env::Lock lock(mutex_);
    open_packed_[pin.object] = packed;
    return std::shared_ptr<const table::FragmentEdges>(packed);
  }
  auto index = open_index(pin);
  // G5: whatever is wrong with it. All of it is read, once, so that no damage gives other edges.
  if (!index || *index == nullptr || !(*index)->check()) {
    auto built = index::build_adjacency(*rows, pin);
    if (!built) return built.error().with("file", path_of(pin.object));
    index = index::Adjacency::open(*std::move(built), pin);
    BRAID_ASSERT(index.ok());
  }
  const env::Lock lock(mutex_);
  return std::shared_ptr<const table::FragmentEdges>(
      open_indexes_.emplace(pin.object, *std::move(index)).first->second);
}

Status FragmentStore::ensure_adjacency(const table::Pin& pin,
                                       const std::shared_ptr<const schema::RecordType>& type) {
  const std::string path = index_path_of(pin.object);
  if (files_.stat(path)) {
    BRAID_ASSIGN(const auto rows, fragment(pin, type, true));
    if (rows->is_packed()) {
      const auto file = files_.map(path);
      if (file &&
          index::PackedAdjacency(rows, pin.digest, {(*file)->bytes(), *file}).is_file_intact())
        return Unit{};
    } else if (const auto stored = open_index(pin);
               stored && *stored != nullptr && (*stored)->check()) {
      return Unit{};
    }
  }
  static_cast<void>(files_.remove(path + ".tmp").ok());  // left by an interrupted attempt
  return write_index(pin, type);
}

Status FragmentStore::write_index(const table::Pin& pin,
                                  const std::shared_ptr<const schema::RecordType>& type) {
  BRAID_ASSIGN(const auto mapped, map(pin));
  BRAID_ASSIGN(const auto rows, table::Fragment::open(mapped->bytes(), mapped, type, true));
  BRAID_ASSIGN(const arrow::Buffer bytes, adjacency_bytes(*rows, pin));
  return put_index(index_path_of(pin.object), bytes.bytes());
}

Status FragmentStore::verify_index(const table::Pin& pin,
                                   const std::shared_ptr<const schema::RecordType>& type) const {
  const std::string path = index_path_of(pin.object);
  const auto finding = [&](const Error& error) {
    return error.with("file", path).with("remedy", kIndexRemedy);
  };
  const auto file = files_.map(path);
  if (!file && file.error().code() == ErrorCode::not_found) return verify_topologies(pin);
  if (!file) return finding(file.error());
  BRAID_ASSIGN(const auto rows, uncached_fragment(pin, type, true));
  bool matches = false;
  if (rows->is_packed()) {
    const index::PackedAdjacency stored(rows, pin.digest, {(*file)->bytes(), *file});
    BRAID_ASSIGN(matches, stored.matches_rows());
  } else {
    const auto index = index::Adjacency::open({(*file)->bytes(), *file}, pin);
    if (!index) return finding(index.error());
    if (const Status whole = (*index)->check(); !whole) return finding(whole.error());
    BRAID_ASSIGN(const arrow::Buffer built, adjacency_bytes(*rows, pin));
    matches = (*file)->bytes() == built.bytes();
  }
  if (matches) return verify_topologies(pin);
  return finding(Error(ErrorCode::corrupt, "an adjacency index is not that of its fragment"));
}

}  // namespace braid::fragments
