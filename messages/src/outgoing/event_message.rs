//! The content of a channel's message about an event, from which each chat format is built.

use crate::brief::{RequestBrief, SessionBrief, TimingBrief};
use governance::timing::zone::Tz;
use governance::wire::accounts::OrganizationRef;
use governance::wire::events::EventView;

#[derive(Clone, Debug)]
pub struct EventMessage<'a> {
    pub(super) event: &'a EventView,
    pub(super) request: Option<&'a RequestBrief>,
    pub(super) session: Option<&'a SessionBrief>,
    pub(super) timing: TimingBrief,
    pub(super) organization: &'a OrganizationRef,
    pub(super) zone: Tz,
    pub(super) public_url: &'a str,
}

impl<'a> EventMessage<'a> {
    /// `request` and `session` are the current state of the event's request and session. If the channel doesn't
    /// subscribe to rejections, leave `request.rejection_comment` empty, so that the message about the rejecting review
    /// quotes the comment instead. `public_url` has no trailing slash.
    pub fn new(
        event: &'a EventView,
        request: Option<&'a RequestBrief>,
        session: Option<&'a SessionBrief>,
        organization: &'a OrganizationRef,
        zone: Tz,
        public_url: &'a str,
    ) -> Self {
        Self { event, request, session, timing: TimingBrief::default(), organization, zone, public_url }
    }

    #[must_use]
    pub fn with_timing(self, timing: TimingBrief) -> Self {
        Self { timing, ..self }
    }
}
