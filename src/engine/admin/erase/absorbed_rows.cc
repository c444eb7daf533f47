// SPDX-License-Identifier: Apache-2.0
// Follows the rows to erase back to those that they have absorbed. The mark of an absorption has
// the survivor's id, but only a hash of the other id (docs/formats/marks.md).
#include <algorithm>
#include <iterator>
#include <map>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/util/quoting.h"
#include "base/util/references.h"
#include "engine/admin/erase/erased_entity.h"
#include "engine/admin/erase/folded_edges.h"
#include "engine/core/label_keys.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/schema/evolution.h"
#include "storage/state/keys.h"
#include "storage/table/row_hash.h"
#include "txn/domain/series/stored_series.h"
#include "txn/history/reach.h"

namespace braid::engine {
namespace {

/// What the branches say about one absorption.
class AbsorptionJudge {
 public:
  /// Neither member is set if the two rows are one entity.
  struct Verdict {
    /// The absorption was reverted or discarded.
    bool is_withdrawn = false;
    /// A branch on which the absorbed row may be another entity.
    std::string disputed_on = {};
  };

  AbsorptionJudge(const history::Store& store, const manifest::Root& root)
      : store_(store), index_(store, root) {}

  Result<Verdict> judge(table::CommitPlace origin, schema::TypeRef type, const NamedRow& absorbed) {
    BRAID_TRY(read_heads());
    bool is_in_force = false;
    bool is_in_force_on_main = false;
    bool is_reverted = false;
    bool is_held_by_main = false;
    // The branches that have the row, each with whether it lacks the absorption.
    std::set<std::pair<bool, std::string>> holders;
    for (const Head& head : heads_) {
      const bool is_main = head.branch->incarnation == manifest::kMainIncarnation;
      BRAID_ASSIGN(const bool has_commit, index_.contains(head.lineage, origin));
      BRAID_ASSIGN(const bool has_row, has_absorbed_row(head.image, type, absorbed));
      const bool stands = has_commit && !head.omitted.has(origin);
      is_in_force = is_in_force || stands;
      is_in_force_on_main = is_in_force_on_main || (stands && is_main);
      is_reverted = is_reverted || (has_commit && !stands);
      is_held_by_main = is_held_by_main || (has_row && is_main);
      if (has_row) holders.emplace(!has_commit, head.branch->name);
    }
    // A cherry-pick does not contain its origin, so only `main` can show a discarded one.
    if (!is_in_force && (is_reverted || is_held_by_main)) return Verdict{.is_withdrawn = true};
    if (holders.empty() || (is_in_force_on_main && holders.begin()->first)) return Verdict{};
    return Verdict{.disputed_on = holders.begin()->second};
  }

 private:
  struct Head {
    const manifest::Branch* branch;
    table::Image image;
    history::Lineage lineage;
    history::Omissions omitted;
  };

  Status read_heads() {
    if (!heads_.empty()) return Unit{};
    const auto root = store_.roots.get();
    for (const manifest::Branch* const branch : index_.root().branches.branches_and_tags()) {
      if (manifest::is_hidden(branch->name) || manifest::is_of_refresh(branch->name)) continue;
      const history::Reach reach(index_, *branch);
      BRAID_ASSIGN(history::Omissions omitted, reach.omissions());
      heads_.push_back(
          {branch, history::image_of(store_, root, *branch), reach.lineage(), std::move(omitted)});
    }
    return Unit{};
  }

  /// After a conversion, a schemaless row may be in any table.
  static Result<bool> has_absorbed_row(const table::Image& image, schema::TypeRef type,
                                       const NamedRow& absorbed) {
    const std::string& id = absorbed.written.id;
    for (const schema::TypeRef each : schema::types_of(image.schema())) {
      if (each.is_edge != type.is_edge ||
          (!type->is_schemaless && !absorbed.candidates.contains({each->id, id})))
        continue;
      BRAID_ASSIGN(const auto found, image.find(each->id, id));
      if (found) return true;
    }
    return false;
  }

