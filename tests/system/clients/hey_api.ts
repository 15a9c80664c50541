// The core flow with clients made by @hey-api/openapi-ts.

import { common } from "./availability";
import { client as availability } from "./availability/client.gen";
import { suggest } from "./suggestion";
import { client as suggestions } from "./suggestion/client.gen";
import {
  agreeOnSlot,
  book,
  cancelBooking,
  createEvent,
  createUser,
  deleteUser,
  readUser,
  replaceAvailability,
  replaceCalendar,
  saveAnswer,
  updateEvent,
  updateUser,
} from "./user";
import { client as users } from "./user/client.gen";

[users, availability, suggestions].forEach((client, index) => client.setConfig({ baseUrl: process.argv[2 + index] }));

const attendees = ["ann@hey.example", "bob@hey.example"];
const grid = Array.from({ length: 7 }, (_, day) =>
  Array.from({ length: 24 }, (_, hour) => Number(day === 0 && [9, 10].includes(hour))),
);
for (const email of attendees) {
  await createUser({ body: { email, name: "Someone", timezone: "Europe/Berlin" } });
  await replaceAvailability({ path: { email }, body: { grid } });
}
const query = { attendees, start: "2030-01-07", timezone: "Europe/Berlin" };
const shared = await common({ query });
console.log(shared.data?.common?.[0].end);
const suggested = await suggest({ query });
console.log(suggested.data?.suggestions[0].start);
const drawn = await suggest({ query: { ...query, prefer: "random", seed: Number.MAX_SAFE_INTEGER } });
console.log(drawn.data?.seed);

const event = await createEvent({
  body: { title: "Lunch", timezone: "Europe/Berlin", dates: ["2030-01-08"], start: "11:00", end: "15:00" },
  throwOnError: true,
});
await saveAnswer({
  path: { event_id: event.data.id, name: "Ben" },
  body: { intervals: [{ date: "2030-01-08", start: "12:00", end: "14:00" }] },
});
const result = await common({ query: { event: event.data.id } });
console.log(result.data?.attendees[0], result.data?.common?.[0].start);

const organizer = { path: { event_id: event.data.id }, auth: event.data.key };
const scheduled = await agreeOnSlot({
  ...organizer,
  body: { start: "2030-01-08T12:00:00+01:00", end: "2030-01-08T14:00:00+01:00", if_free: true },
});
const dinner = await updateEvent({ ...organizer, body: { ...scheduled.data, title: "Dinner" } });
console.log(scheduled.data?.state, dinner.data?.title);

const ann = { path: { email: attendees[0] } };
const user = await readUser(ann);
console.log((await updateUser({ ...ann, body: { ...user.data, name: "Anna" } })).data?.name);
const work = { path: { email: attendees[0], name: "work" } };
const calendar = await replaceCalendar({ ...work, body: { kind: "busy", intervals: [] }, throwOnError: true });
console.log((await replaceCalendar({ ...work, body: { ...calendar.data, tentative: "free" } })).data?.tentative);
const sync = (await common({ query })).data?.calendars;
console.log(Array.isArray(sync?.stale) && sync.stale.length, String(sync?.not_connected));

const interview = { path: { booking_id: "hey" } };
const booked = await book({
  ...interview,
  body: { title: "Interview", attendees, start: "2030-01-07T08:00:00Z", end: "2030-01-07T09:00:00Z" },
});
console.log(booked.data?.title);
console.log((await cancelBooking(interview)).response?.status);
await deleteUser(ann);

const refused = await common({ query });
console.log(refused.error?.type, refused.error?.unknown_attendees?.[0]);
