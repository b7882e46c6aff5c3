//! Limits webhooks to public IP addresses, plus the networks that the configuration allows.
//!
//! A webhook makes the server call an address that a user chose. Without this check, it could reach internal services
//! such as databases, routers or cloud metadata (SSRF). An address is blocked if IANA's special-purpose registries (RFC
//! 6890) don't list it as globally reachable, or if it embeds such an address.

use ipnet::{IpNet, Ipv4Net, Ipv6Net};
use std::fmt;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::str::FromStr;

/// A network that the configuration allows: `10.0.0.0/8`, `fd00::/8`, or a single address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct AllowedNetwork(IpNet);

impl AllowedNetwork {
    pub fn contains(&self, address: IpAddr) -> bool {
        self.0.contains(&address)
    }
}

impl fmt::Display for AllowedNetwork {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ParseNetworkError {
    #[error("{}", t!(webhooks.network_unreadable, value = .0))]
    Malformed(String),
    /// The address has host bits set, so it could mean either one address or the whole network.
    #[error("{}", t!(webhooks.network_has_host_bits, value = .0, bits = .1.0.prefix_len(), network = .1))]
    HostBits(String, AllowedNetwork),
}

impl FromStr for AllowedNetwork {
    type Err = ParseNetworkError;
    fn from_str(text: &str) -> Result<Self, ParseNetworkError> {
        let text = text.trim();
        if let Ok(address) = text.parse::<IpAddr>() {
            return Ok(Self(address.into()));
        }
        let network: IpNet = text.parse().map_err(|_| ParseNetworkError::Malformed(text.to_owned()))?;
        if network != network.trunc() {
            return Err(ParseNetworkError::HostBits(text.to_owned(), Self(network.trunc())));
        }
        Ok(Self(network))
    }
}

/// An address that webhooks aren't allowed to call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", t!(webhooks.address_blocked, address, reason = because))]
pub struct ForbiddenAddress {
    pub address: IpAddr,
    /// The reason for the block, which names the kind of address, such as loopback.
    pub because: &'static str,
}

/// Checks that an address is allowed. Call this for each address that a host name resolves to. If an IPv6 address
/// embeds IPv4 addresses, those must be allowed too.
pub fn check_address(address: IpAddr, allow: &[AllowedNetwork]) -> Result<(), ForbiddenAddress> {
    if allow.iter().any(|network| network.contains(address)) {
        return Ok(());
    }
    let because = match address {
        IpAddr::V4(v4) => blocked_reason_v4(v4),
        IpAddr::V6(v6) => {
            let carried = embedded_ipv4(v6);
            if let Some(error) = carried.iter().find_map(|v4| check_address((*v4).into(), allow).err()) {
                return Err(ForbiddenAddress { address, because: error.because });
            }
            if carried.is_empty() { blocked_reason_v6(v6) } else { None }
        }
    };
    because.map_or(Ok(()), |because| Err(ForbiddenAddress { address, because }))
}

const fn v4_net(a: u8, b: u8, c: u8, d: u8, prefix: u8) -> Ipv4Net {
    Ipv4Net::new_assert(Ipv4Addr::new(a, b, c, d), prefix)
}

/// The IANA IPv4 Special-Purpose Address Registry, plus Azure's platform address, which is only reachable inside Azure.
/// The first match wins.
const SPECIAL_V4: [(Ipv4Net, &str); 18] = [
    (v4_net(0, 0, 0, 0, 32), t!(webhooks.unspecified)),
    (v4_net(0, 0, 0, 0, 8), t!(webhooks.this_network)),
    (v4_net(10, 0, 0, 0, 8), PRIVATE),
    (v4_net(100, 64, 0, 0, 10), t!(webhooks.shared_network)),
    (v4_net(127, 0, 0, 0, 8), LOOPBACK),
    (v4_net(168, 63, 129, 16, 32), t!(webhooks.cloud_platform)),
    (v4_net(169, 254, 0, 0, 16), LINK_LOCAL),
    (v4_net(172, 16, 0, 0, 12), PRIVATE),
    (v4_net(192, 0, 0, 0, 24), t!(webhooks.reserved_for_protocols)),
    (v4_net(192, 0, 2, 0, 24), DOCUMENTATION),
    (v4_net(192, 88, 99, 0, 24), t!(webhooks.relay)),
    (v4_net(192, 168, 0, 0, 16), PRIVATE),
    (v4_net(198, 18, 0, 0, 15), BENCHMARKS),
    (v4_net(198, 51, 100, 0, 24), DOCUMENTATION),
    (v4_net(203, 0, 113, 0, 24), DOCUMENTATION),
    (v4_net(224, 0, 0, 0, 4), MULTICAST),
    (v4_net(255, 255, 255, 255, 32), t!(webhooks.broadcast)),
    (v4_net(240, 0, 0, 0, 4), RESERVED),
];

const PRIVATE: &str = t!(webhooks.private_network);
const LOOPBACK: &str = t!(webhooks.loopback);
const LINK_LOCAL: &str = t!(webhooks.link_local);
const DOCUMENTATION: &str = t!(webhooks.reserved_for_documentation);
const BENCHMARKS: &str = t!(webhooks.reserved_for_benchmarks);
const MULTICAST: &str = t!(webhooks.multicast);
const RESERVED: &str = t!(webhooks.reserved);

fn blocked_reason_v4(address: Ipv4Addr) -> Option<&'static str> {
    SPECIAL_V4.iter().find(|(network, _)| network.contains(&address)).map(|(_, reason)| *reason)
}

