// The one task of a job whose source is an audio track for a published title. No video is read.

import Base
import Media
import MediaStore
import Shots
import World

/// Loop-bound.
struct DubEncoder {
  let attempt: Attempt
  let name: AudioTrackName

  func dub() async throws -> Dub {
    try await attempt.step(.probing, 0...10)
    guard let current = try await attempt.retrying({ try await CurrentTitle(attempt.job.videoID, attempt.context) })
    else { throw MediaFailure(.dub, "the title has no published encode; add the dub again once it has one") }
    let others = Set(current.title.audios.map(\.plan.source.trackName)).subtracting([name])
    guard others.count < TrackChanges.maxDubs else {
      throw MediaFailure(.dub, "a title can have at most \(TrackChanges.maxDubs) audio tracks; remove one first")
    }
    let analysis = try await analysis(for: current)
    let plan = analysis.plan
    let packager = TrackPackager(attempt: attempt, analysis: analysis) {
      throw MediaFailure(.badOutput, "a dub has no video")
    }
    try await attempt.world.disk.makeDirectories(attempt.context.paths.media)
    let publisher = TrackPublisher(attempt, try await attempt.encryption(with: current.keySet))
    var tracks: [StoredAudio] = []
    var remarks = plan.remarks
    try await attempt.step(.encoding, 10...97)
    for (number, audio) in plan.audio.enumerated() {
      let clear = try await packager.audio(number)
      let written = try await publisher.publish(clear, tier: .audio, by: Stage(.audio, number))
      tracks.append(StoredAudio(file: written.file.name, audio.format, channels: audio.channels, track: written.track))
      remarks += clear.remarks
      attempt.advance(to: 100 * tracks.count / plan.audio.count)
    }
    for index in remarks.indices { remarks[index].text = TitleTrack.audio(name).findingPrefix + remarks[index].text }
    let dub = Dub(
      tracks: tracks, remarks: remarks, durationMicroseconds: current.title.durationMicroseconds,
      encryptionName: current.encryptionName,
      keySignals: current.keySet?.hasTiers == true ? publisher.encryption?[.audio].signals : nil)
    _ = try await publisher.spread(dub.files)
    return dub
  }

  private func analysis(for current: CurrentTitle) async throws -> Analysis {
    let fit = DubFit(current.title)
    let surveyor = SourceSurveyor(attempt: attempt)
    let input = try await attempt.source.whole()
    let streams = try await surveyor.streams(of: input, sizeBytes: attempt.source.sizeBytes(), countsPackets: false)
    let audio = try await surveyor.listTracks(try fit.source(ffprobe: streams), withVideo: false)
    var recipe = attempt.job.recipe
    recipe.encrypt(with: current.keySet)
    let (survey, plan) = try await attempt.beside { [recipe] in Result { try fit.plan(audio, recipe) } }.get()
    let shots = fit.segments(in: plan).map { Shot(frames: $0, spatial: 0, temporal: 0, continues: false) }
    return Analysis(survey: survey, plan: plan, shots: shots, digests: shots.map { _ in 0 }, activePicture: nil)
  }
}
