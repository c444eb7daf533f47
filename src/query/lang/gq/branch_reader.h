// SPDX-License-Identifier: Apache-2.0
// Parses the statements that are not queries. Internal to the layer.
// Layer: gq. Threads: one.
#pragma once

#include "query/lang/gq/token_cursor.h"

namespace braid::gq {

/// Reads from the word `branch` to the end of the text. Errors: parse_error, unsupported.
Result<syntax::BranchStatement> read_branch_statement(TokenCursor& cursor);

/// `unsupported` if the next words begin a GQ 2 construct that Braid does not run.
Status refuse_other_statement(const TokenCursor& cursor);

}  // namespace braid::gq
