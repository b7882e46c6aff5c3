//! Builds the summaries of requests and break-glass sessions for emails and chat messages.

use super::commits;
use super::comparison::keep_visible;
use crate::blocking::blocking;
use crate::store::identity::tokens;
use crate::store::outgoing::message_settings;
use crate::store::requests::{self, later_runs, other_requests, payloads, rejections};
use crate::store::{Reader, Tx, break_glass};
use crate::{Caller, Error, System};
use governance::Facts;
use governance::delivery::pipelines::CommitRange;
use governance::ids::{MemberId, OrganizationId};
use governance::payloads::change_summary::ChangeSummary;
use governance::payloads::comparison::{Comparison, Recipient};
use governance::request::{Request, StateName};
use governance::wire::events::EventView;
use governance::wire::requests::{EarlierRejection, IncludedRejection, RunView};
use messages::brief::{PayloadBrief, RequestBrief, SessionBrief};

/// The runs since the base that fit into one line of a message.
const MAX_LATER_RUNS: usize = 2;

/// The changes of a request, as one recipient of a message can see them.
#[derive(Default)]
pub(crate) struct ShownChanges {
    /// `None` if the request has none, or if the organization keeps changes out of messages.
    summary: Option<ChangeSummary>,
    comparison: Option<Comparison>,
    rejections: Vec<String>,
    later_runs: Vec<RunView>,
    commits: Option<CommitRange>,
}

impl ShownChanges {
    /// `recipient` is `None` for a chat channel.
    pub async fn load(
        tx: &Tx,
        system: &System,
        organization: OrganizationId,
        recipient: Option<MemberId>,
        request: &Request,
        facts: &Facts,
    ) -> Result<Self, Error> {
        let mut shown = Self::default();
        if PayloadBrief::is_required_for(request.action) {
            return Ok(shown);
        }
        if let Some(member) = recipient.filter(|_| request.state.name() == StateName::Pending) {
            let reader = Caller::for_member(organization, member, &facts.roster).reader();
            let rejected = other_requests::find_rejected(tx, reader, request, system.now()).await?;
            let rejection = rejected.and_then(|rejected| EarlierRejection::new(&rejected, &facts.roster));
            shown.rejections.extend(rejection.as_ref().map(EarlierRejection::describe));
            if request.is_release() && request.token.is_some() {
                let loaded = requests::read_loaded(tx, Reader::system(organization), request.id, system.now()).await?;
                let rejected = rejections::read_included(tx, reader, &loaded, system.now()).await?;
                let included = IncludedRejection::first_of(&rejected, rejection.as_ref(), &facts.roster);
                shown.rejections.extend(included.as_ref().map(IncludedRejection::describe));
            }
        }
        if !message_settings::read(tx, organization).await?.show_changes {
            return Ok(shown);
        }
        let Some(stored) = payloads::changes(tx, &[request.id]).await?.remove(&request.id) else { return Ok(shown) };
        let recipient = recipient.map_or(Recipient::CHANNEL, Recipient::member);
        let is_compared = stored.comparison.is_some();
        let found = Vec::from_iter(stored.comparison.map(|comparison| (request, comparison)));
        shown.comparison =
            keep_visible(tx, organization, recipient, found, facts, system.now()).await?.remove(&request.id);
        shown.summary = Some(stored.summary);
        let hides_base = is_compared && shown.comparison.is_none();
        if stored.has_commits && !hides_base {
            shown.commits = commits::load_visible(tx, organization, recipient, request, facts, system.now()).await?;
        }

        // A message names only the numbers and states of these runs, on a target that its recipient can read.
        let (reader, now) = (Reader::system(organization), system.now());
        let mut runs = match &mut shown.comparison {
            _ if !request.state.name().is_open() => Vec::new(),
            Some(comparison) => {
                later_runs::runs_since(tx, reader, request, stored.outline.as_ref(), comparison, now).await?
            }
            None if stored.outline.is_some() && !hides_base => {
                later_runs::rollbacks_since_last_release(tx, reader, request, now).await?
            }
            None => Vec::new(),
        };
        // A command at a gate can also concern other projects.
        runs.retain(|run| run.admission.is_none() || recipient.can_read(run, request, &facts.roster));
        shown.later_runs = runs.iter().take(MAX_LATER_RUNS).map(|run| RunView::later(run, "", now)).collect();
        Ok(shown)
    }

