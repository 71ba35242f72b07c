// What the checks of the whole tree let pass, each with its reason. Short on purpose.

/// What the language or its library calls by itself, so that no room has to name it.
let calledByTheLanguage: Set<String> = [
  "asUnownedSerialExecutor", "asUnownedTaskExecutor", "enqueue", "unownedExecutor",  // of executors and actors
  "Tidy",  // `@main`
  "callAsFunction",
  "_rawHashValue",  // of dictionary keys
  "appendLiteral", "appendInterpolation",  // of string interpolation
]

/// Folders that are being rewritten now: their dead arrows, unused declarations and docstrings that say "Of ..." are
/// told once a folder leaves this list.
let unsettledFolders: [String] = []
