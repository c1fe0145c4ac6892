using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.CloudControllerManager;
using MiniKube.ControlPlane.CloudControllerManager.Providers;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.CloudControllerManager.Tests;

/// <summary>The real controllers with a cloud, on an API in memory.</summary>
internal sealed class CloudWorld : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly ControllerContext _context;
    private readonly Task _running;

    /// <param name="webhook">What the requests of the controllers pass before they get to <paramref name="api"/>.</param>
    public CloudWorld(ICloudProvider cloud, InMemoryApi? api = null, HttpMessageHandler? webhook = null, TimeProvider? time = null)
    {
        Api = api ?? new InMemoryApi();
        Client = Api.Client("test");
        var informers = new InformerFactory(Api.Client("informers"), NullLoggerFactory.Instance, TimeProvider.System);
        _context = new ControllerContext(informers, name => InMemoryApi.Client(name, webhook ?? Api), new MetricRegistry(),
            time ?? TimeProvider.System, NullLoggerFactory.Instance);
        var options = new CloudControllerManagerOptions { ClusterCidr = "10.244.0.0/16" };
        _running = _context.RunAsync(ControllerTable.For(options, cloud), _stop.Token);
    }

    public InMemoryApi Api { get; }

    public KubeClient Client { get; }

    /// <summary>The cache of the controllers.</summary>
    public SharedInformer<Node> Nodes => _context.Watch<Node>();

    public static string Text(JsonNode? node) => node?.GetValue<string>() ?? "";

    public Task<Service> AddServiceAsync(string name, ServiceSpec? spec = null, string ns = "default") =>
        Client.Resource<Service>().CreateAsync(new Service
        {
            Metadata = new ObjectMeta { Namespace = ns, Name = name },
            Spec = (spec ?? new ServiceSpec()) with { Type = "LoadBalancer", Ports = [new ServicePort { Port = 80, NodePort = 30080 }] },
        }, CancellationToken.None);

    public Task<Node> AddNodeAsync(string name, NodeSpec? spec = null, bool ready = true) => Client.Resource<Node>().CreateAsync(
        new Node
        {
            Metadata = new ObjectMeta { Name = name },
            Spec = spec ?? new NodeSpec(),
            Status = new NodeStatus
            {
                Conditions = [new NodeCondition { Type = "Ready", Status = ready ? "True" : "Unknown" }],
                Addresses =
                    [new NodeAddress { Type = "InternalIP", Address = "192.0.2.1" }, new NodeAddress { Type = "Hostname", Address = name }],
            },
        }, CancellationToken.None);

    public Task PatchAsync<T>(string? ns, string name, string patch)
        where T : class, IKubeObject =>
        Client.Resource<T>().PatchAsync(ns, name, PatchKind.Merge, System.Text.Encoding.UTF8.GetBytes(patch), null, CancellationToken.None);

    public Task DeleteServiceAsync(string name) => Client.Resource<Service>().DeleteAsync("default", name, null, CancellationToken.None);

    /// <summary>Where clients reach a Service; empty if it waits, or does not exist.</summary>
    public string AddressOf(string service)
    {
        var ingress = Find("services", service)?["status"]?["loadBalancer"]?["ingress"]?[0];
        return Text(ingress?["ip"]) + Text(ingress?["hostname"]);
    }

    public JsonObject? Find(string plural, string name) => Api.All(plural).FirstOrDefault(o => Text(o["metadata"]!["name"]) == name);

    public Task EventAsync(string reason, string text = "") => Api.UntilAsync(
        () => Api.All("events").Any(e => Text(e["reason"]) == reason && Text(e["message"]).Contains(text, StringComparison.Ordinal)),
        $"an event {reason}");

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        await _context.DisposeAsync();
        _stop.Dispose();
    }
}
