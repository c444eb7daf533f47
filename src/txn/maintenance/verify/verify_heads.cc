// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/verify/verify_heads.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "storage/manifest/hidden_branch.h"
#include "storage/schema/named_syntax.h"
#include "storage/table/named_constraints.h"
#include "storage/table/row_hash.h"

namespace braid::verify {
namespace {

/// The heads in [begin, end) and the version that they show.
struct VisibleRow {
  std::size_t begin = 0;
  std::size_t end = 0;
  RowVersion version;
};

/// Equal for two versions of a type that put the same constraints on rows.
base::Hash128 hash_of_constraints(const schema::RecordType& type) {
  base::ByteWriter out;
  const auto add_property = [&](const schema::Property& property) {
    out.varint(property.id.value);
    out.u8(static_cast<std::uint8_t>(property.type.kind));
  };
  for (const std::vector<schema::Member>& members : type.uniques) {
    out.varint(members.size());
    for (const schema::Member& member : members) {
      out.u8(static_cast<std::uint8_t>(member.kind));
      out.bytes(member.name);
      if (!member.is_endpoint()) add_property(type.properties[member.property]);
    }
  }
  for (const auto& declaration : type.named) {
    if (!declaration->constrains_values()) continue;
    out.u8(0);
    out.u8(static_cast<std::uint8_t>(declaration->kind));
    out.bytes(table::constrained_name(type, declaration.get()));
    out.bytes(schema::types_text(declaration->types));
    for (const std::string& name : declaration->properties) {
      out.bytes(name);
      if (const auto* const property = type.property(name)) add_property(*property);
    }
  }
  return base::xxh3_128(out.view());
}

class HeadChecks {
 public:
  HeadChecks(RowVersions& rows, const std::shared_ptr<Scratch>& scratch,
             const std::function<void(const Error&)>& note)
      : rows_(rows), note_(note), uniques_(scratch), ends_(scratch) {}

  Result<HeadTotals> run(const commit::Heads& heads, std::uint64_t salt) {
    number_heads(heads);
    for (std::size_t i = 0; i < heads_.size(); ++i) {
      if (heads_[i].branch->forks.empty()) hashes_.emplace(i, salt);
      const schema::Schema& schema = *heads_[i].schema;
      for (const auto& type : schema.node_types()) add_to_group(i, type, nullptr);
      for (const auto& type : schema.edge_types()) add_to_group(i, type, &type);
    }
    for (const auto& [table, groups] : tables_) BRAID_TRY(scan(table, groups));
    BRAID_TRY(check_uniques());
    BRAID_TRY(check_ends());
    for (const auto& [head, hash] : hashes_) {
      totals_.content_hashes[heads_[head].branch->name] =
          table::ChangeSet{{}, hash.parts()}.hash_delta();
    }
    return totals_;
  }

 private:
  struct Head {
    const manifest::Branch* branch = nullptr;
    const schema::Schema* schema = nullptr;
    Lineage lineage;
  };
  struct Descendants {
    /// For each position of a branch at which heads leave it, the first of them.
    std::map<Position, std::size_t> begins;
    std::size_t end = 0;
  };
  struct Rules {
    TableId table;
    bool is_known = false;
    base::Hash128 constraints = {};
    /// The node tables, if it has edges and the rows of all three tables are known.
    std::vector<TableId> ends = {};
    friend bool operator==(const Rules&, const Rules&) = default;
  };
  /// The heads that have the same rules for a table.
  struct Group {
    Rules rules;
    std::vector<std::size_t> heads;

    std::optional<std::size_t> first_in(std::size_t begin, std::size_t end) const {
      const auto head = std::ranges::lower_bound(heads, begin);
      return head != heads.end() && *head < end ? std::optional(*head) : std::nullopt;
    }
  };
  /// The value of an entry of `uniques_` or `ends_`.
  struct Claim {
    std::size_t group = 0;
    VisibleRow row;

    std::string encode() const {
      base::ByteWriter out;
      for (const std::size_t number : {group, row.begin, row.end}) out.varint(number);
      return std::move(out).take() + row.version.encode();
    }
    static Claim decode(std::string_view bytes) {
      base::ByteReader in(bytes);
      return {in.varint(), {in.varint(), in.varint(), RowVersion::decode(in.raw(in.remaining()))}};
    }
  };

  void number_heads(const commit::Heads& heads) {
    for (const manifest::Branch* const branch : heads.branches.list()) {
      if (manifest::is_hidden(branch->name)) continue;
      heads_.push_back({branch, &heads.catalogs->schema_at(branch->catalog),
                        lineage_of(*branch, table::kNoLimit)});
    }
    std::ranges::sort(heads_, [](const Head& left, const Head& right) {
      return std::lexicographical_compare(
          left.lineage.rbegin(), left.lineage.rend(), right.lineage.rbegin(), right.lineage.rend(),
          [](const auto& a, const auto& b) {
            return std::pair(a.branch, a.position) < std::pair(b.branch, b.position);
          });
    });
    for (std::size_t i = 0; i < heads_.size(); ++i) {
      for (const manifest::Fork& step : heads_[i].lineage) {
        descendants_[step.branch].begins.emplace(step.position, i);
        descendants_[step.branch].end = i + 1;
      }
    }
  }

