// SPDX-License-Identifier: Apache-2.0
// Every damaged place of a log, where survey, reads and verify end at the first. The end that a
// crash may have torn is no damage (L12).
// Threads: a function of its arguments; a writer may append meanwhile.
#pragma once

#include <functional>
#include <string>

#include "base/env/file_system.h"

namespace braid::log {

/// Tells of each place, in order: `corrupt` {file, offset, expected, actual}, or why a segment
/// cannot be read. Frames behind damage are found again where they begin.
void find_damage(env::FileSystem& files, const std::string& directory,
                 const std::function<void(const Error&)>& note);

}  // namespace braid::log
