//! Judges a parsed statement. It's routine only if it's listed here as such.

use std::ops::ControlFlow;

use sqlparser::ast::{
    AlterColumnOperation, AlterFunctionOperation, AlterTable, AlterTableOperation as Operation, AssignmentTarget,
    BinaryOperator, ContextModifier, CopyTarget, CreateTable, CreateTrigger, DropBehavior, Expr, FromTable,
    GroupByExpr, Insert, MergeAction, MergeClauseKind, ObjectName, ObjectType, OnCommit, Set, SetExpr,
    Statement as Parsed, TableFactor, TableObject, TableWithJoins, Visit, Visitor,
};

use super::super::model::ChangeAction::{self, Create, Other, Update};
use super::columns::Narrowing;
use super::functions::is_harmless_procedure;
use super::script::Schema;
use super::statement::Statement;
use governance::payloads::danger::{Danger, Dangers};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Effect {
    /// `None` if the statement only controls the session or the script.
    pub action: Option<ChangeAction>,
    pub dangers: Dangers,
    /// The reason why the statement can do more.
    pub doubt: Option<&'static str>,
    /// The reason why it can lose data, and do nothing else.
    pub possible_loss: Option<&'static str>,
    /// Whether it drops a table whose rows the script has copied.
    pub is_rebuild: bool,
    /// Whether a `DELETE` or an `UPDATE` has no real condition.
    pub affects_all_rows: bool,
}

impl Effect {
    fn new(action: ChangeAction) -> Self {
        Self { action: Some(action), ..Self::default() }
    }

    fn with(self, condition: bool, danger: Danger) -> Self {
        Self { dangers: self.dangers | Dangers::when(condition, danger), ..self }
    }

    fn doubting(self, condition: bool, reason: &'static str) -> Self {
        Self { doubt: self.doubt.or(condition.then_some(reason)), ..self }
    }

    fn risking_loss(self, condition: bool, reason: &'static str) -> Self {
        Self { possible_loss: self.possible_loss.or(condition.then_some(reason)), ..self }
    }

    pub fn and(self, other: Self) -> Self {
        Self {
            action: self.action.into_iter().chain(other.action).min(),
            dangers: self.dangers | other.dangers,
            doubt: self.doubt.or(other.doubt),
            possible_loss: self.possible_loss.or(other.possible_loss),
            is_rebuild: self.is_rebuild || other.is_rebuild,
            affects_all_rows: self.affects_all_rows || other.affects_all_rows,
        }
    }

    pub fn of_expression(expression: &Expr, schema: &Schema) -> Self {
        let mut calls = Calls { schema, effect: Self::default() };
        let _ = expression.visit(&mut calls);
        calls.effect
    }

