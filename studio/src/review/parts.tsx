// SPDX-License-Identifier: Apache-2.0
// Small parts that the review pages share.
import {
  CircleAlert,
  CircleCheck,
  CircleDashed,
  CircleX,
  EyeOff,
  GitBranch,
  GitMerge,
  GitPullRequest,
  GitPullRequestClosed,
  Link,
  LoaderCircle,
} from "lucide-react";
import { type ReactNode, useState } from "react";
import { useApi } from "../api/context";
import { Menu } from "../ui/controls";
import { linkTo, reviewAddress, useLocation } from "../ui/location";
import { paletteColor } from "../ui/theme";
import type { Pin } from "./hooks";

export const STATE_ICONS = { open: GitPullRequest, merged: GitMerge, closed: GitPullRequestClosed };
const TONE_ICONS = {
  good: CircleCheck,
  bad: CircleX,
  warn: CircleAlert,
  idle: CircleDashed,
  busy: LoaderCircle,
  merged: GitMerge,
};
export type Tone = keyof typeof TONE_ICONS;

export function Mark({ tone }: { tone: Tone }) {
  const Icon = TONE_ICONS[tone];
  return <Icon data-tone={tone} />;
}

export function Status({ tone, children }: { tone: Tone; children: ReactNode }) {
  return (
    <header className="merge-status row" role="status" data-tone={tone}>
      <Mark tone={tone} />
      <h2>{children}</h2>
    </header>
  );
}

export function Avatar({ actor }: { actor: string }) {
  const letters = [...actor];
  const hash = letters.reduce((sum, letter) => sum + letter.charCodeAt(0), 0);
  return (
    <span className="avatar" style={{ color: paletteColor(hash) }} aria-hidden>
      <span>{letters[0]}</span>
    </span>
  );
}

export function BranchName({ name }: { name: string }) {
  return (
    <span className="branch-name" title={name}>
      <GitBranch />
      <span className="clip">{name}</span>
    </span>
  );
}

/** The start of an id is a time, which neighbouring commits share. */
export function CommitId({ id }: { id: string | null }) {
  return <kbd title={id ?? undefined}>{id ? `…${id.slice(-8)}` : "none"}</kbd>;
}

function Address() {
  const address = reviewAddress(useApi().graph);
  const [label, setLabel] = useState("Copy");
  const copy = () =>
    navigator.clipboard.writeText(address).then(
      () => setLabel("Copied"),
      () => setLabel("Not copied"),
    );
  return (
    <>
      <div className="row">
        <input
          className="grow mono"
          aria-label="Link"
          readOnly
          autoFocus
          value={address}
          onFocus={(event) => event.target.select()}
        />
        {isSecureContext && <button onClick={copy}>{label}</button>}
      </div>
      <p className="muted small">The link holds no token and grants no access.</p>
    </>
  );
}

export function Share() {
  return (
    <Menu icon={Link} label="Share" isWide>
      <Address />
    </Menu>
  );
}

export function Moved({ pin: { shown, latest, hasMoved, advance } }: { pin: Pin }) {
  if (!hasMoved || !latest.commit) return null;
  return (
    <div className="notice warning moved" role="alert">
      <CircleAlert />
      <div className="grow">
        <strong>
          {latest.commit === shown.commit
            ? "The merge base has moved"
            : "The source has new commits"}
        </strong>
        <p>
          This page still shows what you were reading, at commit <CommitId id={shown.commit} />.
        </p>
      </div>
      <button onClick={advance}>Show the latest changes</button>
    </div>
  );
}

export function Restricted() {
  return (
    <div className="notice warning">
      <EyeOff />
      <div>
        <strong>Row rules apply to you</strong>
        <p>
          The totals and changes cover only the rows that you may see. You cannot run checks,
          approve or merge.
        </p>
      </div>
    </div>
  );
}

export interface Tab {
  name: string;
  count?: number;
  isAlarming?: boolean;
  /** It stays mounted, which keeps the drafts of comments. */
  isKept?: boolean;
  content: ReactNode;
}

export function Tabs({ tabs }: { tabs: Tab[] }) {
  const view = useLocation().get("view");
  const current = tabs.find((tab) => tab.name.toLowerCase() === view) ?? tabs[0];
  return (
    <>
      <div className="tabs" role="navigation" aria-label="Views">
        {tabs.map(({ name, count, isAlarming }) => (
          <a
            key={name}
            href={linkTo({ view: name.toLowerCase() })}
            aria-current={name === current?.name}
          >
            {name}
            {count !== undefined && (
              <span className="badge" data-state={isAlarming && "failed"}>
                {count.toLocaleString("en")}
              </span>
            )}
          </a>
        ))}
      </div>
      {tabs
        .filter((tab) => tab === current || tab.isKept)
        .map((tab) => (
          <div key={tab.name} className="stack view" hidden={tab !== current}>
            {tab.content}
          </div>
        ))}
    </>
  );
}
