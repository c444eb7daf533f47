// SPDX-License-Identifier: Apache-2.0
// `braid refresh` and Python's refresh() take no input option. Their hints therefore name the
// command that stores the option with the source, or else the load that takes it.
// Layer: operations.
// Threads: one thread.
#pragma once

#include <string>
#include <vector>

#include "engine/core/sources.h"
#include "engine/operations/input_options.h"

namespace braid::ops {

class RefreshHints {
 public:
  /// The hints stay as they are unless the call is one that those two could have sent: it has only
  /// the client's files of stored sources, and gives no option of its own.
  void learn(const Call& call, const Graph& graph, const std::vector<InputFile>& files,
             const std::vector<engine::StoredInput>& stored);

  LoadWarning reworded(LoadWarning warning) const;
  /// For the doubts of a proposal, whose text has the spelling of the command line.
  Warning reworded(const Warning& warning) const;
  /// It also rewords the bad rows of the call.
  Error reworded(Call& call, const Error& error) const;

 private:
  struct Input {
    std::string file;
    std::string location;
    engine::StoredInput stored;
  };

  /// The input that `text` names last, or else the one of `file`.
  const Input& input_of(std::string_view text, std::string_view file) const;
  /// `reference` is a field with its value, without the brackets.
  std::string command_for(const Input& input, const std::string& reference) const;
  /// Both texts are marked. Without `is_remedy`, a field without a value is no hint.
  std::string reworded_text(const std::string& text, std::string_view file, bool is_remedy) const;
  Error reworded_error(const Error& error) const;

  std::vector<Input> inputs_;
  /// The references to the graph, and to the branch unless that is the default.
  std::string graph_;
  std::string branch_;
  /// A protected branch refuses `source set`.
  bool is_protected_ = false;
};

}  // namespace braid::ops
