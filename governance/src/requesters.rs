//! Who counts as the requester of a request.

use crate::ids::MemberId;

/// Who counts as the requester: the member who asked, or who started the job that asked. Where the API token of another
/// person opened the request, that person counts, too. Nobody where no request is meant.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Requesters {
    requester: Option<MemberId>,
    other: Option<MemberId>,
}

impl Requesters {
    /// The same with the owner of the API token, if it's someone else.
    #[must_use]
    pub fn and(self, owner: Option<MemberId>) -> Self {
        Self { other: owner.filter(|id| self.requester != Some(*id)), ..self }
    }

    /// Whether a member is one of them.
    pub fn contains(self, id: MemberId) -> bool {
        self.requester == Some(id) || self.other == Some(id)
    }

    /// Each of them.
    pub fn iter(self) -> impl Iterator<Item = MemberId> {
        self.requester.into_iter().chain(self.other)
    }

    /// Replaces each of them.
    #[must_use]
    pub fn map(self, replace: impl Fn(MemberId) -> MemberId) -> Self {
        Self::from(self.requester.map(&replace)).and(self.other.map(replace))
    }

    /// Only those for whom something holds.
    #[must_use]
    pub fn filter(self, holds: impl Fn(MemberId) -> bool) -> Self {
        Self { requester: self.requester.filter(|id| holds(*id)), other: self.other.filter(|id| holds(*id)) }
    }
}

impl From<MemberId> for Requesters {
    fn from(id: MemberId) -> Self {
        Some(id).into()
    }
}

impl From<Option<MemberId>> for Requesters {
    fn from(requester: Option<MemberId>) -> Self {
        Self { requester, other: None }
    }
}
