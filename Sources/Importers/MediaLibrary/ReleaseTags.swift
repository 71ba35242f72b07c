// The technical tags that follow a title in a file name, as in `Title.PROPER.1080p.WEB-DL.x264-GROUP`.

extension NameTokens {
  /// Never part of a title. Those of two words, such as `WEB-DL` and `H.264`, are listed without the separator.
  private static let tags = wordSet(
    """
    240p 360p 480p 480i 540p 576p 576i 720p 720i 1080p 1080i 1440p 2160p 4320p 4k uhd ultrahd hdr hdr10 hdc 10bit
    bluray bdrip brrip bdremux remux hddvd hdrip webdl webrip hdtv hdtvrip sdtv pdtv dsrip tvrip vhsrip dvdrip dvdscr
    dvdscreener dvd5 dvd9 svcd hdcam telesync ntsc x264 x265 h264 h265 hevc av1 xvid divx ac3 eac3 aac aac2 aac5 dts
    dd5 ddp2 ddp5 truehd hsbs htab fsbs ftab
    """)
  /// Tags if only other tags follow them.
  private static let trailingTags = wordSet("multi repack rerip unrated remastered dubbed subbed amzn dsnp hmax atvp")
  /// Ordinary words too, so they are tags only in capitals and before another tag.
  private static let capitalTags = wordSet(
    """
    proper real internal limited extended uncut complete retail custom imax dc se ws fs web dl nf hulu dvd bd pal cam ts
    tc 3d sbs tab mvc dv subs dual german french truefrench vostfr dutch swedish italian spanish
    """)

  /// The index at which the tags start, or `count`.
  /// - Parameter first: the tokens before this index belong to the title in any case.
  func tagsStart(from first: Int) -> Int {
    var start = indices.dropFirst(first).first(where: isTag) ?? count
    let hasTag = start < count
    while let previous = indices.prefix(start).last(where: { !isAttached($0) }), previous >= first {
      guard Self.trailingTags.contains(word(previous)) || (hasTag && isCapitalTag(previous)) else { break }
      start = previous
    }
    return start
  }

  private func isTag(_ at: Int) -> Bool {
    guard !isAttached(at) else { return false }
    let word = word(at)
    if Self.tags.contains(word) { return true }
    return ["web", "blu", "h"].contains(word) && Self.tags.contains(word + self.word(at + 1))
  }

  /// Release groups write a small i among capitals: `iNTERNAL`.
  private func isCapitalTag(_ at: Int) -> Bool {
    Self.capitalTags.contains(word(at)) && !spelling(at).contains { $0.isLowercase && $0 != "i" }
      && prefix(before: at).contains(where: \.isLowercase)
  }
}
