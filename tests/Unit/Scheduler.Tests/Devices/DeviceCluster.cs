using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.Scheduler;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Formats.Yaml;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Scheduler.Tests.Devices;

/// <summary>Whole schedulers on a <see cref="FakeCluster"/> with three nodes and the device class <c>card</c>.</summary>
public abstract class DeviceCluster : IAsyncLifetime
{
    protected const string Pods = "/api/v1/namespaces/default/pods";
    protected const string Claims = "/apis/resource.k8s.io/v1/namespaces/default/resourceclaims";
    private readonly string _folder = Directory.CreateTempSubdirectory("scheduler").FullName;
    private readonly List<Func<Task>> _stops = [];

    private protected FakeCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Cluster = await FakeCluster.StartAsync();
        for (var i = 1; i <= 3; i++) Cluster.Put("/api/v1/nodes", Make.Node($"node-{i}"));
        PutClass("card");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var stop in _stops) await stop();
        await Cluster.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    protected static T Parse<T>(string yaml) => ApiJson.Deserialize<T>(YamlDocuments.ToJson(Encoding.UTF8.GetBytes(yaml)));

    /// <returns>A function that stops the scheduler, which writes nothing to claims or pods on its way out.</returns>
    protected Func<Task> StartScheduler(string pluginConfig = "")
    {
        var config = Path.Combine(_folder, "config.yaml");
        File.WriteAllText(config, $$"""
            apiVersion: kubescheduler.config.k8s.io/v1
            kind: KubeSchedulerConfiguration
            profiles: [{pluginConfig: [{{pluginConfig}}]}]
            """);
        string[] args = ["--kubeconfig", Cluster.WriteKubeconfig(_folder), "--secure-port=0", "--config", config];
        var options = FlagBinder.Bind<SchedulerOptions>("mk-scheduler", args, "MK_SCHEDULER", _ => null).Options!;
        var stop = new CancellationTokenSource();
        var run = SchedulerApp.RunAsync(options, NullLoggerFactory.Instance, stop.Token);
        _stops.Add(() => Task.WhenAll(stop.CancelAsync(), run));
        return _stops[^1];
    }

    protected void PutClass(string name) => Cluster.Put("/apis/resource.k8s.io/v1/deviceclasses", Parse<DeviceClass>($$"""
        metadata: {name: {{name}} }
        spec: {extendedResourceName: example.com/{{name}}, selectors: [{cel: {expression: 'device.driver == "card.example.com"'} }]}
        """));

    protected void PutCards(string node, int count, string fields = "") =>
        Cluster.Put("/apis/resource.k8s.io/v1/resourceslices", Parse<ResourceSlice>($$"""
            metadata: {name: {{node}}-cards}
            spec:
              driver: card.example.com
              nodeName: {{node}}
              pool: {name: {{node}}, generation: 1, resourceSliceCount: 1}
              devices: [{{string.Join(", ", Enumerable.Range(0, count).Select(i => $"{{name: card-{i}, {fields}}}"))}}]
            """));

    protected void PutClaim(string name, string request = "exactly: {deviceClassName: card}", string metadata = "") =>
        Cluster.Put(Claims, Parse<ResourceClaim>($$"""
            metadata: {name: {{name}}, namespace: default, uid: claim-{{name}}, {{metadata}} }
            spec: {devices: {requests: [{name: card, {{request}} }]} }
            """));

    protected void PutPod(string name, string spec, string status = "") => Cluster.Put(Pods, Parse<Pod>($$"""
        metadata: {name: {{name}}, namespace: default, uid: {{name}} }
        spec: { {{spec}} }
        status: { {{status}} }
        """));

    protected void PutUser(string name, string claim) => PutPod(name, $"resourceClaims: [{{name: c, resourceClaimName: {claim}}}]");

    protected void PutPodAndClaim(string name)
    {
        PutClaim(name);
        PutUser(name, name);
    }

    protected ResourceClaim Claim(string name) => ApiJson.FromDocument<ResourceClaim>(Cluster.Get($"{Claims}/{name}")!);

    protected static string[] DevicesOf(ResourceClaim claim) =>
        [.. (claim.Status?.Allocation?.Devices?.Results ?? []).Select(r => $"{r.Pool}/{r.Device}")];

    protected async Task<string> NodeOfAsync(string pod)
    {
        await UntilAsync(() => Cluster.NodeOf(pod) is not null);
        return Cluster.NodeOf(pod)!;
    }

    protected Task EventAsync(string part) => UntilAsync(() => Cluster.Events.Any(e => e.Contains(part, StringComparison.Ordinal)));

    protected async Task UntilAsync(Func<bool> condition)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!condition())
        {
            if (limit.IsCancellationRequested) Assert.Fail("Gave up waiting. The events are:\n" + string.Join('\n', Cluster.Events));
            await Task.Delay(10);
        }
    }

    /// <summary>At no time were two claims given the same device, and every allocation was one that the controller would free.</summary>
    protected void AssertSoundHistory()
    {
        var held = new Dictionary<string, string[]>();
        foreach (var (path, json) in Cluster.History.Where(h => h.Path.StartsWith(Claims, StringComparison.Ordinal)))
        {
            var claim = ApiJson.Deserialize<ResourceClaim>(Encoding.UTF8.GetBytes(json ?? "{}"));
            held[path] = DevicesOf(claim);
            Assert.Distinct(held.Values.SelectMany(devices => devices));
            if (held[path].Length == 0) continue;
            Assert.NotEmpty(claim.Status!.ReservedFor!);
            if (!DeviceClaims.IsForExtendedResources(claim)) Assert.Contains(DeviceClaims.Finalizer, claim.Metadata!.Finalizers!);
        }
    }
}
