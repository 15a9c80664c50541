// Print the start of each event in the calendar on standard input, as seconds since 1970. ical.js expands series.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const { default: ICAL } = await import(createRequire(`${process.env.ICAL_JS}/`).resolve("ical.js"));
const calendar = new ICAL.Component(ICAL.parse(readFileSync(0, "utf-8")));
for (const zone of calendar.getAllSubcomponents("vtimezone")) ICAL.TimezoneService.register(zone);
for (const component of calendar.getAllSubcomponents("vevent")) {
  const starts = new ICAL.Event(component).iterator();
  for (let start = starts.next(); start; start = starts.next()) console.log(start.toUnixTime());
}
