//! Stores the keys that sign checkpoints. Earlier keys are kept, to verify what they signed.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::audit_keys;
use governance::Timestamp;
use governance::audit::{PublicKey, SigningKey, TrustedKeys};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, Set};

#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum SecretLocation {
    /// In the key's database row.
    Database,
    /// In a file outside the database.
    File,
}

/// Returns all current and earlier public keys. Unreadable keys are skipped, so their checkpoints appear signed by an
/// unknown key.
pub async fn known_keys(tx: &Tx) -> Result<TrustedKeys, Error> {
    let rows = audit_keys::Entity::find().all(&**tx).await?;
    Ok(rows.iter().filter_map(|row| row.public_key.parse::<PublicKey>().ok()).collect())
}

/// Loads the signing key whose secret is in the database, if any. The inner `Err` says why the secret is unusable, in a
/// sentence without a full stop.
pub async fn load_signing_key(tx: &Tx) -> Result<Result<Option<SigningKey>, String>, Error> {
    let in_database = audit_keys::Column::Place.eq(SecretLocation::Database.into_str());
    let Some(row) = audit_keys::Entity::find().filter(in_database).one(&**tx).await? else { return Ok(Ok(None)) };
    let Some(text) = row.secret.map(|secret| tx.open(&secret)).transpose()?.filter(|secret| !secret.is_empty()) else {
        return Ok(Err(t!(audit.secret_gone, id = row.id)));
    };
    let mut secret = [0; 32];
    if hex::decode_to_slice(text, &mut secret).is_err() {
        return Ok(Err(t!(audit.secret_unreadable, id = row.id)));
    }
    let key = SigningKey::from_bytes(&secret);
    Ok(if key.public().id().to_string() == row.id {
        Ok(Some(key))
    } else {
        Err(t!(audit.secret_of_other_key, id = row.id))
    })
}

/// Stores a public key, plus its secret if `location` is the database. Does nothing if the key is already stored.
///
/// Fails with [`Error::Conflict`] if the database already holds another key's secret.
pub async fn insert_key(tx: &Tx, key: &SigningKey, location: SecretLocation, now: Timestamp) -> Result<(), Error> {
    let id = key.public().id().to_string();
    if audit_keys::Entity::find_by_id(&id).one(&**tx).await?.is_some() {
        return Ok(());
    }
    let row = audit_keys::ActiveModel {
        id: Set(id),
        public_key: Set(key.public().to_string()),
        secret: Set((location == SecretLocation::Database)
            .then(|| tx.seal(&hex::encode(key.to_bytes())))
            .transpose()?),
        place: Set(location.into_str().to_owned()),
        created_at: Set(now),
    };
    audit_keys::Entity::insert(row).exec_without_returning(&**tx).await?;
    Ok(())
}

pub(crate) async fn has_stored_secret(tx: &Tx) -> Result<bool, Error> {
    Ok(audit_keys::Entity::find().filter(audit_keys::Column::Secret.is_not_null()).one(&**tx).await?.is_some())
}

/// Deletes the secret half of the key in the database. Its public half still verifies what it has signed.
pub(crate) async fn delete_stored_secret(tx: &Tx) -> Result<(), Error> {
    let update = audit_keys::Entity::update_many().col_expr(audit_keys::Column::Secret, Expr::value(None::<String>));
    update.col_expr(audit_keys::Column::Place, Expr::value(SecretLocation::File.into_str())).exec(&**tx).await?;
    Ok(())
}
