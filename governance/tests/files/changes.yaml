# Routine plans need one approval. Those that destroy something or affect privileges also need security.
members: { ana: , bo: , cy: { teams: [security] } }
projects: { api: { environments: { production: } } }
policies:
  - name: light
    scope: organization
    quorum: { minApprovals: 1 }
  - name: dangerous
    scope: organization
    quorum: { requiredTeamIds: [security] }
    conditions: { changes: [destroy, privilege] }
bindings:
  - { policy: light, organization: true }
  - { policy: dangerous, organization: true }
cases:
  - name: a routine change needs only the light policy
    request: { requester: ana, action: release.deploy, target: &production { project: api, environment: production }, changes: [], at: 2026-01-05T12:00:00Z }
    reviews: [{ by: bo, verdict: approve }]
    expect: { state: approved, policies: [light] }
  - name: another kind of danger needs only the light policy
    request: { requester: ana, action: release.deploy, target: *production, changes: [exposure], at: 2026-01-05T12:00:00Z }
    expect: { policies: [light] }
  - name: one of the listed dangers is enough
    request: { requester: ana, action: release.deploy, target: *production, changes: [destroy], at: 2026-01-05T12:00:00Z }
    reviews: [{ by: bo, verdict: approve }]
    expect: { state: pending, unsatisfied: [dangerous] }
  - name: without a payload, the policy applies
    request: { requester: ana, action: release.deploy, target: *production, at: 2026-01-05T12:00:00Z }
    expect: { policies: [dangerous, light] }
  - name: a payload says nothing about an action that Countersign runs
    request: { requester: ana, action: project.delete, target: { project: api }, changes: [], at: 2026-01-05T12:00:00Z }
    expect: { policies: [dangerous, light] }
