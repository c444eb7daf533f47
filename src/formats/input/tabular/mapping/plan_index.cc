// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/plan_index.h"

namespace braid::tabular {

PlanIndex::PlanIndex(const schema::NamedDeclaration* plan) {
  if (plan == nullptr) return;
  for (const schema::LoadClause& each : plan->clauses) {
    if (!each.arguments.empty()) clauses_.try_emplace({each.word, each.arguments.front()}, &each);
  }
}

const schema::LoadClause* PlanIndex::find(std::string_view word, std::string_view subject) const {
  const auto found = clauses_.find({word, subject});
  return found == clauses_.end() ? nullptr : found->second;
}

schema::Guess PlanIndex::guess_of(const schema::RecordType& type, std::size_t property) const {
  const schema::LoadClause* const clause = find("guessed", type.properties[property].name);
  if (clause == nullptr) return schema::Guess::kNone;
  schema::NamedDeclaration only;
  only.clauses.push_back(*clause);
  return schema::guess_of(&only, type, property);
}

std::optional<std::size_t> PropertyIndex::find(const std::string& column) const {
  if (type_ == nullptr) return std::nullopt;
  if (const auto exact = type_->property_index(column)) return exact;
  if (!finder_) finder_ = std::make_unique<schema::PropertyFinder>(*type_);
  return finder_->find(column);
}

}  // namespace braid::tabular
