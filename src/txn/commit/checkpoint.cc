// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/checkpoint.h"

#include "base/util/coding.h"
#include "txn/commit/record.h"
#include "txn/commit/replay.h"
#include "txn/commit/sequencer.h"

namespace braid::commit {

std::string encode(const Checkpoint& checkpoint) {
  base::ByteWriter writer;
  writer.u64(checkpoint.applied.position.value);
  writer.array(checkpoint.applied.hash);
  writer.array(checkpoint.files);
  return std::move(writer).take();
}

Result<Checkpoint> decode_checkpoint(std::string_view bytes) {
  base::ByteReader reader(bytes);
  Checkpoint checkpoint;
  checkpoint.applied.position.value = reader.u64();
  checkpoint.applied.hash = reader.array<base::Digest>();
  checkpoint.files = reader.array<base::Digest>();
  BRAID_TRY(reader.finish("checkpoint"));
  return checkpoint;
}

log::RecordDraft make_checkpoint(const Checkpoint& checkpoint, env::Random& random) {
  log::RecordDraft draft;
  draft.type = state::number_of(state::RecordType::checkpoint);
  draft.sections.push_back(make_section(state::SectionTag::checkpoint, encode(checkpoint), random));
  return draft;
}

Result<Position> Sequencer::record_checkpoint(const Checkpoint& checkpoint) {
  return record_note(make_checkpoint(checkpoint, parts_.env.random));
}

Result<Checkpoint> checkpoint_of(const log::Record& record) {
  constexpr state::SectionTag kTag = state::SectionTag::checkpoint;
  BRAID_ASSIGN(const std::string* body, section_of(record, state::number_of(kTag)));
  BRAID_TRY(expect_sections(record, {kTag}));
  BRAID_ASSIGN(const Checkpoint checkpoint, decode_checkpoint(*body));
  if (checkpoint.applied.position < record.position) return checkpoint;
  return does_not_follow(record.position, "checkpoint");
}

}  // namespace braid::commit
