// SPDX-License-Identifier: Apache-2.0
// Follows the rows to erase across conversions to a typed graph. The id of a schemaless row is
// unique, but after a conversion, rows of different types may have that id.

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "engine/admin/erase/erased_entity.h"
#include "engine/core/label_keys.h"
#include "storage/schema/evolution.h"
#include "storage/table/conversion_point.h"
#include "storage/table/schemaless_row.h"
#include "txn/history/branches.h"

namespace braid::engine {
namespace {

/// A commit that shows where a conversion put its rows.
struct ConversionWitness {
  const table::SchemaVersion* conversion;
  history::CommitView view;
  /// Otherwise cleanup has removed the conversion's commit, and this is the head of a branch.
  bool is_exact;
};

Result<std::vector<ConversionWitness>> conversion_witnesses(const history::Store& store,
                                                            const manifest::Root& root) {
  std::vector<ConversionWitness> all;
  for (const auto& [position, version] : root.catalogs->versions()) {
    if (!table::is_conversion(*version)) continue;
    BRAID_ASSIGN(const history::CommitLinks links, history::links_at(store, position));
    auto view = history::view_of(store, root, manifest::CommitRef{links.meta.id, position});
    if (view) {
      all.push_back({version.get(), *std::move(view), true});
      continue;
    }
    if (view.error().code() != ErrorCode::history_reclaimed) return view.error();
    for (const manifest::Branch* const branch : root.branches.list()) {
      if (table::conversion_of(*root.catalogs->at(branch->catalog)) != version.get()) continue;
      auto head = history::view_of(store, root, branch->head);
      if (!head && head.error().code() != ErrorCode::history_reclaimed) return head.error();
      if (head) all.push_back({version.get(), *std::move(head), false});
    }
  }
  return all;
}

/// The converted types that have a row with one id.
struct IdHolders {
  std::set<TableId> tables;
  /// Whether `tables` has just the one that the conversion wrote, or none if it wrote none.
  bool is_exact = false;
};

Result<IdHolders> holders_of_id(const ConversionWitness& witness, bool is_edge,
                                const std::string& id) {
  IdHolders holders{{}, witness.is_exact};
  const table::Image& image = witness.view.image;
  for (const schema::TypeRef type : schema::types_of(witness.conversion->catalog->schema())) {
    if (type.is_edge != is_edge || table::type_of(image.schema(), type->id) == nullptr) continue;
    BRAID_ASSIGN(const auto found, image.row(type->id, id));
    if (found && found->stamp == witness.conversion->position) return IdHolders{{type->id}, true};
    if (found) holders.tables.insert(type->id);
  }
  return holders;
}

/// The labels, or the edge type, of each stored version of a schemaless row.
using LabelVersions = std::set<std::vector<std::string>>;

Result<std::map<TableRow, LabelVersions>> labels_of_versions(const history::Store& store,
                                                             const manifest::Root& root,
                                                             std::span<const NamedRow> formers) {
  BRAID_ASSIGN(const ErasedEntity entity, find_entity(store, root, formers));
  std::map<TableRow, LabelVersions> found;
  const RowVersionVisitor note = [&](TableId table, const table::RowImage& row) {
    const bool is_deletion = std::ranges::all_of(row.values, &Value::is_null);
    if (!is_deletion && entity.is_named(table, row.id))
      found[{table, row.id}].insert(table::labels_or_type(row));
  };
  BRAID_TRY(store.log.read(store.log.first(), root.position, [&](const log::Record& record) {
    return visit_logged_rows(root, record, note);
  }));
  for (const AffectedFile& file : entity.files) {
    if (!entity.named.contains(file.pin->table)) continue;
    BRAID_ASSIGN(const auto rows, store.fragments.fragment(*file.pin, file.type, file.is_edge));
    for (const std::uint32_t ordinal : file.ordinals) {
      BRAID_ASSIGN(const table::FragmentPlace place, rows->place_of(ordinal));
      BRAID_ASSIGN(const table::FragmentRow stored, rows->read(place));
      note(file.pin->table, stored.row);
    }
  }
  return found;
}

bool implements_label(schema::TypeRef type, const std::string& label) {
  return !type.is_edge && std::ranges::count(type.node()->interfaces, label) > 0;
}

/// Those that a row with these labels is converted to. If there is none, the row had other labels
/// by then, and any type is possible.
std::vector<schema::TypeRef> possible_converted_types(const schema::Schema& schema, bool is_edge,
                                                      const LabelVersions& versions) {
  std::vector<schema::TypeRef> all;
  std::vector<schema::TypeRef> fitting;
  for (const schema::TypeRef type : schema::types_of(schema)) {
    if (type.is_edge != is_edge) continue;
    const auto has = [&](const std::string& label) {
      return label == type->name || implements_label(type, label);
    };
    const auto fits = [&](const std::vector<std::string>& labels) {
      return std::ranges::count(labels, type->name) > 0 && std::ranges::all_of(labels, has);
    };
    all.push_back(type);
    if (std::ranges::any_of(versions, fits)) fitting.push_back(type);
  }
  return fitting.empty() ? all : fitting;
}

/// What is known about all names of one erasure.
struct ConversionEvidence {
  std::vector<ConversionWitness> witnesses;
  std::set<TableRow> named;
  /// The schemaless rows that are named by a label that is not a type.
  std::set<TableRow> named_by_label;
  /// Only if a conversion has expired.
  std::map<TableRow, LabelVersions> labels;
};

bool has_typed_candidate(const NamedRow& name, TableId former) {
  return std::ranges::any_of(name.candidates, [&](const auto& row) { return row.first != former; });
}

/// Decides whether a name means the schemaless row `former`.
class ConvertedRow {
 public:
  ConvertedRow(const ConversionEvidence& evidence, const TableRow& former, bool names_a_type,
               NamedRow& name)
      : evidence_(evidence), former_(former), names_a_type_(names_a_type), name_(name) {}

