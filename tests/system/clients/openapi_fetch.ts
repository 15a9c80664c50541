// The core flow with types made by openapi-typescript, and openapi-fetch.

import createClient from "openapi-fetch";

import type { paths as AvailabilityPaths } from "./availability";
import type { paths as SuggestionPaths } from "./suggestion";
import type { paths as UserPaths } from "./user";

const [userUrl, availabilityUrl, suggestionUrl] = process.argv.slice(2);
const users = createClient<UserPaths>({ baseUrl: userUrl });
const availability = createClient<AvailabilityPaths>({ baseUrl: availabilityUrl });
const suggestions = createClient<SuggestionPaths>({ baseUrl: suggestionUrl });

const attendees = ["ann@fetch.example", "bob@fetch.example"];
const grid = Array.from({ length: 7 }, (_, day) =>
  Array.from({ length: 24 }, (_, hour) => Number(day === 0 && [9, 10].includes(hour))),
);
for (const email of attendees) {
  await users.POST("/users", { body: { email, name: "Someone", timezone: "Europe/Berlin" } });
  await users.PUT("/users/{email}/availability", { params: { path: { email } }, body: { grid } });
}
const query = { attendees, start: "2030-01-07", timezone: "Europe/Berlin" };
const shared = await availability.GET("/availability/common", { params: { query } });
console.log(shared.data?.common?.[0].end);
const suggested = await suggestions.GET("/suggestions", { params: { query } });
console.log(suggested.data?.suggestions[0].start);
const drawn = await suggestions.GET("/suggestions", {
  params: { query: { ...query, prefer: "random", seed: Number.MAX_SAFE_INTEGER } },
});
console.log(drawn.data?.seed);

const event = await users.POST("/events", {
  body: { title: "Lunch", timezone: "Europe/Berlin", dates: ["2030-01-08"], start: "11:00", end: "15:00" },
});
if (event.error) throw new Error(event.error.detail);
await users.PUT("/events/{event_id}/people/{name}", {
  params: { path: { event_id: event.data.id, name: "Ben" } },
  body: { intervals: [{ date: "2030-01-08", start: "12:00", end: "14:00" }] },
});
const result = await availability.GET("/availability/common", { params: { query: { event: event.data.id } } });
console.log(result.data?.attendees[0], result.data?.common?.[0].start);

const organizer = {
  params: { path: { event_id: event.data.id } },
  headers: { Authorization: `Bearer ${event.data.key}` },
};
const scheduled = await users.PUT("/events/{event_id}/slot", {
  ...organizer,
  body: { start: "2030-01-08T12:00:00+01:00", end: "2030-01-08T14:00:00+01:00", if_free: true },
});
const dinner = await users.PATCH("/events/{event_id}", { ...organizer, body: { ...scheduled.data, title: "Dinner" } });
console.log(scheduled.data?.state, dinner.data?.title);

const ann = { params: { path: { email: attendees[0] } } };
const user = await users.GET("/users/{email}", ann);
console.log((await users.PATCH("/users/{email}", { ...ann, body: { ...user.data, name: "Anna" } })).data?.name);
const work = { params: { path: { email: attendees[0], name: "work" } } };
const calendar = await users.PUT("/users/{email}/calendars/{name}", { ...work, body: { kind: "busy", intervals: [] } });
if (calendar.error) throw new Error(calendar.error.detail);
const edited = await users.PUT("/users/{email}/calendars/{name}", {
  ...work,
  body: { ...calendar.data, tentative: "free" },
});
console.log(edited.data?.tentative);
const sync = (await availability.GET("/availability/common", { params: { query } })).data?.calendars;
console.log(Array.isArray(sync?.stale) && sync.stale.length, String(sync?.not_connected));

const interview = { params: { path: { booking_id: "fetch" } } };
const booked = await users.PUT("/bookings/{booking_id}", {
  ...interview,
  body: { title: "Interview", attendees, start: "2030-01-07T08:00:00Z", end: "2030-01-07T09:00:00Z" },
});
console.log(booked.data?.title);
console.log((await users.DELETE("/bookings/{booking_id}", interview)).response.status);
await users.DELETE("/users/{email}", ann);

const refused = await availability.GET("/availability/common", { params: { query } });
console.log(refused.error?.type, refused.error?.unknown_attendees?.[0]);
