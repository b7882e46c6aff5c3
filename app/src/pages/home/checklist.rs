//! The onboarding checklist, which guides a new organization to its first approval.

use governance::Permission;
use leptos::prelude::*;
use service::home::SetupProgress;
use words::view;

use crate::islands::studio::PrefetchEditor;
use crate::kit::{Card, Glyph, Icon, LinkButton, Size, Variant};
use crate::session::Viewer;

struct ChecklistStep {
    done: bool,
    title: &'static str,
    description: &'static str,
    /// The URL and the label of the link to the step's page.
    link: (&'static str, &'static str),
    required_permission: Permission,
}

fn steps(set_up: SetupProgress, has_pending_request: bool) -> [ChecklistStep; 5] {
    [
        ChecklistStep {
            done: set_up.has_target,
            title: t!(home.project_title),
            description: t!(home.project_text),
            link: ("/settings/projects/new", t!(home.project_link)),
            required_permission: Permission::ResourcesManage,
        },
        ChecklistStep {
            done: set_up.is_protected,
            title: t!(home.policy_title),
            description: t!(home.policy_text),
            link: ("/approval-policies/new", t!(home.policy_link)),
            required_permission: Permission::PoliciesManage,
        },
        ChecklistStep {
            done: set_up.has_approvers,
            title: t!(home.invite_title),
            description: t!(home.invite_text),
            link: ("/settings/invitations", t!(home.invite_link)),
            required_permission: Permission::MembersManage,
        },
        ChecklistStep {
            done: has_pending_request,
            title: t!(home.request_title),
            description: t!(home.request_text),
            link: ("/requests/new", t!(home.request_link)),
            required_permission: Permission::RequestsOpen,
        },
        ChecklistStep {
            done: false,
            title: t!(home.approval_title),
            description: t!(home.approval_text),
            link: ("/approvals?view=pending", t!(home.approval_link)),
            required_permission: Permission::RequestsOpen,
        },
    ]
}

/// Lists the steps with their status, and highlights the next one that the user can do.
#[component]
pub fn Checklist(
    set_up: SetupProgress,
    /// Whether any request is waiting for approval.
    pending: bool,
    viewer: Viewer,
) -> impl IntoView {
    let policy_is_next = set_up.has_target && !set_up.is_protected && viewer.can(Permission::PoliciesManage);
    let steps = steps(set_up, pending);
    let done = steps.iter().filter(|step| step.done).count();
    let next = steps.iter().position(|step| !step.done && viewer.can(step.required_permission));
    let description = t!(home.checklist_progress, done, total = steps.len());
    let items = steps.into_iter().enumerate().map(|(index, step)| {
        let ChecklistStep { done, title, description: says, link: (href, label), required_permission: needs } = step;
        let variant = if next == Some(index) { Variant::Primary } else { Variant::Secondary };
        let (glyph, state) =
            if done { (Glyph::CircleCheck, t!(home.step_done)) } else { (Glyph::Circle, t!(home.step_to_do)) };
        let way = (!done && viewer.can(needs))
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
        {policy_is_next.then(|| view! { <PrefetchEditor /> })}
    }
}
