// SPDX-License-Identifier: Apache-2.0
// The navigation, the graph and branch pickers, and the current page.
import { useQueryClient } from "@tanstack/react-query";
import {
  Database,
  FileInput,
  GitBranch,
  GitPullRequest,
  History,
  Inbox,
  Layers,
  LogOut,
  Moon,
  Plus,
  RefreshCw,
  Search,
  Shapes,
  SquareTerminal,
  Sun,
} from "lucide-react";
import { type ComponentType, useState } from "react";
import { useAccess, useApi, useBranches, useSchema, useWrite } from "./api/context";
import type { Schema } from "./api/schema";
import { HistoryPage } from "./pages/history";
import { useRevision } from "./api/log";
import { Past } from "./pages/past";
import { ProjectionsPage } from "./pages/projections";
import { QueryPage } from "./pages/query";
import { ReviewPage } from "./pages/review";
import { SchemaPage } from "./pages/schema";
import { SearchPage } from "./pages/search";
import { SourcesPage } from "./pages/sources";
import { WorkPage } from "./pages/work";
import { titleOf } from "./ui/commit_title";
import { Dialog, IconButton, Select } from "./ui/controls";
import { linkTo, navigate, useLocation } from "./ui/location";
import { ErrorBoundary, Failure, Loaded } from "./ui/states";
import { toggleTheme, useTheme } from "./ui/theme";

function Present({ page: Page }: { page: ComponentType<{ schema: Schema }> }) {
  return <Loaded read={useSchema()}>{(schema) => <Page schema={schema} />}</Loaded>;
}

/** Shows a page that reads rows, as of the chosen commit if there is one. */
function WithSchema({ page: Page }: { page: ComponentType<{ schema: Schema }> }) {
  const at = useLocation().get("at");
  return at ? <Past at={at}>{(schema) => <Page schema={schema} />}</Past> : <Present page={Page} />;
}

const PAGES = [
  { name: "query", title: "Query", icon: SquareTerminal, view: <WithSchema page={QueryPage} /> },
  { name: "search", title: "Search", icon: Search, view: <WithSchema page={SearchPage} /> },
  { name: "schema", title: "Schema", icon: Shapes, view: <WithSchema page={SchemaPage} /> },
  { name: "history", title: "History", icon: History, view: <HistoryPage /> },
  { name: "review", title: "Review", icon: GitPullRequest, view: <ReviewPage /> },
  { name: "sources", title: "Sources", icon: FileInput, view: <SourcesPage /> },
  { name: "work", title: "Work queues", icon: Inbox, view: <WorkPage /> },
  { name: "projections", title: "Projections", icon: Layers, view: <ProjectionsPage /> },
] as const;

const WRITING_ACTIONS = ["change", "branch_merge", "branch_review"];

function Start({ at }: { at: string }) {
  const commit = useRevision(at).data;
  return (
    <>
      the earlier commit <strong>{commit ? titleOf(commit) : at}</strong>
    </>
  );
}

function NewBranch({ onClose }: { onClose: () => void }) {
  const { branch } = useApi();
  const at = useLocation().get("at");
  const [name, setName] = useState("");
  const create = useWrite((api, input: string, key) =>
    api.post("branches", { name: input, from: at ?? branch }, { key }),
  );
  const onSuccess = (_: unknown, created: string) => {
    navigate({ branch: created });
    onClose();
  };
  return (
    <Dialog
      title="New branch"
      action="Create branch"
      disabled={create.isPending}
      onSubmit={() => create.mutate(name.trim(), { onSuccess })}
      onClose={onClose}
    >
      <p className="muted">
        The branch starts from {at ? <Start at={at} /> : branch}. No data is copied.
      </p>
      <input
        aria-label="Branch name"
        placeholder="Name"
        required
        value={name}
        onChange={(event) => setName(event.target.value)}
      />
      <Failure error={create.error} />
    </Dialog>
  );
}

interface Props {
  graphs: string[];
  onSignOut?: () => void;
}

function TopBar({ graphs, onSignOut }: Props) {
  const { graph, branch } = useApi();
  const cache = useQueryClient();
  const branches = useBranches().data ?? ["main"];
  const access = useAccess().data;
  const [isBranching, setBranching] = useState(false);
  return (
    <header className="top row wrap">
      <Select
        icon={Database}
        label="Graph"
        options={graphs}
        value={graph}
        onChange={(name) => navigate({ graph: name, branch: "main" })}
      />
      <Select
        icon={GitBranch}
        label="Branch"
        options={branches}
        value={branch}
        onChange={(name) => navigate({ branch: name })}
      />
      <button className="quiet" onClick={() => setBranching(true)}>
        <Plus />
        New branch
      </button>
      <span className="grow" />
      {access && !access.actions.some((one) => WRITING_ACTIONS.includes(one)) && (
        <span className="badge">Read-only</span>
      )}
      <span className="muted">{access?.actor_id}</span>
      <IconButton icon={RefreshCw} label="Refresh" onClick={() => cache.invalidateQueries()} />
      <IconButton
        icon={useTheme() === "dark" ? Sun : Moon}
        label="Switch theme"
        onClick={toggleTheme}
      />
      {onSignOut && <IconButton icon={LogOut} label="Sign out" onClick={onSignOut} />}
      {isBranching && <NewBranch onClose={() => setBranching(false)} />}
    </header>
  );
}

export function Shell(props: Props) {
  const { graph, branch } = useApi();
  const wanted = useLocation().get("page");
  const current = PAGES.find((page) => page.name === wanted) ?? PAGES[0];
  // Once it has been shown, the query page stays mounted, which keeps its result.
  const place = JSON.stringify([graph, branch]);
  const [queried, setQueried] = useState<string>();
  if (current === PAGES[0] && queried !== place) setQueried(place);
  return (
    <div className="shell">
      <title>{`${current.title} · ${graph} · Braid Studio`}</title>
      <nav>
        <div className="brand">
          <img src="studio/icon.svg" alt="" />
          <span>Braid Studio</span>
        </div>
        {PAGES.map(({ name, title, icon: Icon }) => (
          <a
            key={name}
            href={linkTo({ page: name })}
            title={title}
            aria-current={name === current.name && "page"}
          >
            <Icon />
            <span>{title}</span>
          </a>
        ))}
        <a className="licences small" href="studio/licenses.txt" target="_blank">
          Third-party licences
        </a>
      </nav>
      <TopBar {...props} />
      {[...new Set([queried === place ? PAGES[0] : current, current])].map((page) => (
        <main key={JSON.stringify([graph, branch, page.name])} hidden={page !== current}>
          <ErrorBoundary>{page.view}</ErrorBoundary>
        </main>
      ))}
    </div>
  );
}
