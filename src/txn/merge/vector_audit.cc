// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/vector_audit.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/references.h"
#include "base/value/value_codec.h"
#include "storage/table/embedded_vectors.h"
#include "storage/table/named_constraints.h"
#include "txn/merge/bulk_merge.h"

namespace braid::merge {
namespace {

/// The declaration of `earlier` that computes the same vectors as `embed` of `type`, or null.
const schema::Embed* same_embed(const schema::Schema& earlier, const schema::NodeType& type,
                                const schema::Embed& embed) {
  const schema::NodeType* const known = earlier.node_type(type.id);
  if (known == nullptr) return nullptr;
  const auto found = std::ranges::find_if(known->embeds, [&](const schema::Embed& other) {
    return known->properties[other.property].id == type.properties[embed.property].id &&
           known->properties[other.source].id == type.properties[embed.source].id &&
           other.vector_field == embed.vector_field && other.text_field == embed.text_field &&
           other.model == embed.model && other.dimensions == embed.dimensions &&
           (!type.is_schemaless || other.index->labels == embed.index->labels);
  });
  return found == known->embeds.end() ? nullptr : &*found;
}

/// What a plan does to the nodes of one type.
class PlannedNodes {
 public:
  PlannedNodes(const PlannedCommit& planned, TableId table)
      : bulk_(planned.bulk.get()), table_(table) {
    const auto& tables = planned.rows.built.changes.tables;
    const auto found = std::ranges::find(tables, table, &table::TableChanges::table);
    if (found != tables.end()) changes_ = found->rows;
  }

  /// Visits each node that the plan may change, once and by id. The row is null if it is deleted.
  template <class Visit>
  Status for_each(const Visit& visit) const {
    for (const table::RowChange& change : changes_) {
      const bool is_kept = change.kind != table::ChangeKind::remove;
      BRAID_TRY(visit(change.row.id, is_kept ? &change.row : nullptr));
    }
    if (bulk_ == nullptr) return Unit{};
    BRAID_ASSIGN(history::IdMerge ids, bulk_->ids_to_write(table_));
    std::size_t tag = SIZE_MAX;
    for (const BulkMerge::SourceFile& file : bulk_->files(table_)) {
      if (file.is_adopted) BRAID_TRY(ids.add(tag--, file.fragment));
    }
    const Draft::Rows& repairs = bulk_->repairs(table_);
    std::optional<std::string> last;
    while (true) {
      BRAID_ASSIGN(auto entry, ids.next());
      if (!entry) return Unit{};
      if (last == entry->first) continue;
      last = std::move(entry->first);
      const auto repair = repairs.find(*last);
      BRAID_ASSIGN(const MaybeRow row, repair != repairs.end()
                                           ? Result<MaybeRow>(repair->second.after)
                                           : bulk_->rows().row(table_, *last));
      BRAID_TRY(visit(*last, row ? &*row : nullptr));
    }
  }

 private:
  BulkMerge* bulk_;
  TableId table_;
  std::span<const table::RowChange> changes_;
};

/// A node with the version of its type. Both are null if it does not exist.
struct NodeVersion {
  const schema::NodeType* type = nullptr;
  const table::RowImage* row = nullptr;
};

/// The value of `member` of `later` in that version of the node.
const Value& member_in(const NodeVersion& node, const schema::NodeType& later,
                       schema::Member member) {
  static const Value absent;
  if (node.row == nullptr) return absent;
  const auto& columns = node.type->properties;
  const auto column =
      std::ranges::find(columns, later.properties[member.property].id, &schema::Property::id);
  if (column == columns.end()) return absent;
  member.property = static_cast<std::size_t>(column - columns.begin());
  return table::value_of_member(node.row->values, member);
}

class VectorAudit {
 public:
  VectorAudit(const history::Store& store, const table::Image& before)
      : store_(store), before_(before) {}

