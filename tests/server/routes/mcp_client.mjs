// SPDX-License-Identifier: Apache-2.0
// Calls methods of the official MCP client: one [method, argument] for each line of input.
// Arguments: a URL and a token, or a command line. MCP_REVISION, a date or "auto", selects version 2
// of the SDK. With MCP_CLIENT_ID, the client signs in by itself.
import process from "node:process";
import { createInterface } from "node:readline";
import { URL } from "node:url";

const { MCP_REVISION: revision, MCP_CLIENT_ID: clientId, MCP_ISSUER: expectedIssuer } = process.env;
const modules = revision
  ? ["client", "client/stdio"]
  : ["index", "stdio", "streamableHttp", "auth-extensions"].map((name) => `sdk/client/${name}.js`);
const sdk = Object.assign({}, ...await Promise.all(
  modules.map((name) => import(`@modelcontextprotocol/${name}`))));

const [command, ...args] = process.argv.slice(2);
const mode = revision === "auto" ? revision : { pin: revision };
const client = new sdk.Client({ name: "test", version: "1" },
  revision && { versionNegotiation: { mode } });
const requestInit = { headers: args.length ? { Authorization: `Bearer ${args[0]}` } : {} };
const authProvider = clientId
  && new sdk.ClientCredentialsProvider({ clientId, clientSecret: "secret", expectedIssuer });
await client.connect(command.startsWith("http://")
  ? new sdk.StreamableHTTPClientTransport(new URL(command), { requestInit, authProvider })
  : new sdk.StdioClientTransport({ command, args, env: process.env }));
for await (const line of createInterface({ input: process.stdin })) {
  const [method, argument] = JSON.parse(line);
  let result;
  try {
    result = await client[method](argument);
    if (method === "listen") result = [result.honoredFilter, await result.closed];
  } catch (error) {
    result = { code: error.code, message: error.message };
  }
  process.stdout.write(`${JSON.stringify(result)}\n`);
}
await client.close();
