using System.Globalization;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.Scheduler.Framework;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Twins.Tests.Scheduler.Inputs;

/// <summary>Draws the scenario of a seed. The seed's remainders decide what it has, so that any 42 seeds in a row have every mix.</summary>
internal sealed class ClusterInputs
{
    private const int PodsToSchedule = 50;

    private readonly Draw _draw;
    private readonly List<JsonObject> _objects = [];
    private readonly List<Dictionary<string, string>> _nodes = [];
    private readonly List<int> _freeMilliCpu = [];
    private readonly string[] _apps;
    private readonly PodSpecs _specs;
    private readonly StorageInputs _storage;
    private readonly DeviceInputs? _devices;
    private readonly bool _hasPriorities;
    private readonly bool _hasDevicePlugins;
    private readonly bool _isFull;

    private ClusterInputs(int seed)
    {
        _draw = new Draw(seed);
        _hasPriorities = _draw.Chance(0.6, 0.7);
        _isFull = _draw.Chance(_hasPriorities ? 0.55 : 0.15);
        _hasDevicePlugins = _draw.Chance(0.5);
        _apps = [.. Enumerable.Range(0, _draw.Between(4, 8)).Select(i => $"app{i}")];
        var zones = _draw.Of(1, 2, 3, 3, 3);
        var hasImages = _draw.Chance(0.75);
        var size = seed % 21 is 5 or 12 ? _draw.Between(150, 450) : _draw.Between(5, 12);

        // As on clouds, the names follow the zones.
        for (var i = 0; i < size; i++) AddNode($"n{i:D3}", $"z{(i * zones / size) + 1}", hasImages);
        string[] names = [.. _nodes.Select(labels => labels[WellKnownLabels.Hostname])];
        _specs = new PodSpecs(_draw, _apps, names);
        _storage = new StorageInputs(_draw, _objects, _nodes);
        _storage.AddDrivers();
        _devices = seed % 7 < 2 ? new DeviceInputs(_draw, _objects, names, _hasDevicePlugins) : null;
        _devices?.AddDevices();
    }

    public static Scenario Of(int seed)
    {
        var inputs = new ClusterInputs(seed);
        var draw = inputs._draw;
        var workloads = inputs._apps.SelectMany(app => inputs.Revisions(app, isKnown: true)).ToList();
        var factor = (inputs._isFull ? 2 : 1) * (inputs._nodes.Count > 100 ? 3 : 1);
        foreach (var workload in workloads)
        {
            for (var replicas = draw.Between(1, 5) * factor; replicas > 0; replicas--) inputs.AddRunning(workload);
        }

        var isCustom = seed % 3 == 0;
        string[] profiles = isCustom ? [Profile.DefaultName, "second", "third"] : [Profile.DefaultName];
        var questions = Enumerable.Range(0, PodsToSchedule).Select(_ => inputs.Ask(workloads, draw.Of(profiles))).ToList();
        return new Scenario(new Configurations(draw).Make(profiles, isCustom), inputs._objects, questions);
    }

    /// <summary>Marks a pod as being deleted.</summary>
    public static void Terminate(JsonObject pod, bool isPreempted)
    {
        pod["metadata"]!["deletionTimestamp"] = "2026-01-02T00:00:00Z";
        pod["metadata"]!["deletionGracePeriodSeconds"] = 30;
        var condition = new { type = "DisruptionTarget", status = "True", reason = PodInfo.PreemptionReason };
        if (isPreempted) pod["status"]!["conditions"] = new JsonArray(Draw.Json(condition));
    }

