// SPDX-License-Identifier: Apache-2.0
// Tells whether a call comes from the program's main thread. Unlike a thread of a pool, that thread
// keeps the transactions that it has begun, so it must not wait for one of them.
// Threads: any.
#pragma once

namespace braid::env {

bool acts_for_main_thread();
/// For a thread that does one piece of the main thread's work, while that thread waits for it.
void act_for_main_thread();

}  // namespace braid::env
