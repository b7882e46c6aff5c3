# The demo's policies. `applies` is the set of names of the matching ones.
package countersign

every_action if not input.action in {"environment.policy_update", "break_glass.initiate"}

off_hours if input.hour >= 18

off_hours if input.hour < 9

off_hours if input.weekday in {"saturday", "sunday"}

applies contains "Off-Hours Change Gate" if {
	every_action
	off_hours
}

applies contains "Production Deploy Gate" if {
	every_action
	input.environment in {"api/production", "checkout/production"}
}

applies contains "Production Release Approval" if {
	every_action
	input.project == "checkout"
	input.name == "production"
}

applies contains "Cluster Command Policy" if {
	input.action in {"command.execute", "manifest.apply", "resource.delete"}
	input.cluster in {"eu-1", "us-1"}
}

applies contains "Two-Team Review (trial)" if {
	input.action in {"release.deploy", "promotion.execute"}
	input.project == "data-pipeline"
}
