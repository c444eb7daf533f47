// SPDX-License-Identifier: Apache-2.0
#include "server/bolt/failure.h"

#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/error_reason.h"
#include "engine/api/errors.h"
#include "formats/json/json.h"

namespace braid::bolt {
namespace {

struct StatusCode {
  /// Without "Neo.".
  std::string_view name;
  /// Of ISO GQL. The default stands for an error without a more specific one.
  const char* gql = "50N42";
};

constexpr StatusCode kSyntaxError = {"ClientError.Statement.SyntaxError", "42001"};
constexpr StatusCode kTypeError = {"ClientError.Statement.TypeError", "22G03"};
constexpr StatusCode kArgumentError = {"ClientError.Statement.ArgumentError", "22000"};
constexpr StatusCode kCallFailed = {"ClientError.Procedure.ProcedureCallFailed", "52000"};
constexpr StatusCode kOutdated = {"TransientError.Transaction.Outdated", "40000"};
constexpr StatusCode kExecutionFailed = {"DatabaseError.Statement.ExecutionFailed"};

/// Chosen by an error's detail `reason`, or else by its detail `class`.
constexpr StatusCode kNamedCodes[] = {
    kSyntaxError,
    kTypeError,
    kArgumentError,
    kOutdated,
    {"ClientError.Cluster.NotALeader", "08N07"},
    {"ClientError.Database.DatabaseNotFound", "22000"},
    {"ClientError.Procedure.ProcedureNotFound", "42001"},
    {"ClientError.Request.Invalid", "08N06"},
    {"ClientError.Schema.ConstraintAlreadyExists", "22N65"},
    {"ClientError.Schema.ConstraintWithNameAlreadyExists", "22N67"},
    {"ClientError.Schema.EquivalentSchemaRuleAlreadyExists", "22000"},
    {"ClientError.Schema.IndexAlreadyExists", "22N70"},
    {"ClientError.Schema.IndexWithNameAlreadyExists", "22N71"},
    {"ClientError.Security.TokenExpired", "42NFF"},
    {"ClientError.Statement.AccessMode", "25G03"},
    {"ClientError.Statement.ArithmeticError", "22000"},
    {"ClientError.Statement.EntityNotFound", "25N13"},
    {"ClientError.Statement.ParameterMissing", "42001"},
    {"ClientError.Statement.SemanticError", "22000"},
    {"ClientError.Statement.UnsupportedAdministrationCommand"},
    {"ClientError.Transaction.ForbiddenDueToTransactionType", "25G02"},
    {"ClientError.Transaction.InvalidBookmark", "08N12"},
    {"ClientError.Transaction.TransactionTimedOutClientConfiguration", "25N14"},
    {"DatabaseError.Schema.ConstraintCreationFailed", "50N11"},
    {"DatabaseError.Schema.ConstraintDropFailed", "50N12"},
    {"DatabaseError.Schema.IndexDropFailed", "50N10"},
    {"DatabaseError.Transaction.TransactionStartFailed", "25N06"},
};

StatusCode status_of_code(const Error& error) {
  switch (error.code()) {
    case ErrorCode::parse_error: return kSyntaxError;
    case ErrorCode::type_error: return kTypeError;
    case ErrorCode::unsupported: return {"ClientError.Statement.UnsupportedOperationError"};
    case ErrorCode::key_conflict:
    case ErrorCode::constraint_violation:
      return {"ClientError.Schema.ConstraintValidationFailed", "22000"};
    case ErrorCode::unauthenticated: return {"ClientError.Security.Unauthorized", "42NFF"};
    case ErrorCode::denied: return {"ClientError.Security.Forbidden", "42NFF"};
    case ErrorCode::read_set_changed: return kOutdated;
    case ErrorCode::deadline_exceeded:
      return {"ClientError.Transaction.TransactionTimedOut", "25N14"};
    case ErrorCode::cancelled: return {"ClientError.Transaction.Terminated", "25N14"};
    case ErrorCode::busy: return {"TransientError.Request.ResourceExhaustion"};
    case ErrorCode::resource_limit: return {"ClientError.General.TransactionOutOfMemoryError"};
    case ErrorCode::not_found:
    case ErrorCode::already_exists:
    case ErrorCode::merge_conflicts:
    case ErrorCode::schema_conflict: return kCallFailed;
    case ErrorCode::corrupt: return {"DatabaseError.General.StorageDamageDetected"};
    default: break;
  }
  switch (error.kind()) {
    case ErrorKind::kInvalid: return kArgumentError;
    case ErrorKind::kUnavailable: return {"TransientError.General.DatabaseUnavailable", "08N09"};
    case ErrorKind::kConflict:
    case ErrorKind::kFenced:
    case ErrorKind::kGone: return {"ClientError.Transaction.TransactionValidationFailed", "40000"};
    default: return {"DatabaseError.General.UnknownError"};
  }
}

bool has_detail(const Error& error, std::string_view name, std::string_view value) {
  const std::string* const found = error.detail(name);
  return found != nullptr && *found == value;
}

/// Libraries tell these errors from others with the same code by a phrase of Neo4j's message.
std::string recognised_phrase(const Error& error) {
  if (has_detail(error, "reason", "ValidationFailed"))
    return "Caused by: java.lang.RuntimeException: " + error.message();
  if (has_detail(error, "reason", "InvalidFullTextQuery"))
    return "org.apache.lucene.queryparser.classic.ParseException";
  if (has_detail(error, "reason", "IndexAlreadyExists")) return "There already exists an index";
  if (has_detail(error, "constraint", "unique")) return "already exists with label or type";
  const std::string& message = error.message();
  if (has_detail(error, "reason", "GdsCatalog"))
    return base::upper_case(message.substr(0, 1)) + message.substr(1) + '.';
  const std::size_t quote = message.find('`');
  if (quote == std::string::npos) return {};
  const std::string name = message.substr(quote + 1, message.find('`', quote + 1) - quote - 1);
  if (has_detail(error, "reason", "ProcedureNotFound")) {
    return fmt::format(
        "There is no procedure with the name `{}` registered for this database instance.", name);
  }
  if (has_detail(error, "reason", "UnknownFunction"))
    return fmt::format("Unknown function '{}'", name);
  return {};
}

StatusCode status_of_cause(const Error& error) {
  for (const char* const detail : {"reason", "class"}) {
    const std::string* const name = error.detail(detail);
    if (name == nullptr) continue;
    if (*name == "ProcedureError" || *name == "ValidationFailed" || *name == "InvalidFullTextQuery")
      return kCallFailed;
    for (const StatusCode& code : kNamedCodes) {
      if (code.name.substr(code.name.rfind('.') + 1) == *name) return code;
    }
  }
  const bool is_script = has_detail(error, "construct", "more than one statement in a request");
  return is_script ? kSyntaxError : status_of_code(error);
}

StatusCode status_of(const Error& error) {
  if (error.code() == ErrorCode::outcome_unknown) {
    if (error.detail("committed") != nullptr) return kExecutionFailed;
    return {"DatabaseError.Transaction.TransactionCommitFailed", "40003"};
  }
  const StatusCode code = status_of_cause(error);
  const bool is_retried = code.name.starts_with("Transient") || code.name.ends_with("NotALeader") ||
                          error.code() == ErrorCode::unauthenticated;
  // The codes of these mean that the transaction was rolled back.
  const bool is_stopped = error.code() == ErrorCode::deadline_exceeded ||
                          error.code() == ErrorCode::cancelled ||
                          error.code() == ErrorCode::resource_limit;
  return (is_retried || is_stopped) && api::has_partial_effects(error) ? kExecutionFailed : code;
}

/// Most drivers show nothing but the message, so it includes the position and the details.
std::string failure_message(const Error& error) {
  std::string text = error.message();
  if (const auto& span = error.span())
    text += fmt::format(" (line {}, column {} (offset: {}))", span->line, span->column, span->byte);
  for (const auto& [name, value] : error.details()) {
    if (name == "class" || name == "reason" || name.starts_with("http_")) continue;
    text += fmt::format("\n  {}: {}", name == "remedy" ? "hint" : name, value);
  }
  if (const std::string phrase = recognised_phrase(error); !phrase.empty())
    text += "\n  in Neo4j's words: " + phrase;
  return api::valid_utf8(std::move(text));
}

}  // namespace

Error because(std::string_view reason, ErrorCode code, std::string message) {
  return {code, std::move(message), {{"reason", std::string(reason)}}};
}

Error because(std::string_view reason, const Error& error) {
  return base::without_detail(error, "reason").with("reason", std::string(reason));
}

Error invalid_request(std::string message) {
  return because("Invalid", ErrorCode::bad_request, std::move(message));
}

std::string status_code(const Error& error) { return "Neo." + std::string(status_of(error).name); }

Value::Object failure_fields(const Error& error, packstream::ProtocolVersion version) {
  if (version < packstream::ProtocolVersion{5, 7})
    return json::object({{"code", status_code(error)}, {"message", failure_message(error)}});
  const StatusCode code = status_of(error);
  const char* classification = "CLIENT_ERROR";
  if (code.name.starts_with("Transient")) classification = "TRANSIENT_ERROR";
  if (code.name.starts_with("Database")) classification = "DATABASE_ERROR";
  Value::Object record = json::object(
      {{"_classification", classification}, {"_braid_code", std::string(name_of(error.code()))}});
  if (const auto& span = error.span()) {
    json::set(
        record, "_position",
        json::object({{"line", span->line}, {"column", span->column}, {"offset", span->byte}}));
  }
  return json::object({{"neo4j_code", status_code(error)},
                       {"message", failure_message(error)},
                       {"gql_status", code.gql},
                       {"description", api::valid_utf8("error: " + error.message())},
                       {"diagnostic_record", std::move(record)}});
}

}  // namespace braid::bolt
