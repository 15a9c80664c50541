// Mouse, pen and touch input for the availability grid.

const LONG_PRESS_MILLISECONDS = 400;
const MOVE_THRESHOLD_PIXELS = 8;
const TOUCH_EDGE_PIXELS = 48; // a touch auto-scrolls this close to an edge, a mouse only beyond it
const MIN_SCROLL_SPEED = 60; // pixels per second
const MAX_SCROLL_SPEED = 250;
const DRAG_HINT = gettext("Tap or drag to mark when you’re free.");
const HOLD_HINT = gettext("Press and hold, then drag to paint.");
const FOCUS_OPTIONS = { preventScroll: true, focusVisible: false }; // a focus ring would look like a selection
const clamp = (min, value, max) => Math.max(min, Math.min(value, max));

/**
 * Translates pointer events on a table into the `painter`'s begin(cell), paint(cell), finish() and cancel().
 *
 * A touch paints immediately if the table is fully visible or leaves room to scroll. Otherwise it scrolls, and only
 * paints after a long press or if `isPaintMode()`. Horizontal swipes belong to the `pager` if it has several pages.
 */
function listenToPointers(table, bar, painter, { pager, isPaintMode, hint, paintButton }) {
  let pointer = null;
  let longPressTimer = null;
  let lastFrameTime = 0;
  let scrollRemainder = 0; // some browsers only scroll by whole pixels
  const hasPages = pager.pages.length > 1;
  pager.isSwipeBlocked = () => Boolean(pointer?.isPainting);

  const fitsViewport = () => table.classList.contains("in-sight");
  function updateLayout() {
    const { top, bottom, height } = table.getBoundingClientRect();
    table.classList.toggle("in-sight", height < innerHeight / 2 || (top >= 0 && bottom <= innerHeight - bar.offsetHeight));
    // While no row is visible, a sticky bar would cover the content above the table.
    bar.classList.toggle("early", table.tBodies[0].getBoundingClientRect().top > innerHeight - 1.5 * bar.offsetHeight);
    paintButton.hidden = height < innerHeight - bar.offsetHeight;
    if (hint && matchMedia("(pointer: coarse)").matches) hint.textContent = fitsViewport() ? DRAG_HINT : HOLD_HINT;
  }
  new ResizeObserver(updateLayout).observe(document.body);
  for (const type of ["resize", "scroll"]) addEventListener(type, updateLayout, { passive: true });

  function startPainting(cell) {
    pointer.isPainting = true;
    painter.begin(cell);
    cell.focus(FOCUS_OPTIONS);
    lastFrameTime = performance.now();
    requestAnimationFrame(followPointer);
  }

  /** Extends the stroke to the pointer, and auto-scrolls at an edge beyond which the table continues. */
  function followPointer(now) {
    if (!pointer?.isPainting) return;
    if (pointer.hasMoved) {
      const { top, bottom, left, right } = table.tBodies[0].getBoundingClientRect();
      const visibleTop = Math.max(top, table.tHead.getBoundingClientRect().bottom);
      const visibleBottom = Math.min(bottom, bar.getBoundingClientRect().top);
      const cellsLeft = left + table.tBodies[0].rows[0].cells[0].offsetWidth;
      const x = clamp(cellsLeft + 1, pointer.x, right - 2);
      const y = clamp(visibleTop + 1, pointer.y, visibleBottom - 2);
      const cell = document.elementFromPoint(x, y)?.closest("[data-painter] td");
      if (cell && cell !== pointer.lastCell && table.contains(cell)) painter.paint(cell);
      pointer.lastCell = cell;

      const edge = pointer.isTouch ? TOUCH_EDGE_PIXELS : 0;
      const above = top < visibleTop ? Math.max(0, visibleTop + edge - pointer.y) : 0;
      const below = bottom > visibleBottom ? Math.max(0, pointer.y - visibleBottom + edge) : 0;
      const overshoot = below - above;
      const speed = Math.sign(overshoot) * Math.min(MIN_SCROLL_SPEED + 3 * Math.abs(overshoot), MAX_SCROLL_SPEED);
      scrollRemainder += (speed * Math.max(0, now - lastFrameTime)) / 1000;
      scrollBy(0, Math.trunc(scrollRemainder));
      scrollRemainder %= 1;
    }
    lastFrameTime = now;
    requestAnimationFrame(followPointer);
  }

  table.addEventListener("pointerdown", ({ isPrimary, button, target, pointerId, pointerType, clientX: x, clientY: y }) => {
    clearTimeout(longPressTimer);
    if (!isPrimary) { // a second finger
      pointer = null;
      painter.cancel();
      return;
    }
    const cell = target.closest("td[tabindex]");
    if (button || !cell) return;
    pointer = { id: pointerId, x, y, cell, start: { x, y }, isTouch: pointerType === "touch" };
    if (!pointer.isTouch || isPaintMode()) startPainting(cell);
    else longPressTimer = setTimeout(() => startPainting(cell), LONG_PRESS_MILLISECONDS);
  });

  document.addEventListener("pointermove", ({ pointerId, clientX: x, clientY: y }) => {
    if (pointerId !== pointer?.id) return;
    Object.assign(pointer, { x, y });
    const dx = Math.abs(x - pointer.start.x);
    const dy = Math.abs(y - pointer.start.y);
    const hadMoved = pointer.hasMoved;
    pointer.hasMoved ||= Math.hypot(dx, dy) > MOVE_THRESHOLD_PIXELS;
    if (!pointer.hasMoved || hadMoved || pointer.isPainting) return;
    // The first movement of a touch decides between painting, paging and scrolling.
    clearTimeout(longPressTimer);
    const shouldPaint = dx > dy ? !hasPages : fitsViewport();
    if (shouldPaint) startPainting(pointer.cell);
  });

  function endPointer({ type, pointerId }) {
    if (pointerId !== pointer?.id) return;
    clearTimeout(longPressTimer);
    const { cell, hasMoved, isPainting } = pointer;
    if (type === "pointercancel") {
      if (isPainting) painter.cancel();
    } else if (isPainting) {
      followPointer(lastFrameTime);
      painter.finish();
    } else if (!hasMoved) { // a tap
      painter.begin(cell);
      cell.focus(FOCUS_OPTIONS);
      painter.finish();
    }
    pointer = null;
  }
  for (const type of ["pointerup", "pointercancel"]) document.addEventListener(type, endPointer);

  table.addEventListener("touchmove", (event) => { if (pointer?.isPainting) event.preventDefault(); }, { passive: false });
  table.addEventListener("contextmenu", (event) => { if (pointer) event.preventDefault(); });
}
