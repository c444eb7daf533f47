// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/vector_audit.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/references.h"
#include "base/value/fields.h"
#include "base/value/value_codec.h"
#include "storage/table/embedded_vectors.h"
#include "storage/table/named_constraints.h"
#include "txn/commit/prepared_change.h"
#include "txn/history/diff.h"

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

class VectorAudit {
 public:
  VectorAudit(const history::Store& store, const table::Image& before, const schema::Schema& after)
      : store_(store), before_(before), after_(after) {}

  /// A new declaration concerns all nodes. A vector that came with it was computed under it.
  Status count_newly_declared(const table::Image& rows) {
    for (const schema::NodeType& type : after_.node_types()) {
      const auto is_new = [&](const schema::Embed& embed) { return is_new_embed(type, embed); };
      if (std::ranges::none_of(type.embeds, is_new)) continue;
      BRAID_TRY(rows.scan(type.id, [&](const table::StoredRow& stored) -> Status {
        for (const schema::Embed* const embed : table::embeds_of(type, stored.row)) {
          if (is_new(*embed)) BRAID_TRY(count_row(type, *embed, stored.row, &rows == &before_));
        }
        return store_.step_row();
      }));
    }
    return Unit{};
  }

  /// Under the other declarations, only a node with another text matters.
  void count_change(const RowDiff& row) {
    const schema::NodeType* const type =
        after_.is_schemaless() ? &after_.node_types().front() : after_.node_type(row.type);
    if (type == nullptr || !row.after) return;
    const table::Embeds earlier =
        row.before ? table::embeds_for(*type, row.before->labels) : table::Embeds();
    for (const schema::Embed* const embed : table::embeds_for(*type, row.after->labels)) {
      const std::string text = name_of(*type, embed->text());
      const std::string vector = name_of(*type, embed->vector());
      const Value* const value = columnar::find_field(row.after->properties, text);
      const bool is_unchanged =
          std::ranges::count(earlier, embed) > 0 && std::ranges::count(row.changed, text) == 0;
      if (is_unchanged || is_new_embed(*type, *embed) || value == nullptr ||
          table::embeddable_text(*value) == nullptr)
        continue;
      if (columnar::find_field(row.after->properties, vector) == nullptr) {
        ++missing_;
      } else if (row.before && std::ranges::count(row.changed, vector) == 0) {
        ++stale_;
      }
    }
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
  static std::string name_of(const schema::NodeType& type, const schema::Member& member) {
    return type.is_schemaless ? member.name : type.properties[member.property].name;
  }
  bool is_new_embed(const schema::NodeType& type, const schema::Embed& embed) const {
    return same_embed(before_.schema(), type, embed) == nullptr;
  }

  Status count_row(const schema::NodeType& type, const schema::Embed& embed,
                   const table::RowImage& row, bool is_unchanged) {
    if (table::embeddable_text(table::value_of_member(row.values, embed.text())) == nullptr)
      return Unit{};
    const Value& vector = table::value_of_member(row.values, embed.vector());
    if (vector.is_null() || is_unchanged) {
      ++(vector.is_null() ? missing_ : given_);
      return Unit{};
    }
    const schema::NodeType* const known = before_.schema().node_type(type.id);
    if (known == nullptr) return Unit{};
    const auto column = std::ranges::find(known->properties, type.properties[embed.property].id,
                                          &schema::Property::id);
    if (column == known->properties.end()) return Unit{};
    schema::Member member = embed.vector();
    member.property = static_cast<std::size_t>(column - known->properties.begin());
    BRAID_ASSIGN(const auto earlier, before_.row(type.id, row.id));
    if (earlier &&
        columnar::same_value(vector, table::value_of_member(earlier->row.values, member)))
      ++given_;
    return Unit{};
  }

  const history::Store& store_;
  const table::Image& before_;
  const schema::Schema& after_;
  std::uint64_t missing_ = 0;
  std::uint64_t stale_ = 0;
  std::uint64_t given_ = 0;
};

Status audit_commit(const history::Store& store, const manifest::CommitRef& commit,
                    std::vector<std::string>& warnings) {
  constexpr std::uint64_t kPageRows = 256;
  const auto root = store.roots.get();
  BRAID_ASSIGN(const history::CommitLinks links, history::links_at(store.log, commit.position));
  const schema::Schema& types = root->catalogs->schema_at(links.meta.catalog);
  history::DiffSelection selection{.has_edges = false};
  bool has_embeds = false;
  for (const schema::NodeType& type : types.node_types()) {
    has_embeds = has_embeds || !type.embeds.empty();
    if (!type.embeds.empty() && !type.is_schemaless) selection.types.push_back(type.name);
  }
  if (!has_embeds) return Unit{};
  BRAID_ASSIGN(const auto before, history::view_of(store, *root, links.first_parent()));
  BRAID_ASSIGN(const auto after, history::view_of(store, *root, commit));
  VectorAudit audit(store, before.image, after.image.schema());
  BRAID_TRY(audit.count_newly_declared(after.image));
  const auto count_changes = [&audit](history::DiffCursor& cursor) -> Status {
    while (true) {
      BRAID_ASSIGN(const std::vector<RowDiff> rows, cursor.next(kPageRows));
      if (rows.empty()) return Unit{};
      for (const RowDiff& row : rows) audit.count_change(row);
    }
  };
  BRAID_TRY(history::DiffCursor::read(store, *root, links.first_parent(), commit, selection,
                                      count_changes));
  audit.report("a merge, revert or cherry-pick computes none", warnings);
  return Unit{};
}

}  // namespace

Status warn_of_existing_texts(const history::Store& store, const table::Image& image,
                              const schema::Schema& planned, std::vector<std::string>& warnings) {
  VectorAudit audit(store, image, planned);
  BRAID_TRY(audit.count_newly_declared(image));
  audit.report("a new index computes none for existing nodes", warnings);
  return Unit{};
}

void warn_of_merged_texts(const history::Store& store, const Receipt& receipt,
                          std::vector<std::string>& warnings) {
  if (!receipt.commit || receipt.replayed || receipt.sequence == Sequence{} ||
      receipt.position.value == commit::kUnassigned)
    return;
  const Status done = audit_commit(store, {*receipt.commit, receipt.position}, warnings);
  if (!done) warnings.push_back("the vectors were not checked: " + done.error().message());
}

}  // namespace braid::merge
