// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/query_cache.h"

#include <utility>

#include "engine/core/graph_core.h"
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
  // An estimate of the statement and its plans, which grow with the text.
  const std::size_t bytes = 8192 + (256 * query.text.size());
  if (const auto known = entries_.get({query.text, query.name, query.language, catalog.get()}))
    return known->query;
  BRAID_ASSIGN(auto compiled, CompiledQuery::compile(query, catalog, procedures_));
  if (query.text.size() > kTextBytesMax) return compiled;
  const auto entry = std::make_shared<const Entry>(
      Entry{std::string(query.text), std::string(query.name), compiled});
  entries_.put({entry->text, entry->name, query.language, catalog.get()}, entry, bytes);
  return compiled;
}

QueryCache& queries_of(GraphCore& core) {
  return core.slot<QueryCache>(core.options().open.procedures);
}

}  // namespace braid::engine
