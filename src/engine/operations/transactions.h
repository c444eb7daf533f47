// SPDX-License-Identifier: Apache-2.0
// What the operations of all domains share: committing operations, optionally with a graph
// mutation, and returning their results and effects. Layer: operations. Threads: one thread.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "braid/warning.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/query_input.h"

namespace braid::ops {

/// Each domain gives it its default.
inline constexpr Field kAnyNamespace{
    .name = "namespace", .placeholder = "NAME", .help = "The namespace"};
inline constexpr Field kValueFromFile{
    .name = "base64", .type = FieldType::kFlag, .spelling = "--from-file"};
inline constexpr Field kMutationName{.name = "name",
                                     .placeholder = "NAME",
                                     .help = "The mutation to run, if the text contains several"};

inline constexpr Field kScopeFence =
    kFence.with_help("Fencing token: later writers with a lower token or none are rejected");
/// For an operation that calls commit_operation(), in addition to kWriteFields.
inline constexpr Field kTransactionFields[] = {
    kScopeFence,
    kIfVersion.with_help("Write only if scope_version is N; with a mutation, the branch version"),
    kQueryText.with_help("A graph mutation to commit atomically with this write"),
    kQueryFile.with_help("Read the mutation from FILE; - for standard input"),
    kMutationName,
    kLanguage,
    kParameters.with_help("The mutation's parameters, as a JSON object"),
    kParametersFile,
    kBranch.with_help("The branch of the mutation"),
    kIfCommit.with_help("Write only if the head of the mutation's branch is this commit"),
    kYes.with_help("Allow the mutation to update or delete all rows of a type")};

/// Sends them as notices. A result in JSON has them too, because MCP has no notices.
void add_mutation_warnings(const Call& call, const std::vector<Warning>& warnings,
                           Value::Object& printed);

/// Whether -e or --file is given.
bool has_mutation(const Arguments& arguments);

/// A Operation::check: rejects the fields of a mutation if there is none.
base::MarkedText check_transaction_fields(const Arguments& arguments);
/// Completes the row of an operation that calls commit_operation(): adds the graph, the fields of
/// the write and of a mutation, the permissions, and that check unless the row has its own.
Operation domain_write(Operation row);

/// Commits the operation and the mutation that the fields give, and replies with the receipt and
/// the mutation's rows.
Status commit_operation(Call& call, DomainRequest operation);
/// The same for an operation that needs the open graph: `complete` adds it to the transaction.
/// If `plain_field` names a string of the result, only that is sent unless JSON is requested.
/// `branch` replaces the field of that name.
Status commit_transaction(Call& call, const std::function<Status(Graph&, Transaction&)>& complete,
                          std::string_view plain_field = {}, const std::string& branch = {});

/// Bytes as a string if they are UTF-8, otherwise as an object {"base64": ...}.
Value text_or_base64(const std::string& bytes);
/// Applies text_or_base64() to each blob.
Value::Object readable_fields(Value::Object fields);
/// The receipt, then the result. Without a mutation, the members about graph rows are left out.
Value::Object transaction_receipt(Call& call, const Receipt& receipt, bool is_with_mutation);

/// Adds `operations` and `outbox` to the object of a commit that changed a domain.
void add_domain_changes(Value::Object& commit, const CommitDetail& detail);
/// The same as lines of text; empty if the commit changed no domain.
std::string domain_changes_text(const CommitDetail& detail);

}  // namespace braid::ops
