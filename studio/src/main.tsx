// SPDX-License-Identifier: Apache-2.0
import { createRoot } from "react-dom/client";
import { request } from "./api/client";
import { App, TOKEN_KEY } from "./app";
import { Failure } from "./ui/states";
import { startTheme } from "./ui/theme";

const linkToken = () => new URLSearchParams(location.hash.slice(1)).get("link");

/** Exchanges the one-time token in a link from `braid studio` for the session's token. */
async function redeemLink(): Promise<Error | null> {
  const link = linkToken();
  if (!link) return null;
  history.replaceState(null, "", location.pathname);
  try {
    const { token } = (await request(link, "post", "/studio/session")) as { token: string };
    sessionStorage.setItem(TOKEN_KEY, token);
    return null;
  } catch (error) {
    return error as Error;
  }
}

startTheme();
// Pasting a link into an open tab changes only the fragment.
addEventListener("hashchange", () => linkToken() && location.reload());
const root = createRoot(document.body.appendChild(document.createElement("div")));
if ("rawJSON" in JSON) {
  void redeemLink().then((error) => root.render(<App linkError={error} />));
} else {
  root.render(
    <Failure
      error={new Error("this browser would round large integers; update it to use the studio")}
    />,
  );
}
