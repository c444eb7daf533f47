// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/clock_notes.h"

#include <cstdint>

#include <fmt/format.h>

#include "base/value/value_text.h"
#include "engine/core/clock_status.h"
#include "engine/operations/words.h"

namespace braid::ops {

// Errors are ignored: the operation itself reports a graph that cannot be read.
std::vector<std::string> clock_notes(const Arguments& arguments, const Graph& graph) {
  std::vector<std::string> notes;
  constexpr std::uint64_t kMinuteMs = 60'000;
  if (const auto ahead_ms = engine::last_write_ahead_ms(graph); ahead_ms && *ahead_ms > kMinuteMs) {
    notes.push_back(fmt::format(
        "the last write is dated {} minutes ahead of this clock, so one of the two clocks is "
        "wrong; leases and retention follow this one",
        (*ahead_ms + (kMinuteMs / 2)) / kMinuteMs));
  }
  constexpr Field kAge{.name = "older_than"};
  if (!arguments.has(kAge)) return notes;
  const auto age_ms = duration_of(arguments.text(kAge));
  if (!age_ms) return notes;
  if (const auto from = engine::retention_held_at(graph, *age_ms); from && *from) {
    notes.push_back(fmt::format(
        "the clock may have jumped ahead, so --older-than counts back from {}; if the clock is "
        "right, add --accept-clock",
        columnar::to_text(**from)));
  }
  return notes;
}

}  // namespace braid::ops
