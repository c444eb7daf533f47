// SPDX-License-Identifier: Apache-2.0
#include "storage/manifest/intent.h"

#include <algorithm>

#include "base/util/assert.h"
#include "base/util/coding.h"

namespace braid::manifest {

bool may_move(IntentPhase from, IntentPhase to) {  // M6
  switch (from) {
    case IntentPhase::armed:
      return to == IntentPhase::confirmed || to == IntentPhase::published ||
             to == IntentPhase::rolling_back;
    case IntentPhase::confirmed:
      return to == IntentPhase::published || to == IntentPhase::rolling_back;
    case IntentPhase::rolling_back: return to == IntentPhase::rolled_back;
    case IntentPhase::published:
    case IntentPhase::rolled_back: return false;
  }
  return false;
}

std::string_view name_of(IntentPhase phase) {
  switch (phase) {
    case IntentPhase::armed: return "armed";
    case IntentPhase::confirmed: return "confirmed";
    case IntentPhase::rolling_back: return "rolling_back";
    case IntentPhase::published: return "published";
    case IntentPhase::rolled_back: return "rolled_back";
  }
  return {};
}

std::string encode(const Intent& intent) {
  base::ByteWriter writer;
  writer.u8(static_cast<std::uint8_t>(intent.phase));
  writer.u64(intent.epoch);
  writer.array(intent.batch_id);
  writer.u64(intent.armed.value);
  writer.u64(intent.confirmed.value);
  return std::move(writer).take();
}

Result<Intent> decode_intent(const Ulid& operation, std::string_view bytes) {
  base::ByteReader reader(bytes);
  Intent intent;
  intent.operation = operation;
  intent.phase = static_cast<IntentPhase>(reader.u8());
  intent.epoch = reader.u64();
  intent.batch_id = reader.array<base::Digest>();
  intent.armed = Position{reader.u64()};
  intent.confirmed = Position{reader.u64()};
  const bool is_under_way = intent.phase == IntentPhase::armed ||
                            intent.phase == IntentPhase::confirmed ||
                            intent.phase == IntentPhase::rolling_back;
  const bool must_be_confirmed = intent.phase == IntentPhase::confirmed;
  if (!is_under_way || intent.epoch == 0 || intent.armed == Position{} ||
      (must_be_confirmed && intent.confirmed == Position{}) ||
      (intent.phase == IntentPhase::armed && intent.confirmed != Position{})) {
    reader.fail();
  }
  BRAID_TRY(reader.finish("an intent"));
  return intent;
}

namespace {
constexpr std::uint8_t kForward = 1;
constexpr std::uint8_t kBack = 2;
}  // namespace

std::string encode(const Recovery& recovery) {
  base::ByteWriter writer;
  writer.u8(recovery.is_forward ? kForward : kBack);
  writer.u64(recovery.armed.value);
  writer.u64(recovery.position.value);
  return std::move(writer).take();
}

Result<Recovery> decode_recovery(const Ulid& operation, std::string_view bytes) {
  base::ByteReader reader(bytes);
  Recovery recovery;
  recovery.operation = operation;
  const std::uint8_t outcome = reader.u8();
  if (outcome != kForward && outcome != kBack) reader.fail();
  recovery.is_forward = outcome == kForward;
  recovery.armed = Position{reader.u64()};
  recovery.position = Position{reader.u64()};
  if (recovery.armed == Position{} || recovery.position <= recovery.armed) reader.fail();
  BRAID_TRY(reader.finish("the recovery of a staged write"));
  return recovery;
}

std::shared_ptr<const Intents> Intents::none() {
  static const auto empty = std::make_shared<const Intents>();
  return empty;
}

Intents::Intents(std::vector<Intent> all) : all_(std::move(all)) {
  std::sort(all_.begin(), all_.end(),
            [](const Intent& a, const Intent& b) { return a.operation < b.operation; });
}

const Intent* Intents::find(const Ulid& operation) const {
  const auto found = std::find_if(all_.begin(), all_.end(), [&](const Intent& intent) {
    return intent.operation == operation;
  });
  return found == all_.end() ? nullptr : &*found;
}

const Intent* Intents::reserving(const base::Digest& batch_id) const {
  const auto found = std::find_if(all_.begin(), all_.end(), [&](const Intent& intent) {
    return intent.batch_id == batch_id && intent.phase != IntentPhase::rolling_back;
  });
  return found == all_.end() ? nullptr : &*found;
}

std::shared_ptr<const Intents> Intents::with(const Intent& intent) const {
  std::vector<Intent> all = all_;
  std::erase_if(all, [&](const Intent& old) { return old.operation == intent.operation; });
  all.push_back(intent);
  return std::make_shared<const Intents>(std::move(all));
}

std::shared_ptr<const Intents> Intents::without(const Ulid& operation) const {
  std::vector<Intent> all = all_;
  std::erase_if(all, [&](const Intent& old) { return old.operation == operation; });
  return std::make_shared<const Intents>(std::move(all));
}

}  // namespace braid::manifest
