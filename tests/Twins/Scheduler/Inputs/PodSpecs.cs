using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Twins.Tests.Scheduler.Inputs;

/// <summary>Draws the specs of pods. Each pair of odds is for plain and for wild seeds.</summary>
internal sealed class PodSpecs(Draw draw, IReadOnlyList<string> apps, IReadOnlyList<string> nodes)
{
    public const string Gpu = "example.com/gpu";

    private const string Host = WellKnownLabels.Hostname;
    private const string Zone = WellKnownLabels.Zone;

    public static IReadOnlyList<(string Name, long Size)> Images { get; } =
        [("small:1", 20_000_000), ("web:1", 180_000_000), ("java:1", 450_000_000), ("db:latest", 700_000_000), ("model:1", 3_000_000_000)];

    public JsonObject Spec(string app)
    {
        var level = draw.Maybe(0, 0.15, () => draw.Of(
            Draw.Map(("cpu", "1500m")), Draw.Map(("memory", "3Gi")), Draw.Map(("cpu", "1500m"), ("memory", "3Gi"))));
        List<JsonObject> containers = [Container("main", level)];
        if (draw.Chance(0.33)) containers.Add(Container("second", level));
        List<JsonObject> inits = draw.Chance(0.2, 0.3) ? [Container("init", level)] : [];
        if (draw.Chance(0.1, 0.25)) inits.Insert(draw.Between(0, inits.Count), Container("sidecar", level));
        if (draw.Chance(0, 0.04))
        {
            containers[0]["restartPolicy"] = "Never";
            var exitCodes = new { @operator = "In", values = (int[])[7] };
            containers[0]["restartPolicyRules"] = new JsonArray(Draw.Json(new { action = "RestartAllContainers", exitCodes }));
        }

        return Draw.Json(new
        {
            containers,
            initContainers = inits,
            resources = level is null ? null : new { requests = level },
            overhead = draw.Maybe(0, 0.1, () => Draw.Map(("cpu", "250m"), ("memory", "120Mi"))),
            preemptionPolicy = draw.Maybe(0, 0.1, () => "Never"),
            tolerations = draw.Maybe(0.2, 0.4, () => draw.Some(Toleration)),
            nodeSelector = draw.Maybe(0.12, 0.1, () => Draw.Map(("pool", draw.Of("p", "q")))),
            affinity = new { nodeAffinity = NodeAffinity(), podAffinity = Affinity(app), podAntiAffinity = AntiAffinity(app) },
            topologySpreadConstraints = (object[])[
                .. draw.Chance(0.15, 0.3) ? Spread(app, "DoNotSchedule") : [],
                .. draw.Chance(0.2, 0.3) ? Spread(app, "ScheduleAnyway") : []],
            volumes = (object[])[
                .. draw.Chance(0, 0.12) ? [Disk()] : Array.Empty<object>(),
                .. draw.Chance(0, 0.1) ? [new { name = "weights", image = new { reference = "model:1" } }] : Array.Empty<object>()],
        });
    }

    public object? Selector(string app)
    {
        if (!draw.Chance(0, 0.3)) return new { matchLabels = new { app } };
        return draw.Of<object?>(null, new { }, new { matchLabels = new { tier = draw.Of("front", "back") } },
            new { matchExpressions = new[] { Requirement("app", "In", draw.Sample(2, apps)) } },
            new { matchExpressions = new[] { Requirement("app", draw.Of("In", "NotIn"), draw.Sample(2, apps)) } });
    }

    public static object Requirement(string key, string op, params string[] values) => new { key, @operator = op, values };

    public static object NodeSelector(string key, params string[] values) =>
        new { nodeSelectorTerms = new[] { new { matchExpressions = new[] { Requirement(key, "In", values) } } } };

    private static object Rules(object? required, object? preferred) =>
        new { requiredDuringSchedulingIgnoredDuringExecution = required, preferredDuringSchedulingIgnoredDuringExecution = preferred };

    /// <param name="level">The requests of the pod itself, which must cover those of its containers.</param>
    private JsonObject Container(string name, Dictionary<string, string>? level)
    {
        var requests = draw.Chance(0.15) ? [] : Draw.Map(
            ("cpu", $"{draw.Of(50, 100, 250, 500, 500, 1000, 1500)}m"), ("memory", $"{draw.Of(64, 128, 256, 512, 1024, 2048)}Mi"));
        if (draw.Chance(0, 0.15)) requests.Remove(draw.Of("cpu", "memory"));
        var mayUseHugePages = requests.Count > 0 && level is null;
        var limits = Draw.Map((Gpu, draw.Maybe(0.04, 0.1, () => "1")),
            ("hugepages-2Mi", mayUseHugePages && draw.Chance(0, 0.05) ? "256Mi" : null));
        foreach (var resource in requests.Keys.Intersect(level?.Keys.ToArray() ?? []).ToList())
            requests[resource] = resource == "cpu" ? "100m" : "128Mi";
        foreach (var (resource, amount) in limits) requests[resource] = amount;
        if (draw.Chance(0.05, 0.15)) requests["ephemeral-storage"] = draw.Of("1Gi", "8Gi");
        var port = new
        {
            containerPort = 80,
            hostPort = 80 + (name.Length % 2),
            protocol = draw.Of("TCP", "TCP", "UDP"),
            hostIP = draw.Of(null, null, "127.0.0.1", "127.0.0.2"),
        };
        return Draw.Json(new
        {
            name,
            image = draw.Of(Images).Name.Replace(":latest", "", StringComparison.Ordinal),
            resources = new { requests, limits },
            ports = name != "second" && draw.Chance(0.04, 0.12) ? new[] { port } : null,
            restartPolicy = name == "sidecar" ? "Always" : null,
        });
    }

