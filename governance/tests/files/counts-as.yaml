members:
  ana: {}
  bo: {}
projects:
  shop:
    environments:
      prod-eu: { countsAs: production }
      prod-us: {}
schedules:
- name: Year end
  environments: [production]
  windows:
  - { kind: deny, start: 2026-12-24T00:00, end: 2027-01-02T00:00 }
policies:
- { name: Production, scope: organization, conditions: { environments: [production] } }
bindings:
- { policy: Production, organization: true }
- { schedule: Year end, organization: true }
cases:
- name: a policy covers what counts as its environment
  request: { requester: ana, action: release.deploy, target: { project: shop, environment: prod-eu }, at: 2026-12-01T12:00:00Z }
  expect: { gate: pending }
- name: so does a schedule
  request: { requester: ana, action: release.deploy, target: { project: shop, environment: prod-eu }, at: 2026-12-25T12:00:00Z }
  expect: { gate: blocked }
- name: a similar name alone is not enough
  request: { requester: ana, action: release.deploy, target: { project: shop, environment: prod-us }, at: 2026-12-25T12:00:00Z }
  expect: { gate: allowed }
