//! Finds the gate that an API server calls, and records that it called.

use crate::store::cluster_gates::{self, GateRow};
use crate::store::organization::facts;
use crate::{Error, OrInternal, System};
use admission::SecretKey;
use chrono::TimeDelta;
use governance::Facts;
use governance::ids::{ClusterId, OrganizationId};
use governance::organization::resources::ClusterGateSettings;
use governance::support::visible::one_line;

/// The last call is recorded at most this often.
const HEARTBEAT_INTERVAL: TimeDelta = TimeDelta::minutes(1);
/// The time that the previous key outlives the first call with the new one. API servers reload one by one.
const KEY_OVERLAP: TimeDelta = TimeDelta::minutes(10);

/// An API server that has presented a gate's key. It doesn't implement `Debug`, because it holds the gate's keys.
#[derive(Clone)]
pub struct GateCaller {
    pub(super) row: GateRow,
    pub(super) settings: ClusterGateSettings,
    pub(super) facts: Facts,
}

impl GateCaller {
    pub(super) const fn organization(&self) -> OrganizationId {
        OrganizationId(self.row.organization_id)
    }

    pub(super) const fn cluster(&self) -> ClusterId {
        ClusterId(self.row.cluster_id)
    }

    pub(super) fn secret_key(&self) -> Result<SecretKey, Error> {
        let mut bytes = [0; 32];
        hex::decode_to_slice(&self.row.hash_key, &mut bytes).or_internal()?;
        Ok(SecretKey::new(bytes))
    }
}

/// Finds a gate by the bearer `token`, or else by the key in the URL. `revision` is the URL's last part.
///
/// Fails with [`Error::NotFound`] if neither is a valid key, or if the gate requires a token and got none.
#[operation]
pub async fn authenticate(
    system: &System,
    url_key: &str,
    token: Option<&str>,
    revision: &str,
) -> Result<GateCaller, Error> {
    let (tx, now) = (system.store.read_autocommit().await?, system.now());
    let keys = token.map(|token| (token, true)).into_iter().chain([(url_key, false)]);
    for (key, is_token) in keys.filter(|(key, _)| key.bytes().all(|byte| byte.is_ascii_alphanumeric())) {
        let is_valid = |row: &GateRow| row.key == key || row.previous_key_until.is_none_or(|until| now < until);
        let Some(row) = cluster_gates::find_by_key(&tx, key).await?.filter(is_valid) else { continue };
        let facts = facts::load(&tx, OrganizationId(row.organization_id)).await?;
        let settings = facts.resources.gate(ClusterId(row.cluster_id));
        if let Some(settings) = settings.filter(|settings| is_token || !settings.require_token).cloned() {
            let gate = GateCaller { row, settings, facts };
            // Reading goes on without it, so the gate still answers while the database is full.
            if let Err(error) = record_call(system, &gate, key, one_line(revision, 16)).await {
                error.log("failed to record a call of a cluster");
            }
            return Ok(gate);
        }
    }
    Err(Error::NotFound(t!(cluster_gate.noun)))
}

async fn record_call(system: &System, gate: &GateCaller, key: &str, revision: String) -> Result<(), Error> {
    let now = system.now();
    let retires_previous =
        |row: &GateRow| row.key == key && row.previous_key.is_some() && row.previous_key_until.is_none();
    let is_recent = gate.row.last_seen_at.is_some_and(|at| now - at < HEARTBEAT_INTERVAL);
    if is_recent && gate.row.last_revision == revision && !retires_previous(&gate.row) {
        return Ok(());
    }
    let tx = system.store.write_in(gate.organization()).await?;
    facts::load_for_change(&tx, gate.organization()).await?;
    let Some(row) = cluster_gates::find(&tx, gate.organization(), gate.cluster()).await? else { return Ok(()) };
    let previous_key_until = if retires_previous(&row) { Some(now + KEY_OVERLAP) } else { row.previous_key_until };
    let row = GateRow { last_seen_at: Some(now), last_revision: revision, previous_key_until, ..row };
    cluster_gates::update(&tx, row).await?;
    tx.commit().await
}
