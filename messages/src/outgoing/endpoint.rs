//! Parses and validates webhook URLs.

use super::address::{AllowedNetwork, check_address};
use super::attempts::TransportError;
use governance::support::fields::FieldErrors;
use std::fmt;
use std::net::IpAddr;
use std::str::FromStr;
use url::{Host, Url};

const MAX_URL_CHARS: usize = 2_000;

/// A webhook's URL: `https://`, or `http://` to a network that the configuration allows. It has no user name, password
/// or fragment, and at most 2,000 characters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Endpoint(Url);

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ParseEndpointError {
    #[error("{}", t!(webhooks.url_missing))]
    Missing,
    #[error("{}", t!(webhooks.url_unreadable))]
    Malformed,
    #[error("{}", t!(webhooks.url_not_https))]
    UnsupportedScheme,
    #[error("{}", t!(webhooks.url_has_credentials))]
    HasCredentials,
    #[error("{}", t!(webhooks.url_has_fragment))]
    HasFragment,
    #[error("{}", t!(webhooks.url_too_long, max = MAX_URL_CHARS))]
    TooLong,
}

impl FromStr for Endpoint {
    type Err = ParseEndpointError;
    fn from_str(text: &str) -> Result<Self, ParseEndpointError> {
        let text = text.trim();
        if text.is_empty() {
            return Err(ParseEndpointError::Missing);
        }
        // Check before parsing, because the parser would process oversized input and silently drop line breaks.
        if text.len() > MAX_URL_CHARS {
            return Err(ParseEndpointError::TooLong);
        }
        if text.contains(|c: char| c.is_whitespace() || c.is_control()) {
            return Err(ParseEndpointError::Malformed);
        }
        let url = Url::parse(text).map_err(|_| ParseEndpointError::Malformed)?;
        if !matches!(url.scheme(), "https" | "http") {
            return Err(ParseEndpointError::UnsupportedScheme);
        }
        if !url.username().is_empty() || url.password().is_some() {
            return Err(ParseEndpointError::HasCredentials);
        }
        if url.fragment().is_some() {
            return Err(ParseEndpointError::HasFragment);
        }
        // Normalization can make the URL longer.
        if url.as_str().len() > MAX_URL_CHARS {
            return Err(ParseEndpointError::TooLong);
        }
        Ok(Self(url))
    }
}

impl Endpoint {
    /// Validates a URL from user input, and reports errors under `field`. Accepts `http://` only if the configuration
    /// allows at least one network. An IP address must be allowed. A host name is checked later, when it's resolved for
    /// a call.
    pub fn validate(field: &str, text: &str, allow: &[AllowedNetwork]) -> Result<Self, FieldErrors> {
        let endpoint: Self =
            text.parse().map_err(|error: ParseEndpointError| FieldErrors::one(field, error.to_string()))?;
        if !endpoint.is_https() && allow.is_empty() {
            return Err(FieldErrors::one(field, ParseEndpointError::UnsupportedScheme.to_string()));
        }
        if let Some(address) = endpoint.ip_address() {
            endpoint
                .allowed_addresses(&[address], allow)
                .map_err(|fault| FieldErrors::one(field, fault.to_string()))?;
        }
        Ok(endpoint)
    }

    /// Filters the host's resolved addresses to the allowed ones. The caller must connect to one of them without
    /// resolving the name again. If none is allowed, fails with the error for the first address.
    pub fn allowed_addresses(
        &self,
        resolved: &[IpAddr],
        allow: &[AllowedNetwork],
    ) -> Result<Vec<IpAddr>, TransportError> {
        let allowed = |address: IpAddr| allow.iter().any(|network| network.contains(address.to_canonical()));
        let check = |address: IpAddr| -> Result<IpAddr, TransportError> {
            check_address(address, allow)?;
            if self.is_https() || allowed(address) { Ok(address) } else { Err(TransportError::Unencrypted(address)) }
        };
        let mut refused = None;
        let mut callable = Vec::new();
        for address in resolved {
            match check(*address) {
                Ok(address) => callable.push(address),
                Err(fault) => refused = refused.or(Some(fault)),
            }
        }
        if callable.is_empty() {
            return Err(refused.unwrap_or_else(|| TransportError::Unresolved(self.host().to_owned())));
        }
        Ok(callable)
    }

    pub fn is_https(&self) -> bool {
        self.0.scheme() == "https"
    }

