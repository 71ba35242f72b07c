// @ts-check
// What the three players' pages share: the query string, the title and window.report(). See ../README.md.
'use strict';
(() => {
  const query = new URLSearchParams(location.search);
  const video = document.getElementsByTagName('video')[0];
  const t0 = performance.now();
  /** @type {() => object[]} */
  const list = () => [];
  /** @type {() => number | null} */
  const unknown = () => null;
  const state = {
    player: '', version: '', src: query.get('src'), phase: 'loading', startupMs: unknown(), startedAt: unknown(),
    renditions: list(), switches: 0, requested: list(), errors: list(), stalls: list(), seeks: 0,
  };
  const seen = new Set();
  let shown = '';
  let stallFrom = unknown();
  let stallAt = 0;

  const now = () => Math.round(performance.now() - t0);
  /** @param {string} name @param {string} [text] */
  function phase(name, text) {
    if (state.phase === 'error') return;
    state.phase = name;
    document.title = text || name;
  }

  // Notes the size of the video on the screen.
  function size() {
    const s = `${video.videoWidth}x${video.videoHeight}`;
    if (s === '0x0' || s === shown) return;
    if (shown) state.switches++;
    shown = s;
    if (!seen.has(s)) {
      seen.add(s);
      state.renditions.push({ size: s, ms: now(), at: video.currentTime });
    }
  }
  video.addEventListener('resize', size);
  video.addEventListener('playing', () => {
    if (state.startedAt === null) {
      state.startedAt = video.currentTime;
      state.startupMs = now();
    }
    if (stallFrom !== null) {
      state.stalls.push({ at: stallAt, ms: Math.round(performance.now() - stallFrom) });
      stallFrom = null;
    }
    size();
  });
  video.addEventListener('waiting', () => {
    if (state.startedAt === null || video.seeking || video.ended || stallFrom !== null) return;
    stallFrom = performance.now();
    stallAt = video.currentTime;
  });
  const playedSeconds = () => {
    const ranges = video.played;
    let sum = 0;
    for (let i = 0; i < ranges.length; i++) sum += ranges.end(i) - ranges.start(i);
    return sum;
  };
  video.addEventListener('seeking', () => { state.seeks++; });
  video.addEventListener('timeupdate', () => {
    if (state.phase === 'loading' && playedSeconds() >= 2) phase('playing');
  });
  video.addEventListener('ended', () => phase('ended'));
  video.addEventListener('error', () => {
    const e = video.error;
    harness.error(`media ${e && e.code}: ${(e && e.message) || ''}`, true);
  });
  addEventListener('error', (e) => harness.error(`script: ${e.message}`, true));
  addEventListener('unhandledrejection', (e) =>
    harness.error(`promise: ${e.reason?.message || e.reason?.code || e.reason}`, true));

  const harness = {
    query,
    video,
    /** @param {string} name @param {string} version @param {object} instance */
    player(name, version, instance) {
      state.player = name;
      state.version = String(version);
      Object.assign(window, { player: instance });
      phase('loading');
    },
    /**
     * A rendition that the player has chosen, which is on the screen only some seconds later.
     * @param {string} kind @param {string | number} id @param {number} bandwidth @param {number} [height]
     */
    requested(kind, id, bandwidth, height) {
      state.requested.push({ kind, id: String(id), bandwidth, height: height || null, ms: now(), at: video.currentTime });
    },
    /** @param {unknown} message @param {boolean} fatal */
    error(message, fatal) {
      state.errors.push({ message: String(message).slice(0, 500), fatal: !!fatal, ms: now(), at: video.currentTime });
      if (fatal) phase('error', `error: ${String(message).slice(0, 200)}`);
    },
    /** clearkey=KID:KEY[,KID:KEY] in hexadecimal, as a map. */
    clearKeys() {
      /** @type {Record<string, string>} */
      const map = {};
      for (const pair of (query.get('clearkey') || '').split(',').filter(Boolean)) {
        const [kid, key] = pair.replace(/-/g, '').toLowerCase().split(':');
        map[kid] = key;
      }
      return map;
    },
    license: query.get('license'),
    /** header=Name:Value, as often as needed, for requests of licences; token=T is short for a bearer token. */
    licenseHeaders() {
      /** @type {Record<string, string>} */
      const headers = {};
      for (const h of query.getAll('header')) {
        headers[h.slice(0, h.indexOf(':')).trim()] = h.slice(h.indexOf(':') + 1).trim();
      }
      if (query.get('token')) headers.Authorization = `Bearer ${query.get('token')}`;
      return headers;
    },
    /** @param {string} hex */
    base64url(hex) {
      const bytes = (hex.match(/../g) ?? []).map((x) => parseInt(x, 16));
      return btoa(String.fromCharCode(...bytes)).replace(/\+/g, '-').replace(/\//g, '_').replace(/=+$/, '');
    },
  };

  const report = () => {
    const ranges = [];
    for (let i = 0; i < video.buffered.length; i++) ranges.push([video.buffered.start(i), video.buffered.end(i)]);
    const quality = video.getVideoPlaybackQuality();
    const stalls = [...state.stalls];
    if (stallFrom !== null) stalls.push({ at: stallAt, ms: Math.round(performance.now() - stallFrom), open: true });
    return JSON.stringify({
      ...state, stalls, title: document.title, ms: now(), currentTime: video.currentTime,
      playedSeconds: playedSeconds(),
      duration: Number.isFinite(video.duration) ? video.duration : String(video.duration),
      paused: video.paused, ended: video.ended, buffered: ranges,
      frames: { total: quality.totalVideoFrames, dropped: quality.droppedVideoFrames }, encrypted: !!video.mediaKeys,
    });
  };

  Object.assign(window, { harness, report });
  video.muted = query.get('muted') !== '0';
  if (!state.src) harness.error('no src in the query string', true);
})();
