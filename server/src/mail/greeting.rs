//! Chooses the host name for the SMTP `EHLO` greeting.

use lettre::message::Mailbox;
use lettre::transport::smtp::extension::ClientId;
use reqwest::Url;

/// Returns the host of the public URL. Many mail servers reject unqualified names and bare IP addresses, so for such a
/// host, as in local development, the sender's domain is used instead.
pub fn greeting(public_url: &str, from: &Mailbox) -> ClientId {
    let name = [public_url, from.email.domain()].into_iter().find_map(full_name);
    name.map_or_else(ClientId::default, ClientId::Domain)
}

/// Returns the fully qualified domain name of a URL's host, if it has one. The scheme is optional.
fn full_name(address: &str) -> Option<String> {
    let with_scheme = if address.contains("://") { address.to_owned() } else { format!("https://{address}") };
    let url = Url::parse(&with_scheme).ok()?;
    let name = url.domain()?.trim_end_matches('.');
    (name.contains('.') && !name.ends_with(".localhost")).then(|| name.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mail_server_is_greeted_with_a_full_name_where_there_is_one() {
        let greets = |url: &str, from: &str| greeting(url, &from.parse().unwrap()).to_string();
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
            assert_eq!(greets(url, "Countersign <countersign@example.com>"), name, "{url}");
        }
        assert_eq!(greets("http://localhost:3000", "root@localhost"), "[127.0.0.1]");
    }
}
