//! Countersign as an OpenID Connect issuer (docs/guides/credentials.md). Only a [claim](crate::requests::claim)
//! returns tokens, and the [renewal](crate::requests::renew_tokens) of a person's access.

mod issuer;
mod people_trust;
mod show;
mod trust;

pub use issuer::Issuer;
pub use people_trust::people_trust;
pub use show::show;
pub use trust::{CredentialTrust, trust};
