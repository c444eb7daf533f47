// SPDX-License-Identifier: Apache-2.0
// The files of the studio. The build generates the definition (cmake/BraidStudio.cmake).
// Layer: cli. Threads: any.
#pragma once

#include <span>
#include <string_view>

namespace braid::cli::studio {

struct BundledFile {
  std::string_view name;
  std::string_view media_type;
  std::string_view etag;
  std::string_view bytes;
};

/// Empty if the program was built without the studio.
std::span<const BundledFile> bundled_files();

}  // namespace braid::cli::studio
