// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/stored_rows.h"

#include <algorithm>
#include <utility>

#include "base/util/coding.h"
#include "base/util/warnings.h"
#include "base/value/fields.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/core/origin.h"
#include "engine/statements/compiled_query.h"
#include "engine/statements/script.h"
#include "engine/statements/statement_write.h"
#include "query/plan/external_calls.h"
#include "query/runtime/built_in_procedure.h"
#include "txn/commit/record.h"
#include "txn/history/history.h"
#include "txn/history/visible_history.h"

namespace braid::engine {
namespace {

bool is_generated_key(std::string_view key) {
  // The keys of the ROS 2 bridge are derived from its messages, and cannot change.
  constexpr std::string_view kBridgePrefix = "ros2-";
  return key.starts_with(kGeneratedKeyPrefix) ||
         (key.starts_with(kBridgePrefix) && key.size() == kBridgePrefix.size() + 64);
}

bool has_graph_element(const Value& value) {
  if (value.tag() == Value::Tag::kNode || value.tag() == Value::Tag::kEdge) return true;
  const auto* const object = value.as<Value::Object>();
  const auto* const parts = object != nullptr ? &object->values : value.as<Value::List>();
  return parts != nullptr && std::ranges::any_of(*parts, has_graph_element);
}

/// `branch` is null if it has been deleted. `commit` is the position of the write.
Result<bool> may_read_again(const history::Store& store,
                            const std::shared_ptr<const manifest::Root>& root, const Caller& caller,
                            const commit::RowOrigin& origin, const manifest::Branch* branch,
                            Position commit) {
  if (origin.has_file && !caller.may_import) return false;
  // The permissions that these reads needed are not stored.
  if (origin.has_other_data && (caller.authorise || caller.rows != nullptr)) return false;
  if (caller.rows == nullptr) return true;
  if (origin.rules.size() != sizeof(base::Digest) || origin.rules != digest_of_row_rules(&caller) ||
      branch == nullptr || branch->incarnation.value > commit.value)
    return false;
  if (origin.has_other_versions && branch->head && branch->head->position > commit) return false;
  // A computed value cannot be traced to its rows, so every row that was visible counts.
  const Result<bool> may_be_hidden =
      history::may_have_hidden_rows(history::seen_by(store, &caller), root, *branch, commit);
  if (may_be_hidden) return !*may_be_hidden;
  const ErrorCode code = may_be_hidden.error().code();
  if (code == ErrorCode::history_reclaimed || code == ErrorCode::resource_limit ||
      code == ErrorCode::denied)
    return false;
  return may_be_hidden.error();
}

}  // namespace

std::string digest_of_row_rules(const Caller* caller) {
  if (caller == nullptr || caller->rows == nullptr) return {};
  base::ByteWriter writer;
  writer.varint(caller->rows->rules.size());
  for (const RowPolicy::Rule& rule : caller->rows->rules) {
    writer.bytes(rule.type);
    writer.bytes(rule.condition);
  }
  if (!columnar::put_cell(writer, caller->rows->parameters)) return "unknown";
  return std::string(base::as_view(base::sha256(writer.view())));
}

bool stores_rows(const MutateOptions& options) {
  return options.stores_rows && !options.key.empty() && !is_generated_key(options.key);
}

bool returns_rows(GraphCore& core, const QueryText& query, std::string_view branch) {
  if (query.language != Language::kCypher && query.language != Language::kGq)
    return query.language == Language::kGraphql;
  if (const auto catalog = head_catalog(core, branch)) {
    if (const auto compiled = queries_of(core).compile(query, *catalog)) {
      if (query.language == Language::kGq) return (*compiled)->is_query();
      const algebra::Statement& statement = (*compiled)->statement();
      return !statement.outputs.empty() || statement.mode != algebra::Statement::Mode::run;
    }
  }
  if (query.language == Language::kGq) {
    const Result<Script> script = Script::of({query.text, query.name, query.language}, {});
    const Result<bool> writes = script ? script->writes(0) : Result<bool>(true);
    return writes && !*writes;
  }
  const Result<StatementShape> shape = inspect_cypher(query.text);
  return shape && shape->ends_in_return;
}

std::string result_name(std::string_view branch, const base::Digest& request) {
  constexpr std::size_t kNameBytes = 16;
  const base::Digest digest = base::sha256({base::as_view(request), branch});
  return std::string(base::as_view(digest).substr(0, kNameBytes));
}

void note_other_reads(runtime::Source& source, runtime::Request& request,
                      commit::DomainReads& reads) {
  const auto note = [&reads](auto& read) {
    if (!read) return;
    read = [&reads, inner = std::move(read)](const auto&... arguments) {
      reads.has_other_data = true;
      return inner(arguments...);
    };
  };
  note(source.origin);
  note(source.read_domain);
  if (!request.open_external) return;
  request.open_external = [&reads, inner = std::move(request.open_external)](
                              const algebra::ProcedureCall& call, runtime::Context& context) {
    if (algebra::is_external(call, algebra::External::csv_rows)) reads.has_file = true;
    return inner(call, context);
  };
}

std::string returned_section(const commit::ReturnedRowsWriter& rows, const Caller* caller,
                             const commit::DomainReads& reads, RowVersions versions) {
  if (rows.empty()) return {};
  return rows.encode({.has_other_versions = versions == RowVersions::kAny,
                      .has_other_data = reads.has_other_data,
                      .has_file = reads.has_file,
                      .has_bolt_ids = caller != nullptr && caller->has_bolt_results,
                      .rules = digest_of_row_rules(caller)});
}

std::string returned_section(const QueryResult& result, const Caller* caller,
                             const commit::DomainReads& reads, RowVersions versions) {
  commit::ReturnedRowsWriter rows;
  rows.add({}, result);
  return returned_section(rows, caller, reads, versions);
}

QueryResult unavailable_rows(std::string_view reason) {
  QueryResult result;
  result.rows_unavailable = true;
  result.warnings.push_back(
      base::note("rows_unavailable",
                 "rows_unavailable: the key is committed, but no rows are returned, because " +
                     std::string(reason)));
  return result;
}

Result<StoredRows> StoredRows::at(GraphCore& core, Position record) {
  StoredRows stored(core);
  stored.record_ = stored.commit_ = record;
  BRAID_ASSIGN(const log::Record read, log::read_one(core.store().log, record));
  stored.is_removed_ = commit::is_reduced(read, state::SectionTag::returned);
  const std::string* const body = read.section(state::number_of(state::SectionTag::returned));
  if (body != nullptr && !stored.is_removed_) {
    BRAID_ASSIGN(stored.rows_, commit::decode_returned_rows(*body));
  }
  return stored;
}

Result<StoredRows> StoredRows::of_key(GraphCore& core, std::string_view key,
                                      std::string_view actor) {
  BRAID_ASSIGN(const auto root, core.root());
  BRAID_ASSIGN(const auto use, history::find_key(core.store(), *root, key, actor));
  if (!use || use->operation) return StoredRows(core);
  return at(core, use->position);
}

Result<QueryResult> StoredRows::get(const MutateOptions& retry, std::string_view name) const {
  constexpr std::string_view kNotAllowed = "this caller may no longer be allowed to read them";
  const Status may_read = Permit(*core_, retry.caller).check(need::read(retry.branch));
  if (!may_read && may_read.error().kind() != ErrorKind::kDenied) return may_read.error();
  if (!may_read) return unavailable_rows(kNotAllowed);
  BRAID_ASSIGN(const auto root, core_->root());
  const Position erased_at = std::max(root->layers->erased_at(), core_->returned_erased_at());
  if (is_removed_ || (rows_ && record_ < erased_at))
    return unavailable_rows("cleanup or an erasure has removed them");
  if (!rows_ || !rows_->results.contains(name)) {
    return unavailable_rows(
        "they were not stored for this statement; Braid stores up to 64 KiB if the caller gave "
        "the key, and a transaction must repeat the writes of its first attempt exactly");
  }
  const Caller* const caller = retry.caller.get();
  const manifest::Branch* const branch = root->branch(retry.branch);
  BRAID_ASSIGN(const bool is_allowed,
               caller == nullptr
                   ? Result<bool>(true)
                   : may_read_again(core_->store(), root, *caller, rows_->origin, branch, commit_));
  if (!is_allowed) {
    return unavailable_rows(caller->rows == nullptr
                                ? kNotAllowed
                                : "the row rules, or a later commit, may have hidden them");
  }
  const QueryResult& result = rows_->results.find(name)->second;
  const auto has_elements = [](const auto& row) {
    return std::ranges::any_of(row, has_graph_element);
  };
  if (rows_->origin.has_bolt_ids != (caller != nullptr && caller->has_bolt_results) &&
      (branch == nullptr || !root->catalogs->schema_at(branch->catalog).is_schemaless()) &&
      std::ranges::any_of(result.rows, has_elements)) {
    return unavailable_rows(
        "Bolt gives nodes and edges other ids; retry through the interface of the first attempt");
  }
  return result;
}

Result<QueryResult> replayed_rows(GraphCore& core, const MutateOptions& retry, Position record) {
  BRAID_ASSIGN(const StoredRows stored, StoredRows::at(core, record));
  return stored.get(retry);
}

}  // namespace braid::engine
