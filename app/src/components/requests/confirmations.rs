//! What an approver confirms in a dialog. The form says which reasons it showed, so that a later one stops the approval.

use governance::Digest;
use governance::wire::requests::RequestWithContext;

use super::hidden_chars::reveal_hidden;

/// Enough of a digest to tell the reasons of one form apart.
const FINGERPRINT_CHARS: usize = 12;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Confirmations {
    pub reasons: Vec<String>,
    /// The value of the field `confirmed`.
    pub fingerprints: String,
}

impl Confirmations {
    pub fn for_request(request: &RequestWithContext) -> Self {
        let mut all = Self::default();
        all.add(request, "");
        all
    }

    /// Each reason starts with its request's number.
    pub fn for_requests(requests: &[RequestWithContext]) -> Self {
        let mut all = Self::default();
        requests.iter().for_each(|request| all.add(request, &format!("#{}: ", request.number)));
        all
    }

    fn add(&mut self, request: &RequestWithContext, prefix: &str) {
        for reason in request.reasons_to_confirm() {
            self.fingerprints += &format!("{} ", fingerprint(request, &reason));
            self.reasons.push(format!("{prefix}{}", reveal_hidden(&reason).0));
        }
    }
}

/// Returns the message for the first reason that the form didn't show.
pub fn find_unconfirmed_reason(request: &RequestWithContext, fingerprints: &str) -> Option<String> {
    let reason = request
        .reasons_to_confirm()
        .into_iter()
        .find(|reason| !fingerprints.contains(&fingerprint(request, reason)))?;
    Some(t!(decision.objection_meanwhile, objection = reveal_hidden(&reason).0))
}

fn fingerprint(request: &RequestWithContext, reason: &str) -> String {
    let digest = Digest::compute(format!("{} {reason}", request.number)).to_string();
    digest[digest.len() - FINGERPRINT_CHARS..].to_owned()
}
