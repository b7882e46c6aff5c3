//! Copies the dangers that a request's doubt can't concern into its assessment.
//!
//! The table `narrowed_doubts` stays for one release, because the previous release's processes finish their calls.

use sea_orm_migration::prelude::*;

/// Adds a last key to the JSON object.
const COPY: &str = r#"UPDATE requests
    SET assessment = SUBSTR(assessment, 1, LENGTH(assessment) - 1) || ',"ruledOut":'
        || (SELECT ruled_out FROM narrowed_doubts WHERE request_id = requests.id) || '}'
    WHERE id IN (SELECT request_id FROM narrowed_doubts) AND assessment LIKE '%"doubt":"unreadable"}'"#;

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.get_connection().execute_unprepared(COPY).await.map(drop)
    }

    /// Earlier releases ignore the key.
    async fn down(&self, _: &SchemaManager) -> Result<(), DbErr> {
        Ok(())
    }
}
