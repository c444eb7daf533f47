// SPDX-License-Identifier: Apache-2.0
// The compiler puts the code of a precompiled header into the object file of this source.
