// SPDX-License-Identifier: Apache-2.0
// The studio beside other servers on loopback: an OpenID provider and an embedding endpoint.
import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { json } from "node:stream/consumers";
import { test } from "node:test";
import Provider from "oidc-provider";
import { actions, Harness, runSteps } from "./harness.mjs";

const AUDIENCE = "urn:braid:studio";
const POLICY = `{version: 1, rules: [{id: all, allow: {actors: "*", actions: ["*", branch_review]}}]}`;

const harness = new Harness();
let page;

const { click, field, visit, see, submit, checkpoint } = actions(harness, () => page);

/** Returns the issuer, and a function that gets a token which lasts for so many seconds. */
async function startProvider() {
  const { server, url } = await harness.listen();
  const key = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey;
  let lifetime;
  const provider = new Provider(url, {
    jwks: { keys: [key.export({ format: "jwk" })] },
    clients: [
      {
        client_id: "ada",
        client_secret: "secret",
        grant_types: ["client_credentials"],
        redirect_uris: [],
        response_types: [],
      },
    ],
    ttl: { ClientCredentials: () => lifetime },
    features: {
      devInteractions: { enabled: false },
      clientCredentials: { enabled: true },
      resourceIndicators: {
        defaultResource: () => AUDIENCE,
        getResourceServerInfo: () => ({ scope: "", audience: AUDIENCE, accessTokenFormat: "jwt" }),
      },
    },
  });
  server.on("request", provider.callback());
  async function token(seconds) {
    lifetime = seconds;
    const response = await fetch(`${url}/token`, {
      method: "POST",
      headers: { Authorization: `Basic ${btoa("ada:secret")}` },
      body: new URLSearchParams({ grant_type: "client_credentials" }),
    });
    return (await response.json()).access_token;
  }
  return { url, token };
}

async function reviewSurvivesAnExpiredToken() {
  const provider = await startProvider();
  harness.braid("init notes --schemaless");
  harness.braid("branch create notes draft");
  harness.braid("mutate notes --branch draft --as agent -e", "CREATE (:Note {title: 'Plan'})");
  harness.braid("request open notes draft --as agent --title Plan");
  const issuer = { issuer: provider.url, audience: AUDIENCE, clock_skew_seconds: 1 };
  harness.write("ids.yaml", JSON.stringify({ version: 1, issuers: [issuer] }));
  harness.write("policy.yaml", POLICY);
  const url = await harness.start(
    "serve notes --listen 127.0.0.1:0 --identities ids.yaml --policy policy.yaml",
  );
  page = await harness.open(`${url}#page=review&request=1`);
  await field("Token").waitFor();
  await field("Token").fill(await provider.token(15));
  await click("Sign in");
  await click("Approve");
  await field("Reason").fill("I have read all of it.");
  await see(/expired/);
  await checkpoint("expired");
  await field("Token").fill(await provider.token(600));
  await click("Sign in");
  await click("Approve");
  assert.equal(await field("Reason").inputValue(), "I have read all of it.");
  await submit("Submit approval");
  const { comments } = JSON.parse(harness.braid("request show notes 1 --json"));
  assert.deepEqual(
    comments.map(({ actor, text }) => [actor, text]),
    [["principal:ada", "I have read all of it."]],
  );
}

async function searchWaitsForTheEndpointOrReportsIt() {
  let release;
  const held = new Promise((resolve) => (release = resolve));
  const endpoint = await harness.listen(async (request, response) => {
    const texts = request.method === "POST" ? [(await json(request)).input].flat() : [];
    if (texts.includes("slow tea")) await held;
    const isBroken = texts.length === 0 || texts.includes("broken");
    const data = texts.map((text, index) => ({
      index,
      embedding: /tea/i.test(text) ? [1, 0] : [0, 1],
    }));
    response.writeHead(isBroken ? 500 : 200, { "Content-Type": "application/json" });
    response.end(
      JSON.stringify(isBroken ? { error: { message: "The model is loading" } } : { data }),
    );
  });
  harness.braid("init drinks --schemaless");
  harness.braid(
    "mutate drinks -e",
    "CREATE VECTOR INDEX meaning FOR (d:Drink) ON d.embedding OPTIONS {indexConfig: {`vector.dimensions`: 2, `embed.source`: 'name'}}",
  );
  const settings = { BRAID_EMBED_URL: `${endpoint.url}/v1`, BRAID_EMBED_RETRIES: "0" };
  const url = await harness.start("serve drinks --listen 127.0.0.1:0", settings);
  const query = "CREATE (:Drink {name: 'Green tea'}), (:Drink {name: 'Cocoa'})";
  const written = await fetch(new URL("/graphs/drinks/mutate", url), {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify({ lang: "cypher", query }),
  });
  assert.ok(written.ok, await written.text());
  await page?.goto(url);
  page ??= await harness.open(url);
  await visit("Search");
  const search = async (text) => {
    await field("Search for").fill(text);
    await click("Search");
  };
  const firstHit = () => page.locator("main:visible td .chip").first().textContent();
  await search("slow tea");
  await field("Loading").waitFor();
  await search("cocoa");
  assert.equal(await firstHit(), "Cocoa");
  release();
  await search("broken");
  await page.getByRole("alert").getByText("The model is loading").waitFor();
  assert.doesNotMatch(await page.getByRole("alert").innerText(), /[{}]/);
  assert.equal(await page.locator("main:visible td").count(), 0);
  await checkpoint("endpoint");
  await search("slow tea");
  assert.equal(await firstHit(), "Green tea");
}

test("the studio works beside other servers", (context) =>
  runSteps(context, harness, () => page, {
    "a review goes on with its draft after the token has expired": reviewSurvivesAnExpiredToken,
    "a search waits for a slow endpoint, and reports one that fails":
      searchWaitsForTheEndpointOrReportsIt,
  }));
