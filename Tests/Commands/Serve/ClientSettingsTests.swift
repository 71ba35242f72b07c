// The settings for mail and S3 servers, and for the store's write buffer.

import Accounts
import Node
import Testing
import Web
import World

@testable import Configure
@testable import LocalSystem
@testable import Serve

private func configuration(_ text: String) throws -> Configuration {
  let least = "cluster_name: film\ndata_directory: data\nlisten:\n  address: 127.0.0.1\n"
  return try ConfigurationReader.read(Array((least + text).utf8), path: "node.yaml")
    .resolved(folder: "/etc/marquee", secret: [])
}

@Suite struct ClientSettingsTests {
  @Test(arguments: [
    ("id:se:c=ret", nil), ("\u{FEFF}id:se:c=ret \r\nold:keys\r\n", nil),
    ("[other]\naws_access_key_id=x\n[default]\naws_access_key_id = id\naws_secret_access_key = se:c=ret\n", nil),
    ("# renewed\n[films]\naws_access_key_id=id\naws_secret_access_key=se:c=ret\naws_session_token=a/b==", "a/b=="),
    ("export AWS_ACCESS_KEY_ID=id\nexport AWS_SECRET_ACCESS_KEY='se:c=ret'\nexport AWS_SESSION_TOKEN=\"t\"", "t"),
  ])
  func credentialsAreReadInTheirUsualForms(text: String, token: String?) throws {
    let keys = try AWSCredentialsFile.parse(text, path: "keys")
    #expect(keys == AWSKeys(accessKey: "id", secretKey: "se:c=ret", sessionToken: token))
  }

  @Test(arguments: [
    "", "id", "id:", "aws_access_key_id = id", "[default]\nrole_arn = arn:aws:iam::1:role/a",
    "[a]\naws_access_key_id=a\naws_secret_access_key=a\n[b]\naws_access_key_id=b\naws_secret_access_key=b",
  ])
  func incompleteOrAmbiguousCredentialsAreRefused(text: String) {
    #expect(throws: CommandFailure.self) { try AWSCredentialsFile.parse(text, path: "keys") }
  }

  @Test(arguments: [
    "url: 'smtp://a', user: u, tls: none", "url: 'smtp://a', user: u, tls: unverified", "url: 'smtps://a', tls: none",
    "url: 'smtp://a', ca_file: /dev/null",
  ])
  func mailSettingsThatCannotWorkAreRefused(keys: String) throws {
    let mail = try configuration("mail: {from: a@example.org, \(keys)}\n").services[EmailSettings.self]
    #expect(throws: CommandFailure.self) { try NodeProcess.mailSettings(mail) }
  }

  @Test func theWriteBufferIsNoLargerThanLevelDBAllows() throws {
    #expect(try configuration("memory: {write_buffer_mib: 4096}\n").storeOptions.database.writeBufferBytes == 1 << 30)
  }
}
