// SPDX-License-Identifier: Apache-2.0
#include "braid/value.h"

namespace braid {

Value::Value(const Value& other) = default;
Value::Value(Value&& other) noexcept = default;
Value& Value::operator=(const Value& other) = default;
Value& Value::operator=(Value&& other) noexcept = default;
Value::~Value() = default;

bool Value::equals(const Value& other) const { return tag_ == other.tag_ && data_ == other.data_; }

}  // namespace braid
