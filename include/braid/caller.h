// SPDX-License-Identifier: Apache-2.0
// Handles that act for one caller. A server opens a graph once, and gives each request a handle
// that can do and see only what its caller may (Graph::as).
//
// Layer: value.
// Threads: a Caller is immutable once a handle has it.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph_types.h"
#include "braid/query_types.h"
#include "braid/result.h"
#include "braid/value.h"

namespace braid {

namespace write {
class Rehearsal;
}  // namespace write

// X(enumerator, name in policies)
#define BRAID_ACTIONS(X)            \
  X(kRead, "read")                  \
  X(kExport, "export")              \
  X(kChange, "change")              \
  X(kMaintain, "maintain")          \
  X(kBranchCreate, "branch_create") \
  X(kBranchDelete, "branch_delete") \
  X(kBranchMerge, "branch_merge")   \
  X(kSchemaApply, "schema_apply")   \
  X(kTagManage, "tag_manage")       \
  X(kDomainRead, "domain_read")     \
  X(kDomainChange, "domain_change") \
  X(kInvokeQuery, "invoke_query")   \
  X(kReclaim, "reclaim")            \
  X(kAdmin, "admin")                \
  X(kGraphList, "graph_list")       \
  X(kConfigManage, "config_manage") \
  X(kBranchReview, "branch_review")

/// What a policy allows or denies. kGraphList and kConfigManage concern the server, and the others
/// one graph.
enum class Action : std::uint8_t {
#define BRAID_ACTION(enumerator, name) enumerator,
  BRAID_ACTIONS(BRAID_ACTION)
#undef BRAID_ACTION
};

inline constexpr std::string_view kActionNames[] = {
#define BRAID_ACTION(enumerator, name) name,
    BRAID_ACTIONS(BRAID_ACTION)
#undef BRAID_ACTION
};
constexpr std::string_view name_of(Action action) {
  return kActionNames[static_cast<std::size_t>(action)];
}

/// One action and its object. The views end with the call that they are given to.
struct ActionRequest {
  Action action = Action::kRead;
  /// The branch that is read or changed; the source of a new branch or of a merge.
  std::string_view branch = {};
  /// The branch that is created, deleted, merged into or given a schema.
  std::string_view target_branch = {};
  std::string_view domain = {};
  std::string_view scope = {};
  /// For a write, the gateway method that will commit it, such as "mutate". Empty for a read.
  std::string_view method = {};
  /// Asks whether the action is allowed on at least one scope, before an empty list of scopes is
  /// returned. `scope` is empty, so a callback that ignores this answers for all scopes.
  bool is_any_scope = false;
  /// Repeats the request of a write that would set the first fence of its branch or scope. A
  /// callback that ignores this allows the fence wherever it allows the write.
  bool sets_first_fence = false;
  /// The action will not be taken. review::check() asks what a merge would be allowed to do.
  bool is_probe = false;
};

/// A commit's change to the schema of a branch. The views end with the call that they are given to.
struct SchemaTransition {
  /// `.pg` text.
  std::string_view before;
  std::string_view after;
  std::vector<SchemaChange> changes = {};
};

/// Row-level security. A type without a rule is visible, but an edge is hidden if either end is.
struct RowPolicy {
  struct Rule {
    /// A node or edge type; in a schemaless graph, a label or an edge type.
    std::string type;
    /// A Cypher condition on `row`, such as `row.owner = $actor`. A row is visible if one of the
    /// rules for its type is true.
    std::string condition;
  };
  std::vector<Rule> rules;
  Value::Object parameters = {};
};

/// The nonce of a signed request. A write stores it in its own commit.
struct RequestNonce {
  /// SHA-256 of the key id and the nonce.
  std::string digest;
  std::int64_t expires_ms = 0;
};

/// What SHOW DATABASES, SHOW CURRENT USER and the `dbms.*` procedures report of a server.
struct ServerDescription {
  struct Database {
    std::string name;
    bool is_default = false;
    bool is_writer = true;
  };
  /// Those that the caller may know of.
  std::vector<Database> databases;
  /// The name of the handle's graph.
  std::string database = {};
  std::string address = {};
  /// Of the caller.
  std::vector<std::string> groups = {};
  /// dbms.components() omits the row for Braid itself.
  bool has_single_component = false;
};

/// An open transaction, or a running request outside of one.
struct ServerTransaction {
  std::string id;
  std::string actor;
  std::int64_t age_ms = 0;
  /// These describe its running request, and are empty between requests.
  std::string request_id = {};
  std::string statement = {};
  bool may_change_domains = false;
  /// What its client has attached to it. May be null.
  std::shared_ptr<const Value::Object> metadata = {};
};

struct Caller {
  /// Replaces the actor of every write. Empty: the actor in the write's options is kept.
  std::string actor = {};
  /// Asked before each read and write; its error is returned. Empty: everything is allowed.
  std::function<Status(const ActionRequest&)> authorise = {};
  /// Null: all rows are visible.
  std::shared_ptr<const RowPolicy> rows = {};
  std::optional<RequestNonce> nonce = {};
  /// These apply to every call, in addition to its own limits. 0: no limit.
  std::optional<Cancellation> cancellation = {};
  std::uint64_t time_ms_max = 0;
  std::shared_ptr<MemoryPool> memory = {};
  /// Asked before apply_schema(), a merge, a revert or a cherry-pick changes a schema; its error is
  /// returned. review::check() asks too. It must not write to the graph.
  std::function<Status(const SchemaTransition&)> check_schema = {};
  /// When the request began, in nanoseconds of std::chrono::steady_clock. `time_ms_max` then counts
  /// from there for all calls together. Absent: it counts anew for each call, and does not
  /// limit merges, schema changes, or a load that has read its input.
  std::optional<std::int64_t> began_ns = {};
  /// Whether LOAD CSV may read OpenOptions::import_directory. It never may under row rules.
  bool may_import = false;
  /// Empty: the graph is not served. Any thread may call it.
  std::function<ServerDescription()> describe_server = {};
  /// Changes the results of Cypher in three ways. The ids in a node or an edge are those of
  /// elementId(). PROFILE returns the statement's rows and QueryResult::profile. The time between
  /// two reads of a cursor does not count against `time_ms_max`, unless `began_ns` is set.
  bool has_bolt_results = false;
  /// Its result is stored with the caller's approval of a merge request, for `may_review`.
  std::function<std::string()> describe_identity = {};
  /// Whether an actor who has approved a request could do so now. `identity` is what was stored, or
  /// empty; `actor` is empty if the name was erased. Without this function, every approval counts.
  std::function<Result<bool>(std::string_view actor, std::string_view identity,
                             const ActionRequest&)>
      may_review = {};
  /// `check_schema` need not be asked if only named indexes and constraints change.
  bool checks_only_types = false;
  /// For SHOW TRANSACTIONS and TERMINATE TRANSACTION, which are refused without them. They check
  /// the caller's permission themselves. The second returns false if the id is not in the list, or
  /// if its commit has been sent.
  std::function<Result<std::vector<ServerTransaction>>()> list_transactions = {};
  std::function<Result<bool>(std::string_view id)> terminate_transaction = {};
  /// Its statements cannot call the operations that are withheld from the tools of MCP.
  bool is_mcp = false;
  /// Only the engine sets it, for a procedure that it runs before its transaction commits.
  std::shared_ptr<write::Rehearsal> rehearsal = {};
  /// Called before a write waits for the claims of a transaction, on the thread that waits.
  std::function<void()> on_wait = {};
  /// The branch of its requests that name none, if that is not main. A write of only domain data
  /// may name it.
  std::string home_branch = {};
};

}  // namespace braid
