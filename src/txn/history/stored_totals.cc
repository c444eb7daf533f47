// SPDX-License-Identifier: Apache-2.0
#include "txn/history/stored_totals.h"

#include <utility>

#include "base/util/coding.h"
#include "storage/state/registry.h"
#include "txn/commit/record.h"

namespace braid::history {

std::string encode_totals(const std::vector<TypeChange>& totals) {
  base::ByteWriter writer;
  for (const TypeChange& total : totals) {
    writer.bytes(total.type);
    writer.u8(total.is_edge ? 1 : 0);
    for (const std::uint64_t count : {total.inserted, total.updated, total.deleted})
      writer.varint(count);
  }
  return std::move(writer).take();
}

std::optional<std::vector<TypeChange>> stored_totals(const log::Record& record) {
  const std::string* const body = record.section(state::number_of(state::SectionTag::changes));
  if (body == nullptr || !commit::is_reduced(record, state::SectionTag::changes))
    return std::nullopt;
  base::ByteReader reader(*body);
  std::vector<TypeChange> totals;
  while (reader.remaining() > 0) {
    totals.push_back({std::string(reader.bytes()), reader.u8() != 0, reader.varint(),
                      reader.varint(), reader.varint()});
  }
  if (reader.failed()) return std::nullopt;
  return totals;
}

}  // namespace braid::history
