// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/transactions.h"

#include <utility>

#include <fmt/format.h>

#include "base/util/utf8.h"
#include "base/value/base64.h"
#include "base/value/fields.h"
#include "engine/operations/changes.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "engine/operations/text/rows.h"
#include "engine/operations/text/text.h"
#include "engine/statements/result_types.h"

namespace braid::ops {
namespace {

/// Scripts capture `text`, so the rows are a notice.
Status reply_plain_field(Call& call, const StatementResult& done, const Value::Object& printed,
                         const std::string& text) {
  if (done.receipt.replayed)
    call.note("replayed",
              "this key was used before; this is its first result, and nothing was written");
  BRAID_TRY(call.reply_committed(printed, text + '\n'));
  if (done.returned.columns.empty()) return Unit{};
  return write_rows(
      [&](std::string_view piece) -> Status {
        call.notify({.text = std::string(piece)});
        return Unit{};
      },
      done.returned, {});
}

Status reply_transaction(Call& call, const StatementResult& done, Value::Object printed,
                         std::string_view plain_field) {
  const auto* const plain = columnar::find_field_as<std::string>(printed, plain_field);
  if (plain != nullptr && !wants_json(call.arguments()))
    return reply_plain_field(call, done, printed, *plain);
  if (!done.returned.columns.empty() || done.returned.rows_unavailable)
    return call.reply_returned(done, std::move(printed));
  return done.receipt.commit || plain != nullptr ? call.reply_committed(printed)
                                                 : call.reply(std::move(printed));
}

}  // namespace

Value::Object readable_fields(Value::Object fields) {
  for (Value& value : fields.values) {
    if (const Blob* const blob = value.as<Blob>()) value = text_or_base64(blob->bytes);
  }
  return fields;
}

Value::Object transaction_receipt(Call& call, const Receipt& receipt, bool is_with_mutation) {
  Receipt reported = receipt;
  if (!is_with_mutation) {
    reported.version = {};
    reported.sequence = {};
  }
  const Value::Object all = call.report_receipt(reported);
  Value::Object out;
  for (std::size_t i = 0; i < all.names.size(); ++i) {
    const std::string& name = all.names[i];
    const bool is_of_graph = name == "version" || name == "sequence" ||
                             name.starts_with("nodes_") || name.starts_with("edges_");
    if (is_with_mutation || !is_of_graph) append_field(out, name, all.values[i]);
  }
  const DomainResult& result = receipt.results.front();
  append_field(out, "scope_version", result.scope_version);
  append_fields(out, readable_fields(result.values));
  return out;
}

void add_mutation_warnings(const Call& call, const std::vector<Warning>& warnings,
                           Value::Object& printed) {
  for (const Warning& warning : warnings) call.warn(warning);
  if (!warnings.empty() && wants_json(call.arguments()))
    append_field(printed, "warnings", Value::List(warnings.begin(), warnings.end()));
}

bool has_mutation(const Arguments& arguments) {
  return arguments.has(kQueryText) || arguments.has(kQueryFile);
}

base::MarkedText check_transaction_fields(const Arguments& arguments) {
  if (has_mutation(arguments)) return {};
  for (const Field& field : {kMutationName, kLanguage, kParameters, kParametersFile, kIfCommit}) {
    if (arguments.has(field)) {
      return fmt::format("{} applies to a graph mutation: add <query> or <query_file>"_refs,
                         field.reference());
    }
  }
  return {};
}

Operation domain_write(Operation row) {
  row.fields = fields(kGraph, row.fields, kWriteFields, kTransactionFields);
  row.access = changes_domain();
  if (row.check == nullptr) row.check = check_transaction_fields;
  return row;
}

Status commit_operation(Call& call, DomainRequest operation) {
  return commit_transaction(call, [&](Graph&, Transaction& transaction) -> Status {
    transaction.operations.push_back(std::move(operation));
    return Unit{};
  });
}

Status commit_transaction(Call& call, const std::function<Status(Graph&, Transaction&)>& complete,
                          std::string_view plain_field, const std::string& branch) {
  const Arguments& arguments = call.arguments();
  Transaction transaction;
  QueryInput input;
  if (has_mutation(arguments)) {
    BRAID_ASSIGN(input, read_query(call));
  }
  MutateOptions write{write_options_of(arguments)};
  if (!branch.empty()) write.branch = branch;
  write.name = arguments.text(kMutationName);
  write.all = arguments.has(kYes);
  return call.write_graph([&](Graph& graph) -> Status {
    if (has_mutation(arguments)) {
      BRAID_TRY(split_query(call, graph, input));
      if (input.script->size() > 1)
        return Error(ErrorCode::bad_request,
                     "a transaction takes one Cypher statement; combine the statements with WITH");
      transaction.mutation = input.script->statement(0).text;
      transaction.parameters = std::move(input.parameters);
      write.language = input.script->language();
    }
    BRAID_TRY(complete(graph, transaction));
    Result<StatementResult> done = graph.execute(transaction, write);
    if (!done && done.error().code() == ErrorCode::confirmation_required) {
      BRAID_TRY(call.confirm(done.error().message()));
      write.all = true;
      done = graph.execute(transaction, write);
    }
    if (!done && !has_mutation(arguments)) return done.error();
    if (!done) return statement_error(input.script->placed(done.error(), 0), call, input);
    Value::Object printed = transaction_receipt(call, done->receipt, has_mutation(arguments));
    if (transaction.mutation) {
      engine::TypedResult rows = engine::with_types(
          std::move(done->returned), graph, {*transaction.mutation, write.name, write.language},
          transaction.parameters, write.branch, engine::wrote(done->receipt));
      done->returned = std::move(rows.result);
      add_mutation_warnings(call, rows.warnings, printed);
    }
    return reply_transaction(call, *done, std::move(printed), plain_field);
  });
}

Value text_or_base64(const std::string& bytes) {
  if (base::utf8_end(bytes) == bytes.size()) return bytes;
  std::string encoded;
  columnar::append_base64(encoded, bytes);
  return columnar::make_fields({{"base64", std::move(encoded)}});
}

void add_domain_changes(Value::Object& commit, const CommitDetail& detail) {
  if (detail.operations.empty()) return;
  Value::List operations;
  for (const DomainResult& one : detail.operations) {
    operations.emplace_back(columnar::make_fields({{"domain", one.domain},
                                                   {"operation", one.operation},
                                                   {"scope", one.scope},
                                                   {"scope_version", one.scope_version},
                                                   {"effect", readable_fields(one.values)}}));
  }
  Value::List outbox;
  for (const OutboxRow& row : detail.outbox) {
    outbox.emplace_back(columnar::make_fields({{"domain", text_or_null(row.domain)},
                                               {"sequence", row.sequence.value},
                                               {"version_scope", row.version_scope},
                                               {"version", row.version.value},
                                               {"kind", row.kind}}));
  }
  append_field(commit, "operations", std::move(operations));
  append_field(commit, "outbox", std::move(outbox));
}

std::string domain_changes_text(const CommitDetail& detail) {
  if (detail.operations.empty()) return {};
  std::string out = "\n";
  for (const DomainResult& one : detail.operations) {
    out += fmt::format("{} {} {} {}\n", printable(one.domain), printable(one.operation),
                       printable(one.scope), cell_text(readable_fields(one.values)));
  }
  out += '\n';
  for (const OutboxRow& row : detail.outbox) {
    out += fmt::format("outbox {} sequence={} version_scope={} version={}\n", printable(row.kind),
                       row.sequence.value, row.version_scope, row.version.value);
  }
  return out;
}

}  // namespace braid::ops
