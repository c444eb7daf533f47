# SPDX-License-Identifier: Apache-2.0
braid_layer(identity ALONE DEPS util env value config http json LIBS OpenSSL::Crypto fmt::fmt)
