//! What an organization's decisions depend on besides its requests, kept in memory while nobody changes it.
//!
//! Whatever changes it renews the organization's `facts_version` in the same transaction: triggers of the database do. A
//! transaction reads the version first, and all that is kept under it is then as the transaction itself would read it, also
//! where another process changed it a moment ago. A version is a random value, so one that was rolled back never comes again.
//!
//! A new table or column that decisions read needs its trigger, in a migration. `service/tests/facts.rs` tries every column.

use super::reading;
use crate::store::entities::organizations as rows;
use crate::store::{Tx, break_glass, executors, mails, members, notifications, organizations, tokens, webhooks};
use crate::{Caller, Error};
use governance::break_glass::Session;
use governance::event::NotificationKind;
use governance::ids::{MemberId, OrganizationId, TokenId, WebhookId};
use governance::names::sort_key;
use governance::{Directory, PolicySet, Roster, Shared, Timestamp};
use messages::outgoing::EventFilter;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use uuid::Uuid;

/// The facts of one organization that are kept in memory.
#[derive(Debug)]
pub struct CachedFacts {
    pub(in crate::store) roster: Roster,
    /// The members in the order of lists.
    pub(in crate::store) by_name: Arc<[MemberId]>,
    /// When each member joined.
    pub(in crate::store) joined: Arc<BTreeMap<MemberId, Timestamp>>,
    pub(in crate::store) directory: Directory,
    pub(in crate::store) policies: Shared<PolicySet>,
    /// The break-glass sessions whose end is not written down yet.
    pub(in crate::store) sessions: Vec<Session>,
    pub(in crate::store) executors: Vec<executors::Executor>,
    /// The enabled webhooks, and the events that they want.
    pub(in crate::store) webhooks: Vec<(WebhookId, EventFilter)>,
    /// Who does not want to be told of a kind.
    pub(in crate::store) muted: OptOuts,
    /// Who does not want to be told of it by email.
    pub(in crate::store) unmailed: OptOuts,
    /// The API tokens that are not revoked.
    pub(in crate::store) tokens: BTreeSet<TokenId>,
}

impl CachedFacts {
    /// Checks that the caller is still an active member or service account, and that their token isn't revoked.
    pub(crate) fn authenticate(&self, caller: &Caller) -> Result<(), Error> {
        let revoked = caller.token.as_ref().is_some_and(|token| !self.tokens.contains(&token.id));
        if revoked || !self.roster.can_act(caller.member) { Err(Error::Unauthenticated) } else { Ok(()) }
    }
}

/// The members who turned a kind of notification off.
pub(in crate::store) type OptOuts = BTreeMap<NotificationKind, BTreeSet<MemberId>>;

/// Members by the kind that they turned off. A kind that is not known any more says nothing.
pub(in crate::store) fn opt_outs(rows: impl Iterator<Item = (Uuid, String)>) -> OptOuts {
    let mut opt_outs = OptOuts::new();
    for (member, kind) in rows {
        if let Ok(kind) = kind.parse() {
            opt_outs.entry(kind).or_default().insert(MemberId(member));
        }
    }
    opt_outs
}

/// Reads the facts anew.
pub async fn read(tx: &Tx, organization: OrganizationId) -> Result<CachedFacts, Error> {
    let roster = reading::roster(tx, organization).await?;
    let by_name: BTreeSet<_> = roster.members().map(|member| (sort_key(&member.name), member.id)).collect();
    Ok(CachedFacts {
        roster,
        by_name: by_name.into_iter().map(|(_, id)| id).collect(),
        joined: members::read_joined(tx, organization).await?,
        directory: reading::directory(tx, organization).await?,
        policies: reading::policy_set(tx, organization).await?.into(),
        sessions: break_glass::unended(tx, organization).await?,
        executors: executors::read_all(tx, organization).await?,
        webhooks: webhooks::read_wanting(tx, organization).await?,
        muted: notifications::read_muted(tx, organization).await?,
        unmailed: mails::read_unmailed(tx, organization).await?,
        tokens: tokens::read_unrevoked(tx, organization).await?,
    })
}

/// The same for keeping. Where nobody changed, the people stay the same value, with what was worked out about them: who can
/// approve what takes a while in a large organization, and most changes of facts are others.
async fn renew(tx: &Tx, organization: OrganizationId) -> Result<CachedFacts, Error> {
    let mut facts = read(tx, organization).await?;
    if let Some(before) = tx.facts_cache().get_any_version(organization) {
        // Nobody changes where one of them approves for another.
        let same = before.roster.clone().with_delegations(facts.roster.delegations().iter().cloned());
        if same == facts.roster {
            facts.roster = same;
        }
    }
    Ok(facts)
}

/// An organization at one instant: its row, and its facts.
#[derive(Clone, Debug)]
pub struct Snapshot {
    pub(in crate::store) row: Arc<rows::Model>,
    pub facts: Arc<CachedFacts>,
}

/// What decisions about an organization depend on, as this transaction sees it.
///
/// # Errors
/// The organization does not exist.
pub async fn snapshot(tx: &Tx, id: OrganizationId) -> Result<Snapshot, Error> {
    if let Some(snapshot) = tx.snapshot(id) {
        // The tests find every change that forgets to release it.
        if cfg!(debug_assertions) && !tx.reads() {
            let row = organizations::row(tx, id).await?;
            assert_eq!(row.facts_version, snapshot.row.facts_version, "the facts changed meanwhile");
        }
        return Ok(snapshot);
    }
    loop {
        let row = organizations::row(tx, id).await?;
        let snapshot = match tx.facts_cache().get(&row) {
            Some(facts) => Snapshot { row: Arc::new(row), facts },
            None => {
                let facts = renew(tx, id).await;
                // Others can commit between two statements. The result is then of no version, and can even be an error.
                if !tx.sees_one_state() && organizations::row(tx, id).await?.facts_version != row.facts_version {
                    continue;
                }
                let facts = Arc::new(facts?);
                tx.facts_cache().put(&row, facts.clone());
                Snapshot { row: Arc::new(row), facts }
            }
        };
        tx.keep_snapshot(&snapshot);
        return Ok(snapshot);
    }
}

/// Locks the organization and returns its snapshot. No one else can change the facts until the transaction ends.
pub(in crate::store) async fn snapshot_for_change(tx: &Tx, id: OrganizationId) -> Result<Snapshot, Error> {
    let row = organizations::lock(tx, id).await?;
    let facts = match tx.facts_cache().get(&row) {
        Some(facts) => facts,
        None => {
            let facts = Arc::new(renew(tx, id).await?);
            tx.facts_cache().put(&row, facts.clone());
            facts
        }
    };
    Ok(Snapshot { row: Arc::new(row), facts })
}
