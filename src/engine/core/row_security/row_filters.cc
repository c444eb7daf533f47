// SPDX-License-Identifier: Apache-2.0
#include "engine/core/row_security/row_filters.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "base/env/cache.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/value/value_text.h"
#include "braid/series_requests.h"
#include "engine/core/row_security/bound_rules.h"
#include "engine/core/row_security/withheld_rows.h"
#include "query/runtime/graph/stored_row.h"
#include "storage/table/sort_key.h"
#include "txn/domain/series/stored_series.h"

namespace braid::engine {
namespace {

constexpr std::size_t kRowFilterBatchRows = 2048;

/// Derived ids depend on it (docs/formats/derived-ids.md).
std::string scope_of_rules(const TableRules& rules, const std::vector<std::string>* labels) {
  std::string text;
  for (const auto& [name, conditions] : rules) {
    if (labels != nullptr && std::ranges::count(*labels, name) == 0) continue;
    table::append_text_key(text, name);
    std::set<std::string_view> sorted;
    for (const RowCondition& condition : conditions) sorted.insert(condition.identity());
    for (const std::string_view condition : sorted) text += condition;
    text += ';';
  }
  return text.empty() ? text : base::hex_of(base::sha256(text));
}

class RowFilterCache;

class PolicyFilter final : public table::RowFilter {
 public:
  PolicyFilter(const history::Store& store, std::shared_ptr<const RowPolicy> policy,
               exec::Views& views, std::weak_ptr<RowFilterCache> cache,
               std::shared_ptr<const schema::Schema> schema, Result<BoundRules> rules)
      : store_{store.graph,     store.env,   store.log,   store.changes,
               store.fragments, store.names, store.roots, store.domains},
        policy_(std::move(policy)),
        views_(views),
        cache_(std::move(cache)),
        schema_(std::move(schema)),
        rules_(std::move(rules)) {
    if (!rules_) return;
    for (const auto& [id, of_table] : *rules_) scopes_[id] = scope_of_rules(of_table, nullptr);
  }

  std::string scope(TableId table, const std::vector<std::string>* labels) const override {
    const auto found = scopes_.find(table);
    if (found == scopes_.end()) return {};
    return labels == nullptr ? found->second : scope_of_rules(rules_->at(table), labels);
  }

  bool has_rules(TableId table) const override { return !rules_ || rules_->contains(table); }

  Result<std::vector<bool>> test(const table::Image& image, TableId table,
                                 std::span<const Row> rows) const override {
    if (!rules_) return rules_.error();
    std::vector<bool> visible(rows.size(), true);
    if (!has_rules(table)) return visible;
    exec::ImageViews unused(views_);  // conditions read no other rows
    const runtime::Source source{image.whole(), unused, store_.fragments.indexes()};
    for (const auto& [name, conditions] : rules_->at(table)) {
      BRAID_ASSIGN(const std::vector<std::size_t> named, rows_named(name, rows));
      if (named.empty()) continue;
      std::vector<Row> subject;
      subject.reserve(named.size());
      for (const std::size_t i : named) subject.push_back(rows[i]);
      std::vector<bool> passed(named.size());
      for (const RowCondition& condition : conditions)
        BRAID_TRY(condition.evaluate(source, store_.env.clock, subject, passed));
      for (std::size_t i = 0; i < named.size(); ++i) {
        if (!passed[i]) visible[named[i]] = false;
      }
    }
    return visible;
  }

