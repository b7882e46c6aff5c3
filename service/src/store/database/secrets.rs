//! Reads and rewrites all stored secrets at once. Their columns are those of the type [`StoredSecret`].

use super::copy::{Table, all_tables};
use crate::store::entities::{
    StoredSecret, audit_keys, cluster_gates, code_host_tokens, executions, executors, factors, slack_connections,
    webhooks,
};
use crate::store::outgoing::signing::SigningSecrets;
use crate::store::{Store, Tx};
use crate::{Error, secret};
use governance::ids::OrganizationId;
use sea_orm::sea_query::{Expr, ExprTrait, Query};
use sea_orm::{ActiveModelTrait, ColumnTrait, ConnectionTrait, EntityTrait, IntoActiveModel, QueryFilter, Value};
use totp_rs::Secret;

/// Stands in for the URL of a webhook or an executor that was lost. The name never resolves.
const LOST_URL: &str = "https://lost-with-the-key.invalid/";

/// A value that isn't stored as the current key would store it.
pub(crate) struct OutdatedSecret {
    table: &'static str,
    column: &'static str,
    row: Expr,
    stored: StoredSecret,
    /// `None` if the value can't be decrypted.
    replacement: Option<StoredSecret>,
}

impl OutdatedSecret {
    pub(crate) const fn is_readable(&self) -> bool {
        self.replacement.is_some()
    }
}

/// Returns the name of each table and column that holds secrets.
pub fn columns() -> Vec<(&'static str, &'static str)> {
    all_tables()
        .into_iter()
        .flat_map(|table| table.secrets.into_iter().map(move |column| (table.name, column)))
        .collect()
}

pub(crate) async fn find_outdated(tx: &Tx) -> Result<Vec<OutdatedSecret>, Error> {
    let mut found = Vec::new();
    for table in all_tables() {
        for column in &table.secrets {
            found.extend(find_outdated_in(tx, &table, column).await?);
        }
    }
    Ok(found)
}

/// Counts the secrets that the keys can't decrypt, in a database of this or an earlier release.
pub(crate) async fn count_unreadable(store: &Store) -> Result<usize, Error> {
    let mut count = 0;
    for (table, column) in columns() {
        let mut query = Query::select();
        query.column((table, column)).from(table).and_where(Expr::col((table, column)).is_not_null());
        // An earlier release can lack the column, and on PostgreSQL a failed statement ends its transaction.
        let tx = store.read().await?;
        for row in tx.query_all(&query).await.unwrap_or_default() {
            count += usize::from(tx.secret_keys().try_open(&row.try_get_by(column)?).is_none());
        }
    }
    Ok(count)
}

async fn find_outdated_in(tx: &Tx, table: &Table, column: &'static str) -> Result<Vec<OutdatedSecret>, Error> {
    let mut query = Query::select();
    query.columns(table.columns.clone()).from(table.name).and_where(Expr::col(column).is_not_null());
    // A passkey's key is public, and must outlive a lost key.
    query.and_where_option((table.name == "factors").then(|| factors::Column::Credential.is_null()));
    let mut found = Vec::new();
    for row in tx.query_all(&query).await? {
        let stored: StoredSecret = row.try_get_by(column)?;
        let replacement = tx.secret_keys().try_open(&stored).map(|secret| tx.seal(&secret)).transpose()?;
        if replacement.as_ref() != Some(&stored) {
            let values = table.columns.iter().zip((table.read_row)(&row)?);
            let key = values.filter(|(name, _)| table.sort_key.contains(name));
            let row = key.fold(Expr::cust("1 = 1"), |row, (name, value)| row.and(Expr::col(*name).eq(value)));
            found.push(OutdatedSecret { table: table.name, column, row, stored, replacement });
        }
    }
    Ok(found)
}

/// Stores a readable value under the current key, unless someone has changed it meanwhile.
pub(crate) async fn rewrite(tx: &Tx, secret: OutdatedSecret) -> Result<(), Error> {
    let OutdatedSecret { table, column, row, stored, replacement: Some(replacement) } = secret else { return Ok(()) };
    let mut update = Query::update();
    update.table(table).value(column, Value::from(replacement));
    tx.execute(update.and_where(row).and_where(Expr::col(column).eq(Value::from(stored)))).await?;
    Ok(())
}

