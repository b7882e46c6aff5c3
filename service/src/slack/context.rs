//! Loads what a direct message shows of a request. A click loads the same, so both agree on who can decide.

use crate::requests::load_brief;
use crate::store::{Tx, bound_inputs, log, message_settings, organizations, payloads};
use crate::{Error, System};
use governance::Facts;
use governance::event::Happening;
use governance::ids::{MemberId, OrganizationId};
use governance::request::{ChatContext, Request};
use messages::brief::RequestBrief;
use messages::slack_app::describe_changes;

pub(crate) struct ChatView {
    pub brief: RequestBrief,
    pub bound_files: usize,
    pub context: ChatContext,
}

pub(crate) async fn load_for_chat(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    request: &Request,
    facts: &Facts,
) -> Result<ChatView, Error> {
    let mut brief = load_brief(tx, system, organization, request.clone(), facts).await?;
    let shows_changes = message_settings::read(tx, organization).await?.show_changes;
    let summary = if shows_changes { payloads::summary(tx, request.id).await? } else { None };
    let has_reviewed = |member: &MemberId| request.reviews.iter().any(|review| review.by == *member);
    let comments = log::comments(tx, organization, &[request.id]).await?;
    let bound = bound_inputs::read(tx, request.id).await?;
    let context = ChatContext {
        requires_second_factor: organizations::requires_second_factor(tx, organization).await?,
        shows_all_dangers: describe_changes(&mut brief, request.assessment, summary.as_ref()),
        has_bound_command: !bound.command.is_empty(),
        has_open_change_request: comments.iter().any(|(_, author, comment)| {
            matches!(comment, Happening::RequestCommented { changes_requested: true, .. }) && !has_reviewed(author)
        }),
    };
    Ok(ChatView { brief, bound_files: bound.files.len(), context })
}
