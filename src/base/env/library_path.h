// SPDX-License-Identifier: Apache-2.0
// Finds a shared library that is installed with Braid and loaded on first use.
// Layer: env. Threads: any.
#pragma once

#include <cstdlib>
#include <dlfcn.h>
#include <filesystem>
#include <initializer_list>
#include <string>

namespace braid::env {

/// The value of the environment variable, else the first candidate that exists, else the last.
/// A relative candidate starts at the program's directory.
inline std::string find_library(const char* variable,
                                std::initializer_list<const char*> candidates) {
  const char* const chosen = ::secure_getenv(variable);
  if (chosen != nullptr && *chosen != '\0') return chosen;
  std::error_code ignored;
  const auto directory = std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path();
  std::filesystem::path path;
  for (const char* candidate : candidates) {
    path = directory / candidate;
    if (path.is_absolute() && std::filesystem::exists(path, ignored)) break;
  }
  return path;
}

/// Loads the wheel's copy of a system library (tools/repair_wheel), or else the system's. The copy
/// has its own name, so that other modules of a Python process do not get it.
inline void* open_system_library(const std::string& name) {
  void* const copy = ::dlopen(("braid-" + name).c_str(), RTLD_LAZY | RTLD_LOCAL);
  return copy != nullptr ? copy : ::dlopen(name.c_str(), RTLD_LAZY | RTLD_LOCAL);
}

/// Sets `missing` to the name if the library has no such function.
template <class Function>
void find_function(void* library, const char* name, Function& function, const char*& missing) {
  function = reinterpret_cast<Function>(::dlsym(library, name));
  if (function == nullptr) missing = name;
}

/// A bundled TLS library expects the certificate authorities at `built_in`, a path of the system
/// that built it. Returns this system's file if that path is missing, and otherwise null.
inline const char* relocated_authorities(const char* built_in) {
  std::error_code ignored;
  if (built_in == nullptr || std::filesystem::exists(built_in, ignored)) return nullptr;
  for (const char* path :
       {"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
        "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"}) {
    if (std::filesystem::exists(path, ignored)) return path;
  }
  return nullptr;
}

}  // namespace braid::env
