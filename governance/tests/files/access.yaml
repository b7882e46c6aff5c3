# One policy names no approvers, so in a restricted project it means that project's people.
members: { ana: { teams: [payments] }, bo: { teams: [payments] }, cy: { teams: [blog] }, di: { teams: [contractors] } }
projects:
  blog: { environments: { production: } }
  payments:
    environments: { staging: , production: }
    access:
      mode: restricted
      grants:
        - { team: payments, level: request }
        - { team: contractors, level: request, environments: [staging] }
policies: [{ name: one, scope: organization, quorum: { minApprovals: 1 } }]
bindings: [{ policy: one, organization: true }]
cases:
  - name: another team can't request
    request: { requester: cy, action: release.deploy, target: &production { project: payments, environment: production }, at: 2026-01-05T12:00:00Z }
    expect: { gate: blocked, violations: [no-access] }
  - name: nor approve
    request: { requester: ana, action: release.deploy, target: *production, at: 2026-01-05T12:00:00Z }
    reviews: [{ by: cy, verdict: approve, expect: not-eligible }]
    expect: { state: pending, eligible: [bo] }
  - name: a grant for one environment counts there
    request: { requester: di, action: release.deploy, target: { project: payments, environment: staging }, at: 2026-01-05T12:00:00Z }
    expect: { state: pending, eligible: [ana, bo] }
  - name: an open project is as before
    request: { requester: cy, action: release.deploy, target: { project: blog, environment: production }, at: 2026-01-05T12:00:00Z }
    expect: { state: pending, eligible: [ana, bo, di] }
