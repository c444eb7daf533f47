// SPDX-License-Identifier: Apache-2.0
// What a view shows while it is empty, loading, denied or broken.
import type { UseQueryResult } from "@tanstack/react-query";
import { CircleAlert, LoaderCircle, Lock, type LucideIcon, TriangleAlert } from "lucide-react";
import { Component, type ReactNode } from "react";
import { errorBody } from "../api/client";
import { counted, sentence, wholeSentence } from "./format";

export function Empty({
  icon: Icon,
  title,
  children,
}: {
  icon: LucideIcon;
  title: string;
  children?: ReactNode;
}) {
  return (
    <div className="empty">
      <Icon />
      <h2>{title}</h2>
      {children}
    </div>
  );
}

export function Loading() {
  return (
    <div className="empty loading" role="status" aria-label="Loading">
      <LoaderCircle />
    </div>
  );
}

export function Failure({
  error,
  showsPosition,
}: {
  error: Error | null;
  showsPosition?: boolean;
}) {
  if (!error) return null;
  const { code, details, span } = errorBody(error);
  const commits =
    Number(details?.statements_committed ?? 0) + Number(details?.transactions_committed ?? 0);
  return (
    <div className="notice failure" role="alert">
      {code === "denied" ? <Lock /> : <CircleAlert />}
      <div>
        <strong>{sentence(error.message)}</strong>
        {showsPosition && span && (
          <p>
            Line {span.line}, column {span.column}
          </p>
        )}
        {commits > 0 && <p>The graph keeps {counted(commits, "commit")} from before this error.</p>}
        {details?.remedy && <p>{wholeSentence(details.remedy)}</p>}
      </div>
    </div>
  );
}

/** The probable mistakes that the server has found in a statement. */
export function Warnings({ warnings = [] }: { warnings?: string[] }) {
  if (warnings.length === 0) return null;
  return (
    <div className="notice warning strip warnings" role="note" aria-label="Warnings">
      <TriangleAlert />
      <div>
        {warnings.map((warning, index) => (
          <p key={index}>{sentence(warning)}</p>
        ))}
      </div>
    </div>
  );
}

export function Loaded<T>({
  read,
  children,
}: {
  read: Pick<UseQueryResult<T>, "data" | "error">;
  children: (data: T) => ReactNode;
}) {
  if (read.error && errorBody(read.error).code === "denied") {
    return (
      <Empty icon={Lock} title="You do not have access">
        <p>{wholeSentence(read.error.message)}</p>
      </Empty>
    );
  }
  // A failed reload keeps the view, which may hold unsaved input.
  return (
    <>
      <Failure error={read.error} />
      {read.data !== undefined ? children(read.data) : !read.error && <Loading />}
    </>
  );
}

export class ErrorBoundary extends Component<{ children: ReactNode }, { error: Error | null }> {
  override state = { error: null };

  static getDerivedStateFromError(error: Error) {
    return { error };
  }

  override render() {
    return this.state.error ? <Failure error={this.state.error} /> : this.props.children;
  }
}
