// SPDX-License-Identifier: Apache-2.0
// Short ways to declare the fields of requests and responses.
// Layer: api. Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "engine/api/route.h"

namespace braid::api::shape {

using api::Field;
using Fields = std::vector<Field>;

Field text(const char* name, const char* help = "");
Field integer(const char* name, const char* help = "");
Field number(const char* name, const char* help = "");
Field flag(const char* name, const char* help = "");
Field any(const char* name, const char* help = "");
Field choice(const char* name, std::vector<std::string> choices, const char* help = "");
Field object(const char* name, Fields members = {}, const char* help = "");
Field required(Field field);
Field list(Field field);
Field nullable(Field field);
Fields join(Fields first, const Fields& second);

Field branch();
Field snapshot();
Field next_page_token();

}  // namespace braid::api::shape
