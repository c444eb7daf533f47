// SPDX-License-Identifier: Apache-2.0
// Says what a source stores about a table that was read: the stored and the given options, and what
// the file has proved.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "formats/input/tabular/open_input.h"

namespace braid::tabular {

/// The first chunk of a table. It has no columns if the input has none, or has records.
struct ReadColumns {
  Columns columns = {};
  bool is_json = false;
  /// The result of signed_columns().
  std::vector<std::string> with_signs = {};
};

/// `input` has the name and the options with which the table was opened. `warnings` has those of
/// its reader, and gets a note if the file has disproved a stored option.
LearnedReading learn_reading(const Input& input, const Findings& found, const ReadColumns& read,
                             load::Warnings& warnings);

}  // namespace braid::tabular
