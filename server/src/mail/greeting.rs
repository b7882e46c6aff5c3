//! Chooses the host name for the SMTP `EHLO` greeting.

use lettre::message::Mailbox;
use lettre::transport::smtp::extension::ClientId;
use reqwest::Url;

/// Returns the host of the public URL. Many mail servers reject unqualified names and bare IP addresses, so for such a
/// host, as in local development, the sender's domain is used instead.
pub fn ehlo_name(public_url: &str, from: &Mailbox) -> ClientId {
    let name = [public_url, from.email.domain()].into_iter().find_map(qualified_host_name);
    name.map_or_else(ClientId::default, ClientId::Domain)
}

/// Returns the fully qualified domain name of a URL's host, if it has one. The scheme is optional.
fn qualified_host_name(address: &str) -> Option<String> {
    let with_scheme = if address.contains("://") { address.to_owned() } else { format!("https://{address}") };
    let url = Url::parse(&with_scheme).ok()?;
    let name = url.domain()?.trim_end_matches('.');
    (name.contains('.') && !name.ends_with(".localhost")).then(|| name.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ehlo_name_prefers_a_fully_qualified_domain() {
        let name_for = |url: &str, from: &str| ehlo_name(url, &from.parse().unwrap()).to_string();
        for (url, name) in [
            ("https://countersign.example.org:8443/approvals", "countersign.example.org"),
            ("countersign.example.org", "countersign.example.org"),
            ("https://münchen.example.org", "xn--mnchen-3ya.example.org"),
            ("http://127.0.0.1:3000", "example.com"),
            ("http://[::1]:3000", "example.com"),
            ("http://localhost:3000", "example.com"),
            ("http://app.localhost", "example.com"),
            ("http://countersign:3000", "example.com"),
        ] {
            assert_eq!(name_for(url, "Countersign <countersign@example.com>"), name, "{url}");
        }
        assert_eq!(name_for("http://localhost:3000", "root@localhost"), "[127.0.0.1]");
    }
}
