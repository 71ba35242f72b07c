// The frames of a shot that VMAF scores: the key frame, and others at an even distance. VMAF's motion feature compares
// a reference frame with its neighbours and takes the smaller difference, so each is passed on with both.
//
// An encoder spends least on a shot's last frames, which few others refer to. A sparse sample would meet them only by
// chance, so it has one frame just for them.

struct FrameSample {
  private let frames: Int
  /// Odd, because an even step would meet the same kind of frame each time. 1 for all frames.
  private let step: Int
  /// The first one after the key frame and its successor.
  private let first: Int
  /// How many are at an even distance.
  private let evenCount: Int
  /// How many frames at the shot's end the last score stands for. 0 if they have no score of their own.
  let tailFrames: Int

  /// - Parameter isTopSize: the target and the floor apply there, so its score must be more exact.
  init(frames: Int, recipe: Recipe, isTopSize: Bool = true) {
    // At a fast preset, scoring a dozen frames would cost more than encoding the shot.
    let least = isTopSize && recipe.preset != .veryfast && recipe.preset != .faster ? 8 : 6
    self.frames = frames
    // Primes seldom fall in step with repeated frames.
    step = [13, 11, 7, 5, 3].first { frames >= $0 * least } ?? 1
    tailFrames = step > 1 ? 3 : 0
    let middleFrames = frames - 1 - tailFrames
    // No frame may be the neighbour of two scored ones.
    let most = 1 + (middleFrames - 4) / step
    evenCount = min((middleFrames + step / 2) / step, most)
    first = 1 + (middleFrames - (evenCount - 1) * step) / 2
  }

  var count: Int { step == 1 ? frames : evenCount + 2 }

  /// libvmaf scores one in so many of the frames that it is given.
  var stride: Int { step == 1 ? 1 : 3 }

  /// The key frame has no predecessor.
  private var givenFrames: Int { step == 1 ? frames : count * stride - 1 }

  /// - Parameter fitting: the filters that scale a frame to the screen. They see only the selected frames.
  func encodeFilters(fitting: String) -> String {
    let repeated = ",fps=1,tpad=stop=2:stop_mode=clone,trim=end_frame=\(givenFrames)"
    return selection(before: 0, after: 0) + "settb=1,setpts=\(stride)*N,\(fitting)" + repeated
  }

  func referenceFilters(fitting: String) -> String {
    selection(before: 1, after: 1) + "settb=1,setpts=N,trim=end_frame=\(givenFrames),\(fitting)"
  }

  /// The scored frames, with so many neighbours.
  private func selection(before: Int, after: Int) -> String {
    guard step > 1 else { return "" }
    let start = first - before
    let even = "lt(n,\(1 + after))+gte(n,\(start))*lt(mod(n-\(start),\(step)),\(before + 1 + after))"
    let tail = "between(n,\(frames - 2 - before),\(frames - 2 + after))"
    return "select='\(even)*lt(n,\(start + evenCount * step))+\(tail)',"
  }
}
