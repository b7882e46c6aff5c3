//! Versioned, cached snapshots of an organization's facts: everything that decisions depend on, apart from requests.
//!
//! Database triggers replace the organization's `facts_version` in every transaction that changes a fact. A transaction
//! reads the version first. Facts cached under that version equal what the transaction would read itself, even right
//! after another process changed them. Versions are random, so a rolled-back one never recurs.
//!
//! People, resources, policies and tokens also have a version each, so that a change reloads only its own part.
//!
//! If decisions read a new table or column, add its trigger in a migration. In such a part, it must renew both versions.
//! `service/tests/organization/facts.rs` tests every column.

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
    /// The part of the roster that `people_version` covers. Both share their members.
    people: Roster,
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
    pub(in crate::store) tokens: Arc<BTreeSet<TokenId>>,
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
pub async fn load_uncached(tx: &Tx, organization: OrganizationId) -> Result<CachedFacts, Error> {
    load_changed(tx, &organizations::load_row(tx, organization).await?, None).await
}

/// Loads the facts at the versions of `row`. Takes the parts that haven't changed from `earlier`.
#[boxed]
async fn load_changed(tx: &Tx, row: &rows::Model, earlier: Option<&Snapshot>) -> Result<CachedFacts, Error> {
    let organization = OrganizationId(row.id);
    let unchanged = |version: fn(&rows::Model) -> Uuid| {
        earlier.filter(|earlier| version(&earlier.row) == version(row)).map(|earlier| &*earlier.facts)
    };

    let (people, members_by_name, joined_at) = match unchanged(|row| row.people_version) {
        Some(facts) => (facts.people.clone(), facts.members_by_name.clone(), facts.joined_at.clone()),
        None => {
            let people = queries::load_people(tx, organization).await?;
            let by_name: BTreeSet<_> = people.members().map(|member| (sort_key(&member.name), member.id)).collect();
            let by_name = by_name.into_iter().map(|(_, id)| id).collect();
            (people, by_name, members::load_join_times(tx, organization).await?)
        }
    };
    let roster = queries::load_roster(tx, organization, people.clone()).await?;
    // A roster remembers who can approve what, which is slow to compute. Delegations don't affect that.
    let delegations = roster.delegations().iter().cloned();
    let reused = earlier.map(|earlier| earlier.facts.roster.clone().with_delegations(delegations));
    let roster = reused.filter(|reused| *reused == roster).unwrap_or(roster);

    // The guards depend on the roster.
    let policies = match unchanged(|row| row.policies_version).filter(|facts| facts.roster.is_copy_of(&roster)) {
        Some(facts) => facts.policies.clone(),
        None => queries::load_policy_set(tx, organization, &roster).await?.into(),
    };
    let resources = match unchanged(|row| row.resources_version) {
        Some(facts) => facts.resources.clone(),
        None => queries::load_resources(tx, organization).await?,
    };
    let tokens = match unchanged(|row| row.tokens_version) {
        Some(facts) => facts.tokens.clone(),
        None => tokens::load_unrevoked_ids(tx, organization).await?.into(),
    };

    Ok(CachedFacts {
        roster,
        people,
        members_by_name,
        joined_at,
        resources,
        policies,
        sessions: break_glass::list_unended(tx, organization).await?,
        executors: executors::read_all(tx, organization).await?,
        webhooks: webhooks::load_subscriptions(tx, organization).await?,
        muted: notifications::load_muted(tx, organization).await?,
        email_opt_outs: mails::load_email_opt_outs(tx, organization).await?,
        has_slack: slack::connections::find(tx, organization).await?.is_some(),
        tokens,
    })
}

async fn reload_for_cache(tx: &Tx, row: &rows::Model) -> Result<CachedFacts, Error> {
    load_changed(tx, row, tx.facts_cache().get_any_version(OrganizationId(row.id)).as_ref()).await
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

    pub(crate) fn request_count(&self) -> u64 {
        self.row.request_sequence.unsigned_abs()
    }

    pub(crate) fn erased_people(&self) -> i64 {
        self.row.erased_people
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
            let version = organizations::facts_version(tx, id).await?;
            assert_eq!(version, snapshot.row.facts_version, "the facts changed meanwhile");
        }
        return Ok(snapshot);
    }
    loop {
        let row = organizations::load_row(tx, id).await?;
        let snapshot = match tx.facts_cache().get(&row) {
            Some(facts) => Snapshot { row: Arc::new(row), facts },
            None => {
                let facts = reload_for_cache(tx, &row).await;
                // Another transaction can commit between two statements. The facts then match no version, and loading
                // them can even fail.
                if !tx.has_consistent_view() && organizations::facts_version(tx, id).await? != row.facts_version {
                    continue;
                }
                let snapshot = Snapshot { row: Arc::new(row), facts: Arc::new(facts?) };
                tx.facts_cache().put(&snapshot);
                snapshot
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
    if let Some(facts) = tx.facts_cache().get(&row) {
        return Ok(Snapshot { row: Arc::new(row), facts });
    }
    let snapshot = Snapshot { facts: Arc::new(reload_for_cache(tx, &row).await?), row: Arc::new(row) };
    tx.facts_cache().put(&snapshot);
    Ok(snapshot)
}
