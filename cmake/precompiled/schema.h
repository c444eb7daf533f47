// SPDX-License-Identifier: Apache-2.0
// What most sources of the groups storage, formats and query include.
#pragma once

#include "base/env/env.h"
#include "base/env/mutex.h"
#include "braid/value.h"
#include "storage/schema/schema.h"
#include "util.h"
