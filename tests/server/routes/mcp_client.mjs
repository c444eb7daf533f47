// SPDX-License-Identifier: Apache-2.0
// Calls methods of the official MCP client: one [method, argument] for each line of input.
// Arguments: a URL and a token, or a command line.
import process from "node:process";
import { createInterface } from "node:readline";
import { URL } from "node:url";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StdioClientTransport } from "@modelcontextprotocol/sdk/client/stdio.js";
import { StreamableHTTPClientTransport } from "@modelcontextprotocol/sdk/client/streamableHttp.js";

const [command, ...args] = process.argv.slice(2);
const client = new Client({ name: "test", version: "1" });
const requestInit = { headers: args.length ? { Authorization: `Bearer ${args[0]}` } : {} };
await client.connect(command.startsWith("http://")
  ? new StreamableHTTPClientTransport(new URL(command), { requestInit })
  : new StdioClientTransport({ command, args, env: process.env }));
for await (const line of createInterface({ input: process.stdin })) {
  const [method, argument] = JSON.parse(line);
  const result = await client[method](argument)
    .catch((error) => ({ code: error.code, message: error.message }));
  process.stdout.write(`${JSON.stringify(result)}\n`);
}
await client.close();