  /// A declaration that is new concerns all nodes, and any other only those that change.
  Status count(const schema::NodeType& type, const PlannedNodes& planned) {
    const schema::NodeType* known = before_.schema().node_type(type.id);
    if (known != nullptr && known->is_schemaless != type.is_schemaless) known = nullptr;
    std::vector<const schema::Embed*> added;
    for (const schema::Embed& embed : type.embeds) {
      if (same_embed(before_.schema(), type, embed) == nullptr) added.push_back(&embed);
    }
    const bool counts_all = known != nullptr && !added.empty();
    history::Charge memory(store_);
    std::vector<std::string> changed;
    BRAID_TRY(planned.for_each([&](const std::string& id, const table::RowImage* row) -> Status {
      if (counts_all) {
        BRAID_TRY(memory.grow(sizeof(std::string) + id.size()));
        changed.push_back(id);
      }
      if (row == nullptr) return Unit{};
      std::optional<table::StoredRow> earlier;
      if (known != nullptr) {
        BRAID_ASSIGN(earlier, before_.whole().row(type.id, id));
      }
      count_node(type, added, earlier ? NodeVersion{known, &earlier->row} : NodeVersion{},
                 {&type, row});
      return store_.step_row();
    }));
    if (!counts_all) return Unit{};
    return before_.scan(type.id, [&](const table::StoredRow& stored) {
      const NodeVersion node{known, &stored.row};
      if (!std::ranges::binary_search(changed, stored.row.id)) count_node(type, added, node, node);
      return store_.step_row();
    });
  }

  /// `cause` tells why a text has no vector.
  void report(std::string_view cause, std::vector<std::string>& warnings) const {
    if (stale_ > 0) {
      warnings.push_back(base::plain(fmt::format(
          "{} kept although the text or label changed, and may be stale; run <@embed <all>>"_refs,
          stale_ == 1 ? "1 vector was" : fmt::format("{} vectors were", stale_))));
    }
    if (given_ > 0) {
      warnings.push_back(base::plain(fmt::format(
          "the index keeps {} as given; if a text or the model has changed since, "
          "run <@embed <all>>"_refs,
          given_ == 1 ? "1 existing vector" : fmt::format("{} existing vectors", given_))));
    }
    if (missing_ == 0) return;
    warnings.push_back(base::plain(
        fmt::format("{} no vector yet, because {}; run <@embed>"_refs,
                    missing_ == 1 ? "1 text has" : fmt::format("{} texts have", missing_), cause)));
  }

 private:
  /// A vector that arrives with its declaration was computed under it.
  void count_node(const schema::NodeType& type, const table::Embeds& added,
                  const NodeVersion& before, const NodeVersion& after) {
    const table::Embeds earlier =
        before.row != nullptr ? table::embeds_of(type, *before.row) : table::Embeds();
    for (const schema::Embed* const embed : table::embeds_of(type, *after.row)) {
      const Value& text = member_in(after, type, embed->text());
      if (table::embeddable_text(text) == nullptr) continue;
      const bool is_added = std::ranges::count(added, embed) > 0;
      if (!is_added && std::ranges::count(earlier, embed) > 0 &&
          columnar::same_value(text, member_in(before, type, embed->text())))
        continue;
      const Value& vector = member_in(after, type, embed->vector());
      if (vector.is_null()) {
        ++missing_;
      } else if (columnar::same_value(vector, member_in(before, type, embed->vector()))) {
        ++(is_added ? given_ : stale_);
      }
    }
  }

  const history::Store& store_;
  const table::Image& before_;
  std::uint64_t missing_ = 0;
  std::uint64_t stale_ = 0;
  std::uint64_t given_ = 0;
};

std::string_view cause_text(VectorGapCause cause) {
  if (cause == VectorGapCause::kMerge) return "a merge, revert or cherry-pick computes none";
  return cause == VectorGapCause::kIndex ? "a new index computes none for existing nodes"
                                         : "a change of the schema computes none";
}

}  // namespace

Status warn_of_vectors(const history::Store& store, const table::Image& target,
                       const PlannedCommit& planned, VectorGapCause cause,
                       std::vector<std::string>& warnings) {
  const schema::Schema& types = planned.catalog ? planned.catalog->schema() : target.schema();
  VectorAudit audit(store, target);
  for (const schema::NodeType& type : types.node_types()) {
    if (!type.embeds.empty()) BRAID_TRY(audit.count(type, PlannedNodes(planned, type.id)));
  }
  audit.report(cause_text(cause), warnings);
  return Unit{};
}

}  // namespace braid::merge
