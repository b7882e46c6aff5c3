//! Removes the follow-ups to approval emails, which releases before 0.6.0 sent.

use sea_orm_migration::prelude::*;

const REMOVE: &str = "DELETE FROM mails WHERE occasion = 'handled'";

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.get_connection().execute_unprepared(REMOVE).await.map(drop)
    }

    /// No release needs them back.
    async fn down(&self, _: &SchemaManager) -> Result<(), DbErr> {
        Ok(())
    }
}