  const history::Store& store_;
  const history::AncestryIndex index_;
  std::vector<Head> heads_;
};

Error disputed_absorption(const RowName& survivor, const RowName& absorbed,
                          const std::string& branch) {
  return Error(ErrorCode::bad_request,
               fmt::format("nothing was erased, because \"{}\" has absorbed \"{}\", which still "
                           "exists on the branch {}",
                           base::excerpt(survivor.id, 60), base::excerpt(absorbed.id, 60), branch))
      .with("type", absorbed.type)
      .with("id", absorbed.id)
      .with("branch", branch)
      .with("remedy",
            fmt::format("to erase both, add {} <= '{}'> <= '{}'>; to keep the other row, revert "
                        "the commit that absorbed it, or copy the row to a new one and delete "
                        "it"_refs,
                        absorbed.is_edge ? "<edge>"_refs : "<node>"_refs, absorbed.type,
                        base::hint_name(absorbed.id, "ID")));
}

class FormFinder {
 public:
  FormFinder(const history::Store& store, const manifest::Root& root)
      : store_(store),
        root_(root),
        salt_(table::content_hash_salt(store.graph)),
        judge_(store, root) {}

  Status run(std::span<NamedRow> names) && {
    BRAID_TRY(read_marks());
    if (survivors_.empty()) return Unit{};
    for (Forms forms = given_forms(names); !forms.rows.empty();) {
      for (const NamedRow& form : forms.rows)
        erased_.insert(form.candidates.begin(), form.candidates.end());
      BRAID_TRY(find_folds(forms.rows));
      Forms absorbed;
      for (std::size_t i = 0; i < forms.rows.size(); ++i) {
        NamedRow& form = forms.rows[i];
        BRAID_TRY(follow(form, absorbed.rows));
        absorbed.owners.resize(absorbed.rows.size(), forms.owners[i]);
        forms.owners[i]->candidates.merge(form.candidates);
        forms.owners[i]->nameless.merge(form.nameless);
        std::ranges::move(form.namesakes, std::back_inserter(forms.owners[i]->namesakes));
      }
      if (absorbed.rows.empty()) break;
      BRAID_TRY(follow_conversions(store_, root_, absorbed.rows));
      BRAID_TRY(follow_joined_ids(store_, root_, absorbed.rows));
      forms = std::move(absorbed);
    }
    for (const auto& [row, refusal] : disputed_) {
      if (!erased_.contains(row)) return refusal;
    }
    // Each namesake is listed once, and none that is erased.
    for (NamedRow& name : names) {
      std::erase_if(name.namesakes,
                    [&](const auto& each) { return !erased_.insert(each.first).second; });
    }
    return Unit{};
  }

 private:
  struct Absorbed {
    std::uint64_t row;
    table::CommitPlace origin;
  };

  /// One generation of earlier forms, each with the given name that leads to it.
  struct Forms {
    std::vector<NamedRow> rows;
    std::vector<NamedRow*> owners;
  };

  static Forms given_forms(std::span<NamedRow> names) {
    Forms forms;
    for (NamedRow& name : names) {
      forms.rows.push_back({name.written, name.candidates});
      forms.owners.push_back(&name);
    }
    return forms;
  }

  HashedRow hashed(TableId table, std::string_view id) const {
    return {table, table::row_mark_hash(salt_, id)};
  }

  Status read_marks() {
    for (const auto& [position, version] : root_.catalogs->versions()) {
      for (const schema::TypeRef type : schema::types_of(version->catalog->schema()))
        types_.insert_or_assign(type->id, type);
      const schema::Schema& schema = version->catalog->schema();
      for (const schema::EdgeType& edge : schema.edge_types())
        ends_[edge.id] = {schema.from_type(edge).id, schema.to_type(edge).id};
    }
    const auto note = [&](std::string_view key, std::string_view value) -> Status {
      BRAID_ASSIGN(const auto marks, table::marks_of_entry(key, value));
      for (const table::Mark& mark : marks) {
        const table::JoinEnd end = table::JoinEnd::decode(mark.detail);
        ids_.emplace(hashed(mark.table, end.other_id), end.other_id);
        if (!end.is_absorbed || !end.is_earlier) continue;
        absorbed_by_.emplace(TableRow(mark.table, end.other_id), Absorbed{mark.row, mark.origin});
        survivors_.emplace(HashedRow(mark.table, mark.row), end.other_id);
      }
      return Unit{};
    };
    for (const auto& [id, type] : types_) {
      BRAID_TRY(visit_state(
          *root_.state,
          table::mark_kind_prefix(id, manifest::kMainIncarnation, table::MarkKind::kJoined), note));
    }
    return Unit{};
  }

