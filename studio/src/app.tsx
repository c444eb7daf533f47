// SPDX-License-Identifier: Apache-2.0
// Signs the user in and selects a graph. The token is kept for the life of the browser tab.
import {
  MutationCache,
  QueryCache,
  QueryClient,
  QueryClientProvider,
  useMutation,
  useQuery,
} from "@tanstack/react-query";
import { Database } from "lucide-react";
import { useEffect, useMemo, useState } from "react";
import { errorBody, GraphApi, request } from "./api/client";
import { ApiContext } from "./api/context";
import { Shell } from "./shell";
import { Form } from "./ui/controls";
import { rememberPlace, restorePlace, useLocation } from "./ui/location";
import { Empty, Failure, Loaded } from "./ui/states";

export const TOKEN_KEY = "braid-token";

async function listGraphs(token: string): Promise<string[]> {
  const { graphs } = (await request(token, "get", "/graphs/discovery")) as {
    graphs: { graph_id: string }[];
  };
  return graphs.map((graph) => graph.graph_id);
}

function signOut() {
  sessionStorage.clear();
  location.reload();
}

function SignIn({ reason }: { reason: Error | null }) {
  const [token, setToken] = useState("");
  useEffect(rememberPlace, []);
  const check = useMutation({
    mutationFn: listGraphs,
    onSuccess(_, accepted) {
      sessionStorage.setItem(TOKEN_KEY, accepted);
      location.reload();
    },
  });
  return (
    <Form className="card stack sign-in" onSubmit={() => check.mutate(token.trim())}>
      <img src="studio/icon.svg" alt="" />
      <h1>Sign in to Braid Studio</h1>
      <p className="muted">
        Enter a token or a JWT for this server. If you started <kbd>braid studio</kbd>, open the
        last link that it printed.
      </p>
      <input
        type="password"
        aria-label="Token"
        placeholder="Token"
        autoComplete="off"
        autoFocus
        required
        value={token}
        onChange={(event) => setToken(event.target.value)}
      />
      <Failure error={check.error ?? reason} />
      <button className="primary" disabled={check.isPending}>
        Sign in
      </button>
    </Form>
  );
}

function Graphs({ token }: { token: string }) {
  const read = useQuery({ queryKey: [], queryFn: () => listGraphs(token), staleTime: "static" });
  const place = useLocation();
  const graph = place.get("graph") ?? read.data?.[0];
  const branch = place.get("branch") ?? "main";
  const api = useMemo(() => graph && new GraphApi(token, graph, branch), [token, graph, branch]);
  return (
    <Loaded read={read}>
      {(graphs) =>
        api ? (
          <ApiContext value={api}>
            <Shell graphs={graphs} onSignOut={token ? signOut : undefined} />
          </ApiContext>
        ) : (
          <Empty icon={Database} title="No graphs">
            <p>This server has no graph that you may read.</p>
            {token && <button onClick={signOut}>Sign out</button>}
          </Empty>
        )
      }
    </Loaded>
  );
}

export function App({ linkError }: { linkError: Error | null }) {
  const token = sessionStorage.getItem(TOKEN_KEY) ?? "";
  const [refusal, setRefusal] = useState<Error>();
  const [cache] = useState(() => {
    restorePlace();
    const onError = (error: Error) => {
      if (errorBody(error).code === "unauthenticated") setRefusal(error);
    };
    // A server on this machine is reachable while the browser is offline.
    const networkMode = "always";
    return new QueryClient({
      queryCache: new QueryCache({ onError }),
      mutationCache: new MutationCache({ onError }),
      defaultOptions: {
        queries: {
          networkMode,
          retry: false,
          refetchOnWindowFocus: false,
          structuralSharing: false,
        },
        mutations: { networkMode, gcTime: 0 },
      },
    });
  });
  return (
    <QueryClientProvider client={cache}>
      {refusal ? (
        <SignIn reason={linkError ?? (token ? refusal : null)} />
      ) : (
        <Graphs token={token} />
      )}
    </QueryClientProvider>
  );
}
