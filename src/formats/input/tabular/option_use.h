// SPDX-License-Identifier: Apache-2.0
// Finds the options of a load that have no effect. One option may be given to several inputs, so it
// is enough that it applies to one of them.
// Layer: input.
// Threads: one at a time, together with the tables and records that it watches.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "formats/input/jsonl_reader.h"
#include "formats/input/tabular/stored_options.h"
#include "formats/input/tabular/table_source.h"

namespace braid::tabular {

struct InputPlan;

class OptionUse {
 public:
  /// The results pass everything on, and must not outlive this object. `plans` may be null.
  std::unique_ptr<TableSource> watch(std::unique_ptr<TableSource> table, const std::string& file,
                                     const InputOptions& options, const InputPlan* plans);
  /// For records in Braid's own format, to which no option about columns applies. The source fails
  /// if they have a member that such an option names.
  load::ByteSource watch(load::ByteSource records, const std::string& file,
                         const InputOptions& options);
  /// Errors: `bad_request`.
  Status check() const;

 private:
  class WatchedTable;
  class WatchedRecords;
  struct Use {
    bool is_used = false;
    /// The error of the first input to which the option did not apply.
    std::optional<Error> miss;
  };

  static std::vector<Option> column_options(const InputOptions& options);

  /// By the option as a reference, and its column or type.
  std::map<Option, Use> uses_;
};

}  // namespace braid::tabular