  /// Hashes every stored id of the tables that have absorptions, once.
  Status find_absorbed_ids() {
    if (std::exchange(has_searched_, true)) return Unit{};
    std::set<TableId> tables;
    for (const auto& [row, survivor] : survivors_) tables.insert(row.first);
    const auto note = [&](TableId table, std::string_view id) {
      if (const HashedRow row = hashed(table, id); survivors_.contains(row)) ids_.emplace(row, id);
    };
    BRAID_TRY(visit_stored_ids(store_, root_, tables, note));
    // A series outlives its node, whose element id may begin with the name of a type.
    const auto note_owner = [&](std::string_view key, std::string_view) -> Status {
      BRAID_ASSIGN(const state::DomainEntryKey entry, state::decode_domain_entry_key(key));
      const std::string node(series::node_of_entry(entry.key));
      for (const TableId table : tables) {
        note(table, node);
        note(table, std::string_view(node).substr(node.find(':') + 1));
      }
      return Unit{};
    };
    return visit_state(*root_.state, state::domain_prefix(series::kDomain), note_owner);
  }

  /// Directly or not. It omits those whose ids have expired, which no stored edge has.
  Result<std::vector<AbsorbedNode>> nodes_absorbed_by(const TableRow& node) {
    std::vector<AbsorbedNode> all;
    std::set<std::string> seen{node.second};
    for (std::vector<std::string> pending{node.second}; !pending.empty();) {
      const TableRow survivor(node.first, std::move(pending.back()));
      pending.pop_back();
      for (auto [at, end] = absorbed_by_.equal_range(survivor); at != end; ++at) {
        BRAID_TRY(find_absorbed_ids());
        const auto id = ids_.find({node.first, at->second.row});
        if (id == ids_.end()) continue;
        all.push_back({id->second, survivor.second, at->second.origin});
        if (seen.insert(id->second).second) pending.push_back(id->second);
      }
    }
    return all;
  }

  /// Sets `folded_` for the edges among the names.
  Status find_folds(std::span<const NamedRow> names) {
    folded_.clear();
    if (std::ranges::none_of(names, [](const NamedRow& name) { return name.written.is_edge; }))
      return Unit{};
    BRAID_ASSIGN(const ErasedEntity named, find_entity(store_, root_, names));
    std::vector<FoldingEdge> edges;
    std::set<std::tuple<TableId, std::string, std::string, std::string>> seen;
    NamedRow sources;
    for (const auto& [naming, row] : named.versions) {
      const schema::TypeRef type = naming.type();
      if (!is_whole_edge(type, row) || !named.is_named(type->id, row.id) ||
          !seen.emplace(type->id, row.id, row.src, row.dst).second)
        continue;
      const auto [from, to] = ends_.at(type->id);
      FoldingEdge edge{type, row};
      BRAID_ASSIGN(edge.at_source, nodes_absorbed_by({from, row.src}));
      BRAID_ASSIGN(edge.at_target, nodes_absorbed_by({to, row.dst}));
      if (edge.at_source.empty() && edge.at_target.empty()) continue;
      sources.candidates.emplace(from, row.src);
      for (const AbsorbedNode& node : edge.at_source) sources.candidates.emplace(from, node.id);
      edges.push_back(std::move(edge));
    }
    if (edges.empty()) return Unit{};
    BRAID_ASSIGN(const ErasedEntity nearby, find_entity(store_, root_, std::span(&sources, 1)));
    std::map<TableId, std::vector<const table::RowImage*>> versions;
    for (const auto& [naming, row] : nearby.versions) {
      if (is_whole_edge(naming.type(), row)) versions[naming.type()->id].push_back(&row);
    }
    for (const FoldingEdge& edge : edges) {
      BRAID_ASSIGN(const auto found,
                   find_folded_edges(store_, root_, edge, versions[edge.type->id]));
      for (const FoldedEdge& each : found)
        folded_.emplace(TableRow(edge.type->id, edge.row.id), each);
    }
    return Unit{};
  }

