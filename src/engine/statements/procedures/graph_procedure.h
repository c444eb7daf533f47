// SPDX-License-Identifier: Apache-2.0
// Defines procedures that use the Graph handle of their statement: readers, and commands, which
// make a commit of their own. List each family in built_in_procedures.cc.
// Threads: any.
#pragma once

#include <functional>
#include <vector>

#include "engine/core/origin.h"
#include "query/apoc/routine.h"
#include "query/runtime/execution.h"

namespace braid::engine {

runtime::BuiltInProcedure define_reader(
    algebra::ProcedureSignature signature,
    std::function<Status(apoc::Routine&, const StatementOrigin&)> body);
Status emit_values(apoc::Routine& call, const runtime::Rows& rows);
/// Replaces HEAD by the statement's branch, which is also the default of an optional argument.
Result<std::string> revision_argument(const datum::Datum& given, std::string_view name,
                                      const StatementOrigin& origin, bool is_optional = false);
/// The graph of the statement as a Bolt client names it, with its branch unless that is `main`.
std::string database_name(const StatementOrigin& origin);
/// Whether this is that name, or an alias of it.
bool names_own_database(const StatementOrigin& origin, std::string_view name);

/// A command with its arguments.
struct BoundCommand {
  /// Authorises the handle's caller. Rehearsals (txn/write/rehearsal.h) may precede the call that
  /// commits, and the first of them resolves the revisions for all.
  std::function<Result<StatementResult>(Graph&, const MutateOptions&)> run;
  /// It commits in steps that can be neither rehearsed nor rolled back.
  bool commits_batches = false;
  /// If its rehearsal finds nothing to lease, its transaction has nothing to commit.
  bool takes_leases = false;
  /// A retry of `run` returns the first rows itself, so they need not be stored.
  bool replays_rows = false;
};

/// Its name satisfies cypher::is_command_procedure(). Only command_statement.h runs it.
struct CommandProcedure : runtime::BuiltInProcedure {
  using Binder = std::function<Result<BoundCommand>(apoc::Routine&, const StatementOrigin&)>;
  CommandProcedure(algebra::ProcedureSignature signature, Binder binder);

  Binder bind;
  /// It changes a domain, and so can share a transaction unless its options prevent that.
  bool may_share = false;
};

struct ProcedureFamily {
  apoc::Procedures readers;
  std::vector<CommandProcedure> commands;
};

/// Sets what a higher layer adds to built_in_procedures(). Requires: nothing was compiled before.
void extend_procedures(const ProcedureFamily& (*family)()) noexcept;

apoc::Procedures branch_readers();
apoc::Procedures history_readers();
apoc::Procedures server_readers();
std::vector<CommandProcedure> periodic_commands();
std::vector<CommandProcedure> schema_commands();

apoc::Procedures gds_procedures();
apoc::Procedures series_procedures();
apoc::Procedures declaration_procedures();

/// Those of all families.
algebra::ProcedureSignatures built_in_procedures();

}  // namespace braid::engine
