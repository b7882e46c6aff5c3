//! Checks which requests can be approved or rejected together in one bulk review.

use super::Request;
use crate::organization::action::Action;
use crate::payloads::payload::Digest;
use crate::support::fields::FieldErrors;
use std::fmt;

/// The maximum number of requests in a bulk review, small enough to read them all before deciding.
pub const MAX_BULK_REVIEW_REQUESTS: usize = 50;

/// Requests in a bulk review share their action, and their digest or their pipeline run. Their targets and reasons can
/// differ, and are listed for the reviewer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BulkReviewKey<'a> {
    pub action: Action,
    pub digest: Digest,
    /// The run that an ID token has proved.
    pub run: Option<&'a str>,
}

/// The part in which two [`BulkReviewKey`]s differ.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BulkReviewMismatch {
    Action,
    Payload,
}

impl fmt::Display for BulkReviewMismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Action => t!(requests.different_action),
            Self::Payload => t!(requests.different_payload),
        })
    }
}

impl BulkReviewKey<'_> {
    /// Returns the part that differs from `other`, or `None` if both requests can be reviewed together.
    pub fn difference(self, other: Self) -> Option<BulkReviewMismatch> {
        match self {
            _ if self.action != other.action => Some(BulkReviewMismatch::Action),
            _ if self.run.is_some() && self.run == other.run => None,
            _ if self.digest != other.digest => Some(BulkReviewMismatch::Payload),
            _ => None,
        }
    }

    /// Returns the key that all `keys` share. Otherwise fails with the index and mismatch of each key that differs from
    /// the first, or with an empty list if `keys` is empty.
    pub fn common_key(keys: &[Self]) -> Result<Self, Vec<(usize, BulkReviewMismatch)>> {
        let Some(first) = keys.first() else { return Err(Vec::new()) };
        let mismatches = keys.iter().enumerate().filter_map(|(index, key)| Some((index, first.difference(*key)?)));
        let mismatches: Vec<_> = mismatches.collect();
        if mismatches.is_empty() { Ok(*first) } else { Err(mismatches) }
    }
}

impl<'a> From<&'a Request> for BulkReviewKey<'a> {
    fn from(request: &'a Request) -> Self {
        Self { action: request.action, digest: request.digest, run: request.verified_run.run.as_deref() }
    }
}

/// Checks that there are 1 to [`MAX_BULK_REVIEW_REQUESTS`] requests, all with matching [`BulkReviewKey`]s. Errors are
/// reported on the field `requests`.
pub fn check_bulk_review(requests: &[Request]) -> Result<(), FieldErrors> {
    let fail = |message: String| Err(FieldErrors::one("requests", message));
    if requests.is_empty() {
        return fail(t!(requests.choose_one).to_owned());
    }
    if requests.len() > MAX_BULK_REVIEW_REQUESTS {
        return fail(t!(requests.choose_fewer, max = MAX_BULK_REVIEW_REQUESTS));
    }
    let keys: Vec<BulkReviewKey<'_>> = requests.iter().map(BulkReviewKey::from).collect();
    match BulkReviewKey::common_key(&keys) {
        Ok(_) => Ok(()),
        Err(mismatches) => {
            let first = requests[0].number;
            let descriptions = mismatches.iter().map(|(index, mismatch)| {
                t!(requests.request_differs, number = requests[*index].number, difference = mismatch)
            });
            let descriptions: Vec<_> = descriptions.collect();
            let descriptions = descriptions.join(", ");
            fail(t!(requests.not_alike, first, differences = descriptions))
        }
    }
}
