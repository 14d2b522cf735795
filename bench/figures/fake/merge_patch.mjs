/** A merge patch, as the exporter sends: only what has changed; lists as a whole. */
export function patch(before, after) {
  const isObject = (value) =>
    typeof value === "object" && value !== null && !Array.isArray(value);
  const changes = {};
  for (const [name, value] of Object.entries(after)) {
    const old = before[name];
    if (isObject(value) && isObject(old)) {
      const part = patch(old, value);
      if (Object.keys(part).length > 0) changes[name] = part;
    } else if (JSON.stringify(value) !== JSON.stringify(old))
      changes[name] = value;
  }
  return changes;
}
