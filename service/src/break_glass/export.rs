//! Sessions as a table for spreadsheets, written like that of the audit log.

use super::Filter;
use super::list::found;
use crate::audit::export::csv::{harmless, written};
use crate::page::Seek;
use crate::store::{facts, organizations};
use crate::{Caller, Error, System};
use chrono::SecondsFormat;
use governance::ids::MemberId;
use governance::wire::break_glass::{SessionState, SessionView};
use governance::wire::directory::TokenScope;
use governance::{Roster, Timestamp};

/// What the columns are called, in their order.
const COLUMNS: [&str; 20] = [
    "startedAt",
    "endedAt",
    "seconds",
    "holder",
    "holderEmail",
    "state",
    "scope",
    "actions",
    "reason",
    "bypassed",
    "policies",
    "freezes",
    "reviewDue",
    "reviewedAt",
    "reviewedBy",
    "justified",
    "account",
    "openFollowUps",
    "id",
    "url",
];

/// An export that is being read.
#[derive(Debug)]
pub struct Export {
    /// A name for the file: "countersign-break-glass-acme-2026-01-07.csv".
    pub file_name: String,
    system: System,
    caller: Caller,
    filter: Filter,
    next: Next,
}

/// What an export has to give next.
#[derive(Debug)]
enum Next {
    Head,
    /// The page behind this cursor.
    Page(Option<String>),
    Nothing,
}

/// Begins an export of the sessions that fit, in the order of the list. Every member may see them.
#[tracing::instrument(skip_all)]
pub async fn begin(system: &System, caller: &Caller, filter: Filter) -> Result<Export, Error> {
    caller.scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let organization = organizations::show(&tx, caller.organization).await?;
    let day = system.now().with_timezone(&facts::settings(&tx, caller.organization).await?.timezone).date_naive();
    Ok(Export {
        file_name: format!("countersign-break-glass-{}-{day}.csv", organization.slug),
        system: system.clone(),
        caller: caller.clone(),
        filter,
        next: Next::Head,
    })
}

impl Export {
    /// The next bytes of the file; `None` at its end. They may be empty before that.
    ///
    /// # Errors
    /// As [`super::list`]; the file is incomplete then.
    pub async fn next(&mut self) -> Result<Option<Vec<u8>>, Error> {
        let after = match &self.next {
            Next::Head => {
                self.next = Next::Page(None);
                return written([COLUMNS]).map(Some);
            }
            Next::Page(after) => after.clone(),
            Next::Nothing => return Ok(None),
        };
        let (system, caller) = (&self.system, &self.caller);
        let tx = system.store.read().await?;
        tx.permissions(caller).await?;
        let facts = facts::load(&tx, caller.organization).await?;
        let seek = Seek { after, ..Seek::first() };
        let page = found(&tx, system, caller, &facts, &self.filter, &seek).await?;
        self.next = page.next.map_or(Next::Nothing, |next| Next::Page(Some(next)));
        written(page.items.iter().map(|session| row(session, &facts.roster).map(harmless))).map(Some)
    }
}

fn row(session: &SessionView, roster: &Roster) -> [String; COLUMNS.len()] {
    let instant = |at: Timestamp| at.to_rfc3339_opts(SecondsFormat::Secs, true);
    let email = roster.member(MemberId(session.holder.id)).map(|member| member.email.clone());
    let state = match session.state {
        SessionState::Active => "active",
        SessionState::Ended => "ended",
        SessionState::Revoked => "revoked",
    };
    let review = session.review.as_ref();
    let open = review.map(|review| review.follow_ups.iter().filter(|asked| asked.done_at.is_none()).count());
    let policies = session
        .skipped
        .policies
        .iter()
        .map(|policy| t!(break_glass.policy_version, policy = policy.name, version = policy.version));
    [
        instant(session.started_at),
        session.ended_at.map(instant).unwrap_or_default(),
        session.seconds.to_string(),
        session.holder.name.clone(),
        email.unwrap_or_default(),
        state.to_owned(),
        session.scope_says.clone(),
        session.actions.iter().map(|action| action.key()).collect::<Vec<_>>().join(", "),
        session.reason.clone(),
        session.bypassed.to_string(),
        policies.collect::<Vec<_>>().join("; "),
        session.skipped.freezes.join("; "),
        session.review_due.map(instant).unwrap_or_default(),
        review.map(|review| instant(review.at)).unwrap_or_default(),
        review.map(|review| review.by.name.clone()).unwrap_or_default(),
        review.map(|review| review.justified.to_string()).unwrap_or_default(),
        review.map(|review| review.account.clone()).unwrap_or_default(),
        open.map(|open| open.to_string()).unwrap_or_default(),
        session.id.to_string(),
        session.url.clone(),
    ]
}
