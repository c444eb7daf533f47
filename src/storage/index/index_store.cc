// SPDX-License-Identifier: Apache-2.0
#include "storage/index/index_store.h"

#include <algorithm>

#include "base/env/read_together.h"
#include "storage/index/shape_file.h"
#include "storage/schema/evolution.h"

namespace braid::index {
namespace {

// A handle that cannot save a missing file filters the rows for its first lookups, which is several
// times faster than sorting them all.
constexpr int kPartialBuildsMax = 4;
// Branches and past commits have other fragments.
constexpr std::size_t kVersionsOfTableMax = 16;
// Queries may name any number of labels.
constexpr std::size_t kTableFilesMax = 4096;

Result<IndexFile> build_any_index(const FragmentIndex& target, const KeyRange& range = {}) {
  return &target.definition == &shape_index() ? build_shape_index(target)
                                              : build_index(target, range);
}

}  // namespace

void IndexStore::set_writable(bool is_writable) {
  const env::Lock lock(build_mutex_);
  is_writable_ = is_writable;
}

bool IndexStore::is_writable() {
  const env::Lock lock(build_mutex_);
  return is_writable_;
}

Result<IndexFile> IndexStore::map(const table::Pin& pin, std::uint64_t index, bool is_whole) const {
  if (directory_ == nullptr) return Error(ErrorCode::not_found, "there are no index files");
  BRAID_ASSIGN(const auto mapped, directory_->map(pin, index, is_whole));
  const auto partial = env::partial_of(mapped);
  auto file = IndexFile::open(mapped->bytes(), mapped, {pin.digest, pin.summary.rows, index},
                              partial.get());
  if (file || partial == nullptr || !env::calls_for_rebuild(file.error())) return file;
  return map(pin, index, true);
}

IndexStore::Slot IndexStore::slot_of(const table::Pin& pin, std::uint64_t index) {
  const SlotName name(pin.object, index);
  const env::Lock lock(mutex_);
  return slots_[name];
}

IndexFile IndexStore::keep(const table::Pin& pin, std::uint64_t index, Slot slot) {
  const env::Lock lock(mutex_);
  Slot& kept = slots_[{pin.object, index}];
  kept = std::move(slot);
  return *kept.file;
}

Result<std::optional<IndexFile>> IndexStore::stored(const table::Pin& pin, std::uint64_t index) {
  if (Slot slot = slot_of(pin, index); slot.file) {
    if (slot.range != KeyRange()) slot.file.reset();
    return std::move(slot.file);
  }
  const auto mapped = map(pin, index, false);
  if (mapped) return std::optional(keep(pin, index, {*mapped}));
  if (env::calls_for_rebuild(mapped.error())) return std::optional<IndexFile>();
  return mapped.error();
}

Result<std::shared_ptr<const IndexStore::TableFiles>> IndexStore::stored(
    std::span<const table::PinnedFragment* const> fragments, std::uint64_t index,
    const std::string& label, const IsWanted& is_wanted) {
  const std::tuple key(fragments.front()->pin->table, index, label);
  {
    const env::Lock lock(mutex_);
    if (tables_.size() > kTableFilesMax) tables_.clear();
    for (const auto& known : tables_[key]) {
      if (std::ranges::equal(known->pins, fragments, {}, {}, &table::PinnedFragment::pin))
        return known;
    }
  }
  const auto opened = std::make_shared<TableFiles>();
  for (const table::PinnedFragment* const pinned : fragments) opened->pins.push_back(pinned->pin);
  opened->files.resize(fragments.size());
  BRAID_TRY(env::read_together(fragments.size(), [&](std::size_t i) -> Status {
    BRAID_ASSIGN(const bool is_kept, is_wanted(*fragments[i]));
    opened->files[i].fragment = is_kept ? i : SIZE_MAX;
    if (!is_kept) return Unit{};
    BRAID_ASSIGN(opened->files[i].file, stored(*opened->pins[i], index));
    return Unit{};
  }));
  std::erase_if(opened->files, [](const auto& each) { return each.fragment == SIZE_MAX; });
  const env::Lock lock(mutex_);
  auto& versions = tables_[key];
  versions.insert(versions.begin(), opened);
  if (versions.size() > kVersionsOfTableMax) versions.pop_back();
  return std::shared_ptr<const TableFiles>(opened);
}

Result<IndexFile> IndexStore::file(const FragmentIndex& target, const KeyRange& range) {
  const std::uint64_t index = target.definition.id;
  Slot slot = slot_of(target.pin, index);
  if (slot.file && slot.range.begin <= range.begin && range.end <= slot.range.end)
    return *std::move(slot.file);
  const auto mapped = map(target.pin, index, false);
  if (mapped) return keep(target.pin, index, {*mapped});
  if (!env::calls_for_rebuild(mapped.error())) return mapped.error();
  if (slot.partial_builds >= kPartialBuildsMax || is_writable()) return repair(target);  // I7
  BRAID_ASSIGN(const IndexFile partial, build_any_index(target, range));
  return keep(target.pin, index, {partial, range, slot.partial_builds + 1, true});
}

Result<IndexFile> IndexStore::repair(const FragmentIndex& target) {
  const std::uint64_t index = target.definition.id;
  const env::Lock lock(build_mutex_);
  const auto map_if_sound = [&] {
    auto mapped = map(target.pin, index);
    return mapped && mapped->check() ? std::optional(*std::move(mapped)) : std::nullopt;
  };
  if (const auto sound = map_if_sound()) return keep(target.pin, index, {sound});
  Slot slot = slot_of(target.pin, index);
  if (!slot.is_in_memory || slot.range != KeyRange()) {
    BRAID_ASSIGN(slot.file, build_any_index(target));
  }
  if (is_writable_ && directory_->write(target.pin, index, slot.file->bytes())) {
    if (const auto saved = map_if_sound()) return keep(target.pin, index, {saved});
  }
  return keep(target.pin, index, {.file = slot.file, .is_in_memory = true});
}

Status IndexStore::create(const FragmentIndex& target) {
  BRAID_ASSIGN(const IndexFile built, build_any_index(target));
  BRAID_TRY(directory_->write(target.pin, target.definition.id, built.bytes()));
  if (&target.definition == &shape_index() || !has_shape_file(target.pin, target.type))
    return Unit{};
  return create({target.pin, target.rows, target.type, shape_index()});
}

Status IndexStore::backfill_table(const table::Image& image, const schema::RecordType& type,
                                  bool checks, std::set<SlotName>& done) {
  for (const table::IndexDefinition& definition : table::indexes_of(type)) {
    if (!definition.has_files()) continue;
    BRAID_ASSIGN(const auto fragments, image.fragments(type.id));
    for (const table::PinnedFragment& pinned : fragments) {
      if (!done.emplace(pinned.pin->object, definition.id).second) continue;
      if (!is_writable()) return Unit{};  // the graph is being closed
      if (!checks && map(*pinned.pin, definition.id, false)) continue;
      BRAID_ASSIGN(const auto rows, image.open(pinned));
      BRAID_TRY(repair({*pinned.pin, *rows, type, definition}));
      if (has_shape_file(*pinned.pin, type))
        BRAID_TRY(repair({*pinned.pin, *rows, type, shape_index()}));
    }
  }
  return Unit{};
}

void IndexStore::backfill(const std::vector<table::Image>& images) {
  std::set<SlotName> done;  // branches share fragments
  for (const table::Image& image : images) {
    for (const schema::TypeRef type : schema::types_of(image.schema()))
      static_cast<void>(backfill_table(image, *type.record, true, done).ok());
  }
}

void IndexStore::add_missing(const table::Image& image) {
  std::set<SlotName> done;
  for (const schema::TypeRef type : schema::types_of(image.schema()))
    static_cast<void>(backfill_table(image, *type.record, false, done).ok());
}

namespace {

// Compares sums of hashes, because building the index again would hold all of its keys.
Status compare_with_rows(const IndexFile& file, const FragmentIndex& target) {
  const Error differs(ErrorCode::corrupt, "an index file does not match the rows of its data file");
  base::Hash128 sum;
  std::string entry;
  const auto hash_of = [&](std::string_view head, std::string_view tail, std::uint32_t ordinal) {
    base::put_big_endian(entry.assign(head).append(tail), ordinal);
    return base::xxh3_128(entry);
  };
  IndexBlock block;
  std::string last_key;
  std::uint32_t ordinal = 0;
  for (std::uint64_t i = 0; i < file.entries(); ++i) {
    const std::size_t at = i % file.block_entries();
    if (at == 0) BRAID_TRY(file.read(i / file.block_entries(), block));
    if (std::pair(block.key(at), block.ordinal(at)) <
        std::pair(std::string_view(last_key), ordinal))
      return differs;
    last_key = block.key(at);
    ordinal = block.ordinal(at);
    sum += hash_of(last_key, {}, ordinal);
  }
  std::set<std::string> heads;  // two long names of one row can be equal after truncation
  const table::KeyVisitor remove = [&](std::string_view head, std::string_view tail) {
    if (head.empty() || heads.emplace(head).second) sum -= hash_of(head, tail, ordinal);
  };
  std::vector<Value> values(target.type.properties.size());
  for (ordinal = 0; ordinal < target.rows.rows(); ++ordinal) {
    BRAID_ASSIGN(const table::FragmentPlace place, target.rows.place_of(ordinal));
    BRAID_ASSIGN(const bool is_removed, target.rows.is_removed(place));
    if (is_removed) continue;
    for (const std::size_t property : target.definition.properties) {
      BRAID_ASSIGN(values[property], target.rows.value(place, property));
    }
    heads.clear();
    table::for_each_key(target.definition, values, table::kIndexKeyBytesMax, remove);
  }
  return sum.is_zero() ? Status(Unit{}) : Status(differs);
}

}  // namespace

Status IndexStore::verify(const table::Pin& pin, const table::Fragment& rows,
                          const schema::RecordType& type) const {
  const auto check = [&](std::uint64_t index) -> Status {
    BRAID_ASSIGN(const IndexFile stored, map(pin, index));
    BRAID_TRY(stored.check());
    for (const table::IndexDefinition& definition : table::indexes_of(type)) {
      if (definition.id != index) continue;
      BRAID_TRY(compare_with_rows(stored, {pin, rows, type, definition}));
    }
    return Unit{};
  };
  BRAID_ASSIGN(const std::vector<std::uint64_t> indexes, directory_->list(pin));
  for (const std::uint64_t index : indexes) {
    const Status checked = check(index);
    if (checked) continue;
    return checked.error()
        .with("file", directory_->path(pin, index))
        .with("remedy", "delete this file, then run optimize to rebuild it");
  }
  return Unit{};
}

void IndexStore::close(const std::function<bool(const std::string&)>& is_removed) {
  const env::Lock lock(mutex_);
  if (std::erase_if(slots_, [&](const auto& slot) { return is_removed(slot.first.first); }) > 0)
    tables_.clear();
}

}  // namespace braid::index
