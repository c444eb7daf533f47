// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/multi_graph/site.h"

#include <charconv>
#include <utility>

#include "base/util/references.h"
#include "engine/statements/multi_graph/slot.h"
#include "txn/commit/hold.h"
#include "txn/domain/multi_graph/multi_graph_domain.h"

namespace braid::engine {
namespace {

/// The hold has kept the rows as they were, but row versions are only known now.
Result<table::ChangeSet> changes_of_image(std::string_view rows, const table::Image& image,
                                          std::vector<table::EdgeMove>& moves) {
  if (rows.empty()) return table::ChangeSet{};
  BRAID_ASSIGN(table::ChangeSet changes, table::decode_change_set(rows, image.schema()));
  for (table::TableChanges& changed : changes.tables) {
    for (table::RowChange& change : changed.rows) {
      BRAID_ASSIGN(const auto found, image.find(changed.table, change.row.id));
      if (found.has_value() == (change.kind == table::ChangeKind::insert))
        return Error(ErrorCode::precondition_failed, "a row has changed since it was prepared");
      if (found) change.previous = found->stamp;
      if (change.kind != table::ChangeKind::update || change.row.src.empty()) continue;
      BRAID_ASSIGN(const table::StoredRow stored, image.read(changed.table, *found));
      table::note_move(changed.table, stored.row, change.row, moves);
    }
  }
  return changes;
}

}  // namespace

commit::DomainView multi_graph_view(const manifest::Root& root) {
  return {root.view(), commit::kMultiGraphDomain, root.position};
}

std::string child_key(const multi_graph::Entry& entry, std::string_view step) {
  return "multi-graph/" + entry.id + "/" + std::string(step);
}

Site::Site(GraphCore& graph) : core_(graph) {
  MultiGraphSlot& slot = core_.slot<MultiGraphSlot>();
  const env::Lock lock(slot.mutex);
  slot.queue.push_back(this);
}

Site::~Site() {
  MultiGraphSlot& slot = core_.slot<MultiGraphSlot>();
  const env::Lock lock(slot.mutex);
  std::erase(slot.queue, this);
  slot.changed.notify_all();
}

Status Site::wait_for_turn(std::uint32_t wait_ms) {
  const env::Clock& clock = core_.env().clock;
  const std::int64_t deadline_ns = clock.steady_ns() + (std::int64_t{wait_ms} * 1'000'000);
  MultiGraphSlot& slot = core_.slot<MultiGraphSlot>();
  const env::Lock lock(slot.mutex);
  while (slot.queue.front() != this) {
    if (!slot.changed.wait_for(slot.mutex, deadline_ns - clock.steady_ns()))
      return Error(ErrorCode::busy, "other multi-graph transactions are using the graph; retry");
  }
  return Unit{};
}

Result<std::shared_ptr<const manifest::Root>> Site::certain_root() const {
  BRAID_ASSIGN(const write::Writer* const writer, core_.writer());
  BRAID_ASSIGN(const write::Gateway gateway, writer->enter(write::Method::commit, {}));
  return gateway.root_for_key({});
}

Result<std::optional<std::string>> Site::get(std::string_view key) const {
  BRAID_ASSIGN(const auto root, certain_root());
  return multi_graph_view(*root).get(commit::kHoldScope, key);
}

Result<std::optional<multi_graph::Entry>> Site::entry(std::string_view key) const {
  BRAID_ASSIGN(const auto root, certain_root());
  return multi_graph::find_entry(multi_graph_view(*root), key);
}

Result<std::optional<multi_graph::Entry>> Site::open_entry(std::string_view id) const {
  BRAID_ASSIGN(auto open, entry(multi_graph::kOpenKey));
  if (open && open->id != id) open.reset();
  return open;
}

Status Site::step(const std::string& name, const multi_graph::Entry& open, const StepRows& rows,
                  std::string_view actor) const {
  BRAID_ASSIGN(const auto root, certain_root());
  BRAID_ASSIGN(const auto hold, commit::find_hold(root->view(), root->position));
  const manifest::Branch* const branch = hold ? root->branch(hold->branch) : nullptr;
  if (branch == nullptr)
    return Error(ErrorCode::corrupt, "a multi-graph transaction has lost its hold or its branch");
  WriteOptions options;
  options.branch = branch->name;
  // A client could have used a predictable key, and nothing may prevent the way back.
  if (name == "apply") options.key = child_key(open, name);
  options.actor =
      actor.empty() ? core_.names().find(open.principal).value_or("unknown") : std::string(actor);
  options.purpose = open.purpose;
  if (const manifest::StoredFence& stored = branch->fence; stored.epoch != 0) {
    Fence& fence = options.fence.emplace();  // `prepare` passed it, and the hold has kept it
    fence.epoch = stored.epoch;
    std::from_chars(stored.token.data(), stored.token.data() + stored.token.size(), fence.token);
  }
  const DomainRequest operation = domain::multi_graph_step(name, branch->incarnation, open);
  write::WriteRequest request;
  request.method = write::Method::apply;
  request.digest = open.request_digest;
  request.operations = {&operation, 1};
  const auto build = [&](const table::Image& image) -> Result<table::BuiltChanges> {
    table::BuiltChanges built;
    BRAID_ASSIGN(built.changes, changes_of_image(rows.changes, image, built.moved));
    built.counts = rows.counts;
    built.marks.assign(rows.marks.begin(), rows.marks.end());
    return built;
  };
  request.plan = [&](const auto& /*catalog*/) -> Result<write::WriteRequest::Plan> {
    return write::WriteRequest::Plan{build, write::WhenTouched::kPreparedAgain};
  };
  BRAID_TRY(core_.write(request, options));
  return Unit{};
}

Status Site::probe() const {
  BRAID_ASSIGN(const write::Writer* const writer, core_.writer());
  const DomainRequest operation{std::string(commit::kMultiGraphDomain), "probe", "probe"};
  WriteOptions options;
  options.actor = "recovery";
  options.key = env::make_ulid(core_.env().clock, core_.env().random).to_string();
  BRAID_ASSIGN(const write::Gateway gateway, writer->enter(write::Method::commit, options));
  BRAID_TRY(write::commit_operations(gateway, {&operation, 1}, options));
  return Unit{};
}

Result<std::string> Site::create_key(const std::string& id) const {
  std::string key(multi_graph::kImageKeyBytes, '\0');
  core_.env().random.fill(key.data(), key.size());
  if (core_.path().empty()) return core_.slot<MultiGraphSlot>().key = key;
  env::FileSystem& files = core_.env().files;
  const std::string objects = env::parent_of(key_folder());
  for (const std::string& folder : {objects, key_folder()}) {
    BRAID_TRY(env::ensure_directory(files, folder));
    BRAID_TRY(files.sync_directory(env::parent_of(folder)));
  }
  BRAID_TRY(env::replace_file(files, key_path(id), key));
  return key;
}

Result<std::vector<multi_graph::Images>> Site::images(const multi_graph::Entry& parent) const {
  const Result<std::string> key =
      core_.path().empty()
          ? Result<std::string>(core_.slot<MultiGraphSlot>().key)
          : env::read_file(core_.env().files, key_path(parent.id), multi_graph::kImageKeyBytes);
  if (!key && key.error().code() != ErrorCode::not_found &&
      key.error().code() != ErrorCode::resource_limit)
    return key.error();
  BRAID_ASSIGN(auto stored, get(multi_graph::kImagesKey));
  if (key && stored) {
    if (auto plain = multi_graph::decrypt_images(*std::move(stored), *key, parent))
      return *std::move(plain);
  }
  return Error(ErrorCode::precondition_failed,
               "the key of the transaction's images is missing or damaged")
      .with("remedy",
            "restore objects/transactions/" + parent.id +
                ".key of the coordinator, or run \"<@transaction settle>\" on each graph"_refs);
}

Status Site::remove_key(const std::string& id) const {
  if (core_.path().empty()) return Unit{};
  Status removed = core_.env().files.remove(key_path(id));
  if (removed) return core_.env().files.sync_directory(key_folder());
  if (removed.error().code() == ErrorCode::not_found) return Unit{};
  return removed;
}

Status Site::remove_leftover_keys() const {
  BRAID_ASSIGN(const auto root, certain_root());
  BRAID_ASSIGN(const auto head, commit::domain_head(root->view(), commit::kMultiGraphDomain));
  if (core_.path().empty() || head.position == Position{}) return Unit{};
  env::FileSystem& files = core_.env().files;
  const auto names = files.list(key_folder());
  if (!names && names.error().code() != ErrorCode::not_found) return names.error();
  if (!names || names->empty()) return Unit{};
  BRAID_TRY(probe());  // otherwise they may belong to a later writer
  for (const std::string& name : *names) BRAID_TRY(files.remove(env::join(key_folder(), name)));
  return files.sync_directory(key_folder());
}

}  // namespace braid::engine
