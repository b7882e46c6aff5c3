//! Rewords the stored headlines of releases before 0.8.0, which read as a promise about the code.

use sea_orm_migration::prelude::*;

/// The end of a headline, with the next key. Users' texts can't match it, because their quotation marks are escaped.
const FORMER: &str = r#". Nothing else changed.","counts":"#;
const CURRENT: &str = r#". No other setting changed.","counts":"#;

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for column in ["summary", "comparison"] {
            let reword = format!(
                "UPDATE change_summaries SET {column} = REPLACE({column}, '{FORMER}', '{CURRENT}') \
                 WHERE {column} LIKE '%{FORMER}%'"
            );
            manager.get_connection().execute_unprepared(&reword).await?;
        }
        Ok(())
    }

    /// Earlier releases show either text.
    async fn down(&self, _: &SchemaManager) -> Result<(), DbErr> {
        Ok(())
    }
}
