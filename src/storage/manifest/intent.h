// SPDX-License-Identifier: Apache-2.0
// Intents: the staged writes that are under way, as the log has them (docs/decisions/0013). Each
// reserves its idempotency key, and says to whoever comes after a crash what to do with its files.
//
// Invariants
//   M6  An intent moves only as may_move() says: what is rolled back never goes forward again.
//   M7  An idempotency key is reserved by at most one intent.
// Threads: values; Intents never change.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/hash.h"
#include "braid/ids.h"
#include "braid/result.h"

namespace braid::manifest {

enum class IntentPhase : std::uint8_t {
  armed = 1,         ///< durable before the first file: there may be some, of any content
  confirmed = 2,     ///< every file is durable, and the log has all else that the commit needs
  rolling_back = 3,  ///< its files go
  published = 4,     ///< an end: a record used the key; the intent is not there any more
  rolled_back = 5,   ///< an end: nothing is left of it
};
/// M6. The one place that says how an intent may go on.
bool may_move(IntentPhase from, IntentPhase to);
std::string_view name_of(IntentPhase phase);

struct Intent {
  /// Its files have this in their names.
  Ulid operation;
  /// Who took it over has raised it; whoever names an older one is refused.
  std::uint64_t epoch = 1;
  IntentPhase phase = IntentPhase::armed;
  /// Of the batch whose key it reserves.
  base::Digest batch_id{};
  /// The record that armed it, which has the batch.
  Position armed;
  /// The record that confirmed it; 0: none did.
  Position confirmed;
  friend bool operator==(const Intent&, const Intent&) = default;
};
/// All but the operation, which is in the key.
std::string encode(const Intent& intent);
/// `corrupt` unless it is exactly what encode() makes of an intent that is under way.
Result<Intent> decode_intent(const Ulid& operation, std::string_view bytes);

/// What became of an intent whose owner was gone.
struct Recovery {
  Ulid operation;
  /// Forward: a record published it; else one began to roll it back.
  bool is_forward = false;
  /// The record that armed it.
  Position armed;
  /// The record that says so.
  Position position;
  friend bool operator==(const Recovery&, const Recovery&) = default;
};
std::string encode(const Recovery& recovery);
/// `corrupt` as decode_intent().
Result<Recovery> decode_recovery(const Ulid& operation, std::string_view bytes);

/// All that are under way at a position.
class Intents {
 public:
  static std::shared_ptr<const Intents> none();
  Intents() = default;
  explicit Intents(std::vector<Intent> all);

  bool empty() const { return all_.empty(); }
  /// By operation.
  const std::vector<Intent>& all() const { return all_; }
  /// nullptr: there is none.
  const Intent* find(const Ulid& operation) const;
  /// The one that reserves the key of this batch; nullptr: nobody does.
  const Intent* reserving(const base::Digest& batch_id) const;
  /// With this one, in the place of what it was.
  std::shared_ptr<const Intents> with(const Intent& intent) const;
  std::shared_ptr<const Intents> without(const Ulid& operation) const;

 private:
  std::vector<Intent> all_;
};

}  // namespace braid::manifest
