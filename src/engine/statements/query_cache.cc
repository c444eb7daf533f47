// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/query_cache.h"

#include <utility>

#include "engine/statements/compiled_query.h"
#include "txn/write/callers_function.h"

namespace braid::engine {

std::shared_ptr<const CompiledQuery> PreparedCore::latest() const {
  const env::Lock lock(mutex_);
  return latest_;
}

Description PreparedCore::describe() const {
  const auto compiled = latest();
  if (compiled == nullptr) return description_;
  return {compiled->writes(), compiled->columns(), compiled->statement().parameters};
}

void PreparedCore::keep(std::shared_ptr<const CompiledQuery> compiled) const {
  const env::Lock lock(mutex_);
  latest_ = std::move(compiled);
}

QueryCache::QueryCache(const std::vector<Procedure>& procedures) {
  for (Procedure procedure : procedures) {
    procedure.run = [name = procedure.name,
                     run = procedure.run](const std::vector<Value>& arguments) {
      return write::call_out(name, [&] { return run(arguments); });
    };
    procedures_.push_back(std::make_shared<const Procedure>(std::move(procedure)));
  }
}

Result<std::shared_ptr<const CompiledQuery>> QueryCache::compile(
    const QueryText& query, const std::shared_ptr<const schema::Catalog>& catalog) {
  if (query.prepared == nullptr) return find_or_compile(query, catalog);
  auto compiled = query.prepared->latest();
  if (compiled != nullptr && compiled->catalog() == catalog.get()) return compiled;
  BRAID_ASSIGN(compiled, find_or_compile(query, catalog));
  query.prepared->keep(compiled);
  return compiled;
}

Result<std::shared_ptr<const CompiledQuery>> QueryCache::find_or_compile(
    const QueryText& query, const std::shared_ptr<const schema::Catalog>& catalog) {
  const Key key{query.text, query.name, query.language, catalog.get()};
  {
    const env::Lock lock(mutex_);
    if (const auto found = by_key_.find(key); found != by_key_.end()) {
      entries_.splice(entries_.begin(), entries_, found->second);
      return entries_.front().query;
    }
  }
  BRAID_ASSIGN(auto compiled, CompiledQuery::compile(query, catalog, procedures_));
  if (query.text.size() > kTextBytesMax) return compiled;
  const env::Lock lock(mutex_);
  if (by_key_.contains(key)) return compiled;  // somebody was faster
  const auto key_of_entry = [](const Entry& entry) {
    return Key{entry.text, entry.name, entry.language, entry.query->catalog()};
  };
  entries_.push_front({std::string(query.text), std::string(query.name), query.language, compiled});
  by_key_.emplace(key_of_entry(entries_.front()), entries_.begin());
  if (entries_.size() > kQueriesMax) {
    by_key_.erase(key_of_entry(entries_.back()));
    entries_.pop_back();
  }
  return compiled;
}

}  // namespace braid::engine
