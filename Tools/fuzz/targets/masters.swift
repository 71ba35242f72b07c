// What Marquee itself reads of a studio's master. The first byte chooses Dolby Vision RPUs or an IMF package.

import Dispatch
import Media
import World

/// The asset map, a zero byte, and the composition playlist.
private struct Package: SharedFiles, Sendable {
  let documents: [ArraySlice<UInt8>]

  func inspect(_ path: String) throws(SharedFileFailure) -> SharedFile {
    require(path.hasPrefix("/p/") && !path.split(separator: "/").contains(".."), "a path leaves the package")
    if path.hasSuffix(".gone") { throw SharedFileFailure("is missing") }
    return SharedFile(path: path.hasSuffix(".link") ? "/elsewhere" : path, sizeBytes: 1, version: "1")
  }

  func read(_ path: String, maxBytes: Int) -> [UInt8] {
    Array((path.hasSuffix("ASSETMAP.xml") ? documents.first : documents.last) ?? [])
  }
}

private func readPackage(_ bytes: ArraySlice<UInt8>, byPlaylist: Bool) {
  let done = DispatchSemaphore(value: 0)
  let files = Package(documents: bytes.split(separator: 0))
  let given = SharedFile(path: byPlaylist ? "/p/CPL.xml" : "/p", sizeBytes: 1, version: byPlaylist ? "1" : nil)
  Task {
    _ = try? await IMFPackage(at: given, on: files).sourceInfo { path, _ in
      require(path.hasPrefix("/p/"), "a track file is outside the package")
      return #"{"streams":[{"codec_type":"video","codec_name":"jpeg2000","width":64,"height":36},"#
        + #"{"codec_type":"audio","codec_name":"pcm_s24le","channels":2,"sample_rate":48000}]}"#
    }
    done.signal()
  }
  done.wait()
}

func fuzz(_ bytes: [UInt8]) {
  guard let kind = bytes.first else { return }
  guard kind == 0 else { return readPackage(bytes.dropFirst(), byPlaylist: kind == 1) }
  guard let frames = try? DolbyVisionFrames(Array(bytes.dropFirst()), keeping: 0..<1) else { return }
  let stream = frames.stream(of: 0..<1, from: PixelSize(3840, 2160), to: PixelSize(1280, 720))
  require((try? DolbyVisionFrames(stream, keeping: 0..<1)) != nil, "the RPU cannot be read back")
}
