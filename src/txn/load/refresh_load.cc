// SPDX-License-Identifier: Apache-2.0
#include "txn/load/refresh_load.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/env/cap.h"
#include "base/util/warnings.h"
#include "storage/index/secondary.h"
#include "storage/table/label_scan.h"
#include "storage/table/marks.h"
#include "storage/table/row_hash.h"
#include "txn/load/bare_nodes.h"
#include "txn/load/erased_keys.h"
#include "txn/load/load_endpoints.h"
#include "txn/load/loaded_inputs.h"
#include "txn/load/lost_edges.h"
#include "txn/load/planned_targets.h"
#include "txn/load/supplied_values.h"

namespace braid::write {
namespace {

std::string doubts_message(const std::vector<Doubt>& doubts) {
  constexpr std::size_t kListed = 10;
  std::vector<std::string> texts;
  for (const Doubt& each : doubts) {
    if (texts.size() < kListed)
      texts.push_back(fmt::format("{}: {}{}", each.input, each.text, each.advice));
  }
  if (doubts.size() > kListed)
    texts.push_back(fmt::format("{} further doubts are not listed", doubts.size() - kListed));
  return fmt::to_string(fmt::join(texts, "; "));
}

}  // namespace

RefreshLoad::RefreshLoad(const history::Store& store, const table::Image& target,
                         SupplyState& state, Settings settings)
    : target_(target),
      state_(state),
      settings_(std::move(settings)),
      salt_(table::content_hash_salt(store.graph)),
      memory_(store),
      indexes_(store.fragments.indexes()) {}

std::uint64_t RefreshLoad::hash_of(std::string_view text) const {
  return table::row_mark_hash(salt_, text);
}

Status RefreshLoad::set_aside(TableId table, std::string_view id) {
  if (settings_.is_previous || !set_aside_.emplace(table, hash_of(id)).second) return Unit{};
  return memory_.grow(kRowEntryBytes);
}

Result<bool> RefreshLoad::is_in_target(TableId table, std::string_view id) const {
  if (table::type_of(target_.schema(), table) == nullptr) return false;
  BRAID_ASSIGN(const auto found, target_.find(table, id));
  return found.has_value();
}

Result<std::optional<std::string>> RefreshLoad::find_in_target(const PlannedRows& load,
                                                               const NodeKind& kind,
                                                               const schema::KeyColumns& columns,
                                                               const std::string& key) {
  if (!target_kinds_) target_kinds_.emplace(target_.schema(), load.plan);
  if (!target_keys_) target_keys_.emplace(target_, load.finder_limits());
  const NodeKind* const own = target_kinds_->find(kind.label);
  if (own == nullptr) return std::optional<std::string>();
  if (!columns.key.empty()) {
    BRAID_ASSIGN(std::vector<std::string> holders, target_keys_->find(columns, key));
    if (holders.empty()) return std::optional<std::string>();
    BRAID_ASSIGN(std::string id, first_holder(kind, columns, key, std::move(holders)));
    return std::optional(std::move(id));
  }
  for (std::string& id : table::ids_of_key(*own, key)) {
    BRAID_ASSIGN(const bool is_stored, is_stored_as(target_, *own, id));
    if (is_stored) return std::optional(std::move(id));
  }
  return std::optional<std::string>();
}

Status RefreshLoad::leave_out_erased(PlannedRows& load, const table::Image& image) const {
  return leave_out_erased_rows(load, image, target_, salt_);
}

Status RefreshLoad::resolve_endpoints(PlannedRows& load, const table::Image& image) const {
  if (!load.rows.has_unknown_endpoints()) return Unit{};
  const Status resolved =
      resolve_endpoint_types(load.rows, image, {load.mode}, load.limits,
                             std::bind_front(&RefreshLoad::is_in_target, this), &load.bad_rows);
  return resolved ? resolved : load.rows.locate(resolved.error());
}

SupplierIds RefreshLoad::suppliers_of(const schema::RecordType& type,
                                      const table::RowImage& stored) const {
  const SupplierIds* const claimed = find_claim(state_.claims, type.id, hash_of(stored.id));
  return claimed != nullptr ? *claimed : state_.suppliers.default_of(kinds_of(salt_, type, stored));
}

bool RefreshLoad::is_supplied(const schema::RecordType& type, const table::RowImage& stored) const {
  return std::ranges::any_of(suppliers_of(type, stored),
                             [&](std::uint64_t id) { return known_ids_.contains(id); });
}

std::vector<std::string> RefreshLoad::source_names() const {
  std::vector<std::string> names;
  for (const std::uint64_t id : source_of_file_) {
    const std::string& name = state_.suppliers.by_id.at(id).source.name;
    if (std::ranges::count(names, name) == 0) names.push_back(name);
  }
  return names;
}

Status RefreshLoad::report_shared_rows(PlannedRows& load,
                                       const std::map<std::size_t, std::uint64_t>& counts) const {
  if (settings_.is_previous || settings_.follows_previous) return Unit{};
  for (const auto& [file, count] : counts) {
    BRAID_TRY(load.warn(
        {"matched_rows",
         fmt::format("{} of the rows have no key and equal rows of another input, so they count "
                     "as the same rows; if they are further rows, revert the refresh, and give "
                     "the table a key or a column that tells them apart",
                     count),
         load.rows.files()[file]}));
  }
  return Unit{};
}

Status RefreshLoad::report_kept_rows(PlannedRows& load, std::uint64_t count) const {
  if (count == 0 || settings_.is_previous || settings_.follows_previous) return Unit{};
  return load.warn({"unknown_source",
                    fmt::format("{} loaded rows are not in the input, but stay, because Braid "
                                "does not know their file; <previous> names its earlier copy"_refs,
                                count)});
}

Result<std::optional<std::vector<std::string>>> RefreshLoad::labels_to_scan(
    const table::Image& image, const schema::RecordType& type, std::uint64_t lookups,
    const std::function<bool(const RowKind&)>& is_wanted) const {
  constexpr env::Cap kCheapLookups{4096, 2, env::Beyond::kSpills};
  constexpr env::Cap kNamesMax{4096, 2, env::Beyond::kSpills};
  if (!type.is_schemaless || is_wanted({type.id})) return std::nullopt;
  std::uint64_t rows = 0;
  BRAID_ASSIGN(const auto fragments, image.fragments(type.id));
  for (const table::PinnedFragment& pinned : fragments) rows += pinned.pin->summary.rows;
  if (lookups > kCheapLookups() + (rows / 2)) return std::nullopt;
  BRAID_ASSIGN(auto names, index::names_in_use(image, {type.id}, indexes_, kNamesMax()));
  if (names.size() == kNamesMax()) return std::nullopt;
  names.emplace_back();
  std::erase_if(names, [&](const auto& name) { return !is_wanted({type.id, hash_of(name)}); });
  return std::optional(std::move(names));
}

Status RefreshLoad::learn_columns(const PlannedRows& load, const table::Image& image,
                                  const schema::RecordType& type,
                                  const std::optional<std::vector<std::string>>& labels,
                                  const std::function<bool(const RowKind&)>& is_wanted) {
  std::multimap<std::uint64_t, std::pair<RowKind, std::set<std::uint64_t>*>> learning;
  bool has_any_label = false;
  for (auto& [id, supplier] : state_.suppliers.by_id) {
    if (absorbed_.contains(id) || std::ranges::count(source_of_file_, id) > 0) continue;
    for (auto& [kind, columns] : supplier.columns) {
      if (kind.table != type.id || (kind.label != 0 && !is_wanted(kind)) ||
          columns.erase(Supplier::kAllColumns) == 0)
        continue;
      learning.emplace(id, std::pair(kind, &columns));
      has_any_label = has_any_label || kind.label == 0;
    }
  }
  table::LabelScan scan{.table = type.id, .may_go_on = [&load] { return load.limits.go_on(); }};
  if (labels && !has_any_label) scan.labels = *labels;
  if (learning.empty() || (labels && !has_any_label && labels->empty())) return Unit{};
  std::size_t count = 0;
  return table::scan_whole_rows(image, scan, [&](const table::StoredRow& stored) {
    const std::vector<RowKind> kinds = kinds_of(salt_, type, stored.row);
    for (const std::uint64_t id : suppliers_of(type, stored.row)) {
      for (auto [at, end] = learning.equal_range(id); at != end; ++at) {
        const auto& [kind, columns] = at->second;
        if (kind.label == 0 || std::ranges::count(kinds, kind) > 0)
          add_columns(salt_, type, stored.row, *columns);
      }
    }
    return load.limits.poll(++count);
  });
}

Status RefreshLoad::judge_losses(PlannedRows& load, const table::Image& image,
                                 const table::DerivedEdges& derived) {
  if (settings_.is_previous) return Unit{};
  std::vector<Doubt> doubts;
  const auto add = [&](std::uint64_t id, std::string text) {
    const Source& source = state_.suppliers.by_id.at(id).source;
    if (!text.empty() && !source.allows_loss)
      doubts.push_back({std::move(text), {}, id, source.name});
  };
  std::map<std::uint64_t, std::uint64_t> skipped;
  for (std::size_t file = 0; file < source_of_file_.size(); ++file)
    skipped[source_of_file_[file]] += load.bad_rows.skipped_in(file);
  for (auto& [id, counts] : counts_) {
    if (skipped[id] <= counts.bad) continue;
    const bool is_judged = !loss_doubt(counts, "rows").empty();
    const std::uint64_t unapplied = std::min(counts.added, skipped[id] - counts.bad);
    std::uint64_t& rows = state_.suppliers.by_id.at(id).rows;
    rows -= std::min(rows, unapplied);
    counts.added -= unapplied;
    counts.bad = skipped[id];
    if (!is_judged) add(id, loss_doubt(counts, "rows"));
  }
  BRAID_ASSIGN(const std::vector<LostEdges> lost, lost_edges(load, image, derived, leaving_));
  for (const LostEdges& edges : lost) {
    const auto source_of = [&](const std::string& label) {
      return std::ranges::find_if(source_of_file_, [&](std::uint64_t id) {
        return state_.suppliers.by_id.at(id).source.types.contains(label);
      });
    };
    auto id = source_of(edges.owner);
    if (id == source_of_file_.end()) id = source_of(edges.target);
    add(id == source_of_file_.end() ? source_of_file_.front() : *id,
        loss_doubt(edges.counts, edges.type + " edges"));
  }
  return judge(load, doubts);
}

std::vector<Warning> RefreshLoad::proposal_warnings() const {
  if (settings_.use != Use::kProposal || doubts_.empty()) return {};
  return {base::note("doubtful_version", doubts_message(doubts_))};
}

Status RefreshLoad::judge(PlannedRows& load, const std::vector<Doubt>& doubts) {
  constexpr std::size_t kIdDigits = 12;
  const std::string id =
      base::hex_of(base::sha256({base::as_view(request_), std::to_string(stored_hash_)}))
          .substr(0, kIdDigits);
  if (doubts.empty() || settings_.accept == id) return Unit{};
  doubts_.insert(doubts_.end(), doubts.begin(), doubts.end());
  if (settings_.use == Use::kProposal) return Unit{};
  const std::string all = doubts_message(doubts);
  const std::string remedy = fmt::format("if that is right, add <accept '{}'>"_refs, id);
  if (settings_.use == Use::kPreview)
    return load.bad_rows.warn({"doubtful_version", all + "; " + remedy});
  return Error(ErrorCode::precondition_failed, all + "; nothing was changed")
      .with("reason", "doubtful_version")
      .with("accept", id)
      .with("remedy", settings_.accept.empty()
                          ? remedy
                          : "the given id stands for other versions of the files; " + remedy);
}

Status RefreshLoad::add_own_rows(PlannedRows& load, load::BlockBuilder rows) {
  if (rows.size_bytes() == 0) return Unit{};
  if (!own_file_) {
    load.rows.begin_file("the graph");
    own_file_ = load.rows.current_file();
  }
  load.rows.resume_file(*own_file_);
  return load.rows.add(std::move(rows).take(), env::Crew());
}

Status RefreshLoad::borrow(const schema::NodeType& type, const std::string& id,
                           load::BlockBuilder& nodes) {
  const schema::RecordType* const own = table::type_of(target_.schema(), type.id);
  if (own == nullptr) return Unit{};
  BRAID_ASSIGN(auto stored, target_.row(type.id, id));
  if (!stored) return Unit{};
  load::LoadRow node;
  node.node_type = &type;
  node.id = id;
  for (auto& [index, value] :
       bare_values(type, table::convert_row(std::move(stored->row), *own, type)))
    node.assigned.emplace_back(index, std::move(value));
  nodes.add(node, std::nullopt);
  state_.claims[type.id][hash_of(id)] = {};
  borrowed_[type.id].push_back(id);
  return memory_.grow(3 * kRowEntryBytes + 2 * id.size());
}

Status RefreshLoad::borrow_endpoints(PlannedRows& load, const table::Image& image) {
  LoadRows& rows = load.rows;
  if (rows.size(true) == 0) return Unit{};
  table::SpillMap seen(load.limits.seed, load.limits.map_bytes);
  BRAID_TRY(rows.for_each(false, [&](table::RowWrite& node, table::UnknownEndpoints) {
    if (load.bad_rows.is_rejected(node.ordinal)) return Status(Unit{});
    return seen.set({node.type->id, final_id_of(node)});
  }));
  load::BlockBuilder nodes;
  const auto add = [&](const schema::NodeType& type, const std::string& id) -> Status {
    BRAID_ASSIGN(const bool is_seen, seen.contains({type.id, id}));
    if (is_seen) return Unit{};
    BRAID_TRY(seen.set({type.id, id}));
    BRAID_ASSIGN(const auto stored, image.find(type.id, id));
    return stored ? Unit{} : borrow(type, id, nodes);
  };
  BRAID_TRY(
      rows.for_each(true, [&](table::RowWrite& row, table::UnknownEndpoints unknown) -> Status {
        BRAID_TRY(load.limits.poll(row.ordinal));
        if (unknown.any() || load.bad_rows.is_rejected(row.ordinal)) return Unit{};
        const schema::EdgeType& edge = *image.schema().edge_type(row.type->id);
        BRAID_TRY(add(image.schema().from_type(edge), row.src));
        return add(image.schema().to_type(edge), row.dst);
      }));
  return add_own_rows(load, std::move(nodes));
}

}  // namespace braid::write
