// SPDX-License-Identifier: Apache-2.0
// Schemas for the tests of all layers above this one.
#pragma once

#include <map>
#include <string>

#include "storage/schema/catalog.h"

namespace braid::schema {

/// The schema of a text that must be one. Stays where it is.
inline const Schema& schema_of(const std::string& text) {
  static std::map<std::string, Catalog> kept;
  auto found = kept.find(text);
  if (found == kept.end()) found = kept.emplace(text, *make_catalog(text)).first;
  return found->second.schema();
}

}  // namespace braid::schema
