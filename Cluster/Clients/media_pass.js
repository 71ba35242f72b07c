// Keeps what a page plays going: renews the stream as the player fetches, and puts the pass that this brings into the
// addresses of media. After a pause, however long, the first fetch renews before all else. While no node answers, the
// last pass stays in use: it may still be valid, and an edge cache honours it through an outage.
//
//   const address = marquee.addresses({ api: 'https://…', token, stream: manifest.playback_session_id })
//   marquee.hook.hlsjs(player, address)    // or shaka, dashjs
const marquee = {
  /// Gives an address its newest pass. A player fetches more often than `every` milliseconds, or it has enough.
  addresses({ api, token, stream, every = 20000 }) {
    let pass, renewal, renewedAt = -Infinity, isFailing = false
    const renew = async () => {
      const options = { method: 'PUT', headers: { Authorization: `Bearer ${token}` }, signal: AbortSignal.timeout(3000) }
      const answer = await fetch(`${api}/api/v1/streams/${stream}`, options).catch(() => null)
      const document = await answer?.json().catch(() => null)
      isFailing = !document || answer.status >= 500 || answer.status === 429
      if (isFailing) renewedAt = Math.min(renewedAt, Date.now() - every + 2000)
      // Such as 409: another device has its place.
      else if (!answer.ok) throw new Error(document.title)
      else pass = document.media_pass
    }
    return async (url) => {
      if (Date.now() - renewedAt > every) {
        renewedAt = Date.now()
        renewal = renew()
        renewal.catch(() => { renewedAt = -Infinity })
      }
      // During an outage no fetch waits for the next attempt.
      if (!isFailing) await renewal
      if (!pass) return url
      return url.replace(/(\/media\/)[^/]+/, `$1${pass}`)
    }
  },

  hook: {
    hlsjs(player, address) {
      player.config.xhrSetup = async (xhr, url) => xhr.open('GET', await address(url), true)
    },
    shaka(player, address) {
      player.getNetworkingEngine().registerRequestFilter(async (_, request) => {
        request.uris = await Promise.all(request.uris.map(address))
      })
    },
    dashjs(player, address) {
      player.addRequestInterceptor(async (request) => ({ ...request, url: await address(request.url) }))
    },
  },
}
