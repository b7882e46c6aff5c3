//! The result of `audit verify`, which is also its JSON output.

use governance::audit::{Fault, Header, KeyId, TrustedKeys, VerificationSummary};
use serde::Serialize;

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct VerificationResult {
    pub intact: bool,
    /// The name from the export's header. Names aren't signed.
    pub organization_name: String,
    /// The signing key that the export names.
    pub key: KeyId,
    /// The keys passed with `--public-key`. If empty, the key embedded in the export was used.
    pub given_keys: Vec<KeyId>,
    /// A summary of the verified events, if the export is intact.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub verified: Option<VerificationSummary>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fault: Option<FaultWithAdvice>,
}

#[derive(Serialize)]
pub struct FaultWithAdvice {
    #[serde(flatten)]
    pub fault: Fault,
    pub advice: &'static str,
}

impl VerificationResult {
    pub fn new(header: &Header, given: &TrustedKeys, result: Result<VerificationSummary, Fault>) -> Self {
        // Strip control characters, so a name from the file can't inject terminal escape sequences.
        let organization_name = header.organization_name.chars().filter(|letter| !letter.is_control()).collect();
        let (verified, fault) = match result {
            Ok(intact) => (Some(intact), None),
            Err(fault) => (None, Some(FaultWithAdvice { advice: fault.kind.advice(), fault })),
        };
        let (intact, key, given_keys) = (verified.is_some(), header.head.key, given.ids().collect());
        Self { intact, organization_name, key, given_keys, verified, fault }
    }
}
