// SPDX-License-Identifier: Apache-2.0
// apoc.refactor.mergeNodes.
#include <algorithm>
#include <array>
#include <set>
#include <tuple>

#include "query/apoc/routine.h"
#include "query/datum/compare.h"
#include "query/datum/functions/java_pattern.h"
#include "query/datum/functions/value_counts.h"
#include "query/runtime/stages/type_keeper.h"
#include "storage/table/row_naming.h"

namespace braid::apoc {
namespace {

/// What happens to a property that both elements have.
enum class Clash : std::uint8_t { overwrite, discard, combine };

Result<Clash> clash_named(const Datum& value) {
  const std::string_view name = value.is(Type::string) ? value.text() : "";
  if (name == "overwrite" || name == "override") return Clash::overwrite;
  if (name == "discard") return Clash::discard;
  if (name == "combine") return Clash::combine;
  return invalid_argument(
      "`properties` must be 'overwrite', 'discard' or 'combine', or a map of these");
}

class NodeMerger {
 public:
  explicit NodeMerger(Routine& call) : call_(call), graph_(call.graph) {}

  Status run() {
    BRAID_TRY(configure(call_[1]));
    BRAID_ASSIGN(const auto nodes, call_.elements_in(call_[0], Type::node));
    if (nodes.empty()) return Unit{};
    target_ = nodes.front();
    BRAID_TRY(graph_.check_exists(target_));
    members_.insert(nodes.begin(), nodes.end());
    if (merges_edges_) BRAID_TRY(note_target());
    if (merges_edges_ && members_.size() > 1) BRAID_TRY(move_edges(target_));
    for (const Element node : nodes) {
      if (node == target_ || graph_.changes().is_deleted(node)) continue;
      BRAID_ASSIGN(const Names labels, call_.labels(node));
      BRAID_TRY(runtime::TypeKeeper::of(call_.context()).set_labels(target_, labels, true));
      BRAID_TRY(move_edges(node));
      BRAID_TRY(absorb(node, target_, Clash::overwrite));
    }
    return call_.emit({node_value(target_)});
  }

 private:
  Status configure(const Datum& config) {
    BRAID_TRY(check_options(config, {"properties", "mergeRels", "produceSelfRel",
                                     "preserveExistingSelfRels", "singleElementAsArray"}));
    BRAID_ASSIGN(merges_edges_, flag(config, "mergeRels", false));
    BRAID_ASSIGN(makes_loops_, flag(config, "produceSelfRel", true));
    BRAID_ASSIGN(keeps_loops_, flag(config, "preserveExistingSelfRels", true));
    BRAID_ASSIGN(always_lists_, flag(config, "singleElementAsArray", false));
    BRAID_ASSIGN(Datum rules, option(config, "properties"));
    if (rules.is_null()) return Unit{};
    if (!rules.is(Type::map)) rules = Datum::map({{".*", rules}});
    otherwise_ = Clash::overwrite;
    for (const auto& [source, name] : rules.entries()) {
      BRAID_ASSIGN(const Clash clash, clash_named(name));
      if (source == ".*") {
        otherwise_ = clash;
        continue;
      }
      constexpr std::uint64_t kPatternBytes = 65'536;
      BRAID_TRY(call_.memory.grow(kPatternBytes));
      BRAID_TRY(call_.budget.poll());
      BRAID_ASSIGN(auto pattern, functions::JavaPattern::compile(source));
      rules_.emplace_back(std::move(pattern), clash);
    }
    return Unit{};
  }

  Result<Clash> clash_of(std::string_view name, Clash usual) const {
    const auto poll = [this] { return call_.budget.poll(); };
    std::optional<Clash> found;
    for (const auto& [pattern, clash] : rules_) {
      if (pattern.source() == name) return clash;
      BRAID_ASSIGN(const bool matches, pattern.matches(name, poll));
      if (matches && !found) found = clash;
    }
    return found.value_or(otherwise_.value_or(usual));
  }

  /// Moves the properties, and deletes `from`. A node is not detached, so the statement fails if a
  /// row rule hides one of its edges.
  Status absorb(Element from, Element into, Clash usual) {
    BRAID_ASSIGN(Datum::Map properties, graph_.properties(from));
    BRAID_ASSIGN(const std::vector<Computed> vectors, computed_vectors(properties, into));
    BRAID_ASSIGN(const bool is_stated, is_own(from));
    const Datum::Map stated = is_stated ? properties : Datum::Map();
    for (auto& [text, value] : properties) {
      BRAID_TRY(call_.budget.step(1 + rules_.size()));
      if (std::ranges::count(vectors, text, &Computed::name) > 0) continue;
      BRAID_ASSIGN(const Datum present, graph_.property(into, text));
      BRAID_ASSIGN(const Clash clash, present.is_null() ? Clash::overwrite : clash_of(text, usual));
      if (clash == Clash::discard) continue;
      BRAID_ASSIGN(value,
                   runtime::TypeKeeper::of(call_.context()).keep_moved(from, into, text, value));
      if (clash == Clash::combine) {
        BRAID_ASSIGN(value, combined(present, value));
      }
      runtime::GraphWriter::PropertyName name{text};
      BRAID_TRY(call_.writer().set_property(into, name, std::move(value)));
    }
    for (const Computed& vector : vectors) BRAID_TRY(follow_text(vector, into));
    if (is_stated) BRAID_TRY(note_stated(from, stated, into));
    return call_.writer().remove_absorbed(from, into);
  }

