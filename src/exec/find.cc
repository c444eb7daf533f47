// SPDX-License-Identifier: Apache-2.0
#include "exec/find.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "columnar/number.h"
#include "columnar/value_text.h"
#include "exec/operators.h"
#include "exec/stages.h"

namespace braid::exec {
namespace {

using columnar::PropertyType;
using columnar::Shape;

/// A float that is whole as an integer, where one of 64 bits is that number: properties take no
/// such float beyond 2^53, but may equal it. Other values as they are.
Value as_whole_number(const Value& value) {
  const auto* const narrow = value.as<float>();
  const auto* const wide = value.as<double>();
  if (narrow == nullptr && wide == nullptr) return value;
  const double number = narrow != nullptr ? double{*narrow} : *wide;
  if (std::trunc(number) != number) return value;
  if (number >= 0 && number < 0x1p64) return Value(static_cast<std::uint64_t>(number));
  if (number < 0 && number >= -0x1p63) return Value(static_cast<std::int64_t>(number));
  return value;
}

/// The value that a property of this type has when it equals the one at `row`; nothing when it
/// cannot. Requires: the value is not null, and of a type that compares with the property's.
std::optional<Value> as_property(const Vector& vector, std::size_t row,
                                 const ir::ExpressionType& from, const PropertyType& property) {
  if (property.shape == Shape::enumeration) {
    std::string text(text_at(vector, row));
    const auto& values = property.enum_values;
    if (!std::binary_search(values.begin(), values.end(), text)) return std::nullopt;
    return Value(std::move(text));
  }
  Value value = value_at(vector, row, from);
  if (property.shape != Shape::scalar || !columnar::is_numeric(property.kind)) return value;
  if (columnar::is_integer(property.kind)) value = as_whole_number(value);
  auto converted = columnar::number_as(value, property.kind);
  // An F64 converts to the nearest F32, which need not equal it.
  if (converted && total_order(*converted, value) != 0) return std::nullopt;
  return converted;
}

class FindStage final : public Stage {
 public:
  using Stage::Stage;

  Status push(Batch batch) override {
    const std::size_t variable = operation().variable;
    BRAID_ASSIGN(TableAccess* const table,
                 run().reader().table(run().query().variables[variable].table));
    std::vector<Vector> key;
    for (const ir::Expression& member : operation().key) {
      BRAID_ASSIGN(key.emplace_back(), run().evaluator().evaluate(member, batch));
    }
    std::vector<std::uint32_t> places;
    std::vector<RowNumber> found;
    for (std::uint32_t row = 0; row < batch.size; ++row) {
      const auto id = id_found(operation(), key, row, table->type());
      if (!id) continue;
      ++run().counters().keys_looked_up;
      BRAID_ASSIGN(const RowNumber number, table->find(*id));
      if (number == kNoRow) continue;
      places.push_back(row);
      found.push_back(number);
    }
    if (places.empty()) return Unit{};
    Batch out = batch.select(places);
    out.rows[variable] = std::move(found);
    return emit(std::move(out));
  }
};

}  // namespace

std::optional<std::string> id_found(const plan::Operation& find, const std::vector<Vector>& key,
                                    std::size_t row, const schema::RecordType& type) {
  for (std::size_t i = 0; i < key.size(); ++i) {
    const bool is_null = find.key[i].type.kind == ir::ExpressionType::Kind::null;
    if (is_null || key[i].is_null(row)) return std::nullopt;
  }
  if (find.is_whole_id) return std::string(text_at(key.front(), row));
  std::vector<Value> members;
  members.reserve(key.size());  // the parts of the id point at them
  std::vector<columnar::KeyMember> parts;
  for (std::size_t i = 0; i < key.size(); ++i) {
    const PropertyType& property = type.properties[type.key[i].property].type;
    auto value = as_property(key[i], row, find.key[i].type, property);
    if (!value) return std::nullopt;
    members.push_back(*std::move(value));
    parts.push_back({&property, &members.back()});
  }
  auto id = columnar::key_text(parts);
  if (!id) return std::nullopt;  // a float that is not finite is no key
  return *std::move(id);
}

std::unique_ptr<Stage> make_find(Run& run, const plan::Operation& operation, Sink& next) {
  return std::make_unique<FindStage>(run, operation, next);
}

}  // namespace braid::exec
