// SPDX-License-Identifier: Apache-2.0
// The source text of a load's rows, kept so that a row can be saved if validation rejects it.
// Layer: load.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/env/env.h"
#include "storage/fragments/run_file.h"

namespace braid::write {

/// All but the first MiB is kept in a spill file.
class RowTexts {
 public:
  RowTexts(env::Env& env, fragments::FragmentStore& store) : env_(env), store_(store) {}

  /// Adds the load::RowBlock::texts of the rows from `first_row` on.
  Status add(std::size_t first_row, std::string texts);
  /// Empty if no text was added.
  Result<std::string> text_of(std::size_t row);

 private:
  struct Block {
    /// Empty if it is in the file.
    std::string texts = {};
    std::uint64_t offset = 0;
    std::size_t size_bytes = 0;
  };

  env::Env& env_;
  fragments::FragmentStore& store_;
  std::map<std::size_t, Block> blocks_;
  std::uint64_t size_bytes_ = 0;
  /// The block that was read last, and its rows.
  const Block* cached_ = nullptr;
  std::vector<std::string> cached_rows_;
  std::optional<fragments::RunFile> file_;
};

}  // namespace braid::write
