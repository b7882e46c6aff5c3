//! A DNS resolver that only returns IP addresses that outgoing requests are allowed to reach.

use std::net::{IpAddr, SocketAddr};
use std::str::FromStr;
use std::sync::Arc;

use messages::outgoing::{AllowedNetwork, Endpoint, TransportError};
use reqwest::dns::{Addrs, Name, Resolve, Resolving};

/// The resolver for one URL scheme. The client connects to an address that was checked here without a second lookup,
/// which prevents DNS rebinding.
#[derive(Debug)]
pub struct FilteringResolver {
    /// `https` or `http`.
    pub scheme: &'static str,
    /// The networks that are allowed in addition to the public internet.
    pub allow: Arc<[AllowedNetwork]>,
}

impl Resolve for FilteringResolver {
    fn resolve(&self, name: Name) -> Resolving {
        let (scheme, allow) = (self.scheme, self.allow.clone());
        Box::pin(async move { Ok(resolve_allowed(scheme, name.as_str(), &allow).await?) })
    }
}

async fn resolve_allowed(scheme: &str, name: &str, allow: &[AllowedNetwork]) -> Result<Addrs, TransportError> {
    let addresses = resolve(name).await;
    let endpoint =
        Endpoint::from_str(&format!("{scheme}://{name}")).map_err(|_| TransportError::Unresolved(name.to_owned()))?;
    let callable = endpoint.allowed_addresses(&addresses, allow)?;
    // The client replaces port 0 with the URL's port.
    Ok(Box::new(callable.into_iter().map(|address| SocketAddr::new(address, 0))))
}

/// Returns the IP addresses of a host, or an empty list if the lookup fails.
pub(super) async fn resolve(name: &str) -> Vec<IpAddr> {
    tokio::net::lookup_host((name, 0)).await.into_iter().flatten().map(|address| address.ip()).collect()
}