    /// Returns the lines below the changes.
    pub fn commit_lines(&self) -> Vec<String> {
        self.commits.as_ref().map(CommitRange::to_text).unwrap_or_default()
    }

    /// Returns the lines above the changes, and the changes. Advice about the payload is left out.
    pub fn describe(self, request: &Request, lists_all_dangers: bool) -> (Vec<String>, Option<ChangeSummary>) {
        let Self { summary, comparison, rejections, later_runs, .. } = self;
        let later = Vec::from_iter(later_runs.iter().map(RunView::describe_as_later)).join(" ");
        let since = comparison.as_ref().map(|found| found.heading(lists_all_dangers));
        let headings = [rejections.join(" "), later].into_iter().filter(|line| !line.is_empty()).chain(since);
        let mut summary = match &comparison {
            Some(found) if lists_all_dangers => Some(found.summary_with_all_dangers(request.assessment)),
            Some(found) => Some(found.shown_summary()),
            None => summary,
        };
        summary.iter_mut().for_each(ChangeSummary::remove_advice);
        (headings.collect(), summary)
    }
}

/// Builds the current summary of a request that was loaded in this transaction. `recipient` is `None` for a channel.
pub(crate) async fn load_brief(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    recipient: Option<MemberId>,
    request: &Request,
    facts: &Facts,
) -> Result<RequestBrief, Error> {
    let changes = ShownChanges::load(tx, system, organization, recipient, request, facts).await?;
    let commits = changes.commit_lines();
    // Chat shows every danger, also in a channel.
    let (headings, summary) = changes.describe(request, recipient.is_none());
    let mut brief = load_brief_without_changes(tx, system, organization, request.clone(), facts).await?;
    brief.verb = request.verb(summary.as_ref());
    brief.payload = brief.payload.or_else(|| PayloadBrief::from_summary_below(headings, summary.as_ref()));
    brief.payload = PayloadBrief::with_commits(brief.payload, commits);
    Ok(brief)
}

/// Like [`load_brief`], but describes the payload only if it's a session or a change of policies.
pub(crate) async fn load_brief_without_changes(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    request: Request,
    facts: &Facts,
) -> Result<RequestBrief, Error> {
    let token = match request.token {
        Some(id) => tokens::names(tx, organization, [id]).await?.remove(&id),
        None => None,
    };
    let (base_url, now) = (system.base_url().to_owned(), system.now());
    let history = requests::request_history::for_views(tx, organization, std::slice::from_ref(&request)).await?;
    let counted = Vec::from_iter(history.values().flat_map(|history| history.approvers(&request, facts)));
    let facts = facts.clone();
    let mut brief = if PayloadBrief::is_required_for(request.action) {
        let payload = requests::payload(tx, request.id).await?;
        blocking(move || RequestBrief::new(&request, payload.as_ref(), token, &facts, &base_url, now)).await?
    } else {
        RequestBrief::new(&request, None, token, &facts, &base_url, now)
    };
    // A finished request has recorded whose approvals counted.
    if (1..brief.approved_by.len()).contains(&counted.len()) {
        brief.approved_by = counted;
    }
    Ok(brief)
}

/// Builds the summary of the break-glass session that an event belongs to.
pub(crate) async fn load_session_brief(
    tx: &Tx,
    organization: OrganizationId,
    event: &EventView,
    facts: &Facts,
) -> Result<Option<SessionBrief>, Error> {
    let Some(session) = &event.session else { return Ok(None) };
    let stored = break_glass::read(tx, organization, session.id).await?;
    Ok(Some(SessionBrief::new(&stored.session, &facts.roster, &facts.resources)))
}
