// SPDX-License-Identifier: Apache-2.0
// Each optimization can be switched off, so that tests can compare plans.
// Layer: optimizer. Threads: values.
#pragma once

namespace braid::optimizer {

struct Switches {
  bool choose_order = true;
  bool push_filters = true;
  /// Keys and secondary indexes.
  bool use_keys = true;
  bool hash_joins = true;
};

}  // namespace braid::optimizer
