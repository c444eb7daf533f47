// SPDX-License-Identifier: Apache-2.0
// Packing is a truncation that removes nothing. Its *base* is the last truncation that was no
// packing. The files of the base are kept, so that every later position can still be replayed.
// Threads: any.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "storage/archive/archived_log.h"

namespace braid::archive {

/// For Folder::new_name(). The name of the image stores the position of the base's record.
std::string packed_image_kind(Position base);
/// That position, which is 0 if the log is whole. Nothing unless a packing wrote the archive.
std::optional<Position> base_record_of(const Manifest& manifest);
/// The position of the last truncation record that is no packing, or 0. Every later record is
/// unchanged, so a state store that has passed it needs no image.
Position last_reduction(const Generation& generation);
/// Whether the error says that the image of a packing is missing or damaged.
bool is_of_packed_image(const Error& error);

/// The base of the newest truncation; that truncation itself if it is no packing, or if the base
/// is damaged. Earlier releases delete the files of a base.
Result<std::shared_ptr<const Generation>> replay_base(const ArchivedLog& log);

}  // namespace braid::archive
