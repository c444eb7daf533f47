// SPDX-License-Identifier: Apache-2.0
// Prepares a statement to record its footprint (docs/merge.md).
//
// A pattern is recorded as it is written, whatever its plan: a probe before it notes the values
// that each input row looks up. The properties that its conditions read belong to the pattern.
// Other expressions note the rows whose properties they read.
// Layer: plan. Threads: pure functions.
#pragma once

#include <functional>

#include "query/plan/relation.h"

namespace braid::algebra {

/// What an expression of the kind `probe` records.
struct UseProbe {
  struct Key {
    enum class Kind : std::uint8_t { property, element, row_id, element_id, integer_id };
    Kind kind = Kind::property;
    std::string name = {};
    /// Its operand is a list of values, each of which is looked up.
    bool is_list = false;
  };
  struct Part {
    std::vector<std::string> labels = {};
    /// Each has one operand.
    std::vector<Key> keys = {};
    std::vector<std::string> read_properties = {};
    std::vector<std::string> read_labels = {};
    bool reads_all = false;
    bool is_deleted = false;
    // These two describe an edge, as seen from the node before it.
    Direction direction = Direction::outgoing;
    bool is_repeated = false;
  };
  /// A node, followed by edges with their far nodes. It is empty in the probe after a MERGE.
  std::vector<Part> parts = {};
  Reliance reliance = Reliance::none;
  bool is_returned = false;

  /// Cells of an element of a MERGE. The operands are the element, and any further names.
  struct Cells {
    enum class Role : std::uint8_t { pattern, on_create, relative_on_match, computed_on_match };
    enum class More : std::uint8_t { none, map_keys, labels };
    Role role = Role::pattern;
    std::vector<std::string> properties = {};
    std::vector<std::string> labels = {};
    More more = More::none;
  };
  std::vector<Cells> cells = {};
};

enum class Recording : std::uint8_t {
  none,
  findings,  ///< what reverts need: the graph has one branch
  all,
};

/// Call it before planning. The results of an inner statement are used by the enclosing one.
void mark_uses(Statement& statement, Recording recording, bool is_inner = false);

/// The probes of a pattern, which precede its plan. It unmarks the reads that they cover.
std::vector<Expression> take_probes(Match& match, const std::function<bool(Slot)>& is_bound);

/// The probe that a Filter consists of, or null.
const UseProbe* probe_of(const Operator& op);

}  // namespace braid::algebra
