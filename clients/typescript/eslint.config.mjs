// SPDX-License-Identifier: Apache-2.0
import typescript from "typescript-eslint";

export default [{ ignores: ["dist", "src/schema.ts"] }, ...typescript.configs.strict];
