"use strict";

// After Back, a browser may load the booking form again, with a new key. Only the earlier key corrects the meeting that
// was booked with it, instead of booking a second one.

const keyField = document.querySelector("[name=key]");
const isBack = performance.getEntriesByType("navigation")[0]?.type === "back_forward";
if (isBack && history.state?.key) keyField.value = history.state.key;
history.replaceState({ key: keyField.value }, "");
