// SPDX-License-Identifier: Apache-2.0
// Groups matches by their keys, and computes what is said of each group.
//
// Invariants
//   X3  What comes out of a group does not depend on the order in which its matches come, but for
//       the last bits of a sum of floats.
// Layer: exec. Threads: a query's own; one thread.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "exec/stage.h"

namespace braid::exec {

/// One aggregate of all groups, which are numbered as they come.
class Accumulator {
 public:
  Accumulator() = default;
  virtual ~Accumulator() = default;
  Accumulator(const Accumulator&) = delete;
  Accumulator& operator=(const Accumulator&) = delete;

  virtual void add_group() = 0;
  /// Whether it keeps values, of which there may be many or long ones: bytes_to_add() is to be
  /// asked before each add().
  virtual bool keeps_values() const { return false; }
  /// About how many bytes more add() would hold, at most kBytesMax.
  virtual std::uint64_t bytes_to_add(const Vector& values, std::size_t row, std::uint32_t group,
                                     std::uint64_t times) const;
  /// More than any query may hold, and two of them can be added.
  static constexpr std::uint64_t kBytesMax = std::uint64_t{1} << 62;
  /// Value `row` of `values`, which is not null, to the group, so many times.
  virtual void add(const Vector& values, std::size_t row, std::uint32_t group,
                   std::uint64_t times) = 0;
  /// All rows to one group, those that are not null.
  virtual void add_all(const Vector& values, std::size_t rows, std::uint32_t group);
  /// Errors: type_error if the result of a group does not fit its type. Call it before finish().
  virtual Status check_range() const { return Unit{}; }
  /// One value a group.
  virtual Vector finish() = 0;
};
std::unique_ptr<Accumulator> make_accumulator(const ir::Aggregate& aggregate);

/// Whether it counts matches, whatever is in them: `count` of a variable that every match binds.
bool counts_matches(const ir::Aggregate& aggregate, const ir::Pattern& pattern);

class Grouping final : public Sink {
 public:
  explicit Grouping(Run& run);
  ~Grouping() override { run_.release(held_bytes_); }
  Status push(Batch batch) override;
  /// All groups; one if there are no keys, none if there are keys and nothing came. Call it once.
  /// Errors: type_error for a sum that does not fit its type.
  Result<Batch> finish();

 private:
  struct Aggregated {
    const ir::Aggregate& aggregate;
    std::unique_ptr<Accumulator> accumulator;
    /// Of a distinct one, what was there: the group and the value.
    std::unordered_set<std::string> seen;
    bool counts_matches = false;
  };
  Status number_groups(const Batch& batch, std::vector<std::uint32_t>& groups);
  Status add(Aggregated& into, const Batch& batch, const std::vector<std::uint32_t>& groups);
  void add_group();
  Status hold(std::uint64_t bytes);

  Run& run_;
  std::unordered_map<std::string, std::uint32_t> groups_;
  std::uint32_t group_count_ = 0;
  /// Of all groups, if some aggregate asks how many there are: so no group has more than an I64 can
  /// say.
  std::int64_t match_count_ = 0;
  bool counts_matter_ = false;
  std::vector<Vector> keys_;
  std::vector<Aggregated> aggregated_;
  std::uint64_t held_bytes_ = 0;
};

}  // namespace braid::exec
