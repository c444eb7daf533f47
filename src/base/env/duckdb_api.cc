// SPDX-License-Identifier: Apache-2.0
#include "base/env/duckdb_api.h"
#ifdef BRAID_DUCKDB

#include <dlfcn.h>
#include <string>

#include "base/env/library_path.h"

namespace braid::env::duckdb {
namespace {

Error cannot_load(const std::string& cause) {
  return {ErrorCode::unsupported, "cannot load DuckDB (" + cause +
                                      "); run tools/setup --run, or set BRAID_DUCKDB_LIBRARY to "
                                      "the path of libduckdb.so 1.4.4"};
}

Result<Api> load_library() {
  const std::string path = find_library("BRAID_DUCKDB_LIBRARY", {BRAID_DUCKDB_PATHS});
  void* const library = ::dlopen(path.c_str(), RTLD_LAZY | RTLD_LOCAL);
  // NOLINTNEXTLINE(concurrency-mt-unsafe): the message is thread-local
  if (library == nullptr) return cannot_load(::dlerror());
  const char* missing = nullptr;
  Api functions;
#define BRAID_DUCKDB_FIND(name) find_function(library, "duckdb_" #name, functions.name, missing);
  BRAID_DUCKDB_FUNCTIONS(BRAID_DUCKDB_FIND)
#undef BRAID_DUCKDB_FIND
  find_function(library, "duckdb_free", functions.release, missing);
  if (missing != nullptr) return cannot_load(path + " has no function " + missing);
  return functions;
}

const Result<Api>& loaded_library() {
  static const Result<Api> kLibrary = load_library();
  return kLibrary;
}

}  // namespace

Status load() {
  if (!loaded_library()) return loaded_library().error();
  return Unit{};
}

const Api& api() { return *loaded_library(); }

}  // namespace braid::env::duckdb
#endif