  void add_to_group(std::size_t head, const schema::RecordType& type,
                    const schema::EdgeType* edge) {
    const auto is_known = [&](TableId id) { return !rows_.is_unknown(id, heads_[head].lineage); };
    const auto [constraints, is_new] = constraints_.try_emplace(&type);
    if (is_new) constraints->second = hash_of_constraints(type);
    Rules rules{type.id, is_known(type.id), constraints->second};
    if (!rules.is_known) hashes_.erase(head);
    if (edge != nullptr) {
      const schema::Schema& schema = *heads_[head].schema;
      rules.ends = {schema.from_type(*edge).id, schema.to_type(*edge).id};
      if (!std::ranges::all_of(rules.ends, is_known)) rules.ends.clear();
      end_tables_.insert(rules.ends.begin(), rules.ends.end());
    }
    for (const std::size_t group : tables_[type.id]) {
      if (groups_[group].rules != rules) continue;
      groups_[group].heads.push_back(head);
      return;
    }
    tables_[type.id].push_back(groups_.size());
    groups_.push_back({std::move(rules), {head}});
  }

  /// Adds the parts of the version's range that no later version covers. The ranges of two versions
  /// are nested or disjoint, and `covered` has the outermost ones.
  void add_visible(const RowVersion& version, std::map<std::size_t, std::size_t>& covered,
                   std::vector<VisibleRow>& visible) const {
    const auto heads = descendants_.find(version.branch);
    if (heads == descendants_.end()) return;
    const auto first = heads->second.begins.lower_bound(version.position);
    if (first == heads->second.begins.end()) return;
    const std::size_t end = heads->second.end;
    std::size_t begin = first->second;
    for (auto at = covered.lower_bound(begin); at != covered.end() && at->first < end;
         at = covered.erase(at)) {
      if (begin < at->first && version.is_live()) visible.push_back({begin, at->first, version});
      begin = at->second;
    }
    if (begin < end && version.is_live()) visible.push_back({begin, end, version});
    covered.emplace(first->second, end);
  }

  Status scan(TableId table, const std::vector<std::size_t>& groups) {
    const std::string prefix = RowVersions::key_of(table);
    std::vector<VisibleRow> visible;
    for (auto at = rows_.scan(table); at.starts_with(prefix); visible.clear()) {
      const std::string key = RowVersions::row_key_at(at);
      std::map<std::size_t, std::size_t> covered;
      for (; at.starts_with(key); at.next())
        add_visible(RowVersion::decode(at.value()), covered, visible);
      std::set<Position> stamps;
      for (const VisibleRow& row : visible) {
        if (end_tables_.contains(table))
          ends_.put(with_numbers(key, {0, row.begin}), Claim{0, row}.encode());
        for (const std::size_t group : groups) {
          const auto head = groups_[group].first_in(row.begin, row.end);
          if (!head) continue;
          stamps.insert(row.version.stamp);
          if (groups_[group].rules.is_known) BRAID_TRY(check_row({group, row}, *head));
        }
      }
      totals_.rows += stamps.size();
    }
    return Unit{};
  }

  const schema::RecordType& type_of(const Claim& claim, std::size_t head) const {
    return *table::type_of(*heads_[head].schema, groups_[claim.group].rules.table);
  }

  Status check_row(const Claim& claim, std::size_t head) {
    const Group& group = groups_[claim.group];
    // A head without ancestors is the last of the ranges that contain it.
    const std::size_t last = claim.row.end - 1;
    if (group.first_in(last, claim.row.end)) head = last;
    const schema::RecordType& type = type_of(claim, head);
    table::RowChange change;
    BRAID_ASSIGN(change.row, rows_.read(claim.row.version, type));
    const table::RowImage& row = change.row;
    if (const auto hash = hashes_.find(head); hash != hashes_.end())
      hash->second.replace(type, rows_.source(claim.row.version.source).is_edge, nullptr, &row);
    if (type.has_named_value_constraints) {
      if (const Status valid = table::validate_named({type, change, table::kNoOrdinal}); !valid) {
        note_(Error(ErrorCode::corrupt, "a row breaks a constraint: " + valid.error().message(),
                    valid.error().details())
                  .with("branch", heads_[head].branch->name));
      }
    }
    for (const std::uint32_t i : table::uniques_for(type, row)) {
      auto tuple = table::unique_tuple(type, type.uniques[i], row);
      if (!tuple) continue;
      if (tuple->size() >= sizeof(base::Digest)) tuple = base::as_view(base::sha256(*tuple));
      const std::string key = with_numbers({}, {claim.group, i, tuple->size()}) + *tuple;
      uniques_.put(with_numbers(key, {claim.row.begin, ++claims_}), claim.encode());
    }
    // Of the edges with the same endpoint and the same heads, one entry stays.
    for (std::size_t i = 0; i < group.rules.ends.size(); ++i) {
      const std::size_t range = (claim.row.begin * (heads_.size() + 1)) + claim.row.end;
      ends_.put(with_numbers(RowVersions::key_of(group.rules.ends[i], i == 0 ? row.src : row.dst),
                             {claim.group + 1, range}),
                claim.encode());
    }
    return Unit{};
  }

