//! Stores who made each account, secret and trusted pipeline. The unconfirmed ones are part of the roster.

use crate::store::Tx;
use crate::store::entities::makers::{Column as C, Entity, Model};
use crate::store::organization::first_approval;
use crate::{Caller, Error};
use governance::ids::{MemberId, OrganizationId, SecretId, TokenId};
use governance::organization::people::Unconfirmed;
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{ColumnTrait, EntityTrait, IntoActiveModel, QueryFilter};
use uuid::Uuid;

/// Returns the member who counts as the maker of what the caller creates. For a service account, that's the maker of
/// its secret, also of a confirmed one.
pub(crate) async fn for_caller(tx: &Tx, caller: &Caller) -> Result<MemberId, Error> {
    let Some(secret) = caller.token.as_ref().and_then(|token| token.secret) else { return Ok(caller.member) };
    Ok(find(tx, secret.0).await?.made_by.into())
}

/// Returns whom that member counts as, or counted as when they made the secret.
pub(crate) async fn first_for_caller(tx: &Tx, caller: &Caller) -> Result<MemberId, Error> {
    if let Some(secret) = caller.token.as_ref().and_then(|token| token.secret) {
        return Ok(find(tx, secret.0).await?.first_made_by.into());
    }
    let own = Entity::find_by_id(caller.member.0).filter(C::IsConfirmed.eq(false)).one(&**tx).await?;
    Ok(own.map_or(caller.member, |own| own.first_made_by.into()))
}

/// Returns the token that has or had this secret.
pub(crate) async fn token_with_secret(tx: &Tx, secret: Uuid) -> Result<Option<TokenId>, Error> {
    Ok(find(tx, secret).await?.token_id.map(TokenId))
}

async fn find(tx: &Tx, id: Uuid) -> Result<Model, Error> {
    Entity::find_by_id(id).one(&**tx).await?.ok_or_else(|| Error::internal("failed to find a secret's maker"))
}

pub(crate) async fn save_account(tx: &Tx, organization: OrganizationId, account: Unconfirmed) -> Result<(), Error> {
    let row = Model {
        id: account.id,
        organization_id: organization.0,
        made_by: account.maker.0,
        first_made_by: account.first_maker.0,
        token_id: None,
        is_confirmed: false,
        awaits_provider: account.awaits_provider,
    };
    save(tx, row).await
}

/// Records a secret that the caller created. One from the setup needs no confirmation.
pub(crate) async fn save_secret(tx: &Tx, caller: &Caller, token: TokenId, secret: SecretId) -> Result<(), Error> {
    let row = Model {
        id: secret.0,
        organization_id: caller.organization.0,
        made_by: for_caller(tx, caller).await?.0,
        first_made_by: first_for_caller(tx, caller).await?.0,
        token_id: Some(token.0),
        is_confirmed: !first_approval::exists(tx, caller.organization).await?,
        awaits_provider: false,
    };
    save(tx, row).await
}

async fn save(tx: &Tx, row: Model) -> Result<(), Error> {
    let replace = OnConflict::column(C::Id)
        .update_columns([C::MadeBy, C::FirstMadeBy, C::IsConfirmed, C::AwaitsProvider])
        .to_owned();
    Entity::insert(row.into_active_model()).on_conflict(replace).exec_without_returning(&**tx).await?;
    Ok(())
}

pub(crate) async fn confirm(tx: &Tx, id: Uuid) -> Result<(), Error> {
    Entity::update_many().col_expr(C::IsConfirmed, Expr::value(true)).filter(C::Id.eq(id)).exec(&**tx).await?;
    Ok(())
}

pub(in crate::store) async fn load_unconfirmed(
    tx: &Tx,
    organization: OrganizationId,
) -> Result<Vec<Unconfirmed>, Error> {
    let query = Entity::find().filter(C::OrganizationId.eq(organization.0)).filter(C::IsConfirmed.eq(false));
    let from_row = |row: Model| Unconfirmed {
        id: row.id,
        maker: row.made_by.into(),
        first_maker: row.first_made_by.into(),
        awaits_provider: row.awaits_provider,
    };
    Ok(query.all(&**tx).await?.into_iter().map(from_row).collect())
}
