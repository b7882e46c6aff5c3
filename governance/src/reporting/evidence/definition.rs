//! A policy's definition as events record it: the fields of a policy file, with people, teams and org roles as IDs.

use crate::organization::people::Roster;
use crate::policy::{PolicyBody, Template};
use serde_json::{Value, json};

pub(super) fn definition(template: &Template) -> Value {
    let mut definition = json!(PolicyBody::from_template(template, &Roster::default()));
    definition["quorum"] = json!(template.quorum);
    if let Some(approvers) = &template.approvers {
        definition["approvers"] = json!(approvers);
    }
    definition
}

/// Reads a definition without its reminders, which decide nothing.
#[cfg(feature = "report")]
pub(crate) fn parse_definition(definition: &Value) -> Option<Template> {
    use crate::organization::action::{Action, Actions};
    use serde::Deserialize;
    use std::mem::take;

    let mut body = PolicyBody::deserialize(definition).ok()?;
    // An event has no defaults: what it leaves out means `all`, and no exceptions.
    body.conditions.time_match.get_or_insert_with(|| "all".to_owned());
    let parse = |keys: Vec<String>| keys.iter().map(|key| key.parse::<Action>().ok()).collect::<Option<_>>();
    // What a definition refers to can be deleted, so those fields skip the validation. So do its texts.
    Some(Template {
        name: std::mem::replace(&mut body.name, "-".to_owned()),
        description: take(&mut body.description),
        actions: parse(take(&mut body.actions))?,
        except_actions: parse(body.except_actions.replace(Vec::new()).unwrap_or_default())?,
        approvers: Deserialize::deserialize(&definition["approvers"]).ok()?,
        quorum: Deserialize::deserialize(&definition["quorum"]).ok()?,
        ..PolicyBody { approvers: None, quorum: Default::default(), reminders: None, ..body }
            .check(&Roster::default(), &Actions::default())
            .ok()?
    })
}