  Status follow() {
    std::vector<std::pair<const table::SchemaVersion*, IdHolders>> found;
    std::set<const table::SchemaVersion*> known;
    for (const ConversionWitness& witness : evidence_.witnesses) {
      BRAID_ASSIGN(IdHolders holders,
                   holders_of_id(witness, name_.written.is_edge, former_.second));
      if (holders.is_exact) known.insert(witness.conversion);
      found.emplace_back(witness.conversion, std::move(holders));
    }
    for (const auto& [conversion, holders] : found) {
      if (holders.is_exact || !known.contains(conversion))
        BRAID_TRY(compare_holders(conversion->catalog->schema(), holders));
    }
    if (is_meant_ || other_type_.empty()) {
      if (is_meant_ || !lacks_label()) name_.candidates.insert(former_);
      name_.candidates.insert(copies_.begin(), copies_.end());
      return Unit{};
    }
    name_.candidates.erase(former_);
    if (has_compared_labels_) {
      const std::string type(other_type_ == name_.written.type ? kAnyLabel : other_type_);
      name_.namesakes.emplace_back(former_, RowName{type, former_.second, name_.written.is_edge});
    }
    if (names_a_type_) return Unit{};
    return refusal("the row with this id was converted to the type " + other_type_,
                   "name it by its present type");
  }

 private:
  /// A key may be written otherwise than its id, and a row with that id has not been examined.
  bool lacks_label() const {
    return !name_.has_label.value_or(true) || (!name_.is_key && former_.second != name_.written.id);
  }
  bool is_named(schema::TypeRef type) const {
    return name_.candidates.contains({type->id, former_.second}) ||
           implements_label(type, name_.written.type);
  }
  bool is_spared(schema::TypeRef type) const {
    return !is_named(type) && !evidence_.named.contains({type->id, former_.second});
  }
  Error refusal(const std::string& message, const std::string& remedy) const {
    return Error(ErrorCode::bad_request, message)
        .with("type", name_.written.type)
        .with("id", name_.written.id)
        .with("remedy", remedy);
  }