    /// Also records in `schema` what the statement makes. `tokens` are those of the statement.
    pub fn of_statement(parsed: &Parsed, tokens: Statement<'_, '_>, schema: &mut Schema) -> Self {
        let visible = tokens.visible_effect();
        let mut effect = match parsed {
            Parsed::CreateTable(table) => create_table(table, tokens, schema),
            Parsed::AlterTable(table) => alter_table(table, tokens, schema),
            Parsed::Drop { object_type: ObjectType::Table, names, temporary, .. } => {
                let mut is_temporary = |name| is_temporary(name, schema) | schema.temporary_tables.remove(&key(name));
                let lasting = names.iter().filter(|name| !is_temporary(name)).count();
                let destroys = lasting > 0 && !temporary;
                let is_copied = matches!(&names[..], [only] if schema.copied_tables.remove(&key(only)));
                Self { is_rebuild: destroys && is_copied, ..Self::new(Update).with(destroys, Danger::Destroy) }
            }
            Parsed::CreateTrigger(CreateTrigger { exec_body: Some(body), .. }) => {
                let is_known = schema.functions.is_harmless(&key(&body.func_desc.name));
                Self::new(Create).doubting(!is_known, t!(reader.unknown_function))
            }
            // A name can mean another table from here on.
            Parsed::Rollback { .. } | Parsed::Discard { .. } | Parsed::Use(_) => {
                (schema.temporary_tables, schema.columns) = Default::default();
                Self::default()
            }
            Parsed::Execute { name: Some(name), .. } if is_harmless_procedure(&key(name)) => Self::new(Update),
            Parsed::Execute { .. } | Parsed::Call(_) => {
                let dangers = tokens.dangers_in_strings();
                Self { dangers, ..Self::new(Update) }.doubting(true, t!(reader.runs_code))
            }
            _ => definition(parsed).unwrap_or_default(),
        };
        if matches!(parsed, Parsed::CreateSchema { .. } | Parsed::CreateDatabase { .. } | Parsed::CreateSequence { .. })
        {
            schema.data_lines.extend(tokens.0.first().map(|first| first.line));
        }
        if let Parsed::Insert(insert) = parsed {
            let source = copied_table(insert, schema);
            schema.copied_tables.extend(source);
        }
        let runs_query = match parsed {
            Parsed::CreateTable(table) => table.query.is_some(),
            Parsed::CreateView(view) => view.materialized,
            Parsed::AlterTable(_) => true,
            _ => effect == Self::default(),
        };
        if runs_query {
            let mut calls = Calls { schema, effect: Self::default() };
            let _ = match parsed {
                Parsed::CreateTable(table) => table.query.visit(&mut calls),
                Parsed::CreateView(view) => view.query.visit(&mut calls),
                Parsed::AlterTable(table) => table.operations.visit(&mut calls),
                Parsed::Rollback { .. } | Parsed::Discard { .. } | Parsed::Use(_) => ControlFlow::Continue(()),
                _ => parsed.visit(&mut calls),
            };
            effect = effect.and(calls.effect);
        }
        Self { dangers: effect.dangers | visible.dangers & Danger::Privilege.into(), ..effect }
    }
}

/// Returns the effect of a statement that runs no query, and doesn't depend on earlier ones.
fn definition(parsed: &Parsed) -> Option<Effect> {
    let (creates, changes) = (Effect::new(Create), Effect::new(Update));
    Some(match parsed {
        Parsed::Drop { object_type, cascade, .. } => match object_type {
            ObjectType::View | ObjectType::MaterializedView | ObjectType::Index | ObjectType::ForeignTable => changes,
            // With `CASCADE`, these take columns or tables with them.
            ObjectType::Type | ObjectType::Collation => changes.with(*cascade, Danger::Destroy),
            ObjectType::Role | ObjectType::Group | ObjectType::User => {
                changes.with(true, Danger::Privilege).with(*cascade, Danger::Destroy)
            }
            _ => changes.with(true, Danger::Destroy),
        },
        Parsed::DropDomain(domain) => {
            changes.with(domain.drop_behavior == Some(DropBehavior::Cascade), Danger::Destroy)
        }
        Parsed::DropExtension(extension) => changes
            .with(extension.cascade_or_restrict.is_some(), Danger::Destroy)
            .doubting(true, t!(reader.drops_dependents)),
        Parsed::DropFunction(function) => {
            changes.doubting(function.drop_behavior == Some(DropBehavior::Cascade), t!(reader.drops_dependents))
        }
        Parsed::CreateSchema { or_replace, .. } | Parsed::CreateDatabase { or_replace, .. } => {
            creates.with(*or_replace, Danger::Destroy)
        }
        Parsed::CreateView(_)
        | Parsed::CreateIndex(_)
        | Parsed::CreateVirtualTable { .. }
        | Parsed::CreateSequence { .. }
        | Parsed::CreateType { .. }
        | Parsed::CreateDomain(_)
        | Parsed::CreateExtension(_)
        | Parsed::CreateCollation(_)
        | Parsed::CreateAggregate(_)
        | Parsed::CreateOperator(_)
        | Parsed::CreateTextSearch(_) => creates,
        Parsed::CreateRole(_) | Parsed::CreateUser(_) | Parsed::CreatePolicy(_) => {
            creates.with(true, Danger::Privilege)
        }
        Parsed::Grant(_)
        | Parsed::GrantRole(_)
        | Parsed::Revoke(_)
        | Parsed::RevokeRole(_)
        | Parsed::Deny(_)
        | Parsed::AlterDefaultPrivileges(_)
        | Parsed::AlterPolicy(_)
        | Parsed::DropPolicy(_) => changes.with(true, Danger::Privilege),
        Parsed::AlterFunction(function) => {
            changes.with(matches!(function.operation, AlterFunctionOperation::OwnerTo(_)), Danger::Privilege)
        }
        // The visible words say whether these change more than a password or a name.
        Parsed::AlterRole { .. }
        | Parsed::AlterUser(_)
        | Parsed::AlterSchema(_)
        | Parsed::AlterView(_)
        | Parsed::AlterIndex { .. }
        | Parsed::AlterType(_)
        | Parsed::AlterTrigger(_)
        | Parsed::DropProcedure { .. }
        | Parsed::DropTrigger(_)
        | Parsed::DropRule(_)
        | Parsed::RenameTable(_)
        | Parsed::Comment { .. }
        | Parsed::RefreshMaterializedView(_)
        | Parsed::Vacuum(_) => changes,
        _ => return None,
    })
}

