//! Decides how much of a member's attention a notification takes (docs/guides/notifications.md, "Requests").

use crate::event::EventKind;
use crate::ids::MemberId;
use crate::organization::action::Action;
use crate::organization::people::Roster;
use crate::request::Request;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Attention {
    /// In the bell's list, as already read.
    Listed,
    /// Counted by the bell.
    Unread,
    /// Counted by the bell, and sent by email and as a direct message.
    Sent,
}

impl Attention {
    /// Returns the attention that an event of the request gets from a member who is notified of it.
    pub fn for_event(event: EventKind, request: &Request, member: MemberId, roster: &Roster) -> Self {
        use EventKind as K;
        let is_break_glass = request.session.is_some() || request.action == Action::BreakGlassInitiate;
        let (for_requester, for_others) = match event {
            _ if is_break_glass => (Self::Sent, Self::Sent),
            K::RequestClaimed | K::RequestSucceeded => (Self::Listed, Self::Listed),
            K::RequestApproved | K::RequestReady => (Self::Sent, Self::Unread),
            _ => (Self::Sent, Self::Sent),
        };
        let is_requester = request.requester == member || roster.co_requester(request.id) == Some(member);
        if is_requester { for_requester } else { for_others }
    }
}
