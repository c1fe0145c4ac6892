using System.Text.Json.Nodes;
using MiniKube.Twins.Tests.Common;
using MiniKube.Twins.Tests.Scheduler.Inputs;
using MiniKube.Twins.Tests.Scheduler.Original;

namespace MiniKube.Twins.Tests.Proxy;

/// <summary>The objects that the proxies of all <see cref="NodeLab"/>s read.</summary>
internal sealed class LabObjects(ApiProcesses api)
{
    private const string Slices = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/";
    private const int MaxProbes = 200;

    private int _services;

    public static string NodeOf(string address) => address == NodeLab.Node || NodeLab.LocalPods.Contains(address) ? "n1" : "n2";

    public static object Endpoint(string address, object? conditions = null, object? hints = null) =>
        new { addresses = new[] { address }, nodeName = NodeOf(address), conditions, hints };

    public async Task CreateNodesAsync()
    {
        foreach (var n in (int[])[1, 2])
        {
            var status = new { addresses = new[] { new { type = "InternalIP", address = $"192.0.2.{n}" } } };
            await api.CreateAsync(Draw.Object("Node", $"n{n}", null, new { spec = new { podCIDR = $"10.244.{n}.0/24" }, status },
                new { labels = Draw.Map(("topology.kubernetes.io/zone", $"zone-n{n}")) }));
        }
    }

    /// <summary>Creates a Service with one port and its slice, and returns the Service's spec as the API server has completed it.</summary>
    public async Task<(string Name, JsonNode Spec)> CreateServiceAsync(JsonObject spec, bool isUdp, object? status,
        params object[] endpoints)
    {
        var (name, protocol) = ($"s{++_services}", isUdp ? "UDP" : "TCP");
        spec["ports"] = new JsonArray(Draw.Json(new { name = "p", port = 1000 + _services, protocol }));
        var service = Draw.Object("Service", name, "default", new { spec, status });
        await api.CreateAsync(service);
        await api.CreateAsync(Draw.Object("EndpointSlice", name, "default",
            new { addressType = "IPv4", ports = new[] { new { name = "p", port = NodeLab.ServerPorts[0], protocol } }, endpoints },
            new { labels = Draw.Map(("kubernetes.io/service-name", name)) }));
        return (name, (await api.GetAsync(ApiProcesses.PathOf(service)))["spec"]!);
    }

    public Task SetEndpointsAsync(string service, object[] endpoints) => api.PatchAsync(Slices + service, new { endpoints });

    /// <summary>Waits until the proxies have written all earlier changes, which they have once a new Service answers.</summary>
    public async Task SettleAsync(params NodeLab[] labs)
    {
        var (_, spec) = await CreateServiceAsync([], isUdp: false, null, Endpoint(NodeLab.LocalPods[0]));
        var route = new Route(NodeLab.Node, IsUdp: false, (string)spec["clusterIP"]!, (int)spec["ports"]![0]!["port"]!);
        foreach (var lab in labs)
        {
            for (var probes = 0; (await lab.ProbeAsync([route]))[route] is Connection.Refused or Connection.Silent; probes++)
            {
                if (lab.HasEnded || probes == MaxProbes) throw new InputException("a proxy has ended, or writes no rules");
                await Task.Delay(100);
            }
        }
    }
}
