//! Proxy settings for outgoing requests, including the hosts that bypass the proxy.

use std::fmt;
use std::sync::Arc;

use hyper_util::client::proxy::matcher::Matcher;
use messages::outgoing::Endpoint;
use reqwest::Url;

/// The HTTP and HTTPS proxies for a client. The default is no proxy.
#[derive(Clone, Default)]
pub struct Proxies {
    https: Option<Url>,
    http: Option<Url>,
    /// Matches the hosts that go through a proxy. `None` if all hosts bypass it.
    hosts: Option<Arc<Matcher>>,
}

/// Leaves out the proxy URLs, which can contain passwords.
impl fmt::Debug for Proxies {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Proxies").field("https", &self.https.is_some()).field("http", &self.http.is_some()).finish()
    }
}

impl Proxies {
    /// Reads `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`, in upper or lower case. Loopback always bypasses the proxy. An
    /// invalid value is logged and ignored, because it could be meant for other programs.
    pub fn from_env() -> Self {
        let read = |name: &str| {
            let names = [name.to_owned(), name.to_lowercase()];
            names.into_iter().find_map(|name| std::env::var(name).ok().filter(|value| !value.trim().is_empty()))
        };
        let proxy = |name| parse(&read(name)?).inspect_err(|why| tracing::warn!("ignoring {name}, which {why}")).ok();
        let except = format!("localhost,127.0.0.0/8,::1,{}", read("NO_PROXY").unwrap_or_default());
        Self::new(proxy("HTTPS_PROXY"), proxy("HTTP_PROXY"), &except)
    }

    /// Uses one proxy for all hosts except those in `except`, a list in `NO_PROXY` format. The error never includes the
    /// proxy URL.
    pub fn for_all(proxy: &str, except: &str) -> Result<Self, &'static str> {
        let proxy = Some(proxy.trim()).filter(|proxy| !proxy.is_empty()).map(parse).transpose()?;
        Ok(Self::new(proxy.clone(), proxy, except))
    }

    fn new(https: Option<Url>, http: Option<Url>, except: &str) -> Self {
        let is_off = except.split(',').any(|host| host.trim() == "*");
        let hosts = Matcher::builder().all("http://proxy").no(except.to_lowercase()).build_lossy();
        Self { https, http, hosts: (!is_off).then(|| Arc::new(hosts)) }
    }

    pub(super) fn for_scheme(&self, is_https: bool) -> Option<&Url> {
        if is_https { self.https.as_ref() } else { self.http.as_ref() }
    }

    /// Whether requests to the endpoint go through a proxy.
    pub(super) fn intercepts(&self, endpoint: &Endpoint) -> bool {
        let needs_proxy = |hosts: &Arc<Matcher>| {
            format!("http://{}", endpoint.host()).parse().is_ok_and(|host| hosts.intercept(&host).is_some())
        };
        self.for_scheme(endpoint.is_https()).is_some() && self.hosts.as_ref().is_some_and(needs_proxy)
    }
}

/// Parses a proxy URL. The scheme defaults to `http://`, as in curl.
fn parse(text: &str) -> Result<Url, &'static str> {
    let text = text.trim();
    let url = if text.contains("://") { Url::parse(text) } else { Url::parse(&format!("http://{text}")) };
    url.ok().filter(|url| ["http", "https"].contains(&url.scheme())).ok_or(t!(settings.not_a_proxy))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_proxy_list_accepts_domains_networks_and_wildcard() {
        let intercepts = |except: &str, url: &str| {
            Proxies::for_all("proxy.example:3128", except).unwrap().intercepts(&url.parse().unwrap())
        };
        assert!(intercepts("", "https://hooks.example/") && intercepts("ks.example", "https://hooks.example/"));
        for (except, url) in [
            ("a.example, Hooks.example", "https://eu.hooks.example:8443/"),
            ("10.0.0.0/8", "http://10.1.2.3/"),
            ("fd00::/8", "http://[fd00::1]/"),
            ("*", "http://10.1.2.3/"),
        ] {
            assert!(!intercepts(except, url), "{except}");
        }
    }

    #[test]
    fn empty_url_disables_proxy_and_invalid_url_is_rejected() {
        assert!(!Proxies::for_all(" ", "").unwrap().intercepts(&"https://hooks.example/".parse().unwrap()));
        for wrong in ["socks5://proxy.example", "http://", "proxy.example:port"] {
            assert!(Proxies::for_all(wrong, "").is_err(), "{wrong}");
        }
    }
}
