// Sources that are read in place, from a folder that the nodes share.

import Base
import Media
import TestWeb
import Testing
import World

@testable import Encoding

@Suite struct SharedSourceTests {
  private let bed = Bed()

  init() { bed.shared.put("/masters/film.mov", at: "/nfs/film.mov") }

  private func create(_ path: String = "/masters/film.mov") throws -> SiteAnswer {
    try bed.ask("createEncode", json: #"{"video_id":"film","source_path":"\#(path)"}"#)
  }

  private func job(_ made: SiteAnswer, on node: Bed) throws -> JobRecord {
    let id = try #require(UUID(made.json?["job_id"]?.string ?? ""))
    return try node.run { try await node.service.manager.job(id) }
  }

  @Test(arguments: ["/etc/passwd", "/masters2/a", "/masters/../etc/passwd", "masters/film.mov", "/masters//film.mov"])
  func aPathOutsideIsRefusedWithoutALook(path: String) throws {
    let answer = try create(path)
    #expect(answer.status == 400 && answer.text.contains("is not below encoding.source_folders"))
    #expect(bed.shared.inspected.isEmpty)
  }

  @Test(arguments: [
    ("/masters/link", "symbolic link"), ("/masters/sibling", "symbolic link"), ("/masters/pipe", "regular file"),
    ("/masters/empty", "is empty"), ("/masters/huge", "limits.upload_mib"), ("/masters/none", "cannot be read"),
    ("/bed/work/a", "own directory"),
  ])
  func whatCannotBeEncodedIsRefused(path: String, words: String) throws {
    bed.shared.put("/masters/link", at: "/etc/secret")
    bed.shared.put("/masters/sibling", at: "/nfs2/film.mov")
    bed.shared.put("/masters/pipe", at: "/nfs/pipe", version: nil)
    bed.shared.put("/masters/empty", at: "/nfs/empty", bytes: 0)
    bed.shared.put("/masters/huge", at: "/nfs/huge", bytes: 3 << 40)
    bed.shared.put("/bed/work", at: "/bed/work", version: nil)
    bed.shared.put("/bed/work/a", at: "/bed/work/a")
    let answer = try create(path)
    #expect(answer.status == 400 && answer.text.contains(words))
    #expect(bed.store.rows("SELECT job_id FROM marquee.encode_jobs").isEmpty)
  }

  @Test func anotherNodeReadsItInPlaceWhenTheFirstIsGone() throws {
    let made = try create()
    #expect(made.json?["source_path"] == "/masters/film.mov")
    let other = Bed("b", beside: bed)
    other.shared.files = bed.shared.files
    other.seams.tools = { _, _ in ([], [], nil) }
    bed.members.nodes.removeFirst()
    other.start()
    other.pass(5)
    #expect(try job(made, on: other).tasks[0].attempt?.worker == "b" && other.seams.requests.isEmpty)
    let command = try #require(other.seams.commands.first)
    #expect(command.arguments.last == "file:/nfs/film.mov")
    #expect(command.sandbox?.reading.filter { $0.hasPrefix("/nfs") } == ["/nfs"])
  }

  @Test(arguments: [0, 1]) func aSourceThatChangesDuringARunFailsTheJobAtOnce(exitCode: Int32) throws {
    let made = try create()
    bed.seams.tools = { [shared = bed.shared] _, _ in
      shared.put("/masters/film.mov", at: "/nfs/film.mov", version: "2")
      return ([probeAnswer], [], .exited(code: exitCode))
    }
    bed.start()
    bed.pass(60)
    #expect(try job(made, on: bed).tasks[0].failure == .sourceChanged("/masters/film.mov"))
    #expect(try job(made, on: bed).state == .failed && bed.seams.commands.count == 1)
  }

  @Test func aMissingSourceNamesTheNodeAndIsLookedForAgain() throws {
    let made = try create()
    let files = bed.shared.files
    bed.shared.files = [:]
    bed.seams.tools = { _, _ in ([], [], nil) }
    bed.start()
    bed.pass(5)
    #expect(try job(made, on: bed).shown.reason?.contains("on a:8080, /masters/film.mov cannot be read") == true)
    bed.shared.files = files
    bed.pass(10)
    #expect(try job(made, on: bed).state == .probing)
  }
}
