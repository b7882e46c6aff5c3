//! Loads what a direct message shows of a request. A click loads the same, so both agree on who can decide.

use crate::requests::{ShownChanges, has_objections, load_brief_without_changes};
use crate::store::Tx;
use crate::store::organization::organizations;
use crate::store::outgoing::message_settings;
use crate::store::requests::bound_inputs;
use crate::{Caller, Error, System};
use governance::request::{ChatContext, Request};
use governance::{Facts, StateName};
use messages::brief::{PayloadBrief, RequestBrief};
use messages::slack_app::{JobBrief, describe_changes};

pub(crate) struct ChatView {
    pub brief: RequestBrief,
    pub bound_files: usize,
    pub job: JobBrief,
    pub context: ChatContext,
}

pub(crate) async fn load_for_chat(
    tx: &Tx,
    system: &System,
    recipient: &Caller,
    request: &Request,
    facts: &Facts,
) -> Result<ChatView, Error> {
    let organization = recipient.organization;
    let changes = ShownChanges::load(tx, system, organization, Some(recipient.member), request, facts).await?;
    let commits = changes.commit_lines();
    // A click approves what the message shows, so it folds no danger.
    let (headings, summary) = changes.describe(request, true);
    let mut brief = load_brief_without_changes(tx, system, organization, request.clone(), facts).await?;
    brief.verb = request.verb(summary.as_ref());
    let shows_all_dangers = describe_changes(&mut brief, request.assessment, summary.as_ref());
    brief.payload = PayloadBrief::with_headings(brief.payload, headings);
    brief.payload = PayloadBrief::with_commits(brief.payload, commits);
    let bound = bound_inputs::read(tx, request.id).await?;
    let mut job = JobBrief::default();
    if !bound.command.is_empty() && message_settings::read(tx, organization).await?.show_changes {
        let target = facts.resources.name(&request.target);
        let shown = Vec::from_iter(target.split(' ').chain(request.options.artifact_for_chat()));
        job.command = reader::command_for_chat(&bound, &shown);
    }
    let context = ChatContext {
        requires_second_factor: organizations::requires_second_factor(tx, organization).await?,
        shows_all_dangers,
        has_bound_command: !bound.command.is_empty() && job.command.is_none(),
        has_objections: request.state.name() == StateName::Pending
            && has_objections(tx, recipient, request.id, system.now()).await?,
    };
    Ok(ChatView { brief, bound_files: bound.files.len(), job, context })
}
