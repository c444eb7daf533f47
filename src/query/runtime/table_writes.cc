// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/table_writes.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/env/cap.h"
#include "base/value/number.h"
#include "base/value/value_codec.h"
#include "query/runtime/execution.h"
#include "query/runtime/graph/row_finder.h"
#include "query/runtime/planning.h"

namespace braid::runtime {
namespace {

using By = algebra::IndexLookup::By;

using algebra::TableWrite;

/// A write that changes more rows than this counts as having read its whole table.
constexpr env::Cap kPredicateRowsMax{4'096, 2, env::Beyond::kConflicts};

struct CandidateRow {
  std::string_view id;
  StoredRow row;
};

Result<Batch> field_batch(const TableWrite& write, std::span<const CandidateRow> rows,
                          Context& context) {
  using Part = TableWrite::Field::Part;
  const schema::RecordType& type = *table::type_of(context.graph.schema(), write.table);
  Batch out{rows.size()};
  for (const TableWrite::Field& field : write.fields) {
    const auto value_of = [&](std::size_t i) -> Result<Datum> {
      if (field.part == Part::id) return Datum::view(rows[i].id);
      if (field.part != Part::property) {
        BRAID_ASSIGN(const std::string_view end, rows[i].row.end_id(field.part == Part::source));
        return Datum::view(end);
      }
      return rows[i].row.property_at(type, field.property, write.search.f32_as);
    };
    BRAID_ASSIGN(Column column, build_column(rows.size(), context.budget, value_of));
    out.set(field.slot, std::move(column));
  }
  return out;
}

/// Tests the rows of concurrent commits against the conditions of a write.
struct WriteCondition {
  std::shared_ptr<const TableWrite> write;
  Request request;
  table::Image image;
  exec::Views& views;
  index::IndexStore& indexes;

  /// Also true if a condition fails.
  bool matches_any(std::span<const table::RowImage> rows) const {
    if (rows.empty()) return false;
    exec::ImageViews image_views(views);
    Context context({image, image_views, indexes}, request, write->search);
    std::vector<CandidateRow> candidates;
    for (const table::RowImage& row : rows) candidates.push_back({row.id, {&row}});
    const Result<Batch> batch = field_batch(*write, candidates, context);
    if (!batch) return true;
    const Result<Selection> matches = context.evaluator.select(write->conditions, *batch);
    return !matches || !matches->empty();
  }
};

class WriteRun {
 public:
  WriteRun(const TableWrite& write, std::span<const Value> parameters, Context& context,
           table::MutationBuilder& builder)
      : write_(write),
        type_(*table::type_of(context.graph.schema(), write.table)),
        parameters_(parameters),
        context_(context),
        builder_(builder),
        memory_(context.budget) {}

  Status insert(const std::string& fresh_id);
  /// Returns whether the rows were found by a search, whose condition is not yet in the read set.
  Result<bool> find_rows();
  std::size_t row_count() const { return ids_.size(); }
  Status change_rows();
  /// Adds its conditions to the footprint, as the pattern of a Match.
  Status record_reads();

 private:
  using Assigned = std::vector<std::pair<std::size_t, Value>>;

  Result<Value> constant(const Expression& expression);
  Result<std::string> given_id(const std::optional<Expression>& expression);
  Result<Value> storable(const TableWrite::Assignment& assignment, Value value) const;

  Status find_by_identity();
  Status find_by_endpoint(const Expression& node, state::Direction direction);
  Result<algebra::Relation> search_plan();
  Status search();
  /// Adds a committed row to the candidates, unless an earlier write has replaced it.
  Status offer_committed(TableReader& reader, Element element);
  Status offer(const CandidateRow& row);
  /// Computes the new values of the candidates that meet the conditions.
  Status evaluate_candidates();

  const TableWrite& write_;
  const schema::RecordType& type_;
  std::span<const Value> parameters_;
  Context& context_;
  table::MutationBuilder& builder_;
  std::vector<CandidateRow> candidates_;
  std::vector<std::string> ids_;
  std::vector<Assigned> assigned_;
  datum::Reservation memory_;
};

Result<Value> WriteRun::constant(const Expression& expression) {
  if (expression.kind == Expression::Kind::parameter) return parameters_[expression.slot];
  BRAID_ASSIGN(const Datum value, context_.evaluator.single(expression));
  return context_.graph.to_value(value);
}

Result<std::string> WriteRun::given_id(const std::optional<Expression>& expression) {
  if (!expression) return std::string();
  BRAID_ASSIGN(const Value value, constant(*expression));
  if (const auto* const id = value.as<std::string>()) return *id;
  return located(Error(ErrorCode::type_error, "an id is null; expected String"), expression->span);
}

Result<Value> WriteRun::storable(const TableWrite::Assignment& assignment, Value value) const {
  if (assignment.convert && assignment.value.kind != Expression::Kind::parameter) {
    value = assignment.convert(std::move(value));
  }
  const schema::Property& property = type_.properties[assignment.property];
  const auto* const list = value.as<Value::List>();
  const bool has_null = list != nullptr && property.type.kind != columnar::ScalarKind::json &&
                        std::ranges::any_of(*list, &Value::is_null);
  auto stored = has_null ? std::nullopt : columnar::stored_as(value, property.type);
  if (stored) return *std::move(stored);
  const std::string expected = columnar::to_string(property.type);
  return located(
      Error(ErrorCode::type_error, fmt::format("{}.{} cannot hold this value: expected {}",
                                               type_.name, property.name, expected))
          .with("field", property.name)
          .with("expected", expected)
          .with("actual", has_null ? "a list with null" : columnar::describe(value)),
      assignment.value.span);
}

Status WriteRun::insert(const std::string& fresh_id) {
  table::RowWrite row;
  row.type = &type_;
  row.is_edge = write_.source.has_value();
  row.ordinal = write_.ordinal;
  row.fresh_id = fresh_id;  // X6
  if (write_.id) {
    BRAID_ASSIGN(row.id, given_id(write_.id));
  }
  BRAID_ASSIGN(row.src, given_id(write_.source));
  BRAID_ASSIGN(row.dst, given_id(write_.target));
  row.assigned.reserve(write_.assignments.size());
  for (const TableWrite::Assignment& assignment : write_.assignments) {
    BRAID_ASSIGN(Value value, constant(assignment.value));
    BRAID_ASSIGN(Value stored, storable(assignment, std::move(value)));
    row.assigned.emplace_back(assignment.property, std::move(stored));
  }
  return builder_.insert_resolving_endpoints(row);
}

Status WriteRun::evaluate_candidates() {
  if (candidates_.empty()) return Unit{};
  BRAID_TRY(context_.budget.poll());
  BRAID_ASSIGN(Batch batch, field_batch(write_, candidates_, context_));
  BRAID_ASSIGN(const Selection rows, context_.evaluator.select(write_.conditions, batch));
  const std::size_t first = ids_.size();
  for (const std::uint32_t row : rows) ids_.emplace_back(candidates_[row].id);
  candidates_.clear();
  BRAID_TRY(memory_.grow(64 * rows.size()));
  if (rows.empty() || write_.assignments.empty()) return Unit{};
  assigned_.resize(ids_.size());
  if (rows.size() < batch.size) batch = batch.gather(rows);
  for (const TableWrite::Assignment& assignment : write_.assignments) {
    const bool is_parameter = assignment.value.kind == Expression::Kind::parameter;
    BRAID_ASSIGN(const ColumnPointer values, context_.evaluator.evaluate(assignment.value, batch));
    for (std::size_t i = 0; i < rows.size(); ++i) {
      BRAID_ASSIGN(Value value, is_parameter ? constant(assignment.value)
                                             : context_.graph.to_value((*values)[i]));
      BRAID_ASSIGN(Value stored, storable(assignment, std::move(value)));
      BRAID_TRY(memory_.grow(sizeof(std::size_t) + size_of(stored)));
      assigned_[first + i].emplace_back(assignment.property, std::move(stored));
    }
  }
  return Unit{};
}

Status WriteRun::offer(const CandidateRow& row) {
  candidates_.push_back(row);
  return candidates_.size() < context_.batch_rows() ? Status(Unit{}) : evaluate_candidates();
}

Status WriteRun::offer_committed(TableReader& reader, Element element) {
  BRAID_TRY(context_.budget.step());
  const std::string_view id = reader.id(element);
  if (builder_.pending(type_.id).contains(id)) return Unit{};
  BRAID_ASSIGN(const StoredRow row, reader.row(element));
  return offer({id, row});
}

Status WriteRun::find_by_identity() {
  const algebra::IndexLookup lookup{.table = type_.id, .by = write_.id ? By::id : By::key};
  Probe probe;
  for (const Expression& member : write_.id ? std::span(&*write_.id, 1) : std::span(write_.key)) {
    BRAID_ASSIGN(probe.equal.emplace_back(), context_.evaluator.single(member));
  }
  const std::optional<std::string> id = RowFinder(context_.graph, lookup).id_of(probe);
  if (!id) return Unit{};
  builder_.read_key(type_.id, *id);
  const auto& pending = builder_.pending(type_.id);
  if (const auto known = pending.find(*id); known != pending.end()) {
    const std::optional<table::RowImage>& row = known->second;
    return row ? offer({known->first, {&*row}}) : Unit{};
  }
  ++context_.counters().keys_looked_up;
  BRAID_ASSIGN(const auto stored,
               context_.source.image.row(type_.id, *id, table::Reading::kReferences));
  if (stored) candidates_.push_back({*id, {&stored->row}});
  return evaluate_candidates();  // while the row exists
}

Status WriteRun::find_by_endpoint(const Expression& node, state::Direction direction) {
  BRAID_ASSIGN(const Datum end, context_.evaluator.single(node));
  if (end.is_null()) return Unit{};
  builder_.read_edges(type_.id, end.text(), direction);
  TableReader& reader = context_.graph.table(type_.id);
  const auto visit = [&](const table::AdjacentEdge& edge) -> Status {
    builder_.read_key(type_.id, edge.id);
    BRAID_ASSIGN(const Element element, reader.adopt(edge.id, &edge.pointer));
    return offer_committed(reader, element);
  };
  BRAID_TRY(context_.source.image.edges(type_.id, end.text(), direction, visit));
  for (const auto& [id, row] : builder_.pending(type_.id)) {
    if (!row || (direction == state::Direction::kOut ? row->src : row->dst) != end.text()) continue;
    BRAID_TRY(offer({id, {&*row}}));
  }
  return Unit{};
}

// Only the access path of the plan is used, because the ends of an edge need not be matched.
Result<algebra::Relation> WriteRun::search_plan() {
  BRAID_ASSIGN(algebra::Statement plan, make_plan(write_.search, context_.source,
                                                  context_.request.options, context_.budget));
  algebra::Relation out;
  out.push_back({algebra::Scan{0, {type_.id}}});
  for (algebra::Operator& op : plan.relation) {
    auto* const lookup = algebra::as<algebra::IndexLookup>(op);
    if (lookup != nullptr && lookup->table == type_.id) out.front().details = std::move(*lookup);
  }
  out.push_back(
      {algebra::Filter{algebra::as<algebra::Match>(write_.search.relation.front())->conditions}});
  return out;
}

Status WriteRun::search() {
  BRAID_ASSIGN(const algebra::Relation plan, search_plan());
  Pipeline pipeline(context_, plan);
  pipeline.start({1});
  TableReader& reader = context_.graph.table(type_.id);
  while (true) {
    BRAID_ASSIGN(const Batch batch, pipeline.next());
    if (batch.size == 0) break;
    for (const Element element : batch.column(0)->bits())
      BRAID_TRY(offer_committed(reader, element));
  }
  for (const auto& [id, row] : builder_.pending(type_.id)) {
    if (row) BRAID_TRY(offer({id, {&*row}}));
  }
  return Unit{};
}

Result<bool> WriteRun::find_rows() {
  const bool use_keys = context_.request.options.switches.use_keys;
  bool is_search = false;
  if (use_keys && (write_.id || !write_.key.empty())) {
    BRAID_TRY(find_by_identity());
  } else if (use_keys && write_.source) {
    BRAID_TRY(find_by_endpoint(*write_.source, state::Direction::kOut));
  } else if (use_keys && write_.target) {
    BRAID_TRY(find_by_endpoint(*write_.target, state::Direction::kIn));
  } else {
    is_search = true;
    BRAID_TRY(search());
  }
  BRAID_TRY(evaluate_candidates());
  return is_search;
}

Status WriteRun::record_reads() {
  algebra::Match match = *algebra::as<algebra::Match>(write_.search.relation.front());
  match.reliance = algebra::Reliance::seen_rows;
  if (write_.kind == TableWrite::Kind::remove) match.deleted = {0};
  algebra::SlotSet read;
  for (const Expression& condition : write_.conditions) algebra::add_slots(condition, read);
  for (const TableWrite::Field& field : write_.fields) {
    if (field.part == TableWrite::Field::Part::property && read.contains(field.slot)) {
      match.conditions.push_back(
          algebra::property(algebra::slot_value(0), type_.properties[field.property].name));
    }
  }
  UseRecorder& recorder = context_.recorder.emplace(context_.graph, builder_.uses().salt(), false);
  for (const Expression& probe : algebra::take_probes(match, [](Slot) { return false; }))
    BRAID_TRY(context_.evaluator.single(probe));
  return recorder.report(builder_.uses(), builder_.uses());
}

Status WriteRun::change_rows() {
  if (write_.kind == TableWrite::Kind::remove) return builder_.remove_all(type_.id, ids_);
  table::RowUse use;
  for (const TableWrite::Assignment& assignment : write_.assignments) {
    const algebra::SlotSet read = algebra::slots_of(assignment.value);
    for (const TableWrite::Field& field : write_.fields) {
      if (field.part != TableWrite::Field::Part::property || !read.contains(field.slot)) continue;
      use.add_cell(
          table::property_cell(type_.properties[field.property].name),
          table::RowUse::kUsed | (field.property == assignment.property ? table::RowUse::kRelative
                                                                        : table::RowUse::kRead));
    }
  }
  for (std::size_t i = 0; i < ids_.size(); ++i) {
    BRAID_TRY(context_.budget.step());
    if (!use.cells.empty()) builder_.uses().add(type_.id, ids_[i], use);
    BRAID_TRY(
        builder_.update(type_.id, ids_[i], assigned_[i], nullptr, table::Reading::kReferences));
  }
  return Unit{};
}

}  // namespace

Result<Counters> apply_writes(const std::shared_ptr<const algebra::TableWrites>& writes,
                              const TableWriteInputs& inputs, Request request,
                              const table::Image& image, table::MutationBuilder& builder) {
  const algebra::Statement& settings = writes->writes.front().search;
  request.parameters.resize(inputs.parameters.size());
  for (std::size_t i = 0; i < inputs.parameters.size(); ++i) {
    if (!writes->is_evaluated[i]) continue;
    BRAID_ASSIGN(request.parameters[i], datum::from_value(inputs.parameters[i], settings.f32_as));
  }
  exec::ImageViews views(inputs.views);
  Context context({image, views, inputs.indexes}, std::move(request), settings);
  for (const TableWrite& write : writes->writes) {
    BRAID_TRY(context.budget.poll());
    if (!write.conditions.empty())
      BRAID_TRY(context.evaluator.check_parameters({{algebra::Filter{write.conditions}}}));
    WriteRun run(write, inputs.parameters, context, builder);
    if (write.kind == TableWrite::Kind::insert) {
      BRAID_TRY(run.insert(inputs.fresh_ids[write.ordinal]));
      continue;
    }
    if (image.has_branches() || write.kind == TableWrite::Kind::remove)
      BRAID_TRY(run.record_reads());
    BRAID_ASSIGN(const bool is_search, run.find_rows());
    BRAID_TRY(context.graph.damage());
    if (is_search && run.row_count() > kPredicateRowsMax()) {
      builder.read_table(write.table);
    } else if (is_search) {
      const auto condition = std::make_shared<WriteCondition>(
          WriteCondition{{writes, &write}, context.request, image, inputs.views, inputs.indexes});
      // The sequencer evaluates it. If that takes too long, it counts as a conflict.
      constexpr std::uint64_t kConditionMsMax = 50;
      condition->request.limits = {context.request.limits.memory_bytes, kConditionMsMax};
      builder.read_rows_like({write.table, [condition](std::span<const table::RowImage> rows) {
                                return condition->matches_any(rows);
                              }});
    }
    BRAID_TRY(run.change_rows());  // X5
  }
  return context.counters();
}

}  // namespace braid::runtime
