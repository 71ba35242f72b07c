"""Shows an empty Qt WebEngine page until SIGTERM. It needs Debian's Python, which has PyQt."""

import signal
import sys

from PyQt5.QtCore import QTimer, QUrl
from PyQt5.QtWebEngineWidgets import QWebEngineSettings, QWebEngineView
from PyQt5.QtWidgets import QApplication

application = QApplication(["marquee-test"])
view = QWebEngineView()
view.settings().setAttribute(QWebEngineSettings.FullScreenSupportEnabled, True)
view.settings().setAttribute(QWebEngineSettings.PlaybackRequiresUserGesture, False)
view.settings().setAttribute(QWebEngineSettings.ShowScrollBars, False)
view.page().fullScreenRequested.connect(lambda request: request.accept())
view.resize(1920, 1080)
view.load(QUrl("about:blank"))
view.show()
signal.signal(signal.SIGTERM, lambda *_: application.quit())
# Python handles a signal only while it runs.
timer = QTimer()
timer.timeout.connect(lambda: None)
timer.start(200)
sys.exit(application.exec())
