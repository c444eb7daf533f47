// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/erasure.h"

#include <utility>

#include "base/util/coding.h"
#include "storage/state/keys.h"
#include "storage/state/registry.h"
#include "txn/commit/record.h"

namespace braid::commit {
namespace {

constexpr std::uint8_t kErasureEncoding = 1;

}  // namespace

std::string encode(const Erasure& erasure) {
  base::ByteWriter out;
  out.u8(kErasureEncoding);
  out.bytes(erasure.principal);
  out.bytes(erasure.purpose);
  out.bytes(erasure.erased_principal);
  out.varint(erasure.nodes);
  out.varint(erasure.edges);
  out.u64(erasure.hash_of_rows.low);
  out.u64(erasure.hash_of_rows.high);
  return std::move(out).take();
}

Result<Erasure> decode_erasure(std::string_view bytes) {
  base::ByteReader in(bytes);
  if (in.u8() != kErasureEncoding) in.fail();
  Erasure erasure;
  erasure.principal = in.bytes();
  erasure.purpose = in.bytes();
  erasure.erased_principal = in.bytes();
  erasure.nodes = in.varint();
  erasure.edges = in.varint();
  erasure.hash_of_rows.low = in.u64();
  erasure.hash_of_rows.high = in.u64();
  BRAID_TRY(in.finish("erasure section"));
  return erasure;
}

log::RecordDraft make_erasure(const Erasure& erasure, env::Random& random) {
  log::RecordDraft draft;
  draft.type = state::number_of(state::RecordType::erasure);
  draft.sections.push_back(make_section(state::SectionTag::erasure, encode(erasure), random));
  return draft;
}

Result<Erasure> erasure_of(const log::Record& record) {
  BRAID_ASSIGN(const std::string* const body,
               section_of(record, state::number_of(state::SectionTag::erasure)));
  return decode_erasure(*body);
}

Status check_erasure_applied(const log::Record& record, const table::Layers& layers) {
  BRAID_ASSIGN(const Erasure erasure, erasure_of(record));
  if (!erasure.erased_principal.empty() || layers.erased_at() == record.position) return Unit{};
  return Error(ErrorCode::history_reclaimed, "rows were erased; open the graph again")
      .with("position", record.position.value);
}

Result<Position> erased_at(const state::State& state) {
  BRAID_ASSIGN(const auto value, state.get(kErasureKey));
  if (!value) return Position{};
  return state::decode_position_value(*value);
}

}  // namespace braid::commit
