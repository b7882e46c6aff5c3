//! The check that says what an approval does to the request's job.

use governance::StateName;
use governance::request::RELEASE_ACTIONS;
use leptos::prelude::*;
use words::view;

use super::{Check, CheckFacts, CheckState};
use crate::app_error::to_sentence;

pub(super) fn checks(facts: &CheckFacts) -> Vec<Check> {
    Vec::from_iter(job(facts))
}

fn job(facts: &CheckFacts) -> Option<Check> {
    let request = &facts.request;
    let job = request.context.job.as_ref()?;
    if request.executor.is_some() || request.context.overtaken_by.is_some() {
        return None;
    }
    let link = |label: &'static str| match job.url.clone() {
        Some(url) => view! { <a class="link" href=url rel="noreferrer">{label}</a> }.into_any(),
        None => label.into_any(),
    };
    let check = |state, title: &'static str| Check::new("job", state, title);
    let can_run = request.state == StateName::Approved && request.blocked_by.is_empty();
    if let Some(failure) = &job.rerun_failure {
        let title = if job.rerun_started { t!(checks.rerun_ended) } else { t!(checks.rerun_failed) };
        let remark = view! { {to_sentence(failure)} " " {link(t!(checks.open_job))} };
        return Some(check(CheckState::Warning, title).with_remark(remark));
    }
    if let Some(delay) = &job.rerun_delay {
        let remark = view! { {to_sentence(delay)} " " {link(t!(checks.open_job))} };
        return Some(check(CheckState::Waiting, t!(checks.rerun_waits)).with_remark(remark));
    }
    if job.rerun_started {
        return Some(check(CheckState::Waiting, t!(checks.rerun_started)).with_remark(link(t!(checks.open_job))));
    }
    if job.automatic_rerun {
        let starts_at_approval = facts.is_pending() && request.start.is_none();
        let title = match (starts_at_approval, RELEASE_ACTIONS.contains(&request.action)) {
            (true, true) => t!(checks.approval_deploys),
            (true, false) => t!(checks.approval_runs),
            (false, _) if can_run => t!(checks.starts_now),
            (false, _) => t!(checks.starts_later),
        };
        let remark = view! { {rich!(checks.rerun_remark, job = link(t!(checks.the_job)))} };
        return Some(check(CheckState::Note, title).with_remark(remark));
    }
    // The request's result says this.
    if can_run {
        return None;
    }
    Some(if job.waiting {
        let remark = view! { {rich!(checks.job_waits_remark, job = link(t!(checks.the_job)))} };
        check(CheckState::Note, t!(checks.job_waits)).with_remark(remark)
    } else {
        let remark = view! { {rich!(checks.job_ended_remark, job = link(t!(checks.the_job)))} };
        check(CheckState::Warning, t!(checks.job_ended)).with_remark(remark)
    })
}