  /// Names another row of `table`, which is one of the tables of `like`.
  NamedRow name_beside(const NamedRow& like, TableId table, const std::string& id) const {
    const schema::TypeRef type = types_.at(table);
    if (type->is_schemaless) {
      return {.written = {std::string(kAnyLabel), id, type.is_edge},
              .candidates = {{table, id}},
              .has_label = true};
    }
    NamedRow name{{type->name, id, type.is_edge}, {}};
    for (const TableRow& row : like.candidates) {
      if (row.first == table || types_.at(row.first)->name == type->name)
        name.candidates.emplace(row.first, id);
    }
    return name;
  }

  Status follow(NamedRow& name, std::vector<NamedRow>& absorbed) {
    for (const TableRow& row : name.candidates) {
      // The survivor is a later form, which may have values of other entities too.
      for (auto [at, end] = survivors_.equal_range(hashed(row.first, row.second)); at != end;
           ++at) {
        name.namesakes.emplace_back(TableRow(row.first, at->second),
                                    name_beside(name, row.first, at->second).written);
      }
      for (auto [at, end] = absorbed_by_.equal_range(row); at != end; ++at)
        BRAID_TRY(follow_absorption(name, row.first, at->second, absorbed));
      for (auto [at, end] = folded_.equal_range(row); at != end; ++at) {
        const FoldedEdge& edge = at->second;
        BRAID_TRY(add_form(name, {row.first, edge.id}, edge.origin, edge.is_certain, absorbed));
      }
    }
    return Unit{};
  }

  Status follow_absorption(NamedRow& name, TableId table, const Absorbed& mark,
                           std::vector<NamedRow>& absorbed) {
    BRAID_TRY(store_.step_row());
    BRAID_TRY(find_absorbed_ids());
    const auto id = ids_.find({table, mark.row});
    if (id == ids_.end()) {
      name.nameless.emplace(table, mark.row);
      return Unit{};
    }
    return add_form(name, {table, id->second}, mark.origin, true, absorbed);
  }

  /// `origin` has absorbed the row, or may have if that is not certain.
  Status add_form(NamedRow& name, const TableRow& row, table::CommitPlace origin, bool is_certain,
                  std::vector<NamedRow>& absorbed) {
    if (erased_.contains(row)) return Unit{};
    NamedRow other = name_beside(name, row.first, row.second);
    BRAID_ASSIGN(const auto verdict, judge_.judge(origin, types_.at(row.first), other));
    if (!is_certain && !verdict.disputed_on.empty()) return Unit{};  // it was only moved
    if (verdict.is_withdrawn || !is_certain) {
      name.namesakes.emplace_back(row, std::move(other.written));
    } else if (!verdict.disputed_on.empty()) {
      disputed_.emplace(row, disputed_absorption(name.written, other.written, verdict.disputed_on));
    } else {
      erased_.insert(row);
      absorbed.push_back(std::move(other));
    }
    return Unit{};
  }

  const history::Store& store_;
  const manifest::Root& root_;
  const std::uint64_t salt_;
  AbsorptionJudge judge_;
  /// The newest version of each table.
  std::map<TableId, schema::TypeRef> types_;
  /// The marks by their survivors, and the inverse. The mark of a key counts as an absorbed row.
  std::multimap<TableRow, Absorbed> absorbed_by_;
  std::multimap<HashedRow, std::string> survivors_;
  std::map<HashedRow, std::string> ids_;
  /// The node tables of each edge table.
  std::map<TableId, std::pair<TableId, TableId>> ends_;
  std::multimap<TableRow, FoldedEdge> folded_;
  bool has_searched_ = false;
  std::set<TableRow> erased_;
  std::map<TableRow, Error> disputed_;
};

}  // namespace

Status follow_joins(const history::Store& store, const manifest::Root& root,
                    std::span<NamedRow> names) {
  BRAID_TRY(follow_joined_ids(store, root, names));
  return FormFinder(store, root).run(names);
}

}  // namespace braid::engine
