// SPDX-License-Identifier: Apache-2.0
#include "txn/clone/erased_ids.h"

#include <algorithm>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "storage/schema/evolution.h"
#include "storage/state/registry.h"
#include "storage/table/row_hash.h"
#include "txn/clone/stream.h"
#include "txn/commit/erasure.h"
#include "txn/commit/record.h"

namespace braid::clones {
namespace {

constexpr std::size_t kHashesPerList = 4'096;
constexpr std::size_t kListKeyBytes =
    commit::kErasureKey.size() + sizeof(std::uint64_t) + sizeof(std::uint32_t);

std::string key_of_list(Position erasure, std::uint32_t index) {
  std::string key(commit::kErasureKey);
  base::put_big_endian(key, erasure.value);
  base::put_big_endian(key, index);
  return key;
}

std::string encode_erased_ids(const ErasedIds& list) {
  base::ByteWriter out;
  out.varint(list.previous.value);
  out.u64(static_cast<std::uint64_t>(list.time_ms));
  out.u8(list.table.is_edge ? 1 : 0);
  out.varint(list.table.names.size());
  for (const std::string& name : list.table.names) out.bytes(name);
  for (const auto& [low, high] : list.hashes) {
    out.u64(low);
    out.u64(high);
  }
  return std::move(out).take();
}

}  // namespace

IdHash hash_of_erased_id(std::uint64_t salt, std::string_view id) {
  const base::Hash128 hash = base::xxh3_128(id, salt + 1);
  return {hash.low, hash.high};
}

bool TableNames::overlaps(const TableNames& other) const {
  return is_edge == other.is_edge && std::ranges::any_of(names, [&](const std::string& name) {
           return other.names.contains(name);
         });
}

std::map<TableId, TableNames> names_of_tables(const manifest::Root& root) {
  std::map<TableId, TableNames> tables;
  for (const auto& [position, version] : root.catalogs->versions()) {
    for (const schema::TypeRef type : schema::types_of(version->catalog->schema())) {
      TableNames& table = tables[type->id];
      table.is_edge = type.is_edge;
      table.names.insert(type->is_schemaless ? std::string() : type->name);
    }
  }
  return tables;
}

Result<ErasedIds> decode_erased_ids(std::string_view bytes) {
  base::ByteReader in(bytes);
  ErasedIds list;
  list.previous.value = in.varint();
  list.time_ms = static_cast<std::int64_t>(in.u64());
  list.table.is_edge = in.u8() != 0;
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left)
    list.table.names.emplace(in.bytes());
  while (in.remaining() > 0 && !in.failed()) {
    const std::uint64_t low = in.u64();
    list.hashes.emplace_back(low, in.u64());
  }
  if (in.failed() || list.time_ms < 0 || encode_erased_ids(list) != bytes)
    return damaged_stream("a list of erased rows is malformed");
  return list;
}

Result<bool> has_had_clones(const history::Store& store, const manifest::Root& root) {
  if (root.branches.role() != manifest::Role::kPlain) return false;
  const auto look = [](const log::Record& record) -> Result<base::Visit> {
    const std::string* const body = record.section(state::number_of(state::SectionTag::branch));
    if (body == nullptr) return base::stop_if(false);
    BRAID_ASSIGN(const commit::BranchChange change, commit::decode_branch_change(*body));
    return base::stop_if(change.branch.role == manifest::Role::kOfClone);
  };
  return store.log.read_until(store.log.first(), root.position, look);
}

void append_erased_ids(const history::Store& store, const manifest::Root& root,
                       const ErasedRowIds& rows,
                       const std::set<std::pair<TableId, std::uint64_t>>& marked,
                       std::vector<state::StateWrite>& writes) {
  const std::uint64_t salt = table::content_hash_salt(store.graph);
  std::map<TableId, TableNames> names = names_of_tables(root);
  ErasedIds list{.previous = root.layers->erased_at(), .time_ms = store.log.now_ms()};
  std::uint32_t count = 0;
  const auto append = [&] {
    std::ranges::sort(list.hashes);  // the order of the ids would narrow a guess
    writes.push_back({key_of_list(root.position.next(), count++), encode_erased_ids(list)});
    list.hashes.clear();
  };
  const auto add = [&](const IdHash& hash) {
    list.hashes.push_back(hash);
    if (list.hashes.size() == kHashesPerList) append();
  };
  for (const auto& [table, ids] : rows) {
    list.table = names[table];
    for (const std::string& id : ids) add(hash_of_erased_id(salt, id));
    for (const auto& [marked_table, row] : marked) {
      if (marked_table == table) add(hash_of_marked_row(row));
    }
    if (!list.hashes.empty()) append();
  }
  if (count == 0) append();
}

Result<ErasuresSince> erasures_since(const manifest::Root& root, Position followed) {
  ErasuresSince since{.is_complete = true};
  Position reached = followed;
  const auto add = [&](std::string_view key, std::string_view value) {
    if (key.size() != kListKeyBytes) return true;
    const Position erasure{
        base::big_endian_u64(key.substr(commit::kErasureKey.size(), sizeof(std::uint64_t)))};
    if (erasure > root.position) return false;
    if (erasure != reached && base::ByteReader(value).varint() != reached.value)
      since.is_complete = false;
    reached = erasure;
    since.lists.emplace_back(value);
    return true;
  };
  BRAID_TRY(root.view().scan(key_of_list(followed.next(), 0), commit::kErasureKey, add));
  since.is_complete = since.is_complete && reached == root.layers->erased_at();
  return since;
}

}  // namespace braid::clones
