// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/revision_change.h"

#include <algorithm>
#include <utility>

#include "base/util/coding.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/state/keys.h"
#include "storage/state/registry.h"
#include "txn/commit/branch_change.h"
#include "txn/commit/conditions.h"

namespace braid::commit {
namespace {

constexpr std::uint8_t kRevisionEncoding = 1;

}  // namespace

std::string encode(const MergeSource& source) {
  base::ByteWriter writer;
  writer.u8(kRevisionEncoding);
  writer.bytes(manifest::encode(source.fork, {}));
  writer.u64(source.base ? source.base->position.value : 0);
  if (source.base) writer.array(source.base->id.ulid.bytes);
  writer.u64(source.deleted.value);
  return std::move(writer).take();
}

Result<MergeSource> decode_merge_source(std::string_view bytes) {
  base::ByteReader reader(bytes);
  MergeSource source;
  if (reader.u8() != kRevisionEncoding) reader.fail();
  BRAID_ASSIGN(manifest::StoredBranch stored, manifest::decode_branch(reader.bytes()));
  source.fork = std::move(stored.branch);
  if (const Position base{reader.u64()}; base != Position{}) {
    source.base = manifest::CommitRef{CommitId{Ulid{reader.array<decltype(Ulid::bytes)>()}}, base};
  }
  source.deleted = BranchIncarnation{reader.u64()};
  if (!source.fork.head || source.fork.forks.empty() || stored.counters != manifest::Counters{})
    reader.fail();
  BRAID_TRY(reader.finish("merge section"));
  return source;
}

std::string encode(const std::vector<MovedEdge>& edges) {
  base::ByteWriter writer;
  writer.u8(kRevisionEncoding);
  writer.varint(edges.size());
  for (const MovedEdge& edge : edges) {
    writer.varint(edge.table.value);
    writer.bytes(edge.id);
    writer.u8(edge.direction == state::Direction::kOut ? 0 : 1);
    writer.bytes(edge.node);
  }
  return std::move(writer).take();
}

Result<std::vector<MovedEdge>> decode_moved_edges(std::string_view bytes) {
  base::ByteReader reader(bytes);
  std::vector<MovedEdge> edges;
  if (reader.u8() != kRevisionEncoding) reader.fail();
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) {
    MovedEdge& edge = edges.emplace_back();
    edge.table = TableId{reader.varint()};
    edge.id = reader.bytes();
    const std::uint8_t end = reader.u8();
    if (end > 1) reader.fail();
    edge.direction = end == 0 ? state::Direction::kOut : state::Direction::kIn;
    edge.node = reader.bytes();
  }
  if (edges.empty()) reader.fail();
  BRAID_TRY(reader.finish("moved edges section"));
  return edges;
}

std::string encode(const std::vector<JoinedRow>& rows) {
  base::ByteWriter writer;
  writer.u8(kRevisionEncoding);
  writer.varint(rows.size());
  for (const JoinedRow& row : rows) {
    writer.varint(row.table.value);
    writer.bytes(row.id);
    writer.bytes(row.earlier_id);
    writer.u8(row.is_named ? 1 : 0);
  }
  return std::move(writer).take();
}

Result<std::vector<JoinedRow>> decode_joined_rows(std::string_view bytes) {
  base::ByteReader reader(bytes);
  std::vector<JoinedRow> rows;
  if (reader.u8() != kRevisionEncoding) reader.fail();
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) {
    JoinedRow& row = rows.emplace_back();
    row.table = TableId{reader.varint()};
    row.id = reader.bytes();
    row.earlier_id = reader.bytes();
    const std::uint8_t named = reader.u8();
    if (named > 1) reader.fail();
    row.is_named = named == 1;
  }
  if (rows.empty() || !std::ranges::is_sorted(rows)) reader.fail();
  BRAID_TRY(reader.finish("joined rows section"));
  return rows;
}

Result<std::vector<JoinedRow>> joined_rows_of(const log::Record& record) {
  const std::string* const body = record.section(state::number_of(state::SectionTag::joined));
  if (body == nullptr || body->empty()) return std::vector<JoinedRow>();
  return decode_joined_rows(*body);
}

std::vector<manifest::CommitRef> parents_for(const manifest::Branch& branch,
                                             const RevisionChange* change) {
  std::vector<manifest::CommitRef> parents;
  if (!branch.head) return parents;
  parents.push_back(*branch.head);
  if (change != nullptr && change->merge) parents.push_back(*change->merge->fork.head);
  return parents;
}

Status check_merge(const Heads& heads, const MergeSource& source, const MutationBatch& batch) {
  BRAID_TRY(check_forks(heads, source.fork));
  if (source.deleted == BranchIncarnation{}) return Unit{};
  const manifest::Branch* const branch = heads.branches.find(source.deleted);
  if (branch == nullptr || branch->head != source.fork.head ||
      source.deleted == manifest::kMainIncarnation || source.deleted == batch.scope.branch) {
    return Error(ErrorCode::read_set_changed, "the source branch changed while it was being merged")
        .with("member", "source branch");
  }
  return check_fence(batch, *branch);
}

void advance_catalogs(Heads& heads, std::shared_ptr<const schema::Catalog> catalog,
                      std::string_view stored, table::RecordPlace place,
                      std::vector<state::StateWrite>& writes) {
  const Position previous = heads.branches.find(place.branch)->catalog;
  auto catalogs = std::make_shared<manifest::Catalogs>(*heads.catalogs);
  catalogs->add(place.position, std::move(catalog), previous);
  heads.catalogs = std::move(catalogs);
  std::string value = state::position_value(previous);
  if (schema::is_stored_as_edit(stored)) value += stored;
  writes.push_back({state::catalog_key(place.position), std::move(value)});
}

void advance_merge(Heads& heads, const MergeSource& source, Position position,
                   std::vector<state::StateWrite>& writes) {
  const manifest::Fork& merged = source.fork.forks.front();
  manifest::Branch reference = source.fork;
  reference.name = manifest::merge_reference_name(merged.branch);
  reference.incarnation = BranchIncarnation{position.value};  // C11
  const manifest::Branch* const earlier = heads.branches.find(reference.name);
  const bool is_newer = earlier == nullptr || earlier->forks.front().position < merged.position;
  // The main branch is never deleted, so it needs no reference.
  if (is_newer && merged.branch != manifest::kMainIncarnation) {
    if (earlier != nullptr) {
      writes.push_back({state::branch_key(earlier->incarnation), {}});
      heads.branches.erase(reference.name);
    }
    writes.push_back({state::branch_key(reference.incarnation), manifest::encode(reference, {})});
    heads.branches.put(std::move(reference));
  }
  if (source.deleted != BranchIncarnation{}) erase_branch(heads, source.deleted, writes);
}

void append_moved_edges(const std::vector<MovedEdge>& edges, table::RecordPlace place,
                        std::vector<state::StateWrite>& writes) {
  for (const MovedEdge& edge : edges) {
    writes.push_back({state::adjacency_key(edge.direction, edge.table, place.branch,
                                           {edge.node, edge.id}, place.position),
                      table::adjacency_value(false)});
  }
}

}  // namespace braid::commit
