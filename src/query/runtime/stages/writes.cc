// SPDX-License-Identifier: Apache-2.0
// Create and Delete, and the barrier that separates writes from reads.
#include "query/runtime/stages/element_creator.h"
#include "query/runtime/stages/stage.h"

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
  CreateStage(Context& context, const Operator& op) : Stage(context, op) {
    const auto& create = details<algebra::Create>();
    creators_.reserve(create.elements.size());
    for (const algebra::Create::Element& element : create.elements)
      creators_.emplace_back(context, element, create.rejects_nulls);
  }

  Status push(Batch batch) override {
    input_ = std::move(batch);
    for (ElementCreator& creator : creators_) {
      const algebra::Create::Element& element = creator.element();
      BRAID_TRY(creator.evaluate(input_));
      std::vector<Element> created(input_.size);
      for (std::size_t row = 0; row < input_.size; ++row) {
        Element source = kNoElement;
        Element target = kNoElement;
        if (element.is_edge) {
          BRAID_ASSIGN(source, located(node_at(*input_.column(element.source), row), element.span));
          BRAID_ASSIGN(target, located(node_at(*input_.column(element.target), row), element.span));
        }
        BRAID_ASSIGN(created[row], creator.create(row, source, target));
      }
      creator.clear();
      input_.set(element.slot,
                 Column(element.is_edge ? Type::edge : Type::node, std::move(created)));
    }
    if (!creators_.empty()) creators_.back().end_pattern();  // MERGE creates for one row at a time
    return Unit{};
  }

 private:
  std::vector<ElementCreator> creators_;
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

}  // namespace

StagePointer make_barrier(Context& context, const Operator& op) {
  return std::make_unique<BarrierStage>(context, op);
}

StagePointer make_write(Context& context, const Operator& op) {
  BRAID_ASSERT(context.writer.has_value());
  if (algebra::is<algebra::Create>(op)) return std::make_unique<CreateStage>(context, op);
  if (algebra::is<algebra::Update>(op)) return make_update(context, op);
  if (algebra::is<algebra::Delete>(op)) return std::make_unique<DeleteStage>(context, op);
  return make_merge(context, op);
}

}  // namespace braid::runtime