  /// Whether the statement or its transaction has created the row, other than by moving an edge.
  Result<bool> is_own(Element row) {
    const runtime::Draft* const draft = graph_.changes().find(row);
    if (draft != nullptr && draft->is_new && !draft->is_moved) return true;
    const table::Image& image = call_.source().image;
    const bool has_lost_id = draft != nullptr && draft->is_moved && !draft->has_given_id;
    if (image.branch().value < table::kPrivateFork || has_lost_id) return false;
    if (!committed_) committed_ = image.ancestor(1);
    BRAID_ASSIGN(const auto found,
                 committed_->find(graph_.table_of(row).type().id, graph_.id(row).text()));
    return !found;
  }

  /// The stored edge whose id a moved one has inherited, or else the row itself.
  Element before_moves(Element row) const {
    const runtime::Changes& changes = graph_.changes();
    const runtime::Draft* draft = changes.find(row);
    for (auto at = changes.absorptions.rbegin();
         draft != nullptr && draft->is_moved && at != changes.absorptions.rend(); ++at) {
      if (at->first != row || changes.find(at->second)->heir != draft) continue;
      row = at->second;
      draft = changes.find(row);
    }
    return row;
  }

  /// No commit has the absorbed row, so the write asserts the survivor instead, as MERGE does. A
  /// discarded value counts as one that ON CREATE would have set.
  Status note_stated(Element from, const Datum::Map& properties, Element into) {
    using Role = algebra::UseProbe::Cells::Role;
    BRAID_ASSIGN(const bool is_stated, is_own(into));
    if (is_stated || !call_.context().recorder) return Unit{};
    if (graph_.changes().is_new(into) && !graph_.changes().find(into)->has_given_id) {
      graph_.changes().draft_of(into).is_moved = false;  // a keyed edge, which has a new id
      return Unit{};
    }
    const Element stored = before_moves(into);
    const auto probe = std::make_shared<algebra::UseProbe>();
    probe->cells = {{Role::pattern}, {Role::on_create}};
    BRAID_ASSIGN(probe->cells[0].labels, call_.labels(from));
    for (const auto& [name, value] : properties) {
      BRAID_ASSIGN(const Datum kept, graph_.property(into, name));
      const bool is_kept = datum::compare(datum::Comparison::equal, kept, value).value_or(false);
      probe->cells[is_kept ? 0 : 1].properties.emplace_back(name);
    }
    const datum::ColumnPointer row = datum::share(datum::Column::constant(node_value(stored)));
    call_.context().recorder->note_probe(probe, std::array{row, row}, 1);
    return Unit{};
  }

  /// A merge moves the edges of a node that it joins, and then unites them as this call would have.
  /// Only a node that was written since its branch left main can be joined.
  Status note_target() {
    const table::Image& image = call_.source().image;
    const table::LineageStep& main = image.lineage().back();
    if (!call_.context().recorder || !call_.request().id_basis || image.lineage().size() == 1)
      return Unit{};
    if (!graph_.changes().is_new(target_)) {
      BRAID_ASSIGN(const auto found, image.whole().find(graph_.table_of(target_).type().id,
                                                        graph_.id(target_).text()));
      if (found && found->stamp <= main.up_to) return Unit{};
    }
    call_.context().recorder->note_set(target_, table::kEndsCell, algebra::Assignment::blind);
    return Unit{};
  }

  /// Records that the type and the ends identify a moved edge, so that a merge can join it. It has
  /// the id of `edge`.
  void note_united(Element edge, Element moved) {
    const runtime::Draft& draft = *graph_.changes().find(moved);
    if (!call_.context().recorder || !call_.request().id_basis || !draft.has_given_id) return;
    call_.context().recorder->note_set(draft.is_moved ? edge : moved, table::kEndsCell,
                                       algebra::Assignment::blind);
  }

  /// A computed vector of the surviving node, before it absorbs another.
  struct Computed {
    std::string name;
    std::string source;
    Datum own_text = {};
    Datum other_text = {};
    Datum other_vector = {};
  };

