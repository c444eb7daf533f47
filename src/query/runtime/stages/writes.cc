// SPDX-License-Identifier: Apache-2.0
// Create, Delete and Merge, and the barrier that separates them from reads.
#include <algorithm>

#include <fmt/format.h>

#include "query/runtime/subplan.h"

namespace braid::runtime {
namespace {

class BarrierStage final : public Stage {
 public:
  BarrierStage(Context& context, const Operator& op)
      : Stage(context, op), memory_(context.budget) {}

  void reset(const Batch& /*argument*/) override {
    batches_.clear();
    memory_.clear();
    returned_ = 0;
    is_open_ = false;
  }
  Status push(Batch batch) override {
    const Batch& kept = batches_.emplace_back(std::move(batch));
    return memory_.grow(sizeof(Batch) + kept.bytes() + bytes_per_row() * kept.size);
  }
  // Rows without columns count too, since each is about to cause a write.
  std::size_t bytes_per_row() const override { return 64; }
  Status finish() override {
    is_open_ = true;
    return Unit{};
  }
  Result<Batch> next() override {
    if (!is_open_) return Batch();
    if (returned_ < batches_.size()) return std::move(batches_[returned_++]);
    memory_.clear();
    return Batch();
  }

 private:
  std::vector<Batch> batches_;
  std::size_t returned_ = 0;
  bool is_open_ = false;
  datum::Reservation memory_;
};

class CreateStage final : public Stage {
 public:
  using Stage::Stage;

  Status push(Batch batch) override {
    input_ = std::move(batch);
    for (const algebra::Create::Element& element : details<algebra::Create>().elements) {
      context_.writer->set_span(element.span);
      ColumnPointer maps;
      if (element.properties) {
        BRAID_ASSIGN(maps, context_.evaluator.evaluate(*element.properties, input_));
      }
      std::vector<Element> created(input_.size);
      for (std::size_t row = 0; row < input_.size; ++row) {
        BRAID_ASSIGN(created[row], located(create(element, row), element.span));
        if (maps != nullptr) BRAID_TRY(located(fill(created[row], (*maps)[row]), element.span));
      }
      input_.set(element.slot,
                 Column(element.is_edge ? Type::edge : Type::node, std::move(created)));
    }
    return Unit{};
  }

 private:
  Result<Element> create(const algebra::Create::Element& element, std::size_t row) {
    if (!element.is_edge) return context_.writer->create_node(element.labels);
    BRAID_ASSIGN(const Element source, node_at(*input_.column(element.source), row));
    BRAID_ASSIGN(const Element target, node_at(*input_.column(element.target), row));
    if (source == kNoElement || target == kNoElement) {
      return datum::fault("SemanticError", "InvalidArgumentValue",
                          "an end of the new relationship is null; filter such rows out first");
    }
    return context_.writer->create_edge(element.labels.front(), source, target,
                                        element.is_undirected);
  }

  Status fill(Element element, const Datum& map) {
    if (!map.is(Type::map)) return datum::wrong_type("a pattern", "a Map of properties", map);
    for (const auto& [name, value] : map.entries()) {
      if (details<algebra::Create>().rejects_nulls &&
          !datum::compare(datum::Comparison::equal, value, value).value_or(false)) {
        return datum::fault("SemanticError", "MergeReadOwnWrites",
                            fmt::format("MERGE can never match the property {}, which is null or "
                                        "NaN; assign it with SET instead",
                                        name));
      }
      BRAID_TRY(context_.writer->set_property(element, name, value));
    }
    return Unit{};
  }
};

class DeleteStage final : public Stage {
 public:
  using Stage::Stage;

  Status push(Batch batch) override {
    const std::vector<Expression>& targets = details<algebra::Delete>().targets;
    BRAID_ASSIGN(const auto columns, context_.evaluator.evaluate(targets, batch));
    for (std::size_t i = 0; i < targets.size(); ++i) {
      context_.writer->set_span(targets[i].span);
      for (std::size_t row = 0; row < batch.size; ++row) {
        BRAID_TRY(located(remove((*columns[i])[row]), targets[i].span));
      }
    }
    input_ = std::move(batch);
    return Unit{};
  }