  Result<table::RowBits> test_fragments(const table::Image& image, TableId table,
                                        const std::shared_ptr<const table::FragmentRows>& rows,
                                        const table::MayGoOn& may_go_on) const override {
    if (!has_rules(table)) return table::RowBits(rows->end());
    {
      const env::Lock lock(mutex_);
      std::erase_if(tested_, [](const auto& entry) { return entry.first.expired(); });
      if (const auto found = tested_.find(rows); found != tested_.end()) return found->second;
    }
    table::RowBits visible(rows->end());
    std::vector<Row> batch;
    for (const table::RowBlock& block : rows->blocks()) {
      for (std::uint32_t offset = 0; offset < block.rows; batch.clear()) {
        BRAID_TRY(may_go_on());
        for (; offset < block.rows && batch.size() < kRowFilterBatchRows; ++offset) {
          if (rows->is_live(block.first + offset)) batch.push_back({nullptr, &block, offset});
        }
        BRAID_ASSIGN(const std::vector<bool> passed, test(image, table, batch));
        for (std::size_t i = 0; i < batch.size(); ++i) {
          if (!passed[i])
            visible.clear(block.first + static_cast<table::RowNumber>(batch[i].offset));
        }
      }
    }
    const env::Lock lock(mutex_);
    tested_.emplace(rows, visible);
    return visible;
  }

  std::shared_ptr<const RowFilter> for_image(
      const table::Image& image, Position head,
      const std::shared_ptr<base::Budget>& budget) const override;
  Result<bool> withholds(const table::Image& image, TableId table,
                         std::string_view id) const override;

 private:
  CallerRules rules_in(const history::Store& store, RowFilterCache& cache) const;

  bool reads_any(TableId table, std::span<const table::CellName> cells) const {
    if (!rules_ || !rules_->contains(table)) return !rules_;
    std::set<table::CellName> read;
    for (const auto& [name, conditions] : rules_->at(table)) {
      read.insert(table::label_cell(name));
      for (const RowCondition& condition : conditions) {
        if (condition.reads_all_labels()) return !cells.empty();
        for (const std::string& each : condition.labels()) read.insert(table::label_cell(each));
        for (const std::string& each : condition.properties())
          read.insert(table::property_cell(each));
      }
    }
    return std::ranges::any_of(cells, [&](table::CellName cell) { return read.contains(cell); });
  }

  /// Whether a new node would get the time series of one that was deleted while it was hidden.
  Result<bool> inherits_hidden_series(const CallerRules& rules, TableId table,
                                      const std::string& id) const {
    const schema::NodeType* const type = schema_->node_type(table);
    if (type == nullptr) return false;
    const auto root = store_.roots.get();
    const commit::DomainView entries(root->view(), series::kDomain, root->position);
    const std::string node = type->is_schemaless ? id : type->name + ':' + id;
    BRAID_ASSIGN(const std::vector<std::string> names, entries.scopes());
    for (const std::string& name : names) {
      BRAID_ASSIGN(const auto summary, series::StoredSeries(entries, name, node).summary());
      if (summary.points > 0) return may_have_ended_hidden(rules, *root, {type, false}, id);
    }
    return false;
  }

  /// The positions of the rows that have this label or type.
  Result<std::vector<std::size_t>> rows_named(std::string_view name,
                                              std::span<const Row> rows) const {
    std::vector<std::size_t> named;
    std::vector<std::string_view> labels;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (schema_->is_schemaless()) {
        labels.clear();
        const runtime::StoredRow stored{rows[i].image, rows[i].block, rows[i].offset};
        BRAID_TRY(stored.labels(labels));
        if (std::ranges::find(labels, name) == labels.end()) continue;
      }
      named.push_back(i);
    }
    return named;
  }

  /// Without rules and budget.
  const history::Store store_;
  const std::shared_ptr<const RowPolicy> policy_;
  exec::Views& views_;
  /// It owns this filter, and exists as long as the graph is open.
  const std::weak_ptr<RowFilterCache> cache_;
  const std::shared_ptr<const schema::Schema> schema_;
  const Result<BoundRules> rules_;
  std::map<TableId, std::string> scopes_;
  mutable env::Mutex mutex_;
  mutable std::map<std::weak_ptr<const table::FragmentRows>, table::RowBits, std::owner_less<>>
      tested_ BRAID_GUARDED_BY(mutex_);
};

/// Callers that differ only in unused parameters share a filter.
Value::Object mentioned_parameters(const RowPolicy& policy) {
  Value::Object out;
  const Value::Object& all = policy.parameters;
  for (std::size_t i = 0; i < std::min(all.names.size(), all.values.size()); ++i) {
    const auto mentions = [&](const RowPolicy::Rule& rule) {
      return rule.condition.find(all.names[i]) != std::string::npos;
    };
    if (std::ranges::none_of(policy.rules, mentions)) continue;
    out.names.push_back(all.names[i]);
    out.values.push_back(all.values[i]);
  }
  return out;
}

class RowFilterCache : public std::enable_shared_from_this<RowFilterCache> {
 public:
  explicit RowFilterCache(exec::Views& views) : views_(views) {}

