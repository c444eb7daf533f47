// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/reports.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/utf8.h"
#include "base/value/value_text.h"
#include "engine/operations/changes.h"
#include "engine/operations/text/rows.h"
#include "engine/operations/text/text.h"
#include "engine/statements/procedures/graph_procedure.h"
#include "engine/statements/script.h"
#include "engine/statements/script_scanner.h"
#include "formats/json/json.h"
#include "query/lang/cypher/compile.h"
#include "storage/schema/parser.h"
#include "storage/schema/schema.h"

namespace braid::ops {
namespace {

// A table of commits fits a terminal of 80 columns: 26 for the id, 16 for the time, 11 for
// separators, and what is left for these two.
constexpr std::size_t kActorWidth = 8;
constexpr std::size_t kChangesWidth = 19;
// A table with loads has a further column.
constexpr std::size_t kSourcesWidth = 20;
constexpr std::string_view kPrincipalStart = "principal:sha256:";
/// Of its digits, as many as a table shows.
constexpr std::size_t kShortPrincipalSize = 8;
constexpr std::string_view kCutMark = ", …";

std::string sources_text(const CommitInfo& info) {
  return fmt::to_string(fmt::join(info.sources, ", "));
}
constexpr std::size_t kCutMarkWidth = 3;

/// A printable text, cut to so many columns.
std::string shortened(std::string_view text, std::size_t width) {
  std::string out = printable(text);
  if (display_width(out) <= width) return out;
  while (display_width(out) >= width) {
    while (!base::starts_character(out.back())) out.pop_back();
    out.pop_back();
  }
  return out + "…";
}

void add(Value::Object& object, std::string name, Value value) {
  object.names.push_back(std::move(name));
  object.values.push_back(std::move(value));
}

RowState heading_of(const RowChange& row) {
  return {row.from, row.to, {}, row.labels, row.from_type, row.to_type};
}

Value row_value(const RowChange& row) {
  Value::Object out;
  add(out, "change", std::string(change_name(row.kind)));
  add(out, row.is_edge ? "edge" : "type", row.type);
  add(out, "id", row.id);
  if (row.is_edge) {
    add(out, "from", row.from);
    add(out, "to", row.to);
  }
  append_labels_and_types(out, row.type, heading_of(row));
  if (row.labels_before)
    add(out, "before_labels", Value::List(row.labels_before->begin(), row.labels_before->end()));
  add(out, "data", row.kind == RowChange::Kind::kDeleted ? Value() : Value(row.after));
  if (row.kind != RowChange::Kind::kInserted) {
    add(out, "before", row.before ? Value(*row.before) : Value());
  }
  return out;
}

/// ` role: "designer" -> "engineer", born: null -> "1989-09-22"`.
std::string changed_values(const RowChange& row, Vectors shown) {
  std::string out;
  for (std::size_t i = 0; i < row.before->names.size(); ++i) {
    const std::string& name = row.before->names[i];
    const auto after = std::find(row.after.names.begin(), row.after.names.end(), name);
    out += fmt::format("{} {}: ", i == 0 ? "" : ",", name);
    append_shown_json(out, row.before->values[i], shown);
    out += " -> ";
    append_shown_json(
        out,
        after == row.after.names.end()
            ? Value()
            : row.after.values[static_cast<std::size_t>(after - row.after.names.begin())],
        shown);
  }
  return out;
}

schema::Finding finding_of(const Error& error) {
  schema::Finding out;
  out.severity = schema::Severity::error;
  const std::string* const code = error.detail("code");
  if (error.code() == ErrorCode::parse_error) {
    out.code = "Q000";
  } else {
    out.code = code == nullptr ? std::string(name_of(error.code())) : *code;
  }
  out.message = error.message();
  out.span = error.span().value_or(SourceSpan{});
  return out;
}

Value names_value(const std::vector<std::string>& names) {
  return Value::List(names.begin(), names.end());
}

/// `friends reads Person, Knows; returns f.name (string)`.
std::string summary_line(const gq::QuerySummary& query) {
  std::string out = query.name;
  if (!query.reads.empty()) out += fmt::format(" reads {};", fmt::join(query.reads, ", "));
  if (!query.writes.empty()) out += fmt::format(" writes {};", fmt::join(query.writes, ", "));
  std::string_view separator = " returns ";
  for (const auto& result : query.results) {
    out += fmt::format("{}{} ({})", separator, printable(result.name), result.kind);
    separator = ", ";
  }
  if (out.ends_with(';')) out.pop_back();
  return out + "\n";
}

Value::Object query_object(const gq::QuerySummary& query) {
  Value::List results;
  for (const auto& result : query.results) {
    results.emplace_back(Value::Object{{"name", "kind"}, {well_formed(result.name), result.kind}});
  }
  Value::Object operation;
  add(operation, "result", std::move(results));
  add(operation, "reads", names_value(query.reads));
  add(operation, "writes", names_value(query.writes));
  Value::Object out;
  add(out, "name", query.name);
  add(out, "kind", query.is_mutation ? "mutation" : "read");
  add(out, "operation", std::move(operation));
  return out;
}

}  // namespace

Value text_or_null(const std::string& text) { return text.empty() ? Value() : Value(text); }

Value commit_value(const std::optional<CommitId>& commit) {
  if (!commit) return {};
  return commit->to_string();
}

Value changes_value(const std::vector<TypeChange>& changes) {
  Value::List out;
  for (const TypeChange& change : changes) {
    Value::Object object;
    add(object, change.is_edge ? "edge" : "type", change.type);
    add(object, "inserted", change.inserted);
    add(object, "updated", change.updated);
    add(object, "deleted", change.deleted);
    out.emplace_back(std::move(object));
  }
  return out;
}

std::string changes_text(const std::vector<TypeChange>& changes, std::size_t width) {
  std::string out;
  for (std::size_t i = 0; i < changes.size(); ++i) {
    const TypeChange& change = changes[i];
    std::string next = (i == 0 ? "" : ", ") + printable(type_text(change.type));
    if (change.inserted > 0) next += fmt::format(" +{}", change.inserted);
    if (change.updated > 0) next += fmt::format(" ~{}", change.updated);
    if (change.deleted > 0) next += fmt::format(" -{}", change.deleted);
    const std::size_t left = i + 1 < changes.size() ? kCutMarkWidth : 0;
    if (display_width(out) + display_width(next) + left > width) {
      return i == 0 ? shortened(next, width) : out + std::string(kCutMark);
    }
    out += next;
  }
  return out;
}

std::string_view change_name(RowChange::Kind kind) {
  constexpr std::string_view kNames[] = {"inserted", "updated", "deleted"};
  return kNames[static_cast<std::size_t>(kind)];
}

char sign_of(RowChange::Kind kind) { return "+~-"[static_cast<std::size_t>(kind)]; }

namespace {

Value::Object branch_object(const BranchInfo& branch) {
  Value::Object out;
  add(out, "branch", branch.name);
  add(out, "commit", commit_value(branch.commit));
  add(out, "version", branch.version.value);
  add(out, "committed", branch.commit ? Value(DateTime{branch.committed_ms}) : Value());
  return out;
}

template <class AnyReceipt>
void add_key(Value::Object& out, const AnyReceipt& receipt) {
  add(out, "key", receipt.key);
  // Nothing was committed and no key was given: there is nothing to be answered again.
  if (receipt.key_valid_until_ms != 0) {
    add(out, "key_valid_until", DateTime{receipt.key_valid_until_ms});
  }
  add(out, "replayed", receipt.replayed);
}

}  // namespace

Value::Object receipt_object(const Receipt& receipt) {
  Value::Object out;
  add(out, "commit", commit_value(receipt.commit));
  add(out, "version", receipt.version.value);
  add(out, "position", receipt.position.value);
  add(out, "sequence", receipt.sequence.value);
  add(out, "nodes_inserted", receipt.nodes_inserted);
  add(out, "nodes_updated", receipt.nodes_updated);
  add(out, "edges_inserted", receipt.edges_inserted);
  add(out, "edges_updated", receipt.edges_updated);
  add(out, "nodes_deleted", receipt.nodes_deleted);
  add(out, "edges_deleted", receipt.edges_deleted);
  add_key(out, receipt);
  return out;
}

Value::Object branch_receipt_object(const BranchReceipt& receipt) {
  Value::Object out = branch_object(receipt);
  add(out, "position", receipt.position.value);
  add_key(out, receipt);
  return out;
}

QueryResult branch_rows(const std::vector<BranchInfo>& branches) {
  QueryResult out;
  out.columns = branch_object({}).names;
  for (const BranchInfo& branch : branches) out.rows.push_back(branch_object(branch).values);
  return out;
}

namespace {

std::string_view name_of(RecoveryInfo::Outcome outcome) {
  switch (outcome) {
    case RecoveryInfo::Outcome::kUnderWay: return "under_way";
    case RecoveryInfo::Outcome::kPublished: return "published";
    case RecoveryInfo::Outcome::kRolledBack: return "rolled_back";
  }
  return {};
}

Value::Object recovery_object(const RecoveryInfo& info) {
  Value::Object out;
  add(out, "operation", info.operation.to_string());
  add(out, "outcome", std::string(name_of(info.outcome)));
  add(out, "state", info.state);
  add(out, "reason", text_or_null(info.reason));
  add(out, "commit", commit_value(info.commit));
  add(out, "branch", text_or_null(info.branch));
  add(out, "surface", info.surface);
  add(out, "actor", info.actor ? Value(*info.actor) : Value());
  add(out, "key", text_or_null(info.key));
  add(out, "authored", DateTime{info.authored_ms});
  add(out, "recovered", info.recovered_ms == 0 ? Value() : Value(DateTime{info.recovered_ms}));
  add(out, "file", text_or_null(info.file));
  return out;
}

}  // namespace

QueryResult recovery_rows(const std::vector<RecoveryInfo>& recoveries) {
  QueryResult out;
  out.columns = recovery_object({}).names;
  for (const RecoveryInfo& info : recoveries) out.rows.push_back(recovery_object(info).values);
  return out;
}

Value::Object commit_object(const CommitInfo& info) {
  Value::List parents;
  for (const CommitId& parent : info.parents) parents.emplace_back(parent.to_string());
  Value::Object out;
  add(out, "commit", info.id.to_string());
  add(out, "parents", std::move(parents));
  add(out, "version", info.version.value);
  add(out, "position", info.position.value);
  add(out, "sequence", info.sequence.value);
  add(out, "branch", text_or_null(info.branch));
  add(out, "surface", info.surface);
  add(out, "actor", info.actor ? Value(*info.actor) : Value());
  add(out, "principal", info.principal);
  add(out, "purpose", text_or_null(info.purpose));
  add(out, "key", text_or_null(info.key));
  add(out, "authored", DateTime{info.authored_ms});
  add(out, "committed", DateTime{info.committed_ms});
  add(out, "content_hash", text_or_null(info.content_hash));
  add(out, "record_hash", info.record_hash);
  add(out, "changes", changes_value(info.changes));
  add(out, "sources", Value::List(info.sources.begin(), info.sources.end()));
  add(out, "author", text_or_null(info.author));
  return out;
}

QueryResult commit_rows(const std::vector<CommitInfo>& commits) {
  QueryResult out;
  out.columns = commit_object(CommitInfo{}).names;
  for (const CommitInfo& info : commits) out.rows.push_back(commit_object(info).values);
  return out;
}

QueryResult short_commit_rows(const std::vector<CommitInfo>& commits) {
  QueryResult out;
  out.columns = {"commit", "committed", "actor", "changes"};
  const bool has_sources =
      std::ranges::any_of(commits, [](const CommitInfo& info) { return !info.sources.empty(); });
  if (has_sources) out.columns.emplace(out.columns.begin() + 2, "sources");
  for (const CommitInfo& info : commits) {
    std::string time;
    columnar::append_json(time, DateTime{info.committed_ms});  // "2026-12-17T11:08:10.172Z"
    time = time.substr(1, std::string_view("2026-12-17T11:08").size());
    std::replace(time.begin(), time.end(), 'T', ' ');
    const std::string who = info.actor.value_or(info.principal.substr(
        std::min(kPrincipalStart.size(), info.principal.size()), kShortPrincipalSize));
    out.rows.push_back(
        {info.id.to_string(), std::move(time), shortened(who, kActorWidth),
         info.changes.empty() ? info.surface : changes_text(info.changes, kChangesWidth)});
    std::vector<Value>& row = out.rows.back();
    if (has_sources) row.emplace(row.begin() + 2, shortened(sources_text(info), kSourcesWidth));
  }
  return out;
}

Value::Object detail_object(const CommitDetail& detail) {
  Value::Object out = commit_object(detail.info);
  Value::List rows;
  for (const RowChange& row : detail.rows) rows.push_back(row_value(row));
  add(out, "rows", std::move(rows));
  if (!detail.schema.empty()) add(out, "schema", schema_changes_value(detail.schema));
  return out;
}

std::string row_text(const RowChange& row, Vectors shown) {
  std::string out = fmt::format("{} {} {}", sign_of(row.kind), type_text(row.type), row.id);
  if (row.is_edge) out += endpoints_text(heading_of(row));
  if (row.labels_before) out += earlier_labels_text(*row.labels_before);
  if (row.kind == RowChange::Kind::kUpdated && row.before) {
    out += changed_values(row, shown);
  } else if (row.kind != RowChange::Kind::kDeleted || row.before) {
    out += ' ';
    append_shown_json(out, row.kind == RowChange::Kind::kDeleted ? *row.before : row.after, shown);
  }
  return printable(out) + '\n';
}

std::string detail_text(const CommitDetail& detail, Vectors shown) {
  Value::Object head = commit_object(detail.info);
  head.names.resize(head.names.size() - 2);
  head.values.resize(head.names.size());
  head.values.back() = changes_text(detail.info.changes);
  if (!detail.info.author.empty()) add(head, "author", detail.info.author);
  if (!detail.info.sources.empty()) add(head, "sources", sources_text(detail.info));
  std::string out = object_lines(head);
  if (!detail.rows.empty() || !detail.schema.empty()) out += '\n';
  out += schema_changes_text(detail.schema);
  for (const RowChange& row : detail.rows) out += row_text(row, shown);
  return out;
}

Value::Object verify_object(const VerifyReport& report) {
  Value::List findings;
  for (const Error& finding : report.findings) findings.push_back(error_value(finding));
  Value::Object out;
  add(out, "status", report.findings.empty() ? "ok" : "damaged");
  add(out, "records", report.records);
  add(out, "commits", report.commits);
  add(out, "rows", report.rows);
  add(out, "findings", std::move(findings));
  add(out, "findings_truncated", report.findings_truncated);
  Value::List warnings;
  for (const Error& warning : report.warnings) warnings.push_back(error_value(warning));
  if (!warnings.empty()) add(out, "warnings", std::move(warnings));
  return out;
}

std::string verify_text(const VerifyReport& report) {
  std::string out;
  for (const Error& finding : report.findings) {
    const bool has_hint = finding.code() != ErrorCode::corrupt || finding.detail("remedy");
    out += error_text(
        has_hint ? finding
                 : finding.with("remedy", "do not modify the files; restore from a backup"),
        nullptr);
  }
  return out + fmt::format("{}: records {}, commits {}, rows {}, findings {}{}\n",
                           report.findings.empty() ? "ok" : "damaged", report.records,
                           report.commits, report.rows, report.findings.size(),
                           report.findings_truncated ? " and more" : "");
}

bool LintReport::has_errors() const {
  return std::any_of(findings.begin(), findings.end(), [](const schema::Finding& finding) {
    return finding.severity == schema::Severity::error;
  });
}

LintReport lint_schema(std::string_view text) {
  Result<schema::Document> document = schema::parse(text);
  if (!document) return {{finding_of(document.error())}};
  const Result<schema::Schema> resolved = schema::resolve(*std::move(document));
  if (!resolved) return {{finding_of(resolved.error())}};
  return {schema::lint(*resolved)};
}

LintReport lint_queries(std::string_view text, const schema::Schema& schema) {
  gq::LintResult linted = gq::lint(text, schema);
  return {std::move(linted.findings), std::move(linted.queries)};
}

LintReport lint_cypher(std::string_view text, const schema::Schema& schema) {
  if (base::utf8_end(text) != text.size())
    return {{finding_of(engine::inspect_cypher(text).error())}};
  engine::ScriptScanner scanner(Language::kCypher);
  scanner.scan(text);
  LintReport report;
  for (const SourceSpan& span : scanner.statements()) {
    const auto compiled = cypher::compile(text.substr(span.byte, span.length), schema, {},
                                          engine::built_in_procedures);
    if (!compiled)
      report.findings.push_back(finding_of(engine::placed_in_script(compiled.error(), span)));
  }
  return report;
}

std::string lint_text(const LintReport& report, const Source& source) {
  std::string out;
  for (const gq::QuerySummary& query : report.queries.value_or(std::vector<gq::QuerySummary>())) {
    out += summary_line(query);
  }
  std::size_t errors = 0;
  for (const schema::Finding& finding : report.findings) {
    if (finding.severity == schema::Severity::error) ++errors;
    out += fmt::format("{}[{}]: {}\n", schema::name_of(finding.severity), finding.code,
                       printable(finding.message));
    out += excerpt(source, finding.span);
  }
  if (report.findings.empty()) return out + "ok\n";
  return out + fmt::format("errors: {}, warnings: {}\n", errors, report.findings.size() - errors);
}

Value::Object lint_object(const LintReport& report) {
  Value::List findings;
  for (const schema::Finding& finding : report.findings) {
    Value::Object object;
    add(object, "severity", std::string(schema::name_of(finding.severity)));
    add(object, "code", finding.code);
    add(object, "message", well_formed(finding.message));
    add(object, "type", text_or_null(finding.type));
    add(object, "property", text_or_null(finding.property));
    add(object, "span", span_value(finding.span));
    findings.emplace_back(std::move(object));
  }
  const char* const status =
      report.has_errors() ? "error" : (report.findings.empty() ? "ok" : "warning");
  Value::Object out;
  add(out, "status", status);
  add(out, "findings", std::move(findings));
  if (!report.queries) return out;
  Value::List queries;
  for (const gq::QuerySummary& query : *report.queries) queries.emplace_back(query_object(query));
  add(out, "queries", std::move(queries));
  return out;
}

}  // namespace braid::ops
