// SPDX-License-Identifier: Apache-2.0
import hooks from "eslint-plugin-react-hooks";
import typescript from "typescript-eslint";

const MARKUP = "/^(dangerouslySetInnerHTML|innerHTML|outerHTML|insertAdjacentHTML)$/";

export default [
  ...typescript.configs.strict,
  hooks.configs["recommended-latest"],
  {
    rules: {
      "max-lines-per-function": ["error", 70],
      "no-restricted-syntax": [
        "error",
        { selector: `[name=${MARKUP}]`, message: "Show data as text, never as markup." },
      ],
    },
  },
];
