using MiniKube.Testing.Comparing;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Protocol;

namespace MiniKube.Mk.Tests.Exploring;

/// <summary>A failure of every kind, in a scenario about "orders". Release 0.3.0 wrote <c>findings-0.3.0.yaml</c> for the same states,
/// writes and messages, so none of them may change.</summary>
internal static class SampleFailures
{
    private const string Manager = "system:serviceaccount:shop:manager";

    public static IEnumerable<(string Fault, Failure Failure)> All =>
    [
        ("crash after create secrets", new WrongState(OfFault())),
        ("upgrade without faults", new UnsafeUpgrade(OfUpgrade())),
        ("error at get secrets", new FailedCheck("`./check` fails:\nkubectl get pods shop/orders-0\nnot ready (3 times)\n(exit code 1)")),
        ("error at list pods", new FailedScenario("`./test` fails:\nok\nerror: orders is not ready after 61s\n(exit code 1)")),
        ("conflict at update widgets", new EndlessWrites(
        [
            new(Manager, "update", "widgets/status shop/orders, refused with 409 Conflict", 93),
            new(Manager, "watch", "pods shop/, refused with 403 Forbidden", 40),
            new(Manager, "create", "pods with generated names", 10),
            new("system:kube-scheduler", "create", "pods/binding shop/orders-0", 9),
        ])),
        ("stale pods", new EndlessWrites([new(Manager, "patch", "secrets shop/orders", 3), new(Manager, "update", "pods shop/a", 1)])),
        ("stale widgets", new EndlessWrites([new(Manager, "update", "widgets/status shop/orders")])),
        ("crash after update widgets", new CrashLoop("panic: runtime error: index out of range [3] with length 3")),
        ("crash after patch widgets", new CrashLoop("panic: create secret orders: already exists")),
        ("crash after create pods", new OperatorNotReady("its readiness probe on port 8081 fails: nothing listens there")),
        ("pause after create pods", new NoRest("a request is still in flight")),
        ("lost response to create pods", new NoRest($"the state keeps changing:\n  {string.Join("\n  ", OfFault().Skip(1))}")),
    ];

    private static List<Difference> OfFault()
    {
        ObjectState[] good =
        [
            Item("clusterroles", "system:orders") with { Namespace = "" },
            Item("configmaps", "all", ("data.orders", "\"secret/orders\""), ("data.size", "1")),
            Item("persistentvolumeclaims", "data-orders-0") with { Origin = new(2, 1, 1) },
            Item("pods", "orders-<hash>-*"), Item("pods", "orders-*"), Item("pods", "orders-*"),
            Item("secrets", "credentials"), Item("secrets", "orders", ("data.password", "<secret 1a2b3c>")),
            Item("services", "orders", ("spec.clusterIP", "\"<address>\"")), Item("statefulsets.apps", "orders"),
            Item("widgets.example.com", "orders", ("status.items[3].state", "\"is missing\"")),
        ];
        ObjectState[] bad =
        [
            Item("configmaps", "all", ("data.size", "2"), ("metadata.labels.orders.io/x", "\"a b\"")),
            Item("persistentvolumeclaims", "data-orders-0"),
            Item("pods", "orders-<hash>-*"), Item("pods", "orders-<hash>-*"), Item("pods", "orders-*"),
            Item("secrets", "orders", ("data.password", "<secret 1a2b3c>")) with
            {
                Rewrites = [new("data.password", IsMasked: true, null, null, IsRemoved: true)],
            },
            Item("secrets", "orders-tls"),
            Item("services", "orders", ("spec.clusterIP", "\"<address>\"")) with
            {
                Rewrites = [new("spec.clusterIP", IsMasked: true, "10.96.0.5", "10.96.0.6")],
            },
            Item("statefulsets.apps", "orders") with { Origin = new(2, 1, 1) },
            Item("widgets.example.com", "orders", ("status.items[3].state", "\"changed\"")),
        ];
        return new Expectation(new(good)).DifferencesOf(new(bad));
    }

    private static List<Difference> OfUpgrade()
    {
        var workload = Item("statefulsets.apps", "orders", ("spec.template.spec.containers[db].image", "1"), ("spec.template.old", "1"));
        var secret = Item("secrets", "orders");
        State before = new(
        [
            workload, secret, Item("pods", "orders-0"), Item("services", "orders"), Item("pods", "orders-*"), Item("pods", "orders-*"),
        ]);
        State after = new(
        [
            workload with { Fields = new() { ["spec.template.spec.containers[db].image"] = "2", ["spec.template.new"] = "1" } },
            secret with { Rewrites = [new("data.password", IsMasked: false, null, null)] },
            Item("pods", "orders-0"),
        ]);
        var refused = new JournalEntry(Manager, "", "update", "statefulsets.apps", "", "shop", "orders")
        {
            Sequence = 2,
            Code = 422,
            Reason = "Invalid",
            Message = "StatefulSet.apps \"orders\" is invalid:\n  spec.serviceName: field is immutable",
        };
        var run = new Outcome(Manager, Fired: false, after, null, [refused], []) { UpgradeStart = 1, Pauses = [new(1, before)] };
        return [.. Disruption.Of(run.Pauses[0], run).Concat(Disruption.OfValues(run, run)).Select(disruption => disruption.Change)];
    }

    private static ObjectState Item(string resource, string name, params (string Path, string Value)[] fields) =>
        new(resource, "shop", name, fields.ToDictionary(), new(1, 0, 0)) { Identity = new(Guid.NewGuid().ToString(), name, null) };
}