fn create_table(table: &CreateTable, tokens: Statement<'_, '_>, schema: &mut Schema) -> Effect {
    let (name, line) = (key(&table.name), tokens.0.first().map_or(1, |first| first.line));
    // If the temporary table might be missing, its name could mean a lasting one.
    if table.temporary && !schema.has_branched && table.on_commit != Some(OnCommit::Drop) {
        schema.temporary_tables.insert(name);
    } else if !table.temporary {
        schema.data_lines.insert(line);
        schema.new_tables.insert(name.clone());
        table.columns.iter().for_each(|column| schema.columns.declare(&name, &column.name, &column.data_type, line));
    }
    Effect::new(Create).with(table.or_replace && !table.temporary, Danger::Destroy)
}

/// Returns the table that an `INSERT` copies in full, if it copies to one that the script has made. Tools name that after
/// the old one, as in `new_users`.
fn copied_table(insert: &Insert, schema: &Schema) -> Option<String> {
    let (TableObject::TableName(target), Some(query)) = (&insert.table, &insert.source) else { return None };
    let SetExpr::Select(select) = &*query.body else { return None };
    let [TableWithJoins { relation: TableFactor::Table { name, .. }, joins }] = &select.from[..] else { return None };
    let is_whole =
        joins.is_empty() && select.selection.is_none() && select.distinct.is_none() && query.limit_clause.is_none();
    let is_grouped = !matches!(&select.group_by, GroupByExpr::Expressions(keys, _) if keys.is_empty());
    let skips_conflicts = insert.or.is_some() || insert.ignore || insert.on.is_some();
    let is_successor = schema.new_tables.contains(&key(target)) && key(target).contains(&key(name));
    (is_whole && !is_grouped && !skips_conflicts && is_successor && !schema.has_branched).then(|| key(name))
}

fn alter_table(table: &AlterTable, tokens: Statement<'_, '_>, schema: &mut Schema) -> Effect {
    // A column that may exist already can have another type. The parser doesn't get that clause.
    let may_exist = tokens.0.windows(2).any(|pair| pair[0].is(&["not"]) && pair[1].is(&["exists"]));
    let (name, is_lasting) = (key(&table.name), !is_temporary(&table.name, schema));
    let mut effect = Effect::new(Update);
    for operation in &table.operations {
        let is_postgres = matches!(operation, Operation::AlterColumn { .. });
        let mut retype = |column, to, is_converted: bool| match schema.columns.retype(&name, column, to, !is_postgres) {
            Narrowing::Yes => effect.with(is_lasting, Danger::Destroy),
            Narrowing::Unknown => effect.risking_loss(is_lasting, t!(reader.old_type_unknown)),
            Narrowing::No => effect.risking_loss(is_converted, t!(reader.converts_column)),
        };
        effect = match operation {
            Operation::AddColumn { column_def, .. } => {
                if !may_exist && !schema.has_branched {
                    schema.columns.add(&name, &column_def.name, &column_def.data_type);
                }
                effect
            }
            Operation::DropColumn { .. } | Operation::DropPartitions { .. } => effect.with(is_lasting, Danger::Destroy),
            // A crash empties an unlogged table.
            Operation::SetUnlogged => effect.with(true, Danger::Destroy),
            Operation::ChangeColumn { old_name: column, data_type, .. }
            | Operation::ModifyColumn { col_name: column, data_type, .. } => retype(column, data_type, false),
            Operation::AlterColumn { column_name, op: AlterColumnOperation::SetDataType { data_type, using, .. } } => {
                retype(
                    column_name,
                    data_type,
                    using.as_ref().is_some_and(|using| !is_cast_of(using, &column_name.value)),
                )
            }
            Operation::RenameTable { .. } | Operation::RenameColumn { .. } => {
                schema.temporary_tables.remove(&name);
                schema.columns.forget_added();
                effect
            }
            Operation::OwnerTo { .. }
            | Operation::DisableRowLevelSecurity
            | Operation::ForceRowLevelSecurity
            | Operation::NoForceRowLevelSecurity => effect.with(true, Danger::Privilege),
            Operation::AlterColumn { .. }
            | Operation::AddConstraint { .. }
            | Operation::DropConstraint { .. }
            | Operation::RenameConstraint { .. }
            | Operation::ValidateConstraint { .. }
            | Operation::DropPrimaryKey { .. }
            | Operation::DropForeignKey { .. }
            | Operation::DropIndex { .. }
            | Operation::AddPartitions { .. }
            | Operation::AttachPartitionOf { .. }
            | Operation::DetachPartitionOf { .. }
            | Operation::EnableRowLevelSecurity
            | Operation::EnableTrigger { .. }
            | Operation::DisableTrigger { .. }
            | Operation::ReplicaIdentity { .. }
            | Operation::SetLogged
            | Operation::SetOptionsParens { .. }
            | Operation::ResetOptions { .. }
            | Operation::AutoIncrement { .. }
            | Operation::Algorithm { .. }
            | Operation::Lock { .. } => effect,
            _ => effect.doubting(true, t!(reader.unknown_statement)),
        };
    }
    effect
}

