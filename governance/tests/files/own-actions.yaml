# Actions that an organization defines itself are protected like built-in ones.
members:
  ana: { teams: [sre] }
  bo: { teams: [platform] }
projects:
  api: { environments: { production: { cluster: eu-1 }, frozen: { frozen: { reason: Quarter end } } } }
clusters: { eu-1: { environment: production } }
actions:
- key: terraform.apply
  name: Terraform Apply
  verb: Apply Terraform plan to
  targets: [environment, cluster]
  replacesOlder: true
- key: feature_flag.change
  risk: medium
  blockedByFreeze: false
policies:
- name: infrastructure
  scope: environment
  actions: [terraform.apply, release.deploy]
  quorum: { minApprovals: 1, requiredTeamIds: [sre] }
- name: everything else
  scope: organization
  exceptActions: [terraform.apply]
  quorum: { minApprovals: 1 }
bindings:
- { policy: infrastructure, environment: api/production }
- { policy: everything else, organization: true }
breakGlass:
- holder: bo
  actions: [terraform.apply]
  scope: { clusters: [eu-1] }
  from: 2026-01-06T00:00:00Z
  until: 2026-01-06T01:00:00Z
cases:
- name: a policy names an own action beside a built-in one
  request: { requester: bo, action: terraform.apply, target: { project: api, environment: production }, at: 2026-01-05T12:00:00Z }
  reviews:
  - { by: ana, verdict: approve, expect: recorded }
  expect: { gate: pending, state: approved, policies: [infrastructure], eligible: [ana] }
- name: a policy can leave an own action out
  request: { requester: bo, action: terraform.apply, target: { cluster: eu-1 }, at: 2026-01-05T12:00:00Z }
  expect: { gate: pending, policies: [infrastructure] }
- name: a policy for every action protects own ones, too
  request: { requester: bo, action: feature_flag.change, target: { project: api, environment: production }, at: 2026-01-05T12:00:00Z }
  expect: { gate: pending, policies: [everything else] }
- name: a freeze blocks an own action
  request: { requester: bo, action: terraform.apply, target: { project: api, environment: frozen }, at: 2026-01-05T12:00:00Z }
  expect: { gate: blocked, violations: [environment-frozen] }
- name: unless the action says otherwise
  request: { requester: bo, action: feature_flag.change, target: { project: api, environment: frozen }, at: 2026-01-05T12:00:00Z }
  expect: { gate: pending, violations: [] }
- name: break-glass covers an own action
  request: { requester: bo, action: terraform.apply, target: { project: api, environment: production }, at: 2026-01-06T00:30:00Z }
  expect: { gate: bypassed, state: approved }
