// SPDX-License-Identifier: Apache-2.0
#include "txn/history/edge_moves.h"

#include <algorithm>
#include <array>
#include <map>
#include <span>
#include <string>

#include "base/util/coding.h"
#include "storage/table/row_hash.h"
#include "storage/table/sort_key.h"
#include "txn/history/diff_candidates.h"
#include "txn/history/history.h"

namespace braid::history {
namespace {

bool may_move_in(const schema::Schema& schema, const manifest::TableCounts& counts) {
  const schema::EdgeType* const type = schema.edge_type(counts.table);
  return type != nullptr && counts.removed > 0 && counts.inserted > 0 && has_endpoint_in_key(*type);
}

/// The moves of one table in one commit.
class MoveFinder {
 public:
  MoveFinder(const Store& store, const table::Image& before, const table::Image& after,
             const schema::EdgeType& type)
      : store_(store),
        before_(before),
        after_(after),
        type_(type),
        salt_(table::content_hash_salt(store.graph)),
        memory_(store) {}

  Status read(const IdMerge& written) {
    for (const bool is_insertion : {false, true}) {
      for (IdMerge ids = written; !is_insertion || !groups_.empty();) {
        BRAID_TRY(store_.step_row());
        BRAID_ASSIGN(const auto entry, ids.next());
        if (!entry) break;
        BRAID_ASSIGN(const auto gone,
                     (is_insertion ? before_ : after_).find(type_.id, entry->first));
        if (gone) continue;
        BRAID_ASSIGN(const auto edge,
                     (is_insertion ? after_ : before_).row(type_.id, entry->first));
        if (edge) BRAID_TRY(is_insertion ? add_inserted(edge->row) : add_deleted(edge->row));
      }
    }
    return Unit{};
  }

  void append_marks(table::CommitPlace commit, std::vector<table::Mark>& marks) const {
    constexpr std::size_t kSuccessorsMax = 8;
    for (const auto& [key, group] : groups_) {
      for (std::size_t i = 0; i < group.deleted.size() && !group.inserted.empty(); ++i) {
        const std::size_t near = std::min(i, group.inserted.size() - 1);
        const auto rest = std::span(group.inserted).subspan(near - (near % kSuccessorsMax));
        base::ByteWriter detail;
        for (const std::uint64_t row : rest.first(std::min(kSuccessorsMax, rest.size())))
          detail.u64(row);
        marks.push_back(
            {table::MarkKind::kMoved, type_.id, group.deleted[i], commit, detail.view()});
      }
    }
  }

 private:
  /// The endpoints that remain, and the values.
  using Key = std::array<std::string, 3>;
  struct Group {
    std::vector<std::uint64_t> deleted;
    std::vector<std::uint64_t> inserted;
  };

  static std::string values_of(const table::RowImage& edge) {
    std::string key;
    for (const Value& value : edge.values) table::append_sort_key(key, value);
    return key;
  }

  Status add_deleted(const table::RowImage& edge) {
    BRAID_ASSIGN(const auto from, after_.find(after_.schema().from_type(type_).id, edge.src));
    BRAID_ASSIGN(const auto to, after_.find(after_.schema().to_type(type_).id, edge.dst));
    if (from && to) return Unit{};
    const Key key{from ? edge.src : "", to ? edge.dst : "", values_of(edge)};
    groups_[key].deleted.push_back(table::row_mark_hash(salt_, edge.id));
    return memory_.grow(sizeof(Key) + sizeof(Group) + key[0].size() + key[1].size() +
                        key[2].size());
  }

  Status add_inserted(const table::RowImage& edge) {
    const std::string values = values_of(edge);
    for (const Key& key :
         {Key{edge.src, "", values}, Key{"", edge.dst, values}, Key{"", "", values}}) {
      const auto group = groups_.find(key);
      if (group == groups_.end()) continue;
      group->second.inserted.push_back(table::row_mark_hash(salt_, edge.id));
      break;
    }
    return memory_.grow(sizeof(std::uint64_t));
  }

  const Store& store_;
  const table::Image& before_;
  const table::Image& after_;
  const schema::EdgeType& type_;
  std::uint64_t salt_;
  Charge memory_;
  std::map<Key, Group> groups_;
};

Result<std::vector<table::Mark>> find_edge_moves(const Store& store, const manifest::Root& root,
                                                 Position commit) {
  std::vector<table::Mark> marks;
  BRAID_ASSIGN(const ReadCommit read, read_commit(store, commit));
  BRAID_ASSIGN(const CommitLinks links, links_of(read.record));
  if (!may_move_edges(root, links) || read.commit.batch.operations.front().surface == "load")
    return marks;
  BRAID_ASSIGN(const CommitView before, view_of(store, root, links.first_parent()));
  BRAID_ASSIGN(const CommitView after,
               view_of(store, root, manifest::CommitRef{links.meta.id, commit}));
  if (before.branch.catalog != after.branch.catalog) return marks;
  BRAID_ASSIGN(const auto written, WrittenRows::between(store, root, before, after));
  for (const manifest::TableCounts& counts : links.meta.tables) {
    if (!may_move_in(after.image.schema(), counts)) continue;
    const schema::EdgeType& type = *after.image.schema().edge_type(counts.table);
    IdMerge ids;
    BRAID_TRY(written.add_candidates({&type, true}, {&type, true}, 0, ids));
    MoveFinder finder(store, before.image, after.image, type);
    BRAID_TRY(finder.read(ids));
    finder.append_marks({links.meta.branch, commit}, marks);
  }
  return marks;
}

}  // namespace

bool has_endpoint_in_key(const schema::RecordType& type) {
  return std::ranges::any_of(type.key, &schema::Member::is_endpoint);
}

bool may_move_edges(const manifest::Root& root, const CommitLinks& links) {
  const schema::Schema& schema = root.catalogs->schema_at(links.meta.catalog);
  const auto deletes_nodes = [&](const manifest::TableCounts& counts) {
    return counts.removed > 0 && schema.edge_type(counts.table) == nullptr;
  };
  return links.parents.size() == 1 && links.first_parent() &&
         std::ranges::any_of(links.meta.tables, deletes_nodes) &&
         std::ranges::any_of(links.meta.tables,
                             [&](const auto& counts) { return may_move_in(schema, counts); });
}

Result<std::vector<table::Mark>> moves_in(const Store& store, const manifest::Root& root,
                                          Position commit) {
  auto marks = find_edge_moves(store, root, commit);
  if (marks || marks.error().code() != ErrorCode::history_reclaimed) return marks;
  return std::vector<table::Mark>();
}

std::vector<std::uint64_t> successors_in(std::string_view detail) {
  std::vector<std::uint64_t> rows;
  for (base::ByteReader reader(detail); reader.remaining() >= sizeof(std::uint64_t);)
    rows.push_back(reader.u64());
  return rows;
}

}  // namespace braid::history
