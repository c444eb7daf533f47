// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/transfer/lost_values.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "engine/admin/transfer/graph_source.h"
#include "storage/fragments/chunk_store.h"
#include "storage/table/row_hash.h"
#include "txn/commit/record.h"

namespace braid::engine::transfer {
namespace {

/// The schema of a branch that reads the files of `branch`, which may have been deleted.
Position catalog_of_reader(const manifest::Root& root, BranchIncarnation branch) {
  if (const manifest::Branch* const own = root.branch(branch)) return own->catalog;
  std::pair<Position, Position> furthest{{}, manifest::kFirstCatalog};
  for (const manifest::Branch* const other : root.branches.list()) {
    for (const manifest::Fork& fork : other->forks) {
      if (fork.branch == branch) furthest = std::max(furthest, {fork.position, other->catalog});
    }
  }
  return furthest.second;
}

void mark_replaced(log::Section& section) {
  section.replaced = true;
  section.salt = {};
}

}  // namespace

Result<bool> LostValues::find() {
  GraphSource source(store_.env.files, path_, {}, {});
  std::set<std::string> seen;
  const auto examine = [&](const table::PinnedFragment& pinned,
                           BranchIncarnation branch) -> Status {
    for (const DataFile& file : files_of(pinned)) {
      if (!seen.insert(file.first).second) continue;
      BRAID_TRY(source.read_file(file, [](std::string_view) -> Status { return Unit{}; }));
      if (!file.first.starts_with("objects/fragments/")) continue;
      BRAID_ASSIGN(const auto mapped, store_.env.files.map(env::join(path_, file.first)));
      BRAID_ASSIGN(const auto cells, table::chunked_cells_in(mapped->bytes(), mapped));
      for (const auto& [cell, value] : cells) {
        const Status whole = store_.fragments.chunks().verify(value);
        if (whole) continue;
        // A lost value file is as a lost fragment.
        if (whole.error().code() != ErrorCode::corrupt ||
            cell.batch == table::FragmentCell::kValueFiles)
          return whole.error();
        lost_.emplace(value.digest, value.size_bytes);
        files_.try_emplace(pinned.pin->object, AffectedFile{pinned, branch, {}})
            .first->second.values.insert(value.digest);
      }
    }
    return Unit{};
  };
  for (const auto& [key, layers] : root_->layers->tables()) {
    for (const table::PinnedFragment& pinned : layers->pinned)
      BRAID_TRY(examine(pinned, key.second));
    for (const auto& fold : layers->folds) {
      for (const table::PinnedFragment& pinned : fold->fragments)
        BRAID_TRY(examine(pinned, key.second));
    }
  }
  return !lost_.empty();
}

// A change set stores a Blob value as its size and its bytes, so the digest identifies it.
Status LostValues::recover_from(std::string_view changes) {
  for (auto value = lost_.begin(); value != lost_.end();) {
    const auto [digest, size_bytes] = *value;
    base::ByteWriter prefix;
    prefix.varint(size_bytes);
    std::string_view found;
    for (std::size_t at = changes.find(prefix.view());
         found.empty() && at != std::string_view::npos && changes.size() - at > size_bytes;
         at = changes.find(prefix.view(), at + 1)) {
      const std::string_view bytes = changes.substr(at + prefix.size(), size_bytes);
      if (base::sha256(bytes) == digest) found = bytes;
    }
    if (found.empty()) {
      ++value;
      continue;
    }
    fragments::StagedChunks chunks(store_.fragments.chunks());
    BRAID_TRY(chunks.append(found));
    value = lost_.erase(value);
  }
  return Unit{};
}

Result<table::Pin> LostValues::copy_rows(const AffectedFile& file, table::FoldSink& sink) {
  const table::Pin& pin = *file.pinned.pin;
  const auto schema = root_->catalogs->at(catalog_of_reader(*root_, file.branch))
                          ->as_of(file.pinned.position)
                          .schema();
  const std::shared_ptr<const schema::RecordType> type(schema, table::type_of(*schema, pin.table));
  if (type == nullptr) return Error(ErrorCode::corrupt, "a data file has no type");
  const bool is_edge = schema->edge_type(pin.table) != nullptr;
  BRAID_ASSIGN(const auto rows, store_.fragments.fragment(pin, type, is_edge));
  table::FragmentCursor cursor(rows);
  BRAID_TRY(cursor.seek(""));
  BRAID_ASSIGN(const std::optional<Position> stamp, cursor.stamp());
  table::FragmentOptions options;
  options.with_stamps = stamp.has_value();
  options.with_previous = !options.with_stamps;
  options.with_removed = rows->has_removed();
  BRAID_ASSIGN(const auto target, sink.begin_fragment(type, is_edge, options));
  while (cursor.valid()) {
    met_.clear();
    BRAID_ASSIGN(const table::FragmentRow row, cursor.row());
    for (const base::Digest& digest : met_) {
      losses_.insert(fmt::format("the Blob value with the SHA-256 {} of {} {}, now empty",
                                 base::hex_of(digest), type->name, row.row.id));
    }
    BRAID_TRY(target->append(row));
    BRAID_TRY(cursor.next());
  }
  return target->finish();
}

Status LostValues::replace_files() {
  if (lost_.empty()) return Unit{};
  BRAID_TRY(store_.log.read(Position{1}, root_->position, [&](const log::Record& record) {
    const std::string* const changes = record.section(state::number_of(state::SectionTag::changes));
    return changes == nullptr ? Status(Unit{}) : recover_from(*changes);
  }));
  store_.fragments.chunks().read_lost_as_empty(
      [this](const base::Digest& digest) { met_.insert(digest); });
  fragments::FoldFiles sink(store_.fragments, env::make_ulid(store_.env.clock, store_.env.random));
  const auto is_lost = [this](const base::Digest& digest) { return lost_.contains(digest); };
  for (const auto& [name, file] : files_) {
    if (std::ranges::none_of(file.values, is_lost)) continue;
    BRAID_ASSIGN(pins_[name], copy_rows(file, sink));
    tables_.insert(file.pinned.pin->table);
  }
  return Unit{};
}

table::Pin LostValues::replaced(const table::Pin& pin) const {
  const auto found = pins_.find(pin.object);
  return found == pins_.end() ? pin : found->second;
}

Status LostValues::rewrite(log::Record& record) const {
  using state::SectionTag;
  if (pins_.empty()) return Unit{};
  // Verification does not recompute the content hash of a commit whose change set is replaced.
  bool may_hash_lost_value = record.section(state::number_of(SectionTag::schema)) != nullptr;
  if (const std::string* const bound = record.section(state::number_of(SectionTag::bound))) {
    BRAID_ASSIGN(const manifest::CommitMeta meta, manifest::decode_commit_meta(*bound));
    for (const manifest::TableCounts& counts : meta.tables)
      may_hash_lost_value = may_hash_lost_value || tables_.contains(counts.table);
  }
  for (log::Section& section : record.sections) {
    if (section.erased || section.body.empty()) continue;
    const auto tag = static_cast<SectionTag>(section.tag);
    if (tag == SectionTag::changes && may_hash_lost_value) mark_replaced(section);
    if (tag != SectionTag::pins) continue;
    BRAID_ASSIGN(std::vector<table::Pin> pins, table::decode_pins(section.body));
    for (table::Pin& pin : pins) pin = replaced(pin);
    std::string body = table::encode_pins(pins);
    if (body == section.body) continue;
    section.body = std::move(body);
    mark_replaced(section);
  }
  return Unit{};
}

Status LostValues::rewrite(state::StateWrite& entry) const {
  const auto family = state::key_family_of(entry.key.front());
  if (family == state::KeyFamily::pin) {
    BRAID_ASSIGN(std::vector<table::Pin> pins, table::decode_pins(*entry.value));
    for (table::Pin& pin : pins) pin = replaced(pin);
    entry.value = table::encode_pins(pins);
  } else if (family == state::KeyFamily::fold) {
    BRAID_ASSIGN(table::StoredFold stored, table::decode_stored_fold(*entry.value));
    auto fold = std::make_shared<table::Fold>(*stored.fold);
    for (table::PinnedFragment& pinned : fold->fragments)
      pinned.pin = std::make_shared<const table::Pin>(replaced(*pinned.pin));
    stored.fold = std::move(fold);
    entry.value = stored.encode();
  }
  return Unit{};
}

Result<base::Hash128> LostValues::missing_hash() const {
  const manifest::Branch& main = *root_->branch(manifest::kMainBranch);
  const table::Image image = history::image_of(store_, root_, main);
  table::RowHash hash(table::content_hash_salt(store_.graph));
  const auto add = [&](const schema::RecordType& type, bool is_edge) {
    return image.scan(type.id, [&](const table::StoredRow& stored) -> Status {
      hash.replace(type, is_edge, nullptr, &stored.row);
      return Unit{};
    });
  };
  for (const schema::NodeType& type : image.schema().node_types()) BRAID_TRY(add(type, false));
  for (const schema::EdgeType& type : image.schema().edge_types()) BRAID_TRY(add(type, true));
  table::ChangeSet all;
  all.hash_parts = hash.parts();
  base::Hash128 missing = main.content_hash;
  missing -= all.hash_delta();
  return missing;
}

}  // namespace braid::engine::transfer
