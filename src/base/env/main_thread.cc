// SPDX-License-Identifier: Apache-2.0
#include "base/env/main_thread.h"

#include <unistd.h>

namespace braid::env {
namespace {

bool& main_thread_flag() {
  static thread_local bool is_main = ::gettid() == ::getpid();
  return is_main;
}

}  // namespace

bool acts_for_main_thread() { return main_thread_flag(); }

void act_for_main_thread() { main_thread_flag() = true; }

}  // namespace braid::env
