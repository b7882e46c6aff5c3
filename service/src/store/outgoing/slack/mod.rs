//! Stores the Slack app's connections, users and direct messages.

pub mod connections;
pub mod messages;
pub mod queue;
pub mod users;

use crate::Error;
use crate::store::Tx;
use crate::store::entities::{slack_connections, slack_messages, slack_states, slack_users};
use governance::ids::{MemberId, OrganizationId};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter};

/// Deletes a member's link, Slack user and messages.
pub(in crate::store) async fn erase(tx: &Tx, member: MemberId) -> Result<(), Error> {
    slack_messages::Entity::delete_many().filter(slack_messages::Column::MemberId.eq(member.0)).exec(&**tx).await?;
    slack_users::Entity::delete_by_id(member.0).exec(&**tx).await?;
    Ok(())
}

/// Deletes the organization's connection, with all its users and messages.
pub async fn delete_all(tx: &Tx, organization: OrganizationId) -> Result<(), Error> {
    let id = organization.0;
    slack_messages::Entity::delete_many().filter(slack_messages::Column::OrganizationId.eq(id)).exec(&**tx).await?;
    slack_users::Entity::delete_many().filter(slack_users::Column::OrganizationId.eq(id)).exec(&**tx).await?;
    slack_states::Entity::delete_by_id(id).exec(&**tx).await?;
    slack_connections::Entity::delete_by_id(id).exec(&**tx).await?;
    Ok(())
}
