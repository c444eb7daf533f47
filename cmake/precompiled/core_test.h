// SPDX-License-Identifier: Apache-2.0
// What most tests of a whole graph include.
#pragma once

#include "core.h"
#include "util_test.h"
