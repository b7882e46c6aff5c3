//! Helpers that migrations use to create and drop tables and indexes.

use sea_orm_migration::prelude::*;
use sea_orm_migration::sea_orm::DatabaseBackend;

/// Creates a table. Each entry of `references` is `(column, other table, on delete)`, a foreign key to the other
/// table's `id`.
pub async fn table(
    manager: &SchemaManager<'_>,
    name: &'static str,
    columns: Vec<ColumnDef>,
    references: &[(&'static str, &'static str, ForeignKeyAction)],
) -> Result<(), DbErr> {
    let mut table = Table::create();
    table.table(name);
    for column in columns {
        table.col(column);
    }
    for (column, to, on_delete) in references {
        table.foreign_key(ForeignKey::create().from(name, *column).to(*to, "id").on_delete(*on_delete));
    }
    manager.create_table(table).await
}

/// Adds each column in a statement of its own, as SQLite requires.
pub(crate) async fn add_columns(
    manager: &SchemaManager<'_>,
    table: &'static str,
    columns: &[ColumnDef],
) -> Result<(), DbErr> {
    for column in columns {
        manager.alter_table(Table::alter().table(table).add_column(column.clone()).to_owned()).await?;
    }
    Ok(())
}

/// Undoes [`add_columns`].
pub(crate) async fn drop_columns(
    manager: &SchemaManager<'_>,
    table: &'static str,
    columns: &[ColumnDef],
) -> Result<(), DbErr> {
    for column in columns {
        manager.alter_table(Table::alter().table(table).drop_column(column.get_column_name()).to_owned()).await?;
    }
    Ok(())
}

/// Creates an index named after its table and columns.
pub async fn index(manager: &SchemaManager<'_>, table: &'static str, columns: &[&'static str]) -> Result<(), DbErr> {
    manager.create_index(index_statement(table, columns)).await
}

/// Creates a unique index named after its table and columns.
pub async fn unique(manager: &SchemaManager<'_>, table: &'static str, columns: &[&'static str]) -> Result<(), DbErr> {
    manager.create_index(index_statement(table, columns).unique().to_owned()).await
}

/// Creates a unique index over the rows for which `condition` holds.
pub async fn unique_where(
    manager: &SchemaManager<'_>,
    table: &'static str,
    columns: &[&'static str],
    condition: &str,
) -> Result<(), DbErr> {
    let name = format!("{table}_{}_live", columns.join("_"));
    let sql = format!("CREATE UNIQUE INDEX {name} ON {table} ({}) WHERE {condition}", columns.join(", "));
    manager.get_connection().execute_unprepared(&sql).await.map(|_| ())
}

/// Like [`table`], but with a composite primary key.
pub async fn keyed(
    manager: &SchemaManager<'_>,
    name: &'static str,
    columns: Vec<ColumnDef>,
    key: &[&'static str],
    references: &[(&'static str, &'static str, ForeignKeyAction)],
) -> Result<(), DbErr> {
    let mut table = Table::create();
    table.table(name);
    for column in columns {
        table.col(column);
    }
    let mut primary = Index::create();
    for column in key {
        primary.col(*column);
    }
    table.primary_key(&mut primary);
    for (column, to, on_delete) in references {
        table.foreign_key(ForeignKey::create().from(name, *column).to(*to, "id").on_delete(*on_delete));
    }
    manager.create_table(table).await
}

fn index_statement(table: &'static str, columns: &[&'static str]) -> IndexCreateStatement {
    let mut index = Index::create();
    index.name(format!("{table}_{}", columns.join("_"))).table(table);
    for column in columns {
        index.col(*column);
    }
    index
}

/// Creates the triggers that replace an organization's `facts_version` with each change of its rows in `table`. On
/// PostgreSQL they call the function `{table}_renew_facts`.
pub async fn renew_facts_on_change(manager: &SchemaManager<'_>, table: &'static str) -> Result<(), DbErr> {
    let renew = |version: &str, rows: &[&str]| {
        let ids: Vec<String> = rows.iter().map(|row| format!("{row}.organization_id")).collect();
        format!("UPDATE organizations SET facts_version = {version} WHERE id IN ({});", ids.join(", "))
    };
    let name = format!("{table}_renew_facts");
    let statements = if manager.get_database_backend() == DatabaseBackend::Postgres {
        let renew = renew("gen_random_uuid()", &["NEW", "OLD"]);
        vec![
            format!(
                "CREATE FUNCTION {name}() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN {renew} RETURN NULL; END $$"
            ),
            format!(
                "CREATE TRIGGER {name} AFTER INSERT OR DELETE OR UPDATE ON {table} FOR EACH ROW EXECUTE FUNCTION {name}()"
            ),
        ]
    } else {
        let events: [(&str, &[&str]); 3] = [("insert", &["NEW"]), ("delete", &["OLD"]), ("update", &["NEW", "OLD"])];
        let trigger = |(event, rows): (&str, &[&str])| {
            format!(
                "CREATE TRIGGER {name}_on_{event} AFTER {event} ON {table} BEGIN {} END",
                renew("randomblob(16)", rows)
            )
        };
        events.map(trigger).to_vec()
    };
    for statement in statements {
        manager.get_connection().execute_unprepared(&statement).await?;
    }
    Ok(())
}

/// Drops tables in reverse order.
pub async fn drop_all(manager: &SchemaManager<'_>, tables: &[&'static str]) -> Result<(), DbErr> {
    for name in tables.iter().rev() {
        manager.drop_table(Table::drop().table(*name).if_exists().to_owned()).await?;
    }
    Ok(())
}
