//! The checklist's last steps: notifications and emergencies.

use governance::Permission;
use service::home::Safety;

use crate::onboarding::{SetupStep, StepLink};
use crate::session::Viewer;

pub(super) fn safety_steps(safety: &Safety, viewer: &Viewer) -> Vec<SetupStep> {
    let step = |is_done, title: &str, description: &str, needed, links: &[(&str, &str)]| {
        let links = if viewer.can(needed) { links } else { &[] };
        SetupStep {
            is_done,
            is_waiting: false,
            title: title.to_owned(),
            description: description.to_owned(),
            links: links
                .iter()
                .map(|&(href, label)| StepLink { href: href.to_owned(), label: label.to_owned() })
                .collect(),
        }
    };
    let channels = [
        ("/settings/slack", t!(home.slack_link)),
        ("/settings/email", t!(home.email_link)),
        ("/settings/webhooks/new", t!(home.webhook_link)),
    ];
    let members = [("/settings/members", t!(home.emergency_link))];
    vec![
        step(safety.notifies, t!(home.notify_title), t!(home.notify_text), Permission::OrganizationManage, &channels),
        step(
            safety.has_break_glass,
            t!(home.emergency_title),
            t!(home.emergency_text),
            Permission::MembersManage,
            &members,
        ),
    ]
}
