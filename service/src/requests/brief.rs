//! Builds the summaries of requests and break-glass sessions for emails and chat messages.

use crate::blocking::blocking;
use crate::store::{Tx, break_glass, message_settings, payloads, requests, tokens};
use crate::{Error, System};
use governance::Facts;
use governance::ids::OrganizationId;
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
    let token = match request.token {
        Some(id) => tokens::names(tx, organization, [id]).await?.remove(&id),
        None => None,
    };
    let (base_url, now) = (system.base_url().to_owned(), system.now());
    if !PayloadBrief::is_required_for(request.action) {
        let shows_changes = message_settings::read(tx, organization).await?.show_changes;
        let summary = if shows_changes { payloads::summary(tx, request.id).await? } else { None };
        let payload = summary.as_ref().and_then(PayloadBrief::from_summary);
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
