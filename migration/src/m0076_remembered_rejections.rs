//! Marks the rejected releases of verified jobs that no deployment has followed yet.

use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::*;

const COLUMN: &str = "is_remembered_rejection";

/// Without its number, a run's URL names the repository.
const MARK_EARLIER: &str = "UPDATE requests SET is_remembered_rejection = TRUE \
    WHERE state = 'rejected' AND run IS NOT NULL AND action IN ('release.deploy', 'promotion.execute') \
    AND NOT EXISTS (SELECT 1 FROM requests AS later WHERE later.organization_id = requests.organization_id \
        AND later.aim = requests.aim AND later.number > requests.number \
        AND RTRIM(later.run, '0123456789') = RTRIM(requests.run, '0123456789') \
        AND later.state || '' = 'succeeded' AND later.action <> 'rollback.execute')";

const CREATE_INDEX: &str = "CREATE INDEX requests_remembered_rejections ON requests (environment_id, organization_id) WHERE is_remembered_rejection";

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let column = boolean(COLUMN).default(false).take();
        manager.alter_table(Table::alter().table("requests").add_column(column).to_owned()).await?;
        manager.get_connection().execute_unprepared(MARK_EARLIER).await?;
        manager.get_connection().execute_unprepared(CREATE_INDEX).await.map(drop)
    }

    async fn down(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        manager.get_connection().execute_unprepared("DROP INDEX requests_remembered_rejections").await?;
        manager.alter_table(Table::alter().table("requests").drop_column(COLUMN).to_owned()).await
    }
}
