// SPDX-License-Identifier: Apache-2.0
// A command is a row of the table of operations, or a row of the same kind that only the command
// line has. The parser, the manual page, the completions and the shell are derived from these rows.
// Layer: cli.
// Threads: one thread.
#pragma once

#include "engine/operations/arguments.h"

namespace braid::cli {

using Command = ops::Operation;
using Commands = ops::Operations;
using ops::Arguments;
using ops::Field;
using ops::FieldType;

}  // namespace braid::cli