fn is_cast_of(expression: &Expr, column: &str) -> bool {
    match expression {
        Expr::Identifier(name) => name.value.eq_ignore_ascii_case(column),
        Expr::Cast { expr, .. } | Expr::Nested(expr) | Expr::AtTimeZone { timestamp: expr, .. } => {
            is_cast_of(expr, column)
        }
        _ => false,
    }
}

/// Finds what a query runs: statements, also those in a `WITH` clause, and functions.
struct Calls<'s> {
    schema: &'s Schema,
    effect: Effect,
}

impl Calls<'_> {
    fn call(&mut self, function: &ObjectName) {
        self.effect =
            self.effect.doubting(!self.schema.functions.is_harmless(&key(function)), t!(reader.unknown_function));
    }

    fn is_lasting(&self, table: &TableFactor) -> bool {
        !matches!(table, TableFactor::Table { name, .. } if is_temporary(name, self.schema))
    }

    fn judge(&self, statement: &Parsed) -> Effect {
        let changes = Effect::new(Update);
        match statement {
            Parsed::Truncate(truncate) => {
                let is_lasting = truncate.table_names.iter().any(|table| !is_temporary(&table.name, self.schema));
                changes.with(is_lasting, Danger::Destroy)
            }
            Parsed::Delete(delete) => {
                let (FromTable::WithFromKeyword(tables) | FromTable::WithoutKeyword(tables)) = &delete.from;
                let is_lasting =
                    !delete.tables.is_empty() || tables.iter().any(|table| self.is_lasting(&table.relation));
                let is_joined = delete.using.is_some() || tables.iter().any(|table| !table.joins.is_empty());
                let affects_all_rows = is_lasting && !is_joined && holds_always(delete.selection.as_ref());
                Effect { affects_all_rows, ..changes.with(is_lasting, Danger::Destroy) }
            }
            Parsed::Update(update) => {
                let fills_new_column = |target: &AssignmentTarget| match (&update.table.relation, target) {
                    (TableFactor::Table { name, .. }, AssignmentTarget::ColumnName(column)) => {
                        self.schema.columns.was_added(&key(name), &key(column))
                    }
                    _ => false,
                };
                let affects_all_rows = holds_always(update.selection.as_ref())
                    && (self.is_lasting(&update.table.relation) || !update.table.joins.is_empty())
                    && !update.assignments.iter().all(|assignment| fills_new_column(&assignment.target));
                Effect { affects_all_rows, ..changes.with(affects_all_rows, Danger::Destroy) }
            }
            Parsed::Merge(merge) => {
                let loses_rows = merge.clauses.iter().any(|clause| match clause.action {
                    MergeAction::Delete { .. } => true,
                    MergeAction::Update(_) => clause.clause_kind == MergeClauseKind::NotMatchedBySource,
                    _ => false,
                });
                changes.with(loses_rows && self.is_lasting(&merge.table), Danger::Destroy)
            }
            Parsed::Insert(insert) => changes.with(insert.overwrite, Danger::Destroy),
            Parsed::Copy { target, .. } => changes
                .doubting(matches!(target, CopyTarget::Program { .. } | CopyTarget::File { .. }), t!(reader.runs_code)),
            Parsed::Query(_) | Parsed::Explain { .. } | Parsed::Analyze(_) => Effect::new(Other),
            // The grammar takes any number of words for the variable's name.
            Parsed::ShowVariable { variable } if variable.len() == 1 => Effect::new(Other),
            Parsed::Set(Set::SingleAssignment { scope: Some(ContextModifier::Global), .. }) => {
                changes.doubting(true, t!(reader.unknown_statement))
            }
            Parsed::Set(_)
            | Parsed::Reset(_)
            | Parsed::Declare { .. }
            | Parsed::Pragma { .. }
            | Parsed::StartTransaction { .. }
            | Parsed::Commit { .. }
            | Parsed::Savepoint { .. }
            | Parsed::ReleaseSavepoint { .. }
            | Parsed::Lock(_)
            | Parsed::LockTables { .. }
            | Parsed::UnlockTables
            | Parsed::Flush { .. }
            | Parsed::Open(_)
            | Parsed::Fetch { .. }
            | Parsed::Close { .. }
            | Parsed::Deallocate { .. }
            | Parsed::NOTIFY { .. }
            | Parsed::Print(_)
            | Parsed::RaisError { .. }
            | Parsed::Throw(_)
            | Parsed::Return(_) => Effect::default(),
            _ => Effect::default().doubting(true, t!(reader.unknown_statement)),
        }
    }
}

