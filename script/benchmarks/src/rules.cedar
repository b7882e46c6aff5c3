// The demo's policies. A matching `forbid` means that its policy requires approval.
permit(principal, action, resource);

@policy("Off-Hours Change Gate")
forbid(principal, action, resource)
when { context.hour >= 18 || context.hour < 9 || ["saturday", "sunday"].contains(context.weekday) }
unless { action in [Action::"environment.policy_update", Action::"break_glass.initiate"] };

@policy("Production Deploy Gate")
forbid(principal, action, resource)
when { resource in [Environment::"api/production", Environment::"checkout/production"] }
unless { action in [Action::"environment.policy_update", Action::"break_glass.initiate"] };

@policy("Production Release Approval")
forbid(principal, action, resource in Project::"checkout")
when { resource has name && resource.name == "production" }
unless { action in [Action::"environment.policy_update", Action::"break_glass.initiate"] };

@policy("Cluster Command Policy")
forbid(
  principal,
  action in [Action::"command.execute", Action::"manifest.apply", Action::"resource.delete"],
  resource
)
when { resource in [Cluster::"eu-1", Cluster::"us-1"] };

@policy("Two-Team Review (trial)")
forbid(
  principal,
  action in [Action::"release.deploy", Action::"promotion.execute"],
  resource in Project::"data-pipeline"
);
