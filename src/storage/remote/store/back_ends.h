// SPDX-License-Identifier: Apache-2.0
// The implementations that connect() chooses from. The parts of `env` outlive the results.
#pragma once

#include <memory>
#include <string_view>

#include "storage/remote/store/stores.h"

namespace braid::store {

/// Sends no request.
Result<std::shared_ptr<ObjectStore>> open_s3(const env::Env& env, std::string_view location);
Result<std::shared_ptr<ObjectStore>> open_directory(const env::Env& env, std::string_view path,
                                                    Creation creation);
Result<Stores> open_postgres(std::string_view location, Creation creation);

}  // namespace braid::store
