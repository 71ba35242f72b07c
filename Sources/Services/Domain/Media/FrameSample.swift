// The frames of a shot that VMAF scores: the key frame, and others at an even distance. VMAF's motion feature compares
// a reference frame with its neighbours and takes the smaller difference, so each is passed on with its successor.

struct FrameSample {
  private let frames: Int
  /// Odd, because an even step would meet the same kind of frame each time. 1 for all frames.
  private let step: Int

  /// - Parameter preset: at a fast one, scoring a dozen frames would cost more than encoding the shot.
  init(frames: Int, preset: Recipe.Preset) {
    let least = preset == .veryfast || preset == .faster ? 6 : 12
    self.frames = frames
    step = [13, 11, 9, 7, 5, 3].first { frames >= $0 * least } ?? 1
  }

  /// The first one after the key frame and its successor.
  private var first: Int { max(2, step / 2) }
  /// The shot's last frame has no successor, and is left out.
  var count: Int { step == 1 ? frames : 2 + (frames - 2 - first) / step }

  /// libvmaf scores one in so many of the frames that it is given.
  var stride: Int { step == 1 ? 1 : 2 }

  /// - Parameter fitting: the filters that scale a frame to the screen. They see only the selected frames.
  func encodeFilters(fitting: String) -> String {
    let repeated = ",fps=1,tpad=stop=2:stop_mode=clone,trim=end_frame=\(count * stride)"
    return selection(keeping: 1) + "settb=1,setpts=\(stride)*N,\(fitting)" + repeated
  }

  func referenceFilters(fitting: String) -> String {
    selection(keeping: 2) + "settb=1,setpts=N,trim=end_frame=\(count * stride),\(fitting)"
  }

  private func selection(keeping run: Int) -> String {
    step == 1 ? "" : "select='lt(n,\(run))+gte(n,\(first))*lt(mod(n-\(first),\(step)),\(run))',"
  }
}
