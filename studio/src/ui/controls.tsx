// SPDX-License-Identifier: Apache-2.0
import type { LucideIcon } from "lucide-react";
import {
  type ComponentProps,
  type CSSProperties,
  type ReactNode,
  useEffect,
  useId,
  useRef,
  useState,
} from "react";
import { heading } from "./format";

export function IconButton({
  icon: Icon,
  label,
  ...rest
}: { icon: LucideIcon; label: string } & ComponentProps<"button">) {
  return (
    <button type="button" className="icon" aria-label={label} title={label} {...rest}>
      <Icon />
    </button>
  );
}

interface ChoiceProps<T> {
  label: string;
  value: T;
  options: readonly T[];
  onChange: (value: T) => void;
  nameOf?: (value: T) => string;
}

export function Select<T extends string>({
  label,
  value,
  options,
  onChange,
  nameOf = String,
  icon: Icon,
}: ChoiceProps<T> & { icon?: LucideIcon }) {
  return (
    <span className="select">
      {Icon && <Icon />}
      <select
        aria-label={label}
        title={label}
        value={value}
        onChange={(event) => onChange(event.target.value as T)}
      >
        {[...new Set([...options, value])].map((option) => (
          <option key={option} value={option}>
            {nameOf(option)}
          </option>
        ))}
      </select>
    </span>
  );
}

export function Segments<T extends string>({
  label,
  value,
  options,
  onChange,
  nameOf = String,
}: ChoiceProps<T>) {
  return (
    <div className="segments" role="group" aria-label={label}>
      {options.map((option) => (
        <button
          key={option}
          type="button"
          aria-pressed={option === value}
          onClick={() => onChange(option)}
        >
          {nameOf(option)}
        </button>
      ))}
    </div>
  );
}

export function Badge({ state }: { state: string }) {
  return (
    <span className="badge" data-state={state}>
      {heading(state)}
    </span>
  );
}

export function Dot({ color }: { color: string }) {
  return <i className="dot" style={{ background: color }} />;
}

export function Form({
  onSubmit,
  ...rest
}: Omit<ComponentProps<"form">, "onSubmit"> & { onSubmit: () => void }) {
  return (
    <form
      {...rest}
      onSubmit={(event) => {
        event.preventDefault();
        onSubmit();
      }}
    />
  );
}

interface DialogProps {
  title: string;
  action: string;
  dismissal?: string;
  disabled: boolean;
  onSubmit: () => void;
  onClose: () => void;
  children: ReactNode;
}

export function Dialog({
  title,
  action,
  dismissal = "Close",
  disabled,
  onSubmit,
  onClose,
  children,
}: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog ref={dialog} aria-label={title} onClose={onClose}>
      <Form className="stack" onSubmit={onSubmit}>
        <h1>{title}</h1>
        {children}
        <footer className="row end">
          <button type="button" onClick={() => dialog.current?.close()}>
            {dismissal}
          </button>
          <button className="primary" disabled={disabled}>
            {action}
          </button>
        </footer>
      </Form>
    </dialog>
  );
}

export function PageHeading({
  title,
  hint,
  children,
}: {
  title: string;
  hint: string;
  children?: ReactNode;
}) {
  return (
    <header className="row wrap">
      <div className="grow">
        <h1>{title}</h1>
        <p className="muted">{hint}</p>
      </div>
      {children}
    </header>
  );
}

export function closeMenu() {
  document.querySelector<HTMLElement>(":popover-open")?.hidePopover();
}

/** A button with a panel below it. The children are mounted only while it is open. */
export function Menu({
  icon: Icon,
  label,
  isWide,
  children,
}: {
  icon: LucideIcon;
  label: string;
  isWide?: boolean;
  children: ReactNode;
}) {
  const id = useId();
  const button = useRef<HTMLButtonElement>(null);
  const [place, setPlace] = useState<CSSProperties>();
  const toggle = ({ newState }: { newState: string }) => {
    const { bottom = 0, right = 0 } = button.current?.getBoundingClientRect() ?? {};
    const width = Math.min(isWide ? 520 : 290, innerWidth - 16);
    const maxHeight = Math.min(460, innerHeight - bottom - 16);
    setPlace(
      newState === "open"
        ? { top: bottom + 6, left: Math.max(8, right - width), width, maxHeight }
        : undefined,
    );
  };
  return (
    <>
      <button type="button" className="quiet" ref={button} popoverTarget={id}>
        <Icon />
        {label}
      </button>
      <div id={id} className="menu" popover="auto" style={place} onToggle={toggle}>
        {place && children}
      </div>
    </>
  );
}
