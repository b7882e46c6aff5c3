//! TLS configuration for `--ca-file`.

use super::CliFailure;
use std::path::Path;
use ureq::tls::{Certificate, PemItem, RootCerts, TlsConfig, parse_pem};

/// Builds a configuration that trusts only the certificates in a PEM file. Fails if the file contains none.
pub fn config_from_ca_file(file: &Path) -> Result<TlsConfig, CliFailure> {
    let name = file.display();
    let pem = std::fs::read(file).map_err(|error| CliFailure::InvalidInput(format!("{name}: {error}")))?;
    let certificate = |item| match item {
        Ok(PemItem::Certificate(certificate)) => Some(certificate),
        _ => None,
    };
    let certificates: Vec<Certificate<'static>> = parse_pem(&pem).filter_map(certificate).collect();
    if certificates.is_empty() {
        return Err(CliFailure::InvalidInput(t!(connection.no_certificate, file = name)));
    }
    Ok(TlsConfig::builder().root_certs(RootCerts::new_with_certs(&certificates)).build())
}
