//! Stores the access tokens with which Countersign re-runs jobs, one for each issuer of ID tokens.

use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::code_host_tokens::{Column as C, Entity, Model};
use crate::{Error, OrInternal};
use governance::ids::OrganizationId;
use governance::wire::service_accounts::CodeHostTokenView;
use governance::{CodeHost, Timestamp};
use sea_orm::sea_query::OnConflict;
use sea_orm::{ColumnTrait, EntityTrait, IntoActiveModel, QueryFilter, Select};
use secrecy::{ExposeSecret, SecretString};

#[derive(Clone, Debug)]
pub(crate) struct CodeHostToken {
    pub organization: OrganizationId,
    pub host: CodeHost,
    pub issuer: String,
    pub secret: SecretString,
    pub account_id: u64,
    pub account_name: String,
    pub saved_at: Timestamp,
    /// The host's answer, once it has refused the token.
    pub refusal: Option<String>,
    /// The end of the host's last rate limit.
    pub paused_until: Option<Timestamp>,
}

pub(in crate::store) fn select_usable(organization: OrganizationId) -> Select<Entity> {
    Entity::find().filter(C::OrganizationId.eq(organization.0)).filter(C::Refusal.is_null())
}

/// Leaves out a token that the host has refused.
pub(crate) async fn find_usable(
    tx: &Tx,
    organization: OrganizationId,
    issuer: &str,
) -> Result<Option<CodeHostToken>, Error> {
    let Some(row) = select_usable(organization).filter(C::Issuer.eq(issuer)).one(&**tx).await? else { return Ok(None) };
    Ok(Some(CodeHostToken {
        organization,
        host: json::parse_variant(&row.host)?,
        issuer: row.issuer,
        secret: tx.open(&row.token)?.into(),
        account_id: row.account_id.unsigned_abs(),
        account_name: row.account_name,
        saved_at: row.saved_at,
        refusal: None,
        paused_until: row.paused_until,
    }))
}

/// Decrypts nothing.
pub(crate) async fn list(tx: &Tx, organization: OrganizationId) -> Result<Vec<CodeHostTokenView>, Error> {
    let view = |row: Model| {
        let mut view = CodeHostTokenView::new(json::parse_variant(&row.host)?, row.issuer);
        view.account = Some(row.account_name);
        view.saved_at = Some(row.saved_at);
        view.refusal = row.refusal;
        Ok(view)
    };
    Entity::find().filter(C::OrganizationId.eq(organization.0)).all(&**tx).await?.into_iter().map(view).collect()
}

pub(crate) async fn save(tx: &Tx, token: &CodeHostToken) -> Result<(), Error> {
    let row = Model {
        organization_id: token.organization.0,
        issuer: token.issuer.clone(),
        host: token.host.into_str().to_owned(),
        token: tx.seal(token.secret.expose_secret())?,
        account_id: i64::try_from(token.account_id).or_internal()?,
        account_name: token.account_name.clone(),
        saved_at: token.saved_at,
        refusal: token.refusal.clone(),
        paused_until: token.paused_until,
    };
    let replace = OnConflict::columns([C::OrganizationId, C::Issuer])
        .update_columns([C::Host, C::Token, C::AccountId, C::AccountName, C::SavedAt, C::Refusal, C::PausedUntil])
        .to_owned();
    Entity::insert(row.into_active_model()).on_conflict(replace).exec_without_returning(&**tx).await?;
    Ok(())
}

pub(crate) async fn delete(tx: &Tx, organization: OrganizationId, issuer: &str) -> Result<(), Error> {
    Entity::delete_by_id((organization.0, issuer.to_owned())).exec(&**tx).await?;
    Ok(())
}
