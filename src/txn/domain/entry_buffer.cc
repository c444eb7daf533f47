// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/entry_buffer.h"

#include <cstdint>

#include "base/util/coding.h"
#include "base/value/fields.h"

namespace braid::domain {

Result<std::optional<std::string>> EntryBuffer::get(std::string_view key) const {
  const auto written = writes_.find(key);
  if (written != writes_.end()) return written->second;
  return view_.get(scope_, key);
}

std::optional<Value::Object> EntryBuffer::effect(Value::Object summary) const {
  if (writes_.empty()) return std::nullopt;
  base::ByteWriter writer;
  for (const auto& [key, value] : writes_) {
    writer.bytes(key);
    writer.varint(value ? value->size() + 1 : 0);
    if (value) writer.raw(*value);
  }
  columnar::append_field(summary, "entries", Blob{std::move(writer).take()});
  return summary;
}

Status EntryBuffer::apply(std::string_view scope, const Value::Object& effect,
                          commit::DomainWrites& writes) {
  const Blob* const entries = columnar::find_field_as<Blob>(effect, "entries");
  if (entries == nullptr) return Error(ErrorCode::corrupt, "a domain effect has no entries");
  base::ByteReader reader(entries->bytes);
  while (reader.remaining() > 0) {
    const std::string_view key = reader.bytes();
    const std::uint64_t size = reader.varint();
    if (size == 0) {
      writes.remove(scope, key);
    } else {
      writes.put(scope, key, reader.raw(size - 1));
    }
  }
  return reader.finish("the entries of a domain effect");
}

}  // namespace braid::domain
