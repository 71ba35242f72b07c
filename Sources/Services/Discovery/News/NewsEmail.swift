// What an email with news says.

import Base
import Branding
import Emails
import Titles

struct NewsEmail {
  private static let maxLines = 20

  let digest: Digest
  let shelf: Shelf
  /// The base of links.
  let site: String
  let t: Translator

  func email(unsubscribeURL: String) -> Email {
    let items = digest.items
    var lines = items.prefix(Self.maxLines).map(line)
    if items.count > lines.count { lines.append(t("And {0} more.", "\(items.count - lines.count)")) }
    var email = Email(subject: subject, body: lines.joined(separator: "\n\n"))
    let url = items.count == 1 ? "\(site)/title/\(items[0].title.id.percentEncoded)" : site + "/"
    email.link = Email.Link(t("Watch now"), url: url)
    email.instructions = t("Open {0}", url)
    email.footer = t("You get this email because you asked {service} for news.")
    email.footerLink = Email.Link(t("Unsubscribe"), url: unsubscribeURL)
    return email
  }

  private func name(of item: NewsItem) -> String { item.title.text(in: digest.language).title }

  private var subject: String {
    let first = digest.items[0]
    guard digest.items.count == 1 else { return t("New on {service}: {0} and more", name(of: first)) }
    return switch first.episodes.count {
    case 0: t("{0} is here", name(of: first))
    case 1: t("A new episode of {0}", name(of: first))
    default: t("New episodes of {0}", name(of: first))
    }
  }

  private func line(about item: NewsItem) -> String {
    guard let first = item.episodes.first else { return t("You asked for a reminder: {0} is here.", name(of: item)) }
    guard item.episodes.count == 1 else {
      return t("{0} has {1} new episodes, from {2}.", name(of: item), "\(item.episodes.count)", first.label)
    }
    let episode = shelf.translated(first, into: digest.language).title
    return t("{0} has a new episode: {1}, “{2}”.", name(of: item), first.label, episode)
  }
}
