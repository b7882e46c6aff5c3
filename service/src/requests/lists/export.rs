//! Exports requests as CSV, one row each, with the same escaping as the audit export.

use crate::audit::export::csv::encode_rows;
use crate::page::{MAX_PAGE_SIZE, PageRequest};
use crate::requests::{Order, RequestQuery, find};
use crate::store::organization::{facts, organizations};
use crate::store::requests::request_history::{self, RequestHistory};
use crate::{Caller, Error, System};
use chrono::SecondsFormat;
use governance::ids::MemberId;
use governance::reporting::report::escape_formula;
use governance::request::{Review, Verdict};
use governance::wire::directory::TokenScope;
use governance::wire::requests::request_url;
use governance::{Facts, Request, Timestamp};

const COLUMNS: [&str; 29] = [
    "number",
    "openedAt",
    "action",
    "target",
    "requester",
    "requesterEmail",
    "openedBy",
    "reason",
    "result",
    "resultAt",
    "approvers",
    "approverEmails",
    "lastApprovalAt",
    "rejectedBy",
    "policies",
    "skippedPolicies",
    "skippedFreezes",
    "session",
    "digest",
    "id",
    "url",
    "tickets",
    "artifact",
    "notBefore",
    "notAfter",
    "basis",
    "ranAt",
    "countedApprovers",
    "sessionJustified",
];

#[derive(Debug)]
pub struct RequestExport {
    /// A suggested file name, such as "countersign-requests-acme-2026-01-07.csv".
    pub file_name: String,
    system: System,
    caller: Caller,
    query: RequestQuery,
    next: Stage,
}

/// The part of the file that an export produces next.
#[derive(Debug)]
enum Stage {
    Header,
    /// The page of requests after this cursor.
    Page(Option<String>),
    Done,
}

/// Starts an export of the matching requests, oldest first. Every member can export them.
#[operation]
pub async fn begin(system: &System, caller: &Caller, mut query: RequestQuery) -> Result<RequestExport, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    if query.period.from.zip(query.period.until).is_some_and(|(from, until)| from > until) {
        return Err(Error::field("from", t!(insights.from_after_until)));
    }
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let organization = organizations::load_view(&tx, caller.organization).await?;
    let day = system.now().with_timezone(&facts::settings(&tx, caller.organization).await?.timezone).date_naive();
    (query.order, query.emergencies_first) = (Order::Oldest, false);
    Ok(RequestExport {
        file_name: format!("countersign-requests-{}-{day}.csv", organization.slug),
        system: system.clone(),
        caller: caller.clone(),
        query,
        next: Stage::Header,
    })
}

impl RequestExport {
    /// Returns the next chunk of the file, which can be empty, or `None` at the end. After an error, the file is
    /// incomplete.
    pub async fn next(&mut self) -> Result<Option<Vec<u8>>, Error> {
        let after = match &self.next {
            Stage::Header => {
                self.next = Stage::Page(None);
                return encode_rows([COLUMNS]).map(Some);
            }
            Stage::Page(after) => after.clone(),
            Stage::Done => return Ok(None),
        };
        let (system, caller) = (&self.system, &self.caller);
        let tx = system.store.for_long_work().read().await?;
        tx.permissions(caller).await?;
        let (facts, now) = (facts::load(&tx, caller.organization).await?, system.now());
        let seek = PageRequest { after, limit: Some(MAX_PAGE_SIZE) };
        let page = find(&tx, caller, &self.query, &seek, &facts, now).await?;
        self.next = page.next.map_or(Stage::Done, |next| Stage::Page(Some(next)));
        let ids: Vec<_> = page.items.iter().map(|request| request.id).collect();
        let mut histories = request_history::load(&tx, caller.organization, &ids).await?;
        let row = |request: &Request| {
            to_csv_row(request, histories.entry(request.id).or_default(), &facts, system.base_url(), now)
                .map(escape_formula)
        };
        encode_rows(page.items.iter().map(row)).map(Some)
    }
}

fn to_csv_row(
    request: &Request,
    history: &RequestHistory,
    facts: &Facts,
    base_url: &str,
    now: Timestamp,
) -> [String; COLUMNS.len()] {
    let roster = &facts.roster;
    let instant = |at: Timestamp| at.to_rfc3339_opts(SecondsFormat::Secs, true);
    let name = |id: MemberId| roster.member_name(id).to_owned();
    let email = |id: MemberId| roster.member(id).map(|member| member.email.clone()).unwrap_or_default();
    let reviewer = |review: &Review| match review.on_behalf_of {
        Some(delegator) => t!(break_glass.reviewer_for, delegate = name(review.by), delegator = name(delegator)),
        None => name(review.by),
    };
    let reviews = |verdict| request.reviews.iter().filter(move |review| review.verdict == verdict);
    let versioned = |policy: &str, version: u32| t!(break_glass.policy_version, policy, version);
    // Break-glass skipped the policies that are stored with its request.
    let enforced = request.enforced().filter(|_| request.session.is_none());
    let skipped = request.bypassed.iter().flat_map(|bypass| &bypass.policies);
    [
        request.number.to_string(),
        instant(request.opened_at),
        request.action.to_string(),
        request.target_name.clone(),
        name(request.requester),
        email(request.requester),
        request.opened_for_requester_by().map(name).unwrap_or_default(),
        request.reason.clone(),
        request.state_at(now).into_str().to_owned(),
        instant(request.state_since(now)),
        join(reviews(Verdict::Approve).map(reviewer)),
        join(reviews(Verdict::Approve).map(|review| email(review.by))),
        reviews(Verdict::Approve).map(|review| review.at).max().map(instant).unwrap_or_default(),
        join(reviews(Verdict::Reject).map(reviewer)),
        join(enforced.map(|matched| versioned(&matched.policy.template.name, matched.policy.version))),
        join(skipped.map(|policy| versioned(&policy.name, policy.version))),
        join(request.bypassed.iter().flat_map(|bypass| bypass.skipped.iter().cloned())),
        request.session.map(|session| session.to_string()).unwrap_or_default(),
        request.digest.to_string(),
        request.id.to_string(),
        request_url(base_url, request.id),
        request.options.tickets.join("; "),
        request.options.artifact.clone().unwrap_or_default(),
        request.options.not_before.map(instant).unwrap_or_default(),
        request.options.not_after.map(instant).unwrap_or_default(),
        history.basis.map(|basis| basis.into_str().to_owned()).unwrap_or_default(),
        history.claimed_at.map(instant).unwrap_or_default(),
        history.describe_approvers(request, facts),
        history.is_justified.map(|justified| justified.to_string()).unwrap_or_default(),
    ]
}

fn join(items: impl Iterator<Item = String>) -> String {
    items.collect::<Vec<_>>().join("; ")
}