/// What lost its secrets.
#[derive(Debug, Default)]
pub(crate) struct LostSecrets {
    pub webhooks: Vec<OrganizationId>,
    pub executors: Vec<OrganizationId>,
    pub gates: Vec<OrganizationId>,
    pub slack_apps: Vec<OrganizationId>,
    pub code_host_tokens: Vec<OrganizationId>,
    pub authenticator_apps: usize,
    pub has_audit_key: bool,
}

/// Replaces or removes every value that can't be decrypted, and disables what used it. Lock all organizations first.
pub(crate) async fn reset_unreadable(tx: &Tx) -> Result<LostSecrets, Error> {
    let is_lost = |secret: &StoredSecret| tx.secret_keys().try_open(secret).is_none();
    let (url, mut lost) = (tx.seal(LOST_URL)?, LostSecrets::default());
    for row in webhooks::Entity::find().all(&**tx).await? {
        if [&row.url, &row.secret].into_iter().chain(&row.previous_secret).any(is_lost) {
            lost.webhooks.push(OrganizationId(row.organization_id));
            let (secret, previous_secret, previous_until) = SigningSecrets::random().to_columns(tx)?;
            let (url, disabled_because) = (url.clone(), Some(t!(database.lost_with_key).to_owned()));
            let row = webhooks::Model {
                url,
                secret,
                previous_secret,
                previous_until,
                enabled: false,
                disabled_because,
                ..row
            };
            row.into_active_model().reset_all().update(&**tx).await?;
        }
    }
    for row in executors::Entity::find().all(&**tx).await? {
        if [&row.url, &row.secret].into_iter().chain(&row.previous_secret).any(is_lost) {
            lost.executors.push(OrganizationId(row.organization_id));
            let (secret, previous_secret, previous_until) = SigningSecrets::random().to_columns(tx)?;
            let row =
                executors::Model { url: url.clone(), secret, previous_secret, previous_until, enabled: false, ..row };
            row.into_active_model().reset_all().update(&**tx).await?;
        }
    }
    // The worker fails an execution that has nothing to send.
    for row in executions::Entity::find().filter(executions::Column::Url.is_not_null()).all(&**tx).await? {
        if row.url.iter().chain(&row.body).any(is_lost) {
            executions::Model { url: None, body: None, ..row }.into_active_model().reset_all().update(&**tx).await?;
        }
    }
    for row in cluster_gates::Entity::find().all(&**tx).await? {
        if [&row.key, &row.hash_key].into_iter().chain(&row.previous_key).any(is_lost) {
            lost.gates.push(OrganizationId(row.organization_id));
            let (key, hash_key) = (tx.seal(&secret::random())?, tx.seal(&hex::encode(secret::key()))?);
            let row = cluster_gates::Model { key, hash_key, previous_key: None, previous_key_until: None, ..row };
            row.into_active_model().reset_all().update(&**tx).await?;
        }
    }
    for row in slack_connections::Entity::find().all(&**tx).await? {
        if is_lost(&row.bot_token) || is_lost(&row.secret) {
            lost.slack_apps.push(OrganizationId(row.organization_id));
            crate::store::outgoing::slack::delete_all(tx, OrganizationId(row.organization_id)).await?;
        }
    }
    for row in code_host_tokens::Entity::find().all(&**tx).await? {
        if is_lost(&row.token) {
            lost.code_host_tokens.push(OrganizationId(row.organization_id));
            row.into_active_model().delete(&**tx).await?;
        }
    }
    for row in factors::Entity::find().all(&**tx).await?.into_iter().filter(|row| is_lost(&row.key)) {
        lost.authenticator_apps += 1;
        // Deleting it would let a password alone log in.
        let key = tx.seal(&Secret::from(secret::key().to_vec()).to_base32())?;
        factors::Model { key, ..row }.into_active_model().reset_all().update(&**tx).await?;
    }
    for row in audit_keys::Entity::find().all(&**tx).await? {
        if row.secret.as_ref().is_some_and(is_lost) {
            lost.has_audit_key = true;
            crate::store::audit::delete_stored_secret(tx).await?;
        }
    }
    Ok(lost)
}