    private void AddNode(string name, string zone, bool hasImages)
    {
        var cores = _draw.Of(2, 4, 4, 8) * (_isFull ? 1 : 3);
        var labels = Draw.Map((WellKnownLabels.Hostname, name), ("pool", _draw.Of("p", "q")), ("size", $"{_draw.Between(1, 9)}"),
            (WellKnownLabels.Zone, _draw.Chance(0, 0.08) ? null : zone), (StorageInputs.EbsZone, _draw.Chance(0.8) ? zone : null));
        var room = Draw.Map(("cpu", $"{(cores * 1000) - 70}m"), ("memory", $"{cores * _draw.Of(2000, 4000)}Mi"),
            ("ephemeral-storage", _draw.Of("20Gi", "50Gi")), ("pods", _draw.Chance(0, 0.1) ? "4" : "110"),
            (PodSpecs.Gpu, _draw.Of("0", "0", "2", "4")), ("hugepages-2Mi", _draw.Of("0", "512Mi")),
            (DeviceInputs.Extended, _hasDevicePlugins && _draw.Chance(0.3) ? "2" : null));
        List<object> taints = [.. ((string[])["old", "slow"]).Where(_ => _draw.Chance(0.03, 0.15))
            .Select(key => new { key, effect = "PreferNoSchedule" })];
        if (_draw.Chance(0.15, 0.2))
        {
            var key = _draw.Of("dedicated", "spot");
            taints.Add(new { key, value = _draw.Of("1", "2"), effect = _draw.Of("NoSchedule", "NoExecute") });
        }

        var status = new
        {
            capacity = room,
            allocatable = room,
            images = PodSpecs.Images.Where(_ => hasImages && _draw.Chance(0.5))
                .Select(image => new { names = new[] { image.Name }, sizeBytes = image.Size * _draw.Of(10, 10, 13) / 10 }).ToList(),
            declaredFeatures = _draw.Maybe<string[]>(0.6, 0.6, () => ["RestartAllContainersOnContainerExits"]),
        };
        var spec = new { taints, unschedulable = _draw.Chance(0.08) };
        _objects.Add(Draw.Object("Node", name, null, new { spec, status }, new { labels }));
        _nodes.Add(labels);
        _freeMilliCpu.Add((cores * 1000) - 70);
    }

    /// <param name="isKnown">Whether the cluster has the workload's controller, and perhaps a Service and a budget.</param>
    private List<Workload> Revisions(string app, bool isKnown)
    {
        var ns = _draw.Of("a", "a", "a", "b", "c");
        var kind = _draw.Of("ReplicaSet", "ReplicaSet", "ReplicaSet", "StatefulSet", "ReplicationController", "Job");
        var tier = _draw.Of("front", "back");
        var spec = _specs.Spec(app);
        spec["priority"] = _hasPriorities ? _draw.Of(0, 0, 10, 100, 1000) : 0;
        if (isKnown) AddServiceAndBudget(app, ns, tier);
        var isStateful = _draw.Chance(0.12, 0.3);
        List<Workload> revisions = [];
        foreach (var hash in kind == "ReplicaSet" && _draw.Chance(0.15, 0.3) ? (string[])["h1", "h2"] : ["h1"])
        {
            var labels = new { app, tier, hash };
            var name = $"{app}-{hash}";
            var apiVersion = kind switch { "Job" => "batch/v1", "ReplicationController" => "v1", _ => "apps/v1" };
            object selector = apiVersion == "v1" ? new { app }
                : new { matchLabels = new { app }, matchExpressions = new[] { PodSpecs.Requirement("hash", "In", hash) } };
            var template = new { metadata = new { labels }, spec = new { containers = new[] { new { name = "c", image = "small:1" } } } };
            if (isKnown && kind != "Job") _objects.Add(Draw.Object(kind, name, ns, new { spec = new { selector, template } }));
            var ownerReferences = new[] { new { apiVersion, kind, name, uid = name, controller = true } };
            revisions.Add(new Workload(ns, new { labels, ownerReferences }, spec, isStateful));
        }

        return revisions;
    }

    private void AddServiceAndBudget(string app, string ns, string tier)
    {
        object selector = _draw.Chance(0, 0.3) ? new { tier } : new { app };
        if (_draw.Chance(0.7, 0.5)) _objects.Add(Draw.Object("Service", app, ns, new { spec = new { clusterIP = "None", selector } }));
        if (!_draw.Chance(0.4, 0.5)) return;
        _objects.Add(Draw.Object("PodDisruptionBudget", app, ns, new
        {
            spec = new { maxUnavailable = 1, selector = _specs.Selector(app) },
            status = new { disruptionsAllowed = _draw.Of(0, 1, 1, 2), currentHealthy = 1, desiredHealthy = 1, expectedPods = 1 },
        }));
    }

