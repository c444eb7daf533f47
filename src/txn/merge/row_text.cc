// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/row_text.h"

#include <algorithm>
#include <set>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/utf8.h"
#include "base/value/value_text.h"
#include "storage/table/declared_keys.h"
#include "storage/table/effects.h"
#include "storage/table/schemaless_row.h"
#include "txn/merge/lost_identifiers.h"
#include "txn/merge/merge_rules.h"
#include "txn/merge/new_rows.h"
#include "txn/merge/row_sight.h"
#include "txn/merge/suggested_rule.h"

namespace braid::merge {
namespace {

/// The values of its keys and unique constraints, and its name. Without those its `id`, or else up
/// to three others that a person can read.
std::string element_text(const schema::RecordType& type, const table::RowImage& row) {
  constexpr std::size_t kValueBytesMax = 60;
  std::set<std::string_view> telling{"name", "title"};
  const auto add = [&](const std::vector<schema::Member>& members) {
    for (const schema::Member& member : members) {
      if (member.kind == schema::Member::Kind::field) telling.insert(member.name);
      if (member.kind == schema::Member::Kind::property)
        telling.insert(type.properties[member.property].name);
    }
  };
  add(type.key);
  for (const auto& members : type.uniques) {
    if (table::unique_tuple(type, members, row)) add(members);
  }
  for (const auto& key : type.named) {
    if (key->is_merge_key() && table::key_values(type, {key->labels.front(), key->properties}, row))
      telling.insert(key->properties.begin(), key->properties.end());
  }
  const auto values = plain_values(type, row);
  const auto is_present = [&](std::string_view name) { return values.contains(name); };
  if (std::ranges::none_of(telling, is_present) && is_present("id") && !is_uuid(*values.at("id")))
    telling.insert("id");
  const bool has_telling = std::ranges::any_of(telling, is_present);
  std::vector<std::string> shown;
  for (const auto& [name, value] : values) {
    const bool is_simple = (value->is<std::string>() || is_number(*value)) &&
                           (values.size() <= 3 || (!name.starts_with('_') && !is_uuid(*value)));
    if (has_telling ? !telling.contains(name) : !is_simple || shown.size() == 3) continue;
    std::string text;
    columnar::append_json(text, *value);
    if (text.size() > kValueBytesMax)
      text = text.substr(0, base::utf8_end(text.substr(0, kValueBytesMax))) + "...";
    shown.push_back(fmt::format("{}: {}", name, text));
  }
  const std::string name = table::shown_type_name(type, row);
  std::string out = name.empty() ? "" : ":" + name;
  if (!shown.empty())
    out += fmt::format("{}{{{}}}", name.empty() ? "" : " ", fmt::join(shown, ", "));
  return out;
}

class ConflictDescriber {
 public:
  ConflictDescriber(const history::Store& store, const MergeInputs& inputs,
                    const MergedTables& tables)
      : store_(store), inputs_(inputs), tables_(tables), sight_(store, inputs) {}

  Status describe(const MergedTable& table, bool is_replay, MergeConflict& conflict) const {
    using Kind = MergeConflict::Kind;
    if (conflict.can_keep_both) return Unit{};  // it lists what each choice takes back
    if (conflict.kind == Kind::kCardinalityViolation) return describe_edges(table, conflict);
    std::set<std::string> ids{conflict.row};
    const bool is_unique = conflict.kind == Kind::kUniqueViolation;
    for (const Value* const tuples : {&conflict.ours, &conflict.theirs}) {
      const auto* const by_id = is_unique ? tuples->as<Value::Object>() : nullptr;
      if (by_id != nullptr) ids.insert(by_id->names.begin(), by_id->names.end());
    }
    std::set<std::string> subjects;
    Sides<std::vector<std::string>> lost;
    std::set<EdgePlace> places;
    for (const std::string& id : ids) {
      BRAID_TRY(store_.step_row());
      BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(id));
      const Side side = rows[kOurs] && table.slot().types[kOurs] ? kOurs : kTheirs;
      const MaybeRow& row = rows[side];
      if (!row || !table.slot().types[side]) continue;
      conflict.suggested_rule = suggest_rule(table, rows, conflict, is_replay);
      places.insert({row->src, row->dst, {}});
      BRAID_ASSIGN(std::string text, row_text(image(side), table.slot().types[side], id));
      if (text.empty())  // it is stored with its id from before a join
        text = "(" + element_text(*table.type().record, *row) + ")";
      subjects.insert(text);
      if (rows[opposite(side)]) continue;
      BRAID_ASSIGN(const auto edges, visible_edges(side, table, id));
      std::size_t kept = 0;  // in a replay, either choice may delete the others
      for (const auto& [edge, end] : edges) {
        BRAID_ASSIGN(const Sides<MaybeRow> versions, tables_.at(edge.first).rows(edge.second));
        if (!is_replay || versions[side] != versions[kBase]) ++kept;
      }
      lost[side].push_back(kept == 0 ? text : text + " with " + count_of(kept));
    }
    if (table.type().is_edge || !table.type()->is_keyed())
      conflict.subject = fmt::format("{}", fmt::join(subjects, " and "));
    conflict.ours_deletes += fmt::format("{}", fmt::join(lost[kTheirs], " and "));
    conflict.theirs_deletes += fmt::format("{}", fmt::join(lost[kOurs], " and "));
    conflict.can_join = is_unique && !is_replay && !table.type()->is_keyed() &&
                        places.size() == 1 && lost[kOurs].size() == 1 &&
                        lost[kTheirs].size() == 1 && conflict.base == Value(Value::Object());
    return Unit{};
  }

