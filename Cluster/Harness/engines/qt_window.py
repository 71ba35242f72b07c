"""Shows a Qt WebEngine page until its input ends, and presses the key on each line: a character, or Qt's name for it.

It needs Debian's Python, which has PyQt.
"""

import os
import sys

from PyQt5.QtCore import QEvent, QSocketNotifier, Qt, QUrl
from PyQt5.QtGui import QKeyEvent
from PyQt5.QtWebEngineWidgets import QWebEngineSettings, QWebEngineView
from PyQt5.QtWidgets import QApplication


def press_keys() -> None:
    names = os.read(0, 4096).decode().splitlines()
    if not names:
        application.quit()
    for name in names:
        key = ord(name.upper()[0]) if len(name) == 1 else getattr(Qt, f"Key_{name}")
        text = name if len(name) == 1 else {"Return": "\r"}.get(name, "")
        for kind in (QEvent.KeyPress, QEvent.KeyRelease):
            application.sendEvent(view.focusProxy(), QKeyEvent(kind, key, Qt.NoModifier, text))


application = QApplication(["marquee-test"])
view = QWebEngineView()
view.settings().setAttribute(QWebEngineSettings.FullScreenSupportEnabled, True)
view.settings().setAttribute(QWebEngineSettings.PlaybackRequiresUserGesture, False)
view.settings().setAttribute(QWebEngineSettings.ShowScrollBars, False)
view.page().fullScreenRequested.connect(lambda request: request.accept())
view.resize(1920, 1080)
view.load(QUrl("about:blank"))
view.show()
notifier = QSocketNotifier(0, QSocketNotifier.Read)
notifier.activated.connect(press_keys)
sys.exit(application.exec())