 private:
  Status remove(const Datum& target) {
    if (target.is_null()) return Unit{};
    if (target.is_element())
      return context_.writer->remove(target.bits(), details<algebra::Delete>().detach);
    if (!target.is(Type::path))
      return datum::wrong_type("DELETE", "a Node, Relationship or Path", target);
    for (const Datum& element : target.elements()) BRAID_TRY(remove(element));
    return Unit{};
  }
};

class MergeStage final : public Stage {
 public:
  MergeStage(Context& context, const Operator& op)
      : Stage(context, op),
        match_(context, details<algebra::Merge>().match),
        on_create_(context, details<algebra::Merge>().on_create),
        on_match_(context, details<algebra::Merge>().on_match),
        merged_(context.budget) {}

  Status push(Batch batch) override {
    input_ = std::move(batch);
    row_ = 0;
    return Unit{};
  }

  Result<Batch> next() override {
    for (; row_ < input_.size && merged_.size() < context_.batch_rows(); ++row_) {
      const Batch one = input_.row(row_);
      RowBuffer matches(context_.budget);
      BRAID_TRY(collect(match_, one, matches));
      BRAID_TRY(matches.size() == 0 ? collect(on_create_, one, merged_) : update(take(matches)));
    }
    return take(merged_);
  }

 private:
  static Batch take(RowBuffer& buffer) {
    Batch all = buffer.gather(positions(0, buffer.size()));
    buffer.clear();
    return all;
  }

  /// In the order of their element ids, which does not depend on how they were found.
  Batch sorted(const Batch& matches) {
    std::vector<std::vector<std::string>> keys(matches.size);
    for (const auto& [slot, values] : matches.columns) {
      for (std::size_t row = 0; row < matches.size && !input_.has(slot); ++row) {
        if (const Datum value = (*values)[row]; value.is_element())
          keys[row].emplace_back(context_.graph.element_id(value.bits()).text());
      }
    }
    Selection rows = positions(0, matches.size);
    std::stable_sort(rows.begin(), rows.end(), [&keys](std::uint32_t left, std::uint32_t right) {
      return keys[left] < keys[right];
    });
    return matches.gather(rows);
  }

  /// ON MATCH takes all matches of a row at once.
  Status update(Batch matches) {
    if (matches.size > 1) matches = sorted(matches);
    BRAID_TRY(merged_.append(matches));
    on_match_.start(std::move(matches));
    while (true) {
      BRAID_ASSIGN(const Batch updated, on_match_.next());
      if (updated.size == 0) return Unit{};
    }
  }

  static Status collect(Subplan& subplan, const Batch& rows, RowBuffer& out) {
    subplan.start(rows);
    while (true) {
      BRAID_ASSIGN(const Batch results, subplan.next());
      if (results.size == 0) return Unit{};
      Batch joined = rows.gather(results.origins);
      joined.add_columns(results);
      BRAID_TRY(out.append(joined));
    }
  }

  Subplan match_;
  Subplan on_create_;
  Pipeline on_match_;
  RowBuffer merged_;
  std::size_t row_ = 0;
};

}  // namespace

StagePointer make_barrier(Context& context, const Operator& op) {
  return std::make_unique<BarrierStage>(context, op);
}

StagePointer make_write(Context& context, const Operator& op) {
  BRAID_ASSERT(context.writer.has_value());
  if (algebra::is<algebra::Create>(op)) return std::make_unique<CreateStage>(context, op);
  if (algebra::is<algebra::Update>(op)) return make_update(context, op);
  if (algebra::is<algebra::Delete>(op)) return std::make_unique<DeleteStage>(context, op);
  return std::make_unique<MergeStage>(context, op);
}

}  // namespace braid::runtime
