// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/schemaless/member_block.h"

namespace braid::runtime {
namespace {

datum::Type type_of_member(columnar::packed::MemberKind kind) {
  using enum columnar::packed::MemberKind;
  switch (kind) {
    case kBool: return datum::Type::boolean;
    case kInteger: return datum::Type::integer;
    case kFloat: return datum::Type::real;
    case kDate: return datum::Type::date;
    case kDateTime: return datum::Type::date_time;
    case kString: return datum::Type::string;
    default: return MemberBlock::kUnread;
  }
}

}  // namespace

Result<std::optional<MemberBlock>> MemberBlock::if_due(const table::RowBlock& block,
                                                       std::string_view name, std::size_t reads) {
  BRAID_ASSIGN(const auto arrays, block.source->member_if_due(block.batch, name, reads));
  if (!arrays) return std::nullopt;
  MemberBlock out;
  out.first_ = block.first;
  out.rows_ = block.rows;
  out.parts_.reserve(arrays->size());
  for (const table::MemberArray& array : *arrays) {
    Part& part = out.parts_.emplace_back(Part{type_of_member(array.kind), array.rows});
    part.has_property = array.kind != columnar::packed::MemberKind::kRest;
    if (part.type == datum::Type::string) {
      part.texts = TextReader(*array.values);
    } else if (part.type != kUnread) {
      part.bits = array.values->values<std::int64_t>().data();
    }
  }
  return std::optional(std::move(out));
}

}  // namespace braid::runtime
