using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Twins.Tests.Scheduler.Inputs;

/// <summary>Draws device classes, slices and resource claims, and adds them to the objects of a cluster. It avoids the
/// combinations that hit the listed bugs of the original, because each would hide the rest of its decision.</summary>
/// <param name="hasDevicePlugins">Whether some nodes have the extended resource themselves.</param>
internal sealed class DeviceInputs(Draw draw, List<JsonObject> objects, IReadOnlyList<string> nodes, bool hasDevicePlugins)
{
    public const string Extended = "example.com/card";

    private const string Driver = "card.example.com";
    private const string Network = "link.example.com";

    private readonly List<(string Namespace, string Name)> _claims = [];

    private readonly bool _hasCounters = draw.Chance(0.35);

    public void AddDevices()
    {
        AddClass("card", Driver, Extended);
        AddClass("link", Network, null);
        foreach (var nodeName in nodes.Where(_ => draw.Chance(0.8)))
        {
            var isPartitioned = _hasCounters && draw.Chance(0.6);
            var pool = new { name = nodeName, generation = 1, resourceSliceCount = isPartitioned || draw.Chance(0, 0.05) ? 2 : 1 };
            var devices = Enumerable.Range(0, draw.Between(2, 8)).Select(i => Card(i, isPartitioned)).ToList();
            AddSlice($"{nodeName}-cards", new { driver = Driver, nodeName, pool, devices });
            var sharedCounters = new[] { new { name = "board", counters = new { memory = new { value = "40Gi" } } } };
            if (isPartitioned) AddSlice($"{nodeName}-counters", new { driver = Driver, nodeName, pool, sharedCounters });
        }

        var nodeSelector = draw.Maybe(0.5, 0.7, () => PodSpecs.NodeSelector(WellKnownLabels.Zone, "z1"));
        AddSlice("links", new
        {
            driver = Network,
            pool = new { name = "links", generation = 1, resourceSliceCount = 1 },
            nodeSelector,
            allNodes = nodeSelector is null ? true : (bool?)null,
            devices = Enumerable.Range(0, 3).Select(i => new { name = $"link-{i}" }),
        });
    }

    /// <summary>Gives the pod claims, or an extended resource that a class provides.</summary>
    public void Claim(JsonObject pod)
    {
        var ns = (string)pod["metadata"]!["namespace"]!;
        if (draw.Chance(0.25))
        {
            var resources = pod["spec"]!["containers"]![0]!["resources"]!;
            var count = draw.Of("1", "1", "2");
            (resources["requests"]![Extended], resources["limits"]![Extended]) = (count, count);
            if (hasDevicePlugins || draw.Chance(0.5)) return;
        }

        var shareable = _claims.FindAll(claim => claim.Namespace == ns);
        List<string> names = shareable.Count > 0 && draw.Chance(0.25) ? [draw.Of(shareable).Name] : [];
        if (names.Count == 0 || draw.Chance(0.3)) names.Add(draw.Chance(0.05, 0.15) ? AllocatedClaim(ns) : NewClaim(ns));
        Use(pod, names);
    }

    public static void Use(JsonObject pod, IEnumerable<string> claims) =>
        pod["spec"]!["resourceClaims"] = new JsonArray([.. claims.Select(name => Draw.Json(new { name, resourceClaimName = name }))]);

    private static object[] Selecting(string expression) => [new { cel = new { expression } }];

    private object Card(int index, bool isPartitioned)
    {
        var memory = new { value = draw.Of("10Gi", "20Gi") };
        return new
        {
            name = $"card-{index}",
            attributes = new { model = new { @string = draw.Of("a", "b") }, numa = new { @int = draw.Between(0, 1) } },
            capacity = new { memory },
            allowMultipleAllocations = !isPartitioned && draw.Chance(0, 0.15) ? true : (bool?)null,
            consumesCounters = isPartitioned ? new[] { new { counterSet = "board", counters = new { memory } } } : null,
            taints = draw.Chance(0.85) ? null : new[] { new { key = "hot", effect = draw.Of("NoSchedule", "None") } },
        };
    }

    private JsonObject Demand(string? name, string? constraint)
    {
        var isLink = draw.Chance(0.12);
        var wantsAll = constraint is null && draw.Chance(0.03, 0.1);
        var count = draw.Of(1, 1, 1, 2, 3);
        return Draw.Json(new
        {
            name,
            deviceClassName = draw.Chance(0, 0.03) ? "absent" : isLink ? "link" : "card",
            allocationMode = wantsAll ? "All" : "ExactCount",
            count = wantsAll ? (int?)null : count,
            selectors = isLink || draw.Chance(0.6) ? null : Selecting(draw.Of(
                $"device.attributes['{Driver}'].model == 'a'",
                $"device.capacity['{Driver}'].memory.compareTo(quantity('15Gi')) > 0")),
            tolerations = draw.Maybe(0.1, 0.3, () => new[] { new { key = "hot", @operator = "Exists" } }),
            capacity = draw.Maybe(0, 0.2, () => new { requests = new { memory = draw.Of("4Gi", "12Gi") } }),
        });
    }

    private string NewClaim(string ns)
    {
        var constraint = draw.Maybe(0.3, 0.4, () => draw.Of("matchAttribute", "distinctAttribute"));
        var requests = Enumerable.Range(0, draw.Of(1, 2)).Select(i => draw.Chance(0.3)
            ? (object)new { name = $"r{i}", firstAvailable = new[] { Demand("best", constraint), Demand("second", constraint) } }
            : new { name = $"r{i}", exactly = Demand(null, constraint) }).ToList();
        var constraints = constraint is null ? null : new[] { Draw.Map((constraint, $"{Driver}/numa")) };
        var name = draw.Name("claim");
        objects.Add(Draw.Object("ResourceClaim", name, ns, new { spec = new { devices = new { requests, constraints } } }));
        _claims.Add((ns, name));
        return name;
    }

    /// <summary>Its device is in no slice and no other pod uses the claim, so a deallocation changes no later decision.</summary>
    private string AllocatedClaim(string ns)
    {
        var name = draw.Name("claim");
        var requests = new[] { new { name = "r", exactly = new { deviceClassName = "card", allocationMode = "ExactCount", count = 1 } } };
        var allocation = new
        {
            devices = new { results = new[] { new { request = "r", driver = Driver, pool = "gone", device = name } } },
            nodeSelector = PodSpecs.NodeSelector(WellKnownLabels.Hostname, draw.Of([.. nodes, "gone", "gone"])),
            allocationTimestamp = "2026-01-01T00:00:00Z",
        };
        objects.Add(Draw.Object("ResourceClaim", name, ns, new { spec = new { devices = new { requests } }, status = new { allocation } }));
        return name;
    }

    private void AddClass(string name, string driver, string? extendedResourceName) => objects.Add(Draw.Object("DeviceClass", name, null,
        new { spec = new { extendedResourceName, selectors = Selecting($"device.driver == '{driver}'") } }));

    private void AddSlice(string name, object spec) => objects.Add(Draw.Object("ResourceSlice", name, null, new { spec }));
}