const fn v6_net(a: u16, b: u16, c: u16, d: u16, prefix: u8) -> Ipv6Net {
    Ipv6Net::new_assert(Ipv6Addr::new(a, b, c, d, 0, 0, 0, 0), prefix)
}

/// The IANA IPv6 Special-Purpose Address Registry. All other global unicast addresses are allowed. The first match
/// wins.
const SPECIAL_V6: [(Ipv6Net, &str); 14] = [
    (Ipv6Net::new_assert(Ipv6Addr::UNSPECIFIED, 128), t!(webhooks.unspecified)),
    (Ipv6Net::new_assert(Ipv6Addr::LOCALHOST, 128), LOOPBACK),
    // Each network chooses the position of the embedded IPv4 address (RFC 8215), so the whole range is blocked.
    (v6_net(0x64, 0xff9b, 1, 0, 48), t!(webhooks.translated)),
    (v6_net(0x100, 0, 0, 0, 64), t!(webhooks.discard)),
    (v6_net(0x2001, 2, 0, 0, 48), BENCHMARKS),
    (v6_net(0x2001, 0x10, 0, 0, 28), t!(webhooks.orchid)),
    (v6_net(0x2001, 0x20, 0, 0, 28), t!(webhooks.orchid)),
    (v6_net(0x2001, 0xdb8, 0, 0, 32), DOCUMENTATION),
    (v6_net(0x2001, 0, 0, 0, 23), t!(webhooks.reserved_for_ipv6_protocols)),
    (v6_net(0x3fff, 0, 0, 0, 20), DOCUMENTATION),
    (v6_net(0xfc00, 0, 0, 0, 7), t!(webhooks.unique_local)),
    (v6_net(0xfe80, 0, 0, 0, 10), LINK_LOCAL),
    (v6_net(0xfec0, 0, 0, 0, 10), t!(webhooks.site_local)),
    (v6_net(0xff00, 0, 0, 0, 8), MULTICAST),
];

/// The range that IANA allocates for global unicast (RFC 4291 §2.4).
const GLOBAL_UNICAST: Ipv6Net = v6_net(0x2000, 0, 0, 0, 3);

fn blocked_reason_v6(address: Ipv6Addr) -> Option<&'static str> {
    let special = SPECIAL_V6.iter().find(|(network, _)| network.contains(&address)).map(|(_, reason)| *reason);
    special.or_else(|| (!GLOBAL_UNICAST.contains(&address)).then_some(RESERVED))
}

/// Returns the embedded IPv4 addresses that packets for this address are forwarded to.
fn embedded_ipv4(address: Ipv6Addr) -> Vec<Ipv4Addr> {
    let v4 = |high: u16, low: u16| Ipv4Addr::from((u32::from(high) << 16) | u32::from(low));
    match address.segments() {
        // `::` and `::1` aren't IPv4-compatible addresses.
        [0, 0, 0, 0, 0, 0, 0, 0 | 1] => Vec::new(),
        // IPv4-mapped, IPv4-compatible, and translated (RFC 4291 §2.5.5, RFC 2765, RFC 6052).
        [0, 0, 0, 0, 0, 0xffff | 0, high, low]
        | [0, 0, 0, 0, 0xffff, 0, high, low]
        | [0x64, 0xff9b, 0, 0, 0, 0, high, low] => vec![v4(high, low)],
        // 6to4 (RFC 3056).
        [0x2002, high, low, ..] => vec![v4(high, low)],
        // Teredo: the server's address, and the client's with its bits inverted (RFC 4380 §4).
        [0x2001, 0, high, low, _, _, client_high, client_low] => vec![v4(high, low), v4(!client_high, !client_low)],
        _ => Vec::new(),
    }
}
