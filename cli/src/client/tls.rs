//! The certificate authorities that the command trusts.

use super::CliFailure;
use crate::input::{MAX_IMPORT_BYTES, read_bytes};
use std::path::Path;
use ureq::tls::{Certificate, PemItem, RootCerts, TlsConfig, parse_pem};

/// Trusts the public authorities. The client's own list is empty in this workspace (`migration/no-built-in-roots`).
pub fn public_config() -> TlsConfig {
    let certificates = webpki_root_certs::TLS_SERVER_ROOT_CERTS.iter().map(|der| Certificate::from_der(der));
    trusting(RootCerts::from(certificates))
}

/// Builds a configuration that trusts only the certificates in a PEM file. Fails if the file contains none.
pub fn config_from_ca_file(file: &Path) -> Result<TlsConfig, CliFailure> {
    let name = file.display();
    let pem = read_bytes(&file.to_string_lossy(), MAX_IMPORT_BYTES)
        .map_err(|error| CliFailure::InvalidInput(format!("{name}: {error}")))?;
    let certificate = |item| match item {
        Ok(PemItem::Certificate(certificate)) => Some(certificate),
        _ => None,
    };
    let certificates: Vec<Certificate<'static>> = parse_pem(&pem).filter_map(certificate).collect();
    if certificates.is_empty() {
        return Err(CliFailure::InvalidInput(t!(connection.no_certificate, file = name)));
    }
    Ok(trusting(RootCerts::new_with_certs(&certificates)))
}

fn trusting(roots: RootCerts) -> TlsConfig {
    // It fails only if a provider is already installed.
    #[expect(deprecated, reason = "the other provider would be a second library of cryptography")]
    let _ = rustls::crypto::ring::default_provider().install_default();
    TlsConfig::builder().root_certs(roots).build()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn public_authorities_are_named() {
        assert!(matches!(public_config().root_certs(), RootCerts::Specific(roots) if roots.len() > 100));
    }
}
