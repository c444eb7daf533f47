// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sql/json_value.h"

#include <simdjson.h>

#include "base/value/document.h"
#include "query/lang/sql/protocol.h"

namespace braid::sql {
namespace {

Value element_value(simdjson::dom::element element) {
  if (simdjson::dom::array array; element.get(array) == simdjson::SUCCESS) {
    Value::List list;
    for (const auto each : array) list.push_back(element_value(each));
    return list;
  }
  if (simdjson::dom::object members; element.get(members) == simdjson::SUCCESS) {
    Value::Object object;
    for (const auto each : members) set_field(object, each.key, element_value(each.value));
    return object;
  }
  if (element.is_string()) return std::string(element.get_string().value_unsafe());
  if (element.is_bool()) return element.get_bool().value_unsafe();
  if (element.is_int64()) return element.get_int64().value_unsafe();
  if (element.is_uint64()) return element.get_uint64().value_unsafe();
  if (element.is_double()) return element.get_double().value_unsafe();
  return {};
}

}  // namespace

Result<Value> json_value(const std::string& text) {
  simdjson::dom::parser parser;
  simdjson::dom::element root;
  auto error = parser.allocate(text.size(), columnar::kDocumentDepthMax + 2);
  if (error == simdjson::SUCCESS) error = parser.parse(text).get(root);
  if (error == simdjson::SUCCESS) return element_value(root);
  return Error(ErrorCode::type_error, "a JSON value cannot be read")
      .with("cause", std::string(simdjson::error_message(error)));
}

}  // namespace braid::sql
