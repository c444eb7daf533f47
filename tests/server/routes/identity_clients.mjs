// SPDX-License-Identifier: Apache-2.0
// Independent clients for the identity tests. Each line of input is {action, ...arguments}, and is
// answered by one line of JSON.
import { Buffer } from "node:buffer";
import { createPrivateKey, randomUUID, webcrypto } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import process from "node:process";
import { createInterface } from "node:readline";

import { createSigner, httpbis } from "http-message-signatures";
import * as jose from "jose";

console.info = console.error; // the provider prints notices
globalThis.crypto ??= webcrypto; // for Node.js 18

const actions = {
  async key({ alg, kid }) {
    const pair = await jose.generateKeyPair(alg, { extractable: true });
    return {
      public: { ...(await jose.exportJWK(pair.publicKey)), kid },
      private: { ...(await jose.exportJWK(pair.privateKey)), kid },
      pem: await jose.exportSPKI(pair.publicKey),
    };
  },

  async jwt({ alg, key, claims, header }) {
    if (alg === "none") return new jose.UnsecuredJWT(claims).encode();
    const token = new jose.SignJWT(claims).setProtectedHeader({ alg, kid: key.kid, ...header });
    return token.sign(await jose.importJWK(key, alg));
  },

  async sign({ key, fields, request }) {
    const secret = key.jwk
      ? createPrivateKey({ key: key.jwk, format: "jwk" })
      : Buffer.from(key.secret, "base64");
    const settings = {
      key: createSigner(secret, key.algorithm, key.id),
      fields,
      params: ["keyid", "alg", "created", "expires", "nonce", "tag"],
      paramValues: { nonce: randomUUID(), tag: key.audience },
    };
    return (await httpbis.signMessage(settings, request)).headers;
  },

  // Starts an OpenID provider that issues JWT access tokens, and returns its URL.
  async provider({ key, client, secret, audience }) {
    const { default: Provider } = await import("oidc-provider");
    const server = createServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    const issuer = `http://127.0.0.1:${server.address().port}`;
    const provider = new Provider(issuer, {
      jwks: { keys: [key] },
      clients: [{
        client_id: client,
        client_secret: secret,
        token_endpoint_auth_method: "client_secret_post",
        grant_types: ["client_credentials"],
        redirect_uris: [],
        response_types: [],
      }],
      extraTokenClaims: () => ({ roles: ["admins"] }),
      features: {
        clientCredentials: { enabled: true },
        devInteractions: { enabled: false },
        resourceIndicators: {
          defaultResource: () => audience,
          getResourceServerInfo: () => ({ scope: "", audience, accessTokenFormat: "jwt" }),
        },
      },
    });
    server.on("request", provider.callback());
    return issuer;
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  const call = JSON.parse(line);
  console.log(JSON.stringify(await actions[call.action](call)));
}
process.exit(0);
