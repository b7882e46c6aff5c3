//! Tests of which IP addresses webhooks can call (SSRF protection).

use messages::outgoing::{AllowedNetwork, check_address};
use proptest::prelude::*;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

fn refusal_reason(address: &str, allow: &[&str]) -> Option<&'static str> {
    let allow: Vec<AllowedNetwork> = allow.iter().map(|network| network.parse().unwrap()).collect();
    check_address(address.parse().unwrap(), &allow).err().map(|refused| refused.because)
}

#[test]
fn public_addresses_are_allowed() {
    for address in [
        "1.1.1.1",
        "8.8.8.8",
        "9.255.255.255",
        "11.0.0.0",
        "93.184.215.14",
        "100.63.255.255",
        "100.128.0.0",
        "126.255.255.255",
        "128.0.0.1",
        "168.63.129.15",
        "169.253.255.255",
        "169.255.0.0",
        "172.15.255.255",
        "172.32.0.0",
        "192.0.1.0",
        "192.0.3.0",
        "192.167.255.255",
        "192.169.0.0",
        "198.17.255.255",
        "198.20.0.0",
        "203.0.112.255",
        "203.0.114.0",
        "223.255.255.255",
        "2606:4700:4700::1111",
        "2001:4860:4860::8888",
        "2a00:1450:4001:80e::200e",
        "2001:200::1",
        "2003::1",
        "2001:db7::1",
        "2001:db9::1",
        "3ffe::1",
        "3fff:1000::1",
    ] {
        assert_eq!(refusal_reason(address, &[]), None, "{address}");
    }
}

#[test]
fn non_public_addresses_are_refused() {
    for (address, word) in [
        ("0.0.0.0", "unspecified"),
        ("0.1.2.3", "this network"),
        ("10.0.0.0", "private"),
        ("10.255.255.255", "private"),
        ("100.64.0.0", "shared"),
        ("100.100.100.200", "shared"),
        ("100.127.255.255", "shared"),
        ("127.0.0.1", "loopback"),
        ("127.255.255.254", "loopback"),
        ("168.63.129.16", "platform"),
        ("169.254.0.0", "link-local"),
        ("169.254.169.254", "link-local"),
        ("169.254.170.2", "link-local"),
        ("172.16.0.1", "private"),
        ("172.31.255.255", "private"),
        ("192.0.0.1", "protocols"),
        ("192.0.0.192", "protocols"),
        ("192.0.2.1", "documentation"),
        ("192.88.99.1", "6to4"),
        ("192.168.0.0", "private"),
        ("192.168.255.255", "private"),
        ("198.18.0.0", "benchmarks"),
        ("198.19.255.255", "benchmarks"),
        ("198.51.100.7", "documentation"),
        ("203.0.113.7", "documentation"),
        ("224.0.0.1", "multicast"),
        ("239.255.255.250", "multicast"),
        ("240.0.0.1", "reserved"),
        ("255.255.255.254", "reserved"),
        ("255.255.255.255", "broadcast"),
        ("::", "unspecified"),
        ("::1", "loopback"),
        ("64:ff9b:1::1", "translation"),
        ("64:ff9b:1:ffff:ffff:ffff:ffff:ffff", "translation"),
        ("100::1", "discard-only"),
        ("2001:2::1", "benchmarks"),
        ("2001:10::1", "ORCHID"),
        ("2001:2f:ffff::1", "ORCHID"),
        ("2001:1::1", "protocols"),
        ("2001:1ff:ffff::1", "protocols"),
        ("2001:db8::1", "documentation"),
        ("2001:db8:ffff:ffff::1", "documentation"),
        ("3fff:fff:ffff::1", "documentation"),
        ("fc00::1", "private"),
        ("fd00:ec2::254", "private"),
        ("fdff:ffff::1", "private"),
        ("fe80::1", "link-local"),
        ("febf::1", "link-local"),
        ("fec0::1", "site-local"),
        ("feff::1", "site-local"),
        ("ff02::1", "multicast"),
        // Unassigned ranges.
        ("0:0:0:1::1", "reserved"),
        ("64:ff9b:2::1", "reserved"),
        ("1fff::1", "reserved"),
        ("4000::1", "reserved"),
        ("5f00::1", "reserved"),
        ("fe00::1", "reserved"),
    ] {
        let because = refusal_reason(address, &[]).unwrap_or_else(|| panic!("{address} may be called"));
        assert!(because.contains(word), "{address}: {because}");
    }
}

/// Returns every IPv6 form that embeds this IPv4 address.
fn ipv6_embeddings(v4: Ipv4Addr) -> Vec<Ipv6Addr> {
    let [a, b, c, d] = v4.octets().map(u16::from);
    let (high, low) = ((a << 8) | b, (c << 8) | d);
    vec![
        Ipv6Addr::new(0, 0, 0, 0, 0, 0xffff, high, low),
        Ipv6Addr::new(0, 0, 0, 0, 0, 0, high, low),
        Ipv6Addr::new(0, 0, 0, 0, 0xffff, 0, high, low),
        Ipv6Addr::new(0x64, 0xff9b, 0, 0, 0, 0, high, low),
        Ipv6Addr::new(0x2002, high, low, 0, 0, 0, 0, 1),
        Ipv6Addr::new(0x2002, high, low, 9, 0x808, 0x808, 0x808, 0x808),
        // Teredo, with the address as the server and then as the client. The other address is public.
        Ipv6Addr::new(0x2001, 0, high, low, 0, 0, !0x808, !0x808),
        Ipv6Addr::new(0x2001, 0, 0x808, 0x808, 0, 0, !high, !low),
    ]
}

