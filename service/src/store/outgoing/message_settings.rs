//! An organization's settings for emails and chat messages.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::message_settings::{ActiveModel, Column, Entity};
use governance::ids::OrganizationId;
use governance::wire::directory::MessageSettings;
use sea_orm::sea_query::OnConflict;
use sea_orm::{EntityTrait, Set};

pub async fn read(tx: &Tx, organization: OrganizationId) -> Result<MessageSettings, Error> {
    let row = Entity::find_by_id(organization.0).one(&**tx).await?;
    Ok(MessageSettings { show_changes: row.is_none_or(|row| row.show_changes) })
}

pub async fn write(tx: &Tx, organization: OrganizationId, settings: MessageSettings) -> Result<(), Error> {
    let row = ActiveModel { organization_id: Set(organization.0), show_changes: Set(settings.show_changes) };
    let replace = OnConflict::column(Column::OrganizationId).update_column(Column::ShowChanges).to_owned();
    Entity::insert(row).on_conflict(replace).exec_without_returning(&**tx).await?;
    Ok(())
}
