// SPDX-License-Identifier: Apache-2.0
// The functions of review.h that read requests and comments.
#include <map>
#include <utility>

#include "engine/data/review/approvers.h"
#include "storage/schema/evolution.h"
#include "txn/history/branches.h"

namespace braid::review {
namespace {

constexpr std::uint64_t kEntryBytes = 256;  // an estimate, without texts

void add_name(const history::Store& store, Signature& by) {
  by.actor = store.names.find(by.principal);
}

Result<Request> shown_request(const engine::Permit& permit, const history::Store& store,
                              const manifest::Root& root, domain::StoredRequest stored) {
  BRAID_ASSIGN(auto present, engine::assessed_request(permit, store, root, std::move(stored)));
  Request& request = present.request;
  BRAID_ASSIGN(Comment first,
               domain::read_comment(engine::review_entries(root), request.number, 0));
  request.description = std::move(first.text);
  add_name(store, request.opened);
  if (request.ended) add_name(store, *request.ended);
  for (Review& each : request.reviews) add_name(store, each.by);
  BRAID_TRY(store.keep(request.description.size() + (kEntryBytes * (4 + request.reviews.size()))));
  return std::move(request);
}

/// Tells whether row rules let a caller see the row that a comment is about.
class CommentedRows {
 public:
  CommentedRows(const history::Store& store, const manifest::Root& root)
      : store_(store), root_(root) {}

  /// True if one of the commits shows the row, and none hides it.
  Result<bool> is_visible(const RowName& row,
                          std::initializer_list<std::optional<CommitId>> commits) {
    bool is_shown = false;
    for (const auto& each : commits) {
      if (!each) continue;
      const Result<const table::Image*> image = image_at(*each);
      if (!image && image.error().code() == ErrorCode::history_reclaimed) return false;
      if (!image) return image.error();
      for (const schema::TypeRef type : schema::types_of((*image)->schema())) {
        if (type.is_edge != row.is_edge || (!type->is_schemaless && type->name != row.type))
          continue;
        BRAID_ASSIGN(const bool is_hidden, (*image)->hides(type->id, row.id));
        if (is_hidden) return false;
        BRAID_ASSIGN(const auto found, (*image)->find(type->id, row.id));
        is_shown = is_shown || found.has_value();
      }
    }
    return is_shown;
  }

 private:
  Result<const table::Image*> image_at(const CommitId& id) {
    if (const auto known = views_.find(id); known != views_.end()) return &known->second.image;
    BRAID_ASSIGN(const history::Revision at, history::find_by_prefix(root_, id.to_string()));
    BRAID_ASSIGN(history::CommitView view, history::view_of(store_, root_, at));
    return &views_.emplace(id, std::move(view)).first->second.image;
  }

  const history::Store& store_;
  const manifest::Root& root_;
  std::map<CommitId, history::CommitView> views_;
};

}  // namespace

Result<Request> get(const Graph& graph, std::uint64_t number) {
  const auto read = [&](const history::Store& store, const auto& root) -> Result<Request> {
    BRAID_ASSIGN(auto stored, engine::readable_request(engine::Permit(graph), *root, number));
    return shown_request(engine::Permit(graph), store, *root, std::move(stored));
  };
  return engine::run_read(graph, {need::any_branch()}, read);
}

Result<std::vector<Request>> list(const Graph& graph, const ListOptions& options) {
  const engine::Permit permit(graph);
  const auto read = [&](const history::Store& store,
                        const auto& root) -> Result<std::vector<Request>> {
    std::vector<Request> found;
    const auto add = [&](domain::StoredRequest&& stored) -> Status {
      BRAID_ASSIGN(Request shown, shown_request(permit, store, *root, std::move(stored)));
      found.push_back(std::move(shown));
      return Unit{};
    };
    BRAID_TRY(engine::visit_requests(permit, store, *root, options, add));
    return found;
  };
  return engine::run_read(graph, {need::any_branch()}, read);
}

Result<std::vector<Comment>> comments(const Graph& graph, std::uint64_t number) {
  const engine::Permit permit(graph);
  const auto read = [&](const history::Store& store,
                        const auto& root) -> Result<std::vector<Comment>> {
    BRAID_ASSIGN(domain::StoredRequest request, engine::readable_request(permit, *root, number));
    if (store.rows != nullptr) {
      BRAID_ASSIGN(auto present, engine::present_request(store, *root, request));
      request = std::move(present.request);
    }
    CommentedRows rows(store, *root);
    std::vector<Comment> found;
    for (std::uint64_t id = 1; id <= request.comment_count; ++id) {
      Result<Comment> stored = domain::read_comment(engine::review_entries(*root), number, id);
      // A transaction has reserved the id, and has not committed.
      if (!stored && stored.error().code() == ErrorCode::not_found) continue;
      BRAID_ASSIGN(Comment each, std::move(stored));
      add_name(store, each.by);
      if (store.rows != nullptr && each.row && each.by.actor != permit.caller()->actor) {
        BRAID_ASSIGN(const bool is_visible,
                     rows.is_visible(*each.row, {each.commit, request.commit, request.base}));
        if (!is_visible) continue;
      }
      BRAID_TRY(store.keep(kEntryBytes + each.text.size()));
      found.push_back(std::move(each));
    }
    return found;
  };
  return engine::run_read(graph, {need::any_branch()}, read);
}

}  // namespace braid::review
