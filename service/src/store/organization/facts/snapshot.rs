//! Versioned, cached snapshots of an organization's facts: everything that decisions depend on, apart from requests.
//!
//! Database triggers replace the organization's `facts_version` in every transaction that changes a fact. A transaction
//! reads the version first. Facts cached under that version equal what the transaction would read itself, even right
//! after another process changed them. Versions are random, so a rolled-back one never recurs.
//!
//! If decisions read a new table or column, add its trigger in a migration. `service/tests/organization/facts.rs` tests every
//! column.

use super::queries;
use crate::store::entities::organizations as rows;
use crate::store::identity::tokens;
use crate::store::organization::{members, organizations};
use crate::store::outgoing::{executors, mails, notifications, slack, webhooks};
use crate::store::{Tx, break_glass};
use crate::{Caller, Error};
use governance::break_glass::Session;
use governance::event::{EventKind, NotificationKind};
use governance::ids::{MemberId, OrganizationId, TokenId};
use governance::support::names::sort_key;
use governance::{PolicySet, Resources, Roster, Shared, Timestamp};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use uuid::Uuid;

/// The cached facts of one organization.
#[derive(Debug)]
pub struct CachedFacts {
    pub(in crate::store) roster: Roster,
    /// The member ids, sorted by name.
    pub(in crate::store) members_by_name: Arc<[MemberId]>,
    /// The time when each member joined.
    pub(in crate::store) joined_at: Arc<BTreeMap<MemberId, Timestamp>>,
    pub(in crate::store) resources: Resources,
    pub(in crate::store) policies: Shared<PolicySet>,
    /// The break-glass sessions whose end isn't recorded yet.
    pub(in crate::store) sessions: Vec<Session>,
    pub(in crate::store) executors: Vec<executors::Executor>,
    pub(in crate::store) webhooks: Vec<webhooks::Subscription>,
    /// The members who turned off each kind of notification.
    pub(in crate::store) muted: OptOuts,
    /// The members who turned off emails for each kind of notification.
    pub(in crate::store) email_opt_outs: OptOuts,
    pub(in crate::store) has_slack: bool,
    /// The API tokens that aren't revoked.
    pub(in crate::store) tokens: BTreeSet<TokenId>,
}

impl CachedFacts {
    /// Checks that the caller is still an active member or service account, and that their token isn't revoked.
    pub(crate) fn authenticate(&self, caller: &Caller) -> Result<(), Error> {
        let revoked = caller.token.as_ref().is_some_and(|token| !self.tokens.contains(&token.id));
        if revoked || !self.roster.can_act(caller.member) { Err(Error::Unauthenticated) } else { Ok(()) }
    }
}

/// For each kind of notification, the members who turned it off.
pub(in crate::store) type OptOuts = BTreeMap<NotificationKind, BTreeSet<MemberId>>;

/// Groups `(member, kind)` rows by kind. Ignores kinds that no longer exist.
pub(in crate::store) fn group_opt_outs(rows: impl Iterator<Item = (Uuid, String)>) -> OptOuts {
    let mut opt_outs = OptOuts::new();
    for (member, kind) in rows {
        if let Ok(kind) = kind.parse() {
            opt_outs.entry(kind).or_default().insert(MemberId(member));
        }
    }
    opt_outs
}

/// Loads the facts from the database, bypassing the cache.
#[boxed]
pub async fn load_uncached(tx: &Tx, organization: OrganizationId) -> Result<CachedFacts, Error> {
    let roster = queries::load_roster(tx, organization).await?;
    let by_name: BTreeSet<_> = roster.members().map(|member| (sort_key(&member.name), member.id)).collect();
    Ok(CachedFacts {
        policies: queries::load_policy_set(tx, organization, &roster).await?.into(),
        roster,
        members_by_name: by_name.into_iter().map(|(_, id)| id).collect(),
        joined_at: members::load_join_times(tx, organization).await?,
        resources: queries::load_resources(tx, organization).await?,
        sessions: break_glass::list_unended(tx, organization).await?,
        executors: executors::read_all(tx, organization).await?,
        webhooks: webhooks::load_subscriptions(tx, organization).await?,
        muted: notifications::load_muted(tx, organization).await?,
        email_opt_outs: mails::load_email_opt_outs(tx, organization).await?,
        has_slack: slack::connections::find(tx, organization).await?.is_some(),
        tokens: tokens::load_unrevoked_ids(tx, organization).await?,
    })
}

/// Reloads the facts for the cache. If no member has changed, reuses the cached roster, which remembers who can approve
/// what. Computing that is slow in a large organization, and most changes don't affect members.
async fn reload_for_cache(tx: &Tx, organization: OrganizationId) -> Result<CachedFacts, Error> {
    let mut facts = load_uncached(tx, organization).await?;
    if let Some(before) = tx.facts_cache().get_any_version(organization) {
        // A change of delegations alone doesn't count as a change of members.
        let reused = before.roster.clone().with_delegations(facts.roster.delegations().iter().cloned());
        if reused == facts.roster {
            facts.roster = reused;
        }
    }
    Ok(facts)
}

/// An organization's row and facts at one point in time.
#[derive(Clone, Debug)]
pub struct Snapshot {
    pub(in crate::store) row: Arc<rows::Model>,
    pub facts: Arc<CachedFacts>,
}

impl Snapshot {
    pub(crate) fn created_at(&self) -> Timestamp {
        self.row.created_at
    }

    /// Whether Slack is connected, or a webhook gets new requests.
    pub(crate) fn sends_messages(&self) -> bool {
        self.facts.has_slack
            || self.facts.webhooks.iter().any(|webhook| webhook.events.matches(EventKind::RequestOpened))
    }
}

/// Returns the organization's snapshot as this transaction sees it.
#[boxed]
pub async fn snapshot(tx: &Tx, id: OrganizationId) -> Result<Snapshot, Error> {
    if let Some(snapshot) = tx.snapshot(id) {
        // This assertion lets tests catch a write that changes the facts without calling `Tx::clear_snapshots`.
        if cfg!(debug_assertions) && !tx.is_read_only() {
            let row = organizations::load_row(tx, id).await?;
            assert_eq!(row.facts_version, snapshot.row.facts_version, "the facts changed meanwhile");
        }
        return Ok(snapshot);
    }
    loop {
        let row = organizations::load_row(tx, id).await?;
        let snapshot = match tx.facts_cache().get(&row) {
            Some(facts) => Snapshot { row: Arc::new(row), facts },
            None => {
                let facts = reload_for_cache(tx, id).await;
                // Another transaction can commit between two statements. The facts then match no version, and loading
                // them can even fail.
                if !tx.has_consistent_view()
                    && organizations::load_row(tx, id).await?.facts_version != row.facts_version
                {
                    continue;
                }
                let facts = Arc::new(facts?);
                tx.facts_cache().put(&row, facts.clone());
                Snapshot { row: Arc::new(row), facts }
            }
        };
        tx.cache_snapshot_if_read_only(&snapshot);
        return Ok(snapshot);
    }
}

/// Locks the organization and returns its snapshot. No one else can change the facts until the transaction ends.
#[boxed]
pub(in crate::store) async fn snapshot_for_change(tx: &Tx, id: OrganizationId) -> Result<Snapshot, Error> {
    let row = organizations::lock(tx, id).await?;
    let facts = match tx.facts_cache().get(&row) {
        Some(facts) => facts,
        None => {
            let facts = Arc::new(reload_for_cache(tx, id).await?);
            tx.facts_cache().put(&row, facts.clone());
            facts
        }
    };
    Ok(Snapshot { row: Arc::new(row), facts })
}
