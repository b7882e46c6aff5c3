//! Prints a plan as text: `+` for additions, `~` for changes and `-` for removals.

use crate::output::{BOLD, DIM, GREEN, RED, YELLOW};
use anstyle::Style;
use governance::authoring::analysis::Change;
use governance::authoring::changes::PolicyWarning;
use governance::authoring::policy_file::{CurrentVersion, Plan, Planned, Verb};
use governance::policy::describe::FieldChange;
use std::io::{self, Write};

/// Prints every change, followed by the totals.
pub fn print_plan(plan: &Plan, out: &mut dyn Write) -> io::Result<()> {
    if plan.changes.is_empty() {
        return writeln!(out, "{}", t!(policies.no_changes, GREEN));
    }
    for planned in &plan.changes {
        print_change(planned, out)?;
    }
    writeln!(out)?;
    writeln!(out, "{BOLD}{}{BOLD:#}", format_totals(plan))
}

pub fn print_warnings(plan: &Plan, err: &mut dyn Write) -> io::Result<()> {
    for PolicyWarning { policy, description, .. } in &plan.warnings {
        writeln!(err, "{YELLOW}{}{YELLOW:#}: {BOLD}{policy}{BOLD:#}: {description}", t!(common.warning))?;
    }
    Ok(())
}

fn print_change(planned: &Planned, out: &mut dyn Write) -> io::Result<()> {
    let Planned {
        change,
        policy,
        action,
        level,
        version,
        current,
        places,
        mode,
        description,
        fields,
        effect,
        examples,
    } = planned;
    let (mark, style) = match change {
        Verb::Create | Verb::Bind | Verb::CreateAction | Verb::RestoreAction | Verb::CreateSchedule => ("+", GREEN),
        Verb::Save | Verb::SetMode | Verb::ChangeAction | Verb::SetGate | Verb::SaveSchedule => ("~", YELLOW),
        Verb::ChangeResource | Verb::SetAccess | Verb::SetTimeZone => ("~", YELLOW),
        Verb::Archive | Verb::Unbind | Verb::ArchiveAction | Verb::ArchiveSchedule | Verb::DeleteEnvironment => {
            ("-", RED)
        }
    };
    let target_names = places.join(", ");
    let mode = mode.map_or("", <&str>::from);
    write!(out, "{style}{mark}{style:#} ")?;
    match change {
        Verb::Create => write!(out, "{}", t!(policies.create, BOLD, policy, DIM, level))?,
        Verb::Save => {
            write!(out, "{}", t!(policies.save, BOLD, policy))?;
            if let Some(version) = version {
                write!(out, " {DIM}{}{DIM:#}", t!(policies.saved_version, version))?;
            }
        }
        Verb::Archive => {
            write!(out, "{}", t!(policies.archive, BOLD, policy))?;
            if !places.is_empty() {
                write!(out, " {DIM}{}{DIM:#}", t!(policies.unbound_from, targets = target_names))?;
            }
        }
        Verb::Bind => write!(out, "{}", t!(policies.bind, BOLD, policy, target = target_names, DIM, level, mode))?,
        Verb::SetMode => {
            write!(out, "{}", t!(policies.set_mode, BOLD, policy, target = target_names, mode, DIM, level))?
        }
        Verb::Unbind => write!(out, "{}", t!(policies.unbind, BOLD, policy, target = target_names, DIM, level, mode))?,
        Verb::SetGate
        | Verb::CreateSchedule
        | Verb::SaveSchedule
        | Verb::ArchiveSchedule
        | Verb::ChangeResource
        | Verb::DeleteEnvironment
        | Verb::SetAccess
        | Verb::SetTimeZone => write!(out, "{}", planned.headline())?,
        Verb::CreateAction => write!(out, "{}", t!(policies.create_action, BOLD, action = policy))?,
        Verb::ChangeAction => write!(out, "{}", t!(policies.change_action, BOLD, action = policy))?,
        Verb::ArchiveAction => write!(out, "{}", t!(policies.archive_action, BOLD, action = policy))?,
        Verb::RestoreAction => write!(out, "{}", t!(policies.restore_action, BOLD, action = policy))?,
    }
    if let Some(action) = action {
        write!(out, " {DIM}({action}){DIM:#}")?;
    }
    match effect.map(effect_label) {
        Some((style, word)) => writeln!(out, "  {style}{word}{style:#}")?,
        None => writeln!(out)?,
    }
    if let Some(CurrentVersion { version, by, at }) = current {
        writeln!(
            out,
            "    {DIM}{}{DIM:#}",
            t!(policies.saved_by, version, name = by, when = at.format("%Y-%m-%d %H:%M UTC"))
        )?;
    }
    // Show the changed fields. If there are none, as for a new item, show the description.
    if let (Some(description), []) = (description, fields.as_slice()) {
        writeln!(out, "    {description}")?;
    }
    for FieldChange { field, was, is } in fields {
        if *change == Verb::CreateSchedule {
            writeln!(out, "    {field}: {is}")?;
            continue;
        }
        writeln!(out, "    {field}: {RED}{was}{RED:#} → {GREEN}{is}{GREEN:#}")?;
    }
    for example in examples {
        writeln!(out, "    {DIM}{}{DIM:#}: {example}", t!(policies.for_example))?;
    }
    Ok(())
}

/// Returns the label that says whether a change makes approvals weaker or stronger, coloured by risk.
const fn effect_label(effect: Change) -> (Style, &'static str) {
    match effect {
        Change::Same => (DIM, t!(policies.same)),
        Change::Weaker => (RED, t!(policies.weaker)),
        Change::Stronger => (GREEN, t!(policies.stronger)),
        Change::Both => (RED, t!(policies.weaker_and_stronger)),
        Change::Undecided => (YELLOW, t!(policies.possibly_weaker)),
    }
}

/// Formats the totals: "1 action to create, 1 policy to save, 2 bindings to add."
fn format_totals(plan: &Plan) -> String {
    let part = |verb: Verb, text: fn(usize) -> String| {
        let count = plan.changes.iter().filter(|planned| planned.change == verb).count();
        (count > 0).then(|| text(count))
    };
    let parts = [
        part(Verb::CreateAction, |count| t!(policies.actions_to_create, count)),
        part(Verb::ChangeAction, |count| t!(policies.actions_to_change, count)),
        part(Verb::ArchiveAction, |count| t!(policies.actions_to_archive, count)),
        part(Verb::RestoreAction, |count| t!(policies.actions_to_restore, count)),
        part(Verb::CreateSchedule, |count| t!(schedules.to_create, count)),
        part(Verb::SaveSchedule, |count| t!(schedules.to_save, count)),
        part(Verb::ArchiveSchedule, |count| t!(schedules.to_archive, count)),
        part(Verb::Create, |count| t!(policies.policies_to_create, count)),
        part(Verb::Save, |count| t!(policies.policies_to_save, count)),
        part(Verb::Archive, |count| t!(policies.policies_to_archive, count)),
        part(Verb::Bind, |count| t!(policies.bindings_to_add, count)),
        part(Verb::SetMode, |count| t!(policies.bindings_to_switch, count)),
        part(Verb::Unbind, |count| t!(policies.bindings_to_remove, count)),
    ];
    format!("{}.", parts.into_iter().flatten().collect::<Vec<_>>().join(", "))
}
