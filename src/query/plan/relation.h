// SPDX-License-Identifier: Apache-2.0
// The operator algebra that every query language lowers to.
//
// A relation is a sequence of operators, each of which transforms the rows of the one before it.
// The first operator of a statement gets one row without slots. That of a nested relation gets one
// row of the enclosing relation, whose slots stay visible in all of the nested one. Operators keep
// the order of their input rows, and keep all slots unless they say otherwise.
//
// Labels, edge types and properties are named, so the same operators serve typed and schemaless
// graphs (names.h).
// Layer: plan. Threads: values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/value/type.h"
#include "braid/ids.h"
#include "braid/procedure.h"
#include "braid/warning.h"
#include "query/plan/expression.h"
#include "query/plan/procedure_signature.h"

namespace braid::schema {
class Schema;
}  // namespace braid::schema

namespace braid::algebra {

inline constexpr std::uint32_t kUnboundedHops = UINT32_MAX;

struct GivenValue;
struct StatedType;

/// What decides the type in which a value is written. Each member is null if it has no such part.
struct ValueOrigin {
  /// The parts that come from parameters (given_values.h).
  std::shared_ptr<const GivenValue> given = {};
  /// The parts that come from conversions (stated_types.h).
  std::shared_ptr<const StatedType> stated = {};
};

struct Binding {
  Slot slot = 0;
  Expression value;
};

struct NodePattern {
  Slot slot = 0;
  /// The node has all of them.
  std::vector<std::string> labels = {};
};

/// How an edge pattern matches.
enum class Traversal : std::uint8_t {
  edge,          ///< one row for each edge; an undirected loop matches once
  trails,        ///< one row for each path that repeats no edge
  shortest,      ///< one of the shortest paths for each pair of nodes; `hops_min` is 0 or 1
  all_shortest,  ///< all of them
  /// One row for each pair whose distance is within the hops. A node's distance to itself is 1 if
  /// it has a loop, and otherwise undefined. The slot is set to the distance.
  reachable,
  /// One row for each pair that a trail joins; `hops_min` is 0 or 1. The slot is set to the length
  /// of the shortest such trail. Only the optimizer uses it.
  nearest,
};

enum class Direction : std::uint8_t { outgoing, incoming, both };

/// A sequence of edges that a path repeats.
struct PathSegment {
  struct Step {
    Direction direction = Direction::outgoing;
    std::vector<std::string> types = {};
  };
  std::vector<Step> steps;
  /// Where the conditions see one repetition: a node, then an edge and a node for each step.
  Slots slots = {};
  std::vector<Expression> conditions = {};
  std::uint32_t repetitions_min = 1;
  std::uint32_t repetitions_max = 1;
  /// The node between this segment and the next, and the conditions on it.
  Slot junction = 0;
  std::vector<Expression> junction_conditions = {};
};

/// What a path may repeat: anything, only nodes, or nothing.
enum class PathMode : std::uint8_t { walk, trail, acyclic };

/// The paths of an edge pattern that its other members cannot describe. With Traversal::trails it
/// matches all paths of one segment. For each pair of ends, `shortest` matches the `count` shortest
/// paths, and `all_shortest` all paths of the `count` smallest lengths.
///
/// With several segments, EdgePattern::slot holds the list of edges of the first, and then a
/// junction and such a list for each of the others.
struct PathPattern {
  std::vector<PathSegment> segments;
  PathMode mode = PathMode::trail;
  /// Uses no slots. Nothing stands for 1.
  std::optional<Expression> count = {};
  // These see a path in the slots of the edge pattern, before paths are selected.
  std::vector<Expression> conditions = {};
  /// If one fails, it fails for every longer path between the same ends; with Traversal::trails,
  /// for every continuation of the path.
  std::vector<Expression> bounds = {};
  /// Set by the optimizer. Later operators reject the ends that fail these, so it may omit them.
  std::vector<Expression> end_conditions = {};
  /// The slots of the Match that must be defined first.
  Slots needs = {};
  /// Whether a path that has edges may end where it starts.
  bool has_cycles = true;
  /// The rest of the edge pattern describes the paths between different nodes exactly.
  bool is_only_for_cycles = false;
};

struct EdgePattern {
  /// The edge, or the list of a path's edges in order from `from` to `to`.
  Slot slot = 0;
  Slot from = 0;
  Slot to = 0;
  /// As seen from `from`.
  Direction direction = Direction::outgoing;
  /// Each edge has one of them. Empty: any type.
  std::vector<std::string> types = {};
  Traversal traversal = Traversal::edge;
  std::uint32_t hops_min = 1;
  std::uint32_t hops_max = 1;
  /// Of trails and shortest paths: true of every edge, or of every node including both ends, which
  /// the condition sees in its slot. Other slots that it uses are defined before the Match.
  std::vector<Binding> each_edge = {};
  std::vector<Binding> each_node = {};
  /// Match::has_distinct_edges applies among the edges with the same number.
  std::uint32_t clause = 0;
  /// If set, `direction` and `types` cover all of its steps, and the hops limit the whole path.
  std::optional<PathPattern> path = {};
};

/// What a write relies on in a pattern without keys (use_marking.h).
enum class Reliance : std::uint8_t {
  none,  ///< the pattern is not recorded
  seen_rows,
  all_rows,  ///< its matches are counted, limited, optional or tested for absence
  merged,    ///< it is the pattern of a MERGE
};

/// Extends each row with every match of a pattern. The optimizer replaces it by scans, index
/// lookups, expansions, filters and joins. A slot that is already defined, here or earlier, must
/// match its value, and null matches nothing.
struct Match {
  /// Includes the ends of all edges. A slot may be listed more than once.
  std::vector<NodePattern> nodes = {};
  std::vector<EdgePattern> edges = {};
  /// Those that can fail are evaluated in order, and only for rows that pass all the others.
  std::vector<Expression> conditions = {};
  /// No edge occurs twice in one match.
  bool has_distinct_edges = true;
  /// If the plan has a choice, it starts at one of these nodes or edges.
  Slots starts = {};
  Reliance reliance = Reliance::none;
  /// Its matches serve only the statement's result.
  bool is_returned = false;
  /// The statement deletes the elements in these slots.
  Slots deleted = {};
};

/// A Match with labels, edge types or property names that depend on the row. The runtime completes
/// and plans it once for each combination of them.
struct DynamicMatch {
  using Names = std::vector<std::string>;
  struct Part {
    /// Holds a list of strings.
    Slot names = 0;
    std::function<void(const Names&, const schema::Schema&, Match&)> add;
  };
  /// One Match, which the optimizer does not see.
  Relation incomplete;
  std::vector<Part> parts;
  /// The slots of the input that the complete Match uses, and those of the parts.
  Slots inputs = {};
};

/// In a schemaless graph: a row passes if it has all labels of one of the lists. Empty: any row.
using LabelTest = std::vector<std::vector<std::string>>;

/// Every row of some node tables.
struct Scan {
  Slot slot = 0;
  std::vector<TableId> tables;
  LabelTest labels = {};
};

/// Rows of one table by key or secondary index. It may return too many, so its conditions follow
/// it as a filter.
struct IndexLookup {
  /// For `text` and `vector`, `equal` holds the operands of the search after the first. A vector
  /// lookup returns all rows, and its order is approximate.
  enum class By : std::uint8_t { id, element_id, key, integer_id, properties, label, text, vector };
  Slot slot = 0;
  TableId table;
  By by = By::key;
  /// The first ones have the values `equal`. The rest of this struct applies to the next one.
  std::vector<std::string> properties = {};
  std::vector<Expression> equal = {};
  std::optional<Expression> one_of = {};
  /// Inclusive.
  std::optional<Expression> low = {};
  std::optional<Expression> high = {};
  std::optional<Expression> prefix = {};
  /// Whether the rows must come in the order of that property, and in which.
  bool is_ordered = false;
  bool descending = false;
  bool nulls_first = false;
  /// It may omit the rows that fail this.
  LabelTest labels = {};
  /// In a schemaless graph, a label or edge type that the pattern requires, or empty.
  std::string label = {};
};

/// Follows an edge pattern, of fixed or variable length, from its defined `from` slot.
struct Expand {
  struct Neighbors {
    Slot of = 0;
    Direction direction = Direction::outgoing;
    std::vector<TableId> tables;
    std::vector<std::string> types = {};
  };
  EdgePattern pattern;
  std::vector<TableId> tables = {};
  /// `to` is defined too.
  bool is_closing = false;
  /// The list of edges runs from `to` to `from`.
  bool is_reversed = false;
  /// Edges, or lists of edges, that it must not use.
  Slots distinct_from = {};
  /// It can meet one of those only if that is a loop.
  bool repeats_only_loops = false;
  /// Returns each row once, with the number of its matches in this slot.
  std::optional<Slot> count_into = {};
  /// The result does not depend on how often it returns equal rows.
  bool may_drop_duplicates = false;
  // These three apply to a single hop.
  /// Nodes that `to` must differ from.
  Slots other_than = {};
  /// Later operators keep only the rows whose `to` is in all of these sets, so it may omit others.
  std::vector<Neighbors> within = {};
  LabelTest to_labels = {};
};

/// Keeps the rows for which all conditions are true, evaluating them in order.
struct Filter {
  enum class Mode : std::uint8_t {
    exact,
    tentative,  ///< keeps the rows if a condition fails, since they may be removed later
    recheck,    ///< repeats tentative conditions, if one has failed
    // The conditions of these are values of any type.
    computable,      ///< keeps the rows for which none of them fails
    not_computable,  ///< keeps the other rows
  };
  std::vector<Expression> conditions;
  Mode mode = Mode::exact;
};

/// Adds slots. A binding sees those before it.
struct Project {
  std::vector<Binding> bindings;
};

/// One row for each element of a list; none for null, and one for any other value.
struct Unwind {
  Binding list;
};

/// A hash join with a relation that uses no slot of the input. Without keys, the product.
struct Join {
  Relation right;
  std::vector<Expression> left_keys = {};
  std::vector<Expression> right_keys = {};
};

/// A correlated join: runs `inner` for each row.
struct Apply {
  enum class Kind : std::uint8_t {
    inner,     ///< the row with each result
    optional,  ///< the same, or once with nulls if there is no result
    semi,      ///< the row, if there is a result
    anti,      ///< the row, if there is none
    effect,    ///< the row; `inner` is run for what it writes
  };
  Kind kind = Kind::inner;
  Relation inner;
  // Set by the optimizer, for `inner` and `optional`.
  /// The slots that `inner` defines.
  Slots defined = {};
  /// Defined as true by the last operator of `inner`, so that its results can be counted.
  std::optional<Slot> marker = {};
  /// Returns each row at most once, with the marker and the number of rows that it stands for.
  std::optional<Slot> count_into = {};
};

/// For each row, all results of each branch.
struct Union {
  struct Branch {
    Relation relation;
    /// Where each of Union::slots gets its value. It may be that slot itself.
    Slots slots;
  };
  std::vector<Branch> branches;
  Slots slots;
};

/// One row for each group, in order of first appearance; without keys, exactly one row. Slots that
/// were defined earlier in the same relation end here.
struct Aggregate {
  struct Call {
    Slot slot = 0;
    /// nullptr counts: rows if there is no argument, otherwise values that are not null.
    std::shared_ptr<const datum::AggregateFunction> function = {};
    std::vector<Expression> arguments = {};
    bool is_distinct = false;
    SourceSpan span = {};
    /// If set, it supplies the accumulator, and `function` only the name.
    const ProcedureSignature* built_in = nullptr;
  };
  std::vector<Binding> keys = {};
  std::vector<Call> calls = {};
  /// Each row stands for as many as the product of these slots (Expand::count_into).
  Slots weights = {};
};

/// The first of the rows that have equivalent values in these slots.
struct Distinct {
  Slots slots;
};

/// A stable sort by datum::order().
struct Sort {
  struct Key {
    Expression value;
    bool descending = false;
    /// Where nulls are in the result, whatever the direction.
    bool nulls_first = false;
  };
  std::vector<Key> keys;
  /// The input is already ordered by the first key.
  bool is_presorted = false;
};

/// The counts use no slots. They must be integers that are not negative.
struct Limit {
  std::optional<Expression> offset = {};
  std::optional<Expression> count = {};
};

/// One row for each that a procedure returns. A procedure without results keeps the input row.
struct ProcedureCall {
  /// Null if `built_in` is set.
  std::shared_ptr<const Procedure> procedure = {};
  std::vector<Expression> arguments = {};
  /// One for each result.
  Slots slots = {};
  SourceSpan span = {};
  const ProcedureSignature* built_in = nullptr;
  /// Of the arguments of a procedure that writes. It may be empty.
  std::vector<ValueOrigin> origins = {};
};

// A write reads all of its input before it changes anything, and makes all of its changes before
// the next operator reads.

struct Create {
  struct Element {
    Slot slot = 0;
    /// The labels of a node, or the one type of an edge.
    std::vector<std::string> labels = {};
    /// A map. It may use the elements before this one.
    std::optional<Expression> properties = {};
    bool is_edge = false;
    Slot source = 0;
    Slot target = 0;
    /// The edge is made in the other direction if the schema allows only that.
    bool is_undirected = false;
    SourceSpan span = {};
    /// A list of strings, which follow `labels`.
    std::optional<Expression> dynamic_labels = {};
    ValueOrigin origin = {};
  };
  std::vector<Element> elements;
  /// For MERGE, which could never match a null property.
  bool rejects_nulls = false;
};

/// How the new value of a property depends on its old one, for the footprint.
enum class Assignment : std::uint8_t { unrecorded, blind, relative, computed, tested };

/// Changes nodes and edges. All targets and values see the graph as it was before the operator. Of
/// several values for one property, that of the last row and item stays. A null target is skipped.
struct Update {
  struct Item {
    enum class Kind : std::uint8_t {
      set_property,        ///< `names[0]`; null removes it
      replace_properties,  ///< with those of a map, node or edge
      merge_properties,
      add_labels,  ///< `names`, and the strings of `value` if that is a list
      remove_labels,
    };
    Kind kind = Kind::set_property;
    Expression target;
    std::vector<std::string> names = {};
    Expression value = {};
    SourceSpan span = {};
    /// Lets values accumulate: in this slot, this item and the following ones see the properties of
    /// the target with the changes of earlier rows and items.
    std::optional<Slot> so_far = {};
    /// The properties that are read from that slot. Empty: any.
    std::vector<std::string> so_far_names = {};
    ValueOrigin origin = {};
    Assignment assignment = Assignment::unrecorded;
  };
  std::vector<Item> items;
};

/// Deletes nodes, edges and paths. Without `detach`, the statement fails if a deleted node still
/// has an edge at its end.
struct Delete {
  std::vector<Expression> targets;
  bool detach = false;
};

/// For each row in turn: `on_match` for the results of `match`, or `on_create` if it has none.
/// `on_create` defines the same slots as `match`, and `on_match` none. The results for one row are
/// in the order of their element ids.
struct Merge {
  Relation match;
  Relation on_create;
  Relation on_match;
  /// `match` before planning, if each condition is `element.name = value` and the values depend
  /// only on the input row. The runtime can then join many rows with it.
  std::shared_ptr<const Match> pattern = {};
  /// The updates do not change those values.
  bool has_fixed_values = false;
  /// The updates of different elements commute with each other, and with matching and creating.
  bool may_defer_updates = false;
};

struct Operator {
  std::variant<Match, Scan, IndexLookup, Expand, Filter, Project, Unwind, Join, Apply, Union,
               Aggregate, Distinct, Sort, Limit, ProcedureCall, Create, Update, Delete, Merge,
               DynamicMatch>
      details;
  // Set by the optimizer.
  double estimated_rows = 0;
  /// Slots that this operator uses or defines and no later one needs, ascending.
  Slots dropped = {};
};

struct Statement {
  enum class Mode : std::uint8_t { run, explain, profile };
  struct Output {
    std::string name;
    Slot slot = 0;
    /// If set, adapts each value to the language's result types.
    std::function<Value(Value)> convert = {};
    /// The type of the values other than null, if the compiler knows it.
    std::optional<columnar::PropertyType> type = {};
  };
  Relation relation;
  /// Empty: the statement returns no rows.
  std::vector<Output> outputs;
  /// One for each slot, for plans; empty for a slot without a name.
  std::vector<std::string> slot_names;
  std::vector<std::string> parameters;
  Mode mode = Mode::run;
  datum::F32As f32_as = datum::F32As::decimal;
  /// Conditions that can fail may be evaluated early, or through an index. A plan may then skip a
  /// row that would have caused an error.
  bool may_skip_errors = false;
  /// Whether id() is Expression::Kind::integer_id.
  bool has_integer_ids = false;
  /// The greatest of any call in it.
  Effect effect = Effect::none;
  /// If set, finds what is probably a mistake, given the values of the parameters by name.
  /// Positions do not count the first `added_lines` of the text.
  std::function<std::vector<Warning>(const std::map<std::string, Value, std::less<>>&,
                                     std::uint32_t added_lines)>
      warnings = {};

  Slot add_slot(std::string name = {}) {
    slot_names.push_back(std::move(name));
    return static_cast<Slot>(slot_names.size() - 1);
  }
};

}  // namespace braid::algebra
