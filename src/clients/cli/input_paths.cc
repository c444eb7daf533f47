// SPDX-License-Identifier: Apache-2.0
// Expands the patterns and directories among a command's input files.
#include "formats/input/input_paths.h"

#include "clients/cli/context.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/text/text.h"

namespace braid::cli {

Result<load::InputPaths> Context::expand_inputs(std::vector<std::string> names) const {
  BRAID_ASSIGN(load::InputPaths found, load::expand_input_paths(files(), names));
  if (!ops::wants_json(arguments())) {
    for (const std::string& text : found.notes) note("skipped_table", text);
  }
  return found;
}

}  // namespace braid::cli