  Result<std::vector<Computed>> computed_vectors(const Datum::Map& absorbed, Element into) {
    std::vector<Computed> found;
    const schema::NodeType* const type = graph_.schema().node_type(graph_.table_of(into).type().id);
    if (type == nullptr || type->embeds.empty()) return found;
    BRAID_ASSIGN(const Names labels, call_.labels(into));
    for (const schema::Embed& embed : type->embeds) {
      Computed vector{embed.vector_field, embed.text_field};
      if (!type->is_schemaless) {
        vector = {type->properties[embed.property].name, type->properties[embed.source].name};
      } else if (std::ranges::find_first_of(labels, embed.index->labels) == labels.end() ||
                 std::ranges::count(found, vector.name, &Computed::name) > 0) {
        continue;
      }
      BRAID_ASSIGN(vector.own_text, graph_.property(into, vector.source));
      for (const auto& [name, value] : absorbed) {
        if (name == vector.source) vector.other_text = value;
        if (name == vector.name) vector.other_vector = value;
      }
      found.push_back(std::move(vector));
    }
    return found;
  }

  /// Gives the node the vector of the text that it has now. The commit computes a missing one.
  Status follow_text(const Computed& vector, Element into) {
    const auto text_in = [](const Datum& value) {
      return value.is(Type::string) ? value.text() : std::string_view();
    };
    BRAID_ASSIGN(const Datum text, graph_.property(into, vector.source));
    BRAID_ASSIGN(const Datum present, graph_.property(into, vector.name));
    if (text_in(text) == text_in(vector.own_text) && !present.is_null()) return Unit{};
    Datum value = text_in(text) == text_in(vector.other_text) ? vector.other_vector : Datum();
    if (value.is_null() && present.is_null()) return Unit{};
    runtime::GraphWriter::PropertyName name{vector.name};
    return call_.writer().set_property(into, name, std::move(value));
  }

  Result<Datum> combined(const Datum& first, const Datum& second) {
    functions::ValueCounts values(call_.budget);
    BRAID_TRY(values.add(items_of(first)));
    BRAID_TRY(values.add(items_of(second)));
    const bool is_list =
        always_lists_ || (first.is(Type::list) && !graph_.schema().is_schemaless());
    return values.distinct().size() == 1 && !is_list ? values.distinct()[0]
                                                     : Datum::list(values.distinct());
  }

  Status move_edges(Element node) {
    std::vector<Hop> hops;
    BRAID_TRY(call_.append_hops(node, {}, Direction::both, hops));
    call_.sort_hops(hops);
    for (const Hop& hop : hops) {
      const bool stays = node == target_;
      const bool is_loop = members_.contains(hop.node);
      // An edge between the target and another member moves with that member.
      if (stays && is_loop && (hop.node != node || keeps_loops_)) continue;
      if (is_loop && !makes_loops_) {
        BRAID_TRY(call_.writer().remove(hop.edge, false));
        continue;
      }
      BRAID_ASSIGN(const Element start, graph_.end_of(hop.edge, true));
      const Element other = is_loop ? target_ : hop.node;
      BRAID_TRY(start == node ? place(hop.edge, target_, other, stays)
                              : place(hop.edge, other, target_, stays));
    }
    return Unit{};
  }

  Status place(Element edge, Element from, Element to, bool stays) {
    constexpr std::uint64_t kEntryBytes = 128;
    BRAID_ASSIGN(const Names type, call_.labels(edge));
    BRAID_TRY(call_.memory.grow(kEntryBytes + type[0].size()));
    const auto [kept, is_first] = edges_.try_emplace({type[0], from, to}, edge);
    if (stays && is_first) return Unit{};
    if (is_first || !merges_edges_) {
      runtime::GraphWriter::NewRows kind{type};
      BRAID_ASSIGN(kept->second, call_.writer().create_edge(kind, from, to));
      BRAID_TRY(call_.writer().inherit_id(kept->second, edge));
      if (merges_edges_) note_united(edge, kept->second);
    }
    return absorb(edge, kept->second, Clash::combine);
  }

  Routine& call_;
  runtime::GraphView& graph_;
  bool merges_edges_ = false;
  bool makes_loops_ = true;
  bool keeps_loops_ = true;
  bool always_lists_ = false;
  std::vector<std::pair<functions::JavaPattern, Clash>> rules_;
  std::optional<Clash> otherwise_;
  Element target_ = runtime::kNoElement;
  std::set<Element> members_;
  /// The rows before the transaction.
  std::optional<table::Image> committed_;
  /// The edges of the target, by type and ends.
  std::map<std::tuple<std::string, Element, Element>, Element> edges_;
};

}  // namespace

Procedures refactor_procedures() {
  return {define({"apoc.refactor.mergeNodes",
                  {{"nodes", Type::list}, {"config", Type::map}},
                  1,
                  {{"node", Type::node}}},
                 [](Routine& call) { return NodeMerger(call).run(); })};
}

}  // namespace braid::apoc
