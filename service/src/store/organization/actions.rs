//! Stores the custom actions that organizations define.

use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::actions::{self as rows, Column as C};
use crate::{Error, OrInternal};
use governance::Timestamp;
use governance::ids::OrganizationId;
use governance::organization::action::{Action, Actions, CustomAction, Definition};
use sea_orm::sea_query::Expr;
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, QueryFilter, Set};

/// Loads an organization's actions, including archived ones.
pub(in crate::store) async fn read(tx: &Tx, organization: OrganizationId) -> Result<Actions, Error> {
    let rows = rows::Entity::find().filter(C::OrganizationId.eq(organization.0)).all(&**tx).await?;
    let action = |row: rows::Model| -> Result<CustomAction, Error> {
        Ok(CustomAction {
            definition: json::deserialize(&row.definition)?,
            payload_schema: row.payload_schema,
            archived: row.archived_at.is_some(),
        })
    };
    Ok(Actions::new(rows.into_iter().map(action).collect::<Result<Vec<_>, _>>()?))
}

/// Parses a request's action and the definition stored when the request was opened. Built-in actions store no
/// definition.
pub(in crate::store) fn parse_with_definition(
    key: &str,
    definition: Option<&str>,
) -> Result<(Action, Definition), Error> {
    let action: Action = key.parse().or_internal()?;
    let definition = match definition {
        Some(definition) => json::deserialize(definition)?,
        None => Definition::for_built_in(action).cloned().unwrap_or_else(|| Definition::placeholder(action)),
    };
    Ok((action, definition))
}

pub async fn insert(tx: &Tx, organization: OrganizationId, action: &CustomAction) -> Result<(), Error> {
    let row = rows::ActiveModel {
        organization_id: Set(organization.0),
        key: Set(action.definition.action.to_string()),
        definition: Set(json::serialize(&action.definition)?),
        payload_schema: Set(action.payload_schema.clone()),
        archived_at: Set(None),
    };
    row.insert(&**tx).await?;
    Ok(())
}

/// Updates an action's definition and payload schema. The key can't change.
pub async fn update(tx: &Tx, organization: OrganizationId, action: &CustomAction) -> Result<(), Error> {
    rows::Entity::update_many()
        .col_expr(C::Definition, Expr::value(json::serialize(&action.definition)?))
        .col_expr(C::PayloadSchema, Expr::value(action.payload_schema.clone()))
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::Key.eq(action.definition.action.key()))
        .exec(&**tx)
        .await?;
    Ok(())
}

/// Archives an action, or restores it with `None`.
pub async fn set_archived(
    tx: &Tx,
    organization: OrganizationId,
    action: Action,
    at: Option<Timestamp>,
) -> Result<(), Error> {
    rows::Entity::update_many()
        .col_expr(C::ArchivedAt, Expr::value(at))
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::Key.eq(action.key()))
        .exec(&**tx)
        .await?;
    Ok(())
}
