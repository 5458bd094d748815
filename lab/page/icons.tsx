// SVG icons, because not every font has these symbols.

const PATHS = {
  power: "M12 3v9M7 6.5a8 8 0 1 0 10 0",
  play: "M7 4l13 8-13 8z",
  pause: "M8 4v16M16 4v16",
  back: "M19 5l-11 7 11 7zM5 5v14",
  next: "M5 5l11 7-11 7zM19 5v14",
  undo: "M9 5L4 10l5 5M4 10h10a5 5 0 0 1 0 10h-3",
  users:
    "M8 11a3.5 3.5 0 1 0 0-7 3.5 3.5 0 0 0 0 7zM2 20c0-4 3-6 6-6s6 2 6 6M16 11a3 3 0 1 0 0-6M17 14c3 .4 5 2.5 5 6",
  wait: "M6 3h12M6 21h12M7 3c0 5 5 6 5 9s-5 4-5 9M17 3c0 5-5 6-5 9s5 4 5 9",
  bolt: "M13 2L5 14h6l-1 8 8-12h-6z",
  switch: "M3 8h14l-4-4M21 16H7l4 4",
  site: "M4 21V5l8-3 8 3v16zM9 9h.01M15 9h.01M9 14h.01M15 14h.01M10 21v-4h4v4",
  theme: "M12 3a9 9 0 1 0 0 18zM12 3a9 9 0 0 1 0 18",
};

export function Icon({ name }: { name: keyof typeof PATHS }) {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}
