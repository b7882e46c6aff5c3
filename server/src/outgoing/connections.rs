//! Connections to addresses that may be called, and to no others.

use std::error::Error as _;
use std::net::IpAddr;
use std::str::FromStr;
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use messages::outgoing::{Endpoint, Fault, Network};
use reqwest::{Client, ClientBuilder, Method, Proxy, RequestBuilder, Url, header, redirect};

use super::Proxies;
use super::names::{Names, resolve};
use crate::tls;

/// How long a connection is kept for what follows. Many servers close theirs after 5 seconds, and what is sent at that moment
/// is lost.
const IDLE: Duration = Duration::from_secs(2);

/// How long a name is looked up before it's left to the proxy. In a closed network, the name server can be silent.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);

/// What makes connections; cheap to clone.
#[derive(Clone, Debug)]
pub struct Connections {
    direct: Clients,
    proxied: Clients,
    allow: Arc<[Network]>,
    proxies: Proxies,
    unresolved: Unresolved,
}

/// Which calls go to the proxy although their name can't be resolved here, so that its addresses can't be checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unresolved {
    Refuse,
    AllowHttps,
    Allow,
}

/// A client for each scheme. TLS is set up when something is sent for the first time: a server that sends nothing needs none,
/// and one that cannot have it serves all the same.
#[derive(Clone, Debug)]
struct Clients {
    https: Arc<LazyClient>,
    http: Arc<LazyClient>,
}

/// A client, or why there is none on this machine, such as one without certificates of authorities.
type LazyClient = LazyLock<Result<Client, Fault>, Box<dyn FnOnce() -> Result<Client, Fault> + Send>>;

impl Clients {
    /// `configure` also gets whether the client is the one for HTTPS. No client follows redirects.
    fn new(configure: impl Fn(ClientBuilder, bool) -> reqwest::Result<ClientBuilder> + Clone + Send + 'static) -> Self {
        let lazily = |is_https| {
            let configure = configure.clone();
            Arc::new(LazyClient::new(Box::new(move || {
                // Another part of the process can have been first.
                let _ = rustls::crypto::ring::default_provider().install_default();
                let client = Client::builder().user_agent(concat!("Countersign/", env!("CARGO_PKG_VERSION")));
                let client =
                    client.redirect(redirect::Policy::none()).no_proxy().referer(false).pool_idle_timeout(IDLE);
                configure(client, is_https).and_then(ClientBuilder::build).map_err(|error| fault(&error))
            })))
        };
        Self { https: lazily(true), http: lazily(false) }
    }

    fn get(&self, endpoint: &Endpoint) -> Result<&Client, Fault> {
        let client = if endpoint.is_https() { &self.https } else { &self.http };
        client.as_ref().as_ref().map_err(Fault::clone)
    }
}

impl Connections {
    /// Connections to the public internet, and to `allow` besides.
    pub fn new(allow: &[Network], proxies: Proxies, unresolved: Unresolved) -> Self {
        let allow: Arc<[Network]> = allow.into();
        let (networks, by_scheme) = (allow.clone(), proxies.clone());
        let direct = Clients::new(move |client, is_https| {
            let names = Names { scheme: if is_https { "https" } else { "http" }, allow: networks.clone() };
            Ok(client.dns_resolver(Arc::new(names)))
        });
        let proxied = Clients::new(move |client, is_https| {
            by_scheme
                .for_scheme(is_https)
                .into_iter()
                .try_fold(client, |client, url| Ok(client.proxy(Proxy::all(url.clone())?)))
        });
        Self { direct, proxied, allow, proxies, unresolved }
    }

    /// Starts a request.
    ///
    /// # Errors
    /// The address can't be read, or can't be called.
    pub async fn request(&self, method: Method, url: &str) -> Result<RequestBuilder, Fault> {
        let endpoint = Endpoint::from_str(url).map_err(|bad| Fault::Connection(bad.to_string()))?;
        if let Some(address) = endpoint.address() {
            // What is no name is never resolved.
            endpoint.callable(&[address], &self.allow)?;
        }
        if !self.proxies.intercepts(&endpoint) {
            return Ok(self.direct.get(&endpoint)?.request(method, url));
        }
        let client = self.proxied.get(&endpoint)?;
        match self.check_name(&endpoint).await? {
            // The proxy resolves a name again, and can get another address. With TLS, that address would need a certificate for
            // the name before it gets a request. Without, the proxy gets the address that was checked.
            Some(address) if !endpoint.is_https() => {
                let mut url = Url::parse(url).map_err(|error| Fault::Connection(error.to_string()))?;
                let host = url.authority().to_owned();
                url.set_ip_host(address).map_err(|()| Fault::Unresolved(host.clone()))?;
                Ok(client.request(method, url).header(header::HOST, host))
            }
            _ => Ok(client.request(method, url)),
        }
    }

    /// Returns why a request to `url` got no answer, and names the proxy if the connection to it failed.
    pub fn fault(&self, url: &str, error: &reqwest::Error) -> Fault {
        let is_proxied = Endpoint::from_str(url).is_ok_and(|endpoint| self.proxies.intercepts(&endpoint));
        match fault(error) {
            Fault::Connection(why) if is_proxied && error.is_connect() => Fault::Connection(t!(problems.at_proxy, why)),
            other => other,
        }
    }

    /// Checks every address of a name, since the proxy can choose any. Returns the first, if it has one here.
    async fn check_name(&self, endpoint: &Endpoint) -> Result<Option<IpAddr>, Fault> {
        if endpoint.address().is_some() {
            return Ok(None);
        }
        let is_left_to_proxy = match self.unresolved {
            Unresolved::Refuse => false,
            Unresolved::AllowHttps => endpoint.is_https(),
            Unresolved::Allow => true,
        };
        let found = if is_left_to_proxy {
            tokio::time::timeout(LOOKUP_TIMEOUT, resolve(endpoint.host())).await.unwrap_or_default()
        } else {
            resolve(endpoint.host()).await
        };
        if found.is_empty() && !is_left_to_proxy {
            return Err(Fault::Unresolved(endpoint.host().to_owned()));
        }
        for address in &found {
            endpoint.callable(&[*address], &self.allow)?;
        }
        Ok(found.first().copied())
    }
}

/// Why there was no answer: what the name's resolution refused, what is wrong with TLS, or the innermost cause in its own
/// words.
fn fault(error: &reqwest::Error) -> Fault {
    if let Some(bad) = tls::cause(error) {
        return Fault::Tls(tls::in_words(bad));
    }
    let mut cause = error.source();
    let mut innermost = error.to_string();
    while let Some(inner) = cause {
        if let Some(fault) = inner.downcast_ref::<Fault>() {
            return fault.clone();
        }
        innermost = inner.to_string();
        cause = inner.source();
    }
    Fault::Connection(innermost)
}