impl Visitor for Calls<'_> {
    type Break = ();

    fn pre_visit_statement(&mut self, statement: &Parsed) -> ControlFlow<()> {
        self.effect = self.effect.and(self.judge(statement));
        ControlFlow::Continue(())
    }

    fn pre_visit_table_factor(&mut self, table: &TableFactor) -> ControlFlow<()> {
        if let TableFactor::Table { name, args: Some(_), .. } | TableFactor::Function { name, .. } = table {
            self.call(name);
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_expr(&mut self, expression: &Expr) -> ControlFlow<()> {
        if let Expr::Function(function) = expression {
            self.call(&function.name);
        }
        ControlFlow::Continue(())
    }
}

/// Whether a condition is missing, or is like `true` or `1 = 1`.
fn holds_always(condition: Option<&Expr>) -> bool {
    let (mut open, mut holds) = (Vec::from_iter(condition), condition.is_none());
    while let Some(condition) = open.pop() {
        match condition {
            Expr::Nested(inner) => open.push(inner),
            Expr::BinaryOp { left, op: BinaryOperator::Or, right } => open.extend([&**left, &**right]),
            Expr::BinaryOp { left, op: BinaryOperator::Eq, right } => {
                holds |= matches!(**left, Expr::Value(_) | Expr::Identifier(_)) && left == right;
            }
            Expr::Value(value) => holds |= matches!(value.to_string().as_str(), "true" | "1"),
            _ => {}
        }
    }
    holds
}

/// Returns a name with its schema, without quotes. Quotes keep a name's case, so that `"W"` isn't taken for `w`.
fn key(name: &ObjectName) -> String {
    let part = |part: &sqlparser::ast::ObjectNamePart| match part.as_ident() {
        Some(name) if name.quote_style == Some('"') => name.value.clone(),
        name => name.map(|name| name.value.to_lowercase()).unwrap_or_default(),
    };
    Vec::from_iter(name.0.iter().map(part)).join(".")
}

fn is_temporary(name: &ObjectName, schema: &Schema) -> bool {
    let is_marked = name
        .0
        .last()
        .and_then(|last| last.as_ident())
        .is_some_and(|last| last.value.starts_with(['#', '@']) && matches!(last.quote_style, None | Some('[')));
    let name = key(name);
    is_marked || name.starts_with("pg_temp.") || schema.temporary_tables.contains(&name)
}