    private void AddRunning(Workload workload)
    {
        var pod = workload.Pod(_draw.Name("old"));
        var containers = pod["spec"]!["containers"]!.AsArray().Concat(pod["spec"]!["initContainers"]!.AsArray()).ToList();
        var cpu = containers.Select(c => (string?)c!["resources"]!["requests"]!["cpu"] ?? "0m")
            .Sum(milli => int.Parse(milli[..^1], CultureInfo.InvariantCulture));
        var roomy = Enumerable.Range(0, _nodes.Count).Where(i => _freeMilliCpu[i] >= cpu).ToList();
        if (roomy.Count == 0) return;
        var node = _draw.Of(roomy);
        _freeMilliCpu[node] -= cpu;
        pod["spec"]!["nodeName"] = _nodes[node][WellKnownLabels.Hostname];
        if (workload.IsStateful) _storage.MountBound(pod, _nodes[node], isRunning: true);

        // The original frees a host port when any pod that has it goes, so no two pods of a node may share one.
        if (_objects.Any(other => (string?)other["spec"]?["nodeName"] == (string?)pod["spec"]!["nodeName"] && HasPorts(other)))
            containers.ForEach(container => container!.AsObject().Remove("ports"));
        var status = pod["status"] = Draw.Json(new { startTime = _draw.StartTime() });
        if (_draw.Chance(0, 0.08) && pod["spec"]!["resources"] is null) Resize(pod);
        if (_draw.Chance(0.02, 0.04)) status["phase"] = "Succeeded";
        else if (_draw.Chance(0.03, 0.08)) Terminate(pod, isPreempted: _draw.Chance(0.6));
        _objects.Add(pod);
    }

    private static bool HasPorts(JsonObject pod) => pod["spec"]!.ToJsonString().Contains("hostPort", StringComparison.Ordinal);

    private static void Resize(JsonObject pod)
    {
        var had = new { cpu = "700m", memory = "300Mi" };
        pod["metadata"]!["generation"] = 2;
        pod["status"]!["containerStatuses"] = new JsonArray(Draw.Json(new
        {
            name = "main",
            image = "x",
            imageID = "",
            ready = true,
            restartCount = 0,
            resources = new { requests = had },
            allocatedResources = had,
        }));
    }

    private Question Ask(List<Workload> workloads, string profile)
    {
        var workload = _draw.Chance(0.55) ? _draw.Of(workloads) : Revisions(_draw.Of(_apps), isKnown: false)[0];
        var pod = workload.Pod(_draw.Name("new"));
        var spec = pod["spec"]!;
        spec["schedulerName"] = profile;
        if (_hasPriorities && _draw.Chance(0.35)) spec["priority"] = _draw.Of(500, 2000, 2000);
        if (_isFull && spec["resources"] is null && _draw.Chance(0.4))
            spec["containers"]![0]!["resources"]!["requests"]!["cpu"] = _draw.Of("1800m", "3");
        var question = new Question(pod, _draw.StartTime());
        if (_draw.Chance(0, 0.02))
        {
            if (_draw.Chance(0.5)) spec["schedulingGates"] = new JsonArray(Draw.Json(new { name = "example.com/wait" }));
            else DeviceInputs.Use(pod, ["absent"]);
            return question with { IsHeld = true };
        }

        var isSharing = workload.IsStateful && _draw.Chance(0, 0.4) && _storage.TryShare(pod);
        if (workload.IsStateful && !isSharing) _storage.MountBound(pod, _draw.Of(_nodes), isRunning: false);
        if (_devices is not null && _draw.Chance(0.5))
        {
            _devices.Claim(pod);
        }
        else if (_draw.Chance(0.06, 0.16))
        {
            _storage.MountUnbound(pod);
            return question with { WaitsForVolume = true };
        }

        if (_draw.Chance(0.06, 0.12)) pod["status"] = Draw.Json(new { nominatedNodeName = _draw.Of(_nodes)[WellKnownLabels.Hostname] });
        return question with { Stays = !isSharing && !HasPorts(pod) && _draw.Chance(0.2) };
    }

    private sealed record Workload(string Namespace, object Metadata, JsonObject Spec, bool IsStateful)
    {
        public JsonObject Pod(string name) => Draw.Object("Pod", name, Namespace, new { spec = Spec }, Metadata);
    }
}