 private:
  const table::Image& image(Side side) const { return inputs_.of(side).commits().front()->image; }
  static std::string count_of(std::size_t edges) {
    return fmt::format("{} edge{}", edges, edges == 1 ? "" : "s");
  }

  /// own_edges() without those that are hidden from the proposer.
  Result<NodeEdges> visible_edges(Side side, const MergedTable& nodes,
                                  const std::string& id) const {
    BRAID_ASSIGN(NodeEdges edges, own_edges(store_, inputs_, tables_, side, nodes, id));
    for (auto at = edges.begin(); sight_.is_restricted() && at != edges.end();) {
      BRAID_ASSIGN(const bool is_hidden,
                   sight_.hides(tables_.at(at->first.first), at->first.second));
      at = is_hidden ? edges.erase(at) : std::next(at);
    }
    return edges;
  }

  /// The node is left with the winner's edges of this type.
  Status describe_edges(const MergedTable& counted, MergeConflict& conflict) const {
    for (const Side side : {kTheirs, kOurs}) {
      const schema::TypeRef type = counted.slot().types[side];
      if (!type) continue;
      const schema::NodeType& nodes = image(side).schema().from_type(*type.edge());
      BRAID_ASSIGN(const std::string text, row_text(image(side), {&nodes, false}, conflict.row));
      if (!nodes.is_keyed() && !text.empty()) conflict.subject = text;
      for (const auto& [id, table] : tables_) {
        if (table.slot().types[side].record != &nodes) continue;
        BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(conflict.row));
        BRAID_ASSIGN(auto edges, visible_edges(side, table, conflict.row));
        std::string& lost = side == kOurs ? conflict.theirs_deletes : conflict.ours_deletes;
        if (rows[opposite(side)]) {
          std::erase_if(edges, [&](const auto& edge) {
            return edge.second != state::Direction::kOut ||
                   tables_.at(edge.first.first).type()->name != counted.type()->name;
          });
        } else {
          lost = edges.empty() ? text : text + " with ";
        }
        if (!edges.empty()) lost += count_of(edges.size());
      }
    }
    return Unit{};
  }

  const history::Store& store_;
  const MergeInputs& inputs_;
  const MergedTables& tables_;
  const RowSight sight_;
};

}  // namespace

Result<std::string> row_text(const table::Image& image, schema::TypeRef type,
                             const std::string& id) {
  BRAID_ASSIGN(const auto stored, image.row(type->id, id));
  if (!stored) return std::string();
  const std::string own = element_text(*type.record, stored->row);
  if (!type.is_edge) return "(" + own + ")";
  const schema::Schema& types = image.schema();
  BRAID_ASSIGN(const auto from, row_text(image, {&types.from_type(*type.edge())}, stored->row.src));
  BRAID_ASSIGN(const auto to, row_text(image, {&types.to_type(*type.edge())}, stored->row.dst));
  return fmt::format("{}-[{}]->{}", from, own, to);
}

Status describe_conflicts(const history::Store& store, const MergeInputs& inputs,
                          const MergedTables& tables, Conflicts& conflicts) {
  const ConflictDescriber describer(store, inputs, tables);
  for (const auto& [index, table] : conflicts.tables()) {
    if (const auto found = tables.find(table); found != tables.end())
      BRAID_TRY(describer.describe(found->second, conflicts.is_replay(), conflicts.at(index)));
  }
  return Unit{};
}

}  // namespace braid::merge
