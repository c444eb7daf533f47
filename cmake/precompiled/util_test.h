// SPDX-License-Identifier: Apache-2.0
// What most tests of a layer include.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/env/env.h"
#include "base/env/mutex.h"
#include "util.h"