  Error finding(const char* what, const Claim& claim, std::size_t head,
                const std::string& id) const {
    return Error(ErrorCode::corrupt, what)
        .with("branch", heads_[head].branch->name)
        .with("type", type_of(claim, head).name)
        .with("id", id);
  }

  Status check_uniques() {
    for (ScratchMap::Cursor at(uniques_, {}); at.valid();) {
      const std::string key = RowVersions::row_key_at(at);
      VisibleRow holder;  // the one whose range ends last
      for (; at.starts_with(key); at.next()) {
        const Claim claim = Claim::decode(at.value());
        const std::size_t end = std::min(holder.end, claim.row.end);
        if (const auto head = groups_[claim.group].first_in(claim.row.begin, end)) {
          BRAID_ASSIGN(const auto first, rows_.read(holder.version, type_of(claim, *head)));
          BRAID_ASSIGN(const auto second, rows_.read(claim.row.version, type_of(claim, *head)));
          note_(finding("two rows have the same values where these must be unique", claim, *head,
                        second.id)
                    .with("holder", first.id));
        }
        if (claim.row.end > holder.end) holder = claim.row;
      }
    }
    return Unit{};
  }

  Status check_ends() {
    for (ScratchMap::Cursor at(ends_, {}); at.valid();) {
      const std::string key = RowVersions::row_key_at(at);
      const std::string node = with_numbers(key, {0});
      std::map<std::size_t, std::size_t> absent;  // the ranges without the node, by their ends
      std::size_t begin = 0;
      for (; at.starts_with(node); at.next()) {
        const VisibleRow row = Claim::decode(at.value()).row;
        if (begin < row.begin) absent.emplace(row.begin, begin);
        begin = row.end;
      }
      if (begin < heads_.size()) absent.emplace(heads_.size(), begin);
      for (; at.starts_with(key); at.next()) {
        const Claim edge = Claim::decode(at.value());
        for (auto gap = absent.upper_bound(edge.row.begin);
             gap != absent.end() && gap->second < edge.row.end; ++gap) {
          const auto head = groups_[edge.group].first_in(std::max(gap->second, edge.row.begin),
                                                         std::min(gap->first, edge.row.end));
          if (head) BRAID_TRY(note_missing_end(edge, *head, key));
        }
      }
    }
    return Unit{};
  }

  Status note_missing_end(const Claim& claim, std::size_t head, const std::string& node_key) {
    BRAID_ASSIGN(const auto edge, rows_.read(claim.row.version, type_of(claim, head)));
    const bool is_source =
        RowVersions::key_of(groups_[claim.group].rules.ends.front(), edge.src) == node_key;
    note_(finding("an edge ends at a node that is not there", claim, head, edge.id)
              .with("field", is_source ? "from" : "to")
              .with("value", is_source ? edge.src : edge.dst));
    return Unit{};
  }

  RowVersions& rows_;
  const std::function<void(const Error&)>& note_;
  std::vector<Head> heads_;
  std::map<BranchIncarnation, Descendants> descendants_;
  std::map<const schema::RecordType*, base::Hash128> constraints_;
  std::vector<Group> groups_;
  /// The groups of each table.
  std::map<TableId, std::vector<std::size_t>> tables_;
  std::set<TableId> end_tables_;
  /// By head.
  std::map<std::size_t, table::RowHash> hashes_;
  /// By group, constraint, value and first head.
  ScratchMap uniques_;
  std::uint64_t claims_ = 0;
  /// By node: first its own versions, then the edges that end at it.
  ScratchMap ends_;
  HeadTotals totals_;
};

}  // namespace

Result<HeadTotals> verify_heads(const commit::Heads& heads, RowVersions& rows, std::uint64_t salt,
                                const std::shared_ptr<Scratch>& scratch,
                                const std::function<void(const Error&)>& note) {
  return HeadChecks(rows, scratch, note).run(heads, salt);
}

}  // namespace braid::verify