  Status compare_holders(const schema::Schema& schema, const IdHolders& holders) {
    bool has_named = false;
    bool is_mere_label = !names_a_type_;
    std::string rival;
    for (const schema::TypeRef type : schema::types_of(schema)) {
      if (type.is_edge != name_.written.is_edge) continue;
      const TableRow row{type->id, former_.second};
      is_mere_label = is_mere_label && !is_named(type);
      if (!holders.tables.contains(type->id)) {
        // It may have been converted to this type and deleted since.
        if (!holders.is_exact && (is_named(type) || (!names_a_type_ && name_.has_label == true)))
          copies_.push_back(row);
        continue;
      }
      has_named =
          has_named || is_named(type) || (holders.is_exact && name_.written.type == kAnyLabel);
      if (is_named(type) || holders.is_exact) copies_.push_back(row);
      if (is_spared(type)) rival = type->name;
      other_type_ = type->name;
    }
    if (has_named && !rival.empty() && !holders.is_exact) {
      return refusal("the type " + rival +
                         " has this id too, and the expired history does not show which of the two "
                         "rows was converted from the schemaless one",
                     "name both rows in one erasure");
    }
    const auto labels = evidence_.labels.find(former_);
    if (holders.is_exact || labels == evidence_.labels.end()) {
      is_meant_ = is_meant_ || has_named;
    } else if (is_mere_label) {
      is_meant_ = is_meant_ || (!holders.tables.empty() && rival.empty());
    } else {
      return compare_labels(schema, labels->second);
    }
    return Unit{};
  }

  /// The converted row may have been deleted, so a row that has its id now need not be that row.
  Status compare_labels(const schema::Schema& schema, const LabelVersions& versions) {
    has_compared_labels_ = true;
    bool has_named = false;
    std::string rival;
    for (const schema::TypeRef type :
         possible_converted_types(schema, name_.written.is_edge, versions)) {
      has_named = has_named || is_named(type);
      if (is_spared(type)) rival = type->name;
      other_type_ = type->name;
    }
    is_meant_ = is_meant_ || (has_named && name_.has_label.value_or(true));
    if (!has_named || rival.empty() ||
        (names_a_type_ && evidence_.named_by_label.contains(former_)))
      return Unit{};
    return refusal(
        "a schemaless row has this id too, and neither its labels nor the expired "
        "history show whether it was converted to this type or to " +
            rival,
        "to erase both, name the id also with that type, or with the label '*'");
  }

  const ConversionEvidence& evidence_;
  const TableRow& former_;
  const bool names_a_type_;
  NamedRow& name_;
  std::vector<TableRow> copies_;
  bool is_meant_ = false;
  bool has_compared_labels_ = false;
  std::string other_type_;
};

}  // namespace

Status follow_conversions(const history::Store& store, const manifest::Root& root,
                          std::span<NamedRow> names) {
  ConversionEvidence evidence;
  BRAID_ASSIGN(evidence.witnesses, conversion_witnesses(store, root));
  if (evidence.witnesses.empty()) return Unit{};
  const auto former_table = [&](const NamedRow& name) {
    return table::table_before(*evidence.witnesses.front().conversion, name.written.is_edge);
  };
  std::vector<NamedRow> formers;
  for (const NamedRow& name : names) {
    evidence.named.insert(name.candidates.begin(), name.candidates.end());
    std::set<TableRow> rows;  // a key may be written otherwise than its id
    for (const auto& [table, id] : name.candidates) rows.emplace(former_table(name), id);
    if (!has_typed_candidate(name, former_table(name)))
      evidence.named_by_label.insert(rows.begin(), rows.end());
    formers.push_back({name.written, std::move(rows)});
  }
  if (!std::ranges::all_of(evidence.witnesses, &ConversionWitness::is_exact)) {
    BRAID_ASSIGN(evidence.labels, labels_of_versions(store, root, formers));
  }
  for (std::size_t i = 0; i < names.size(); ++i) {
    const bool names_a_type = has_typed_candidate(names[i], former_table(names[i]));
    for (const TableRow& former : formers[i].candidates) {
      BRAID_TRY(store.step_row());
      BRAID_TRY(ConvertedRow(evidence, former, names_a_type, names[i]).follow());
    }
  }
  return Unit{};
}

}  // namespace braid::engine
