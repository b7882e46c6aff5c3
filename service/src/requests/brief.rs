//! Builds the summaries of requests and break-glass sessions for emails and chat messages.

use crate::blocking::blocking;
use crate::store::{Tx, break_glass, message_settings, payloads, requests, tokens};
use crate::{Error, System};
use governance::Facts;
use governance::change_summary::ChangeSummary;
use governance::ids::{OrganizationId, RequestId};
use governance::request::Request;
use governance::wire::events::EventView;
use messages::brief::{PayloadBrief, RequestBrief, SessionBrief};

/// Builds the current summary of a request that was loaded in this transaction.
pub(crate) async fn load_brief(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    request: Request,
    facts: &Facts,
) -> Result<RequestBrief, Error> {
    let uses_summary = !PayloadBrief::is_required_for(request.action);
    let summary = if uses_summary { load_shown_summary(tx, organization, request.id).await? } else { None };
    load_brief_with_summary(tx, system, organization, request, facts, summary.as_ref()).await
}

/// Returns the summary of a request's changes, unless the organization keeps changes out of messages.
pub(crate) async fn load_shown_summary(
    tx: &Tx,
    organization: OrganizationId,
    id: RequestId,
) -> Result<Option<ChangeSummary>, Error> {
    if message_settings::read(tx, organization).await?.show_changes {
        payloads::summary(tx, id).await
    } else {
        Ok(None)
    }
}

/// Like [`load_brief`], for a caller that has the result of [`load_shown_summary`].
pub(crate) async fn load_brief_with_summary(
    tx: &Tx,
    system: &System,
    organization: OrganizationId,
    request: Request,
    facts: &Facts,
    summary: Option<&ChangeSummary>,
) -> Result<RequestBrief, Error> {
    let token = match request.token {
        Some(id) => tokens::names(tx, organization, [id]).await?.remove(&id),
        None => None,
    };
    let (base_url, now) = (system.base_url().to_owned(), system.now());
    if !PayloadBrief::is_required_for(request.action) {
        let payload = summary.and_then(PayloadBrief::from_summary);
        return Ok(RequestBrief { payload, ..RequestBrief::new(&request, None, token, facts, &base_url, now) });
    }
    let payload = requests::payload(tx, request.id).await?;
    let facts = facts.clone();
    blocking(move || RequestBrief::new(&request, payload.as_ref(), token, &facts, &base_url, now)).await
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
    Ok(Some(SessionBrief::new(&stored.session, &facts.roster, &facts.directory)))
}
