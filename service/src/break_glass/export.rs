//! Exports break-glass sessions as CSV, with the same escaping as the audit export.

use super::BreakGlassFilter;
use super::list::find_page;
use crate::audit::export::csv::encode_rows;
use crate::page::PageRequest;
use crate::store::organization::{facts, organizations};
use crate::{Caller, Error, System};
use chrono::SecondsFormat;
use governance::ids::MemberId;
use governance::reporting::report::escape_formula;
use governance::wire::break_glass::{SessionState, SessionView};
use governance::wire::directory::TokenScope;
use governance::{Roster, Timestamp};

const COLUMNS: [&str; 22] = [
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
    "statedFrom",
    "statedUntil",
];

#[derive(Debug)]
pub struct Export {
    /// A suggested file name, such as "countersign-break-glass-acme-2026-01-07.csv".
    pub file_name: String,
    system: System,
    caller: Caller,
    filter: BreakGlassFilter,
    next: SessionExportStage,
}

/// The part of the file that an export produces next.
#[derive(Debug)]
enum SessionExportStage {
    Header,
    /// The page of sessions after this cursor.
    Page(Option<String>),
    Done,
}

/// Starts an export of the matching sessions, in list order. Every member can export them.
#[operation]
pub async fn begin(system: &System, caller: &Caller, filter: BreakGlassFilter) -> Result<Export, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let organization = organizations::load_view(&tx, caller.organization).await?;
    let day = system.now().with_timezone(&facts::settings(&tx, caller.organization).await?.timezone).date_naive();
    Ok(Export {
        file_name: format!("countersign-break-glass-{}-{day}.csv", organization.slug),
        system: system.clone(),
        caller: caller.clone(),
        filter,
        next: SessionExportStage::Header,
    })
}

impl Export {
    /// Returns the next chunk of the file, which can be empty, or `None` at the end. After an error, the file is
    /// incomplete.
    pub async fn next(&mut self) -> Result<Option<Vec<u8>>, Error> {
        let after = match &self.next {
            SessionExportStage::Header => {
                self.next = SessionExportStage::Page(None);
                return encode_rows([COLUMNS]).map(Some);
            }
            SessionExportStage::Page(after) => after.clone(),
            SessionExportStage::Done => return Ok(None),
        };
        let (system, caller) = (&self.system, &self.caller);
        let tx = system.store.for_long_work().read().await?;
        tx.permissions(caller).await?;
        let facts = facts::load(&tx, caller.organization).await?;
        let seek = PageRequest { after, ..PageRequest::first() };
        let page = find_page(&tx, system, caller, &facts, &self.filter, &seek).await?;
        self.next = page.next.map_or(SessionExportStage::Done, |next| SessionExportStage::Page(Some(next)));
        let to_row = |session: &SessionView| to_csv_row(session, &facts.roster).map(escape_formula);
        encode_rows(page.items.iter().map(to_row)).map(Some)
    }
}

fn to_csv_row(session: &SessionView, roster: &Roster) -> [String; COLUMNS.len()] {
    let stated = session.recorded_later.as_ref();
    let instant = |at: Timestamp| at.to_rfc3339_opts(SecondsFormat::Secs, true);
    let email = roster.member(MemberId(session.holder.id)).map(|member| member.email.clone());
    let state = match session.state {
        SessionState::Active => "active",
        SessionState::Ended => "ended",
        SessionState::Revoked => "revoked",
    };
    let review = session.review.as_ref();
    let open = review.map(|review| review.follow_ups.iter().filter(|follow_up| follow_up.done_at.is_none()).count());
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
        session.scope_description.clone(),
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
        stated.map(|period| instant(period.from)).unwrap_or_default(),
        stated.map(|period| instant(period.until)).unwrap_or_default(),
    ]
}
