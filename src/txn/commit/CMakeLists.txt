# SPDX-License-Identifier: Apache-2.0
braid_layer(commit DEPS util env value budget log state schema table manifest LIBS fmt::fmt)
target_compile_definitions(${layer_library} PRIVATE MSGPACK_NO_BOOST)
braid_label_tests(commit threads)  # clients and the applier run on threads
braid_label_tests(commit slow sequencer_threads staged_commit)
