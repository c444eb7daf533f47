# SPDX-License-Identifier: Apache-2.0
braid_layer(admin DEPS util env value columns log directory remote state archive schema table index search fragments
  manifest input output commit recovery history projection write domain merge migration undo load revise clone maintenance datum gds
  core statements data LIBS fmt::fmt)
