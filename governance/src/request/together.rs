//! Checks which requests can be approved or rejected together in one bulk review.

use super::Request;
use crate::action::Action;
use crate::fields::FieldErrors;
use crate::payload::Digest;
use std::fmt;

/// The maximum number of requests in a bulk review, small enough to read them all before deciding.
pub const TOGETHER_MOST: usize = 50;

/// The action and payload digest that all requests in a bulk review must share. Their targets and reasons can differ,
/// and are listed for the reviewer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Matter {
    pub action: Action,
    pub digest: Digest,
}

/// The part in which two [`BulkReviewKey`]s differ.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Difference {
    Action,
    Payload,
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Action => t!(requests.different_action),
            Self::Payload => t!(requests.different_payload),
        })
    }
}

impl Matter {
    /// Returns the part that differs from `other`, or `None` if both requests can be reviewed together.
    pub fn difference(self, other: Self) -> Option<Difference> {
        match self {
            _ if self.action != other.action => Some(Difference::Action),
            _ if self.digest != other.digest => Some(Difference::Payload),
            _ => None,
        }
    }

    /// Returns the key that all `keys` share. Otherwise fails with the index and mismatch of each key that differs from
    /// the first, or with an empty list if `keys` is empty.
    pub fn of_all(matters: &[Self]) -> Result<Self, Vec<(usize, Difference)>> {
        let Some(first) = matters.first() else { return Err(Vec::new()) };
        let differ = matters.iter().enumerate().filter_map(|(place, matter)| Some((place, first.difference(*matter)?)));
        let differ: Vec<_> = differ.collect();
        if differ.is_empty() { Ok(*first) } else { Err(differ) }
    }
}

impl From<&Request> for Matter {
    fn from(request: &Request) -> Self {
        Self { action: request.action, digest: request.digest }
    }
}

/// Checks that there are 1 to [`MAX_BULK_REVIEW_REQUESTS`] requests, all with the same action and payload. Errors are
/// reported on the field `requests`.
pub fn check_together(requests: &[Request]) -> Result<(), FieldErrors> {
    let no = |message: String| Err(FieldErrors::one("requests", message));
    if requests.is_empty() {
        return no(t!(requests.choose_one).to_owned());
    }
    if requests.len() > TOGETHER_MOST {
        return no(t!(requests.choose_fewer, max = TOGETHER_MOST));
    }
    let matters: Vec<Matter> = requests.iter().map(Matter::from).collect();
    match Matter::of_all(&matters) {
        Ok(_) => Ok(()),
        Err(differ) => {
            let first = requests[0].number;
            let named = differ
                .iter()
                .map(|(place, how)| t!(requests.request_differs, number = requests[*place].number, difference = how));
            let named: Vec<_> = named.collect();
            let named = named.join(", ");
            no(t!(requests.not_alike, first, differences = named))
        }
    }
}
