// @ts-check
// Hides the storefront from a member until the app has started. It runs before the first paint.
try {
  if (localStorage.getItem("last viewer")) document.documentElement.classList.add("returning")
} catch (_) { /* Without storage, the page is shown. */ }
