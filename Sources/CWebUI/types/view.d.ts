// What views are made of.

type Child = import("../ui/js/dom/h.js").VNode | string | number | false | null | undefined | Child[];

type FieldEvent = Event & { target: HTMLInputElement };

interface Props {
  /** Identifies an element among siblings that come and go. */
  key?: string | number;
  class?: string | (string | false | undefined)[];
  style?: Record<string, string | number | undefined>;
  onclick?: (event: MouseEvent) => unknown;
  oninput?: (event: FieldEvent) => unknown;
  onchange?: (event: FieldEvent) => unknown;
  onsubmit?: (event: SubmitEvent) => unknown;
  onkeydown?: (event: KeyboardEvent) => unknown;
  onpaste?: (event: ClipboardEvent) => unknown;
  onwheel?: (event: WheelEvent) => unknown;
  onpointerdown?: (event: PointerEvent) => unknown;
  onpointermove?: (event: PointerEvent) => unknown;
  onpointerup?: (event: PointerEvent) => unknown;
  onpointerleave?: (event: PointerEvent) => unknown;
  [attribute: string]: unknown;
}

/** Actions by `KeyboardEvent.key`. */
type Shortcuts = Record<string, (event: KeyboardEvent) => unknown>;

interface Page {
  title: string;
  view(): Child;
  shortcuts?: Shortcuts;
}

type MenuItem = { label: Child; action: () => unknown } | false;
