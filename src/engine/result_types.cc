// SPDX-License-Identifier: Apache-2.0
#include "engine/result_types.h"

#include <optional>

namespace braid::engine {
namespace {

using columnar::ScalarKind;

ScalarKind scalar_kind_of(const Value& value) {
  if (value.is<bool>()) return ScalarKind::boolean;
  if (value.is<std::int64_t>()) return ScalarKind::i64;
  if (value.is<std::uint64_t>()) return ScalarKind::u64;
  if (value.is<double>()) return ScalarKind::f64;
  if (value.is<std::string>()) return ScalarKind::string;
  if (value.is<Blob>()) return ScalarKind::blob;
  if (value.is<Date>()) return ScalarKind::date;
  return value.is<DateTime>() ? ScalarKind::date_time : ScalarKind::json;
}

ir::ExpressionType infer_column_type(const QueryResult& result, std::size_t column) {
  std::optional<ScalarKind> kind;
  const auto add = [&kind](const Value& value) {
    if (value.is_null()) return;
    kind = !kind || kind == scalar_kind_of(value) ? scalar_kind_of(value) : ScalarKind::json;
  };
  bool has_lists = false;
  bool has_scalars = false;
  for (const std::vector<Value>& row : result.rows) {
    if (const auto* const list = row[column].as<Value::List>()) {
      has_lists = true;
      for (const Value& element : *list) add(element);
    } else {
      has_scalars = has_scalars || !row[column].is_null();
      add(row[column]);
    }
  }
  ir::ExpressionType type{ir::ExpressionType::Kind::value, {}};
  type.value.kind = has_lists && has_scalars ? ScalarKind::json : kind.value_or(ScalarKind::string);
  if (has_lists && type.value.kind != ScalarKind::json) type.value.shape = columnar::Shape::list;
  return type;
}

}  // namespace

std::vector<ir::ExpressionType> infer_column_types(const QueryResult& result) {
  std::vector<ir::ExpressionType> types;
  for (std::size_t i = 0; i < result.columns.size(); ++i)
    types.push_back(infer_column_type(result, i));
  return types;
}

}  // namespace braid::engine
