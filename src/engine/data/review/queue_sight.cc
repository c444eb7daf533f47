// SPDX-License-Identifier: Apache-2.0
#include "engine/data/review/queue_sight.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/env/mutex.h"
#include "engine/core/row_security/row_condition.h"
#include "engine/data/review/request_access.h"
#include "engine/data/review/row_authority.h"
#include "txn/history/ancestry.h"
#include "txn/history/history.h"
#include "txn/merge/bulk_merge.h"
#include "txn/merge/ruled_cells.h"
#include "txn/write/write_operation.h"

namespace braid::engine {
namespace {

struct PresentAuthority {
  std::shared_ptr<const RowAuthority> get() BRAID_EXCLUDES(mutex) {
    const env::Lock lock(mutex);
    return authority;
  }

  /// Held while the names are recorded. It is taken before `mutex`.
  env::Mutex turn;
  env::Mutex mutex;
  std::shared_ptr<const RowAuthority> authority BRAID_GUARDED_BY(mutex);
};

/// A condition that fits no type is false, and so reads nothing.
void add_ruled_names(const std::vector<RowPolicy::Rule>& rules, const schema::Schema& schema,
                     domain::RuledTypes& all) {
  for (const RowPolicy::Rule& rule : rules) {
    domain::RuledNames& names = all[rule.type];
    for (const schema::TypeRef type : schema::types_of(schema)) {
      if (!applies_to(rule, type)) continue;
      const Result<RowCondition> condition = RowCondition::unbound(rule, schema, type);
      if (!condition) continue;
      for (const std::string& name : condition->properties()) names.properties.insert(name);
      for (const std::string& name : condition->labels()) names.labels.insert(name);
      names.has_all_labels = names.has_all_labels || condition->reads_all_labels();
    }
  }
}

Status record_ruled_names(GraphCore& core, const RowAuthority& authority) {
  BRAID_ASSIGN(const auto root, core.root());
  BRAID_ASSIGN(const auto* const branch, history::find_branch(*root, manifest::kMainBranch));
  BRAID_ASSIGN(const auto stored, domain::read_ruled_types(review_entries(*root)));
  domain::RuledTypes names = authority.policies_of ? domain::RuledTypes() : stored;
  add_ruled_names(authority.rules, root->catalogs->schema_at(branch->catalog), names);
  if (stored == names) return Unit{};
  const std::vector operations{domain::rules_operation(names)};
  WriteOptions options;
  options.actor = review::kQueueActor;
  BRAID_ASSIGN(const write::Writer* const writer, core.writer());
  BRAID_ASSIGN(const auto gateway, writer->enter(write::Method::review, options, operations));
  BRAID_TRY(write::commit_operations(gateway, operations, options));
  return Unit{};
}

}  // namespace

bool has_row_authority(const Graph& graph, std::string_view version) {
  const Result<GraphCore*> core = Permit(graph).core({need::checked_by("the server")});
  const auto present = core ? (*core)->slot<PresentAuthority>().get() : nullptr;
  return present != nullptr && present->version == version;
}

Status set_row_authority(const Graph& graph, std::shared_ptr<const RowAuthority> authority) {
  const Permit permit(graph);
  return permit.run({need::all_rows(), need::all_branches()}, [&](GraphCore& core) -> Status {
    auto& present = core.slot<PresentAuthority>();
    const env::Lock turn(present.turn);
    Status recorded = authority ? record_ruled_names(core, *authority) : Status(Unit{});
    const env::Lock lock(present.mutex);
    present.authority = std::move(authority);
    return recorded;
  });
}

}  // namespace braid::engine

namespace braid::review {
namespace {

/// Tests the rows of a planned merge.
class SightTest {
 public:
  SightTest(const history::Store& store, const history::CommitView& target,
            const manifest::Branch& source, const domain::RuledTypes& rules,
            const engine::RowAuthority::Policies& authors)
      : store_(store), all_(target.image), rules_(rules) {
    for (const auto& policy : authors) {
      if (policy == nullptr) continue;
      history::Store seen = store;
      seen.rows = policy;
      seen_.push_back(history::image_of(seen, target.root, target.branch));
      seen_.push_back(history::image_of(seen, target.root, source));
    }
  }

  Result<bool> passes(const merge::PlannedCommit& planned) {
    for (const commit::JoinedRow& row : planned.joined) {
      BRAID_TRY(require_seen(row.table, row.id));
      BRAID_TRY(require_seen(row.table, row.earlier_id));
    }
    for (const table::TableChanges& changes : planned.rows.built.changes.tables) {
      for (const table::RowChange& change : changes.rows) {
        merge::MaybeRow after;
        if (change.kind != table::ChangeKind::remove)
          BRAID_TRY(all_.resolve(changes.table, after.emplace(change.row)));
        BRAID_TRY(test(changes.table, change.row.id, after));
      }
    }
    for (const schema::TypeRef type : schema::types_of(all_.schema())) {
      if (planned.bulk != nullptr) BRAID_TRY(test_bulk(*planned.bulk, type->id));
    }
    return passes_;
  }

 private:
  Status test_bulk(merge::BulkMerge& bulk, TableId table) {
    BRAID_ASSIGN(history::IdMerge ids, bulk.ids_to_write(table));
    for (const auto& file : bulk.files(table)) {
      if (file.is_adopted) BRAID_TRY(ids.add(0, file.fragment));
    }
    const merge::Draft::Rows& repairs = bulk.repairs(table);
    return merge::visit_ids(store_, ids, [&](const std::string& id) -> Status {
      if (!passes_) return Unit{};
      const auto repaired = repairs.find(id);
      BRAID_ASSIGN(const merge::MaybeRow after,
                   repaired != repairs.end() ? Result<merge::MaybeRow>(repaired->second.after)
                                             : bulk.rows().row(table, id));
      return test(table, id, after);
    });
  }

