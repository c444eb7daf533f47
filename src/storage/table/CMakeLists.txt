# SPDX-License-Identifier: Apache-2.0
braid_layer(table DEPS util env temporal value budget columns log state schema LIBS ${ROARING_LIBRARY} fmt::fmt)
braid_label_tests(table slow fold_builder fragment image_edges image_fragments mutation_model parallel_build)
