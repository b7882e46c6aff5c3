//! Lets a later plan hold an earlier one also without an ID token, and by default.

use sea_orm_migration::prelude::*;

/// A request's digest also covers its bound command. Such a plan then differs from every later one, and is held.
const MARK_PLANS: &str = "UPDATE requests SET plan_digest = digest WHERE branch IS NULL AND plan_digest IS NULL \
    AND aim IS NOT NULL AND NOT is_empty_plan AND (action = 'terraform.apply' OR EXISTS (SELECT 1 FROM change_summaries \
        WHERE request_id = requests.id AND summary LIKE '%\"format\":\"plan%'))";

/// Nothing says whether `false` was chosen. A policy file that has it sets it again.
const REPLACE_OLDER: &str = r#"UPDATE actions
    SET definition = REPLACE(definition, '"replacesOlder":false', '"replacesOlder":true') WHERE key = 'terraform.apply'"#;

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.get_connection().execute_unprepared(MARK_PLANS).await?;
        manager.get_connection().execute_unprepared(REPLACE_OLDER).await.map(drop)
    }

    async fn down(&self, _: &SchemaManager) -> Result<(), DbErr> {
        Ok(())
    }
}
