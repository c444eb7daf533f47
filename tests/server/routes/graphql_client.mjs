// SPDX-License-Identifier: Apache-2.0
// Examines a GraphQL endpoint with the reference implementation. Reads and prints one JSON object.
import { readFileSync } from "node:fs";
import process from "node:process";
import * as graphql from "graphql";
import { serverAudits } from "graphql-http";

const { url, sdl, documents, audit } = JSON.parse(readFileSync(0, "utf8"));
const query = graphql.getIntrospectionQuery({
  specifiedByUrl: true, directiveIsRepeatable: true, schemaDescription: true,
  inputValueDeprecation: true,
});
const response = await globalThis.fetch(url, {
  method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify({ query }),
});
const schema = graphql.buildClientSchema((await response.json()).data);
graphql.assertValidSchema(schema);

function isValid(text) {
  try {
    return graphql.validate(schema, graphql.parse(text)).length === 0;
  } catch (error) {
    if (error instanceof graphql.GraphQLError) return false;
    throw error;
  }
}

const audits = [];
for (const { fn } of audit ? serverAudits({ url }) : []) {
  const { name, status, reason } = await fn();
  audits.push({ name, status, reason });
}
const print = (each) => graphql.printSchema(graphql.lexicographicSortSchema(each));
process.stdout.write(JSON.stringify({
  introspected: print(schema), printed: print(graphql.buildSchema(sdl)),
  valid: documents.map(isValid), audits,
}));