    private object Toleration() => draw.Of<object>(
        new { key = draw.Of("dedicated", "spot", "old", "node.kubernetes.io/unschedulable"), @operator = "Exists" },
        new { key = draw.Of("dedicated", "spot"), @operator = "Exists" },
        new { key = "spot", value = "1", effect = "NoSchedule" },
        new { @operator = "Exists", effect = draw.Of(null, "PreferNoSchedule") });

    private object Expression()
    {
        if (draw.Chance(0, 0.2)) return Requirement(Zone, draw.Of("Exists", "Exists", "DoesNotExist"));
        if (draw.Chance(0, 0.25)) return Requirement("size", draw.Of("Gt", "Lt"), "5");
        var op = draw.Of("In", "In", "NotIn");
        return draw.Chance(0.5) ? Requirement(Zone, op, draw.Sample(2, "z1", "z2", "z3")) : Requirement("pool", op, draw.Of("p", "q"));
    }

    private object NodeAffinity()
    {
        var terms = draw.Chance(0.02, 0.05)
            ? draw.Some(() => new
            {
                matchFields = draw.Some(() => Requirement("metadata.name", "In", draw.Of([.. nodes.Take(4), "gone"]))),
            })
            : draw.Maybe(0.1, 0.2, () => draw.Some(() => new { matchExpressions = draw.Some(Expression) }));
        return Rules(terms is null ? null : new { nodeSelectorTerms = terms }, draw.Maybe(0.1, 0.3,
            () => draw.Some(() => new { weight = draw.Of(1, 30, 100), preference = new { matchExpressions = new[] { Expression() } } })));
    }

    private object Affinity(string app) => Rules(
        draw.Maybe(0.03, 0.12, () => draw.Some(() => Term(draw.Of(app, draw.Of(apps))))),
        draw.Maybe(0.04, 0.2, () => draw.Some(() => new { weight = draw.Of(1, 29, 100), podAffinityTerm = Term(draw.Of(apps)) })));

    private object AntiAffinity(string app) => Rules(
        draw.Maybe(0.15, 0.2, () => draw.Some(() => Term(draw.Of(app, app, draw.Of(apps))))),
        draw.Maybe(0.25, 0.25, () => draw.Some(() => new { weight = draw.Of(1, 29, 100), podAffinityTerm = Term(app) })));

    /// <summary>The expression on <c>hash</c> is what the API server makes of <c>matchLabelKeys</c> and <c>mismatchLabelKeys</c>.</summary>
    private object Term(string app) => new
    {
        labelSelector = draw.Chance(0.1, 0.2)
            ? new { matchLabels = new { app }, matchExpressions = new[] { Requirement("hash", draw.Of("In", "In", "NotIn"), "h1") } }
            : Selector(app),
        topologyKey = draw.Of(Host, Host, Zone, draw.IsWild ? "pool" : Host),
        namespaces = draw.Maybe(0, 0.12, () => draw.Sample(2, "a", "b", "c")),
        namespaceSelector = draw.Maybe(0, 0.2, () => draw.Of<object>(new { }, new { matchLabels = new { team = draw.Of("x", "y") } })),
    };

    private List<object> Spread(string app, string whenUnsatisfiable)
    {
        List<object> constraints = [];
        foreach (var topologyKey in draw.Sample<string>(draw.Of(1, 1, 2), draw.IsWild ? [Host, Zone, "pool"] : [Host, Zone]))
        {
            var labelSelector = Selector(app);
            constraints.Add(new
            {
                labelSelector,
                topologyKey,
                whenUnsatisfiable,
                maxSkew = draw.Of(1, 1, 1, 2),
                matchLabelKeys = labelSelector is not null && draw.Chance(0.1, 0.3) ? (string[])["hash"] : null,
                nodeAffinityPolicy = draw.Maybe(0.05, 0.4, () => draw.Of("Honor", "Ignore")),
                nodeTaintsPolicy = draw.Maybe(0.05, 0.4, () => draw.Of("Honor", "Ignore")),
                minDomains = whenUnsatisfiable == "DoNotSchedule" && draw.Chance(0.05, 0.3) ? draw.Between(2, 4) : (int?)null,
            });
        }

        return constraints;
    }

    private object Disk()
    {
        var readOnly = draw.Chance(0.4);
        var id = draw.Of("one", "one", "two");
        var monitors = draw.Sample(2, "127.0.0.1", "127.0.0.2", "127.0.0.3", "127.0.0.4");
        return draw.Of<object>(
            new { name = "disk", iscsi = new { targetPortal = "127.0.0.1", iqn = $"iqn.2020-01.com.example:{id}", lun = 0, readOnly } },
            new { name = "disk", awsElasticBlockStore = new { volumeID = $"vol-{id}", readOnly } },
            new { name = "disk", gcePersistentDisk = new { pdName = id, readOnly } },
            new { name = "disk", rbd = new { monitors, pool = "rbd", image = id, readOnly } });
    }
}
