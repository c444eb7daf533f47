// SPDX-License-Identifier: Apache-2.0
#include "base/env/cedar_api.h"

#include <dlfcn.h>

#include "base/env/library_path.h"

namespace braid::env {
namespace {

struct CedarLibrary {
  const char* (*call)(void**, int, const char*) = nullptr;
  void (*release)(void*) = nullptr;
};

Result<CedarLibrary> load_cedar() {
  const std::string path = find_library("BRAID_CEDAR_LIBRARY", {BRAID_CEDAR_PATHS});
  CedarLibrary api;
  void* const library = ::dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL);
  // NOLINTNEXTLINE(concurrency-mt-unsafe): the message is thread-local
  const std::string cause = library == nullptr ? ::dlerror() : path + " is another library";
  if (library != nullptr) {
    api.call = reinterpret_cast<decltype(api.call)>(::dlsym(library, "braid_cedar_call"));
    api.release = reinterpret_cast<decltype(api.release)>(::dlsym(library, "braid_cedar_free"));
  }
  if (api.call != nullptr && api.release != nullptr) return api;
  return Error(ErrorCode::unsupported, "cannot load the Cedar policy engine (" + cause + ")")
      .with("remedy",
            "run tools/setup --run, or set BRAID_CEDAR_LIBRARY to the path of libbraid_cedar.so");
}

}  // namespace

CedarInstance::~CedarInstance() {
  if (handle_ != nullptr) free_(handle_);
}

Result<std::string> CedarInstance::call(Function function, const std::string& request) {
  static const Result<CedarLibrary> kLibrary = load_cedar();
  if (!kLibrary) return kLibrary.error();
  free_ = kLibrary->release;
  std::string answer = kLibrary->call(&handle_, static_cast<int>(function), request.c_str());
  if (handle_ != nullptr) return answer;
  return Error(ErrorCode::resource_limit, "the Cedar policy engine ran out of stack or memory")
      .with("resource", "policy")
      .with("cause", answer)
      .with("remedy", "use shorter and less deeply nested conditions");
}

}  // namespace braid::env
