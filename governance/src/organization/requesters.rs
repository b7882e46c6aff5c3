//! The members who count as the requester of a request.

use crate::ids::MemberId;

/// The members who count as the requester: the member who opened the request or started the job, the API token's
/// owner if that is someone else, and the other person behind a re-run. Empty when a policy is evaluated without a request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Requesters {
    requester: Option<MemberId>,
    token_owner: Option<MemberId>,
    co_requester: Option<MemberId>,
}

impl Requesters {
    /// Adds the API token's owner, unless the owner is the requester.
    #[must_use]
    pub fn and(self, owner: Option<MemberId>) -> Self {
        Self { token_owner: owner.filter(|id| self.requester != Some(*id)), ..self }
    }

    /// Adds the other person behind a re-run ([`crate::Roster::co_requester`]), unless they count already.
    #[must_use]
    pub fn with_co_requester(self, member: Option<MemberId>) -> Self {
        Self { co_requester: member.filter(|id| ![self.requester, self.token_owner].contains(&Some(*id))), ..self }
    }

    pub fn contains(self, id: MemberId) -> bool {
        self.iter().any(|member| member == id)
    }

    pub fn iter(self) -> impl Iterator<Item = MemberId> {
        self.requester.into_iter().chain(self.token_owner).chain(self.co_requester)
    }

    #[must_use]
    pub fn map(self, replace: impl Fn(MemberId) -> MemberId) -> Self {
        Self::from(self.requester.map(&replace))
            .and(self.token_owner.map(&replace))
            .with_co_requester(self.co_requester.map(replace))
    }

    #[must_use]
    pub fn filter(self, predicate: impl Fn(MemberId) -> bool) -> Self {
        Self {
            requester: self.requester.filter(|id| predicate(*id)),
            token_owner: self.token_owner.filter(|id| predicate(*id)),
            co_requester: self.co_requester.filter(|id| predicate(*id)),
        }
    }
}

impl From<MemberId> for Requesters {
    fn from(id: MemberId) -> Self {
        Some(id).into()
    }
}

impl From<Option<MemberId>> for Requesters {
    fn from(requester: Option<MemberId>) -> Self {
        Self { requester, ..Self::default() }
    }
}