  Status test(TableId table, const std::string& id, const merge::MaybeRow& after) {
    BRAID_TRY(store_.step_row());
    const schema::Schema& schema = all_.schema();
    const schema::TypeRef type{table::type_of(schema, table), schema.edge_type(table) != nullptr};
    BRAID_ASSIGN(const auto before, all_.row(table, id));
    if (!passes_ || (before && after == before->row)) return Unit{};
    BRAID_TRY(require_seen(table, id));
    if (!after) return Unit{};
    if (before &&
        merge::ruled_difference(rules_, type, before->row, *after) != merge::RuledDifference::kNone)
      passes_ = false;
    if (!type.is_edge) return Unit{};
    const table::RowImage& was = before ? before->row : *after;
    BRAID_TRY(test_end({&schema.from_type(*type.edge()), false}, was.src, after->src));
    return test_end({&schema.to_type(*type.edge()), false}, was.dst, after->dst);
  }

  /// An old edge that leaves or reaches a node with rules may get other readers.
  Status test_end(schema::TypeRef nodes, const std::string& was, const std::string& is) {
    BRAID_TRY(require_seen(nodes->id, is));
    if (was == is) return Unit{};
    for (const std::string* const id : {&was, &is}) {
      BRAID_ASSIGN(const auto node, all_.row(nodes->id, *id));
      if (!node || merge::is_ruled(rules_, nodes, node->row)) passes_ = false;
    }
    return Unit{};
  }

  Status require_seen(TableId table, const std::string& id) {
    for (const table::Image& image : seen_) {
      if (table::type_of(image.schema(), table) == nullptr) continue;
      BRAID_ASSIGN(const bool is_hidden, image.hides(table, id));
      if (is_hidden) passes_ = false;
    }
    return Unit{};
  }

  const history::Store& store_;
  const table::Image& all_;
  const domain::RuledTypes& rules_;
  /// The target and the source as each restricted author sees them. A source that was forked from
  /// the past may have a row that passes the rules, but is withheld.
  std::vector<table::Image> seen_;
  bool passes_ = true;
};

/// Their principals.
Result<std::set<std::string>> authors_of_request(const history::Store& store,
                                                 const manifest::Root& root,
                                                 const domain::StoredRequest& request) {
  std::set<std::string> authors{request.opened.principal};
  const std::string queue = store.names.principal_of(store.graph, kQueueActor);
  const auto note = [&](history::Ancestor& own) -> Result<bool> {
    BRAID_ASSIGN(const history::ReadCommit read, history::as_commit(store, std::move(own.record)));
    if (read.commit.batch.context.principal != queue)
      authors.insert(read.commit.batch.context.principal);
    return true;
  };
  BRAID_TRY(history::visit_own_commits(store, root.branch(request.source_branch)->head,
                                       root.branch(request.target_branch)->head, note));
  return authors;
}

/// For an author whom the policy does not know.
std::shared_ptr<const RowPolicy> hiding_all_rows(const domain::RuledTypes& rules) {
  RowPolicy policy;
  for (const auto& entry : rules) policy.rules.push_back({entry.first, "false"});
  return std::make_shared<const RowPolicy>(std::move(policy));
}

}  // namespace

Result<QueueSight> judge_sight(engine::GraphCore& core, const Caller* caller,
                               const history::Store& store, const history::CommitView& target,
                               const domain::StoredRequest& request,
                               const merge::PlannedCommit& planned) {
  const commit::DomainView entries = engine::review_entries(*target.root);
  const auto authority = core.slot<engine::PresentAuthority>().get();
  BRAID_ASSIGN(const auto opener, domain::read_opener(entries, request.number));
  BRAID_ASSIGN(domain::RuledTypes rules, domain::read_ruled_types(entries));
  const bool is_served_with_rules = !rules.empty();
  if (authority != nullptr) engine::add_ruled_names(authority->rules, target.image.schema(), rules);
  const bool knows_actors = authority != nullptr && authority->policies_of;
  if (rules.empty() && (knows_actors || !opener || !opener->is_restricted))
    return QueueSight::kMayPass;
  const bool has_own_rules = caller != nullptr && caller->rows != nullptr;
  if (has_own_rules) engine::add_ruled_names(caller->rows->rules, target.image.schema(), rules);
  BRAID_ASSIGN(const auto authors, authors_of_request(store, *target.root, request));
  engine::RowAuthority::Policies policies;
  for (const std::string& author : authors) {
    const domain::Opener* const known =
        opener && author == request.opened.principal ? &*opener : nullptr;
    engine::RowAuthority::Policies own;
    if (knows_actors) {
      BRAID_ASSIGN(own, authority->policies_of(store.names.find(author).value_or(""),
                                               known != nullptr ? known->identity : ""));
    }
    if (has_own_rules && author == store.names.principal_of(store.graph, caller->actor))
      own.push_back(caller->rows);
    if (own.empty() && (known == nullptr || known->is_restricted)) {
      if (!knows_actors && (is_served_with_rules || known != nullptr)) return QueueSight::kUnknown;
      own.push_back(hiding_all_rows(rules));
    }
    policies.insert(policies.end(), own.begin(), own.end());
  }
  SightTest test(store, target, *target.root->branch(request.source_branch), rules, policies);
  BRAID_ASSIGN(const bool passes, test.passes(planned));
  return passes ? QueueSight::kMayPass : QueueSight::kNeedsApproval;
}

}  // namespace braid::review
