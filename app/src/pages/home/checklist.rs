//! The onboarding checklist, which guides a new organization to its first approval.

use governance::Permission;
use leptos::prelude::*;
use service::home::SetUp;
use words::view;

use crate::kit::{Card, Glyph, Icon, LinkButton, PrefetchWasm, Size, Variant};
use crate::session::Viewer;

struct Step {
    done: bool,
    title: &'static str,
    says: &'static str,
    /// The URL and the label of the link to the step's page.
    way: (&'static str, &'static str),
    needs: Permission,
}

fn steps(set_up: SetUp, pending: bool) -> [Step; 5] {
    [
        Step {
            done: set_up.has_target,
            title: t!(home.project_title),
            says: t!(home.project_text),
            way: ("/settings/projects/new", t!(home.project_link)),
            needs: Permission::ResourcesManage,
        },
        Step {
            done: set_up.is_protected,
            title: t!(home.policy_title),
            says: t!(home.policy_text),
            way: ("/approval-policies/new", t!(home.policy_link)),
            needs: Permission::PoliciesManage,
        },
        Step {
            done: set_up.has_approvers,
            title: t!(home.invite_title),
            says: t!(home.invite_text),
            way: ("/settings/invitations", t!(home.invite_link)),
            needs: Permission::MembersManage,
        },
        Step {
            done: pending,
            title: t!(home.request_title),
            says: t!(home.request_text),
            way: ("/requests/new", t!(home.request_link)),
            needs: Permission::RequestsOpen,
        },
        Step {
            done: false,
            title: t!(home.approval_title),
            says: t!(home.approval_text),
            way: ("/approvals?view=pending", t!(home.approval_link)),
            needs: Permission::RequestsOpen,
        },
    ]
}

/// Lists the steps with their status, and highlights the next one that the user can do.
#[component]
pub fn Checklist(
    set_up: SetUp,
    /// Whether any request is waiting for approval.
    pending: bool,
    viewer: Viewer,
) -> impl IntoView {
    let policy_is_next = set_up.has_target && !set_up.is_protected && viewer.may(Permission::PoliciesManage);
    let steps = steps(set_up, pending);
    let done = steps.iter().filter(|step| step.done).count();
    let next = steps.iter().position(|step| !step.done && viewer.may(step.needs));
    let description = t!(home.checklist_progress, done, total = steps.len());
    let items = steps.into_iter().enumerate().map(|(place, step)| {
        let Step { done, title, says, way: (href, label), needs } = step;
        let variant = if next == Some(place) { Variant::Primary } else { Variant::Secondary };
        let (glyph, state) =
            if done { (Glyph::CircleCheck, t!(home.step_done)) } else { (Glyph::Circle, t!(home.step_to_do)) };
        let way = (!done && viewer.may(needs))
            .then(|| view! { <LinkButton href size=Size::Small variant>{label}</LinkButton> });
        view! {
            <li class=if done { "step step-done" } else { "step" }>
                <Icon glyph label=state />
                <div>
                    <p class="step-title">{title}</p>
                    <p class="step-says">{says}</p>
                </div>
                {way}
            </li>
        }
    });
    let items = items.collect_view();
    view! {
        <Card title=t!(home.checklist_title) description flush=true>
            <ol class="steps">{items}</ol>
        </Card>
        {policy_is_next.then(|| view! { <PrefetchWasm /> })}
    }
}
