// SPDX-License-Identifier: Apache-2.0
#include "storage/search/embedding/vector_table.h"

#include <vector>

namespace braid::embedding {
namespace {

std::uint64_t entry_bytes(std::string_view text, std::size_t dimensions) {
  constexpr std::uint64_t kOverheadBytes = 128;
  return kOverheadBytes + text.size() + dimensions * sizeof(float);
}

}  // namespace

std::string VectorTable::default_model() const {
  return client_ == nullptr ? std::string() : client_->default_model();
}

void VectorTable::begin_pass() {
  misses_.clear();
  pass_bytes_ = 0;
  has_search_miss_ = false;
}

Result<Value::Vector> VectorTable::look_up(std::string_view text, const Model& model,
                                           bool is_search) {
  if (client_ == nullptr) return Value::Vector();
  const std::size_t dimensions = std::get<std::size_t>(model);
  pass_bytes_ += 2 * entry_bytes(text, dimensions);  // in this table and in the row
  if (pass_bytes_ > memory_bytes_max_) {
    return Error(ErrorCode::resource_limit, "the computed vectors exceed the memory limit")
        .with("resource", "memory")
        .with("limit", memory_bytes_max_)
        .with("remedy", "change fewer rows at a time, or raise the memory limit");
  }
  const auto& known = vectors_[model];
  if (const auto found = known.find(text); found != known.end()) return found->second;
  if (is_search || !has_search_miss_) misses_[model].emplace(text);
  has_search_miss_ = has_search_miss_ || is_search;
  return Value::Vector(dimensions, 1.0F);  // not zero, which has no cosine
}

Result<Value::Vector> VectorTable::vector_of(std::string_view text, std::string_view model,
                                             std::size_t dimensions) {
  return look_up(text, Model(model, dimensions, Role::kDocument), false);
}

Result<Value::Vector> VectorTable::search_vector_of(std::string_view text, std::string_view model,
                                                    std::size_t dimensions, Role role) {
  if (text.empty())
    return Error(ErrorCode::bad_request, "the text of a vector search must not be empty");
  return look_up(text, Model(model, dimensions, role), true);
}

bool VectorTable::knows(std::string_view text, std::string_view model,
                        std::size_t dimensions) const {
  const auto known = vectors_.find(Model(model, dimensions, Role::kDocument));
  return known != vectors_.end() && known->second.contains(text);
}

Status VectorTable::fetch() {
  bool has_refusal = false;
  for (const auto& missing : misses_) {
    const Model& model = missing.first;
    const std::vector<std::string_view> texts(missing.second.begin(), missing.second.end());
    const auto deliver = [&](std::size_t index, Result<Value::Vector> vector) {
      has_refusal = has_refusal || !vector;
      vectors_[model].emplace(texts[index], std::move(vector));
      stored_bytes_ += entry_bytes(texts[index], std::get<std::size_t>(model));
      if (on_answer_) on_answer_();
    };
    const auto& [name, dimensions, role] = model;
    BRAID_TRY(client_->embed({texts, name, dimensions, role, after_refusal_, poll_, deliver}));
    if (has_refusal && after_refusal_ == AfterRefusal::kStop) break;
  }
  begin_pass();
  return Unit{};
}

void VectorTable::trim(std::uint64_t bytes_max) {
  if (stored_bytes_ <= bytes_max) return;
  vectors_.clear();
  stored_bytes_ = 0;
}

}  // namespace braid::embedding
