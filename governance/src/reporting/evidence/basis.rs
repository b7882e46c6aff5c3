//! The basis on which a request can run.

use crate::evaluation::evaluate::approvals_by_others;
use crate::organization::people::{Requesters, Roster};
use crate::policy::Approval;
use crate::request::Request;
use serde::{Deserialize, Serialize};
use std::str::FromStr;

/// The basis of an approved request. Unlike [`Basis`](crate::request::Basis), it says who approved.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, strum::IntoStaticStr)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum ApprovalBasis {
    /// Only people other than the requester approved.
    Approved,
    /// The requester's own approval counted.
    SelfApproved,
    /// No policy required an approval.
    NoPolicy,
    BreakGlass,
}

impl ApprovalBasis {
    pub const ALL: &'static [Self] = &[Self::Approved, Self::SelfApproved, Self::NoPolicy, Self::BreakGlass];

    /// Returns the basis of a request that was just approved or claimed.
    pub fn for_request(request: &Request, roster: &Roster) -> Self {
        if request.session.is_some() {
            return Self::BreakGlass;
        }
        let counted = request.enforced().flat_map(|matched| request.counted_approvals(&matched.policy, roster));
        Self::from_approvals(counted, roster.counted_requesters(request.barred_requesters(roster)))
    }

    pub(crate) fn from_approvals(counted: impl Iterator<Item = Approval>, requesters: Requesters) -> Self {
        let counted = Vec::from_iter(counted);
        if counted.is_empty() {
            return Self::NoPolicy;
        }
        let by_others = approvals_by_others(counted.iter().copied(), requesters).count();
        if by_others == counted.len() { Self::Approved } else { Self::SelfApproved }
    }

    pub const fn label(self) -> &'static str {
        match self {
            Self::Approved => t!(evidence.approved),
            Self::SelfApproved => t!(evidence.self_approved),
            Self::NoPolicy => t!(evidence.no_policy),
            Self::BreakGlass => t!(evidence.break_glass),
        }
    }
}

impl FromStr for ApprovalBasis {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        Self::ALL.iter().copied().find(|basis| basis.into_str().eq_ignore_ascii_case(&text.replace('-', "_"))).ok_or(())
    }
}