#[test]
fn ipv4_address_embedded_in_ipv6_is_checked() {
    for hidden in ["127.0.0.1", "10.1.2.3", "169.254.169.254", "192.168.1.1", "100.64.0.1", "224.0.0.1"] {
        let hidden: Ipv4Addr = hidden.parse().unwrap();
        for form in ipv6_embeddings(hidden) {
            let refused = check_address(form.into(), &[]).unwrap_err();
            let itself = check_address(hidden.into(), &[]).unwrap_err();
            assert_eq!((refused.address, refused.because), (form.into(), itself.because), "{form}");
        }
    }
    for form in ipv6_embeddings(Ipv4Addr::new(8, 8, 4, 4)) {
        assert_eq!(check_address(form.into(), &[]), Ok(()), "{form}");
    }
    assert!(refusal_reason("::2", &[]).is_some(), "0.0.0.2");
    assert!(refusal_reason("::ffff:0.0.0.0", &[]).is_some());
    assert!(refusal_reason("::ffff:0.0.0.1", &[]).is_some());
}

#[test]
fn allowlist_permits_only_the_listed_networks() {
    assert_eq!(refusal_reason("10.1.2.3", &["10.0.0.0/8"]), None);
    assert_eq!(refusal_reason("::ffff:10.1.2.3", &["10.0.0.0/8"]), None, "the same address");
    assert_eq!(refusal_reason("::1", &["::1/128"]), None);
    assert_eq!(refusal_reason("127.0.0.1", &["127.0.0.1"]), None);
    assert_eq!(refusal_reason("fd12::1", &["10.0.0.0/8", "fd00::/8"]), None);
    assert_eq!(refusal_reason("192.168.0.1", &["0.0.0.0/0"]), None);
    for (address, allow) in [
        ("127.0.0.2", "127.0.0.1"),
        ("127.0.0.1", "::1/128"),
        ("::1", "127.0.0.1"),
        ("11.0.0.1", "12.0.0.0/8"),
        ("fd12::1", "0.0.0.0/0"),
        ("10.0.0.1", "::/0"),
    ] {
        let public = address == "11.0.0.1";
        assert_eq!(refusal_reason(address, &[allow]).is_none(), public, "{address} {allow}");
    }
}

#[test]
fn teredo_address_needs_both_embedded_addresses_allowed() {
    let teredo = "2001:0:0a00:0001::f5ff:fffd"; // Server 10.0.0.1, client 10.0.0.2 (bits inverted).
    assert!(refusal_reason(teredo, &[]).is_some());
    assert!(refusal_reason(teredo, &["10.0.0.1"]).is_some());
    assert!(refusal_reason(teredo, &["10.0.0.2"]).is_some());
    assert_eq!(refusal_reason(teredo, &["10.0.0.1", "10.0.0.2"]), None);
}

#[test]
fn network_is_parsed_and_displayed() {
    for (text, expected) in [
        ("10.0.0.0/8", "10.0.0.0/8"),
        (" ::1/128 ", "::1/128"),
        ("::1", "::1/128"),
        ("127.0.0.1", "127.0.0.1/32"),
        ("fd00::/8", "fd00::/8"),
        ("0.0.0.0/0", "0.0.0.0/0"),
    ] {
        assert_eq!(text.parse::<AllowedNetwork>().unwrap().to_string(), expected);
    }
    let parse_error = |text: &str| text.parse::<AllowedNetwork>().unwrap_err().to_string();
    assert_eq!(parse_error("10.1.0.0/8"), "`10.1.0.0/8` has digits after its first 8 bits: the network is 10.0.0.0/8");
    for text in ["", "10.0.0.0/33", "10.0.0", "localhost", "10.0.0.0/8,::1", "::/129", "10.0.0.0/", "[::1]"] {
        assert_eq!(
            parse_error(text),
            format!("`{text}` must be an address, or a network such as 10.0.0.0/8 or fd00::/8")
        );
    }
}

#[test]
fn refusal_names_the_address_and_the_reason() {
    let refused = check_address("169.254.169.254".parse().unwrap(), &[]).unwrap_err();
    assert_eq!(refused.to_string(), "169.254.169.254 can't be called: it is a link-local address");
}

proptest! {
    /// The standard library serves as an independent check for the ranges that it knows.
    #[test]
    fn addresses_that_std_classifies_as_special_are_refused(bits: u32) {
        let v4 = Ipv4Addr::from(bits);
        let special = v4.is_private() || v4.is_loopback() || v4.is_link_local() || v4.is_multicast()
            || v4.is_broadcast() || v4.is_documentation() || v4.is_unspecified();
        let refused = check_address(v4.into(), &[]).is_err();
        prop_assert!(refused || !special);
        for form in ipv6_embeddings(v4) {
            prop_assert_eq!(check_address(form.into(), &[]).is_err(), refused, "{}", form);
        }
    }

    #[test]
    fn allowlisted_address_is_allowed_and_special_ipv6_is_otherwise_refused(bits: u128) {
        let (v6, v4) = (Ipv6Addr::from(bits), Ipv4Addr::from((bits >> 96) as u32));
        for address in [IpAddr::from(v6), v4.into()] {
            prop_assert_eq!(check_address(address, &[address.to_string().parse().unwrap()]), Ok(()));
        }
        let special = v6.is_loopback() || v6.is_unspecified() || v6.is_multicast() || v6.is_unique_local()
            || v6.is_unicast_link_local();
        prop_assert!(check_address(v6.into(), &[]).is_err() || !special);
    }
}
