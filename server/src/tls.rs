//! Sets up TLS, and turns its errors into messages that an administrator can act on.

use std::error::Error;

use rustls::CertificateError as Bad;

/// Call this before building a client. Later calls do nothing.
pub(crate) fn install_provider() {
    #[expect(deprecated, reason = "the other provider would be a second library of cryptography")]
    let _ = rustls::crypto::ring::default_provider().install_default();
}

/// Finds the TLS error in an error's chain of sources, at any depth.
pub fn find_tls_error<'a>(error: &'a (dyn Error + 'static)) -> Option<&'a rustls::Error> {
    // `io::Error::source` skips the error that it wraps, so unwrap that error explicitly.
    let wrapped = || find_tls_error(error.downcast_ref::<std::io::Error>()?.get_ref()?);
    error.downcast_ref().or_else(wrapped).or_else(|| find_tls_error(error.source()?))
}

/// Describes a TLS error, with advice for certificate errors. The message has no final period.
pub fn describe_error(error: &rustls::Error) -> String {
    let rustls::Error::InvalidCertificate(bad) = error else { return error.to_string() };
    let message = match bad {
        Bad::UnknownIssuer => {
            t!(email.certificate_unknown)
        }
        Bad::Expired | Bad::ExpiredContext { .. } => t!(email.certificate_expired),
        Bad::NotValidYet | Bad::NotValidYetContext { .. } => {
            t!(email.certificate_not_yet_valid)
        }
        Bad::Other(other) if format!("{other:?}").contains("CaUsedAsEndEntity") => {
            t!(email.certificate_of_authority)
        }
        // For the remaining errors, rustls's own message already says what it expected.
        other => return other.to_string(),
    };
    message.to_owned()
}

#[cfg(test)]
mod tests {
    use std::io;
    use std::sync::Arc;

    use rustls::OtherError;

    use super::*;

    #[test]
    fn certificate_error_message_includes_advice() {
        let message_for = |bad: Bad| {
            // Connections report a TLS error wrapped in two layers of I/O errors.
            let error = io::Error::other(io::Error::other(rustls::Error::InvalidCertificate(bad)));
            describe_error(find_tls_error(&error).unwrap())
        };
        let unknown = message_for(Bad::UnknownIssuer);
        assert!(unknown.contains("unknown authority") && unknown.contains("SSL_CERT_FILE"), "{unknown}");
        let ca_as_leaf = message_for(Bad::Other(OtherError(Arc::new(io::Error::other("CaUsedAsEndEntity")))));
        assert!(ca_as_leaf.contains("CA:FALSE") && !ca_as_leaf.contains("OtherError"), "{ca_as_leaf}");
        assert!(find_tls_error(&io::Error::other("refused")).is_none());
    }
}