    /// Returns the host as written in the URL: a name, or an IP address with brackets for IPv6.
    pub fn host(&self) -> &str {
        self.0.host_str().unwrap_or_default()
    }

    /// Returns the IP address if the host is one, or `None` for a name.
    pub fn ip_address(&self) -> Option<IpAddr> {
        match self.0.host()? {
            Host::Ipv4(address) => Some(address.into()),
            Host::Ipv6(address) => Some(address.into()),
            Host::Domain(_) => None,
        }
    }

    pub fn port(&self) -> u16 {
        self.0.port_or_known_default().unwrap_or(443)
    }

    /// Returns the URL without its secret path and query: "https://hooks.slack.com/…B2Xa". Keeps the last four
    /// characters to distinguish URLs, if more than 16 follow the host.
    pub fn masked(&self) -> String {
        let host = &self.0[..url::Position::BeforePath];
        let rest = &self.0[url::Position::BeforePath..];
        let suffix = if rest.len() > 16 { rest.get(rest.len() - 4..).unwrap_or_default() } else { "" };
        format!("{host}/…{suffix}")
    }

    /// Returns the full, normalized URL.
    pub fn as_str(&self) -> &str {
        self.0.as_str()
    }
}

impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_networks(networks: &[&str]) -> Vec<AllowedNetwork> {
        networks.iter().map(|network| network.parse().unwrap()).collect()
    }

    fn ips(addresses: &[&str]) -> Vec<IpAddr> {
        addresses.iter().map(|address| address.parse().unwrap()).collect()
    }

    fn validate_url(text: &str, networks: &[&str]) -> Result<String, String> {
        match Endpoint::validate("url", text, &parse_networks(networks)) {
            Ok(endpoint) => Ok(endpoint.to_string()),
            Err(errors) => Err(errors.message_for("url").unwrap().to_owned()),
        }
    }

    #[test]
    fn url_is_normalized() {
        for (text, normalized) in [
            ("https://hooks.example.com", "https://hooks.example.com/"),
            (" https://Hooks.Example.com:443/a?b=c ", "https://hooks.example.com/a?b=c"),
            ("https://hooks.example.com:8443/ä", "https://hooks.example.com:8443/%C3%A4"),
            ("https://bücher.example/", "https://xn--bcher-kva.example/"),
            ("https://1.1.1.1/", "https://1.1.1.1/"),
            ("https://[2606:4700:4700::1111]/", "https://[2606:4700:4700::1111]/"),
        ] {
            assert_eq!(validate_url(text, &[]).as_deref(), Ok(normalized));
            assert_eq!(normalized.parse::<Endpoint>().unwrap().as_str(), normalized, "and reads back");
        }
    }

    #[test]
    fn invalid_url_is_rejected_with_a_helpful_message() {
        let long = format!("https://hooks.example.com/{}", "a".repeat(1975));
        let long_after_encoding = format!("https://hooks.example.com/{}", "ä".repeat(500));
        for (text, message) in [
            ("", "is required"),
            ("  ", "is required"),
            ("hooks.example.com", "must be a URL such as https://hooks.example.com/countersign"),
            ("https://", "must be a URL such as https://hooks.example.com/countersign"),
            ("https://a b/", "must be a URL such as https://hooks.example.com/countersign"),
            ("https://hooks.exa\nmple.com/", "must be a URL such as https://hooks.example.com/countersign"),
            ("https://1.2.3.4.5/", "must be a URL such as https://hooks.example.com/countersign"),
            ("https://[::1/", "must be a URL such as https://hooks.example.com/countersign"),
            ("http://hooks.example.com/", "must begin with https://"),
            ("ftp://hooks.example.com/", "must begin with https://"),
            ("file:///etc/passwd", "must begin with https://"),
            ("javascript:alert(1)", "must begin with https://"),
            ("https://me@hooks.example.com/", "must not contain a user name or a password"),
            ("https://:secret@hooks.example.com/", "must not contain a user name or a password"),
            ("https://hooks.example.com/#part", "must not have a fragment (`#` and what follows)"),
            (&long, "must be at most 2000 characters"),
            (&long_after_encoding, "must be at most 2000 characters"),
        ] {
            assert_eq!(validate_url(text, &[]), Err(message.to_owned()), "{text}");
        }
        assert!(validate_url(&long[..2000], &[]).is_ok());
    }

    #[test]
    fn blocked_ip_address_is_rejected_in_every_notation() {
        for text in [
            "https://127.0.0.1/",
            "https://127.1/",
            "https://2130706433/",
            "https://0x7f.0.0.1/",
            "https://0177.0.0.1/",
            "https://%31%32%37.0.0.1/",
            "https://１２７.０.０.１/",
        ] {
            let message = "127.0.0.1 can't be called: it is a loopback address";
            assert_eq!(validate_url(text, &[]), Err(message.to_owned()), "{text}");
            assert_eq!(validate_url(text, &["127.0.0.0/8"]).as_deref(), Ok("https://127.0.0.1/"), "{text}");
        }
        let message = "::ffff:169.254.169.254 can't be called: it is a link-local address";
        assert_eq!(validate_url("https://[::ffff:169.254.169.254]/", &[]), Err(message.to_owned()));
    }

    #[test]
    fn http_requires_an_allowed_network() {
        assert_eq!(validate_url("http://10.1.2.3:8080/", &["10.0.0.0/8"]).as_deref(), Ok("http://10.1.2.3:8080/"));
        assert_eq!(validate_url("http://hooks.internal/", &["10.0.0.0/8"]).as_deref(), Ok("http://hooks.internal/"));
        let message = "1.1.1.1 can't be called with http://: the server's configuration doesn't allow it";
        assert_eq!(validate_url("http://1.1.1.1/", &["10.0.0.0/8"]), Err(message.to_owned()));
        let named: Endpoint = "http://hooks.internal/".parse().unwrap();
        let networks = parse_networks(&["10.0.0.0/8"]);
        assert_eq!(named.allowed_addresses(&ips(&["1.1.1.1", "10.0.0.1"]), &networks), Ok(ips(&["10.0.0.1"])));
        assert_eq!(named.allowed_addresses(&ips(&["::ffff:10.0.0.1"]), &networks), Ok(ips(&["::ffff:10.0.0.1"])));
        assert_eq!(
            named.allowed_addresses(&ips(&["1.1.1.1"]), &networks),
            Err(TransportError::Unencrypted(ips(&["1.1.1.1"])[0]))
        );
    }

    #[test]
    fn resolved_addresses_are_filtered_to_allowed_ones() {
        let named: Endpoint = "https://hooks.example.com/".parse().unwrap();
        let callable =
            |addresses: &[&str], networks: &[&str]| named.allowed_addresses(&ips(addresses), &parse_networks(networks));
        assert_eq!(callable(&["1.1.1.1", "127.0.0.1", "2606:4700::1"], &[]), Ok(ips(&["1.1.1.1", "2606:4700::1"])));
        assert_eq!(callable(&["127.0.0.1"], &["127.0.0.1"]), Ok(ips(&["127.0.0.1"])));
        let error_for = |addresses: &[&str]| callable(addresses, &[]).unwrap_err().to_string();
        assert_eq!(error_for(&["127.0.0.1", "10.0.0.1"]), "127.0.0.1 can't be called: it is a loopback address");
        assert_eq!(error_for(&[]), "can't resolve hooks.example.com");
    }

    #[test]
    fn a_masked_address_shows_neither_path_nor_query() {
        let masked = |text: &str| text.parse::<Endpoint>().unwrap().masked();
        let slack = "https://hooks.slack.com/services/T012/B345/aBcDeFgHiJkL";
        assert_eq!(masked(slack), "https://hooks.slack.com/…iJkL");
        assert_eq!(masked("https://chat.example.com:8443/hooks/short"), "https://chat.example.com:8443/…");
        assert_eq!(masked("https://chat.example.com/?token=0123456789abcdef"), "https://chat.example.com/…cdef");
    }

    #[test]
    fn endpoint_exposes_host_port_ip_address_and_scheme() {
        let parts = |text: &str| {
            let endpoint: Endpoint = text.parse().unwrap();
            (endpoint.host().to_owned(), endpoint.port(), endpoint.ip_address(), endpoint.is_https())
        };
        assert_eq!(parts("https://hooks.example.com/a"), ("hooks.example.com".to_owned(), 443, None, true));
        assert_eq!(parts("http://a.b:81/"), ("a.b".to_owned(), 81, None, false));
        let address = ips(&["2606::1"])[0];
        assert_eq!(parts("https://[2606::1]:8443/"), ("[2606::1]".to_owned(), 8443, Some(address), true));
    }
}
