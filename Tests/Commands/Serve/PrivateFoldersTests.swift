import Testing

@testable import Serve

@Suite struct PrivateFoldersTests {
  private static let root = "30 1 8:1 / / ro,relatime shared:1 - ext4 /dev/sda1 rw\n"

  @Test func onlyWhatSystemdDeletesIsPrivate() {
    let folders = PrivateFolders(
      mountInfo: Self.root + """
        31 30 0:40 / /scratch rw - tmpfs tmpfs rw
        32 31 0:40 /systemd-private-0a1b-marquee.service-Xy/tmp /scratch rw - tmpfs tmpfs rw
        33 32 8:17 /backups /scratch/kept rw - ext4 /dev/sdb1 rw
        """)
    #expect(!folders.isEmpty)
    #expect(folders.folder(containing: "/scratch") == "/scratch")
    #expect(folders.folder(containing: "/scratch/a/b") == "/scratch")
    #expect(folders.folder(containing: "/scratch/kept/a") == nil)
    #expect(folders.folder(containing: "/scratched") == nil)
    #expect(PrivateFolders(mountInfo: Self.root).isEmpty)
  }
}
