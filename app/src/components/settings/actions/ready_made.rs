//! The catalog of ready-made actions that an organization can enable.

use governance::organization::action::{Actions, Definition, ready_made};
use leptos::prelude::*;
use words::view;

use crate::components::requests::badges::RiskBadge;
use crate::form;
use crate::kit::{Button, Card, Cell, Column, Form, Glyph, Row, Size, Table, VisuallyHidden};
use crate::server_functions::actions::SwitchOnAction;

/// Lists the ready-made actions that aren't enabled yet, each with a button to enable it. Renders nothing if all are
/// enabled.
#[component]
pub fn ReadyMadeActions(
    /// The organization's existing actions.
    existing: Actions,
) -> impl IntoView {
    let missing = ready_made().into_iter().filter(|ready| existing.definition(ready.action).is_none());
    let rows: Vec<_> = missing.map(action_row).collect();
    if rows.is_empty() {
        return None;
    }
    let columns = vec![Column::text(t!(own_actions.action)), Column::actions(t!(own_actions.switch_on))];
    Some(view! {
        <Card title=t!(own_actions.ready_title) description=t!(own_actions.ready_description) flush=true>
            <Table caption=t!(own_actions.ready_title) columns>{rows}</Table>
        </Card>
    })
}

fn action_row(ready: Definition) -> impl IntoView {
    let Definition { action, name, description, risk, .. } = ready;
    let which = format!(": {name}");
    view! {
        <Row>
            <Cell>
                <div>
                    <div class="flex flex-wrap items-center gap-x-2 gap-y-0.5">
                        <p class="font-medium">{name}</p>
                        <RiskBadge risk />
                    </div>
                    <p class="text-sm text-muted">{description}"."</p>
                </div>
            </Cell>
            <Cell actions=true>
                <Form action={form::action::<SwitchOnAction>()} bare=true>
                    <input type="hidden" name="key" value=action.to_string() />
                    <Button size=Size::Small icon=Glyph::Plus>{t!(own_actions.switch_on)}<VisuallyHidden>{which}</VisuallyHidden></Button>
                </Form>
            </Cell>
        </Row>
    }
}