  std::shared_ptr<const table::RowFilter> get(const history::Store& store,
                                              const std::shared_ptr<const RowPolicy>& rows,
                                              const table::SchemaVersion& version) {
    const auto present = store.roots.get();
    const Value parameters(mentioned_parameters(*rows));
    base::ByteWriter writer;
    writer.varint(version.position.value);
    writer.varint(present->catalogs->newest().value);
    writer.varint(rows->rules.size());
    for (const RowPolicy::Rule& rule : rows->rules) {
      writer.bytes(rule.type);
      writer.bytes(rule.condition);
    }
    std::string key(writer.view());
    columnar::append_json(key, parameters);
    // JSON does not tell a date from its text, so the values are compared too.
    if (const auto known = entries_.get(key); known && known->parameters == parameters)
      return known->filter;
    const RowPolicy policy{rows->rules, *parameters.as<Value::Object>()};
    auto filter = std::make_shared<const PolicyFilter>(
        store, rows, views_, weak_from_this(), version.schema(),
        bind_row_rules(policy, *version.schema(), *present));
    // An estimate of the compiled conditions, and of the bits of small tables.
    const std::size_t bytes = (32'768 * (1 + policy.rules.size())) + (16 * key.size());
    entries_.put(key, std::make_shared<const Entry>(Entry{parameters, filter}), bytes);
    return filter;
  }

  WithheldRows& withheld() { return withheld_; }

 private:
  struct Entry {
    Value parameters;
    std::shared_ptr<const table::RowFilter> filter;
  };

  exec::Views& views_;
  env::Cache<std::string, std::shared_ptr<const Entry>> entries_{
      {.bytes_max = 4 * env::CachePool::of_process().stream_bytes()}};
  WithheldRows withheld_;
};

CallerRules PolicyFilter::rules_in(const history::Store& store, RowFilterCache& cache) const {
  const auto of_schema = [this, &cache](const table::SchemaVersion& version) {
    return version.schema() == schema_ ? shared_from_this() : cache.get(store_, policy_, version);
  };
  const auto reads = [of_schema](const table::SchemaVersion& version, TableId table,
                                 std::span<const table::CellName> cells) {
    return std::static_pointer_cast<const PolicyFilter>(of_schema(version))
        ->reads_any(table, cells);
  };
  return {store, shared_from_this(), of_schema, reads};
}

std::shared_ptr<const table::RowFilter> PolicyFilter::for_image(
    const table::Image& image, Position head, const std::shared_ptr<base::Budget>& budget) const {
  if (!rules_ || rules_->empty()) return shared_from_this();
  const std::shared_ptr<RowFilterCache> cache(cache_);
  history::Store limited = store_;
  limited.budget = budget;
  return cache->withheld().filter_for(rules_in(limited, *cache), image, head);
}

Result<bool> PolicyFilter::withholds(const table::Image& image, TableId table,
                                     std::string_view id) const {
  if (!rules_) return rules_.error();
  const std::shared_ptr<RowFilterCache> cache(cache_);
  const CallerRules rules = rules_in(store_, *cache);
  BRAID_ASSIGN(const bool inherits, inherits_hidden_series(rules, table, std::string(id)));
  if (inherits || image.branch() == manifest::kMainIncarnation) return inherits;
  return cache->withheld().would_withhold(rules, image, table, id);
}

}  // namespace

history::RowFilterSource make_row_filter_source(exec::Views& views) {
  return [cache = std::make_shared<RowFilterCache>(views)](const history::Store& store,
                                                           const table::SchemaVersion& version) {
    return cache->get(store, store.rows, version);
  };
}

}  // namespace braid::engine
