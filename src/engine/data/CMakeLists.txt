# SPDX-License-Identifier: Apache-2.0
braid_layer(data DEPS util env budget value columns state schema table search manifest input output commit history write domain
  merge load revise plan runtime algorithms cypher core statements LIBS fmt::fmt)
