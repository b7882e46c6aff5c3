//! `--skip-empty-plan`: tells the server that a plan has no changes, instead of requesting approval for it.

use super::RunContext;
use governance::wire::requests::{EmptyPlanBody, EmptyPlanView};
use reader::is_empty_plan;

impl RunContext<'_> {
    /// Returns whether the run ends here, because its plan is empty.
    pub(super) fn skip_empty_plan(&mut self) -> Result<bool, u8> {
        if !self.args.skip_empty_plan {
            return Ok(false);
        }
        let request = self.args.request.body(&self.inputs, &self.client);
        let payload = request.payload.and_then(|payload| payload.check().ok());
        if !payload.as_ref().is_some_and(is_empty_plan) {
            return Ok(false);
        }
        let mut body = EmptyPlanBody::new(request.action, request.target);
        body.reason = request.reason;
        body.leg = self.args.request.leg(&self.inputs);
        let recorded: EmptyPlanView = self.call_server(t!(run.recording_empty_plan), move |client| {
            client.post_retrying_conflicts("/empty-plans", None, &body)
        })?;
        self.progress.log(t!(run.empty_plan));
        for earlier in &recorded.cancelled {
            self.progress.log(&t!(run.empty_plan_cancelled, number = earlier.number));
        }
        Ok(true)
    }
}
