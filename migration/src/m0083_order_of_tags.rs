//! The tags of a repository become one branch.

use sea_orm_migration::prelude::*;
use sea_orm_migration::sea_orm::DatabaseBackend;

/// An open request can have asked after a later run of another tag.
const MARK_LATE: &str = "UPDATE requests SET late_behind = (SELECT MIN(later.number) FROM requests AS later \
        WHERE later.branch = requests.branch AND later.aim = requests.aim \
        AND later.organization_id = requests.organization_id AND later.run_id > requests.run_id \
        AND later.number < requests.number AND COALESCE(later.leg = requests.leg, TRUE)) \
    WHERE state IN ('pending', 'approved') AND branch LIKE '% refs/tags' AND action <> 'rollback.execute'";

/// A rollback from an earlier run ranks by its opening.
const UNRANK_ROLLBACKS: &str = "UPDATE requests SET branch = NULL, run_id = NULL \
    WHERE action = 'rollback.execute' AND branch LIKE '% refs/tags/%'";

#[derive(DeriveMigrationName)]
pub struct Migration;

#[async_trait::async_trait]
impl MigrationTrait for Migration {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        let find = if manager.get_database_backend() == DatabaseBackend::Postgres { "STRPOS" } else { "INSTR" };
        let join_tags = format!(
            "UPDATE requests SET branch = SUBSTR(branch, 1, {find}(branch, ' refs/tags/')) || 'refs/tags' \
             WHERE branch LIKE '% refs/tags/%'"
        );
        for statement in [UNRANK_ROLLBACKS, &join_tags, MARK_LATE] {
            manager.get_connection().execute_unprepared(statement).await?;
        }
        Ok(())
    }

    async fn down(&self, _: &SchemaManager) -> Result<(), DbErr> {
        Ok(())
    }
}
