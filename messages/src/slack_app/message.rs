//! Direct messages that aren't about a request, and the form that all of them share.

use super::blocks::{actions, button, header, link_section, plain, section};
use super::interaction::TEST;
use crate::brief::{RequestBrief, SessionBrief};
use crate::outgoing::Chat;
use crate::outgoing::EventMessage;
use crate::outgoing::slack::{MAX_SECTION_CHARS, escape_line, link};
use governance::timing::zone::Tz;
use governance::wire::accounts::OrganizationRef;
use governance::wire::events::EventView;
use serde_json::Value;

const MAX_LINE_CHARS: usize = 500;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DirectMessage {
    /// One line with a link. Notifications show it, and it replaces blocks that Slack refuses.
    pub text: String,
    pub blocks: Vec<Value>,
}

impl DirectMessage {
    pub(super) fn new(line: &str, (label, url): (&str, &str), blocks: Vec<Value>) -> Self {
        Self { text: format!("{} {}", escape_line(line, MAX_LINE_CHARS), link(label, url)), blocks }
    }

    /// Builds an alert, which reads like its message to a channel.
    pub fn alert(
        event: &EventView,
        request: Option<&RequestBrief>,
        session: Option<&SessionBrief>,
        organization: &OrganizationRef,
        zone: Tz,
        public_url: &str,
    ) -> Self {
        let body = EventMessage::new(event, request, session, organization, zone, public_url).for_slack(Chat::Slack);
        let blocks = body["blocks"].as_array().cloned().unwrap_or_default();
        Self { text: body["text"].as_str().unwrap_or_default().to_owned(), blocks }
    }

    /// Builds the message with the one-time link that links a Slack user to the member who asked for it.
    pub fn link_account(member: &str, organization: &OrganizationRef, url: &str) -> Self {
        let text = t!(slack_app.link_text, member, organization = organization.name);
        let blocks = vec![
            header(t!(slack_app.link_title)),
            section(&plain(&text, MAX_SECTION_CHARS)),
            link_section(t!(slack_app.link_label), url),
        ];
        Self::new(t!(slack_app.link_title), (t!(slack_app.link_label), url), blocks)
    }

    /// Builds the test, whose button shows whether clicks reach the server.
    pub fn test(organization: &OrganizationRef, public_url: &str) -> Self {
        let text = t!(slack_app.test_text, organization = organization.name);
        let blocks = vec![
            header(t!(chat.test_title)),
            section(&plain(&text, MAX_SECTION_CHARS)),
            actions(&[button(TEST, t!(slack_app.test_button), TEST)]),
        ];
        Self::new(&text, (t!(brief.open_product), public_url), blocks)
    }

    /// Replaces a message whose reader must no longer see the request.
    pub fn withdrawn(public_url: &str) -> Self {
        notice(t!(slack_app.withdrawn), public_url)
    }
}

/// Builds a short message with a link to Countersign, such as the outcome of a click.
pub fn notice(text: &str, url: &str) -> DirectMessage {
    let blocks = vec![section(&plain(text, MAX_SECTION_CHARS)), link_section(t!(brief.open_product), url)];
    DirectMessage::new(text, (t!(brief.open_product), url), blocks)
}
