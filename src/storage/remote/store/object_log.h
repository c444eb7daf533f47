// SPDX-License-Identifier: Apache-2.0
// A LogStore in the keys below `log/` of an ObjectStore (docs/formats/stores.md). Threads: any.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/env/worker.h"
#include "storage/remote/store/log_store.h"
#include "storage/remote/store/object_store.h"

namespace braid::store {

/// A later slot has a smaller key, because S3 lists only in ascending order.
std::string key_of_slot(Slot slot);
std::optional<Slot> slot_of_key(std::string_view key);

std::shared_ptr<LogStore> make_object_log(std::shared_ptr<ObjectStore> objects,
                                          env::Workers& workers);

}  // namespace braid::store
