// Builds HTML and SVG elements. Texts are set as text, never as markup.
// Results name a size by its override, `nodes=3`, which only a command should show.
const withDesignNames = (text) => text.replace(/[\w.]+=\d+(\+witness)?/g, (name) => lookupOrKey(summary().names, name));
const make = (tag, attributes = {}, ...children) => {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name === "on") for (const [event, listener] of Object.entries(value)) element.addEventListener(event, listener);
    else if (value !== null && value !== undefined && value !== false) element.setAttribute(name, value);
  }
  element.append(...children.flat(Infinity).filter((child) => child !== null && child !== undefined).map((child) => (child instanceof Node ? child : tag === "pre" ? String(child) : withDesignNames(String(child)))));
  return element;
};
const section = (id, ...children) => make("section", { "aria-labelledby": "h-" + id }, make("h2", { id: "h-" + id }, word(id)), ...children);

// An SVG document that the program drew. As an image, it can run nothing.
const svgImage = (image) => {
  const drawn = new DOMParser().parseFromString(image, "image/svg+xml").documentElement;
  const [width, height, alt] = ["width", "height", "aria-label"].map((name) => drawn.getAttribute(name));
  return make("img", { src: `data:image/svg+xml;charset=utf-8,${encodeURIComponent(image)}`, width, height, alt, style: `--width:${width};aspect-ratio:${width}/${height}` });
};

const SVG = "http://www.w3.org/2000/svg";
const svg = (tag, attributes, ...children) => {
  const element = document.createElementNS(SVG, tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children.flat(Infinity));
  return element;
};
