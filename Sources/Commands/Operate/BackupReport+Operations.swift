// The operations that `JobWatch` calls for a backup job.

import Backup
import Web

extension BackupReport {
  static let start = Operation<BackupRequest, BackupJobReport>(
    .post, path, access: .operations, listener: .admin, name: "startBackupJob", summary: "", answers: [])
  static let poll = Operation<NoContent, BackupJobReport>(
    .get, "\(path)/{id}", access: .operations, listener: .admin, name: "backupJob", summary: "", answers: [])
}
