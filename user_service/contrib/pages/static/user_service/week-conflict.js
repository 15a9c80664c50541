"use strict";

// The page that compares two weeks. The draft of My week stays until one of them is chosen, and that has worked.

const deleteDraft = () => writeStorage(DRAFT_KEY, null);
document.getElementById("keep").addEventListener("sent", deleteDraft);
document.getElementById("discard").addEventListener("submit", deleteDraft);
